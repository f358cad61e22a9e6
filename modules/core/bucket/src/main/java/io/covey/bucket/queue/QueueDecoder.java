package io.covey.bucket.queue;

import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the queue entries that a {@link QueueEncoder} has written. */
public final class QueueDecoder {
    private final ByteReader in;
    private final int format;
    private final Function<Message, RefCountedMessage> holder;
    private List<RefCountedMessage> messages = new ArrayList<>();
    private boolean dormant;
    private int indexedEntries;

    /** The Shared Subscriptions of the session being read, which its queue entries reference by index. */
    private List<SharedSubscriptionState> shares = List.of();

    /** @param holder wraps each queued message that is read, and may return the same object for equal ones */
    public QueueDecoder(ByteReader in, int format, Function<Message, RefCountedMessage> holder) {
        this.in = in;
        this.format = format;
        this.holder = holder;
    }

    /** Returns a decoder for the output of {@link QueueEncoder#forDormant}. */
    public static QueueDecoder forDormant(byte[] bytes, List<RefCountedMessage> referenced) {
        QueueDecoder decoder =
                new QueueDecoder(new ByteReader(bytes), FormatVersion.OLDEST, RefCountedMessage::accounted);
        decoder.messages = referenced;
        decoder.dormant = true;
        return decoder;
    }

    /** Returns whether the bucket already counts what is read. Readers must then change no index and no total. */
    public boolean isDormant() {
        return dormant;
    }

    public void setShares(List<SharedSubscriptionState> ofSession) {
        shares = ofSession;
    }

    /** Returns how many of the entries so far depend on the rest of the snapshot. */
    public int indexedEntries() {
        return indexedEntries;
    }

    public int format() {
        return format;
    }

    public ByteReader in() {
        return in;
    }

    /** Returns whether each queue states if it has messages on disk. */
    boolean hasSpilledQueues() {
        return format >= 6;
    }

    /** Reads a queue entry, or null for a slot that was released out of order. */
    public @Nullable QueuedMessage entry() {
        int flags = in.u8();
        if (flags == 0) {
            return null;
        }
        int sendState = (flags & 128) != 0 ? in.varInt() : 0;
        long order = format >= ReplayedFormat.BROADCAST_LOGS ? in.varLong() : 0;
        SharedSubscriptionState share = (flags & 32) != 0 ? shares.get(in.varInt()) : null;
        int[] ids = ListCodec.readInts(in);
        RefCountedMessage held = (flags & 1) == 0 ? holder.apply(Message.read(in)) : readIndexed();
        QueuedMessage entry = new QueuedMessage(held, QoS.of(flags >>> 1 & 3), (flags & 8) != 0, ids, share);
        if ((flags & 16) != 0) {
            entry.markReceived();
        }
        entry.setUnlessOutdated((flags & 64) != 0);
        entry.setSendState(sendState);
        entry.setOrder(order);
        if ((flags & 128) != 0 && sendState == 0) {
            entry.markPlaceholder();
        }
        return entry;
    }

    private RefCountedMessage readIndexed() {
        indexedEntries++;
        int index = in.varInt();
        if (index == messages.size()) {
            messages.add(holder.apply(Message.read(in)));
            messages.get(index).indexInSnapshot(QueueEncoder.READ_PASS, index);
        }
        return messages.get(index);
    }
}
