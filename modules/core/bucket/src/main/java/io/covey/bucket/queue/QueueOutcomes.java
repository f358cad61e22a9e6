package io.covey.bucket.queue;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;

/**
 * Records the outcomes of the tracked messages in a {@link DeliveryQueue} [one outcome]. It is a temporary view without
 * state of its own.
 *
 * <p>A message that was sent does not expire [MQTT-4.3.3-7], and its receiver may never return. It therefore ends as
 * unconfirmed soon after its expiry, and stays queued for redelivery without getting another outcome.
 */
public final class QueueOutcomes {
    private final DeliveryQueue queue;
    private final MemoryAccount memoryAccount;

    QueueOutcomes(DeliveryQueue queue, MemoryAccount memoryAccount) {
        this.queue = queue;
        this.memoryAccount = memoryAccount;
    }

    /**
     * Records the outcome of a tracked entry, unless it has one.
     *
     * @param sent whether the entry is dispatched, and a connection may have sent it
     */
    void record(QueuedMessage entry, String reason, boolean sent) {
        Message message = entry.held().message();
        if (!message.isTracked() || entry.received() || entry.isReported()) {
            return;
        }
        boolean mayHaveArrived = (sent || entry.parkedPacketId() != 0 || message.wasSent())
                && memoryAccount.hasFormat(ReplayedFormat.COMPLETE_OUTCOMES);
        SharedSubscriptionState share = entry.share();
        DeliveryOutcome outcome = new DeliveryOutcome(
                TrackedMessage.of(message).withSent(mayHaveArrived), share == null ? "" : share.filter(), reason);
        memoryAccount.outcomes().record(queue.clientId(), outcome);
    }

    /** Returns when a dispatched or parked entry ends as unconfirmed, or {@link Message#NEVER}. */
    long dueMillis(QueuedMessage sent) {
        return memoryAccount.hasFormat(ReplayedFormat.COMPLETE_OUTCOMES) ? sent.unconfirmedAtMillis() : Message.NEVER;
    }

    /** Ends a waiting entry as unconfirmed if it is parked and overdue. */
    public void reportIfOverdue(QueuedMessage waiting, long nowMillis) {
        if (waiting.parkedPacketId() != 0) {
            reportSentIfOverdue(waiting, nowMillis);
        }
    }

    /** Ends a dispatched or parked entry as unconfirmed if it is overdue. */
    void reportSentIfOverdue(QueuedMessage sent, long nowMillis) {
        if (dueMillis(sent) <= nowMillis) {
            record(sent, DropReport.Cause.MESSAGE_EXPIRED.reason(), true);
            sent.markReported();
        }
    }
}
