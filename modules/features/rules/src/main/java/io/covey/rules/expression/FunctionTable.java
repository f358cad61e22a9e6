package io.covey.rules.expression;

import io.covey.payload.NamedSchema;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The functions that a rule can call, by name. Immutable once it is built. */
public final class FunctionTable {
    public static final FunctionTable BUILT_IN = builtIn(List.of());

    private final Map<String, SqlFunction> functions = new TreeMap<>();

    private final Map<String, Consumer<List<Optional<String>>>> literalChecks = new HashMap<>();
    private final List<NamedSchema> schemas;

    private FunctionTable(List<NamedSchema> schemas) {
        this.schemas = List.copyOf(schemas);
    }

    /** Returns the built-in functions, with the schemas that {@code schema_decode} can name. */
    public static FunctionTable builtIn(List<NamedSchema> schemas) {
        FunctionTable table = new FunctionTable(schemas);
        MessageFunctions.addTo(table);
        TypeFunctions.addTo(table);
        MathFunctions.addTo(table);
        BitFunctions.addTo(table);
        StringFunctions.addTo(table);
        CollectionFunctions.addTo(table);
        EncodingFunctions.addTo(table);
        TimeFunctions.addTo(table);
        PayloadFunctions.addTo(table);
        return table;
    }

    /** Returns a copy with a plugin's function, which replaces any function of that name. */
    public FunctionTable with(String name, int argumentsMin, int argumentsMax, Consumer<FunctionCall> body) {
        FunctionTable table = new FunctionTable(schemas);
        table.functions.putAll(functions);
        table.literalChecks.putAll(literalChecks);
        table.literalChecks.remove(name);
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
    public SqlFunction find(String name) {
        return functions.get(name);
    }

    public Collection<SqlFunction> all() {
        return Collections.unmodifiableCollection(functions.values());
    }

    public List<NamedSchema> schemas() {
        return schemas;
    }

    /** Adds a check of a function's string literals, which throws a {@link PayloadException} when a rule is loaded. */
    void checkLiterals(String name, Consumer<List<Optional<String>>> check) {
        literalChecks.put(name, check);
    }

    public Consumer<List<Optional<String>>> literalCheckOf(String name) {
        return literalChecks.getOrDefault(name, literals -> {});
    }
}
