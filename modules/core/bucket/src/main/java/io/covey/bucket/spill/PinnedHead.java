package io.covey.bucket.spill;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueuedMessage;
import java.util.Objects;

/** Defines how much of a spilled queue is kept in memory while an operator reads or moves its messages. */
public final class PinnedHead {
    /** The most messages that are loaded from disk for an operator. */
    private static final int HEAD_MESSAGES = 1_000;

    private PinnedHead() {}

    /** Returns whether messages that an operator may read or move at a time are on disk or in a broadcast log. */
    public static boolean isShort(Backlog backlog) {
        if (!backlog.hasBroadcasts()) {
            return needsOwnMessages(backlog);
        }
        int merged = mergedSize(backlog);
        return merged < HEAD_MESSAGES && bytes(backlog, merged) < MaintenanceCommand.ReadQueue.BYTES_MAX;
    }

    static int mergedSize(Backlog backlog) {
        return backlog.mergedSize(HEAD_MESSAGES);
    }

    /** Copies the broadcasts that an operator may read or move into the head, as far as they are in memory. */
    static void merge(DeliveryQueue queue) {
        int recalled;
        do {
            queue.backlog().merge(HEAD_MESSAGES, MaintenanceCommand.ReadQueue.BYTES_MAX, queue::trackExpiry);
            recalled = queue.backlog().removeIf(QueuedMessage::isRecalled, queue::dropRecalled);
            queue.reportRecalled(recalled);
        } while (recalled > 0);
    }

    /** Returns whether the queue's own runs may have messages for the head. */
    static boolean needsOwnMessages(Backlog backlog) {
        return backlog.spilled() != null
                && backlog.head().size() < HEAD_MESSAGES
                && backlog.headBytes() < MaintenanceCommand.ReadQueue.BYTES_MAX;
    }

    /** Returns the size of the shortest part of the head that is not {@linkplain #isShort short}, or of all of it. */
    static long bytes(Backlog backlog) {
        return bytes(backlog, Math.min(HEAD_MESSAGES, backlog.head().size()));
    }

    private static long bytes(Backlog backlog, int count) {
        long bytes = 0;
        for (int i = 0; i < count && bytes < MaintenanceCommand.ReadQueue.BYTES_MAX; i++) {
            bytes += Objects.requireNonNull(backlog.head().at(i)).queueBytes();
        }
        return bytes;
    }
}
