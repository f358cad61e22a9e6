package io.covey.rules.expression;

import io.covey.rules.value.RuleException;
import java.util.function.Function;

/**
 * A function of a {@link FunctionTable}.
 *
 * @param regexArgument the index of the argument that is compiled to a {@link Regex} at load time, or -1
 */
public record SqlFunction(
        String name, int argumentsMin, int argumentsMax, int regexArgument, Function<Arguments, Object> body) {
    private static final int STEPS_PER_CALL = 2;

    public Object call(Object[] values, Scope scope) {
        try {
            scope.budget.charge(STEPS_PER_CALL);
            return body.apply(new Arguments(values, scope));
        } catch (RuleException e) {
            throw e.in(name + "()");
        }
    }

    /** Describes the number of arguments, such as "2 to 3 arguments". */
    public String arity() {
        if (argumentsMax == Integer.MAX_VALUE) {
            return argumentsMin + " or more arguments";
        }
        String count = argumentsMin == argumentsMax ? "" + argumentsMin : argumentsMin + " to " + argumentsMax;
        return count + (count.equals("1") ? " argument" : " arguments");
    }
}
