package io.covey.bucket.queue;

import io.covey.bucket.memory.DeliveryAccount;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ListCodec;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a session's queue that have a sequence and are not released yet, and their use of the delivery budget.
 *
 * <p>The sequence determines the Packet Identifier, and connections expect every sequence. A
 * {@linkplain QueuedMessage#placeholder placeholder} therefore takes a sequence that no message can have:
 *
 * <ul>
 * <li>A <em>straggler</em> is still unacknowledged after all other identifiers have been used. It keeps its own.
 * <li>A <em>parked</em> entry has returned to the backlog of an offline session, and must get its former sequence again
 *     [MQTT-4.4.0-1]. It may be evicted meanwhile.
 * </ul>
 */
final class DispatchedMessages {
    /** The number of Packet Identifiers: this many consecutive sequences map to distinct identifiers. */
    static final int PACKET_IDS = 65_535;

    private final DeliveryAccount account;

    /** Indexed by sequence from {@link #lowestSequence}. A slot is null if its entry was released out of order. */
    private final EntryRing ring = new EntryRing();

    /** The entries below {@link #lowestSequence} by Packet Identifier, oldest first. */
    private Map<Integer, Straggler> stragglers = Map.of();

    private long lowestSequence = 1;

    /** Entries below this sequence may have been sent by an earlier connection, so they are resent with DUP. */
    private long dupBelow = 1;

    private int count;
    private int placeholders;
    private long bytes;
    private long progressAtMillis;
    private boolean hasParkedQos2;

    private record Straggler(long sequence, QueuedMessage entry) {}

    DispatchedMessages(DeliveryAccount account) {
        this.account = account;
    }

    long nextSequence() {
        return lowestSequence + ring.size();
    }

    long dupBelow() {
        return dupBelow;
    }

    /** Returns the number of entries, including placeholders. */
    int count() {
        return count;
    }

    int messages() {
        return count - placeholders;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the number of sequences from the oldest entry that is not a straggler. */
    int span() {
        return ring.size();
    }

    /** Returns whether the current connection has completed a message that was first dispatched to it. */
    boolean hasAcknowledged() {
        return lowestSequence > dupBelow;
    }

    /** Returns whether the next sequence belongs to a parked entry. */
    boolean isResuming() {
        return nextSequence() < dupBelow;
    }

    /** Returns the time that the delivery budget uses to detect a stalled consumer. */
    long progressAtMillis() {
        return count == 0 ? account.nowMillis() : progressAtMillis;
    }

    /** Marks all entries as possible duplicates. */
    void markSent() {
        dupBelow = Math.max(dupBelow, nextSequence());
    }

    /** Returns the lowest sequence that is not released. */
    long oldestSequence() {
        return stragglers.isEmpty()
                ? lowestSequence
                : stragglers.values().iterator().next().sequence;
    }

    /** Returns whether a dispatched or parked entry may be part of a QoS 2 flow. */
    boolean hasQos2() {
        List<QueueEntry> entries = new ArrayList<>();
        list(0, entries);
        return (hasParkedQos2 && isResuming()) || entries.stream().anyMatch(entry -> entry.qos() == QoS.EXACTLY_ONCE);
    }

    /** Starts with these sequences as those of parked QoS 2 entries, unless a sequence has been used or parked. */
    void parkIfUnused(long fromSequence, long toSequence) {
        if (nextSequence() == 1 && dupBelow == 1) {
            lowestSequence = fromSequence;
            dupBelow = toSequence;
            hasParkedQos2 = true;
        }
    }

    /** Returns the oldest entry. There must be one. */
    QueuedMessage oldest() {
        return stragglers.isEmpty()
                ? Objects.requireNonNull(ring.at(0))
                : stragglers.values().iterator().next().entry;
    }

    /** Adds an entry with the next sequence whose Packet Identifier is free, and returns that sequence. */
    long add(QueuedMessage entry) {
        while (isNextPacketIdInUse()) { // [MQTT-2.2.1-4]
            skip();
        }
        entry.setParkedPacketId(0);
        return append(entry);
    }

    private boolean isNextPacketIdInUse() {
        return ring.size() == PACKET_IDS
                || !stragglers.isEmpty() && stragglers.containsKey(QueueEntry.packetId(nextSequence()));
    }

    /** Gives the next sequence to a placeholder. */
    void skip() {
        boolean releases = hasParkedQos2 && isResuming() && !isNextPacketIdInUse();
        if (ring.size() == PACKET_IDS) {
            long sequence = lowestSequence;
            QueuedMessage oldest = Objects.requireNonNull(ring.at(0));
            ring.replace(0, null);
            trim();
            if (oldest.isPlaceholder()) {
                count(oldest, -1);
            } else {
                addStraggler(sequence, oldest);
            }
        }
        append(QueuedMessage.placeholder(releases, account.nowMillis()));
    }

    private void addStraggler(long sequence, QueuedMessage entry) {
        stragglers = stragglers.isEmpty() ? new LinkedHashMap<>() : stragglers;
        stragglers.put(QueueEntry.packetId(sequence), new Straggler(sequence, entry));
    }

    private long append(QueuedMessage entry) {
        long sequence = nextSequence();
        progressAtMillis = progressAtMillis();
        ring.addLast(entry);
        count(entry, 1);
        return sequence;
    }

    @Nullable
    QueuedMessage find(long sequence) {
        if (sequence >= lowestSequence) {
            return sequence < nextSequence() ? ring.at((int) (sequence - lowestSequence)) : null;
        }
        Straggler straggler = stragglers.get(QueueEntry.packetId(sequence));
        return straggler != null && straggler.sequence == sequence ? straggler.entry : null;
    }

    /** Removes and returns an entry that the client has completed. Returns null for an unknown sequence. */
    @Nullable
    QueuedMessage release(long sequence) {
        QueuedMessage entry = find(sequence);
        if (entry == null) {
            return null;
        }
        if (sequence < lowestSequence) {
            stragglers.remove(QueueEntry.packetId(sequence));
        } else if (sequence == lowestSequence) {
            ring.removeFirst();
            lowestSequence++;
            trim();
        } else {
            ring.replace((int) (sequence - lowestSequence), null);
        }
        count(entry, -1);
        progressAtMillis = account.progressed(budgetedBytes(), progressAtMillis);
        return entry;
    }

    /**
     * Replaces the entry of a sequence by a placeholder, so that no connection resends it. The client may hold the Packet
     * Identifier of a QoS 2 message, so that placeholder releases it.
     */
    void withdraw(long sequence) {
        QueuedMessage entry = Objects.requireNonNull(find(sequence));
        boolean releases = entry.qos() == QoS.EXACTLY_ONCE;
        QueuedMessage placeholder = QueuedMessage.placeholder(releases, account.nowMillis());
        hasParkedQos2 |= releases;
        if (sequence < lowestSequence) {
            addStraggler(sequence, placeholder);
        } else {
            ring.replace((int) (sequence - lowestSequence), placeholder);
        }
        count(placeholder, 1);
        count(entry, -1);
    }

    private void trim() {
        while (!ring.isEmpty() && ring.at(0) == null) {
            ring.removeFirst();
            lowestSequence++;
        }
    }

    /**
     * Frees the sequences from this one on, as far as the client has acknowledged none of them, and passes their entries
     * to the caller, newest first. Those that an earlier connection may have sent are parked.
     */
    void rewind(long fromSequence, Consumer<QueuedMessage> removed) {
        while (!ring.isEmpty() && nextSequence() > fromSequence) {
            QueuedMessage last = ring.at(ring.size() - 1);
            if (last == null || last.received() && !last.isPlaceholder()) {
                return;
            }
            ring.removeLast();
            count(last, -1);
            if (!last.isPlaceholder()) {
                if (isResuming()) {
                    last.setParkedPacketId(QueueEntry.packetId(nextSequence()));
                    hasParkedQos2 |= last.qos() == QoS.EXACTLY_ONCE;
                }
                removed.accept(last);
            }
        }
    }

    /** Removes all entries, and passes those with a message to the caller. */
    void clear(Consumer<QueuedMessage> removed) {
        forEachMessage((entry, sequence) -> removed.accept(entry));
        account.add(-bytes, -budgetedBytes());
        account.addRecent(progressAtMillis, -budgetedBytes());
        count = 0;
        placeholders = 0;
        bytes = 0;
        stragglers = Map.of();
        while (!ring.isEmpty()) {
            ring.removeLast();
        }
    }

    /** Appends the entries from the given sequence onward to {@code out}, including placeholders. */
    void list(long fromSequence, List<QueueEntry> out) {
        if (fromSequence < lowestSequence) {
            for (Straggler each : stragglers.values()) {
                if (each.sequence >= fromSequence) {
                    out.add(each.entry.entry(each.sequence, each.sequence < dupBelow));
                }
            }
        }
        for (long sequence = Math.max(fromSequence, lowestSequence); sequence < nextSequence(); sequence++) {
            QueuedMessage entry = ring.at((int) (sequence - lowestSequence));
            if (entry != null) {
                out.add(entry.entry(sequence, sequence < dupBelow));
            }
        }
    }

    /** Visits the entries except placeholders, with their sequences, oldest first. */
    void forEachMessage(ObjLongConsumer<QueuedMessage> action) {
        for (Straggler each : stragglers.values()) {
            if (!each.entry.isPlaceholder()) {
                action.accept(each.entry, each.sequence);
            }
        }
        for (int i = 0; i < ring.size(); i++) {
            QueuedMessage entry = ring.at(i);
            if (entry != null && !entry.isPlaceholder()) {
                action.accept(entry, lowestSequence + i);
            }
        }
    }

    private void count(QueuedMessage entry, int by) {
        long before = budgetedBytes();
        long added = 0;
        if (entry.isPlaceholder()) {
            placeholders += by;
        } else {
            added = by * entry.queueBytes();
        }
        count += by;
        bytes += added;
        long budgeted = budgetedBytes() - before;
        account.add(added, budgeted);
        if (budgeted != 0) {
            account.addRecent(progressAtMillis, budgeted);
        }
    }

    private long budgetedBytes() {
        return count > 1 ? bytes : 0;
    }

    /** Writes the fields that precede the queue's counters in a snapshot. */
    void writeSequences(QueueEncoder snapshot) {
        snapshot.out().varLong(lowestSequence).varLong(dupBelow);
    }

    void readSequences(QueueDecoder snapshot) {
        lowestSequence = snapshot.in().varLong();
        dupBelow = snapshot.in().varLong();
    }

    void writeEntries(QueueEncoder snapshot) {
        snapshot.out().varLong(count == 0 ? 0 : progressAtMillis).bool(hasParkedQos2);
        snapshot.out().varInt(stragglers.size());
        for (Straggler each : stragglers.values()) {
            snapshot.out().varLong(each.sequence);
            snapshot.entry(each.entry);
        }
        snapshot.out().varInt(ring.size());
        for (int i = 0; i < ring.size(); i++) {
            snapshot.entry(ring.at(i));
        }
    }

    void readEntries(QueueDecoder snapshot) {
        if (snapshot.format() >= ReplayedFormat.PARKED_MESSAGES) {
            progressAtMillis = snapshot.in().varLong();
            hasParkedQos2 = snapshot.in().bool();
            for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
                long sequence = snapshot.in().varLong();
                QueuedMessage entry = Objects.requireNonNull(snapshot.entry());
                addStraggler(sequence, entry);
                count(entry, 1);
            }
        }
        for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
            QueuedMessage entry = snapshot.entry();
            ring.addLast(entry);
            if (entry != null) {
                count(entry, 1);
            }
        }
    }
}
