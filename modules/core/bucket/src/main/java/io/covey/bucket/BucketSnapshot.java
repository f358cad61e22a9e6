package io.covey.bucket;

import io.covey.bucket.batch.BatchRetryCache;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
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
    /** No version of the routes. It announces the sections of outcomes that are not events yet, which are rare. */
    private static final long DEFERRED_OUTCOMES = Long.MAX_VALUE;
    /** Like {@link #DEFERRED_OUTCOMES}, for the message ids and response locks of REST publishes. */
    private static final long REST_CLAIMS = Long.MAX_VALUE - 1;

    /** No version of the routes. It announces their digest. */
    private static final long ROUTE_DIGEST = Long.MAX_VALUE - 2;

    private BucketSnapshot() {}

    static void write(BucketState state, BatchRetryCache senders, ByteWriter out, int format) {
        out.i64(state.timeMillis());
        QueueEncoder queues = state.newEncoder(out, format);
        SessionSnapshot.write(state.sessions(), queues);
        state.groups().writeSnapshot(queues, format);
        SessionSnapshot.writeSuperseded(state.sessions(), out);
        if (state.eventLog().hasDroppedBroadcasts()
                || !state.spillIndex().deleted().isEmpty()) {
            state.eventLog().writeDroppedBroadcasts(out.varLong(DEFERRED_OUTCOMES));
            state.spillIndex().deleted().write(out);
        }
        if (!state.messageIds().isEmpty() || !state.responseLocks().isEmpty()) {
            state.messageIds().write(out.varLong(REST_CLAIMS));
            state.responseLocks().write(out);
        }
        if (format >= FormatVersion.STORED_ROUTE_DIGEST) {
            out.varLong(ROUTE_DIGEST).i64(state.index().routes().digest());
        }
        out.varLong(state.index().routes().version());
        state.retained().writeSnapshot(out);
        state.outbox().writeSnapshot(out);
        state.eventLog().writeSnapshot(out);
        state.delayed().writeSnapshot(out);
        state.appendOrigins().writeSnapshot(out);
        state.retainOrigins().writeSnapshot(out);
        senders.writeSnapshot(out);
        if (format >= FormatVersion.SLICED_SPILLS) {
            state.spiller().writeSnapshot(out);
        }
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
        long routesVersion = in.varLong();
        if (routesVersion == DEFERRED_OUTCOMES) {
            state.eventLog().readDroppedBroadcasts(in);
            state.spillIndex().deleted().read(in);
            routesVersion = in.varLong();
        }
        if (routesVersion == REST_CLAIMS) {
            state.messageIds().read(in);
            state.responseLocks().read(in);
            routesVersion = in.varLong();
        }
        if (routesVersion == ROUTE_DIGEST) {
            long digest = in.i64();
            state.index().routes().restoreVersion(in.varLong());
            state.index().routes().restoreDigest(digest);
        } else {
            state.index().routes().restoreVersion(routesVersion);
        }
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
        if (format >= FormatVersion.SLICED_SPILLS) {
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
