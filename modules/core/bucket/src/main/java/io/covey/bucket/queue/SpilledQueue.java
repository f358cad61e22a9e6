package io.covey.bucket.queue;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.slot.UnorderedList;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Backlog} that exists only while it has messages on disk: their runs, and the newer entries that
 * are still in memory. A queue needs a new run when its partition gets a new owner, and when its head is spilled again.
 */
public final class SpilledQueue extends UnorderedList.Element {
    /** Stands for an empty tail, and is never modified. */
    private static final EntryRing NO_TAIL = new EntryRing();

    private static final int EVICTION_MILLIS = 1_000;

    private final QueueName name;
    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private List<SpilledRun> runs = List.of();
    private EntryRing tail = NO_TAIL;
    private @Nullable OutdatedRetainedFilter retained;
    private long messages;

    /** A lower bound on the {@link QueuedMessage#order} of the first entry on disk. */
    long frontOrder;

    /** A request to the planner. It is not replicated state, because only the resulting load changes the queue. */
    @Nullable
    Eviction eviction;

    /** The tenant of {@link #requestPurge}, which is not replicated either. */
    private String purgedTenant = "";

    private long purgedUntilMillis;

    record Eviction(QueueRead.Excess excess, long untilMillis) {}

    SpilledQueue(QueueName name, MemoryAccount memoryAccount, SpillIndex spillIndex) {
        this.name = name;
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
    }

    /** Adds this queue to the bucket's totals and index, and returns it. */
    SpilledQueue open() {
        memoryAccount.countSpilled(1, 0);
        spillIndex.add(this);
        return this;
    }

    /** Returns whether a queued retained message still has to be compared with the messages on disk. */
    public boolean watchesRetained() {
        return retained != null && !retained.isEmpty();
    }

    /** Returns whether the runs may have to be read without a consumer, to expire, compact or merge them. */
    public boolean needsReviews() {
        return runs.size() > 1
                || runs.get(0).isWorthCompacting()
                || runs.get(0).front().expiresAtMillis() != Message.NEVER
                || runs.get(0).unconfirmedAtMillis() != Message.NEVER
                || runs.get(0).rewriteDueMillis() != Message.NEVER;
    }

    public QueueName name() {
        return name;
    }

    /** Returns the runs, oldest first. The list must not be modified. */
    public List<SpilledRun> runs() {
        return runs;
    }

    /** Returns the newer entries in memory, which must not be modified. */
    public EntryRing tail() {
        return tail;
    }

    /** Returns the tail for adding entries. */
    EntryRing growingTail() {
        tail = tail == NO_TAIL ? new EntryRing() : tail;
        return tail;
    }

    void shrink() {
        tail = tail.isEmpty() ? NO_TAIL : tail;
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
        eviction = new Eviction(excess, nowMillis + EVICTION_MILLIS);
        spillIndex.urgent().add(this);
    }

    /** Has the runs rewritten without a tenant's messages. The request lapses soon, so the caller must repeat it. */
    public void requestPurge(String tenant, long nowMillis) {
        purgedTenant = tenant;
        purgedUntilMillis = nowMillis + EVICTION_MILLIS;
        spillIndex.expiring().add(this);
    }

    /** Returns the tenant of an active {@link #requestPurge}, or the empty string. */
    public String purgedTenant(long nowMillis) {
        return nowMillis < purgedUntilMillis ? purgedTenant : "";
    }

    /** Returns what is left of {@link #requestEviction}, and deducts the first run from it. */
    public QueueRead.Excess takeEviction(long nowMillis) {
        Eviction requested = eviction;
        if (requested == null || nowMillis >= requested.untilMillis || requested.excess.isEmpty()) {
            eviction = null;
            return QueueRead.Excess.NONE;
        }
        QueueRead.Excess taken = requested.excess;
        long left = taken.bytes() - runs.get(0).size().queueBytes();
        eviction = new Eviction(new QueueRead.Excess(0, left, taken.reason(), taken.limit()), requested.untilMillis);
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
            List<SpilledRun> more = new ArrayList<>(runs);
            more.add(++index, writer.newRun());
            setRuns(more);
        }
        spillIndex.append(runs.get(index), entries, writer, chunkBytes);
        messages += entries.size();
        if (!Namespace.isOfTenant(name.name()) && memoryAccount.hasFormat(ReplayedFormat.FAIR_TENANTS)) {
            TenantSizes added = new TenantSizes();
            entries.forEach(
                    entry -> added.add(Namespace.tenantOf(entry.held().message().topic()), 1, entry.queueBytes()));
            runs.get(index).addTenants(added, 1);
            countTenants(added, 1);
        }
    }

    private void countTenants(TenantSizes sizes, int sign) {
        memoryAccount.tenants().addShared(name.name(), sizes, sign);
    }

    /** Returns whether this queue belongs to no tenant, and most of it on disk are messages of tenants. */
    public boolean servesTenants() {
        return runs.stream().mapToLong(run -> run.tenants().totalBytes()).sum() > queueBytes() / 2;
    }

    /** Returns the index of the run that starts with this part, or -1 if the part is stale. */
    public int indexOf(QueuePart part) {
        for (int i = 0; i < runs.size(); i++) {
            SpilledRun run = runs.get(i);
            if (run.id().equals(part.run()) && run.first() == part.from()) {
                return part.messages() <= run.messages() ? i : -1;
            }
        }
        return -1;
    }

    /** Removes a part from the front of a run, and returns its size for the queue's limit. */
    public long remove(int index, QueuePart part) {
        if (part.kept().stream().anyMatch(entry -> entry.parkedPacketId() == 0)) {
            runs.get(index).clearUnconfirmed();
        }
        SpilledRun run = runs.get(index);
        long bytes = spillIndex.removeFront(run, part.messages(), part.size(), part.next());
        messages -= part.messages();
        // The part may have messages from before the run counted any, so the ledger follows the run.
        countTenants(run.tenants(), -1);
        if (run.messages() == 0) {
            setRuns(runs.stream().filter(other -> other != run).toList());
        } else {
            run.addTenants(part.tenants(), -1);
            countTenants(run.tenants(), 1);
        }
        return bytes;
    }

    /** Makes the piece at the front of a run a run of its own, with the same index. Nothing is written. */
    public void split(int index, RunSurvey.Piece piece) {
        SpilledRun run = runs.get(index);
        if (piece.messages() < run.messages()) {
            countTenants(run.tenants(), -1);
            SpilledRun front = spillIndex.padded(run.splitOff(piece));
            countTenants(front.tenants(), 1);
            countTenants(run.tenants(), 1);
            List<SpilledRun> more = new ArrayList<>(runs);
            more.add(index, front);
            setRuns(more);
        }
    }

    /** Leaves the messages that a rule recalls in a run, until they are loaded or the run is compacted. */
    void addRecall(int index, RecallRule rule) {
        runs.get(index).addRecall(rule);
        memoryAccount.add(rule.bytes());
        spillIndex.expiring().add(this);
    }

    /** Removes a whole run unread. Its tracked messages get their outcomes later, with this reason. */
    public void removeRun(int index, String reason) {
        SpilledRun run = runs.get(index);
        messages -= run.messages();
        countTenants(run.tenants(), -1);
        setRuns(runs.stream().filter(other -> other != run).toList());
        if (run.isTracked()) {
            spillIndex.deleted().add(name, reason, run);
        } else {
            spillIndex.removeFront(run, run.messages(), run.size(), run.front());
        }
    }

    private void setRuns(List<SpilledRun> next) {
        memoryAccount.countSpilled(0, next.size() - runs.size());
        memoryAccount.add(recallBytes(next) - recallBytes(runs));
        runs = List.copyOf(next); // the smallest kind of list
    }

    private static long recallBytes(List<SpilledRun> runs) {
        long bytes = 0;
        for (SpilledRun run : runs) {
            bytes += run.recallBytes();
        }
        return bytes;
    }

    /** Passes the runs with tracked messages to the {@link DeletedRuns}. Call it just before {@link #close}. */
    void keepTrackedRuns(String reason) {
        runs.stream().filter(SpilledRun::isTracked).forEach(run -> {
            countTenants(run.tenants(), -1);
            spillIndex.deleted().add(name, reason, run);
        });
        setRuns(runs.stream().filter(run -> !run.isTracked()).toList());
    }

    /** Releases the runs and this object's memory. The caller takes over the tail. */
    void close() {
        runs.forEach(run -> countTenants(run.tenants(), -1));
        runs.forEach(run -> spillIndex.removeFront(run, run.messages(), run.size(), run.front()));
        messages = 0;
        setRuns(List.of());
        memoryAccount.countSpilled(-1, 0);
        if (retained != null) {
            retained.clear();
        }
        spillIndex.remove(this);
    }

    void write(QueueEncoder snapshot) {
        ListCodec.write(runs, (out, run) -> run.write(out), snapshot.out());
        snapshot.out().varLong(frontOrder);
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
        if (snapshot.isDormant()) {
            runs = List.copyOf(ListCodec.read(snapshot.in(), SpilledRun::read));
        } else {
            open();
            setRuns(ListCodec.read(snapshot.in(), spillIndex::readRun));
            runs.forEach(run -> countTenants(run.tenants(), 1));
        }
        runs.forEach(run -> messages += run.messages());
        frontOrder = snapshot.format() >= ReplayedFormat.BROADCAST_LOGS
                ? snapshot.in().varLong()
                : 0;
        int watchedTopics = ListCodec.count(snapshot.in());
        if (watchedTopics > 0) {
            retained().read(watchedTopics, snapshot.in());
        }
        return ListCodec.read(snapshot.in(), in -> Objects.requireNonNull(snapshot.entry()));
    }
}
