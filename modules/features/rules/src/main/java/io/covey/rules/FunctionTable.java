package io.covey.rules;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The functions that a rule can call, by name. Immutable once it is built. */
public final class FunctionTable {
    public static final FunctionTable BUILT_IN = builtIn();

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

    /** Returns a copy with a plugin's function, which replaces any function of that name. */
    public FunctionTable with(String name, int argumentsMin, int argumentsMax, Consumer<FunctionCall> body) {
        FunctionTable table = new FunctionTable();
        table.functions.putAll(functions);
        table.add(name, argumentsMin, argumentsMax, arguments -> {
            FunctionCall call = new FunctionCall(arguments);
            body.accept(call);
            return call.result();
        });
        return table;
    }

    /** Returns whether there is a function with this lower-case name. */
    public boolean contains(String name) {
        return functions.containsKey(name);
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
