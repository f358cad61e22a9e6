package io.covey.bucket.chunk;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/**
 * The size of spilled messages.
 *
 * @param queueBytes the size that counts towards the queue's limit
 * @param expiringBytes how many of {@code queueBytes} belong to messages with an expiry time
 * @param diskBytes the encoded size, without messages that are stored in shared chunks
 */
public record RunSize(long queueBytes, long expiringBytes, long diskBytes) {
    public static final RunSize ZERO = new RunSize(0, 0, 0);

    /** About how much more a message counts towards {@link #queueBytes} than it takes on disk. */
    public static final int MEMORY_OVERHEAD_BYTES = 128;

    public RunSize plus(Message message, long entryQueueBytes, long entryDiskBytes) {
        long expiring = message.expiresAtMillis() == Message.NEVER ? 0 : entryQueueBytes;
        return new RunSize(queueBytes + entryQueueBytes, expiringBytes + expiring, diskBytes + entryDiskBytes);
    }

    public RunSize plus(RunSize other) {
        return new RunSize(
                queueBytes + other.queueBytes, expiringBytes + other.expiringBytes, diskBytes + other.diskBytes);
    }

    public RunSize minus(RunSize other) {
        return new RunSize(
                queueBytes - other.queueBytes, expiringBytes - other.expiringBytes, diskBytes - other.diskBytes);
    }

    public RunSize atMost(RunSize other) {
        return new RunSize(
                Math.min(queueBytes, other.queueBytes),
                Math.min(expiringBytes, other.expiringBytes),
                Math.min(diskBytes, other.diskBytes));
    }

    /** Estimates the size of {@code count} of {@code all} messages. */
    public RunSize share(long count, long all) {
        return new RunSize(queueBytes / all * count, expiringBytes / all * count, diskBytes / all * count);
    }

    public void write(ByteWriter out) {
        out.varLong(queueBytes).varLong(expiringBytes).varLong(diskBytes);
    }

    public static RunSize read(ByteReader in) {
        return new RunSize(in.varLong(), in.varLong(), in.varLong());
    }
}
