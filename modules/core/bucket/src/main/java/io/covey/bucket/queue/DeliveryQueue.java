package io.covey.bucket.queue;

import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The message queue of a persistent session. It has two parts: entries dispatched to the connection, and entries
 * waiting for space in the connection's window, which may be on disk ({@link Backlog}).
 *
 * <p>An entry gets its sequence number when it is dispatched. Sequences have no gaps, so a connection can detect a
 * missed message. An entry is released (removed) when the client has fully acknowledged it
 * [replicated in-flight window].
 *
 * <p>While the session is offline, its unacknowledged entries are {@linkplain #park parked} among the waiting ones.
 *
 * <p>Both parts together are bounded by {@link BucketLimits#queueMessagesMax} and {@link BucketLimits#queueBytesMax},
 * or by the session's own {@link QueueLimits}. Dispatched entries are also bounded by the session's window,
 * {@link DeliveryBudget#SESSION_BYTES_MAX}, the {@link DeliveryBudget} and the number of Packet Identifiers.
 */
public final class DeliveryQueue implements RecallableQueue {
    /** Dispatched rows cannot spill, and a sink whose target is down keeps this much in each of its queues. */
    private static final long SINK_DISPATCHED_BYTES_MAX = 1L << 20;

    private final MemoryAccount memoryAccount;
    private final String tenant;
    private final String clientId;

    /** Whether this queue stores the withheld messages of another. */
    private final boolean withheld;

    private final DispatchedMessages dispatched;
    private final Backlog waiting;

    /** Per-session overrides of the bucket's queue limits. */
    private QueueLimits sessionLimits = QueueLimits.BUCKET_DEFAULTS;

    private long bytes;

    /**
     * A lower bound on the time at which a waiting entry expires, or a sent one ends as unconfirmed. It can be stale after
     * removals; {@link #expire} recomputes it.
     */
    private long earliestExpiryMillis = Message.NEVER;

    private long droppedByLimit;
    private long droppedByExpiry;

    /** Creates an empty queue for the session with the given client id. */
    public DeliveryQueue(MemoryAccount memoryAccount, SpillIndex spillIndex, String clientId) {
        this.memoryAccount = memoryAccount;
        this.clientId = clientId;
        this.tenant = Namespace.tenantOf(clientId);
        this.withheld = SessionKind.isWithheld(clientId);
        this.dispatched = new DispatchedMessages(memoryAccount.delivery());
        this.waiting = new Backlog(memoryAccount, spillIndex);
    }

    /** Returns whether this queue stores withheld messages, and drops the oldest instead of rejecting a publish. */
    public boolean isExpendable() {
        return withheld && memoryAccount.hasFormat(FormatVersion.READ_SCOPES);
    }

    @Override
    public BucketLimits effective(BucketLimits bucket) {
        return isExpendable() && bucket.queueOverflow() == QueueOverflow.REFUSE && bucket.limitsQueues()
                ? bucket.withQueueOverflow(QueueOverflow.DROP_OLDEST)
                : bucket;
    }

    @Override
    public String tenant() {
        return tenant;
    }

    public String clientId() {
        return clientId;
    }

    @Override
    public QueueName name() {
        return new QueueName(clientId, false);
    }

    @Override
    public Backlog backlog() {
        return waiting;
    }

    DispatchedMessages dispatched() {
        return dispatched;
    }

    public QueueDrops drops() {
        return new QueueDrops(this, memoryAccount);
    }

    public QueueOutcomes outcomes() {
        return new QueueOutcomes(this, memoryAccount);
    }

    public QueueScans scans() {
        return new QueueScans(this);
    }

    @Override
    public QueueLimits ownLimits() {
        return sessionLimits;
    }

    /**
     * Sets the session's own limits. Waiting entries that exceed them are dropped by the next {@link #expire} or
     * {@link QueueDrops#trimTo}.
     */
    public void limitTo(QueueLimits limits) {
        if (!sessionLimits.equals(limits)) {
            sessionLimits = limits;
            boolean hasSent = inFlight() > 0 && memoryAccount.hasFormat(ReplayedFormat.COMPLETE_OUTCOMES);
            earliestExpiryMillis = waiting.isEmpty() && !hasSent ? Message.NEVER : 0;
        }
    }

    /** Returns the sequence that the next dispatched entry will get. */
    public long nextSequence() {
        return dispatched.nextSequence();
    }

    /** Returns the number of entries that are dispatched but not yet released, including placeholders. */
    public int inFlight() {
        return dispatched.count();
    }

    public long inFlightBytes() {
        return dispatched.bytes();
    }

    /** Returns the size of the messages that are neither in flight nor in a broadcast log. */
    public long ownWaitingBytes() {
        return Math.max(0, bytes - dispatched.bytes());
    }

    /** Returns whether the current connection has completed a message that was first dispatched to it. */
    public boolean hasAcknowledged() {
        return dispatched.hasAcknowledged();
    }

    public int waiting() {
        return waiting.size();
    }

    @Override
    public int messages() {
        return dispatched.messages() + waiting.size();
    }

    @Override
    public long bytes() {
        PendingBroadcasts broadcasts = waiting.broadcasts();
        return broadcasts == null ? bytes : bytes + broadcasts.bytes();
    }

    public long earliestExpiryMillis() {
        return earliestExpiryMillis;
    }

    public long droppedByLimit() {
        return droppedByLimit + unreportedDrops(false);
    }

    public long droppedByExpiry() {
        return droppedByExpiry + unreportedDrops(true);
    }

    private long unreportedDrops(boolean expired) {
        PendingBroadcasts broadcasts = waiting.broadcasts();
        return broadcasts == null ? 0 : broadcasts.unreportedDrops(expired);
    }

    /** Returns the publish time of the oldest message, or -1 if the queue is empty. */
    public long oldestPublishedAtMillis() {
        return inFlight() == 0
                ? waiting.oldestPublishedAtMillis()
                : dispatched.oldest().held().message().publishedAtMillis();
    }

    /** Returns whether the limits allow one more entry of this size. */
    public boolean admits(long entryBytes, BucketLimits limits) {
        return admits(messages(), bytes(), entryBytes, limits);
    }

    /** Returns whether the limits allow this many more entries, of this total size. */
    public boolean admitsAll(int entries, long entriesBytes, BucketLimits limits) {
        return admits(messages() + entries - 1, bytes(), entriesBytes, limits);
    }

    /** Returns whether the queue is below twice its limits. */
    public boolean isBelowTwice(BucketLimits limits) {
        return admits(messages() / 2, bytes() / 2, 1, limits);
    }

    boolean admits(int messages, long present, long entryBytes, BucketLimits limits) {
        return messages < sessionLimits.messagesMax(limits) && present + entryBytes <= sessionLimits.bytesMax(limits);
    }

    /** Returns whether an entry of this size may be added, after dropping older ones if the overflow policy says so. */
    public boolean dropOldestToFit(long entryBytes, BucketLimits limits) {
        return admits(entryBytes, limits) || drops().dropOldestToFit(entryBytes, limits);
    }

    @Override
    public void dropOldestExcess(BucketLimits limits) {
        drops().dropExcess(limits);
    }

    /**
     * Adds an entry, and dispatches it immediately if no other entry is waiting and the window has space.
     *
     * @param window the connection's window size, or 0 if the session is offline
     * @return the entry's sequence, or 0 if it has to wait
     */
    public long add(QueuedMessage entry, int window) {
        charge(entry);
        if (waiting.isEmpty()
                && !dispatched.isResuming()
                && windowAdmits(entry.queueBytes(), window)
                && !awaitsReceipts(entry)) {
            if (entry.held().message().isTracked()) {
                trackSent(entry);
            }
            return dispatched.add(entry);
        }
        waiting.addLast(entry);
        trackExpiry(entry);
        return 0;
    }

    /** Returns whether {@link #addDispatched} is possible. */
    public boolean hasPacketIdsFor(SharedSubscriptionState share) {
        return !dispatched.isResuming() && usedPacketIds() + share.entries() < DispatchedMessages.PACKET_IDS;
    }

    /**
     * Dispatches a group's message regardless of the window, after the group's waiting ones, and returns its sequence. The
     * connection has requested it because it can send it.
     */
    public long addDispatched(QueuedMessage entry, SharedSubscriptionState share) {
        dispatchAll(share);
        return dispatchAhead(entry);
    }

    /** Adds an entry ahead of the waiting ones, regardless of the window, and returns its sequence. */
    long dispatchAhead(QueuedMessage entry) {
        charge(entry);
        trackSent(entry);
        return dispatched.add(entry);
    }

    /** Dispatches a group's waiting messages regardless of the window. The member's window in the group bounds them. */
    public void dispatchAll(SharedSubscriptionState share) {
        if (share.hasEntries()) {
            waiting.removeIf(each -> each.share() == share, dispatched::add);
        }
    }

    /** Returns whether a waiting entry could be dispatched now. */
    public boolean canDispatch(int window) {
        QueuedMessage next = waiting.first();
        return isNextParkedGone()
                ? windowAdmits(0, window)
                : next != null && windowAdmits(next.queueBytes(), window) && !awaitsReceipts(next);
    }

    /**
     * Returns how much to load from disk for the window: nothing until it is half empty, so that one read loads many
     * messages.
     */
    public long refillBytes(int window, long nextBytes, long averageBytes) {
        long bytesMax =
                Math.min(dispatchedBytesMax(), memoryAccount.delivery().sessionBytesMax(dispatched.progressAtMillis()));
        if (inWindow() > window / 2 || windowBytes() > bytesMax / 2 || !windowAdmits(nextBytes, window)) {
            return 0;
        }
        return Math.max(1, Math.min(bytesMax - windowBytes(), averageBytes * (window - inWindow())));
    }

    /** Dispatches waiting entries until the window is full, dropping expired and recalled ones. */
    @SuppressWarnings("LoopConditionChecker") // without a window, nothing is dispatched or dropped
    public void dispatchWaiting(int window, long nowMillis, List<QueueEntry> out) {
        if (waiting.hasBroadcasts()
                && memoryAccount.limits().queueOverflow() == QueueOverflow.DROP_OLDEST
                && memoryAccount.hasFormat(ReplayedFormat.DROPS_BEFORE_DISPATCH)) {
            dropOldestExcess(memoryAccount.limits()); // another session's load may have brought them into memory
        }
        waiting.requestRead();
        long first = nextSequence();
        int recalled = 0;
        while (window > 0) {
            QueuedMessage next = waiting.first();
            if (next != null && waiting.isFirstRecalled(next, clientId)) {
                dropRecalled(waiting.removeFirst());
                recalled++;
            } else if (next != null && isExpired(next, nowMillis)) { // [MQTT-3.3.2-5]
                dropExpired(waiting.removeFirst());
            } else if (!canDispatch(window)) {
                break;
            } else if (isNextParkedGone()) {
                dispatched.skip();
            } else {
                dispatchFirst();
            }
        }
        if (recalled > 0) {
            reportRecalled(recalled);
        }
        dispatched.list(first, out);
    }

    /** Releases a recalled entry that was removed from the backlog. The caller must report it. */
    public void dropRecalled(QueuedMessage entry) {
        recordRecalled(entry);
        discard(entry);
    }

    @Override
    public void recordRecalled(QueuedMessage entry) {
        outcomes().record(entry, DeliveryOutcome.CANCELLED, false);
    }

    @Override
    public void reportRecalled(long count) {
        drops().reportRecalled(count);
    }

    private void dispatchFirst() {
        QueuedMessage entry = waiting.removeFirst();
        if (entry.held().message().isTracked()) {
            trackSent(entry); // a broadcast has not counted in this queue's expiry
        }
        dispatched.add(entry);
    }

    private boolean awaitsReceipts(QueuedMessage entry) {
        return memoryAccount.outcomes().delays(entry.held().message()) && !mayRejectReceipts(memoryAccount.limits());
    }

    void dropExpired(QueuedMessage entry) {
        outcomes().record(entry, DropReport.Cause.MESSAGE_EXPIRED.reason(), false);
        drops().reportExpired(entry.held().message().withTracking(false));
        discard(entry);
    }

    /** Returns whether the entry that was parked with the next sequence has been dropped. */
    private boolean isNextParkedGone() {
        if (!dispatched.isResuming()) {
            return false;
        }
        QueuedMessage next = waiting.first();
        return next == null ? waiting.isEmpty() : next.parkedPacketId() != QueueEntry.packetId(nextSequence());
    }

    /** Returns why a waiting entry is not dispatched, or null if there is none or the window is full. */
    public DeliveryWait.@Nullable Cause waitCause(int window) {
        QueuedMessage next = waiting.first();
        // A load from disk waits until half of the window is free.
        if (waiting.isEmpty() || inWindow() >= (next == null ? window / 2 + 1 : window)) {
            return null;
        }
        if (isPaused()) {
            return DeliveryWait.Cause.WITHHELD;
        }
        long nextBytes = next == null ? waiting.frontOnDisk().queueBytes() : next.queueBytes();
        long neededBytes = windowBytes() + Math.max(nextBytes, next == null ? windowBytes() : 0);
        if (inWindow() > 0 && neededBytes > dispatchedBytesMax()) {
            return DeliveryWait.Cause.OWN_BYTES;
        }
        // The result is replicated, and only admits() makes the backups get the budget.
        if (inWindow() > 0 && !memoryAccount.delivery().admits(neededBytes, dispatched.progressAtMillis())) {
            return DeliveryWait.Cause.DELIVERY_BUDGET;
        }
        if (next != null) {
            return awaitsReceipts(next) ? DeliveryWait.Cause.RECEIPTS : DeliveryWait.Cause.UNKNOWN;
        }
        return nextBytes >= Message.LARGE_PAYLOAD_BYTES && !hasAcknowledged()
                ? DeliveryWait.Cause.LARGE_MESSAGE
                : DeliveryWait.Cause.DISK;
    }

    /** Returns the end of the parked entries' sequences, or 0 if all of them have been dispatched again. */
    public long parkedBelow() {
        return dispatched.isResuming() ? dispatched.dupBelow() : 0;
    }

    /** Appends the dispatched entries from the given sequence onward to {@code out}. */
    public void listDispatched(long fromSequence, List<QueueEntry> out) {
        dispatched.list(fromSequence, out);
    }

    /**
     * Removes the matching entries that wait in memory, except Shared Subscription messages, and returns their count.
     */
    public int removeWaiting(Predicate<Message> unwanted, String reason) {
        return waiting.removeIf(
                entry -> entry.share() == null && unwanted.test(entry.held().message()), entry -> {
                    outcomes().record(entry, reason, false);
                    discard(entry);
                });
    }

    /**
     * Removes a dispatched entry with the reason of its {@link DeliveryOutcome}. Unknown and duplicate sequences are ignored.
     *
     * @return the entry if it had a message
     */
    public @Nullable QueuedMessage release(long sequence, String reason) {
        QueuedMessage entry = dispatched.release(sequence);
        if (entry != null && !entry.isPlaceholder()) {
            if (entry.held().message().isTracked()) {
                outcomes().record(entry, reason, sequence < dispatched.dupBelow());
            }
            discard(entry);
            return entry;
        }
        return null;
    }

    /** Moves dispatched dead letters back to the front of the backlog, where they lose their sequences. */
    public void returnToBacklog(List<QueueEntry> entries) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            QueuedMessage entry =
                    Objects.requireNonNull(dispatched.release(entries.get(i).sequence()));
            waiting.addFirst(entry);
            trackExpiry(entry);
        }
    }

    /** Records the PUBREC for a dispatched entry. Unknown sequences, duplicates and QoS 1 entries are ignored. */
    public void markReceived(long sequence) {
        QueuedMessage entry = dispatched.find(sequence);
        if (entry != null && entry.qos() == QoS.EXACTLY_ONCE) {
            outcomes().record(entry, DeliveryOutcome.ACKNOWLEDGED, sequence < dispatched.dupBelow());
            entry.markReceived();
        }
    }

    /** Prepares the queue for a new connection by marking all dispatched entries as possible duplicates. */
    public void reopen() {
        dispatched.markSent();
    }

    /**
     * Moves dispatched entries that were never sent back to the waiting part. An entry that any connection may have
     * sent keeps its sequence, and so its Packet Identifier, until it is released.
     *
     * @param lastSentSequence the last sequence that the current connection has sent
     */
    public void requeueUnsent(long lastSentSequence) {
        dispatched.rewind(Math.max(lastSentSequence + 1, dispatched.dupBelow()), this::requeue);
    }

    /**
     * Moves the dispatched entries of an offline session back to the waiting part, where they can spill and use no
     * delivery budget. Those before one that the client has acknowledged stay. The queue must have no Shared Subscription
     * messages, which are dispatched out of order.
     */
    public void park() {
        dispatched.markSent();
        dispatched.rewind(0, this::requeue);
    }

    void requeue(QueuedMessage entry) {
        if (entry.isRecalled()) {
            dropRecalled(entry);
            reportRecalled(1);
            return;
        }
        waiting.addFirst(entry);
        trackExpiry(entry);
    }

    /**
     * Drops expired entries that wait in memory [MQTT-3.3.2-5]. Dispatched entries stay, since they may have been sent
     * [MQTT-4.3.3-7], but tracked ones get their outcome.
     *
     * @return the number of entries scanned
     */
    public int expire(long nowMillis) {
        int scanned = waiting.sizeInMemory();
        waiting.removeIf(entry -> isExpired(entry, nowMillis), this::dropExpired);
        earliestExpiryMillis = Message.NEVER;
        QueueOutcomes outcomes = outcomes();
        waiting.forEachInMemory(entry -> {
            outcomes.reportIfOverdue(entry, nowMillis);
            trackExpiry(entry);
        });
        dispatched.forEachMessage((entry, sequence) -> {
            outcomes.reportSentIfOverdue(entry, nowMillis);
            trackSent(entry);
        });
        return memoryAccount.hasFormat(ReplayedFormat.COMPLETE_OUTCOMES) ? scanned + inFlight() : scanned;
    }

    private void trackSent(QueuedMessage entry) {
        earliestExpiryMillis = Math.min(earliestExpiryMillis, outcomes().dueMillis(entry));
    }

    void forEachInMemory(Consumer<QueuedMessage> action) {
        dispatched.forEachMessage((entry, sequence) -> action.accept(entry));
        waiting.forEachInMemory(action);
    }

    @Override
    public void reportDropped(DropReport drop) {
        memoryAccount.countUnreported(drop);
        reportCounted(drop);
    }

    /** Reports dropped messages that the bucket's totals already include. */
    public void reportCounted(DropReport drop) {
        count(drop);
        memoryAccount.drops().record(drop);
    }

    void count(DropReport drop) {
        droppedByExpiry += drop.isExpiry() ? drop.count() : 0;
        droppedByLimit += drop.isExpiry() ? 0 : drop.count();
    }

    @Override
    public void removedFromDisk(long messages, long removedBytes) {
        bytes -= removedBytes;
        memoryAccount.countQueued(tenant, -messages, -removedBytes);
        if (withheld) {
            memoryAccount.countWithheld(-messages);
        }
    }

    /** Removes the entries in memory, after {@link QueueDrops#reportEnd}. */
    public void clear() {
        dispatched.clear(this::discard);
        waiting.removeIf(entry -> true, this::discard);
    }

    public void write(QueueEncoder snapshot) {
        dispatched.writeSequences(snapshot);
        snapshot.out().i64(earliestExpiryMillis).varLong(droppedByLimit).varLong(droppedByExpiry);
        dispatched.writeEntries(snapshot);
        waiting.write(snapshot);
    }

    /** Fills this empty queue with what {@link #write} wrote. */
    public void read(QueueDecoder snapshot) {
        dispatched.readSequences(snapshot);
        earliestExpiryMillis = snapshot.in().i64();
        droppedByLimit = snapshot.in().varLong();
        droppedByExpiry = snapshot.in().varLong();
        dispatched.readEntries(snapshot);
        dispatched.forEachMessage((entry, sequence) -> charge(entry));
        long bytesOnDisk = waiting.read(
                name(), snapshot, snapshot.isDormant() ? entry -> bytes += entry.queueBytes() : this::charge);
        bytes += bytesOnDisk;
        Withholding state = waiting.withholding();
        if (state != null) {
            memoryAccount.countWithheld(state.heldMessages()); // a dormant session has none
        } else if (withheld && !snapshot.isDormant()) {
            memoryAccount.countWithheld((long) waiting.size() - waiting.sizeInMemory());
        }
    }

    /** Counts an entry that enters the queue, or moves into it from a broadcast log. */
    public void charge(QueuedMessage entry) {
        SharedSubscriptionState share = entry.share();
        if (share != null) {
            share.countEntryAdded();
        }
        entry.retain(memoryAccount, clientId);
        long entryBytes = entry.queueBytes();
        memoryAccount.countQueued(tenant, 1, entryBytes);
        bytes += entryBytes;
        if (withheld) {
            memoryAccount.countWithheld(1);
        }
    }

    private boolean windowAdmits(long entryBytes, int window) {
        return waiting.withholding() == null
                ? fitsWindow(dispatched.count(), dispatched.bytes() + entryBytes, window)
                : !isPaused() && hasWindowSpace(entryBytes, window);
    }

    /** Parked entries precede the withheld ones, so they do not wait for a recheck. */
    private boolean isPaused() {
        Withholding state = waiting.withholding();
        return state != null && state.isPaused() && !dispatched.isResuming();
    }

    /** Returns the number of dispatched entries, except those that the connection holds back for the ACL. */
    private int inWindow() {
        Withholding state = waiting.withholding();
        return state == null ? inFlight() : Math.max(0, inFlight() - state.heldMessages());
    }

    private long windowBytes() {
        Withholding state = waiting.withholding();
        return state == null ? inFlightBytes() : Math.max(0, inFlightBytes() - state.heldBytes());
    }

    boolean hasWindowSpace(long entryBytes, int window) {
        return fitsWindow(inWindow(), windowBytes() + entryBytes, window);
    }

    private boolean fitsWindow(int entries, long total, int window) {
        return entries < window
                && usedPacketIds() < DispatchedMessages.PACKET_IDS
                && (entries == 0
                        || total <= dispatchedBytesMax()
                                && memoryAccount.delivery().admits(total, dispatched.progressAtMillis()));
    }

    /** A sink's positions are its sequences, so its queue skips none. */
    private int usedPacketIds() {
        return memoryAccount.hasFormat(ReplayedFormat.SKIPPED_PACKET_IDS) && !sessionLimits.equals(QueueLimits.SINK)
                ? inFlight()
                : dispatched.span();
    }

    private long dispatchedBytesMax() {
        return sessionLimits.equals(QueueLimits.SINK) ? SINK_DISPATCHED_BYTES_MAX : DeliveryBudget.SESSION_BYTES_MAX;
    }

    /** Notifies the message trace, if one is active, that a message was queued. */
    public void traceQueued(Message message, boolean dispatched) {
        QueueObserver observer = memoryAccount.observer();
        if (observer != null) {
            observer.queued(clientId, message, dispatched);
        }
    }

    @Override
    public void discard(QueuedMessage entry) {
        SharedSubscriptionState share = entry.share();
        if (share != null) {
            share.countEntryRemoved();
        }
        long entryBytes = entry.queueBytes();
        bytes -= entryBytes;
        memoryAccount.countQueued(tenant, -1, -entryBytes);
        if (withheld) {
            memoryAccount.countWithheld(-1);
        }
        entry.release(memoryAccount, clientId);
    }

    private boolean isExpired(QueuedMessage entry, long nowMillis) {
        return nowMillis >= expiresAtMillis(entry);
    }

    private long expiresAtMillis(QueuedMessage entry) {
        return entry.parkedPacketId() != 0
                ? Message.NEVER // [MQTT-4.3.3-7]
                : sessionLimits.expiresAtMillis(entry.held().message());
    }

    @Override
    public void trackExpiry(QueuedMessage entry) {
        earliestExpiryMillis = Math.min(earliestExpiryMillis, expiresAtMillis(entry));
        if (entry.parkedPacketId() != 0) {
            trackSent(entry);
        }
    }
}
