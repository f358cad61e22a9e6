package io.covey.rules.value;

import io.covey.protocol.topic.TopicFilters;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The comparison operators. Like EMQX, they order different types: numbers, booleans and null, maps, arrays, strings. */
public enum Comparison {
    EQUAL,
    NOT_EQUAL,
    LESS,
    AT_MOST,
    GREATER,
    AT_LEAST,
    MATCHES;

    public static Comparison of(String symbol) {
        return switch (symbol) {
            case "=" -> EQUAL;
            case "!=", "<>" -> NOT_EQUAL;
            case "<" -> LESS;
            case "<=" -> AT_MOST;
            case ">" -> GREATER;
            case ">=" -> AT_LEAST;
            case "=~" -> MATCHES;
            default -> throw new IllegalArgumentException(symbol);
        };
    }

    /** Compares two values. If exactly one is missing, every comparison is false, even {@code !=}. */
    public boolean test(Object left, Object right, Budget budget) {
        if ((left == Nil.MISSING) != (right == Nil.MISSING)) {
            return false;
        }
        return switch (this) {
            case EQUAL -> convertingOrder(left, right, budget) == 0;
            case NOT_EQUAL -> convertingOrder(left, right, budget) != 0;
            case LESS -> convertingOrder(left, right, budget) < 0;
            case AT_MOST -> convertingOrder(left, right, budget) <= 0;
            case GREATER -> convertingOrder(left, right, budget) > 0;
            case AT_LEAST -> convertingOrder(left, right, budget) >= 0;
            case MATCHES -> {
                budget.chargeBytes(2L * Values.stringSize(left) + 2L * Values.stringSize(right));
                yield TopicFilters.matches(Values.text(right), Values.text(left));
            }
        };
    }

    /** Returns whether two values are equal without conversion: 3, 3.0 and '3' all differ. */
    public static boolean isSame(Object left, Object right, Budget budget) {
        return order(left, right, true, 0, budget) == 0;
    }

    public static boolean contains(Object value, List<Object> items, Budget budget) {
        for (Object item : items) {
            if (isSame(value, item, budget)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a map's keys in ascending order, in which EMQX lists them. */
    public static List<String> sortedKeys(Map<String, Object> map, Budget budget) {
        int comparisons = 32 - Integer.numberOfLeadingZeros(map.size());
        for (String key : map.keySet()) {
            budget.charge(comparisons * (1L + key.length() / Budget.BYTES_PER_STEP));
        }
        return map.keySet().stream().sorted().toList();
    }

    private static int convertingOrder(Object left, Object right, Budget budget) {
        return order(convert(left, right, budget), convert(right, left, budget), false, 0, budget);
    }

    /** Converts a string that is compared with a number, and a boolean or null that is compared with a string. */
    private static Object convert(Object value, Object other, Budget budget) {
        if (other instanceof Number && Values.isString(value)) {
            return Numbers.parse(value, budget);
        }
        return isWord(value) && Values.isString(other) ? word(value) : value;
    }

    private static int order(Object left, Object right, boolean isStrict, int depth, Budget budget) {
        budget.charge(1);
        if (left instanceof Number a && right instanceof Number b) {
            int order = Numbers.compare(a, b, budget);
            return order == 0 && isStrict ? Boolean.compare(Values.isFloat(a), Values.isFloat(b)) : order;
        }
        if (Values.isString(left) && Values.isString(right)) {
            budget.chargeBytes((long) Values.stringSize(left) + Values.stringSize(right));
            return Arrays.compareUnsigned(Values.bytes(left), Values.bytes(right));
        }
        if (rank(left) != rank(right)) {
            return rank(left) - rank(right);
        }
        if (isWord(left)) {
            return word(left).compareTo(word(right));
        }
        Budget.checkDepth(depth + 1);
        return left instanceof Map
                ? orderMaps(Values.map(left), Values.map(right), isStrict, depth + 1, budget)
                : orderLists(Values.list(left), Values.list(right), isStrict, depth + 1, budget);
    }

    private static int orderLists(List<?> left, List<?> right, boolean isStrict, int depth, Budget budget) {
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int order = order(left.get(i), right.get(i), isStrict, depth, budget);
            if (order != 0) {
                return order;
            }
        }
        return left.size() - right.size();
    }

    private static int orderMaps(
            Map<String, Object> left, Map<String, Object> right, boolean isStrict, int depth, Budget budget) {
        if (left.size() != right.size()) {
            return left.size() - right.size();
        }
        budget.charge(8);
        List<String> keys = sortedKeys(left, budget);
        int order = orderLists(keys, sortedKeys(right, budget), isStrict, depth, budget);
        for (int i = 0; order == 0 && i < keys.size(); i++) {
            Object value = left.getOrDefault(keys.get(i), Nil.MISSING);
            order = order(value, right.getOrDefault(keys.get(i), Nil.MISSING), isStrict, depth, budget);
        }
        return order;
    }

    private static int rank(Object value) {
        return value instanceof Number
                ? 0
                : isWord(value) ? 1 : Values.isString(value) ? 4 : value instanceof Map ? 2 : 3;
    }

    private static boolean isWord(Object value) {
        return value instanceof Boolean || value instanceof Nil;
    }

    private static String word(Object value) {
        return value == Nil.MISSING ? "undefined" : value == Nil.NULL ? "null" : value.toString();
    }
}
