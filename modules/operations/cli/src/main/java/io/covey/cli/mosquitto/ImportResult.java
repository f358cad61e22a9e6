package io.covey.cli.mosquitto;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Collects what {@code covey import} produces: configuration keys, generated files, warnings and errors. */
final class ImportResult {
    final Set<String> warnings = new LinkedHashSet<>();
    final Set<String> errors = new LinkedHashSet<>();

    /** The contents of the files that the configuration needs. */
    final Map<Path, String> files = new LinkedHashMap<>();

    private final Map<String, Object> values = new LinkedHashMap<>();
    private final Set<String> ignored;

    /** @param ignored the names of the options that the operator has chosen to leave out */
    ImportResult(Collection<String> ignored) {
        this.ignored = Set.copyOf(ignored);
    }

    /** Sets a key to a string, path, number, boolean or list of strings. */
    void set(String key, Object value) {
        values.put(key, value instanceof Path ? value.toString() : value);
    }

    boolean isSet(String key) {
        return values.containsKey(key);
    }

    Object get(String key) {
        return Objects.requireNonNull(values.get(key), key);
    }

    /** Returns a copy of the keys with a prefix, by the rest of their names. */
    Map<String, Object> section(String prefix) {
        Map<String, Object> section = new HashMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                section.put(key.substring(prefix.length()), value);
            }
        });
        return section;
    }

    void removeSection(String prefix) {
        values.keySet().removeIf(key -> key.startsWith(prefix));
    }

    /** Reports an option whose effect differs in Covey, without granting clients more access. */
    void warn(MosquittoOption option, String consequence) {
        warnings.add(option.location() + ": " + consequence);
    }

    /** Fails the import, because Covey would be more permissive without this option, or could not work. */
    void reject(MosquittoOption option, String consequence) {
        errors.add(option.location() + ": " + consequence);
    }

    /** Returns whether {@code --ignore} names this option, and warns if it does. */
    boolean skips(MosquittoOption option) {
        boolean skipped = ignored.contains(option.name());
        if (skipped) {
            warn(option, "left out because of --ignore; Covey may be more permissive than Mosquitto");
        }
        return skipped;
    }

    /** Loads the keys as a node would. */
    Configuration configuration(String source) {
        Map<String, String> texts = new TreeMap<>();
        values.forEach((key, value) -> texts.put(
                key,
                value instanceof List<?> list
                        ? list.stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(key.endsWith(".topics") ? "; " : ","))
                        : value.toString()));
        return ConfigurationLoader.load(texts, source);
    }

    String yaml() {
        DumpSettings settings = DumpSettings.builder()
                .setSchema(new CoreSchema()) // quotes strings such as ~
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setSplitLines(false)
                .setUseUnicodeEncoding(false) // the terminal's charset could replace other characters than ASCII
                .build();
        return new Dump(settings).dumpToString(nested(values));
    }

    /** Turns keys with dots into nested maps. */
    private static Map<String, Object> nested(Map<String, Object> flat) {
        Map<String, Object> tree = new LinkedHashMap<>();
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        flat.forEach((key, value) -> {
            String[] parts = key.split("\\.", 2);
            if (parts.length == 1) {
                tree.put(key, value);
            } else {
                sections.computeIfAbsent(parts[0], name -> new LinkedHashMap<>())
                        .put(parts[1], value);
            }
        });
        sections.forEach((name, section) -> tree.put(name, nested(section)));
        return tree;
    }
}
