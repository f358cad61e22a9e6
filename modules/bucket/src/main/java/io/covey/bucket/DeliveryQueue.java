package io.covey.bucket;

import io.covey.protocol.Lists;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The message queue of a persistent session. It has two parts: entries that were handed to the connection, and entries that wait for room there.
 *
 * <p>An entry gets its sequence when the queue hands it out. Sequences have no gaps, so a connection notices when it has missed a message. An entry is
 * released, that is removed, when the client has completed the message [the window lives in the bucket].
 *
 * <p>Bounds: {@link BucketLimits#queueMessagesMax} and {@link BucketLimits#queueBytesMax}, or the session's own {@link QueueLimits}, for both parts
 * together. For handed entries also the session's window, {@link #HANDED_BYTES_MAX} and the number of Packet Identifiers.
 */
final class DeliveryQueue {
    /** Bytes of handed entries. A larger message is handed out when there is no other. */
    static final long HANDED_BYTES_MAX = 4L << 20;

    /** The number of Packet Identifiers. So many sequences in a row have different ones. */
    static final int PACKET_IDS = 65_535;

    private final MemoryAccount memoryAccount;
    private final String clientId;
    /** Handed entries by sequence, from {@link #lowestSequence} on; null where an entry was released before an earlier one. */
    private final EntryRing handed = new EntryRing();

    private final EntryRing waiting = new EntryRing();

    /** The session's own limits; those of the bucket that it does not replace hold, too. */
    private QueueLimits own = QueueLimits.OF_BUCKET;

    private long lowestSequence = 1;
    private int inFlight;
    private long inFlightBytes;
    private long bytes;

    /** An earlier connection may have sent the entries with lower sequences, so they are sent again with DUP. */
    private long dupBelow = 1;

    /** No waiting entry expires before this time. May be too early after entries have left; {@link #expire} corrects it. */
    private long earliestExpiryMillis = Message.NEVER;

    private long droppedByLimit;
    private long droppedByExpiry;

    /** @param clientId whose queue it is */
    DeliveryQueue(MemoryAccount memoryAccount, String clientId) {
        this.memoryAccount = memoryAccount;
        this.clientId = clientId;
    }

    QueueLimits own() {
        return own;
    }

    /** Sets the session's own limits. Waiting entries that are beyond them go with the next {@link #expire} or {@link #keepTo}. */
    void limitTo(QueueLimits limits) {
        if (!own.equals(limits)) {
            own = limits;
            earliestExpiryMillis = waiting.isEmpty() ? Message.NEVER : 0;
        }
    }

    /** The sequence of the next entry that will be handed out. */
    long nextSequence() {
        return lowestSequence + handed.size();
    }

    /** How many entries are handed out and not released. */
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
        report(overflow(message, messages() >= own.messagesMax(limits), limits), message);
    }

    /** Counts and reports a message that is dropped because the bucket or the node is full. */
    void reportShortage(Message message, QuotaReason shortage) {
        report(
                shortage == QuotaReason.BUCKET
                        ? Drop.of(
                                clientId,
                                Drop.Cause.BUCKET_FULL,
                                memoryAccount.limits().bucketBytesMax(),
                                message)
                        : Drop.of(clientId, Drop.Cause.NODE_FULL, 0, message),
                message);
    }

    private void report(Drop overflow, Message message) {
        droppedByLimit++;
        memoryAccount.countDroppedByQueueLimit();
        report(overflow, message, QueueObserver.Loss.QUEUE_FULL);
    }

    /** Counts and reports a message that is dropped because it has expired. */
    void reportExpired(Message message) {
        droppedByExpiry++;
        memoryAccount.countDroppedByExpiry();
        Drop drop = own.expiresAtMillis(message) < message.expiresAtMillis()
                ? Drop.of(clientId, Drop.Cause.QUEUE_EXPIRED, own.secondsMax(), message)
                : Drop.expired(clientId, message);
        report(drop, message, QueueObserver.Loss.EXPIRED);
    }

    private Drop overflow(Message message, boolean byCount, BucketLimits limits) {
        return byCount
                ? Drop.of(clientId, Drop.Cause.QUEUE_MESSAGES, own.messagesMax(limits), message)
                : Drop.of(clientId, Drop.Cause.QUEUE_BYTES, own.bytesMax(limits), message);
    }

    /** When the oldest message was published, or -1 when the queue is empty. */
    long oldestPublishedAtMillis() {
        QueuedMessage oldest = !handed.isEmpty() ? handed.at(0) : !waiting.isEmpty() ? waiting.at(0) : null;
        return oldest == null ? -1 : oldest.held().message().publishedAtMillis();
    }

    /** Whether the limits allow one more entry of this size. */
    boolean admits(long entryBytes, BucketLimits limits) {
        return admits(messages(), bytes, entryBytes, limits);
    }

    private boolean admits(int messages, long present, long entryBytes, BucketLimits limits) {
        return messages < own.messagesMax(limits) && present + entryBytes <= own.bytesMax(limits);
    }

    /**
     * Drops and counts the longest waiting entries until there is room for one more of this size, if {@link QueueOverflow#DROP_OLDEST} is the rule.
     *
     * @return whether there is room now
     */
    boolean makeRoom(long entryBytes, BucketLimits limits) {
        if (admits(entryBytes, limits)) {
            return true;
        }
        if (limits.queueOverflow() != QueueOverflow.DROP_OLDEST
                || !admits(inFlight, inFlightBytes, entryBytes, limits)) {
            return false; // the client may have received the handed entries, so they must stay
        }
        while (!admits(entryBytes, limits)) {
            if (waiting.isEmpty() || Objects.requireNonNull(waiting.at(0)).share() != null) {
                return false; // a message of a Shared Subscription must stay, since another member could get it
            }
            reportFull(Objects.requireNonNull(waiting.at(0)).held().message(), limits);
            drop(Objects.requireNonNull(waiting.removeFirst()));
        }
        return true;
    }

    /**
     * Drops and counts the entry that has waited longest, except if it belongs to a Shared Subscription: another member could get it.
     *
     * @return whether an entry was dropped
     */
    boolean dropOldestWaiting(Drop.Cause cause, long limit) {
        if (waiting.isEmpty() || Objects.requireNonNull(waiting.at(0)).share() != null) {
            return false;
        }
        QueuedMessage oldest = Objects.requireNonNull(waiting.removeFirst());
        Message message = oldest.held().message();
        report(Drop.of(clientId, cause, limit, message), message, QueueObserver.Loss.ROOM_NEEDED);
        drop(oldest);
        droppedByLimit++;
        return true;
    }

    /** Whether the queue is beyond these limits and has a waiting entry that may be dropped. */
    boolean isBeyond(BucketLimits limits) {
        return !waiting.isEmpty()
                && (messages() > own.messagesMax(limits) || bytes > own.bytesMax(limits))
                && Objects.requireNonNull(endToDropFrom(limits)).share() == null;
    }

    private @Nullable QueuedMessage endToDropFrom(BucketLimits limits) {
        return waiting.at(limits.queueOverflow() == QueueOverflow.DROP_OLDEST ? 0 : waiting.size() - 1);
    }

    /**
     * Drops waiting entries until the queue is within these limits. Their overflow rule decides whether the oldest or the newest go.
     *
     * @param max how many entries to drop at most
     * @return how many entries were dropped
     */
    int keepTo(BucketLimits limits, int max) {
        int dropped = 0;
        while (dropped < max && isBeyond(limits)) {
            boolean oldest = limits.queueOverflow() == QueueOverflow.DROP_OLDEST;
            boolean byCount = messages() > own.messagesMax(limits);
            QueuedMessage gone = Objects.requireNonNull(oldest ? waiting.removeFirst() : waiting.removeLast());
            Message message = gone.held().message();
            report(overflow(message, byCount, limits), message, QueueObserver.Loss.ROOM_NEEDED);
            drop(gone);
            droppedByLimit++;
            dropped++;
        }
        return dropped;
    }

    /**
     * Adds an entry, and hands it out at once if no other entry waits and the window has room.
     *
     * @param window how many entries the connection may have; 0 without a connection
     * @return the entry's sequence, or 0 when it waits
     */
    long add(QueuedMessage entry, int window) {
        charge(entry);
        if (waiting.isEmpty() && windowAdmits(entry, window)) {
            return hand(entry);
        }
        waiting.addLast(entry);
        noteExpiry(entry);
        return 0;
    }

    /** Whether an entry waits although the window has room for it. */
    boolean canHandOut(int window) {
        return !waiting.isEmpty() && windowAdmits(Objects.requireNonNull(waiting.at(0)), window);
    }

    /** Hands out waiting entries while the window has room, and drops those that have expired. */
    void handOut(int window, long nowMillis, List<QueueEntry> out) {
        while (window > 0 && !waiting.isEmpty()) {
            QueuedMessage next = Objects.requireNonNull(waiting.at(0));
            if (isExpired(next, nowMillis)) { // [MQTT-3.3.2-5]
                waiting.removeFirst();
                reportExpired(next.held().message());
                drop(next);
            } else if (windowAdmits(next, window)) {
                waiting.removeFirst();
                out.add(next.entry(hand(next), false));
            } else {
                return;
            }
        }
    }

    /** Lists the handed entries from this sequence on. */
    void listHanded(long fromSequence, List<QueueEntry> out) {
        long from = Math.max(fromSequence, lowestSequence);
        for (long sequence = from; sequence < nextSequence(); sequence++) {
            QueuedMessage entry = handed.at((int) (sequence - lowestSequence));
            if (entry != null) {
                out.add(entry.entry(sequence, sequence < dupBelow));
            }
        }
    }

    /** Lists the first entries, those that wait with the sequences that they would get next. Ends when {@code bytesMax} is passed. */
    void list(boolean onlyWaiting, int max, long bytesMax, List<QueueEntry> out) {
        long bytesLeft = bytesMax;
        long sequence = onlyWaiting ? nextSequence() : lowestSequence;
        long end = nextSequence() + waiting.size();
        for (; sequence < end && out.size() < max && bytesLeft > 0; sequence++) {
            QueuedMessage entry = sequence < nextSequence()
                    ? handed.at((int) (sequence - lowestSequence))
                    : waiting.at((int) (sequence - nextSequence()));
            if (entry != null && !(onlyWaiting && entry.share() != null)) {
                out.add(entry.entry(sequence, false));
                bytesLeft -= entry.queueBytes();
            }
        }
    }

    /** Removes waiting entries, but those of Shared Subscriptions. Returns how many. */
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

    /** Removes a handed entry, because the client has completed it. Unknown sequences and repeats change nothing. */
    void release(long sequence) {
        QueuedMessage entry = handedAt(sequence);
        if (entry == null) {
            return;
        }
        handed.replace((int) (sequence - lowestSequence), null);
        inFlight--;
        inFlightBytes -= entry.queueBytes();
        drop(entry);
        while (!handed.isEmpty() && handed.at(0) == null) {
            handed.removeFirst();
            lowestSequence++;
        }
    }

    /** Notes that PUBREC came for a handed entry. Unknown sequences, repeats and entries of QoS 1 change nothing. */
    void markReceived(long sequence) {
        QueuedMessage entry = handedAt(sequence);
        if (entry != null) {
            entry.markReceived();
        }
    }

    /** Prepares the queue for a new connection: earlier ones may have sent all handed entries. */
    void reopen() {
        dupBelow = nextSequence();
    }

    /**
     * Lets handed entries that were never sent wait again. An entry that any connection may have sent keeps its sequence, and so its Packet
     * Identifier, until it is released.
     *
     * @param lastSentSequence the last sequence that the present connection has sent
     */
    void takeBack(long lastSentSequence) {
        long keepBelow = Math.max(lastSentSequence + 1, dupBelow);
        while (!handed.isEmpty() && nextSequence() > keepBelow) {
            QueuedMessage last = handed.at(handed.size() - 1);
            if (last == null || last.received()) {
                return; // the client has acknowledged the entry, so it was sent
            }
            handed.removeLast();
            inFlight--;
            inFlightBytes -= last.queueBytes();
            waiting.addFirst(last);
            noteExpiry(last);
        }
    }

    /**
     * Drops waiting entries that have expired [MQTT-3.3.2-5]. Handed entries stay, since they may have been sent [MQTT-4.3.3-7].
     *
     * @return how many entries this call looked at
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
                noteExpiry(entry);
            }
        }
        if (dropped) {
            waiting.compact();
        }
        return scanned;
    }

    /**
     * Reports the messages that end with the session. Call it after waiting messages have returned to their groups.
     * Leaves out those that the client has confirmed by PUBREC, and handed ones that return to their group.
     */
    void reportEnd(Drop.Cause cause, long limit) {
        long count = 0;
        String topic = "";
        for (EntryRing ring : List.of(handed, waiting)) {
            for (int i = 0; i < ring.size(); i++) {
                QueuedMessage entry = ring.at(i);
                if (entry != null && !entry.received() && (entry.share() == null || entry.qos() == QoS.EXACTLY_ONCE)) {
                    topic = count == 0 ? entry.held().message().topic() : topic;
                    count++;
                }
            }
        }
        memoryAccount.drops().record(new Drop(clientId, cause, limit, topic, count));
    }

    /** Reports that an operator has purged this many messages. */
    void reportPurged(int count) {
        memoryAccount.drops().record(new Drop(clientId, Drop.Cause.DELETED, 0, "", count));
    }

    /** Removes all entries, because the session ends. */
    void clear() {
        while (!handed.isEmpty()) {
            QueuedMessage entry = handed.removeLast();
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
                .varInt(handed.size());
        for (int i = 0; i < handed.size(); i++) {
            snapshot.entry(handed.at(i));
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
        for (int i = Lists.count(snapshot.in()); i > 0; i--) {
            QueuedMessage entry = snapshot.entry();
            handed.addLast(entry);
            if (entry != null) {
                charge(entry);
                inFlight++;
                inFlightBytes += entry.queueBytes();
            }
        }
        for (int i = Lists.count(snapshot.in()); i > 0; i--) {
            QueuedMessage entry = Objects.requireNonNull(snapshot.entry());
            charge(entry);
            waiting.addLast(entry);
        }
    }

    /** For each topic in the map, raises the time to that of the newest retained message of the topic in this queue. */
    void raiseToNewestRetained(Map<String, Long> publishedAtMillis) {
        for (EntryRing ring : List.of(handed, waiting)) {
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
    void takeWaiting(Share share, List<Message> out) {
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

    /** Lists the handed messages of a Shared Subscription at QoS 1, oldest first. */
    void listHandedAtLeastOnce(Share share, List<Message> out) {
        for (int i = 0; i < handed.size(); i++) {
            QueuedMessage entry = handed.at(i);
            if (entry != null && entry.share() == share && entry.qos() == QoS.AT_LEAST_ONCE) {
                out.add(entry.held().message());
            }
        }
    }

    private void charge(QueuedMessage entry) {
        Share share = entry.share();
        if (share != null) {
            share.countEntryAdded();
        }
        entry.held().hold(memoryAccount);
        memoryAccount.add(entry.ownBytes());
        memoryAccount.countQueued(entry.queueBytes());
        bytes += entry.queueBytes();
    }

    private @Nullable QueuedMessage handedAt(long sequence) {
        return sequence < lowestSequence || sequence >= nextSequence()
                ? null
                : handed.at((int) (sequence - lowestSequence));
    }

    private boolean windowAdmits(QueuedMessage entry, int window) {
        return inFlight < window
                && handed.size() < PACKET_IDS
                && (inFlight == 0 || inFlightBytes + entry.queueBytes() <= HANDED_BYTES_MAX);
    }

    private long hand(QueuedMessage entry) {
        long sequence = nextSequence();
        handed.addLast(entry);
        inFlight++;
        inFlightBytes += entry.queueBytes();
        return sequence;
    }

    private void report(Drop drop, Message message, QueueObserver.Loss loss) {
        memoryAccount.drops().record(drop);
        QueueObserver watch = memoryAccount.watch();
        if (watch != null) {
            watch.dropped(clientId, message, loss);
        }
    }

    /** Tells who follows messages that this one has joined the queue. */
    void tellQueued(Message message, boolean handed) {
        QueueObserver watch = memoryAccount.watch();
        if (watch != null) {
            watch.queued(clientId, message, handed);
        }
    }

    private void drop(QueuedMessage entry) {
        Share share = entry.share();
        if (share != null) {
            share.countEntryRemoved();
        }
        bytes -= entry.queueBytes();
        memoryAccount.add(-entry.ownBytes());
        memoryAccount.countUnqueued(entry.queueBytes());
        entry.held().letGo(memoryAccount);
    }

    private boolean isExpired(QueuedMessage entry, long nowMillis) {
        return nowMillis >= own.expiresAtMillis(entry.held().message());
    }

    private void noteExpiry(QueuedMessage entry) {
        earliestExpiryMillis =
                Math.min(earliestExpiryMillis, own.expiresAtMillis(entry.held().message()));
    }
}
