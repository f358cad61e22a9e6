package io.covey.bucket.queue;

import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.QoS;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the queue entries of one snapshot. A message shared by several queues is written once, and later entries
 * reference it by index.
 */
public final class QueueEncoder {
    /** The pass with which a decoder marks the messages that later entries of its snapshot may reference. */
    static final long READ_PASS = 0;

    /** A larger message stays an object, because a dormant session is copied whenever it changes. */
    private static final int INLINE_BYTES_MAX = 1 << 10;

    private final ByteWriter out;
    private final long pass;
    private final long timeMillis;
    private final int format;
    private int messages;
    /** Collects the messages that stay outside the bytes of a dormant session. Null for a snapshot. */
    private @Nullable List<RefCountedMessage> referenced;

    /** @param pass a new number, by which a {@link RefCountedMessage} detects that this snapshot already contains it */
    public QueueEncoder(ByteWriter out, long pass, long timeMillis, int format) {
        this.format = format;
        this.timeMillis = timeMillis;
        this.out = out;
        this.pass = pass;
    }

    /** Returns an encoder for one dormant session, which adds shared and large messages to a list. */
    public static QueueEncoder forDormant(ByteWriter out, long timeMillis, List<RefCountedMessage> referenced) {
        QueueEncoder encoder = new QueueEncoder(out, READ_PASS, timeMillis, FormatVersion.OLDEST);
        encoder.referenced = referenced;
        return encoder;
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
        boolean withPacketId = entry.sendState() != 0 || entry.isPlaceholder();
        boolean inline = isInline(entry);
        out.u8((inline ? 0 : 1)
                | entry.qos().value() << 1
                | (entry.retain() ? 8 : 0)
                | (entry.received() ? 16 : 0)
                | (share != null ? 32 : 0)
                | (entry.unlessOutdated() ? 64 : 0)
                | (withPacketId ? 128 : 0));
        if (withPacketId) {
            out.varInt(entry.sendState()); // 0 for a placeholder
        }
        out.varLong(entry.order());
        if (share != null) {
            out.varInt(share.snapshotIndex());
        }
        ListCodec.writeInts(entry.subscriptionIds(), out);
        if (inline) {
            entry.held().message().write(out);
        } else if (referenced != null) {
            out.varInt(referenced.size());
            referenced.add(entry.held());
        } else {
            writeIndexed(entry.held());
        }
    }

    /** Returns whether no other entry can reference the message. At QoS 0, the flags could be those of a null entry. */
    private boolean isInline(QueuedMessage entry) {
        RefCountedMessage held = entry.held();
        return entry.qos() != QoS.AT_MOST_ONCE
                && held.references() == 1
                && held.sizeBytes() <= INLINE_BYTES_MAX
                && (referenced == null || held.snapshotIndex(READ_PASS) < 0);
    }

    private void writeIndexed(RefCountedMessage held) {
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
