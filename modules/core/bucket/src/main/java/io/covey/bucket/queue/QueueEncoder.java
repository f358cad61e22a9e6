package io.covey.bucket.queue;

import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import org.jspecify.annotations.Nullable;

/**
 * Writes the queue entries of one snapshot. A message shared by several queues is written once, and later entries
 * reference it by index.
 */
public final class QueueEncoder {
    private final ByteWriter out;
    private final long pass;
    private final long timeMillis;
    private final int format;
    private int messages;

    /** @param pass a new number, by which a {@link RefCountedMessage} detects that this snapshot already contains it */
    public QueueEncoder(ByteWriter out, long pass, long timeMillis, int format) {
        this.format = format;
        this.timeMillis = timeMillis;
        this.out = out;
        this.pass = pass;
    }

    public ByteWriter out() {
        return out;
    }

    /** Returns the {@code FormatVersion} of the snapshot. */
    public int format() {
        return format;
    }

    /** Returns the time of the bucket's last batch. */
    long timeMillis() {
        return timeMillis;
    }

    /** Writes a queue entry, or null. */
    public void entry(@Nullable QueuedMessage entry) {
        if (entry == null) {
            out.u8(0);
            return;
        }
        SharedSubscriptionState share = entry.share();
        boolean withPacketId = entry.parkedPacketId() != 0 || entry.isPlaceholder();
        out.u8(1
                | entry.qos().value() << 1
                | (entry.retain() ? 8 : 0)
                | (entry.received() ? 16 : 0)
                | (share != null ? 32 : 0)
                | (entry.unlessOutdated() ? 64 : 0)
                | (withPacketId ? 128 : 0));
        if (withPacketId) {
            out.varInt(entry.parkedPacketId()); // 0 for a placeholder
        }
        if (format >= FormatVersion.BROADCAST_LOGS) {
            out.varLong(entry.order());
        }
        if (share != null) {
            out.varInt(share.snapshotIndex());
        }
        ListCodec.writeInts(entry.subscriptionIds(), out);
        RefCountedMessage held = entry.held();
        int index = held.snapshotIndex(pass);
        if (index >= 0) {
            out.varInt(index);
        } else {
            held.indexInSnapshot(pass, messages);
            out.varInt(messages++);
            held.message().write(out);
        }
    }
}
