package io.covey.config;

import java.util.function.BiFunction;

/**
 * A configuration key and the Java type of its value. Keys are constants in classes such as {@link MqttKeys}, and
 * {@link Configuration#get} returns their values. Immutable.
 *
 * @param <T> the type of the value
 */
public final class Key<T> {
    private final String name;
    private final BiFunction<Configuration, String, T> reader;

    Key(String name, BiFunction<Configuration, String, T> reader) {
        this.name = name;
        this.reader = reader;
    }

    /** Returns the name as written in the configuration, such as {@code mqtt.max-packet-size}. */
    public String name() {
        return name;
    }

    /** Returns this key for one listener, bridge or sink: {@code listeners.*.port} becomes {@code listeners.ws.port}. */
    public Key<T> named(String entry) {
        if (name.indexOf('*') < 0) {
            throw new IllegalArgumentException(name + " is not a key of a listener, bridge or sink");
        }
        return new Key<>(name.replace("*", entry), reader);
    }

    T read(Configuration configuration) {
        return reader.apply(configuration, name);
    }

    /** Returns the name, so that a key can be used directly in messages. */
    @Override
    public String toString() {
        return name;
    }
}
