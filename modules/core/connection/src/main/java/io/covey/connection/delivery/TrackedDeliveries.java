package io.covey.connection.delivery;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.protocol.Message;
import java.util.LinkedHashMap;
import java.util.Map;

/** The tracked messages in flight to one client, without those that a group has lent. Bounded by the window. */
final class TrackedDeliveries {
    private final ConnectionEffects effects;
    private final Map<Long, TrackedMessage> sent = new LinkedHashMap<>();

    TrackedDeliveries(ConnectionEffects effects) {
        this.effects = effects;
    }

    /** Adds a message of a transient session. The bucket of a persistent session knows its messages. */
    void add(long sequence, Message message) {
        sent.put(sequence, TrackedMessage.of(message));
    }

    /** Reports the outcome of a sequence, unless it has one or is not tracked. */
    void complete(long sequence, String reason) {
        TrackedMessage message = sent.remove(sequence);
        if (message != null) {
            effects.reportOutcome(message, reason);
        }
    }

    void end() {
        sent.values()
                .forEach(message ->
                        effects.reportOutcome(message.withSent(true), DropReport.Cause.SESSION_CLOSED.reason()));
        sent.clear();
    }
}
