package io.covey.embedded;

import io.covey.plugin.Plugin;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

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
     * @param value a number, a boolean, a {@link Duration}, or a string such as {@code "30s"}, {@code "2MB"} or a
     *     comma-separated list
     * @return these options
     */
    public CoveyOptions set(String key, Object value) {
        values.put(key, value instanceof Duration duration ? withUnit(duration) : value.toString());
        return this;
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
