package io.covey.cluster.replication;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.model.BucketLimits;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ClusterFormat;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.HeartbeatTime;
import io.covey.cluster.ReplicaDivergedException;
import io.covey.control.SteadyClock;
import io.covey.grid.GridMember;
import io.covey.local.BackupSnapshots;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.HaltSwitch;
import io.covey.local.ProcessClock;
import io.covey.local.QueueSpill;
import io.covey.protocol.pacing.LogThrottle;
import io.covey.storage.log.BucketJournal;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node state that partition threads need: incarnation, term, members and storage. Each member has one instance, in
 * its Hazelcast user context. The cluster thread writes these values and partition threads read them.
 */
public final class PartitionHost {
    public static final String CONTEXT_KEY = "covey.partition-host";

    /** The term function of a node without a lease, which may not change buckets. */
    public static final LongUnaryOperator NO_BUCKET_TERM = departure -> ApplyContext.NO_TERM;

    /** How often a missing bucket is logged. */
    private static final long MISSING_REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * A batch of this size is flushed immediately. Otherwise the log buffer would hold one copy of a large message per
     * partition.
     */
    private static final int LARGE_BATCH_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.PartitionHost");

    private volatile ClusterSettings.Buckets replication;
    private final BucketLimits limits;
    private final BucketMemoryTracker load;
    private final HaltSwitch haltSwitch;
    private final ClusterStorage storage;
    private final ClusterFormat format;
    private final int partitionCount;

    /** One per partition, confined to its thread. */
    private final List<LogThrottle> missingLogs;

    private final HeartbeatTime heartbeatTime = new HeartbeatTime(System::nanoTime);
    private final SteadyClock clock = new SteadyClock(this::agreedMillis, System::nanoTime);
    private volatile @Nullable GridMember member;
    private final ReplicaTransfers replicas;
    private final ChunkExchange chunkExchange = new ChunkExchange(this);
    private final QueueSpill spill;
    private final BackupSnapshots snapshots;
    private volatile boolean formed;
    private volatile long aheadMillis;
    private volatile long incarnation;
    private volatile LongUnaryOperator bucketTerm = NO_BUCKET_TERM;
    private volatile MemberSnapshot members = new MemberSnapshot(new long[0], 0, 0, List.of());
    private volatile @Nullable PartitionLocator locator;

    public PartitionHost(
            ClusterSettings settings,
            long incarnation,
            BucketMemoryTracker load,
            HaltSwitch haltSwitch,
            ClusterStorage storage) {
        this.load = load;
        this.replication = settings.buckets();
        this.storage = storage;
        this.format = new ClusterFormat(storage, settings.formatLimit());

        this.limits = settings.buckets().limits();
        PayloadPeers peers = new PayloadPeers(() -> member);
        this.haltSwitch = haltSwitch;
        this.incarnation = incarnation;
        this.partitionCount = settings.buckets().partitionCount();
        this.replicas = new ReplicaTransfers(
                this, peers, partitionCount, Runtime.getRuntime().maxMemory());
        this.missingLogs = Stream.generate(() -> new LogThrottle(MISSING_REPORT_NANOS))
                .limit(partitionCount)
                .toList();
        this.spill = new QueueSpill(
                storage.spill(), settings.buckets().partitionCount(), storage.journal(), load, chunkExchange);
        this.snapshots = new BackupSnapshots(
                chunkExchange, spill.store(), storage.journal().directory(), this::serves);
    }

    public static PartitionHost of(HazelcastInstance hazelcast) {
        Object host = hazelcast.getUserContext().get(CONTEXT_KEY);
        if (host instanceof PartitionHost partitionHost) {
            return partitionHost;
        }
        throw new IllegalStateException("this Hazelcast member was not started by a cluster node");
    }

    void locator(PartitionLocator known) {
        locator = known;
    }

    /** Returns the partition locator, or null while the member is starting. */
    public @Nullable PartitionLocator locator() {
        return locator;
    }

    /** Records that this member has joined the cluster, so that the cluster time is known. */
    public void joined(HazelcastInstance hazelcast) {
        member = GridMember.of(hazelcast);
    }

    /** Returns this member. It is cached after {@link #joined}, since each batch needs it several times. */
    private GridMember here(HazelcastInstance hazelcast) {
        GridMember known = member;
        return known == null ? GridMember.of(hazelcast) : known;
    }

    private long agreedMillis() {
        GridMember known = member;
        if (known == null) {
            return ProcessClock.time().millis();
        }
        // The member is read first, so that a merge cannot attribute the previous cluster's time to the new one.
        return heartbeatTime.correct(known.oldestMember(), known.clusterMillis()) + aheadMillis;
    }

    /** Returns the cluster clock. */
    public SteadyClock clock() {
        return clock;
    }

    /** Sets the offset of the cluster time from Hazelcast's time. Call only while the node is not serving. */
    public void setTimeAhead(long millis) {
        aheadMillis = millis;
    }

    /** Returns the offset of the cluster time from Hazelcast's time. */
    public long timeAhead() {
        return aheadMillis;
    }

    /** Sets the backup count of the cluster that this member has joined. Call it before the member holds a replica. */
    public void setReplication(ClusterSettings.Buckets joined) {
        replication = joined;
    }

    public int backupCount() {
        return replication.backupCount();
    }

    /** Returns the fewest replicas, including its own, with which an owner accepts a batch. */
    public int replicasForWrite() {
        return replication.replicasForWrite();
    }

    private int backupsRequired() {
        return replication.backupsRequired();
    }

    public BucketLimits limits() {
        return limits;
    }

    public ClusterStorage storage() {
        return storage;
    }

    public QueueSpill spill() {
        return spill;
    }

    public BackupSnapshots snapshots() {
        return snapshots;
    }

    private boolean serves(int partition) {
        PartitionLocator known = locator;
        return known != null
                && known.isServedHere(partition)
                && mayOwn(known.member().original());
    }

    public ChunkExchange chunkExchange() {
        return chunkExchange;
    }

    public long incarnation() {
        return incarnation;
    }

    /** Starts a new incarnation, which has no lease yet. */
    public void begin(long next) {
        bucketTerm = NO_BUCKET_TERM;
        incarnation = next;
    }

    /** @param ofNode see {@code ClusterNode.attach} */
    public void setBucketTerm(LongUnaryOperator ofNode) {
        bucketTerm = ofNode;
    }

    /**
     * Returns the term under which this member may change the buckets that it owns, or {@link ApplyContext#NO_TERM}
     * [lease required to serve]. When a member fails, Hazelcast transfers its partitions before {@link #setMembers} is
     * called, so this method also checks Hazelcast's current member list.
     */
    private long term(HazelcastInstance hazelcast) {
        MemberSnapshot known = members;
        long term = bucketTerm.applyAsLong(known.departure);
        return known.areAllIn(here(hazelcast)) ? term : ApplyContext.NO_TERM;
    }

    public boolean mayOwn(HazelcastInstance hazelcast) {
        return term(hazelcast) != ApplyContext.NO_TERM;
    }

    public ClusterFormat format() {
        return format;
    }

    public void setMembers(MemberSnapshot known) {
        members = known;
    }

    /**
     * The members at the last poll.
     *
     * @param incarnations the incarnations of their nodes, in ascending order
     * @param departure the number of the latest view in which a member departed, or 0
     * @param listVersion the version of Hazelcast's member list, read before the list
     * @param ids the UUIDs in Hazelcast's member list
     */
    @SuppressWarnings("ArrayRecordComponent") // it is read for each batch, and never changed
    public record MemberSnapshot(long[] incarnations, long departure, int listVersion, List<UUID> ids) {
        boolean contain(long incarnation) {
            return Arrays.binarySearch(incarnations, incarnation) >= 0;
        }

        private boolean areAllIn(GridMember here) {
            return here.memberListVersion() == listVersion || ids.stream().allMatch(here::isMember);
        }
    }

    /** Returns the context in which this member, as the owner, applies a batch now. */
    private ApplyContext applyContext(HazelcastInstance hazelcast, int partition, Bucket bucket, Batch batch) {
        MemberSnapshot present = members;
        ApplyContext context = new ApplyContext(
                incarnation,
                term(hazelcast),
                isWritable(hazelcast, partition),
                present::contain,
                clock.millis(),
                load.pressure(batch),
                load.observer(),
                null,
                load.limits(partition),
                load.delivery().budget(partition),
                format.version());
        return batch.isRead() ? context : spill.withSpill(context, partition, bucket, batch);
    }

    public ReplicaTransfers replicas() {
        return replicas;
    }

    public BucketMemoryTracker load() {
        return load;
    }

    /** Removes partitions from the {@link BucketMemoryTracker} that no longer have a replica here. */
    public void forgetGone(HazelcastInstance hazelcast) {
        for (int partition = 0; partition < partitionCount; partition++) {
            if (!isReplica(hazelcast, partition)) {
                load.removed(partition);
            }
        }
    }

    /** Applies a batch as the owner, on the partition thread. Halts the node if that fails partway. */
    BatchOutcome apply(HazelcastInstance hazelcast, int partition, Bucket bucket, EncodedBatch carried) {
        if (snapshots.isPaused(partition)) {
            return new BatchOutcome.Rejected(BatchRejection.BACKUP_PAUSE);
        }
        Batch batch = carried.batch();
        if (!storage.isWritable(partition, bucket) || spill.mustPostpone(partition, bucket, batch)) {
            return new BatchOutcome.Rejected(BatchRejection.DISK_UNWRITABLE);
        }
        try {
            ApplyContext context = applyContext(hazelcast, partition, bucket, batch);
            long startNanos = System.nanoTime();
            BatchOutcome outcome = bucket.apply(batch, context);
            if (!batch.isRead()) {
                storage.journal().addReplayCost(partition, System.nanoTime() - startNanos);
                load.applied(partition, bucket);
            }
            if (outcome instanceof BatchOutcome.Applied applied) {
                carried.at(applied.step().timeOf(batch));
            }
            return outcome;
        } catch (RuntimeException | Error defect) {
            // The bucket may have changed without a new version, so the replicas would diverge undetected.
            halt(partition, defect);
            throw defect;
        }
    }

    /**
     * Returns whether enough backups are assigned to current members for a batch, which goes to all of them
     * [durable before ack]. After a failure, they may have any index.
     */
    private boolean isWritable(HazelcastInstance hazelcast, int partition) {
        return assignedBackups(here(hazelcast), partition) + 1 >= replicasForWrite();
    }

    /** Returns whether every partition has an owner, and enough backups for a batch. */
    public boolean areAllWritable(HazelcastInstance hazelcast) {
        return IntStream.range(0, partitionCount)
                .allMatch(
                        partition -> here(hazelcast).replica(partition, 0) != null && isWritable(hazelcast, partition));
    }

    private int assignedBackups(GridMember here, int partition) {
        int assigned = 0;
        for (int index = backupCount(); index > 0; index--) {
            assigned += here.replica(partition, index) == null ? 0 : 1;
        }
        return assigned;
    }

    /**
     * Returns whether an entry processor reaches all assigned backups, and at least the required number. Hazelcast skips
     * unassigned backups, and may skip those after a gap, and still reports success.
     */
    public boolean replicasPresent(HazelcastInstance hazelcast, int partition) {
        return replicasPresent(here(hazelcast), partition, backupsRequired());
    }

    /** Like {@link #replicasPresent}, but needs as many backups as the members can hold. */
    boolean allReplicasPresent(HazelcastInstance hazelcast, int partition) {
        GridMember here = here(hazelcast);
        return replicasPresent(
                here, partition, Math.max(backupsRequired(), Math.min(backupCount(), here.dataMembers() - 1)));
    }

    private boolean replicasPresent(GridMember here, int partition, int countMin) {
        int assigned = assignedBackups(here, partition);
        return assigned >= countMin
                && IntStream.rangeClosed(1, assigned).allMatch(index -> here.replica(partition, index) != null);
    }

    /** Returns a number that changes with the members that hold a partition, but not when they trade their roles. */
    public long holdersStamp(HazelcastInstance hazelcast, int partition) {
        long stamp = 0;
        for (int index = backupCount(); index >= 0; index--) {
            Member holder = here(hazelcast).replica(partition, index);
            stamp += holder == null ? index + 1 : holder.getUuid().getLeastSignificantBits();
        }
        return stamp;
    }

    /**
     * Appends an applied batch to the journal. Returns whether the batch may be confirmed after {@link #flush}. Runs on
     * the partition thread.
     */
    boolean appendToLog(int partition, BucketHolder holder, Bucket bucket, ReplicationStep step, EncodedBatch batch) {
        format.adopt(step.format()); // marks the directory before it has a record that an older release cannot read
        BucketJournal journal = storage.journal();
        holder.writeReceived(journal, partition);
        EncodedBatch logged = journal.isEnabled() || holder.isLarge() ? batch.forLog() : batch;
        replicas.tails().add(partition, holder, logged, step);
        if (!journal.isEnabled()) {
            return true;
        }
        if (logged.isLarge()) {
            return journal.appendLargeBatch(partition, bucket, step, logged.spliced(null));
        }
        byte[] encoded = logged.encoded();
        return journal.appendBatch(partition, bucket, step, encoded, logged.length())
                && (logged.length() < LARGE_BATCH_BYTES || journal.flush());
    }

    /** Applies and logs batches that a replica has missed. Returns whether the log has taken them. Runs on the partition thread. */
    public boolean catchUp(int partition, BucketHolder holder, List<AppliedBatch> missed) {
        boolean holds = true;
        for (AppliedBatch next : missed) {
            holds &= BackupBatchOperation.holds(this, partition, holder, new EncodedBatch(next.batch()), next.step());
        }
        return missed.isEmpty() || (flush() && holds);
    }

    /**
     * Writes all appended batches with one system call. Returns whether they may be confirmed
     * [write-ahead logging].
     */
    boolean flush() {
        return storage.journal().flush();
    }

    /**
     * Returns whether this member is the owner or a backup of a partition. Hazelcast also assigns replica indexes
     * beyond the backup count, which hold no bucket.
     */
    public boolean isReplica(HazelcastInstance hazelcast, int partition) {
        int replica = here(hazelcast).localReplicaIndex(partition);
        return replica >= 0 && replica <= backupCount();
    }

    /**
     * Returns whether the owner may confirm a batch that it applied under this assignment: the node still holds its
     * lease, and the replicas are present and have not migrated [durable before ack, lease required to serve].
     */
    boolean isAssignmentCurrent(HazelcastInstance hazelcast, int partition, int assignmentVersion) {
        return mayOwn(hazelcast)
                && isWritable(hazelcast, partition)
                && assignmentVersion(hazelcast, partition) == assignmentVersion;
    }

    /** Returns the version of a partition's replica assignment, which grows with each change. */
    public int assignmentVersion(HazelcastInstance hazelcast, int partition) {
        return here(hazelcast).assignmentVersion(partition);
    }

    /** Handles a batch for an owned partition that has no bucket. */
    void missing(int partition, @Nullable BucketHolder holder) {
        if (holder != null && holder.isDiscarded()) {
            discarded(partition);
        } else if (formed) { // until then, buckets are still being created or recovered
            reportMissing(partition);
        }
    }

    /** Records that the cluster is formed, so that every partition should have a bucket. */
    public void markFormed() {
        formed = true;
    }

    public boolean isFormed() {
        return formed;
    }

    /** Logs, at most every 30 s, that an owned partition has no bucket. */
    private void reportMissing(int partition) {
        if (missingLogs.get(partition).tryAcquire(System.nanoTime())) {
            LOG.error(
                    "all replicas of a partition are offline: its sessions are unavailable until {};" + " partition={}",
                    storage.journal().isEnabled()
                            ? "a node with a replica on disk rejoins"
                            : "a replica rejoins after a split brain (storage.recovery=salvage on the oldest"
                                    + " node recreates it empty)",
                    partition);
        }
    }

    /**
     * Handles becoming the owner of a partition whose bucket this member discarded as a backup. A member with a disk
     * halts, and recovers everything that it confirmed when it restarts.
     */
    void discarded(int partition) {
        if (storage.journal().isEnabled()) {
            halt(
                    partition,
                    new ReplicaDivergedException(
                            "a failed backup replica was promoted to owner before it was repaired"));
        }
    }

    /** Returns whether this member discarded its bucket and would recover it from disk; see {@link #discarded}. */
    public boolean isRecoverableFromDisk(@Nullable BucketHolder holder) {
        return holder != null && holder.isDiscarded() && storage.journal().isEnabled();
    }

    private void halt(int partition, Throwable cause) {
        LOG.error("a bucket failed to apply a batch, halting the node; partition={}", partition, cause);
        haltSwitch.halt("bucket " + partition + " failed to apply a batch", cause);
    }
}
