package io.covey.bucket.queue;

import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ListCodec;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries that wait in the queue of a session or group, in three parts: a head in memory, runs on disk, and a tail
 * in memory. Without runs, all entries are in the head.
 *
 * <p>The queue charges and releases the entries that it adds and removes. The backlog accounts only for moving them
 * between memory and disk. A session's Shared Subscription messages always stay in the head, because they must be able
 * to return to their group; they may therefore overtake messages of other subscriptions.
 *
 * <p>A session may also have {@link PendingBroadcasts}. The size and both ends of the backlog include them.
 */
public final class Backlog {
    // The flags in a snapshot.
    private static final int SPILLED = 1;
    private static final int PINNED = 2;
    private static final int RECEIPTS = 4;
    private static final int WITHHOLDING = 8;

    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final EntryRing head = new EntryRing();
    private long headBytes;
    private @Nullable SpilledQueue spilled;
    private @Nullable PendingBroadcasts broadcasts;

    /** Until this time, the head stays in memory for an operator. It outlasts the runs, which a load may empty. */
    private long pinnedUntilMillis;

    private boolean holdsReceipts;
    private @Nullable Withholding withholding;

    public Backlog(MemoryAccount memoryAccount, SpillIndex spillIndex) {
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
    }

    /** Returns the number of entries, including those on disk. */
    public int size() {
        return sizeInMemory()
                + (spilled == null ? 0 : (int) spilled.messages())
                + (broadcasts == null ? 0 : broadcasts.size());
    }

    public boolean isEmpty() {
        return spilled == null && head.isEmpty() && !hasBroadcasts();
    }

    public @Nullable PendingBroadcasts broadcasts() {
        return broadcasts;
    }

    public void setBroadcasts(@Nullable PendingBroadcasts pending) {
        broadcasts = pending;
    }

    /** Returns whether any message waits in a broadcast log. */
    public boolean hasBroadcasts() {
        return broadcasts != null && broadcasts.firstOrder() != PendingBroadcasts.NONE;
    }

    /** Returns whether a broadcast may precede the entry at this position of the head, or whatever follows the head. */
    public boolean isBroadcastBefore(int position) {
        if (broadcasts == null) {
            return false;
        }
        long afterHead = spilled == null ? PendingBroadcasts.NONE - 1 : spilled.frontOrder;
        long order = position < head.size()
                ? Objects.requireNonNull(head.at(position)).order()
                : afterHead;
        return broadcasts.firstOrder() <= order; // [message ordering]
    }

    /** Returns how many entries of the head precede all broadcasts, up to {@code max}. */
    public int mergedSize(int max) {
        int size = 0;
        while (size < Math.min(max, head.size()) && !isBroadcastBefore(size)) {
            size++;
        }
        return size;
    }

    /** Copies the broadcasts among the oldest messages into the head, up to the first message that is on disk. */
    public void merge(int max, long bytesMax, Consumer<QueuedMessage> merged) {
        ArrayDeque<QueuedMessage> oldest = new ArrayDeque<>();
        long bytes = 0;
        while (oldest.size() < max && bytes < bytesMax && hasBroadcasts() && first() != null) {
            oldest.push(removeFirst());
            bytes += oldest.element().queueBytes();
        }
        oldest.forEach(merged.andThen(this::addFirst));
    }

    /** Returns the head, which must not be modified. */
    public EntryRing head() {
        return head;
    }

    public long headBytes() {
        return headBytes;
    }

    /** Returns the runs and the tail, or null if no message is on disk. */
    public @Nullable SpilledQueue spilled() {
        return spilled;
    }

    /** Returns the oldest entry, or null if there is none or it is on disk. */
    public @Nullable QueuedMessage first() {
        if (broadcasts != null && isBroadcastBefore(0)) {
            return broadcasts.first();
        }
        return head.isEmpty() ? null : head.at(0);
    }

    /** Returns whether {@link #first} is recalled for a client. The caller must then drop it. */
    boolean isFirstRecalled(QueuedMessage first, String clientId) {
        OptionalLong recalledBy =
                broadcasts != null && isBroadcastBefore(0) ? broadcasts.recallOfFirst() : OptionalLong.empty();
        RecallGate gate = spillIndex.recallGate();
        return (gate != null && gate.takes(clientId, first, recalledBy))
                || recalledBy.isPresent()
                || first.isRecalled();
    }

    /** Returns the newest entry, or null if there is none or it is on disk. */
    @Nullable
    QueuedMessage last() {
        QueuedMessage own = lastOfOwn();
        if (broadcasts == null || !hasBroadcasts() || (own == null && spilled != null)) {
            return own;
        }
        QueuedMessage broadcast = broadcasts.last();
        return own == null || broadcast == null || broadcast.order() > own.order() ? broadcast : own;
    }

    private @Nullable QueuedMessage lastOfOwn() {
        EntryRing ring = spilled == null ? head : spilled.tail();
        return ring.isEmpty() ? null : ring.at(ring.size() - 1);
    }

    /** Returns the publish time of the oldest entry, or -1 if there is none. */
    public long oldestPublishedAtMillis() {
        QueuedMessage first = first();
        if (first != null) {
            return first.held().message().publishedAtMillis();
        }
        return isEmpty() ? -1 : frontOnDisk().publishedAtMillis();
    }

    /** Describes the oldest message, which must be on disk. */
    public RunFront frontOnDisk() {
        return broadcasts != null && isBroadcastBefore(0)
                ? broadcasts.front()
                : Objects.requireNonNull(spilled).runs().get(0).front();
    }

    public void addFirst(QueuedMessage entry) {
        entry.setOrder(0);
        head.addFirst(entry);
        entered(head, entry);
    }

    public void addLast(QueuedMessage entry) {
        addTo(spilled == null || entry.share() != null ? head : spilled.growingTail(), entry);
        if (broadcasts != null && entry.share() == null) {
            broadcasts.follow(entry);
        }
    }

    /** Removes the entry that {@link #first} returns, which must not be null. */
    public QueuedMessage removeFirst() {
        return broadcasts != null && isBroadcastBefore(0) ? broadcasts.removeFirst() : left(head, head.removeFirst());
    }

    /** Removes the entry that {@link #last} returns, which must not be null. */
    QueuedMessage removeLast() {
        if (broadcasts != null && last() != lastOfOwn()) {
            return broadcasts.removeLast();
        }
        EntryRing ring = spilled == null ? head : spilled.tail();
        return left(ring, ring.removeLast());
    }

    /** Removes the entries at these positions of the head. The time depends only on the highest position. */
    public void removeFromHead(BitSet positions, Consumer<QueuedMessage> removed) {
        int free = positions.length() - 1;
        for (int i = free; i >= 0; i--) {
            QueuedMessage entry = head.at(i);
            if (positions.get(i)) {
                removed.accept(left(head, entry));
            } else {
                head.replace(free--, entry);
            }
        }
        for (; free >= 0; free--) {
            head.removeFirst();
        }
    }

    /** Removes the entries in memory that match, oldest first, and passes each to {@code removed}. Returns their count. */
    public int removeIf(Predicate<QueuedMessage> unwanted, Consumer<QueuedMessage> removed) {
        int count = removeIf(head, 0, unwanted, removed);
        return spilled == null ? count : count + removeIf(spilled.tail(), 0, unwanted, removed);
    }

    private int removeIf(EntryRing ring, int from, Predicate<QueuedMessage> unwanted, Consumer<QueuedMessage> removed) {
        int count = 0;
        for (int i = from; i < ring.size(); i++) {
            QueuedMessage entry = Objects.requireNonNull(ring.at(i));
            if (unwanted.test(entry)) {
                ring.replace(i, null);
                removed.accept(left(ring, entry));
                count++;
            }
        }
        if (count > 0) {
            ring.compact();
        }
        return count;
    }

    /** Visits the entries in memory, oldest first. */
    public void forEachInMemory(Consumer<QueuedMessage> action) {
        head.forEach(action);
        if (spilled != null) {
            spilled.tail().forEach(action);
        }
    }

    public int sizeInMemory() {
        return spilled == null ? head.size() : head.size() + spilled.tail().size();
    }

    /** Returns whether the queue has got a delivery receipt since it last took another message while it was empty. */
    public boolean holdsReceipts() {
        return holdsReceipts;
    }

    /** Records the arrival of the current command's message. */
    public void arriving(boolean queueIsEmpty) {
        holdsReceipts = memoryAccount.exceedsQueueLimits() || (holdsReceipts && !queueIsEmpty);
    }

    /** Returns the state of a session whose ACL denies some of its messages, or null. */
    public @Nullable Withholding withholding() {
        return withholding;
    }

    /** Sets the state and charges its memory. Call it again after every change of the state. */
    public void setWithholding(@Nullable Withholding state) {
        memoryAccount.add(-(withholding == null ? 0 : withholding.chargedBytes));
        withholding = state;
        if (state != null) {
            state.chargedBytes = state.bytes();
            memoryAccount.add(state.chargedBytes);
        }
    }

    public boolean isPinned(long nowMillis) {
        return nowMillis < pinnedUntilMillis;
    }

    public void pinUntil(long millis) {
        pinnedUntilMillis = millis;
        requestRead();
    }

    /** Requests a check of whether messages must be read from disk. */
    public void requestRead() {
        if (spilled != null) {
            spillIndex.urgent().add(spilled);
        }
        if (broadcasts != null) {
            broadcasts.requestRead();
        }
    }

    /** The entries that a spill has taken out of a backlog's head and tail. */
    public record Outgoing(List<QueuedMessage> fromHead, List<QueuedMessage> fromTail) {}

    /** Removes the tail, and the head beyond {@code keepBytes}. The caller must pass the result to {@link #spill}. */
    public Outgoing takeForSpill(long keepBytes, ChunkWriter writer) {
        int kept = 0;
        for (long bytes = 0; kept < head.size(); kept++) {
            bytes += Objects.requireNonNull(head.at(kept)).queueBytes();
            if (bytes > keepBytes) {
                break;
            }
        }
        Outgoing outgoing = new Outgoing(new ArrayList<>(head.size() - kept), new ArrayList<>());
        if (spilled == null || isWorthARun(head, kept)) {
            removeIf(head, kept, entry -> entry.share() == null, outgoing.fromHead::add);
        }
        if (spilled != null
                && (writer.mayExtend(spilled.runs().get(spilled.runs().size() - 1))
                        || isWorthARun(spilled.tail(), 0))) {
            removeIf(spilled.tail(), 0, entry -> true, outgoing.fromTail::add);
        }
        return outgoing;
    }

    /** Returns whether the entries from this position on take at least as much memory as another run would. */
    private boolean isWorthARun(EntryRing ring, int from) {
        long bytes = 0;
        for (int i = from; i < ring.size() && bytes < MemoryAccount.RUN_BYTES; i++) {
            QueuedMessage entry = Objects.requireNonNull(ring.at(i));
            bytes += entry.share() == null ? entry.memoryShare(memoryAccount) : 0;
        }
        return bytes >= MemoryAccount.RUN_BYTES || !memoryAccount.hasFormat(ReplayedFormat.SLICED_SPILLS);
    }

    /** Writes the entries to disk, and releases their memory. */
    public void spill(QueueName name, Outgoing outgoing, ChunkWriter writer, int chunkBytes) {
        SpilledQueue queue = spilled == null ? new SpilledQueue(name, memoryAccount, spillIndex).open() : spilled;
        spilled = queue;
        if (!outgoing.fromHead.isEmpty()) {
            queue.frontOrder = outgoing.fromHead.get(0).order();
        }
        head.shrink();
        queue.shrink();
        queue.insert(0, outgoing.fromHead, writer, chunkBytes);
        queue.insert(queue.runs().size(), outgoing.fromTail, writer, chunkBytes);
        outgoing.fromHead.forEach(entry -> entry.release(memoryAccount, name.name()));
        outgoing.fromTail.forEach(entry -> entry.release(memoryAccount, name.name()));
    }

    /**
     * Adds an entry that was read from the first run to the head.
     *
     * @return false if the entry is an outdated retained message, and was not added
     */
    public boolean load(QueuedMessage entry) {
        Objects.requireNonNull(spilled).frontOrder = entry.order();
        if (!spilled.retained().admits(entry)) {
            return false;
        }
        entry.retain(memoryAccount, spilled.name().name());
        addTo(head, entry);
        return true;
    }

    /**
     * Drops all runs, and appends the tail to the head.
     *
     * @param outdated receives the outdated retained messages of the tail, which are removed
     */
    public void closeSpilled(Consumer<QueuedMessage> outdated) {
        SpilledQueue queue = spilled;
        if (queue == null) {
            return;
        }
        removeIf(queue.tail(), 0, entry -> true, entry -> {
            if (queue.retained().admits(entry)) {
                addTo(head, entry);
            } else {
                outdated.accept(entry);
            }
        });
        queue.close();
        spilled = null;
    }

    public void write(QueueEncoder snapshot) {
        snapshot.out().varInt(head.size());
        head.forEach(snapshot::entry);
        boolean pinned = isPinned(snapshot.timeMillis());
        snapshot.out()
                .u8((spilled != null ? SPILLED : 0)
                        | (pinned ? PINNED : 0)
                        | (holdsReceipts ? RECEIPTS : 0)
                        | (withholding != null ? WITHHOLDING : 0));
        if (pinned) {
            snapshot.out().varLong(pinnedUntilMillis);
        }
        if (withholding != null) {
            withholding.write(snapshot.out());
        }
        if (spilled != null) {
            spilled.write(snapshot);
        }
    }

    /**
     * Fills this empty backlog with what {@link #write} wrote.
     *
     * @param charge called for each entry in memory
     * @return the size of the entries on disk, for the queue's limit
     */
    public long read(QueueName name, QueueDecoder snapshot, Consumer<QueuedMessage> charge) {
        Consumer<QueuedMessage> add = charge.andThen(snapshot.isDormant() ? this::addAccounted : this::addLast);
        for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
            add.accept(Objects.requireNonNull(snapshot.entry()));
        }
        int flags = snapshot.hasSpilledQueues() ? snapshot.in().u8() : 0;
        holdsReceipts = (flags & RECEIPTS) != 0;
        pinnedUntilMillis = (flags & PINNED) == 0 ? 0 : snapshot.in().varLong();
        if ((flags & WITHHOLDING) != 0) {
            withholding = Withholding.read(snapshot.in());
            memoryAccount.add(snapshot.isDormant() ? 0 : withholding.chargedBytes);
        }
        if ((flags & SPILLED) == 0) {
            return 0;
        }
        SpilledQueue queue = new SpilledQueue(name, memoryAccount, spillIndex);
        spilled = queue;
        queue.read(snapshot).forEach(add);
        if (name.group()) {
            requestRead();
        }
        if (!snapshot.isDormant()) {
            memoryAccount.countQueued(Namespace.tenantOf(name.name()), queue.messages(), queue.queueBytes());
        }
        return queue.queueBytes();
    }

    private void addAccounted(QueuedMessage entry) {
        (spilled == null ? head : spilled.growingTail()).addLast(entry);
        headBytes += spilled == null ? entry.queueBytes() : 0;
    }

    private void addTo(EntryRing ring, QueuedMessage entry) {
        ring.addLast(entry);
        entered(ring, entry);
    }

    private void entered(EntryRing ring, QueuedMessage entry) {
        headBytes += ring == head ? entry.queueBytes() : 0;
        if (entry.share() == null) {
            memoryAccount.addSpillable(entry.ownBytes() + entry.held().startWaiting());
        }
    }

    private QueuedMessage left(EntryRing ring, @Nullable QueuedMessage removed) {
        QueuedMessage entry = Objects.requireNonNull(removed);
        headBytes -= ring == head ? entry.queueBytes() : 0;
        if (entry.share() == null) {
            memoryAccount.addSpillable(-entry.ownBytes() - entry.held().stopWaiting());
        }
        return entry;
    }
}
