package io.covey.rules.expression;

import io.covey.rules.value.Nil;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;

/** A compiled expression. It has no state, so threads can share it. */
@FunctionalInterface
public interface Expression {
    /** Returns one of the {@link Values}, or throws a {@link RuleException}. */
    Object evaluate(Scope scope);

    /** Evaluates a condition, in which a null or missing value is false. */
    default boolean test(Scope scope) {
        Object value = evaluate(scope);
        if (value instanceof Boolean result) {
            return result;
        }
        if (value instanceof Nil) {
            return false;
        }
        throw Values.expected("true or false", value);
    }
}
