package io.covey.bucket.session;

import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * A dormant session whose queue references shared or large messages. Any other is stored as a bare array, which is
 * also its part of a snapshot.
 */
final class EncodedSession {
    /** A session with more messages in memory stays decoded, because each new one would copy all the others. */
    private static final int ENTRIES_MAX = 8;

    private static final int FIRST_CAPACITY = 384;

    private final byte[] bytes;
    private final List<RefCountedMessage> referenced;

    private EncodedSession(byte[] bytes, List<RefCountedMessage> referenced) {
        this.bytes = bytes;
        this.referenced = referenced;
    }

    /** Returns whether a session may become dormant. Those in the excluded states are few, or leave them soon. */
    static boolean canHold(DurableState durable, long nowMillis) {
        Backlog backlog = durable.queue().backlog();
        SpilledQueue spilled = backlog.spilled();
        return durable.session().owner() == null
                && durable.session().will() == null
                && durable.mayPark()
                && durable.queue().inFlight() == 0
                && backlog.sizeInMemory() <= ENTRIES_MAX
                && !backlog.isPinned(nowMillis)
                && (spilled == null || !spilled.watchesRetained());
    }

    /**
     * Returns whether snapshots of this format contain the bytes of a dormant session. A format that changes the layout
     * of a session must change this method, and {@code forDormant} of the encoder and the decoder.
     */
    static boolean hasLayoutOf(int format) {
        return format >= ReplayedFormat.DORMANT_SESSIONS;
    }

    /** Returns an array or an instance of this class. */
    static Object encode(SessionState session, long nowMillis) {
        ByteWriter out = new ByteWriter(FIRST_CAPACITY);
        List<RefCountedMessage> referenced = new ArrayList<>();
        SessionSnapshot.writeSession(session, QueueEncoder.forDormant(out, nowMillis, referenced));
        return referenced.isEmpty()
                ? out.toByteArray()
                : new EncodedSession(out.toByteArray(), List.copyOf(referenced));
    }

    static QueueDecoder decoder(Object encoded) {
        return encoded instanceof EncodedSession session
                ? QueueDecoder.forDormant(session.bytes, session.referenced)
                : QueueDecoder.forDormant((byte[]) encoded, List.of());
    }

    static ByteReader reader(Object encoded) {
        return new ByteReader(encoded instanceof EncodedSession session ? session.bytes : (byte[]) encoded);
    }
}
