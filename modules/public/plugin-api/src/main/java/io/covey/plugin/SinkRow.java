package io.covey.plugin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A message, a client event, or one output of a SQL rule for either. Implemented by Covey, and immutable. */
public interface SinkRow {
    /**
     * Returns an opaque id of at most 128 ASCII characters that is unique to the row, and the same at each redelivery on
     * any node. A row gets a new id when it is replayed from the dead letters, or restored from a backup file.
     */
    String id();

    /** Returns the topic of the source message. That of a client event starts with {@code $events/}. */
    String topic();

    /** Returns the id of the publisher, or of the client that an event is about. */
    String clientId();

    /** Returns when the broker received the message or published the event. */
    Instant timestamp();

    /**
     * Returns the row as a message. For a sink with {@code topics}, it is the original message; a client event has a JSON
     * payload. For a sink with {@code sql}, it has the topic and MQTT 5 properties of the original, {@link #json} as its
     * payload, QoS 1, and neither the RETAIN flag nor an expiry.
     */
    Message message();

    /** Returns the rule's output as a JSON object on one line. For a sink with {@code topics}, the rule is {@code SELECT *}. */
    String json();

    /**
     * Returns one value of the rule's output.
     *
     * @param path a column, or a path such as {@code payload.probes[1].name}
     * @return a {@code String}, {@code Number} or {@code Boolean}; a {@code byte[]} for data that is not UTF-8; JSON text
     *     for an array or object; or null if there is no value
     * @throws IllegalArgumentException if the path is invalid, or leads into a payload that is not JSON
     */
    @Nullable
    Object value(String path);
}
