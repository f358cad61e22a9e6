package io.covey.rules.expression;

import io.covey.rules.value.Budget;
import io.covey.rules.value.Comparison;
import io.covey.rules.value.Nil;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.LongStream;

/** Functions and ranges of arrays and maps. */
public final class CollectionFunctions {
    private CollectionFunctions() {}

    static void addTo(FunctionTable table) {
        table.add("length", 1, a -> (long) a.list(0).size());
        table.add("nth", 2, a -> nth(a.integer(0), a.list(1)));
        table.add("first", 1, a -> nth(1, a.list(0)));
        table.add("last", 1, a -> nth(Math.max(1, a.list(0).size()), a.list(0)));
        table.add("contains", 2, a -> Comparison.contains(a.get(0), a.list(1), a.budget()));
        table.add("sublist", 2, 3, CollectionFunctions::sublist);

        table.add("map_new", 0, a -> Map.of());
        table.add("map_get", 2, 3, a -> get(dottedPath(a), a.get(1), a));
        table.add("map_put", 3, a -> dottedPath(a).put(a.get(2), a.get(1), a.scope()));
        table.add("mget", 2, 3, a -> get(keyPath(a), a.map(1), a));
        table.add("mput", 3, a -> keyPath(a).put(a.map(2), a.get(1), a.scope()));
        table.add("map_size", 1, a -> (long) a.map(0).size());
        table.add("map_keys", 1, a -> eachField(a, (key, value) -> key));
        table.add("map_values", 1, a -> eachField(a, (key, value) -> value));
        table.add("map_to_entries", 1, a -> eachField(a, CollectionFunctions::entry));
    }

    static Object nth(long position, List<?> items) {
        if (position < 1 || position > items.size()) {
            throw RuleException.invalid("there is no element " + position + " among " + items.size());
        }
        return items.get((int) position - 1);
    }

    /** Returns the integers from {@code first} to {@code last}, both included. */
    public static List<Long> sequence(long first, long last, Budget budget) {
        double count = Math.min(Math.max(0, (double) last - first), Integer.MAX_VALUE);
        budget.charge(4 + 2 * Math.round(count));
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    /** Returns the elements that exist between two positions, both included. A negative one counts from the end. */
    public static List<Object> slice(List<Object> items, long first, long last, Budget budget) {
        long from = Math.max(0, first < 0 ? items.size() + first : first - 1);
        long to = Math.min(items.size(), last < 0 ? items.size() + last + 1 : last);
        if (from >= to) {
            return List.of();
        }
        budget.charge((to - from) / 4);
        return new ArrayList<>(items.subList((int) from, (int) to));
    }

    private static List<Object> sublist(Arguments a) {
        long first = a.count() == 2 ? 1 : a.atLeast(1, 0);
        return slice(a.list(a.count() - 1), first, first - 1 + a.atLeast(0, a.count() - 2), a.budget());
    }

    private static Object get(FieldPath path, Object map, Arguments a) {
        Object value = path.get(map, a.scope());
        return value == Nil.MISSING ? a.get(2, Nil.MISSING) : value;
    }

    /** Reads the first argument as keys separated by dots. */
    private static FieldPath dottedPath(Arguments a) {
        return path(List.of(a.characters(0).split("\\.", -1)), a.budget());
    }

    /** Reads the first argument as one key or an array of keys. */
    private static FieldPath keyPath(Arguments a) {
        return path(a.get(0) instanceof List ? a.list(0) : List.of(a.get(0)), a.budget());
    }

    private static FieldPath path(List<?> keys, Budget budget) {
        Budget.checkDepth(keys.size());
        List<FieldPath.Step> steps = new ArrayList<>();
        for (Object key : keys) {
            budget.charge(1 + Values.stringSize(key) / Budget.BYTES_PER_STEP);
            steps.add(new FieldPath.Key(Values.text(key)));
        }
        return new FieldPath(steps);
    }

    private static List<Object> eachField(Arguments a, BiFunction<String, Object, Object> result) {
        Map<String, Object> map = a.map(0);
        a.budget().charge(4L * map.size());
        List<Object> results = new ArrayList<>();
        for (String key : Comparison.sortedKeys(map, a.budget())) {
            results.add(result.apply(key, map.getOrDefault(key, Nil.MISSING)));
        }
        return results;
    }

    static Map<String, Object> entry(String key, Object value) {
        Map<String, Object> entry = new LinkedHashMap<>(4);
        entry.put("key", key);
        entry.put("value", value);
        return entry;
    }
}
