package io.covey.bucket.queue;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The deleted, purged or recalled runs that have tracked messages. They stay on disk until each has its outcome. */
public final class DeletedRuns {
    /** About as many messages as one plan reads, which is one page of events. */
    private static final int PLANNED_MESSAGES = 512;

    private static final int READS_MAX = 64;

    private record Deleted(QueueName queue, String reason, SpilledRun run) {
        long bytes() {
            return 2L * (MemoryAccount.RUN_BYTES + queue.name().length());
        }

        static void write(ByteWriter out, Deleted deleted) {
            deleted.queue.write(out);
            deleted.run.write(out.string(deleted.reason));
        }
    }

    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;

    /** A list has more than one run only if a recall has split it. */
    private final Map<RunId, List<Deleted>> runs = new LinkedHashMap<>();

    DeletedRuns(MemoryAccount memoryAccount, SpillIndex spillIndex) {
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
    }

    public boolean isEmpty() {
        return runs.isEmpty();
    }

    void add(QueueName queue, String reason, SpilledRun run) {
        Deleted deleted = new Deleted(queue, reason, run);
        runs.computeIfAbsent(run.id(), id -> new ArrayList<>(1)).add(deleted);
        memoryAccount.add(deleted.bytes());
    }

    private List<Deleted> all() {
        return runs.values().stream().flatMap(List::stream).toList();
    }

    public void forEach(BiConsumer<QueueName, SpilledRun> action) {
        all().forEach(deleted -> action.accept(deleted.queue, deleted.run));
    }

    public boolean needsReads() {
        return !isEmpty() && !memoryAccount.outcomes().isBacklogged();
    }

    /** Returns the reads for the next slice. */
    public List<QueueRead> plan() {
        List<QueueRead> reads = new ArrayList<>();
        long left = PLANNED_MESSAGES;
        for (Deleted deleted :
                runs.values().stream().flatMap(List::stream).limit(READS_MAX).toList()) {
            SpilledRun run = deleted.run;
            QueueRead.Excess slice = new QueueRead.Excess(left, 0, QueuePart.Reason.EVICTED, 0);
            reads.add(new QueueRead(
                    deleted.queue,
                    run.range(),
                    run.size(),
                    slice,
                    0,
                    false,
                    QueueLimits.BUCKET_DEFAULTS,
                    0,
                    TenantSizes.NONE,
                    true,
                    memoryAccount.hasFormat(ReplayedFormat.COMPLETE_OUTCOMES)));
            left -= run.messages();
            if (left <= 0) {
                break;
            }
        }
        return reads;
    }

    /** Records the outcomes of a part, unless it is stale. Returns false if none of these runs starts with it. */
    public boolean apply(QueuePart part) {
        List<Deleted> sameId = runs.get(part.run());
        if (sameId == null) {
            return false;
        }
        Deleted deleted = sameId.stream()
                .filter(each -> each.run.first() == part.from())
                .findFirst()
                .orElse(null);
        if (deleted != null
                && part.messages() <= deleted.run.messages()
                && part.kept().isEmpty()) {
            for (QueuePart.Drop drop : part.drops()) {
                drop.tracked()
                        .forEach(message -> memoryAccount.outcomes().record(deleted.queue, message, deleted.reason));
            }
            spillIndex.removeFront(deleted.run, part.messages(), part.size(), part.next());
            if (deleted.run.messages() == 0) {
                sameId.remove(deleted);
                runs.remove(part.run(), List.of());
                memoryAccount.add(-deleted.bytes());
            }
        }
        return deleted != null;
    }

    public void write(ByteWriter out) {
        ListCodec.write(all(), Deleted::write, out);
    }

    public void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            add(QueueName.read(in), in.string(), spillIndex.readRun(in));
        }
    }

    /** Groups the runs by the new partitions of their queues, for {@link #read}. */
    public FragmentSection<?> split(int count) {
        FragmentSection<Deleted> section = new FragmentSection<>((deleted, to) -> Deleted.write(to.out(), deleted));
        all().forEach(deleted -> section.add(deleted.queue.partition(count), deleted));
        return section;
    }
}
