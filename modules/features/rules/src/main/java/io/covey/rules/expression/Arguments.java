package io.covey.rules.expression;

import io.covey.rules.value.Budget;
import io.covey.rules.value.Values;
import java.util.List;
import java.util.Map;

/** The arguments of one function call. Reading a string charges the budget for one pass over it. */
record Arguments(Object[] values, Scope scope) {
    int count() {
        return values.length;
    }

    Budget budget() {
        return scope.budget;
    }

    Object get(int index) {
        return values[index];
    }

    /** Returns an optional argument. */
    Object get(int index, Object absent) {
        return index < values.length ? values[index] : absent;
    }

    String text(int index) {
        budget().chargeBytes(Values.stringSize(values[index]));
        return Values.text(values[index]);
    }

    /** Like {@link #text}, for a function that spends about one step on each character. */
    String characters(int index) {
        budget().charge(Values.stringSize(values[index]));
        return Values.text(values[index]);
    }

    byte[] bytes(int index) {
        budget().chargeBytes(Values.stringSize(values[index]));
        return Values.bytes(values[index]);
    }

    long integer(int index) {
        return Values.integer(values[index]);
    }

    /** Returns an integer that is at least {@code min}, capped at the size of the largest array. */
    int atLeast(int min, int index) {
        if (integer(index) < min) {
            throw Values.expected("an integer of at least " + min, values[index]);
        }
        return (int) Math.min(integer(index), Integer.MAX_VALUE);
    }

    Number number(int index) {
        return Values.number(values[index]);
    }

    List<Object> list(int index) {
        return Values.list(values[index]);
    }

    /** Returns a map, or parses a string that holds a JSON object. */
    Map<String, Object> map(int index) {
        return Values.map(Values.isString(values[index]) ? scope.parse(values[index]) : values[index]);
    }

    /** Returns an optional argument that must be one of the choices. The first choice is the default. */
    String option(int index, String... choices) {
        String option = index < values.length ? text(index) : choices[0];
        for (String choice : choices) {
            if (choice.equals(option)) {
                return choice;
            }
        }
        throw Values.expected("one of '" + String.join("', '", choices) + "'", option);
    }
}
