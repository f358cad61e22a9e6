package io.covey.targets;

import io.covey.config.Configuration;
import io.covey.config.TargetKeys;
import io.covey.rules.expression.FunctionTable;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * What the plugins of a node add to sinks.
 *
 * @param functions the functions that rules can call, including the built-in ones
 * @param types by {@code PLUGIN/TYPE}; each reads and validates the sink with the given name
 */
public record SinkExtensions(
        FunctionTable functions, Map<String, BiFunction<Configuration, String, TargetFactory>> types) {
    /** The value of {@code sinks.NAME.type} for all sink types of plugins. */
    public static final String TYPE = "plugin";

    public static final SinkExtensions NONE = new SinkExtensions(FunctionTable.BUILT_IN, Map.of());

    /** Like {@link TargetFactory#read}, for a sink of the type {@code plugin}. Blocks while the plugin validates it. */
    public TargetFactory read(Configuration configuration, String sink) {
        SinkSection section = new SinkSection(configuration, sink, TYPE, (key, template) -> template);
        TargetKeys.allowOnly(
                configuration,
                sink,
                TYPE,
                List.of(TargetKeys.PLUGIN, TargetKeys.TIMEOUT, TargetKeys.BATCH_SIZE, TargetKeys.BATCH_BYTES));
        String expected = "the sink type of a configured plugin, as PLUGIN/TYPE; this node has "
                + (types.isEmpty() ? "none" : String.join(", ", new TreeSet<>(types.keySet())));
        section.require(TargetKeys.PLUGIN, expected);
        var type = types.get(section.get(TargetKeys.PLUGIN));
        if (type == null) {
            throw section.notAllowed(TargetKeys.PLUGIN, expected);
        }
        return type.apply(configuration, sink);
    }
}
