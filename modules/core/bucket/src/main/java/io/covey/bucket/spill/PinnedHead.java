package io.covey.bucket.spill;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.queue.Backlog;
import java.util.Objects;

/** Defines how much of a spilled queue is kept in memory while an operator reads or moves its messages. */
public final class PinnedHead {
    /** The most messages that are loaded from disk for an operator. */
    private static final int HEAD_MESSAGES = 1_000;

    private PinnedHead() {}

    /** Returns whether messages that an operator may read or move at a time are on disk. */
    public static boolean isShort(Backlog backlog) {
        return backlog.spilled() != null
                && backlog.head().size() < HEAD_MESSAGES
                && backlog.headBytes() < MaintenanceCommand.ReadQueue.BYTES_MAX;
    }

    /** Returns the size of the shortest part of the head that is not {@linkplain #isShort short}, or of all of it. */
    static long bytes(Backlog backlog) {
        int count = Math.min(HEAD_MESSAGES, backlog.head().size());
        long bytes = 0;
        for (int i = 0; i < count && bytes < MaintenanceCommand.ReadQueue.BYTES_MAX; i++) {
            bytes += Objects.requireNonNull(backlog.head().at(i)).queueBytes();
        }
        return bytes;
    }
}
