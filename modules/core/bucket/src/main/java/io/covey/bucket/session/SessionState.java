package io.covey.bucket.session;

import io.covey.bucket.command.Command;
import io.covey.bucket.event.EventSubject;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.Will;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.seen.LastConnections;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import org.jspecify.annotations.Nullable;

/**
 * The session of one client id: its connection, expiry and will.
 *
 * <p>A connected session has an owner shard and never expires. An offline session has no owner, and keeps its will only
 * until the Will Delay Interval has passed.
 */
public final class SessionState implements EventSubject, LastConnections.Holder {
    /** The Session Expiry Interval that means "never expires". */
    public static final long EXPIRY_NEVER_SECONDS = 0xFFFF_FFFFL;

    private static final int SESSION_BYTES = 256;
    private static final int WILL_BYTES = 48;

    private final String clientId;
    private long incarnation;
    private final @Nullable DurableState durable;
    private long epoch;
    /**
     * The takeover ticket of the last connection, or its epoch if it needed no ticket ({@link Command.OpenSession}).
     */
    private long ticket;

    private @Nullable ShardAddress owner;

    /** The only user who may open this session, or null if any client may. */
    private @Nullable String user;

    private IdClaim idClaim = IdClaim.NONE;

    /** Whether the next connection may be another device, or one that has continued from this state. */
    private boolean qos2Uncertain;

    /** See {@link #staleIdsFrom}. */
    private long staleIdsFrom;

    /** The details of the latest connection, or null unless something selects client events. */
    private @Nullable ClientDetails client;
    /** The current or last connection, as {@link LastConnections} encodes it, or null if none is recorded. */
    private byte @Nullable [] packedConnection;

    /** Whether the session was created in advance and has never had a connection. */
    private boolean prepared;

    /** Whether a move has taken the oldest messages, which may still return to the front of the queue. */
    private boolean moving;

    private int window;
    private long expirySeconds;
    private @Nullable Will will;
    private long willDueAtMillis = Message.NEVER;
    private long disconnectedAtMillis = -1;

    /** The deadline under which this session is filed in the {@link SessionSchedule}. */
    private long scheduledAtMillis = Message.NEVER;

    /** The bytes currently charged to the memory account for this session. */
    private long accountedBytes;

    /** Used only by {@link ConnectedSessions}. */
    boolean isListedAsPending;

    /** Used only by {@link SessionSchedule}. */
    boolean isScheduledWithWill;
    /** The place in the {@link SessionStore}. */
    int slot;
    /** What the session counts in the list of idle sessions of the {@link SessionStore}, or 0 if it is not listed. */
    int idleItems;

    /** Whether the client id stays with the session's user after the session ends. The ordinals are serialized. */
    enum IdClaim {
        NONE,
        /** An earlier connection has reserved the id, and the current one has not yet. */
        INHERITED,
        CONFIRMED
    }

    SessionState(
            String clientId, long incarnation, boolean durable, MemoryAccount memoryAccount, SpillIndex spillIndex) {
        this.clientId = clientId;
        this.incarnation = incarnation;
        this.durable = durable ? new DurableState(this, memoryAccount, spillIndex) : null;
    }

    @Override
    public String clientId() {
        return clientId;
    }

    public long incarnation() {
        return incarnation;
    }

    /** Changes the incarnation of a session that leaves its bucket in a {@code Redistribution}. */
    void renumber(long newIncarnation) {
        incarnation = newIncarnation;
    }

    public @Nullable DurableState durable() {
        return durable;
    }

    /** Returns whether this session is one of the {@code SinkQueues}. */
    public boolean isSinkQueue() {
        return durable != null && durable.queue().ownLimits().equals(QueueLimits.SINK);
    }

    @Override
    public long epoch() {
        return epoch;
    }

    long ticket() {
        return ticket;
    }

    @Override
    public @Nullable ShardAddress owner() {
        return owner;
    }

    @Override
    public byte @Nullable [] packedConnection() {
        return packedConnection;
    }

    @Override
    public void setPackedConnection(byte @Nullable [] packed) {
        packedConnection = packed;
    }

    @Override
    public @Nullable String user() {
        return user;
    }

    @Override
    public @Nullable ClientDetails client() {
        return client;
    }

    void identify(@Nullable ClientDetails details) {
        client = details;
    }

    public boolean isPrepared() {
        return prepared;
    }

    void setPrepared(boolean withoutConnection) {
        prepared = withoutConnection;
    }

    void bindTo(@Nullable String newUser) {
        user = Command.OpenSession.ANONYMOUS.equals(newUser) ? null : newUser;
    }

    boolean isQos2Uncertain() {
        return qos2Uncertain;
    }

    void setQos2Uncertain(boolean uncertain) {
        qos2Uncertain = uncertain;
    }

    /**
     * Returns the sequence from which the client may hold the Packet Identifiers of lost QoS 2 flows, or 0 if it holds
     * none. No connection has sent a QoS 2 message with this or a later sequence.
     */
    long staleIdsFrom() {
        return staleIdsFrom;
    }

    void setStaleIdsFrom(long sequence) {
        staleIdsFrom = sequence;
    }

    IdClaim idClaim() {
        return idClaim;
    }

    void setIdClaim(IdClaim claim) {
        idClaim = claim;
    }

    /**
     * Returns whether the session is bound to another user than the one who connects. An expired session is not, unless its
     * client id is reserved.
     */
    boolean belongsToOther(Command.OpenSession open, long nowMillis) {
        return isOther(user, open) && (idClaim != IdClaim.NONE || nowMillis < expiresAtMillis());
    }

    /** Returns whether an owner excludes the client that connects. */
    static boolean isOther(@Nullable String owner, Command.OpenSession open) {
        return owner != null
                && open.user() != null
                && !owner.equals(open.user())
                && !open.aliases().contains(owner);
    }

    /**
     * Returns whether a CONNECT has a lasting effect even if its connection closes before the CONNACK: it deletes the
     * session or shortens its expiry, cancels a pending will, or leaves a delayed one.
     */
    boolean mayBeHarmedBy(Command.OpenSession open) {
        Will next = open.will();
        return open.cleanStart()
                || open.expirySeconds() < expirySeconds
                || will != null
                || (next != null && next.delaySeconds() > 0);
    }

    /** Returns whether the session is offline and holds nothing, so that its owner loses nothing if it is replaced. */
    boolean isVacant() {
        return owner == null
                && will == null
                && !prepared
                && idClaim == IdClaim.NONE
                && !moving
                && durable != null
                && durable.subscriptionCount() == 0
                && durable.queue().messages() == 0
                && durable.queue().backlog().withholding() == null
                && durable.receipts().size() == 0;
    }

    /** Returns whether the queue is paused for a move; see {@link SessionTable#pauseForMove}. */
    public boolean isMoving() {
        return moving;
    }

    void setMoving(boolean paused) {
        moving = paused;
    }

    /**
     * Returns the maximum number of unacknowledged messages that may be dispatched to the connection, or 0 if the session
     * is offline or {@linkplain #isMoving moving}.
     */
    public int window() {
        return moving ? 0 : window;
    }

    /** Returns the connection's window, regardless of a move. */
    int connectionWindow() {
        return window;
    }

    public long expirySeconds() {
        return expirySeconds;
    }

    public @Nullable Will will() {
        return will;
    }

    long willDueAtMillis() {
        return willDueAtMillis;
    }

    public long disconnectedAtMillis() {
        return disconnectedAtMillis;
    }

    long scheduledAtMillis() {
        return scheduledAtMillis;
    }

    void schedule(long atMillis) {
        scheduledAtMillis = atMillis;
    }

    /** Attaches a new connection, whose will replaces the previous one. */
    void connect(long newEpoch, Command.OpenSession open, int newWindow) {
        epoch = newEpoch;
        ticket = open.ticket() > Command.OpenSession.NO_TICKET ? open.ticket() : newEpoch;
        owner = open.owner();
        bindTo(open.user());
        idClaim = idClaim == IdClaim.NONE ? idClaim : IdClaim.INHERITED;
        client = open.client();
        prepared = false;
        window = newWindow;
        expirySeconds = open.expirySeconds();
        will = open.will();
        willDueAtMillis = Message.NEVER;
        disconnectedAtMillis = -1;
        if (durable != null) {
            durable.queue().limitTo(open.queue());
            if (qos2Uncertain) {
                durable.receipts().markUncertain();
            }
            if (qos2Uncertain || staleIdsFrom != 0) {
                // The sequences of messages that have returned unsent can go to other messages.
                long unused =
                        Math.max(durable.queue().nextSequence(), durable.queue().parkedBelow());
                staleIdsFrom = staleIdsFrom == 0 ? unused : Math.min(staleIdsFrom, unused);
            }
            qos2Uncertain = false;
        }
    }

    void disconnect(long nowMillis) {
        owner = null;
        window = 0;
        disconnectedAtMillis = nowMillis;
    }

    public void expireAfter(long seconds) {
        expirySeconds = seconds;
    }

    void discardWill() {
        will = null;
        willDueAtMillis = Message.NEVER;
    }

    /** Schedules the will for the given time. A reconnect before then cancels it. */
    void delayWillUntil(long dueAtMillis) {
        willDueAtMillis = dueAtMillis;
    }

    /** Restores the connection state from a snapshot. */
    void restoreConnection(
            long restoredEpoch, long restoredTicket, @Nullable ShardAddress restoredOwner, int restoredWindow) {
        epoch = restoredEpoch;
        ticket = restoredTicket;
        owner = restoredOwner;
        window = restoredWindow;
    }

    /** Restores the will, the expiry and the timestamps from a snapshot. */
    void restoreEnd(
            @Nullable Will restoredWill,
            long restoredExpirySeconds,
            long restoredWillDueAtMillis,
            long restoredDisconnectedAtMillis) {
        will = restoredWill;
        expirySeconds = restoredExpirySeconds;
        willDueAtMillis = restoredWillDueAtMillis;
        disconnectedAtMillis = restoredDisconnectedAtMillis;
    }

    /** Returns the expiry time of an offline session, or {@link Message#NEVER}. */
    long expiresAtMillis() {
        return owner != null || expirySeconds == EXPIRY_NEVER_SECONDS // [MQTT-4.1.0-1]
                ? Message.NEVER
                : disconnectedAtMillis + 1000 * expirySeconds;
    }

    /** Returns the session's next deadline: the earliest of session expiry, will publication and message expiry. */
    long dueAtMillis() {
        long due = Math.min(expiresAtMillis(), willDueAtMillis);
        return durable == null ? due : Math.min(due, durable.queue().earliestExpiryMillis());
    }

    /** Updates the memory account with the current size of this session, excluding its queue. */
    void account(MemoryAccount memoryAccount) {
        long bytes = bytes();
        memoryAccount.add(bytes - accountedBytes);
        accountedBytes = bytes;
    }

    private long bytes() {
        return baseBytes(clientId, will, user)
                + (durable == null ? 0 : durable.bytes())
                + (client == null ? 0 : client.bytes())
                + (packedConnection == null ? 0 : packedConnection.length);
    }

    /** Records that the memory account and the schedule already have this session, which was dormant. */
    void markAccounted(long filedAtMillis) {
        accountedBytes = bytes();
        scheduledAtMillis = filedAtMillis;
    }

    /** Releases this session's bytes from the memory account when the session is deleted. */
    void unaccount(MemoryAccount memoryAccount) {
        memoryAccount.add(-accountedBytes);
        accountedBytes = 0;
    }

    /** Returns the estimated size of a session without subscriptions, in bytes. */
    static long baseBytes(String clientId, @Nullable Will will, @Nullable String user) {
        return SESSION_BYTES
                + 2L * clientId.length()
                + (user == null ? 0 : 2L * user.length())
                + (will == null ? 0 : WILL_BYTES + will.bytes());
    }

    public SessionKind kind() {
        return SessionKind.of(clientId);
    }
}
