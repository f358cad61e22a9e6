package io.covey.rules.expression;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.rules.value.Binary;
import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonWriter;
import io.covey.rules.value.Nil;
import io.covey.rules.value.Numbers;
import io.covey.rules.value.Values;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;

/** Type tests, null tests and conversions. */
final class TypeFunctions {
    private static final int STR_DECIMALS = 10;

    private TypeFunctions() {}

    static void addTo(FunctionTable table) {
        table.add("is_null", 1, a -> a.get(0) == Nil.MISSING);
        table.add("is_not_null", 1, a -> a.get(0) != Nil.MISSING);
        table.add("is_null_var", 1, a -> a.get(0) instanceof Nil);
        table.add("is_not_null_var", 1, a -> !(a.get(0) instanceof Nil));
        table.add("is_str", 1, a -> Values.isString(a.get(0)));
        table.add("is_bool", 1, a -> a.get(0) instanceof Boolean);
        table.add("is_int", 1, a -> Values.isInteger(a.get(0)));
        table.add("is_float", 1, a -> Values.isFloat(a.get(0)));
        table.add("is_num", 1, a -> a.get(0) instanceof Number);
        table.add("is_map", 1, a -> a.get(0) instanceof Map);
        table.add("is_array", 1, a -> a.get(0) instanceof List);
        table.add("null", 0, a -> Nil.MISSING);
        table.add("coalesce", 1, Integer.MAX_VALUE, a -> coalesce(a, false));
        table.add("coalesce_ne", 1, Integer.MAX_VALUE, a -> coalesce(a, true));

        table.add("str", 1, a -> string(a.get(0), a.budget()));
        table.add("str_utf8", 1, a -> Values.isString(a.get(0)) ? a.text(0) : string(a.get(0), a.budget()));
        table.add("bool", 1, TypeFunctions::bool);
        table.add("int", 1, TypeFunctions::integer);
        table.add("float", 1, 2, TypeFunctions::fraction);
        table.add("float2str", 2, a -> Numbers.compact(a.number(0), a.integer(1), a.budget()));
        table.add("map", 1, a -> a.map(0));
    }

    /** Converts a value as {@code str()} does. A string keeps its bytes, so the result need not be UTF-8. */
    static Object string(Object value, Budget budget) {
        if (Values.isString(value)) {
            return value instanceof Binary binary ? binary.bytes() : value;
        }
        return Values.isFloat(value)
                ? Numbers.compact((Number) value, STR_DECIMALS, budget)
                : new String(JsonWriter.toBytes(value, budget), UTF_8);
    }

    /** Returns the first present value among the arguments, or among the elements of a single array. */
    private static Object coalesce(Arguments a, boolean skipsEmpty) {
        List<Object> candidates = a.count() == 1 ? a.list(0) : List.of(a.values());
        Object result = Nil.MISSING;
        for (Object candidate : candidates) {
            a.budget().charge(1);
            result = candidate;
            boolean isEmpty = Values.isString(candidate) && Values.stringSize(candidate) == 0;
            if (candidate != Nil.MISSING && !(skipsEmpty && isEmpty)) {
                break;
            }
        }
        return result;
    }

    private static Object bool(Arguments a) {
        Object value = a.get(0);
        if (value instanceof Boolean) {
            return value;
        }
        if (value instanceof Number number && (number.doubleValue() == 0 || number.doubleValue() == 1)) {
            return number.doubleValue() == 1;
        }
        if (Values.isString(value)) {
            return a.option(0, "true", "false").equals("true");
        }
        throw Values.expected("a boolean, 0, 1, 'true' or 'false'", value);
    }

    private static Object integer(Arguments a) {
        if (a.get(0) instanceof Boolean value) {
            return value ? 1L : 0L;
        }
        return Numbers.round(numeric(a), RoundingMode.FLOOR, a.budget());
    }

    private static Object fraction(Arguments a) {
        Number given = numeric(a);
        Number value = Values.isFloat(given) ? given : Numbers.finite(given.doubleValue());
        return a.count() == 1 ? value : Double.valueOf(Numbers.fixed(value, a.integer(1), a.budget()));
    }

    private static Number numeric(Arguments a) {
        return Values.isString(a.get(0)) ? Numbers.parse(a.get(0), a.budget()) : a.number(0);
    }
}
