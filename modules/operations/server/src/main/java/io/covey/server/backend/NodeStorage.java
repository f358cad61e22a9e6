package io.covey.server.backend;

import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.slot.KeyHash;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.PeriodicTask;
import io.covey.config.ClusterKeys;
import io.covey.config.StorageKeys;
import io.covey.control.ClockHistory;
import io.covey.local.ProcessClock;
import io.covey.local.QueueSpill;
import io.covey.local.SpillSettings;
import io.covey.local.SpillStatistics;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.SpillUsage;
import io.covey.observability.StorageMetrics;
import io.covey.server.settings.ClusterReader;
import io.covey.server.settings.LimitReader;
import io.covey.server.settings.ServerSettings;
import io.covey.storage.Durability;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageException;
import io.covey.storage.StorageSettings;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.DeferredDecoding;
import io.covey.storage.recovery.StorageDirectory;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's data directory and journal. Opened before the cluster and the listeners start, so that an unusable
 * directory fails the startup early.
 */
public final class NodeStorage implements StorageEvents, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.NodeStorage");

    /** The exit status after a disk failure. Other fatal errors use the same value. */
    private static final int DISK_FAILED = 70;

    /** While a disk is full, the loaded messages of each node may take this fraction of {@code storage.reserve}. */
    private static final int FULL_LOAD_DIVISOR = 32;

    private static final long QUARANTINE_POLL_MILLIS = 5_000;

    private final ServerSettings settings;
    private final StorageMetrics metrics;
    private final StorageDirectory directory;
    private List<RecoveredReplica> replicas;
    private final DiskJournal journal;
    private final StorageSettings storage;
    private final Consumer<String> startStep;
    private final SyncTimes syncTimes = new SyncTimes(System.nanoTime());

    /** Lists the quarantine on its own thread, because health checks must respond while the disk hangs. */
    private final PeriodicTask quarantineWatch;

    private volatile List<Path> quarantined;
    private Consumer<Boolean> onFull = now -> {};
    private boolean full;
    private boolean queuesFull;
    private volatile boolean renewing;
    private volatile ClockHistory clockHistory = ClockHistory.EMPTY;

    private NodeStorage(
            ServerSettings settings, StorageSettings storage, BrokerMetrics metrics, Consumer<String> startStep) {
        this.startStep = startStep;
        this.settings = settings;
        this.storage = storage;
        this.metrics = new StorageMetrics(metrics);
        Path path = Path.of(settings.configuration().get(StorageKeys.DIRECTORY));
        String cluster = settings.cluster() == null ? "" : settings.cluster().clusterName();
        directory = StorageDirectory.open(path, settings.nodeName(), cluster, settings.partitions());
        try {
            if (LimitReader.spills(settings.configuration())) {
                directory.loadQueueLibrary();
            }
            DeferredDecoding deferred =
                    settings.cluster() == null ? DeferredDecoding.none() : DeferredDecoding.ofLargeReplicas();
            replicas = directory.recover(settings.buckets(), deferred, this);
            checkFormatLimit();
            if (salvages(settings)) {
                directory.prepareSalvage();
            }
            initializeClock();
            startStep.accept("syncing the recovered data to disk");
            journal = directory.begin(storage, this);
        } catch (StorageException refused) {
            directory.close();
            throw refused;
        }

        quarantined = directory.quarantined();
        for (Path kept : quarantined) {
            LOG.warn("data is in quarantine; path={}. Recover or delete it (docs/reference/troubleshooting.md)", kept);
        }
        logContents(path);
        this.metrics.watch(journal::statistics);
        this.metrics.watchScrub(journal::scrubStatus);
        if (settings.cluster() != null && settings.cluster().buckets().backupCount() > 0) {
            journal.chunks().markReplicated();
        }
        this.metrics.recovered(
                replicas.stream().filter(RecoveredReplica::isIntact).count(),
                replicas.stream().filter(copy -> copy.damage() != null).count(),
                replicas.stream().filter(copy -> !copy.isPresent()).count());
        this.metrics.watchQuarantine(() -> quarantined.size());
        quarantineWatch = new PeriodicTask(
                "covey-quarantine", QUARANTINE_POLL_MILLIS, () -> quarantined = directory.quarantined());
        quarantineWatch.start();
    }

    /** Returns the data that was set aside for the operator, as of a few seconds ago. Thread-safe; does not block. */
    public List<Path> quarantined() {
        return quarantined;
    }

    /** Returns the typical duration of fsync if every acknowledgement waits for it, and otherwise 0. Thread-safe. */
    public long awaitedSyncMillis() {
        return storage.durability() == Durability.FSYNC ? syncTimes.medianMillis() : 0;
    }

    /**
     * Logs a summary of the recovered data, so that an operator notices a wrong path or a missing volume, which would
     * look like data loss.
     */
    private void logContents(Path path) {
        BucketStatistics held = BucketStatistics.NONE;
        for (RecoveredReplica copy : replicas) {
            Bucket bucket = copy.isEncoded() ? null : copy.bucket();
            held = bucket == null ? held : held.plus(bucket.statistics());
        }
        long encoded = replicas.stream().filter(RecoveredReplica::isEncoded).count();
        if (encoded > 0) {
            LOG.info(
                    "data directory found, large replicas are decoded when the cluster needs them; path={} replicas={}"
                            + " bytes={}",
                    path.toAbsolutePath().normalize(),
                    replicas.stream().filter(RecoveredReplica::isPresent).count(),
                    replicas.stream().mapToLong(RecoveredReplica::bytes).sum());
            return;
        }
        LOG.info(
                "data directory {}; path={} sessions={} queuedMessages={} retainedMessages={}",
                directory.isNew() ? "created" : "found",
                path.toAbsolutePath().normalize(),
                held.sessions().all(),
                held.queues().messages(),
                held.retained().messages());
    }

    private void checkFormatLimit() {
        int limit = ClusterReader.formatLimit(settings.configuration());
        if (limit < directory.format()) {
            throw new StorageException(ClusterKeys.FORMAT_VERSION + ": '" + limit + "' (from "
                    + settings.configuration().source(ClusterKeys.FORMAT_VERSION)
                    + ") is not allowed, because the data already has format version " + directory.format()
                    + "; expected auto or " + directory.format()
                    + ". The version cannot be lowered (docs/guides/operate/upgrading.md)");
        }
    }

    /** Raises the format version of a standalone node, and returns the version to write. */
    int raiseFormat(int limit) {
        int before = directory.format();
        try {
            directory.recordFormat(limit);
        } catch (StorageException failure) { // a node must start on a full disk, so that it can be emptied
            LOG.warn("cannot raise the format version until the next start; reason={}", failure.getMessage());
        }
        if (directory.format() > before && !directory.isNew()) {
            LOG.info("format version raised; from={} to={}", before, directory.format());
        }
        return directory.format();
    }

    /** Initializes the process clock from the recovered data, before any component uses it. */
    private void initializeClock() {
        long storedMillis =
                replicas.stream().mapToLong(RecoveredReplica::timeMillis).max().orElse(0);
        long startMillis =
                ClockSkewMonitor.startMillis(System.currentTimeMillis(), directory.clockAhead(), storedMillis);
        OptionalLong bootMillis = directory.bootMillis();
        if (bootMillis.isPresent() && storedMillis > 0) {
            startMillis = ClockSkewMonitor.checkAgainstUptime(
                    startMillis, bootMillis.getAsLong() + uptimeMillis(), storedMillis);
        }
        ProcessClock.time().set(startMillis);
        // A member of a cluster has the events of other nodes too, and their time continued while it was down.
        if (settings.cluster() == null && storedMillis > 0) {
            clockHistory = ClockHistory.decode(directory.clockHistory()).with(storedMillis, directory.clockAhead());
        }
        ProcessClock.setHistory(clockHistory);
    }

    /** Returns the monotonic clock, which on Linux counts from the boot, also in a container. */
    private static long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Persists how the system clock and the monotonic clock relate to the cluster clock, if that has changed significantly. */
    void recordClockAhead(long millis, long clusterMillis) {
        long bootMillis = clusterMillis - uptimeMillis();
        try {
            if (Math.abs(millis - directory.clockAhead()) >= ClockSkewMonitor.SKEW_THRESHOLD_MILLIS) {
                directory.recordClockAhead(millis, clockHistory.encode());
            }
            if (Math.abs(bootMillis - directory.bootMillis().orElse(0)) >= ClockSkewMonitor.SKEW_THRESHOLD_MILLIS) {
                directory.recordBootMillis(bootMillis);
            }
        } catch (StorageException notNow) {
            LOG.debug("cannot persist the clock offset; will retry", notNow);
        }
    }

    /** Returns the random id of the stored data. A standalone node generates and persists it on first use. */
    synchronized String dataId() {
        if (settings.cluster() == null && directory.formation().isEmpty()) {
            directory.recordFormation(UUID.randomUUID().toString());
        }
        return directory.formation();
    }

    /**
     * Opens the configured directory. Returns null if buckets are kept in memory only.
     *
     * @param startStep receives a description of the current startup step, on any thread
     */
    static @Nullable NodeStorage open(ServerSettings settings, BrokerMetrics metrics, Consumer<String> startStep) {
        KeyHash.setKey(new SecureRandom().nextLong()); // before the first bucket exists

        StorageSettings storage = settings.storage();
        return storage == null ? null : new NodeStorage(settings, storage, metrics, startStep);
    }

    DiskJournal journal() {
        return journal;
    }

    /**
     * Returns the recovered buckets of a standalone node. There is no other replica, so a corrupt bucket fails the
     * startup unless {@code storage.recovery=salvage} is set.
     */
    List<Bucket> buckets() {
        List<Bucket> buckets = new ArrayList<>();
        for (RecoveredReplica copy : replicas) {
            Bucket bucket = copy.bucket();
            if (copy.damage() != null && !salvages(settings)) {
                close();
                throw new StorageException("storage.directory: partition " + copy.partition() + " is damaged: "
                        + copy.damage() + (directory.faults().isEmpty() ? "" : " (" + directory.faults() + ")")
                        + "; restore the files from a backup, or start once with storage.recovery=salvage to"
                        + " continue with the intact data");
            }
            if (copy.damage() != null) {
                LOG.error(
                        "using a corrupt partition because storage.recovery=salvage; partition={} damage={}",
                        copy.partition(),
                        copy.damage());
            }
            if (bucket != null) {
                checkQueueFiles(copy.partition(), bucket);
            }
            if (copy.isIntact() && bucket != null) {
                journal.adopt(copy);
            }
            Bucket recovered = bucket == null ? new Bucket(settings.buckets()) : bucket;
            buckets.add(
                    copy.damage() == null
                            ? recovered
                            : recovered.copyAfterLoss(ProcessClock.time().millis()));
        }
        return buckets;
    }

    private void checkQueueFiles(int partition, Bucket bucket) {
        ChunkRanges absent =
                journal.chunks().of(partition).absent(bucket.spilled().referenced());
        if (!absent.isEmpty() && !salvages(settings)) {
            close();
            throw new StorageException("storage.directory: partition " + partition + " is damaged: " + absent.messages()
                    + " queued messages are missing from queues/p" + partition + "; restore the files from a backup, or"
                    + " start with storage.recovery=salvage to drop these messages");
        }
    }

    /**
     * Returns the storage of a clustered node. The cluster decides how to handle corrupt buckets, because other nodes
     * may have intact replicas. Call it once.
     */
    ClusterStorage clusterStorage() {
        List<RecoveredReplica> recovered = replicas;
        replicas = List.of(); // the cluster replaces these buckets, and then they must be garbage
        return new ClusterStorage(
                directory,
                journal,
                recovered,
                storage.durability(),
                recoveryMembers(settings),
                salvages(settings),
                spillSettings());
    }

    /** Returns the storage of a clustered node that writes nothing to disk. */
    static ClusterStorage inMemory(ServerSettings settings) {
        return ClusterStorage.inMemory(recoveryMembers(settings), salvages(settings));
    }

    private static int recoveryMembers(ServerSettings settings) {
        return settings.configuration().get(ClusterKeys.RECOVERY_MEMBERS);
    }

    private static boolean salvages(ServerSettings settings) {
        return settings.configuration().get(StorageKeys.RECOVERY).equals("salvage");
    }

    /** Returns whether no node had used the directory before. */
    boolean isNew() {
        return directory.isNew();
    }

    /** Returns the settings for queues on disk, and warns if this platform cannot have any. */
    SpillSettings spillSettings() {
        SpillSettings spill = LimitReader.spill(settings.configuration());
        if (!spill.enabled() && StorageKeys.spills(settings.configuration())) {
            LOG.warn(
                    "queues stay in memory, because RocksDB is not included for this platform; os={} arch={}. Set"
                            + " storage.spill=false to accept that",
                    System.getProperty("os.name"),
                    System.getProperty("os.arch"));
        }
        return spill;
    }

    /** Connects the queues on disk to the metrics and the disk-full state, and logs their effective limit. */
    void watch(QueueSpill spill) {
        spill.onFull(this::queuesFull);
        metrics.watchSpill(() -> usage(spill), spill::failedReads);
        if (LimitReader.spills(settings.configuration())) {
            LOG.info(
                    "long queues move to disk; storage.max-size={}",
                    spill.statistics().bytesMax());
        }
    }

    /** Returns the usage of the queues on disk; {@code spill} is null while the node is starting. */
    public static SpillUsage usage(@Nullable QueueSpill spill) {
        if (spill == null) {
            return SpillUsage.NONE;
        }
        SpillStatistics now = spill.statistics();
        return new SpillUsage(
                now.ownedMessages(),
                now.bytes(),
                now.bytesMax(),
                now.warningBytes(),
                now.fileBytes(),
                now.secondsUntilFull(),
                now.largest(),
                now.forecasts(),
                new SpillUsage.Copy(
                        now.missingMessages(),
                        now.incompletePartitions(),
                        now.stalledPartitions(),
                        spill.copiedBytes()));
    }

    /**
     * Returns how many bytes the disks allow to be loaded but unacknowledged.
     *
     * @param anyFull whether any node's disk is full; it may hold the backups of this node's partitions
     */
    public static long loadBytesMax(ServerSettings settings, @Nullable QueueSpill spill, boolean anyFull) {
        StorageSettings storage = settings.storage();
        if (storage == null || spill == null || storage.reserveBytes() == 0) {
            return Long.MAX_VALUE;
        }
        long local = spill.store().loadBytesMax();
        return anyFull ? Math.min(local, 1 + storage.reserveBytes() / FULL_LOAD_DIVISOR) : local;
    }

    /** Registers the metric that shows whether startup is still waiting for buckets. */
    void watchRecovery(BooleanSupplier waits) {
        metrics.watchRecovery(waits);
    }

    /** Registers the metric for the number of partitions whose bucket is lost. */
    void watchLost(IntSupplier partitions) {
        metrics.watchLost(partitions);
    }

    /** Registers the listener for the disk-full state. It is called immediately, and again on every change. */
    synchronized void listenForFull(Consumer<Boolean> listener) {
        onFull = listener;
        listener.accept(full || queuesFull);
    }

    @Override
    public synchronized void full(boolean now) {
        full = now;
        publishFull();
    }

    private synchronized void queuesFull(boolean now) {
        if (now != queuesFull) {
            queuesFull = now;
            publishFull();
        }
    }

    private void publishFull() {
        metrics.full(full || queuesFull);
        onFull.accept(full || queuesFull);
    }

    @Override
    public void recovering(long readBytes, long allBytes) {
        startStep.accept("reading the data directory: " + (readBytes >> 20) + " of " + (allBytes >> 20) + " MiB");
    }

    @Override
    public void written(int bytes, long nanos) {
        metrics.written(bytes, nanos);
    }

    @Override
    public void synced(long nanos) {
        metrics.synced(nanos);
        syncTimes.record(nanos, System.nanoTime());
    }

    @Override
    public void snapshotWritten(long bytes, long nanos) {
        metrics.snapshotWritten(bytes, nanos);
    }

    @Override
    public void failed(String what) {
        metrics.failed(what);
    }

    @Override
    public void syncRecovering(boolean now) {
        renewing = now;
        metrics.syncRecovering(now);
    }

    /** Returns why this node currently acknowledges nothing, or the empty string. Thread-safe. */
    String problem() {
        return renewing ? "fsync failed: nothing is acknowledged until all buckets are rewritten" : "";
    }

    @Override
    public void unusable(String why) {
        LOG.error("the disk is unusable, halting the node; reason={}", why);
        Runtime.getRuntime().halt(DISK_FAILED);
    }

    @Override
    public void close() {
        quarantineWatch.stop();
        quarantineWatch.soon(); // ends its thread now
        journal.close();
    }
}
