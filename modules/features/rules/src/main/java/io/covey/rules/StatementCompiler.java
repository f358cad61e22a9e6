package io.covey.rules;

import io.covey.rules.RuleSqlParser.ExpressionContext;
import io.covey.rules.RuleSqlParser.FieldContext;
import io.covey.rules.RuleSqlParser.PathContext;
import io.covey.rules.RuleSqlParser.PrimaryContext;
import io.covey.rules.RuleSqlParser.SourceContext;
import io.covey.rules.RuleSqlParser.StatementContext;
import io.covey.rules.Statement.Field;
import io.covey.rules.expression.Expression;
import io.covey.rules.expression.FieldPath;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.value.Nil;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.misc.Interval;
import org.antlr.v4.runtime.tree.ParseTree;
import org.jspecify.annotations.Nullable;

/** Compiles the clauses of one statement, in the order in which their aliases become visible. */
final class StatementCompiler {
    private static final FieldPath NO_PATH = new FieldPath(List.of());

    private final Names names = new Names();
    private final ExpressionCompiler expressions;
    private final ZoneId localZone;
    private final OutputColumns selected;
    private final OutputColumns perItem;

    /** The name of the FOREACH item, once DO is being compiled. */
    private @Nullable String item;

    StatementCompiler(ZoneId localZone, List<String> topicFilters, List<String> inputs, FunctionTable functions) {
        this.selected = new OutputColumns(topicFilters, inputs);
        this.perItem = new OutputColumns(topicFilters, inputs);
        this.expressions = new ExpressionCompiler(names, localZone, functions);
        this.localZone = localZone;
    }

    static List<String> topicFilters(StatementContext context) {
        List<String> filters = new ArrayList<>();
        for (SourceContext source : context.source()) {
            String filter = ExpressionCompiler.unquote(source.start);
            String problem = Rule.problemOf(filter);
            if (problem != null) {
                throw SyntaxCheck.error(source.start, problem);
            }
            filters.add(filter);
        }
        return filters;
    }

    /** Returns the columns of the field list that was compiled last. */
    OutputColumns output() {
        return item == null ? selected : perItem;
    }

    /** Returns the columns of the message that the compiled statement reads. */
    List<String> inputColumns() {
        return names.columns();
    }

    Statement statement(StatementContext context) {
        if (context.FOREACH() != null) {
            return forEach(context);
        }
        List<Field> fields = fields("SELECT", context.selected.field());
        names.completeSelect();
        return new Statement(fields, condition("WHERE", context.where), null, expressions.nodes(), localZone);
    }

    /** Compiles FOREACH, whose last field is the array. The fields before it only define aliases. */
    private Statement forEach(StatementContext context) {
        List<FieldContext> all = context.selected.field();
        FieldContext last = all.get(all.size() - 1);
        if (last.expression() == null
                || last.alias != null && !last.alias.selector().isEmpty()) {
            throw SyntaxCheck.error(last.start, "FOREACH needs an array, optionally with a simple name after AS");
        }
        List<Field> fields = fields("FOREACH", last.alias == null ? all.subList(0, all.size() - 1) : all);
        String name = last.alias == null ? "item" : ExpressionCompiler.unquote(last.alias.root);
        Expression array = last.alias == null
                ? labelled("FOREACH", expressions.expression(last.expression()))
                : scope -> scope.selected.getOrDefault(name, Nil.MISSING);
        names.completeSelect();
        Expression where = condition("WHERE", context.where);
        int steps = expressions.nodes();

        item = name;
        names.defineItem(name);
        Expression inCase = condition("INCASE", context.incase);
        List<Field> each = context.each == null ? List.of(star()) : fields("DO", context.each.field());
        Statement.Loop loop = new Statement.Loop(array, inCase, each, 1 + expressions.nodes() - steps);
        return new Statement(fields, where, loop, steps, localZone);
    }

    private Expression condition(String clause, @Nullable ExpressionContext context) {
        if (context == null) {
            return scope -> true;
        }
        Expression condition = expressions.expression(context);
        return labelled(clause, condition::test);
    }

    private static Expression labelled(String clause, Expression expression) {
        return scope -> {
            try {
                return expression.evaluate(scope);
            } catch (RuleException e) {
                throw e.in(clause);
            }
        };
    }

    private List<Field> fields(String clause, List<FieldContext> contexts) {
        List<Field> fields = new ArrayList<>();
        boolean hasStar = false;
        for (FieldContext context : contexts) {
            if (context.expression() != null) {
                fields.add(field(clause, context));
            } else if (!hasStar) { // Another * adds no column, but would keep its own copy of the aliases.
                fields.add(star());
                hasStar = true;
            }
        }
        return List.copyOf(fields);
    }

    /** Compiles {@code *}, which does not overwrite an alias before it. In DO, it includes the item and the aliases. */
    private Field star() {
        Set<String> aliases = names.aliases();
        String itemName = item;
        output().addStar();
        if (itemName != null) {
            perItem.addAll(selected);
            perItem.add(itemName, NO_PATH);
        }
        return (columns, scope) -> {
            if (itemName == null && aliases.isEmpty()) {
                scope.input().addColumns(columns, scope.budget);
                return;
            }
            Map<String, Object> all = new LinkedHashMap<>();
            scope.input().addColumns(all, scope.budget);
            if (itemName != null) {
                scope.budget.charge(2L * scope.selected.size());
                all.putAll(scope.selected);
                all.put(itemName, scope.item);
            }
            all.keySet().removeIf(aliases::contains);
            columns.putAll(all);
        };
    }

    /** Compiles a field. Without an alias, a path keeps its place, a string names itself, and others use their text. */
    private Field field(String clause, FieldContext context) {
        Expression value = expressions.expression(context.expression());
        PrimaryContext sole = solePrimary(context.expression());
        PathContext target = context.alias != null ? context.alias : sole == null ? null : sole.path();
        String name = target != null
                ? ExpressionCompiler.unquote(target.root)
                : sole != null && sole.literal != null ? ExpressionCompiler.unquote(sole.literal) : sourceOf(context);
        FieldPath path = target == null ? NO_PATH : expressions.path(target);
        if (sole == null || sole.path() == null || canHaveValue(ExpressionCompiler.unquote(sole.path().root))) {
            output().add(name, path);
        }
        if (context.alias != null) {
            names.defineAlias(name, path.steps().isEmpty());
        }
        String label = clause + " " + Values.excerpt(sourceOf(context.alias != null ? context.alias : context));
        return (columns, scope) -> {
            try {
                Object result = value.evaluate(scope);
                boolean isNested = !path.steps().isEmpty();
                columns.put(name, isNested ? path.put(columns.getOrDefault(name, Nil.MISSING), result, scope) : result);
            } catch (RuleException e) {
                throw e.in(label);
            }
        };
    }

    /** Returns false for an unknown name, as in {@code SELECT temp} instead of {@code SELECT payload.temp}. */
    private boolean canHaveValue(String name) {
        return selected.isInput(name) || names.isDefined(name) || name.matches("(?i)true|false");
    }

    /** Returns the operand of an expression without operators, or null. */
    private static @Nullable PrimaryContext solePrimary(ExpressionContext context) {
        ParseTree tree = context;
        while (!(tree instanceof PrimaryContext) && tree.getChildCount() == 1) {
            tree = tree.getChild(0);
        }
        if (!(tree instanceof PrimaryContext primary)) {
            return null;
        }
        return primary.expression() == null ? primary : solePrimary(primary.expression());
    }

    private static String sourceOf(ParserRuleContext context) {
        return context.start
                .getInputStream()
                .getText(Interval.of(context.start.getStartIndex(), context.stop.getStopIndex()));
    }
}
