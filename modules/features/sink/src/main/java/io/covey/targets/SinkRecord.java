package io.covey.targets;

import io.covey.protocol.Properties;
import io.covey.protocol.topic.Namespace;
import io.covey.rules.Row;
import io.covey.rules.Template;
import io.covey.rules.value.RuleException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a sink's queue: a rule's output, and the message that it came from.
 *
 * @param position not negative, and increasing within a queue, with gaps; a redelivered record keeps its position
 * @param topic like the client id, it has the prefix of its tenant, which placeholders omit
 * @param timestamp when the broker received the message, in milliseconds since 1970
 * @param properties the message's MQTT properties
 * @param sources the sources through which the message has passed, which a Kafka sink reports so that they cannot loop
 */
public record SinkRecord(
        long position,
        Row row,
        String topic,
        String clientId,
        long timestamp,
        Properties properties,
        List<String> sources) {
    private static final Set<String> BUILT_IN = Set.of("tenant", "clientid", "topic", "timestamp", "timestamp_ns");
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** These bits of a position count the records of a queue. */
    private static final long SEQUENCE_MASK = 0xFFFF;

    /** Creates the record of a message that has passed no source. */
    public SinkRecord(long position, Row row, String topic, String clientId, long timestamp, Properties properties) {
        this(position, row, topic, clientId, timestamp, properties, List.of());
    }

    /** Returns whether a placeholder has a value even if the rule does not select it. */
    public static boolean isBuiltIn(Template.Placeholder placeholder) {
        return BUILT_IN.contains(placeholder.path());
    }

    /**
     * Returns the value of a placeholder in the row, or else its {@linkplain #isBuiltIn built-in} value.
     *
     * @throws IllegalArgumentException if the value cannot be read, so that the record has to become a dead letter
     */
    public @Nullable Object value(Template.Placeholder placeholder) {
        try {
            Object value = placeholder.value(row);
            return value != null
                    ? value
                    : switch (placeholder.path()) {
                        case "tenant" -> Namespace.isScoped(topic) ? Namespace.tenantOf(topic) : null;
                        case "clientid" -> Namespace.local(clientId);
                        case "topic" -> Namespace.local(topic);
                        case "timestamp" -> timestamp;
                        case "timestamp_ns" -> timestamp * NANOS_PER_MILLI + (position & SEQUENCE_MASK);
                        default -> null;
                    };
        } catch (RuleException e) {
            throw new UnwritableRecordException("cannot read " + placeholder + ": " + e.getMessage());
        }
    }
}
