package io.covey.bucket.session;

import io.covey.bucket.broadcast.Audiences;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.Result;
import io.covey.bucket.event.EventLog;
import io.covey.bucket.event.EventRecorder;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.TenantLedger;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.Will;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.owner.ReservedClientIds;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.seen.LastConnections;
import io.covey.bucket.tenant.FairShare;
import io.covey.protocol.Message;
import io.covey.protocol.topic.EventKind;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens, closes and expires the sessions of a bucket, and publishes their wills. Sessions are kept in creation order,
 * which is also the order of their incarnations. The {@link MemoryAccount} bounds their number.
 */
public final class SessionTable {
    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final SubscriptionIndex index;
    private final Outbox outbox;
    private final EventRecorder events;
    private final SupersededConnections predecessors;
    private final RetainedCursors cursors;
    private final LastConnections lastConnections;
    private final ReservedClientIds reservedIds;
    private final SessionStore sessions;
    private final SessionSchedule schedule;
    private final AudienceMembership membership;
    private final WithheldQueues withheld;

    /** The sessions whose client ids have the kind {@link SessionKind#SINK_QUEUE}. */
    private final Set<SessionState> reserved = new LinkedHashSet<>();

    /**
     * The sessions that {@link #endConnectionsOf} has not visited yet, by node. This only saves a scan per slice: a
     * departed node gets no new sessions, so a replica that has loaded a snapshot meanwhile finds the same ones.
     */
    private final Map<Long, Iterator<SessionState>> departing = new HashMap<>();

    private final ConnectedSessions connections;
    private final OldestMessageScan scan;
    private long lastEpoch;
    /** The number of {@code SelfTestClient} sessions, all of which are connected. */
    private int selfTests;

    /** The number of sessions of the kind {@link SessionKind#WITHHELD}. */
    private int stores;

    public SessionTable(
            MemoryAccount memoryAccount,
            SpillIndex spillIndex,
            SubscriptionIndex index,
            Outbox outbox,
            EventLog eventLog) {
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
        this.index = index;
        this.outbox = outbox;
        this.connections = new ConnectedSessions(memoryAccount.tenants());
        this.sessions = new SessionStore(memoryAccount, spillIndex, index);
        this.schedule = new SessionSchedule(sessions);
        this.scan = new OldestMessageScan(sessions);
        this.events = new EventRecorder(eventLog, sessions::peek);
        this.predecessors = new SupersededConnections(memoryAccount);
        this.cursors = new RetainedCursors(memoryAccount);
        this.lastConnections = new LastConnections(memoryAccount);
        this.reservedIds = new ReservedClientIds(memoryAccount);

        this.membership = new AudienceMembership(memoryAccount, index, sessions.audiences(), sessions);
        this.withheld = new WithheldQueues(memoryAccount, this);
    }

    /** Returns whether the bucket has reached a {@link FormatVersion}. */
    public boolean hasFormat(int version) {
        return memoryAccount.hasFormat(version);
    }

    public WithheldQueues withheld() {
        return withheld;
    }

    public Audiences audiences() {
        return sessions.audiences();
    }

    public AudienceMembership membership() {
        return membership;
    }

    public SessionStore store() {
        return sessions;
    }

    public RetainedCursors cursors() {
        return cursors;
    }

    public LastConnections lastConnections() {
        return lastConnections;
    }

    public ReservedClientIds reservedIds() {
        return reservedIds;
    }

    public EventRecorder events() {
        return events;
    }

    /** Returns the session of this client id, or null. Wakes it if it is dormant. */
    public @Nullable SessionState find(String clientId) {
        return sessions.wake(clientId);
    }

    /** Returns whether the client id has no session, or only a transient one without a will. */
    public boolean storesNothingFor(String clientId) {
        SessionState session = sessions.wake(clientId);
        return session == null || (session.durable() == null && session.will() == null && session.client() == null);
    }

    /** Returns the session of this client id, or null if the epoch is stale [single session owner]. */
    @Nullable
    SessionState find(String clientId, long epoch) {
        SessionState session = sessions.wake(clientId);
        return session != null && session.epoch() == epoch ? session : null;
    }

    /**
     * Returns the durable state of this client id's session, or null if the epoch is stale or the session is transient
     * [single session owner].
     */
    public @Nullable DurableState findDurable(String clientId, long epoch) {
        SessionState session = find(clientId, epoch);
        return session == null ? null : session.durable();
    }

    /** Returns the publish time of the oldest queued message that an {@link OldestMessageScan} knows, or -1. */
    public long oldestQueuedAtMillis() {
        return scan.oldestQueuedAtMillis();
    }

    /** Creates, resumes or takes over the session for a CONNECT. */
    public Result open(Command.OpenSession open, long nowMillis) {
        String clientId = open.clientId();
        SessionState present = sessions.wake(clientId);
        boolean replaces = present != null && present.belongsToOther(open, nowMillis);
        if (present != null && replaces && !(present.isVacant() && memoryAccount.hasFormat(ReplayedFormat.OWNERS))) {
            return new Result.BoundToOtherUser(); // before the takeover, which would disconnect the rightful user
        }
        if (present == null && SessionState.isOther(reservedIds.ownerOf(clientId), open)) { // [ownership]
            return new Result.BoundToOtherUser();
        }
        if (present != null && present.isSinkQueue() && !open.queue().equals(QueueLimits.SINK)) {
            return new Result.BoundToOtherUser();
        }
        Result no = open.will() == null && open.client() == null ? null : checkPending(open, present);
        if (no == null) {
            no = present == null ? checkQuota(open) : arbitrateTakeover(present, open);
        }
        if (no != null) {
            return no;
        }
        outbox.relistWills(clientId);
        outbox.relistReturns(clientId);
        ShardAddress previous = present == null ? null : present.owner();
        if (present != null && previous != null) {
            predecessors.add(clientId, previous, present.epoch());
        }
        // [MQTT-3.1.2-5..6] [MQTT-3.1.4-4] [MQTT-3.1.3-2] [MQTT311-3.1.4-3]
        SessionState continued =
                present == null ? null : endEarlierConnection(present, open.cleanStart() || replaces, nowMillis);
        long epoch = ++lastEpoch;
        SessionState session = continued;
        if (session == null) {
            session = create(clientId, epoch, open.expirySeconds() > 0);
            inheritRecords(session);
            put(session);
        }
        session.connect(epoch, open, memoryAccount.limits().window(open.receiveMaximum()));
        lastConnections.connected(session, open.start());
        connections.add(session);
        if (open.client() != null) {
            events.record(session, new ClientEvent.Connected(continued != null));
        }
        List<QueueEntry> entries = new ArrayList<>();
        DurableState durable = session.durable();
        Result.WithheldState withheldState = null;
        if (durable != null) {
            DeliveryQueue queue = durable.queue();
            if (queue.backlog().withholding() != null) {
                withheldState = withheld.connected(durable, nowMillis);
            }
            membership.leave(durable);
            queue.reopen();
            if (memoryAccount.lendsGroupMessages()) {
                durable.dispatchOrderedShares();
            }
            queue.listDispatched(0, entries); // [MQTT-4.4.0-1]
            queue.dispatchWaiting(session.window(), nowMillis, entries);
        }
        update(session);
        return new Result.SessionOpened(
                epoch,
                session.incarnation(),
                continued != null, // [MQTT-3.2.2-2] [MQTT-3.2.2-3]
                predecessors.of(clientId),
                entries,
                durable == null ? 1 : durable.queue().nextSequence(),
                durable == null ? List.of() : durable.receipts().list(),
                durable == null ? List.of() : durable.subscriptions(),
                durable == null ? List.of() : durable.progress(),
                durable == null ? 0 : durable.queue().parkedBelow(),
                withheldState,
                continued == null ? List.of() : cursors.of(open.clientId()),
                session.staleIdsFrom());
    }

    /**
     * Returns the sink queue with this id, and creates it if necessary. It replaces a client's session from before the
     * id was reserved.
     *
     * @param random the source of a new queue's token
     */
    public SessionState sinkQueue(String id, long random, long nowMillis) {
        SessionState present = sessions.wake(id);
        if (present != null && present.isSinkQueue()) {
            return present;
        }
        if (present != null) {
            endEarlierConnection(present, true, nowMillis);
        }
        long epoch = ++lastEpoch;
        SessionState session = create(id, epoch, true);
        session.restoreConnection(epoch, epoch, null, 0);
        session.restoreEnd(null, SessionState.EXPIRY_NEVER_SECONDS, Message.NEVER, nowMillis);
        session.bindTo(Long.toHexString(random));
        Objects.requireNonNull(session.durable()).queue().limitTo(QueueLimits.SINK);
        put(session);
        update(session);
        return session;
    }

    /** Returns the session of this client id, or null. Deletes it first if it has expired. */
    @Nullable
    SessionState findUnexpired(String clientId, long nowMillis) {
        SessionState session = sessions.wake(clientId);
        if (session != null && session.expiresAtMillis() <= nowMillis) {
            finishIfDue(session, nowMillis);
            return null;
        }
        return session;
    }

    /** Adds an offline session without subscriptions for a client id that has no session. */
    DurableState addPrepared(Command.PrepareSession prepare, long nowMillis) {
        long epoch = ++lastEpoch;
        SessionState session = create(prepare.clientId(), epoch, true);
        // Without a ticket, the session fences no CONNECT that is waiting for an earlier connection to close.
        session.restoreConnection(epoch, Command.OpenSession.NO_TICKET, null, 0);
        session.restoreEnd(null, prepare.expirySeconds(), Message.NEVER, nowMillis);
        // The first user who connects must not get an id that another user has reserved.
        session.bindTo(prepare.user().isEmpty() ? reservedIds.ownerOf(prepare.clientId()) : prepare.user());
        session.setPrepared(true);
        inheritRecords(session);
        put(session);
        return Objects.requireNonNull(session.durable());
    }

    /** Gives a new session what an earlier session of its client id has left. */
    private void inheritRecords(SessionState session) {
        lastConnections.created(session);
        if (reservedIds.remove(session.clientId())) {
            session.setIdClaim(SessionState.IdClaim.INHERITED);
        }
    }

    /** Adds the store of a client's withheld messages. No quota applies, because the messages only move. */
    DurableState addWithheld(String clientId, long nowMillis) {
        String id = SessionKind.withheldFrom(clientId);
        SessionState present = sessions.wake(id); // a client's session from before the id was reserved
        if (present != null) {
            endEarlierConnection(present, true, nowMillis);
        }
        long epoch = ++lastEpoch;
        SessionState session = create(id, epoch, true);
        session.restoreConnection(epoch, epoch, null, 0);
        session.restoreEnd(null, SessionState.EXPIRY_NEVER_SECONDS, Message.NEVER, nowMillis);
        put(session);
        update(session);
        return Objects.requireNonNull(session.durable());
    }

    /** Returns the sessions whose client ids are reserved for sinks, oldest first. */
    public Collection<SessionState> reserved() {
        return reserved;
    }

    /** Returns a rejection if the connection would cause something that cannot be dropped and has no space (ADR 0049). */
    private @Nullable Result checkPending(Command.OpenSession open, @Nullable SessionState present) {
        QuotaReason quotaReason =
                memoryAccount.hasFormat(ReplayedFormat.ACCEPTED_MESSAGES) ? exceededByPending(open, present) : null;
        if (quotaReason == null) {
            return null;
        }
        memoryAccount.countRejected();
        return new Result.QuotaExceeded(quotaReason);
    }

    private @Nullable QuotaReason exceededByPending(Command.OpenSession open, @Nullable SessionState present) {
        // A persistent session can always be resumed, even if its events are then dropped.
        if ((present == null || present.durable() == null) && events.isFullFor(open.clientId())) {
            return QuotaReason.RECEIPTS;
        }
        Will will = open.will();
        if (will == null) {
            return null;
        }
        if (present == null
                && will.message().retain()
                && !memoryAccount.limits().admits(MemoryShare.RETAINED, true)) {
            return QuotaReason.RETAINED_BYTES;
        }
        return outbox.admitsWill(open.clientId()) ? null : QuotaReason.QUEUE;
    }

    /** Returns a rejection if a new session would exceed a quota, otherwise null. */
    private @Nullable Result checkQuota(Command.OpenSession open) {
        BucketLimits limits = memoryAccount.limits();
        int count = counted();
        boolean small = (count >= limits.sessionsMax() || limits.isExhausted(MemoryShare.SESSIONS))
                && memoryAccount.isSmallTenant(open.clientId(), TenantLedger.Item.SESSIONS, count)
                && memoryAccount.isSmallTenant(open.clientId(), TenantLedger.Item.CONNECTIONS, count);
        QuotaReason quotaReason = FairShare.charged(count, small) >= limits.sessionsMax()
                ? QuotaReason.SESSIONS
                : memoryAccount.checkNewSessionQuota(
                        SessionState.baseBytes(open.clientId(), open.will(), open.user()),
                        open.expirySeconds() > 0,
                        small);
        if (quotaReason == null) {
            return null;
        }
        memoryAccount.countRejected();
        return new Result.QuotaExceeded(quotaReason);
    }

    /**
     * Arbitrates a takeover. Returns {@link Result.ConnectedElsewhere} if another shard must close its connection first
     * or the sender must confirm the CONNECT, {@link Result.Fenced} if a later CONNECT has won the session, or null if
     * the CONNECT may proceed.
     */
    private @Nullable Result arbitrateTakeover(SessionState present, Command.OpenSession open) {
        ShardAddress owner = present.owner();
        boolean unconfirmed = open.ticket() == Command.OpenSession.UNCONFIRMED;
        if ((unconfirmed || open.ticket() == Command.OpenSession.NO_TICKET)
                && owner != null
                && !owner.equals(open.owner())) {
            return new Result.ConnectedElsewhere(owner, present.epoch(), ++lastEpoch);
        }
        if (unconfirmed && owner == null && present.mayBeHarmedBy(open)) { // [per-client ordering]
            return new Result.ConnectedElsewhere(open.owner(), present.epoch(), ++lastEpoch);
        }
        return open.ticket() > Command.OpenSession.NO_TICKET && open.ticket() < present.ticket()
                ? EmptyResults.FENCED
                : null;
    }

    /**
     * Disconnects the session's previous connection, and deletes the session if it has expired or Clean Start is set.
     *
     * @return the session if the new connection resumes it, otherwise null
     */
    private @Nullable SessionState endEarlierConnection(SessionState session, boolean cleanStart, long nowMillis) {
        if (session.owner() != null) {
            // A takeover closes the old connection without DISCONNECT from its client [MQTT-3.1.4-3].
            String reason = ClientEvent.Disconnected.TAKEN_OVER;
            endConnection(session, true, reason, ConnectionEnd.at(nowMillis, reason), nowMillis);
        } else {
            finishIfDue(session, nowMillis);
        }
        if (!sessions.contains(session)) {
            return null;
        }
        if (cleanStart) { // [MQTT-3.1.2-4]
            end(session, DropReport.Cause.CLEAN_START, nowMillis);
            return null;
        }
        // Reconnecting within the Will Delay Interval cancels the will [MQTT-3.1.3-9].
        return session;
    }

    /** Records that a connection has closed. Idempotent. */
    public Result close(Command.CloseSession close, long nowMillis) {
        SessionState session = find(close.clientId(), close.epoch());
        if (session == null) {
            return EmptyResults.FENCED;
        }
        if (session.owner() == null) {
            return new Result.SessionClosed(false);
        }
        predecessors.forget(
                close.clientId()); // a connection reports its disconnect only after all older ones are closed
        DurableState durable = session.durable();

        if (durable != null
                && close.lastSentSequence() >= 0
                && !session.isMoving()
                && !WithheldQueues.mayPrecedeStored(durable)) {
            durable.queue().requeueUnsent(close.lastSentSequence());
        }
        if (session.idClaim() == SessionState.IdClaim.INHERITED) { // no rule depends on the client id any longer
            session.setIdClaim(SessionState.IdClaim.NONE);
        }
        if (close.expirySeconds() >= 0) {
            session.expireAfter(close.expirySeconds());
        }
        endConnection(session, close.publishWill(), close.reason(), close.end(), nowMillis);
        returnUnsent(session);
        return new Result.SessionClosed(!sessions.contains(session));
    }

    /**
     * Disconnects the oldest sessions of a departed node. Every message dispatched to them counts as possibly sent.
     *
     * @return whether the node has more sessions, for another call
     */
    public boolean endConnectionsOf(long node, int sessionsMax, long nowMillis) {
        Iterator<SessionState> remaining = hasConnections(node)
                ? departing.computeIfAbsent(
                        node,
                        first -> sessions.connected(each -> isOn(node, each)).iterator())
                : Collections.emptyIterator();
        ConnectionEnd lost = lastConnections.endByLossOf(node, nowMillis);
        for (int ended = 0; ended < sessionsMax && remaining.hasNext(); ) {
            SessionState session = remaining.next();
            if (isOn(node, session)) { // its client may have reconnected since the first slice
                endConnection(session, true, lost.reason(), lost, nowMillis);
                returnUnsent(session);
                ended++;
            }
        }
        predecessors.removeNode(node);
        boolean more = hasConnections(node);
        if (!more) {
            departing.remove(node);
        }
        return more;
    }

    private boolean hasConnections(long node) {
        return connections.nodes().anyMatch(each -> each == node);
    }

    private static boolean isOn(long node, SessionState session) {
        ShardAddress owner = session.owner();
        return owner != null && owner.node() == node;
    }

    private void returnUnsent(SessionState session) {
        DurableState durable = session.durable();
        if (durable != null && sessions.contains(session)) {
            SharedMessageReturn.returnUnsent(durable, outbox, memoryAccount.lendsGroupMessages());
            if (memoryAccount.hasFormat(ReplayedFormat.PARKED_MESSAGES) && durable.mayPark()) {
                durable.queue().park();
            }
            membership.join(durable, session.disconnectedAtMillis());
        }
    }

    /**
     * Stops dispatching a queue's waiting messages, and returning dispatched ones to them. The messages of a rejected move
     * can then return to the front, in order and with their Packet Identifiers [message ordering].
     */
    public void pauseForMove(DurableState durable) {
        membership.leave(durable);
        durable.session().setMoving(true);
    }

    /** Reverts {@link #pauseForMove}. A connection must then fetch its messages. */
    public void resumeAfterMove(DurableState durable, long nowMillis) {
        SessionState session = durable.session();
        session.setMoving(false);
        if (session.owner() == null && durable.mayPark()) {
            durable.queue().park(); // the client may have disconnected during the pause
            membership.join(durable, nowMillis);
        }
        reschedule(session);
    }

    /** Completes a takeover by removing the older connections, which are now closed. */
    public Result settle(Command.CompleteTakeover settle) {
        if (find(settle.clientId(), settle.epoch()) == null) {
            return EmptyResults.FENCED;
        }
        predecessors.forget(settle.clientId());
        return EmptyResults.DONE;
    }

    SupersededConnections predecessors() {
        return predecessors;
    }

    /**
     * Deletes expired sessions, publishes wills whose delay has passed, and drops expired messages.
     *
     * @param sessionsMax the maximum number of sessions to process
     * @param entriesMax the number of scanned queue entries after which to stop
     */
    public void finishDue(long nowMillis, int sessionsMax, int entriesMax) {
        int entries = 0;
        for (int i = 0; i < sessionsMax && entries < entriesMax; i++) {
            SessionState first = schedule.nextDue(nowMillis, memoryAccount.hasFormat(ReplayedFormat.WILLS_FIRST));
            if (first == null) {
                return;
            }
            DurableState durable = first.durable();
            if (finishIfDue(first, nowMillis)
                    && durable != null
                    && durable.queue().earliestExpiryMillis() <= nowMillis) {
                entries += durable.queue().expire(nowMillis);
                reschedule(first);
            }
        }
    }

    /** Returns the time at which {@link #finishDue} next has work, or {@link Message#NEVER}. */
    public long finishDueMillis() {
        return schedule.dueMillis();
    }

    /** Updates the session's memory charge and deadline. Call it after every change to a session. */
    public void update(SessionState session) {
        session.account(memoryAccount);
        reschedule(session);
    }

    /**
     * Updates the session's deadline. This is sufficient if only the queue changed, since the queue does its own memory
     * accounting.
     */
    public void reschedule(SessionState session) {
        connections.changed(session);
        schedule.update(session);
        sessions.changed(session);
    }

    public int size() {
        return sessions.size();
    }

    /** Returns the number of sessions without the stores of withheld messages. */
    public int counted() {
        return sessions.size() - stores;
    }

    public ConnectedSessions connections() {
        return connections;
    }

    /** Returns the index for operators' queries. */
    public SessionIndex byClientId() {
        return sessions.byClientId();
    }

    /** Returns the number of self-test sessions. */
    public int selfTests() {
        return selfTests;
    }

    public long lastEpoch() {
        return lastEpoch;
    }

    /** Gives an offline queue a new epoch, which fences any operation that has recorded the old one. */
    public void renewEpoch(SessionState queue) {
        long epoch = ++lastEpoch;
        queue.restoreConnection(epoch, epoch, null, 0);
    }

    /** Records that the QoS 2 state of the session's next connection may not match the session's. */
    void doubtQos2State(SessionState session) {
        if (session.durable() != null && memoryAccount.hasFormat(FormatVersion.UNCERTAIN_QOS_2)) {
            session.setQos2Uncertain(true);
        }
    }

    /** Records that all clients may have continued from this state. Call it only on a bucket that is not in use yet. */
    public void doubtAllQos2States(long nowMillis) {
        for (int slot : sessions.byAge().after(0).toArray()) {
            SessionKind kind = SessionKind.of(sessions.clientIdAt(slot));
            if (kind == SessionKind.CLIENT || kind == SessionKind.BRIDGE) {
                doubtQos2State(sessions.wake(slot));
                sessions.encodeIdle(nowMillis);
            }
        }
    }

    /** Makes new epochs exceed this one. */
    public void skipEpochsTo(long epoch) {
        lastEpoch = Math.max(lastEpoch, epoch);
    }

    private void put(SessionState session) {
        sessions.add(session);
        count(session, 1);
    }

    private void count(SessionState session, int by) {
        SessionKind kind = session.kind();
        if (kind == SessionKind.WITHHELD) {
            stores += by;
        } else if (session.durable() != null) {
            memoryAccount.tenants().addFor(session.clientId(), TenantLedger.Item.SESSIONS, by);
        }
        if (kind == SessionKind.LOOPBACK) {
            selfTests += by;
        } else if (kind == SessionKind.SINK_QUEUE && by > 0) {
            reserved.add(session);
        } else if (kind == SessionKind.SINK_QUEUE) {
            reserved.remove(session);
        }
    }

    /** Restores a session from a snapshot, which lists them oldest first. */
    void add(SessionState session) {
        DurableState durable = session.durable();
        if (durable != null) {
            index.insert(durable);
        }
        put(session);
        connections.add(session);
        update(session);
    }

    /** Like {@link #add}, for a session that {@linkplain SessionStore#startsDormant starts dormant}. */
    void addDormant(DurableState durable, Object encoded) {
        count(durable.session(), 1);
        durable.session().account(memoryAccount);
        sessions.addDormant(durable, encoded);
    }

    /**
     * Takes a session offline, and deletes it if it ends with its connection.
     *
     * @param reason the reason in the client event, or null for no event
     * @param end what to record, or null if the shard has not reported it
     */
    private void endConnection(
            SessionState session,
            boolean publishWill,
            @Nullable String reason,
            @Nullable ConnectionEnd end,
            long nowMillis) {
        lastConnections.disconnected(session, end == null ? ConnectionEnd.at(nowMillis, "") : end);
        if (reason != null && events.wants(EventKind.DISCONNECTED)) {
            events.record(session, new ClientEvent.Disconnected(reason));
        }
        if (!events.wants(EventKind.EXPIRED) && !events.wants(EventKind.DROPPED)) {
            session.identify(null); // no event needs the details of an offline session
        }
        connections.remove(session);
        session.disconnect(nowMillis);
        DurableState durable = session.durable();
        if (durable != null) {
            withheld.disconnected(durable, nowMillis);
        }
        if (!publishWill) { // [MQTT-3.1.2-10]
            session.discardWill();
        }
        // [MQTT-4.1.0-2] [MQTT311-4.1.0-1]
        if (durable == null || session.expirySeconds() == 0) { // [MQTT-3.1.2-23]
            end(session, DropReport.Cause.SESSION_CLOSED, nowMillis);
            return;
        }
        Will will = session.will();
        if (will != null && will.delaySeconds() > 0) {
            session.delayWillUntil(nowMillis + 1000 * will.delaySeconds());
        } else {
            publishWill(session, nowMillis); // [MQTT-3.1.2-8]
        }
        update(session);
    }

    /**
     * Deletes an offline session if it has expired, or otherwise publishes its will if the delay has passed.
     *
     * @return whether the session still exists
     */
    private boolean finishIfDue(SessionState session, long nowMillis) {
        if (session.expiresAtMillis() <= nowMillis) {
            memoryAccount.countExpiredSession();
            events.record(session, new ClientEvent.Expired(session.expirySeconds(), session.disconnectedAtMillis()));
            end(session, DropReport.Cause.SESSION_EXPIRED, nowMillis);
            return false;
        }
        if (session.willDueAtMillis() <= nowMillis) {
            publishWill(session, nowMillis); // [MQTT-3.1.2-8]
            update(session);
        }
        return true;
    }

    /** Deletes an offline session at an operator's request. */
    public void deleteOffline(SessionState session, long nowMillis) {
        end(session, DropReport.Cause.DELETED, nowMillis);
    }

    /** Deletes an offline session of a deleted tenant. Its will could create new data, so it is not published. */
    public void deleteWithoutWill(SessionState session, long nowMillis) {
        session.discardWill();
        session.setIdClaim(SessionState.IdClaim.NONE);
        end(session, DropReport.Cause.DELETED, nowMillis);
    }

    /** Deletes a session, and publishes its will even if the delay has not passed [MQTT-3.1.2-8]. */
    private void end(SessionState session, DropReport.Cause cause, long nowMillis) {
        publishWill(session, nowMillis);
        sessions.remove(session);
        count(session, -1);
        schedule.removeWill(session);
        DurableState durable = session.durable();
        if (durable != null) {
            DurableState store = withheld.storeOf(durable);
            if (store != null) {
                end(store.session(), cause, nowMillis);
            }
            durable.queue().backlog().setWithholding(null);
            membership.leave(durable);
            SharedMessageReturn.returnAll(durable, outbox);
            durable.queue()
                    .drops()
                    .reportEnd(cause, cause == DropReport.Cause.SESSION_EXPIRED ? session.expirySeconds() : 0);
            durable.clear(index);
            cursors.removeAll(session.clientId());
        }
        lastConnections.deleted(
                session,
                cause == DropReport.Cause.SESSION_CLOSED || cause == DropReport.Cause.SESSION_EXPIRED,
                nowMillis);
        String user = session.user();
        if (user != null && session.idClaim() != SessionState.IdClaim.NONE) {
            reservedIds.add(session.clientId(), user, nowMillis);
        }
        session.unaccount(memoryAccount);
    }

    private void publishWill(SessionState session, long nowMillis) {
        Will will = session.will();
        if (will != null) {
            outbox.publish(session.clientId(), will, nowMillis);
            session.discardWill();
        }
    }

    /** Creates a session that is not in the table yet. */
    private SessionState create(String clientId, long incarnation, boolean persistent) {
        return new SessionState(clientId, incarnation, persistent, memoryAccount, spillIndex);
    }
}
