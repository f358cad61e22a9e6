package io.covey.bucket.session;

import io.covey.bucket.broadcast.Audiences;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.Will;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.SharedSubscriptionState;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Writes and reads the sessions in a snapshot. */
public final class SessionSnapshot {
    /** The first format with superseded connections. */
    private static final int WITH_SUPERSEDED = 2;

    /** The first format with tickets. */
    private static final int WITH_TICKETS = 3;
    /** Beside a session's window: its last connection follows, and its times have a short form. The flags have no free bit. */
    private static final int RECORDED = 1 << 20;

    /** The position of the {@link SessionState.IdClaim}, between the window and {@link #RECORDED}. */
    private static final int CLAIM_SHIFT = 18;

    private static final List<SessionState.IdClaim> CLAIMS = List.of(SessionState.IdClaim.values());

    // Further flags beside the window.
    private static final int QOS_2_UNCERTAIN = 1 << 21;
    private static final int STALE_IDS = 1 << 22;

    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final SubscriptionIndex index;
    private final Audiences audiences;

    SessionSnapshot(MemoryAccount memoryAccount, SpillIndex spillIndex, SubscriptionIndex index, Audiences audiences) {
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
        this.index = index;
        this.audiences = audiences;
    }

    public static void write(SessionTable sessions, QueueEncoder snapshot) {
        sessions.membership().writeSnapshot(snapshot);
        snapshot.out().varLong(sessions.lastEpoch()).varInt(sessions.size());
        sessions.store().write(snapshot);
    }

    public static void read(SessionTable sessions, QueueDecoder snapshot, long timeMillis) {
        if (snapshot.format() >= ReplayedFormat.BROADCAST_LOGS) {
            sessions.membership().readSnapshot(snapshot);
        }
        sessions.skipEpochsTo(snapshot.in().varLong());
        for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
            restoreSession(sessions, snapshot, timeMillis);
        }
    }

    private static void restoreSession(SessionTable sessions, QueueDecoder snapshot, long timeMillis) {
        ByteReader in = snapshot.in();
        int remaining = in.remaining();
        int indexed = snapshot.indexedEntries();
        SessionState session = sessions.store().snapshots().readSession(snapshot);
        DurableState durable = session.durable();
        if (durable == null || !sessions.store().startsDormant(durable, timeMillis)) {
            sessions.add(session);
        } else if (snapshot.indexedEntries() == indexed && EncodedSession.hasLayoutOf(snapshot.format())) {
            sessions.addDormant(durable, in.previous(remaining - in.remaining()));
        } else {
            sessions.addDormant(durable, EncodedSession.encode(session, timeMillis));
        }
    }

    public static void writeSuperseded(SessionTable sessions, ByteWriter out) {
        out.varInt(sessions.predecessors().all().size());
        sessions.predecessors().all().forEach((clientId, all) -> {
            out.string(clientId);
            ListCodec.write(all, (writer, predecessor) -> predecessor.write(writer), out);
        });
    }

    public static void readSuperseded(SessionTable sessions, ByteReader in, int format) {
        for (int i = format < WITH_SUPERSEDED ? 0 : ListCodec.count(in); i > 0; i--) {
            sessions.predecessors().put(in.string(), ListCodec.read(in, Result.SupersededConnection::read));
        }
    }

    static void writeSession(SessionState session, QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        ShardAddress owner = session.owner();
        Will will = session.will();
        String user = session.user();
        ClientDetails client = session.client();
        DurableState durable = session.durable();
        out.string(session.clientId()).varLong(session.incarnation()).varLong(session.epoch());
        out.varLong(session.epoch() - session.ticket());
        boolean limited = hasQueueLimits(session);
        out.u8((durable != null ? 1 : 0)
                | (owner != null ? 2 : 0)
                | (will != null ? 4 : 0)
                | (limited ? 8 : 0)
                | (user != null ? 16 : 0)
                | (client != null ? 32 : 0)
                | (session.isPrepared() ? 64 : 0)
                | (session.isMoving() ? 128 : 0));
        if (user != null) {
            out.string(user);
        }
        if (client != null) {
            client.write(out);
        }
        if (owner != null) {
            owner.write(out);
        }
        if (will != null) {
            will.write(out);
        }
        byte[] packed = session.packedConnection();
        int claim = CLAIMS.indexOf(session.idClaim()) << CLAIM_SHIFT;
        int qos2 = (session.isQos2Uncertain() ? QOS_2_UNCERTAIN : 0) | (session.staleIdsFrom() == 0 ? 0 : STALE_IDS);
        out.varInt(session.connectionWindow() | claim | qos2 | (packed == null ? 0 : RECORDED))
                .varLong(session.expirySeconds());
        if (packed == null || will != null) {
            out.i64(session.willDueAtMillis());
        }
        if (packed == null) {
            out.i64(session.disconnectedAtMillis());
        } else {
            out.varLong(session.disconnectedAtMillis() + 1).blob(packed);
        }
        if (durable != null) {
            if (limited) {
                durable.queue().ownLimits().write(out);
            }
            writeDurable(durable, snapshot);
            if (session.staleIdsFrom() != 0) {
                out.varLong(session.staleIdsFrom());
            }
        }
    }

    private static boolean hasQueueLimits(SessionState session) {
        DurableState durable = session.durable();
        return durable != null && !durable.queue().ownLimits().equals(QueueLimits.BUCKET_DEFAULTS);
    }

    private static void writeDurable(DurableState durable, QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        ListCodec.write(durable.subscriptions(), (to, subscription) -> subscription.write(to), out);
        durable.receipts().write(out);
        writeShares(durable, out);
        durable.queue().write(snapshot);
        BroadcastReader.write(durable.queue(), out);
    }

    private static void writeShares(DurableState durable, ByteWriter out) {
        List<SharedSubscriptionState> shares = durable.shares();
        out.varInt(shares.size());
        for (int i = 0; i < shares.size(); i++) {
            SharedSubscriptionState share = shares.get(i);
            share.indexInSnapshot(i);
            out.string(share.filter())
                    .u8((i < durable.subscribedShares() ? 1 : 0) | (share.isOrdered() ? 2 : 0))
                    .varLong(share.completed())
                    .varLong(share.reported());
        }
    }

    /** Reads the incarnation of a dormant session. */
    static long readIncarnation(ByteReader in) {
        in.skip(in.varInt());
        return in.varLong();
    }

    /** Reads the subscriptions of a dormant session. */
    static List<Subscription> readSubscriptions(ByteReader in) {
        readDisconnectedAt(in);
        return ListCodec.read(in, Subscription::read);
    }

    /** Reads the time of the disconnect of a dormant session, which has no connection, will or queue limits. */
    static long readDisconnectedAt(ByteReader in) {
        readIncarnation(in);
        in.varLong(); // epoch
        in.varLong(); // ticket
        int flags = in.u8();
        if ((flags & 16) != 0) {
            in.skip(in.varInt());
        }
        if ((flags & 32) != 0) {
            ClientDetails.read(in);
        }
        boolean recorded = (in.varInt() & RECORDED) != 0;
        in.varLong(); // expiry
        if (recorded) {
            long disconnectedAtMillis = in.varLong() - 1;
            in.skip(in.varInt());
            return disconnectedAtMillis;
        }
        in.skip(Long.BYTES); // the time of the will
        return in.i64();
    }

    /** Reads a session. Unless it is the copy of a dormant one, the caller must add it to the table. */
    SessionState readSession(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        String clientId = in.string();
        long incarnation = in.varLong();
        long epoch = in.varLong();
        long ticket = snapshot.format() < WITH_TICKETS ? epoch : epoch - in.varLong();
        int flags = in.u8();
        SessionState session = new SessionState(clientId, incarnation, (flags & 1) != 0, memoryAccount, spillIndex);
        session.bindTo((flags & 16) != 0 ? in.string() : null);
        session.identify((flags & 32) != 0 ? ClientDetails.read(in) : null);
        session.setPrepared((flags & 64) != 0);
        session.setMoving((flags & 128) != 0);
        ShardAddress owner = (flags & 2) != 0 ? ShardAddress.read(in) : null;
        Will will = (flags & 4) != 0 ? Will.read(in) : null;
        int window = in.varInt();
        session.restoreConnection(epoch, ticket, owner, window & ((1 << CLAIM_SHIFT) - 1));
        session.setIdClaim(CLAIMS.get((window & (RECORDED - 1)) >> CLAIM_SHIFT));
        session.setQos2Uncertain((window & QOS_2_UNCERTAIN) != 0);
        if ((window & RECORDED) == 0) {
            session.restoreEnd(will, in.varLong(), in.i64(), in.i64());
        } else {
            session.restoreEnd(will, in.varLong(), will == null ? Message.NEVER : in.i64(), in.varLong() - 1);
            session.setPackedConnection(in.blob());
        }
        DurableState durable = session.durable();
        if (durable != null) {
            durable.queue().limitTo((flags & 8) != 0 ? QueueLimits.read(in) : QueueLimits.BUCKET_DEFAULTS);
            readDurable(durable, snapshot);
            session.setStaleIdsFrom((window & STALE_IDS) == 0 ? 0 : in.varLong());
        }
        return session;
    }

    private void readDurable(DurableState durable, QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        for (int i = ListCodec.count(in); i > 0; i--) {
            if (snapshot.isDormant()) {
                durable.addAccounted(Subscription.read(in));
            } else {
                durable.restoreSubscription(Subscription.read(in), index);
            }
        }
        durable.restore(InboundQos2State.read(in));
        snapshot.setShares(readShares(durable, in));
        durable.queue().read(snapshot);
        if (snapshot.format() >= ReplayedFormat.BROADCAST_LOGS) {
            SessionState session = durable.session();
            long offlineSinceMillis = session.owner() == null ? session.disconnectedAtMillis() : Message.NEVER;
            BroadcastReader.read(audiences, durable.queue(), offlineSinceMillis, snapshot);
        }
        if (!snapshot.isDormant()) {
            index.restoreAudiences(durable);
        }
        if (durable.session().owner() != null || durable.queue().backlog().isPinned(0)) {
            durable.queue().backlog().requestRead();
        }
    }

    private static List<SharedSubscriptionState> readShares(DurableState durable, ByteReader in) {
        List<SharedSubscriptionState> shares = new ArrayList<>();
        for (int i = ListCodec.count(in); i > 0; i--) {
            String filter = in.string();
            int flags = in.u8();
            boolean subscribed = (flags & 1) != 0;
            SharedSubscriptionState share =
                    subscribed ? Objects.requireNonNull(durable.share(filter)) : new SharedSubscriptionState(filter);
            share.setOrdered((flags & 2) != 0);
            share.restoreCounters(in.varLong(), in.varLong());
            if (!subscribed) {
                durable.restoreUnsubscribed(share);
            }
            shares.add(share);
        }
        return shares;
    }
}
