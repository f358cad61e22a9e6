package io.covey.targets;

import io.covey.protocol.Properties;
import io.covey.rules.Row;
import io.covey.rules.RuleException;
import io.covey.rules.Template;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a sink's queue: a rule's output, and the message that it came from.
 *
 * @param position not negative, and increasing within a queue, with gaps; a redelivered record keeps its position
 * @param timestamp when the broker received the message, in milliseconds since 1970
 * @param properties the message's MQTT properties
 */
public record SinkRecord(long position, Row row, String topic, String clientId, long timestamp, Properties properties) {
    /**
     * Returns the value of a placeholder, as {@link Template.Placeholder#value} does. The client id, topic and
     * timestamp are available even if the rule does not select them.
     *
     * @throws UnwritableRecordException if the row's JSON exceeds a limit of rules
     */
    @Nullable
    Object value(Template.Placeholder placeholder) {
        try {
            Object value = placeholder.value(row);
            return value != null
                    ? value
                    : switch (placeholder.path()) {
                        case "clientid" -> clientId;
                        case "topic" -> topic;
                        case "timestamp" -> timestamp;
                        default -> null;
                    };
        } catch (RuleException e) {
            throw new UnwritableRecordException("cannot read " + placeholder + ": " + e.getMessage());
        }
    }
}
