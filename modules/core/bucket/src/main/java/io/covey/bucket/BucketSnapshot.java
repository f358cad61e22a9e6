package io.covey.bucket;

import io.covey.bucket.batch.BatchRetryCache;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.SessionSnapshot;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Defines the order of a snapshot's sections, each of which its feature encodes. Equal buckets produce identical bytes.
 * Indexes, schedules and size totals are not stored; they are rebuilt from the data.
 */
final class BucketSnapshot {
    /** The first format with client events. */
    private static final int WITH_EVENTS = 7;

    /** The first format with delayed messages. */
    private static final int WITH_DELAYED = 8;

    private BucketSnapshot() {}

    static void write(BucketState state, BatchRetryCache senders, ByteWriter out, int format) {
        out.i64(state.timeMillis());
        QueueEncoder queues = state.newEncoder(out, format);
        SessionSnapshot.write(state.sessions(), queues);
        state.groups().writeSnapshot(queues);
        SessionSnapshot.writeSuperseded(state.sessions(), out);
        SnapshotSection.writeAll(state, out);
        state.retained().writeSnapshot(out);
        state.outbox().writeSnapshot(out);
        state.eventLog().writeSnapshot(out);
        state.delayed().writeSnapshot(out);
        state.appendOrigins().writeSnapshot(out);
        state.retainOrigins().writeSnapshot(out);
        senders.writeSnapshot(out);
        state.spiller().writeSnapshot(out);
        state.memoryAccount().write(out);
    }

    /** Reads what follows the {@link SnapshotHeader}. */
    static void read(BucketState state, BatchRetryCache senders, ByteReader in, int format) {
        state.memoryAccount().setFormat(format);
        QueueDecoder queues = new QueueDecoder(in, format, RefCountedMessage::new);
        state.index().routes().beginRestore();
        SessionSnapshot.read(state.sessions(), queues, state.timeMillis());
        state.groups().readSnapshot(queues);
        SessionSnapshot.readSuperseded(state.sessions(), in, format);
        SnapshotSection.readAll(state, in, format);
        state.retained().readSnapshot(in);
        state.outbox().readSnapshot(in);
        if (format >= WITH_EVENTS) {
            state.eventLog().readSnapshot(in);
        }
        if (format >= WITH_DELAYED) {
            state.delayed().readSnapshot(in);
        }
        state.appendOrigins().readSnapshot(in);
        state.retainOrigins().readSnapshot(in);
        senders.readSnapshot(in);
        if (format >= ReplayedFormat.SLICED_SPILLS) {
            state.spiller().readSnapshot(in);
        }

        state.memoryAccount().read(in);
        // The check visits every subscription, so only tests run it.
        if (BucketSnapshot.class.desiredAssertionStatus()
                && !state.index().routes().isDigestCorrect()) {
            throw new IllegalStateException("the stored digest differs from that of the routes");
        }
    }
}
