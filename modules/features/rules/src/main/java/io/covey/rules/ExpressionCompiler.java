package io.covey.rules;

import io.covey.payload.PayloadException;
import io.covey.rules.RuleSqlParser.CallContext;
import io.covey.rules.RuleSqlParser.ComparisonContext;
import io.covey.rules.RuleSqlParser.ConditionalContext;
import io.covey.rules.RuleSqlParser.ConjunctionContext;
import io.covey.rules.RuleSqlParser.ExpressionContext;
import io.covey.rules.RuleSqlParser.ExpressionsContext;
import io.covey.rules.RuleSqlParser.NegationContext;
import io.covey.rules.RuleSqlParser.PathContext;
import io.covey.rules.RuleSqlParser.PrimaryContext;
import io.covey.rules.RuleSqlParser.ProductContext;
import io.covey.rules.RuleSqlParser.RangeContext;
import io.covey.rules.RuleSqlParser.SelectorContext;
import io.covey.rules.RuleSqlParser.SignedContext;
import io.covey.rules.RuleSqlParser.SumContext;
import io.covey.rules.expression.Arithmetic;
import io.covey.rules.expression.CollectionFunctions;
import io.covey.rules.expression.Expression;
import io.covey.rules.expression.FieldPath;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.Regex;
import io.covey.rules.expression.Scope;
import io.covey.rules.expression.SqlFunction;
import io.covey.rules.value.Budget;
import io.covey.rules.value.Comparison;
import io.covey.rules.value.Nil;
import io.covey.rules.value.Numbers;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

/** Turns the parse tree of an expression into closures, with names, functions and regular expressions resolved. */
final class ExpressionCompiler {
    private final Names names;

    /** Shared by all regular expressions of the rule, so that one budget bounds the load time. */
    private final Scope constants;

    private final FunctionTable functions;

    private int nodes;
    private int references;

    ExpressionCompiler(Names names, ZoneId localZone, FunctionTable functions) {
        this.functions = functions;
        this.names = names;
        this.constants = new Scope(null, localZone);
    }

    /** Returns the size of everything compiled so far. Evaluating it once costs that many steps, plus its data. */
    int nodes() {
        return nodes;
    }

    Expression expression(ExpressionContext context) {
        return anyIs(true, all(context.conjunction(), this::conjunction));
    }

    private Expression conjunction(ConjunctionContext context) {
        return anyIs(false, all(context.negation(), this::negation));
    }

    /** Compiles OR, which the first true operand decides, or AND, which the first false one decides. */
    private static Expression anyIs(boolean decisive, Expression[] operands) {
        if (operands.length == 1) {
            return operands[0];
        }
        return scope -> {
            for (Expression operand : operands) {
                if (operand.test(scope) == decisive) {
                    return decisive;
                }
            }
            return !decisive;
        };
    }

    private Expression negation(NegationContext context) {
        if (context.NOT() == null) {
            return comparison(context.comparison());
        }
        nodes++;
        Expression operand = negation(context.negation());
        return scope -> operand.evaluate(scope) instanceof Boolean value && !value;
    }

    private Expression comparison(ComparisonContext context) {
        Expression left = sum(context.sum(0));
        if (context.IN() != null) {
            Expression candidates = array(context.expressions());
            boolean isNegated = context.NOT() != null;
            return scope -> isNegated
                    != Comparison.contains(left.evaluate(scope), Values.list(candidates.evaluate(scope)), scope.budget);
        }
        if (context.COMPARISON() == null) {
            return left;
        }
        Expression right = sum(context.sum(1));
        Comparison operator = Comparison.of(context.COMPARISON().getText());
        return scope -> operator.test(left.evaluate(scope), right.evaluate(scope), scope.budget);
    }

    private Expression sum(SumContext context) {
        return chain(all(context.product(), this::product), context.operators);
    }

    private Expression product(ProductContext context) {
        return chain(all(context.signed(), this::signed), context.operators);
    }

    private static Expression chain(Expression[] operands, List<Token> symbols) {
        if (symbols.isEmpty()) {
            return operands[0];
        }
        Arithmetic[] operators =
                symbols.stream().map(symbol -> Arithmetic.of(symbol.getText())).toArray(Arithmetic[]::new);
        return scope -> {
            Object value = operands[0].evaluate(scope);
            for (int i = 0; i < operators.length; i++) {
                value = operators[i].apply(value, operands[i + 1].evaluate(scope), scope.budget);
            }
            return value;
        };
    }

    private Expression signed(SignedContext context) {
        nodes++;
        if (context.sign == null) {
            return primary(context.primary());
        }
        Expression operand = signed(context.signed());
        return context.sign.getText().equals("+") ? operand : scope -> Numbers.negate(operand.evaluate(scope));
    }

    private Expression primary(PrimaryContext context) {
        if (context.literal != null) {
            return constant(literal(context.literal));
        }
        if (context.call() != null) {
            return call(context.call());
        }
        if (context.path() != null) {
            Expression reference = reference(context.path());
            return context.range() == null ? reference : slice(reference, context.range());
        }
        if (context.range() != null) {
            long first = bound(context.range(), 0);
            long last = bound(context.range(), 1);
            return scope -> CollectionFunctions.sequence(first, last, scope.budget);
        }
        if (context.array() != null) {
            return array(context.array().expressions());
        }
        return context.conditional() != null ? conditional(context.conditional()) : expression(context.expression());
    }

    private static Expression constant(Object value) {
        return scope -> value;
    }

    private static Object literal(Token token) {
        return token.getType() == RuleSqlLexer.STRING
                ? unquote(token)
                : atLoadTime(token, () -> Numbers.parse(token.getText(), Budget.unlimited()));
    }

    /** Returns the text of a name or string without its quotes. A doubled quote inside stands for one. */
    static String unquote(Token token) {
        String text = token.getText();
        if (token.getType() != RuleSqlLexer.STRING && token.getType() != RuleSqlLexer.QUOTED_NAME) {
            return text;
        }
        String quote = text.substring(0, 1);
        return text.substring(1, text.length() - 1).replace(quote + quote, quote);
    }

    private Expression reference(PathContext context) {
        String text = context.root.getText();
        if (context.selector().isEmpty() && (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"))) {
            return constant(Boolean.parseBoolean(text));
        }
        references++;
        return names.reference(unquote(context.root), path(context));
    }

    /** Compiles what follows the first name of a path. */
    FieldPath path(PathContext context) {
        List<FieldPath.Step> steps = new ArrayList<>();
        for (SelectorContext selector : context.selector()) {
            if (selector.key() == null) {
                steps.add(new FieldPath.Index(expression(selector.expression()), isMinusZero(selector.expression())));
            } else if (selector.key().FLOAT() != null) {
                Arrays.stream(selector.key().getText().split("\\.")).forEach(key -> steps.add(new FieldPath.Key(key)));
            } else {
                steps.add(new FieldPath.Key(unquote(selector.key().start)));
            }
        }
        nodes += steps.size();
        return new FieldPath(List.copyOf(steps));
    }

    private static boolean isMinusZero(ExpressionContext position) {
        return position.getSourceInterval().length() == 2 && position.getText().equals("-0");
    }

    private static Expression slice(Expression array, RangeContext range) {
        long first = bound(range, 0);
        long last = bound(range, 1);
        if (first == 0 || last == 0) {
            throw SyntaxCheck.error(range.start, "array positions start at 1, or at -1 from the end");
        }
        return scope -> CollectionFunctions.slice(Values.list(array.evaluate(scope)), first, last, scope.budget);
    }

    private static long bound(RangeContext range, int index) {
        String text = range.bound(index).getText();
        return atLoadTime(range.bound(index).start, () -> Values.integer(Numbers.parse(text, Budget.unlimited())));
    }

    private Expression array(@Nullable ExpressionsContext context) {
        Expression[] items = all(itemsOf(context), this::expression);
        return scope -> Arrays.asList(evaluateAll(items, scope));
    }

    private Expression conditional(ConditionalContext context) {
        Expression subject = context.subject == null ? null : expression(context.subject);
        Expression[] tests = all(context.tests, this::expression);
        Expression[] results = all(context.results, this::expression);
        Expression otherwise = context.otherwise == null ? constant(Nil.MISSING) : expression(context.otherwise);
        return scope -> {
            Object value = subject == null ? true : subject.evaluate(scope);
            for (int i = 0; i < tests.length; i++) {
                if (Comparison.isSame(value, tests[i].evaluate(scope), scope.budget)) {
                    return results[i].evaluate(scope);
                }
            }
            return otherwise.evaluate(scope);
        };
    }

    private Expression call(CallContext context) {
        String name = context.name.getText();
        SqlFunction function = functions.find(name.toLowerCase(Locale.ROOT));
        if (function == null) {
            throw SyntaxCheck.error(context.name, "the function " + Values.excerpt(name) + "() is not supported");
        }
        List<ExpressionContext> given = itemsOf(context.expressions());
        if (given.size() < function.argumentsMin() || given.size() > function.argumentsMax()) {
            throw SyntaxCheck.error(context.name, name + "() takes " + function.arity() + ", not " + given.size());
        }
        Expression[] arguments = new Expression[given.size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = i == function.regexArgument() ? regex(given.get(i)) : expression(given.get(i));
        }
        try {
            functions
                    .literalCheckOf(function.name())
                    .accept(given.stream().map(ExpressionCompiler::literalOf).toList());
        } catch (PayloadException e) {
            throw SyntaxCheck.error(context.name, name + "(): " + e.getMessage());
        }
        return scope -> function.call(evaluateAll(arguments, scope), scope);
    }

    private static Optional<String> literalOf(ExpressionContext context) {
        String text = context.start.getText();
        return context.start.equals(context.stop) && text.startsWith("'")
                ? Optional.of(text.substring(1, text.length() - 1))
                : Optional.empty();
    }

    /** Compiling a pattern cannot be metered, so a publisher must not be able to supply one. */
    private Expression regex(ExpressionContext context) {
        int referencesBefore = references;
        Expression pattern = expression(context);
        if (references > referencesBefore) {
            throw SyntaxCheck.error(context.start, "a regular expression must be a constant in single quotes");
        }
        return constant(atLoadTime(
                context.start, () -> Regex.compile(Values.text(pattern.evaluate(constants)), constants.budget)));
    }

    private static <T> T atLoadTime(Token position, Supplier<T> computation) {
        try {
            return computation.get();
        } catch (RuleException e) {
            throw SyntaxCheck.error(position, e.getMessage());
        }
    }

    private static List<ExpressionContext> itemsOf(@Nullable ExpressionsContext context) {
        return context == null ? List.of() : context.expression();
    }

    private static <T> Expression[] all(List<T> contexts, Function<T, Expression> compiler) {
        Expression[] compiled = new Expression[contexts.size()];
        for (int i = 0; i < compiled.length; i++) { // A stream would take ten stack frames for each level of nesting.
            compiled[i] = compiler.apply(contexts.get(i));
        }
        return compiled;
    }

    private static Object[] evaluateAll(Expression[] expressions, Scope scope) {
        Object[] values = new Object[expressions.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = expressions[i].evaluate(scope);
        }
        return values;
    }
}
