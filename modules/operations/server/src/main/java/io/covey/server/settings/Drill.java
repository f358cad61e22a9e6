package io.covey.server.settings;

import io.covey.config.BridgeKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.NodeKeys;
import io.covey.config.SinkKeys;
import io.covey.config.SourceKeys;
import io.covey.config.StorageKeys;
import io.covey.storage.backup.BackupRestore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Keeps a restored copy away from the systems that the original uses ({@code node.drill}, ADR 0042). */
public final class Drill {
    /** The value that keeps an entry of a section from connecting. A disabled sink would still deliver its backlog. */
    private record Switch(String section, Key<Boolean> key, String value) {}

    private static final List<Switch> SWITCHES = List.of(
            new Switch("sinks", SinkKeys.PAUSED, "true"),
            new Switch("sources", SourceKeys.ENABLED, "false"),
            new Switch("bridges", BridgeKeys.ENABLED, "false"));

    private static final List<String> TARGET_KEYS = List.of("url", "servers", "address", "plugin");

    private Drill() {}

    /** Returns the configuration for a start, which is isolated if it or the data directory calls for a drill. */
    static Configuration resolve(Configuration configuration) {
        Path marker = Path.of(configuration.get(StorageKeys.DIRECTORY), BackupRestore.DRILL_FILE);
        return configuration.get(NodeKeys.DRILL) || Files.exists(marker) ? isolate(configuration) : configuration;
    }

    /** Returns a copy in which no sink, source or bridge connects, whatever the runtime overrides say. */
    public static Configuration isolate(Configuration configuration) {

        Map<String, String> values = new TreeMap<>(Map.of(NodeKeys.DRILL.name(), "true"));
        for (Switch each : SWITCHES) {
            configuration
                    .names(each.section)
                    .forEach(name -> values.put(each.key.named(name).name(), each.value));
        }
        return configuration.with(values, Configuration.DRILL);
    }

    /** Describes each sink, source and bridge that would connect outside a drill. Keys may be missing. */
    public static List<String> connections(Configuration configuration) {
        List<String> found = new ArrayList<>();
        for (Switch each : SWITCHES) {
            for (String name : configuration.names(each.section)) {
                String entry = each.section + "." + name;
                if (!each.value.equals(configuration.shown(each.key.named(name).name()))) {
                    TARGET_KEYS.stream()
                            .map(key -> configuration.shown(entry + "." + key))
                            .filter(target -> target != null && !target.isEmpty())
                            .forEach(target -> found.add(entry + ": " + target));
                }
            }
        }
        return found;
    }
}
