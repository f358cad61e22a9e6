package io.covey.embedded;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What differs from the defaults in a broker that is to start.
 *
 * <pre>{@code
 * new CoveyOptions().set("mqtt.max-packet-size", 2_000).user("anna", "secret")
 * }</pre>
 *
 * <p>The same options may start several brokers. They are checked when a broker starts, and changing them later does not affect it.
 */
public final class CoveyOptions {
    private final Map<String, String> values = new LinkedHashMap<>();
    private final Map<String, String> passwords = new LinkedHashMap<>();

    /** The defaults: a free port on localhost, and every client may connect. */
    public CoveyOptions() {}

    /**
     * Sets a key of Covey's configuration, as {@code key: value} does in {@code covey.yaml}. The keys that begin with {@code cluster}, {@code storage},
     * {@code management} and {@code log} are not allowed.
     *
     * @param value a text, a number or a boolean; a text with commas where the key takes a list
     * @return these options
     */
    public CoveyOptions set(String key, Object value) {
        values.put(key, value instanceof Duration duration ? withUnit(duration) : value.toString());
return this;
}

private static String withUnit(Duration duration) {
BigDecimal seconds = BigDecimal.valueOf(duration.toSeconds()).add(BigDecimal.valueOf(duration.toNanosPart(), 9));
return seconds.stripTrailingZeros().toPlainString() + "s";
}

    /**
     * Adds a user. A broker with users refuses everybody else, unless {@code auth.allow-anonymous} is set to true.
     *
     * @return these options
     */
    public CoveyOptions user(String name, String password) {
        passwords.put(name, password);
        return this;
    }

    Map<String, String> values() {
        return new LinkedHashMap<>(values);
    }

    Map<String, String> passwords() {
        return Map.copyOf(passwords);
    }
}
