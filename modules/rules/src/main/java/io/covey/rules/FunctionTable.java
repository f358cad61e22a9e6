package io.covey.rules;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The built-in functions by name. */
final class FunctionTable {
    static final FunctionTable BUILT_IN = builtIn();

    private final Map<String, SqlFunction> functions = new TreeMap<>();

    private FunctionTable() {}

    private static FunctionTable builtIn() {
        FunctionTable table = new FunctionTable();
        MessageFunctions.addTo(table);
        TypeFunctions.addTo(table);
        MathFunctions.addTo(table);
        BitFunctions.addTo(table);
        StringFunctions.addTo(table);
        CollectionFunctions.addTo(table);
        EncodingFunctions.addTo(table);
        TimeFunctions.addTo(table);
        return table;
    }

    void add(String name, int arguments, Function<Arguments, Object> body) {
        add(name, arguments, arguments, body);
    }

    void add(String name, int argumentsMin, int argumentsMax, Function<Arguments, Object> body) {
        functions.put(name, new SqlFunction(name, argumentsMin, argumentsMax, -1, body));
    }

    /** Adds a function whose second argument is a {@link Regex}. */
    void addWithRegex(String name, int arguments, Function<Arguments, Object> body) {
        functions.put(name, new SqlFunction(name, arguments, arguments, 1, body));
    }

    @Nullable
    SqlFunction find(String name) {
        return functions.get(name);
    }

    Collection<SqlFunction> all() {
        return Collections.unmodifiableCollection(functions.values());
    }
}
