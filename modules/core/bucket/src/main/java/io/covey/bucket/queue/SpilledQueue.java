package io.covey.bucket.queue;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QueueName;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Backlog} that exists only while it has messages on disk: their runs, and the newer entries that
 * are still in memory. A queue needs a new run when its partition gets a new owner, and when its head is spilled again.
 */
public final class SpilledQueue {
    private static final int BYTES = 256;
    private static final int EVICTION_MILLIS = 1_000;

    private final QueueName name;
    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final List<SpilledRun> runs = new ArrayList<>(1);
    private final EntryRing tail = new EntryRing();
    private @Nullable OutdatedRetainedFilter retained;
    private long messages;

    /** A request to the planner. It is not replicated state, because only the resulting load changes the queue. */
    private QueueRead.Excess eviction = QueueRead.Excess.NONE;

    private long evictionUntilMillis;

    SpilledQueue(QueueName name, MemoryAccount memoryAccount, SpillIndex spillIndex) {
        this.name = name;
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
        memoryAccount.add(BYTES);
        spillIndex.add(this);
    }

    public QueueName name() {
        return name;
    }

    /** Returns the runs, oldest first. The list must not be modified. */
    public List<SpilledRun> runs() {
        return runs;
    }

    EntryRing tail() {
        return tail;
    }

    /** Returns the number of messages on disk. */
    public long messages() {
        return messages;
    }

    public long queueBytes() {
        return runs.stream().mapToLong(run -> run.size().queueBytes()).sum();
    }

    public long diskBytes() {
        return runs.stream().mapToLong(run -> run.size().diskBytes()).sum();
    }

    /** Has the oldest messages evicted from disk. The request lapses soon, so that a later owner does not repeat it. */
    public void requestEviction(QueueRead.Excess excess, long nowMillis) {
        eviction = excess;
        evictionUntilMillis = nowMillis + EVICTION_MILLIS;
        spillIndex.urgent().add(this);
    }

    /** Returns what is left of {@link #requestEviction}, and deducts the first run from it. */
    public QueueRead.Excess takeEviction(long nowMillis) {
        QueueRead.Excess taken = nowMillis < evictionUntilMillis ? eviction : QueueRead.Excess.NONE;
        if (!taken.isEmpty()) {
            eviction = new QueueRead.Excess(
                    0, taken.bytes() - runs.get(0).size().queueBytes(), taken.reason(), taken.limit());
        }
        return taken;
    }

    public OutdatedRetainedFilter retained() {
        OutdatedRetainedFilter filter = retained;
        if (filter == null) {
            filter = new OutdatedRetainedFilter(memoryAccount);
            retained = filter;
        }
        return filter;
    }

    /** Writes entries to disk, so that they follow the first {@code runsBefore} runs. */
    public void insert(int runsBefore, List<QueuedMessage> entries, ChunkWriter writer, int chunkBytes) {
        if (entries.isEmpty()) {
            return;
        }
        int index = runsBefore - 1;
        if (index < 0 || !writer.mayExtend(runs.get(index))) {
            runs.add(++index, writer.newRun());
            memoryAccount.add(SpilledRun.BYTES);
        }
        count(entries.size(), writer.append(runs.get(index), entries, chunkBytes));
    }

    /** Returns the index of the run that starts with this part, or -1 if the part is stale. */
    public int indexOf(QueuePart part) {
        for (int i = 0; i < runs.size(); i++) {
            SpilledRun run = runs.get(i);
            if (run.id().equals(part.run())) {
                return run.first() == part.from() && part.messages() <= run.messages() ? i : -1;
            }
        }
        return -1;
    }

    /** Removes a part from the front of a run, and returns its size for the queue's limit. */
    public long remove(int index, QueuePart part) {
        SpilledRun run = runs.get(index);
        RunSize size = run.remove(part);
        count(-part.messages(), -size.diskBytes());
        if (run.messages() == 0) {
            runs.remove(index);
            memoryAccount.add(-SpilledRun.BYTES);
        }
        return size.queueBytes();
    }

    private void count(long addedMessages, long addedDiskBytes) {
        messages += addedMessages;
        spillIndex.count(addedMessages, addedDiskBytes);
    }

    /** Releases the runs and this object's memory. The caller takes over the tail. */
    void close() {
        count(-messages, -diskBytes());
        memoryAccount.add(-BYTES - (long) SpilledRun.BYTES * runs.size());
        runs.clear();
        if (retained != null) {
            retained.clear();
        }
        spillIndex.remove(this);
    }

    void write(QueueEncoder snapshot) {
        ListCodec.write(runs, (out, run) -> run.write(out), snapshot.out());
        if (retained == null) {
            snapshot.out().varInt(0);
        } else {
            retained.write(snapshot.out());
        }
        snapshot.out().varInt(tail.size());
        for (int i = 0; i < tail.size(); i++) {
            snapshot.entry(tail.at(i));
        }
    }

    /** Reads what {@link #write} wrote, and returns the entries of the tail for the caller to add. */
    List<QueuedMessage> read(QueueDecoder snapshot) {
        for (SpilledRun run : ListCodec.read(snapshot.in(), SpilledRun::read)) {
            runs.add(run);
            memoryAccount.add(SpilledRun.BYTES);
            count(run.messages(), run.size().diskBytes());
        }
        retained().read(snapshot.in());
        return ListCodec.read(snapshot.in(), in -> Objects.requireNonNull(snapshot.entry()));
    }
}
