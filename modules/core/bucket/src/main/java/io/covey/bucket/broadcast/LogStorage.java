package io.covey.bucket.broadcast;

import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.queue.ChunkWriter;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpilledRun;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a {@link BroadcastLog} by position. The newest are only in memory. The others are in runs on disk,
 * and stay in memory from a load until the next spill, so that a returning fleet reads them once.
 */
public final class LogStorage {
    /** The heap size of a map entry, with its key and its value's wrapper. */
    static final int SLOT_BYTES = 88;

    private static final int RUN_BYTES = MemoryAccount.RUN_BYTES + 2 * SLOT_BYTES;

    /** A run shrinks only from its front, so this bounds what one old message keeps on disk. */
    private static final long RUN_QUEUE_BYTES_MAX = 4 << 20;

    private final BroadcastLog log;
    private final Audiences audiences;
    private final MemoryAccount memoryAccount;
    private final NavigableMap<Long, Slot> slots = new TreeMap<>();

    /** The runs by their {@link Run#end}. */
    private final NavigableMap<Long, Run> runs = new TreeMap<>();

    private long writtenBelow;

    /** @param endBytes the {@link Bookmark#bytes} of the next position, or 0 if the entry is also on disk */
    private record Slot(QueuedMessage entry, long endBytes) {}

    /** A run, with the log position and the {@link Bookmark#bytes} of its end. */
    record Run(BroadcastLog log, SpilledRun onDisk, long end, long endBytes) {
        long first() {
            return end - onDisk.messages();
        }

        long firstBytes() {
            return endBytes - onDisk.size().queueBytes();
        }

        /** Returns the difference between a position in the log and that in the run. */
        long offset() {
            return end - onDisk.range().to();
        }
    }

    LogStorage(BroadcastLog log, Audiences audiences) {
        this.log = log;
        this.audiences = audiences;
        this.memoryAccount = audiences.memoryAccount();
    }

    @Nullable
    QueuedMessage inMemory(long position) {
        Slot slot = slots.get(position);
        return slot == null ? null : slot.entry;
    }

    /** Returns the size of the messages in memory, including those that other queues hold too. */
    public long memoryBytes() {
        return slots.values().stream()
                .mapToLong(slot -> SLOT_BYTES + slot.entry.queueBytes())
                .sum();
    }

    public boolean hasMessagesInMemory() {
        return !slots.isEmpty();
    }

    void forEachInMemory(long from, long to, Consumer<QueuedMessage> action) {
        slots.subMap(from, to).values().forEach(slot -> action.accept(slot.entry));
    }

    /** Decides whether a spill writes the newest messages, which it does unless their runs would take more memory. */
    public boolean isWorthWriting(ChunkWriter writer) {
        long freed = slots.tailMap(writtenBelow).values().stream()
                .mapToLong(slot -> SLOT_BYTES + slot.entry.memoryShare(memoryAccount))
                .sum();
        long newRuns = unwrittenSegments().stream()
                .filter(segment -> extensible(segment, writer) == null)
                .count();
        return freed > newRuns * RUN_BYTES;
    }

    /** Visits the entries that are only in memory. */
    public void forEachUnwritten(Consumer<QueuedMessage> action) {
        forEachInMemory(writtenBelow, Long.MAX_VALUE, action);
    }

    /** Returns the run with a position that is on disk. */
    Run runAt(long position) {
        return Objects.requireNonNull(runs.higherEntry(position)).getValue();
    }

    /** Returns the first run with messages at or after a position, or null. */
    @Nullable
    Run runFrom(long position) {
        Map.Entry<Long, Run> run = runs.higherEntry(position);
        return run == null ? null : run.getValue();
    }

    /** Returns an unused bookmark of the first message at or after a position that is only in memory, or null. */
    @Nullable
    Bookmark unwrittenFrom(long position) {
        Map.Entry<Long, Slot> found = slots.ceilingEntry(Math.max(position, writtenBelow));
        if (found == null) {
            return null;
        }
        Slot slot = found.getValue();
        Bookmark bookmark = new Bookmark(found.getKey(), slot.endBytes - slot.entry.queueBytes());
        bookmark.describe(slot.entry);
        return bookmark;
    }

    public boolean hasRuns() {
        return !runs.isEmpty();
    }

    /** Returns the runs with their positions in the log, oldest first. */
    Collection<Run> placedRuns() {
        return runs.values();
    }

    /** Returns the runs, oldest first. */
    public List<SpilledRun> runs() {
        return runs.values().stream().map(Run::onDisk).toList();
    }

    /** Keeps an entry in memory, unless its position already is. */
    void put(long position, QueuedMessage entry, long endBytes) {
        if (slots.putIfAbsent(position, new Slot(entry, endBytes)) == null) {
            entry.retain(memoryAccount);
            memoryAccount.add(SLOT_BYTES);
            memoryAccount.addSpillable(
                    SLOT_BYTES + entry.ownBytes() + entry.held().startWaiting());
        }
    }

    private void release(Map<Long, Slot> range) {
        for (Slot slot : range.values()) {
            QueuedMessage entry = slot.entry;
            memoryAccount.addSpillable(
                    -SLOT_BYTES - entry.ownBytes() - entry.held().stopWaiting());
            memoryAccount.add(-SLOT_BYTES);
            entry.release(memoryAccount);
        }
        range.clear();
    }

    /** Deletes the messages of a range, except those in a run that starts before it. */
    void delete(long from, Bookmark to) {
        release(slots.subMap(from, to.position));
        Map.Entry<Long, Run> next = runs.higherEntry(from);
        while (next != null && next.getValue().first() < to.position) {
            Run run = next.getValue();
            if (run.first() >= from) {
                long count = Math.min(to.position, run.end) - run.first();
                RunSize share = run.onDisk.size().share(count, run.onDisk.messages());
                RunSize size =
                        new RunSize(Math.max(0, to.bytes - run.firstBytes()), share.expiringBytes(), share.diskBytes());
                removeFront(run, count, size, RunFront.unknown(to.publishedAtMillis));
            }
            next = runs.higherEntry(run.end);
        }
    }

    void removeFront(Run run, long count, RunSize size, RunFront next) {
        audiences.spillIndex().removeFront(run.onDisk, count, size, next);
        if (run.onDisk.messages() == 0) {
            remove(run);
        }
    }

    private void add(Run run) {
        runs.put(run.end, run);
        audiences.runs().put(run.onDisk.id(), run);
        memoryAccount.add(RUN_BYTES);
    }

    private void remove(Run run) {
        runs.remove(run.end);
        audiences.runs().remove(run.onDisk.id());
        memoryAccount.add(-RUN_BYTES);
    }

    /** Releases the memory of the messages that are on disk. */
    public void releaseWritten() {
        release(slots.headMap(writtenBelow));
    }

    /** Writes the newest messages to disk. */
    public void spill(ChunkWriter writer, int chunkBytes) {
        unwrittenSegments().forEach(segment -> spill(segment, writer, chunkBytes));
    }

    private void spill(NavigableMap<Long, Slot> segment, ChunkWriter writer, int chunkBytes) {
        Run previous = extensible(segment, writer);
        if (previous != null) {
            remove(previous);
        }
        SpilledRun run = previous == null ? writer.newRun() : previous.onDisk;
        audiences
                .spillIndex()
                .append(run, segment.values().stream().map(Slot::entry).toList(), writer, chunkBytes);
        writtenBelow = segment.lastKey() + 1;
        add(new Run(log, run, writtenBelow, segment.lastEntry().getValue().endBytes));
    }

    /** Splits the unwritten messages where some have been deleted, because a run has no gaps. */
    private List<NavigableMap<Long, Slot>> unwrittenSegments() {
        List<NavigableMap<Long, Slot>> segments = new ArrayList<>();
        Long first = slots.ceilingKey(writtenBelow);
        while (first != null) {
            long end = first;
            while (slots.containsKey(end)) {
                end++;
            }
            segments.add(slots.subMap(first, true, end, false));
            first = slots.ceilingKey(end);
        }
        return segments;
    }

    /** Returns the run to which a segment can be appended, or null. */
    private @Nullable Run extensible(NavigableMap<Long, Slot> segment, ChunkWriter writer) {
        Run run = runs.get(segment.firstKey());
        return run != null && writer.mayExtend(run.onDisk) && run.onDisk.size().queueBytes() < RUN_QUEUE_BYTES_MAX
                ? run
                : null;
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out().varLong(writtenBelow).varInt(runs.size());
        for (Run run : runs.values()) {
            run.onDisk.write(out);
            out.varLong(run.end).varLong(run.endBytes);
        }
        out.varInt(slots.size());
        slots.forEach((position, slot) -> {
            out.varLong(position);
            snapshot.entry(slot.entry);
            out.varLong(slot.endBytes);
        });
    }

    void read(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        writtenBelow = in.varLong();
        for (int i = ListCodec.count(in); i > 0; i--) {
            add(new Run(log, audiences.spillIndex().readRun(in), in.varLong(), in.varLong()));
        }
        for (int i = ListCodec.count(in); i > 0; i--) {
            put(in.varLong(), Objects.requireNonNull(snapshot.entry()), in.varLong());
        }
    }
}
