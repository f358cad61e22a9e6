package io.covey.bucket;

import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The message queue of a persistent session. It has two parts: entries dispatched to the connection, and entries
 * waiting for space in the connection's window.
 *
 * <p>An entry gets its sequence number when it is dispatched. Sequences have no gaps, so a connection can detect a
 * missed message. An entry is released (removed) when the client has fully acknowledged it
 * [replicated in-flight window].
 *
 * <p>Both parts together are bounded by {@link BucketLimits#queueMessagesMax} and {@link BucketLimits#queueBytesMax},
 * or by the session's own {@link QueueLimits}. Dispatched entries are also bounded by the session's window,
 * {@link #DISPATCHED_BYTES_MAX} and the number of Packet Identifiers.
 */
final class DeliveryQueue {
    /** The maximum total size of dispatched entries. A larger message is dispatched only when no other is in flight. */
    static final long DISPATCHED_BYTES_MAX = 4L << 20;

    /** The number of Packet Identifiers: this many consecutive sequences map to distinct identifiers. */
    static final int PACKET_IDS = 65_535;

    private final MemoryAccount memoryAccount;
    private final String clientId;
    /**
     * Dispatched entries, indexed by sequence from {@link #lowestSequence}. A slot is null if its entry was released
     * out of order.
     */
    private final EntryRing dispatched = new EntryRing();

    private final EntryRing waiting = new EntryRing();

    /** Per-session overrides of the bucket's queue limits. */
    private QueueLimits sessionLimits = QueueLimits.BUCKET_DEFAULTS;

    private long lowestSequence = 1;
    private int inFlight;
    private long inFlightBytes;
    private long bytes;

    /** Entries below this sequence may have been sent by an earlier connection, so they are resent with DUP. */
    private long dupBelow = 1;

    /**
     * A lower bound on the expiry time of the waiting entries. It can be stale after removals; {@link #expire}
     * recomputes it.
     */
    private long earliestExpiryMillis = Message.NEVER;

    private long droppedByLimit;
    private long droppedByExpiry;

    /** Creates an empty queue for the session with the given client id. */
    DeliveryQueue(MemoryAccount memoryAccount, String clientId) {
        this.memoryAccount = memoryAccount;
        this.clientId = clientId;
    }

    QueueLimits sessionLimits() {
        return sessionLimits;
    }

    /**
     * Sets the session's own limits. Waiting entries that exceed them are dropped by the next {@link #expire} or
     * {@link #trimTo}.
     */
    void limitTo(QueueLimits limits) {
        if (!sessionLimits.equals(limits)) {
            sessionLimits = limits;
            earliestExpiryMillis = waiting.isEmpty() ? Message.NEVER : 0;
        }
    }

    /** Returns the sequence that the next dispatched entry will get. */
    long nextSequence() {
        return lowestSequence + dispatched.size();
    }

    /** Returns the number of entries that are dispatched but not yet released. */
    int inFlight() {
        return inFlight;
    }

    int waiting() {
        return waiting.size();
    }

    int messages() {
        return inFlight + waiting.size();
    }

    long bytes() {
        return bytes;
    }

    long earliestExpiryMillis() {
        return earliestExpiryMillis;
    }

    long droppedByLimit() {
        return droppedByLimit;
    }

    long droppedByExpiry() {
        return droppedByExpiry;
    }

    /** Counts and reports a message that is dropped because the queue is full. */
    void reportFull(Message message, BucketLimits limits) {
        report(overflow(message, messages() >= sessionLimits.messagesMax(limits), limits), message);
    }

    /** Counts and reports a message that is dropped because the bucket or the node is full. */
    void reportQuotaExceeded(Message message, QuotaReason quotaReason) {
        report(
                quotaReason == QuotaReason.BUCKET
                        ? DropReport.of(
                                clientId,
                                DropReport.Cause.BUCKET_FULL,
                                memoryAccount.limits().bucketBytesMax(),
                                message)
                        : DropReport.of(clientId, DropReport.Cause.NODE_FULL, 0, message),
                message);
    }

    private void report(DropReport overflow, Message message) {
        droppedByLimit++;
        memoryAccount.countDroppedByQueueLimit();
        report(overflow, message, QueueObserver.DropKind.QUEUE_FULL);
    }

    /** Counts and reports a message that is dropped because it has expired. */
    void reportExpired(Message message) {
        droppedByExpiry++;
        memoryAccount.countDroppedByExpiry();
        DropReport drop = sessionLimits.expiresAtMillis(message) < message.expiresAtMillis()
                ? DropReport.of(clientId, DropReport.Cause.QUEUE_EXPIRED, sessionLimits.secondsMax(), message)
                : DropReport.expired(clientId, message);
        report(drop, message, QueueObserver.DropKind.EXPIRED);
    }

    private DropReport overflow(Message message, boolean byCount, BucketLimits limits) {
        return byCount
                ? DropReport.of(clientId, DropReport.Cause.QUEUE_MESSAGES, sessionLimits.messagesMax(limits), message)
                : DropReport.of(clientId, DropReport.Cause.QUEUE_BYTES, sessionLimits.bytesMax(limits), message);
    }

    /** Returns the publish time of the oldest message, or -1 if the queue is empty. */
    long oldestPublishedAtMillis() {
        QueuedMessage oldest = !dispatched.isEmpty() ? dispatched.at(0) : !waiting.isEmpty() ? waiting.at(0) : null;
        return oldest == null ? -1 : oldest.held().message().publishedAtMillis();
    }

    /** Returns whether the limits allow one more entry of this size. */
    boolean admits(long entryBytes, BucketLimits limits) {
        return admits(messages(), bytes, entryBytes, limits);
    }

    private boolean admits(int messages, long present, long entryBytes, BucketLimits limits) {
        return messages < sessionLimits.messagesMax(limits) && present + entryBytes <= sessionLimits.bytesMax(limits);
    }

    /**
     * Drops the oldest waiting entries until one more entry of this size fits, if the policy is
     * {@link QueueOverflow#DROP_OLDEST}.
     *
     * @return whether the entry now fits
     */
    boolean dropOldestToFit(long entryBytes, BucketLimits limits) {
        if (admits(entryBytes, limits)) {
            return true;
        }
        if (limits.queueOverflow() != QueueOverflow.DROP_OLDEST
                || !admits(inFlight, inFlightBytes, entryBytes, limits)) {
            return false; // dispatched entries must stay: the client may have received them
        }
        while (!admits(entryBytes, limits)) {
            if (waiting.isEmpty() || Objects.requireNonNull(waiting.at(0)).share() != null) {
                return false; // a Shared Subscription message must stay: another member could receive it
            }
            reportFull(Objects.requireNonNull(waiting.at(0)).held().message(), limits);
            drop(Objects.requireNonNull(waiting.removeFirst()));
        }
        return true;
    }

    /**
     * Drops and counts the oldest waiting entry, unless it belongs to a Shared Subscription, where another member could
     * receive it.
     *
     * @return whether an entry was dropped
     */
    boolean dropOldestWaiting(DropReport.Cause cause, long limit) {
        if (waiting.isEmpty() || Objects.requireNonNull(waiting.at(0)).share() != null) {
            return false;
        }
        QueuedMessage oldest = Objects.requireNonNull(waiting.removeFirst());
        Message message = oldest.held().message();
        report(DropReport.of(clientId, cause, limit, message), message, QueueObserver.DropKind.ROOM_NEEDED);
        drop(oldest);
        droppedByLimit++;
        return true;
    }

    /** Returns whether the queue exceeds the limits and has a waiting entry that can be dropped. */
    boolean exceedsLimits(BucketLimits limits) {
        return !waiting.isEmpty()
                && (messages() > sessionLimits.messagesMax(limits) || bytes > sessionLimits.bytesMax(limits))
                && Objects.requireNonNull(endToDropFrom(limits)).share() == null;
    }

    private @Nullable QueuedMessage endToDropFrom(BucketLimits limits) {
        return waiting.at(limits.queueOverflow() == QueueOverflow.DROP_OLDEST ? 0 : waiting.size() - 1);
    }

    /**
     * Drops waiting entries until the queue is within the limits. The overflow policy selects the oldest or the newest
     * entries.
     *
     * @param max the maximum number of entries to drop
     * @return the number of entries dropped
     */
    int trimTo(BucketLimits limits, int max) {
        int dropped = 0;
        while (dropped < max && exceedsLimits(limits)) {
            boolean oldest = limits.queueOverflow() == QueueOverflow.DROP_OLDEST;
            boolean byCount = messages() > sessionLimits.messagesMax(limits);
            QueuedMessage gone = Objects.requireNonNull(oldest ? waiting.removeFirst() : waiting.removeLast());
            Message message = gone.held().message();
            report(overflow(message, byCount, limits), message, QueueObserver.DropKind.ROOM_NEEDED);
            drop(gone);
            droppedByLimit++;
            dropped++;
        }
        return dropped;
    }

    /**
     * Adds an entry, and dispatches it immediately if no other entry is waiting and the window has space.
     *
     * @param window the connection's window size, or 0 if the session is offline
     * @return the entry's sequence, or 0 if it has to wait
     */
    long add(QueuedMessage entry, int window) {
        charge(entry);
        if (waiting.isEmpty() && windowAdmits(entry, window)) {
            return dispatch(entry);
        }
        waiting.addLast(entry);
        trackExpiry(entry);
        return 0;
    }

    /** Returns whether a waiting entry could be dispatched now. */
    boolean canDispatch(int window) {
        return !waiting.isEmpty() && windowAdmits(Objects.requireNonNull(waiting.at(0)), window);
    }

    /** Dispatches waiting entries until the window is full, dropping expired ones. */
    void dispatchWaiting(int window, long nowMillis, List<QueueEntry> out) {
        while (window > 0 && !waiting.isEmpty()) {
            QueuedMessage next = Objects.requireNonNull(waiting.at(0));
            if (isExpired(next, nowMillis)) { // [MQTT-3.3.2-5]
                waiting.removeFirst();
                reportExpired(next.held().message());
                drop(next);
            } else if (windowAdmits(next, window)) {
                waiting.removeFirst();
                out.add(next.entry(dispatch(next), false));
            } else {
                return;
            }
        }
    }

    /** Appends the dispatched entries from the given sequence onward to {@code out}. */
    void listDispatched(long fromSequence, List<QueueEntry> out) {
        long from = Math.max(fromSequence, lowestSequence);
        for (long sequence = from; sequence < nextSequence(); sequence++) {
            QueuedMessage entry = dispatched.at((int) (sequence - lowestSequence));
            if (entry != null) {
                out.add(entry.entry(sequence, sequence < dupBelow));
            }
        }
    }

    /**
     * Lists entries from the head of the queue, up to {@code max} entries or about {@code bytesMax} bytes. Waiting
     * entries are listed with the sequences that they would get next.
     */
    void list(boolean onlyWaiting, int max, long bytesMax, List<QueueEntry> out) {
        long bytesLeft = bytesMax;
        long sequence = onlyWaiting ? nextSequence() : lowestSequence;
        long end = nextSequence() + waiting.size();
        for (; sequence < end && out.size() < max && bytesLeft > 0; sequence++) {
            QueuedMessage entry = sequence < nextSequence()
                    ? dispatched.at((int) (sequence - lowestSequence))
                    : waiting.at((int) (sequence - nextSequence()));
            if (entry != null && !(onlyWaiting && entry.share() != null)) {
                out.add(entry.entry(sequence, false));
                bytesLeft -= entry.queueBytes();
            }
        }
    }

    /**
     * Removes the waiting entries that match the predicate, except Shared Subscription messages, and returns their
     * count.
     */
    int removeWaiting(Predicate<Message> unwanted) {
        int removed = 0;
        for (int i = 0; i < waiting.size(); i++) {
            QueuedMessage entry = Objects.requireNonNull(waiting.at(i));
            if (entry.share() == null && unwanted.test(entry.held().message())) {
                waiting.replace(i, null);
                drop(entry);
                removed++;
            }
        }
        if (removed > 0) {
            waiting.compact();
        }
        return removed;
    }

    /**
     * Removes a dispatched entry that the client has fully acknowledged. Unknown and duplicate sequences are ignored.
     */
    void release(long sequence) {
        QueuedMessage entry = dispatchedAt(sequence);
        if (entry == null) {
            return;
        }
        dispatched.replace((int) (sequence - lowestSequence), null);
        inFlight--;
        inFlightBytes -= entry.queueBytes();
        drop(entry);
        while (!dispatched.isEmpty() && dispatched.at(0) == null) {
            dispatched.removeFirst();
            lowestSequence++;
        }
    }

    /** Records the PUBREC for a dispatched entry. Unknown sequences, duplicates and QoS 1 entries are ignored. */
    void markReceived(long sequence) {
        QueuedMessage entry = dispatchedAt(sequence);
        if (entry != null) {
            entry.markReceived();
        }
    }

    /** Prepares the queue for a new connection by marking all dispatched entries as possible duplicates. */
    void reopen() {
        dupBelow = nextSequence();
    }

    /**
     * Moves dispatched entries that were never sent back to the waiting part. An entry that any connection may have
     * sent keeps its sequence, and so its Packet Identifier, until it is released.
     *
     * @param lastSentSequence the last sequence that the current connection has sent
     */
    void requeueUnsent(long lastSentSequence) {
        long keepBelow = Math.max(lastSentSequence + 1, dupBelow);
        while (!dispatched.isEmpty() && nextSequence() > keepBelow) {
            QueuedMessage last = dispatched.at(dispatched.size() - 1);
            if (last == null || last.received()) {
                return; // the client has acknowledged the entry, so it was sent
            }
            dispatched.removeLast();
            inFlight--;
            inFlightBytes -= last.queueBytes();
            waiting.addFirst(last);
            trackExpiry(last);
        }
    }

    /**
     * Drops waiting entries that have expired [MQTT-3.3.2-5]. Dispatched entries stay, since they may have been sent
     * [MQTT-4.3.3-7].
     *
     * @return the number of entries scanned
     */
    int expire(long nowMillis) {
        int scanned = waiting.size();
        boolean dropped = false;
        earliestExpiryMillis = Message.NEVER;
        for (int i = 0; i < scanned; i++) {
            QueuedMessage entry = Objects.requireNonNull(waiting.at(i));
            if (isExpired(entry, nowMillis)) {
                waiting.replace(i, null);
                reportExpired(entry.held().message());
                drop(entry);
                dropped = true;
            } else {
                trackExpiry(entry);
            }
        }
        if (dropped) {
            waiting.compact();
        }
        return scanned;
    }

    /**
     * Reports the messages that are dropped because the session is deleted. Call it after waiting Shared Subscription
     * messages have been returned to their groups. Skips entries confirmed by PUBREC and dispatched entries that return
     * to their group.
     */
    void reportEnd(DropReport.Cause cause, long limit) {
        long count = 0;
        String topic = "";
        for (EntryRing ring : List.of(dispatched, waiting)) {
            for (int i = 0; i < ring.size(); i++) {
                QueuedMessage entry = ring.at(i);
                if (entry != null && !entry.received() && (entry.share() == null || entry.qos() == QoS.EXACTLY_ONCE)) {
                    topic = count == 0 ? entry.held().message().topic() : topic;
                    count++;
                }
            }
        }
        memoryAccount.drops().record(new DropReport(clientId, cause, limit, topic, count));
    }

    /** Reports that an operator has purged this many messages. */
    void reportPurged(int count) {
        memoryAccount.drops().record(new DropReport(clientId, DropReport.Cause.DELETED, 0, "", count));
    }

    /** Removes all entries when the session is deleted. */
    void clear() {
        while (!dispatched.isEmpty()) {
            QueuedMessage entry = dispatched.removeLast();
            if (entry != null) {
                drop(entry);
            }
        }
        while (!waiting.isEmpty()) {
            drop(Objects.requireNonNull(waiting.removeLast()));
        }
    }

    void write(SnapshotWriter snapshot) {
        snapshot.out()
                .varLong(lowestSequence)
                .varLong(dupBelow)
                .i64(earliestExpiryMillis)
                .varLong(droppedByLimit)
                .varLong(droppedByExpiry)
                .varInt(dispatched.size());
        for (int i = 0; i < dispatched.size(); i++) {
            snapshot.entry(dispatched.at(i));
        }
        snapshot.out().varInt(waiting.size());
        for (int i = 0; i < waiting.size(); i++) {
            snapshot.entry(waiting.at(i));
        }
    }

    /** Fills this empty queue with what {@link #write} wrote. */
    void read(SnapshotReader snapshot) {
        lowestSequence = snapshot.in().varLong();
        dupBelow = snapshot.in().varLong();
        earliestExpiryMillis = snapshot.in().i64();
        droppedByLimit = snapshot.in().varLong();
        droppedByExpiry = snapshot.in().varLong();
        for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
            QueuedMessage entry = snapshot.entry();
            dispatched.addLast(entry);
            if (entry != null) {
                charge(entry);
                inFlight++;
                inFlightBytes += entry.queueBytes();
            }
        }
        for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
            QueuedMessage entry = Objects.requireNonNull(snapshot.entry());
            charge(entry);
            waiting.addLast(entry);
        }
    }

    /**
     * Raises each topic's timestamp in the map to the publish time of the newest retained message for that topic in
     * this queue.
     */
    void raiseToNewestRetained(Map<String, Long> publishedAtMillis) {
        for (EntryRing ring : List.of(dispatched, waiting)) {
            for (int i = 0; i < ring.size(); i++) {
                QueuedMessage entry = ring.at(i);
                Message message = entry == null ? null : entry.held().message();
                if (message != null && message.retain()) {
                    publishedAtMillis.computeIfPresent(
                            message.topic(), (topic, known) -> Math.max(known, message.publishedAtMillis()));
                }
            }
        }
    }

    /** Removes the waiting entries of a Shared Subscription, and adds their messages to {@code out}, oldest first. */
    void takeWaiting(SharedSubscriptionState share, List<Message> out) {
        int before = out.size();
        for (int i = 0; i < waiting.size(); i++) {
            QueuedMessage entry = Objects.requireNonNull(waiting.at(i));
            if (entry.share() == share) {
                out.add(entry.held().message());
                waiting.replace(i, null);
                drop(entry);
            }
        }
        if (out.size() > before) {
            waiting.compact();
        }
    }

    /** Appends the dispatched QoS 1 messages of a Shared Subscription to {@code out}, oldest first. */
    void listDispatchedQos1(SharedSubscriptionState share, List<Message> out) {
        for (int i = 0; i < dispatched.size(); i++) {
            QueuedMessage entry = dispatched.at(i);
            if (entry != null && entry.share() == share && entry.qos() == QoS.AT_LEAST_ONCE) {
                out.add(entry.held().message());
            }
        }
    }

    private void charge(QueuedMessage entry) {
        SharedSubscriptionState share = entry.share();
        if (share != null) {
            share.countEntryAdded();
        }
        entry.held().retain(memoryAccount);
        memoryAccount.add(entry.ownBytes());
        memoryAccount.countQueued(entry.queueBytes());
        bytes += entry.queueBytes();
    }

    private @Nullable QueuedMessage dispatchedAt(long sequence) {
        return sequence < lowestSequence || sequence >= nextSequence()
                ? null
                : dispatched.at((int) (sequence - lowestSequence));
    }

    private boolean windowAdmits(QueuedMessage entry, int window) {
        return inFlight < window
                && dispatched.size() < PACKET_IDS
                && (inFlight == 0 || inFlightBytes + entry.queueBytes() <= DISPATCHED_BYTES_MAX);
    }

    private long dispatch(QueuedMessage entry) {
        long sequence = nextSequence();
        dispatched.addLast(entry);
        inFlight++;
        inFlightBytes += entry.queueBytes();
        return sequence;
    }

    private void report(DropReport drop, Message message, QueueObserver.DropKind loss) {
        memoryAccount.drops().record(drop);
        QueueObserver observer = memoryAccount.observer();
        if (observer != null) {
            observer.dropped(clientId, message, loss);
        }
    }

    /** Notifies the message trace, if one is active, that a message was queued. */
    void traceQueued(Message message, boolean dispatched) {
        QueueObserver observer = memoryAccount.observer();
        if (observer != null) {
            observer.queued(clientId, message, dispatched);
        }
    }

    private void drop(QueuedMessage entry) {
        SharedSubscriptionState share = entry.share();
        if (share != null) {
            share.countEntryRemoved();
        }
        bytes -= entry.queueBytes();
        memoryAccount.add(-entry.ownBytes());
        memoryAccount.countUnqueued(entry.queueBytes());
        entry.held().release(memoryAccount);
    }

    private boolean isExpired(QueuedMessage entry, long nowMillis) {
        return nowMillis >= sessionLimits.expiresAtMillis(entry.held().message());
    }

    private void trackExpiry(QueuedMessage entry) {
        earliestExpiryMillis = Math.min(
                earliestExpiryMillis, sessionLimits.expiresAtMillis(entry.held().message()));
    }
}
