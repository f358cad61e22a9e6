package io.covey.bucket.queue;

import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Deletes messages anywhere in a queue without a consumer. Only the front of a queue on disk can be removed, so the
 * other messages move to its end. They are in their former order once all have moved.
 */
public final class QueueRotation {
    private static final int MESSAGES_MAX = 1_000;
    private static final long BYTES_MAX = 1 << 20;

    private final DeliveryQueue queue;
    private final Predicate<Message> unwanted;
    private final UnaryOperator<RefCountedMessage> requeued;
    private int examined;
    private int deleted;
    private long bytes;

    /** @param requeued returns what is appended in place of a message that is kept */
    public QueueRotation(DeliveryQueue queue, Predicate<Message> unwanted, UnaryOperator<RefCountedMessage> requeued) {
        this.queue = queue;
        this.unwanted = unwanted;
        this.requeued = requeued;
    }

    /** Examines up to {@code max} of the oldest messages. Stops at a bounded amount, and at a message on disk. */
    public void run(long max) {
        long wanted = Math.min(Math.min(max, MESSAGES_MAX), queue.messages());
        List<QueueEntry> dispatched = new ArrayList<>(); // what a partial replay has left
        queue.listDispatched(0, dispatched);
        for (int i = 0; i < dispatched.size() && examined < wanted; i++) {
            examine(Objects.requireNonNull(
                    queue.dispatched().release(dispatched.get(i).sequence())));
        }
        while (examined < wanted && bytes < BYTES_MAX && queue.backlog().first() != null) {
            examine(queue.backlog().removeFirst());
        }
        if (deleted > 0) {
            queue.drops().reportPurged(deleted);
        }
    }

    private void examine(QueuedMessage entry) {
        examined++;
        bytes += entry.queueBytes();
        if (unwanted.test(entry.held().message())) {
            deleted++;
            queue.outcomes().record(entry, DropReport.Cause.DELETED.reason(), false);
        } else {
            RefCountedMessage held = requeued.apply(entry.held());
            queue.add(new QueuedMessage(held, entry.qos(), entry.retain(), entry.subscriptionIds()), 0);
        }
        queue.discard(entry);
    }

    public int examined() {
        return examined;
    }

    public int deleted() {
        return deleted;
    }
}
