package io.covey.embedded;

import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.plugin.Plugin;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration and users of an embedded broker.
 *
 * <pre>{@code
 * new CoveyOptions().set("mqtt.max-packet-size", 2_000).user("anna", "secret")
 * }</pre>
 *
 * <p>One instance can start several brokers. A broker validates and copies it at startup.
 */
public final class CoveyOptions {
    private final Map<String, String> values = new LinkedHashMap<>();
    private final Map<String, String> passwords = new LinkedHashMap<>();
    private final Map<String, Plugin> plugins = new LinkedHashMap<>();

    /** Creates the default options: a free port on localhost and no authentication. */
    public CoveyOptions() {}

    /**
     * Sets a configuration key, like {@code key: value} in {@code covey.yaml}. Keys in the sections {@code cluster},
     * {@code storage}, {@code management} and {@code log} are not allowed.
     *
     * @param value a number, a boolean, a {@link Duration}, a string such as {@code "30s"} or {@code "2MB"}, or a
     *     collection or array of these
     * @return these options
     * @throws IllegalArgumentException if the value is a map, or a list for a key that takes a single value
     */
    public CoveyOptions set(String key, Object value) {
        values.put(key, isList(value) ? listText(key, value) : text(key, value));
        return this;
    }

    private static boolean isList(Object value) {
        return value instanceof Collection<?>
                || (value != null && value.getClass().isArray());
    }

    private static String listText(String key, Object list) {
        Object array = list instanceof Collection<?> items ? items.toArray() : list;
        try {
            return ConfigurationLoader.listValue(
                    key,
                    IntStream.range(0, Array.getLength(array))
                            .mapToObj(i -> text(key, Array.get(array, i)))
                            .toList());
        } catch (ConfigurationException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    private static String text(String key, @Nullable Object value) {
        if (value == null || isList(value)) {
            throw new IllegalArgumentException(key + ": " + (value == null ? "null" : "a nested list")
                    + " is not allowed; expected a string, a number, a boolean or a Duration");
        }
        if (value instanceof Map<?, ?>) {
            throw new IllegalArgumentException(
                    key + ": a map is not allowed; set each key by its full name, and write a list item as a string");
        }
        return value instanceof Duration duration ? withUnit(duration) : value.toString();
    }

    private static String withUnit(Duration duration) {
        BigDecimal seconds =
                BigDecimal.valueOf(duration.toSeconds()).add(BigDecimal.valueOf(duration.toNanosPart(), 9));
        return seconds.stripTrailingZeros().toPlainString() + "s";
    }

    /**
     * Adds a user. A broker with users refuses all other clients, unless {@code auth.allow-anonymous} is set to true.
     *
     * @return these options
     */
    public CoveyOptions user(String name, String password) {
        passwords.put(name, password);
        return this;
    }

    /**
     * Adds an instance of a plugin, with the class loader that it already has. Set its options with
     * {@code set("plugins.NAME.options.KEY", value)}, and enable its authenticator with {@code set("auth.plugins", name)}.
     * Each start or restart of a broker configures and starts this same instance.
     *
     * @return these options
     */
    public CoveyOptions plugin(String name, Plugin plugin) {
        plugins.put(name, plugin);
        return set("plugins." + name + ".directory", "");
    }

    /**
     * Adds the plugin in a directory of jars or classes. It gets its own class loader, as on a regular node.
     *
     * @return these options
     */
    public CoveyOptions plugin(String name, Path directory) {
        plugins.remove(name);
        return set("plugins." + name + ".directory", directory);
    }

    Map<String, Plugin> plugins() {
        return Map.copyOf(plugins);
    }

    Map<String, String> values() {
        return new LinkedHashMap<>(values);
    }

    Map<String, String> passwords() {
        return Map.copyOf(passwords);
    }
}
