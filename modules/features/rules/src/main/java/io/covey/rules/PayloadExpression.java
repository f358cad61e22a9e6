package io.covey.rules;

import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.expression.Scope;
import io.covey.rules.value.JsonWriter;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;

/** A SQL expression that computes another payload for a message. Immutable and thread-safe. */
public final class PayloadExpression {
    private final Condition compiled;

    /** Compiles an expression, or throws a {@link RuleSyntaxException}. */
    public PayloadExpression(String sql, FunctionTable functions) {
        compiled = new Condition(sql, functions);
    }

    /**
     * Returns the input with the expression's value as its payload: a string as it is, and anything else as JSON.
     *
     * @throws RuleException if the expression fails on this message
     */
    public RuleInput apply(RuleInput input) {
        Scope scope = compiled.scopeOf(input);
        Object value = compiled.expression.evaluate(scope);
        return input.withPayload(
                Values.isString(value) ? Values.bytes(value) : JsonWriter.toBytes(value, scope.budget));
    }
}
