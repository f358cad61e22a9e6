package io.covey.bucket.queue;

import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.slot.UnorderedList;
import io.covey.protocol.ByteReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tracks a bucket's queues with messages on disk. Only its {@link DeletedRuns} are replicated. */
public final class SpillIndex {
    private final UnorderedList<SpilledQueue> all = new UnorderedList<>();

    private final ChunkRanges referenced = new ChunkRanges();

    /** A disk deletes a chunk together with its last position, so a split run references its last chunk to the end. */
    private final Set<ChunkRange> paddings = new HashSet<>();

    /** Queues that may need a read for a consumer, an operator or a limit. */
    private final Set<SpilledQueue> urgent = new LinkedHashSet<>();

    /** Queues that may have expired messages. */
    private final Set<SpilledQueue> expiring = new LinkedHashSet<>();

    /** Queues that had a consumer when they were last checked. */
    private final Set<SpilledQueue> consumed = new LinkedHashSet<>();

    /** The requested evictions of dormant sessions, by slot. */
    private final Map<Integer, SpilledQueue.Eviction> evictions = new HashMap<>();

    private final RecentLoads recent = new RecentLoads();
    private long messages;
    private long diskBytes;
    private long changes;
    private final DeletedRuns deleted;
    private @Nullable RecallGate recallGate;

    public SpillIndex(MemoryAccount memoryAccount) {
        this.deleted = new DeletedRuns(memoryAccount, this);
    }

    /** Sets what the queues must consult before they dispatch a waiting entry, or null while no recall is running. */
    public void setRecallGate(@Nullable RecallGate gate) {
        recallGate = gate;
    }

    @Nullable
    RecallGate recallGate() {
        return recallGate;
    }

    public DeletedRuns deleted() {
        return deleted;
    }

    void add(SpilledQueue queue) {
        all.add(queue);
    }

    void remove(SpilledQueue queue) {
        all.remove(queue);
        urgent.remove(queue);
        expiring.remove(queue);
        consumed.remove(queue);
    }

    /** Removes the queue of a session that becomes dormant. Its runs still count. Returns whether it needs a read. */
    public boolean detach(SpilledQueue queue, int slot) {
        boolean requested = urgent.contains(queue) || expiring.contains(queue);
        if (queue.eviction != null) {
            evictions.put(slot, queue.eviction);
        }
        remove(queue);
        return requested;
    }

    /** Reverts {@link #detach} for the decoded queue. */
    public void attach(SpilledQueue queue, int slot, boolean requested) {
        add(queue);
        queue.eviction = evictions.remove(slot);
        if (requested) {
            urgent.add(queue);
            expiring.add(queue);
        }
    }

    /** Writes entries to the end of a run. */
    public void append(SpilledRun run, List<QueuedMessage> entries, ChunkWriter writer, int chunkBytes) {
        count(entries.size(), writer.append(run, entries, chunkBytes));
        referenced.add(run.range());
    }

    /** Removes messages from the front of a run, and returns their size for the queue's limit. */
    public long removeFront(SpilledRun run, long removed, RunSize size, RunFront next) {
        referenced.remove(new ChunkRange(run.id(), run.first(), run.first() + removed));
        RunSize actual = run.remove(removed, size, next);
        count(-removed, -actual.diskBytes());
        if (run.isSplit() && run.messages() == 0) {
            paddings.remove(run.padding());
        }
        return actual.queueBytes();
    }

    /** Reads a run from a snapshot. */
    public SpilledRun readRun(ByteReader in) {
        SpilledRun run = SpilledRun.read(in);
        count(run.messages(), run.size().diskBytes());
        referenced.add(run.range());
        return padded(run);
    }

    /** Registers the padding of a run, if it is split, and returns the run. */
    SpilledRun padded(SpilledRun run) {
        if (run.isSplit()) {
            paddings.add(run.padding());
        }
        return run;
    }

    /** Returns a copy of the positions of all runs. */
    public ChunkRanges referenced() {
        ChunkRanges all = referenced.copy();
        paddings.forEach(all::add);
        return all;
    }

    private void count(long addedMessages, long addedDiskBytes) {
        messages += addedMessages;
        diskBytes += addedDiskBytes;
        changes += addedMessages < 0 ? 1 : 0;
    }

    /** Returns the queues in no particular order, without those of dormant sessions. */
    public List<SpilledQueue> all() {
        return all.elements();
    }

    public Set<SpilledQueue> urgent() {
        return urgent;
    }

    public Set<SpilledQueue> expiring() {
        return expiring;
    }

    public Set<SpilledQueue> consumed() {
        return consumed;
    }

    public RecentLoads recent() {
        return recent;
    }

    public long messages() {
        return messages;
    }

    public long diskBytes() {
        return diskBytes;
    }

    /** Returns a number that grows whenever messages leave the disk. */
    public long changes() {
        return changes;
    }
}
