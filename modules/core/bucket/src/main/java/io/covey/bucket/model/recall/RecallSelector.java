package io.covey.bucket.model.recall;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;

/**
 * Selects the messages of a recall.
 *
 * @param id the User Property {@code message-id}, or the empty string for any
 * @param filter a Topic Filter, or the empty string for all topics of {@code tenant}
 * @param tenant the tenant, or the empty string for the topics outside all tenants. Message ids are unique only within
 *     a tenant [tenant isolation]
 * @param untilMillis the messages that were published later stay
 */
public record RecallSelector(String id, String filter, String tenant, long untilMillis) {
    /** What a recall does with a queued message. The ordinals are serialized, so do not reorder the constants. */
    public enum Verdict {
        UNSELECTED,
        RECALLED,
        /** The client may have the message, so MQTT requires its redelivery [MQTT-4.4.0-1]. */
        SENT,
        NEWER
    }

    /** @param sent whether the message has been dispatched to a connection */
    public Verdict judge(Message message, boolean sent) {
        if (!matches(message)) {
            return Verdict.UNSELECTED;
        }
        if (sent || message.wasSent()) {
            return Verdict.SENT;
        }
        return message.publishedAtMillis() > untilMillis ? Verdict.NEWER : Verdict.RECALLED;
    }

    public boolean matches(Message message) {
        return (id.isEmpty() || id.equals(Message.idOf(message.properties())))
                && (filter.isEmpty()
                        ? Namespace.tenantOf(message.topic()).equals(tenant)
                        : TopicFilters.matches(filter, message.topic()));
    }

    /** Returns whether any message of a tenant can match. */
    public boolean mayMatchIn(Namespace namespace) {
        return filter.isEmpty()
                ? namespace.tenant().equals(tenant)
                : namespace.prefixes().stream().anyMatch(prefix -> TopicFilters.overlap(filter, prefix + "#"));
    }

    public ByteWriter write(ByteWriter out) {
        return out.string(id).string(filter).string(tenant).i64(untilMillis);
    }

    public static RecallSelector read(ByteReader in) {
        return new RecallSelector(in.string(), in.string(), in.string(), in.i64());
    }
}
