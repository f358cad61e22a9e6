package io.covey.rules;

import io.covey.rules.expression.Expression;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.expression.Scope;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.time.ZoneId;
import org.antlr.v4.runtime.tree.ParseTree;

/** A SQL expression that is true or false for a message, like the WHERE clause of a rule. Immutable and thread-safe. */
public final class Condition {
    private final ZoneId localZone = ZoneId.systemDefault();
    final Expression expression;
    private final int steps;

    /**
     * Compiles an expression.
     *
     * @throws RuleSyntaxException if the syntax, a column, a function or a regular expression is invalid
     */
    public Condition(String sql, FunctionTable functions) {
        RuleSqlParser.ExpressionContext tree = SyntaxCheck.parseExpression(sql);
        checkColumns(tree);
        ExpressionCompiler compiler = new ExpressionCompiler(new Names(), localZone, functions);
        expression = compiler.expression(tree);
        steps = compiler.nodes();
    }

    /** Rejects a name such as {@code temp} for {@code payload.temp}, with which every message would fail. */
    private static void checkColumns(ParseTree tree) {
        if (tree instanceof RuleSqlParser.PathContext path) {
            String name = ExpressionCompiler.unquote(path.root);
            if (!RuleInput.COLUMNS.contains(name) && !path.getText().matches("(?i)true|false")) {
                throw SyntaxCheck.error(
                        path.root,
                        "unknown column " + Values.excerpt(name)
                                + "; a field starts with payload., and a string has single quotes");
            }
        }
        for (int i = 0; i < tree.getChildCount(); i++) {
            checkColumns(tree.getChild(i));
        }
    }

    /**
     * Returns whether the message meets the condition. A null or missing result is false.
     *
     * @throws RuleException if the expression fails on this message
     */
    public boolean test(RuleInput input) {
        return expression.test(scopeOf(input));
    }

    Scope scopeOf(RuleInput input) {
        Scope scope = new Scope(input, localZone);
        scope.budget.charge(steps);
        return scope;
    }
}
