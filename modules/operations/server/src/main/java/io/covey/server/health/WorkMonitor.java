package io.covey.server.health;

import io.covey.broker.Node;
import io.covey.cluster.DaemonThreads;
import io.covey.cluster.exclusion.ExclusionMonitor;
import io.covey.control.EventLoop;
import io.covey.exclusion.Degradation;
import io.covey.exclusion.ExclusionProtocol;
import io.covey.exclusion.RecurringFault;
import io.covey.exclusion.Symptom;
import io.covey.exclusion.Vitals;
import io.covey.exclusion.Vitals.Flag;
import io.covey.local.QueueSpill;
import io.covey.observability.BrokerMetrics;
import io.covey.server.backend.Backend;
import io.covey.server.backend.RunningNode;
import io.covey.storage.Durability;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.DiskActivity;
import io.covey.storage.disk.DiskActivity.Kind;
import io.covey.storage.log.DiskJournal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks twice a second that this node's threads and disk complete their work (ADR 0044). A thread that is late because
 * it computes is busy, not degraded. The getters are thread-safe.
 */
public final class WorkMonitor implements AutoCloseable {
    private static final long LATE_MILLIS = 250;
    private static final long UNRESPONSIVE_MILLIS = 1_000;

    /** A thread that keeps a task waiting for this long is stuck, even if it uses the CPU. */
    private static final long STUCK_MILLIS = 60_000;

    private static final long WRITE_MILLIS_MAX = 20;
    private static final long AWAITED_SYNC_MILLIS_MAX = 300;
    private static final long READ_MILLIS_MAX = 3_000;

    /** The limit for disk operations that no acknowledgement waits for. */
    private static final long BACKGROUND_MILLIS_MAX = 10_000;

    private static final double BLOCKED_SHARE = 0.01;
    private static final double STARVED_SHARE = 0.15;
    private static final double BUSY_SHARE = 0.5;
    private static final int BUSY_TICKS = 4;
    private static final int DISK_TICKS = 10;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.WorkMonitor");

    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(2, task -> DaemonThreads.create(task, "covey-work-monitor"));
    private final Backend backend;
    private final RunningNode running;
    private final BooleanSupplier excludesDegraded;
    private final @Nullable StorageSettings storage;
    private final List<ThreadProbe> loops = new ArrayList<>();
    private final List<ThreadProbe> partitionThreads = new ArrayList<>();
    private final Symptom stalled = Symptom.ofStall();
    private final RecurringFault diskStalls = new RecurringFault();
    private long tickNanos = System.nanoTime();
    private long cpuNanos;
    private final Deque<Long> slowestDiskMillis = new ArrayDeque<>();
    private int busyTicks;
    private volatile Vitals vitals = Vitals.STARTING;
    private volatile @Nullable Degradation persistentFault;
    private volatile long taskMillis;
    private volatile int recentDiskStalls;

    public WorkMonitor(
            Backend backend, RunningNode running, @Nullable StorageSettings storage, BooleanSupplier excludesDegraded) {
        this.backend = backend;
        this.running = running;
        this.storage = storage;
        this.excludesDegraded = excludesDegraded;
    }

    /** Starts measuring. Call it once the backend has started. */
    public void start(List<EventLoop> eventLoops, BrokerMetrics metrics) {
        IntStream.range(0, eventLoops.size()).forEach(shard -> loops.add(probe(eventLoops.get(shard), shard)));
        backend.partitionThreads().forEach(thread -> partitionThreads.add(new ThreadProbe(thread)));
        ResourceCheck resources = new ResourceCheck(
                backend,
                storage == null ? 0 : storage.reserveBytes(),
                awaitsSyncs() ? AWAITED_SYNC_MILLIS_MAX : UNRESPONSIVE_MILLIS);
        repeat(ExclusionProtocol.TICK_MILLIS, () -> tick(resources));
        ExclusionMonitor exclusion = backend.exclusion();
        BooleanSupplier isExcluded =
                () -> exclusion != null && exclusion.status().own() != null;
        if (exclusion != null) {
            exclusion.measureWith(() -> vitals);
            repeat(1_000, () -> resources.run(isExcluded.getAsBoolean()));
        }
        metrics.addExclusions(exclusion == null ? () -> 0 : exclusion::exclusions, isExcluded);
        metrics.addPending("task", () -> taskMillis);
        metrics.addPending("batch", this::batchMillis);
        for (Kind kind : Kind.values()) {
            metrics.addPending(kind.name().toLowerCase(Locale.ROOT), () -> diskMillis(kind));
        }
    }

    /** Returns whether a task or a batch has been waiting for a second. */
    public boolean isWorkWaiting() {
        return Math.max(taskMillis, batchMillis()) >= UNRESPONSIVE_MILLIS;
    }

    private ThreadProbe probe(EventLoop loop, int shard) {
        return new ThreadProbe(task -> loop.submit(() -> {
            task.run();
            Node node = running.node();
            if (node != null) {
                node.measureBatches(shard);
            }
        }));
    }

    private void repeat(long millis, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException | Error bug) {
                if (!threads.isShutdown()) {
                    LOG.error("internal error in a health check, continuing", bug);
                }
            }
        };
        var unused = threads.scheduleWithFixedDelay(guarded, 0, millis, TimeUnit.MILLISECONDS);
    }

    private void tick(ResourceCheck resources) {
        List<ThreadProbe.Sample> samples = new ArrayList<>();
        loops.forEach(loop -> samples.add(loop.sample()));
        boolean areLoopsResponsive = samples.stream().allMatch(each -> each.waitMillis() < UNRESPONSIVE_MILLIS);
        partitionThreads.forEach(thread -> samples.add(thread.sample()));
        taskMillis =
                samples.stream().mapToLong(ThreadProbe.Sample::waitMillis).max().orElse(0);
        Degradation fault = Stream.concat(
                        Stream.of(diskFault(), resources.testResult()),
                        samples.stream().map(this::threadFault))
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
        stalled.sample(fault != null);
        recentDiskStalls =
                diskStalls.sample(fault == Degradation.DISK_STALLED, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        if (fault != null || !stalled.isPersistent()) {
            persistentFault = stalled.isPersistent() ? fault : null;
        }
        boolean busy = sampleBusy(samples, resources.processCpuNanos());
        Set<Flag> flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> !switch (flag) {
            case BUS_READY -> areLoopsResponsive;
            case BUSY -> busy;
            case SATURATED -> resources.isSaturated();
            case DISABLED -> !excludesDegraded.getAsBoolean();
            case VOTER, QUORUM_ONLY, LACKS_DATA, FORMED -> false; // the cluster adds these
        });
        vitals = new Vitals(
                fault, flags, sampleSlowestDiskMillis(), resources.storedBytes(), resources.freeBytes(), new BitSet());
    }

    private long sampleSlowestDiskMillis() {
        DiskJournal journal = backend.journal();
        if (slowestDiskMillis.size() == DISK_TICKS) {
            slowestDiskMillis.remove();
        }
        slowestDiskMillis.add(journal == null ? 0 : journal.disk().activity().takeSlowestMillis());
        return Collections.max(slowestDiskMillis);
    }

    private boolean sampleBusy(List<ThreadProbe.Sample> samples, long processCpuNanos) {
        long now = System.nanoTime();
        boolean busy = processCpuNanos - cpuNanos
                        >= BUSY_SHARE * Runtime.getRuntime().availableProcessors() * (now - tickNanos)
                || samples.stream().anyMatch(each -> each.cpuShare() >= BUSY_SHARE);
        tickNanos = now;
        cpuNanos = processCpuNanos;
        busyTicks = busy ? BUSY_TICKS : Math.max(0, busyTicks - 1);
        return busyTicks > 0;
    }

    private boolean awaitsSyncs() {
        return storage != null && storage.durability() == Durability.FSYNC;
    }

    private @Nullable Degradation diskFault() {
        DiskJournal journal = backend.journal();
        QueueSpill spill = backend.spill();
        if (journal == null || spill == null) {
            return null;
        }
        DiskActivity disk = journal.disk().activity();
        if (Arrays.stream(Kind.values()).anyMatch(kind -> disk.overdueMillis(kind) > BACKGROUND_MILLIS_MAX)
                || disk.overdueMillis(Kind.READ) > READ_MILLIS_MAX
                || (awaitsSyncs() && disk.overdueMillis(Kind.SYNC) > AWAITED_SYNC_MILLIS_MAX)) {
            return Degradation.DISK_STALLED;
        }
        return journal.isFull() || spill.isVolumeFull() ? Degradation.DISK_FULL : null;
    }

    private @Nullable Degradation threadFault(ThreadProbe.Sample thread) {
        if (thread.waitMillis() < LATE_MILLIS || thread.cpuShare() >= STARVED_SHARE) {
            return thread.waitMillis() > STUCK_MILLIS ? Degradation.THREAD_BLOCKED : null;
        }
        if (diskMillis(Kind.WRITE) > 0) {
            return overdueMillis(Kind.WRITE) > WRITE_MILLIS_MAX ? Degradation.DISK_STALLED : null;
        }
        return thread.cpuShare() < BLOCKED_SHARE ? Degradation.THREAD_BLOCKED : Degradation.CPU_STARVED;
    }

    /** Returns why this node's own work has not completed for several seconds, or null. */
    @Nullable
    Degradation persistentFault() {
        return persistentFault;
    }

    /** Returns how often the disk has stalled in the last minute, or 0 if that is rare. */
    int recentDiskStalls() {
        return recentDiskStalls;
    }

    /** Returns the longest wait of a task for an event loop or a partition thread. */
    long taskMillis() {
        return taskMillis;
    }

    long batchMillis() {
        Node node = running.node();
        return node == null ? 0 : node.oldestBatchMillis();
    }

    long overdueMillis(Kind kind) {
        DiskJournal journal = backend.journal();
        return journal == null ? 0 : journal.disk().activity().overdueMillis(kind);
    }

    long diskMillis(Kind kind) {
        DiskJournal journal = backend.journal();
        return journal == null ? 0 : journal.disk().activity().oldestMillis(kind);
    }

    /** Stops measuring all but the disk. Call it before the event loops close, which would look like a stall. */
    @Override
    public void close() {
        threads.shutdownNow();
        ExclusionMonitor exclusion = backend.exclusion();
        if (exclusion != null) {
            exclusion.measureWith(() ->
                    new Vitals(diskFault(), Set.of(), diskMillis(Kind.WRITE), vitals.storedBytes(), 0, new BitSet()));
        }
    }
}
