package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Batch;
import io.covey.bucket.BatchOutcome;
import io.covey.bucket.BatchRejection;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketLimits;
import io.covey.bucket.ReplicationStep;
import io.covey.control.SteadyClock;
import io.covey.grid.GridMember;
import io.covey.local.BucketLoad;
import io.covey.local.HaltSwitch;
import io.covey.local.ProcessClock;
import io.covey.storage.BucketJournal;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a member's partition threads about the node around them: its incarnation, its right to change buckets, the members, the disk. Each member has one, in its
 * user context. The cluster's thread writes these values and partitions' threads read them.
 */
final class PartitionHost {
    static final String CONTEXT_KEY = "covey.partition-host";

    /** The right of a member whose node holds no lease: none. */
    static final LongUnaryOperator NO_BUCKET_TERM = departure -> ApplyContext.NO_TERM;

    /** How often the log reports a missing bucket. */
    private static final long MISSING_REPORT_MILLIS = 30_000;

    /** A batch of this size is written at once. Otherwise the log's buffer would hold a large message once for each partition that gets the message. */
    private static final int LARGE_BATCH_BYTES = 16 << 10;

    /** Twelve buckets may move concurrently, in about five copies each. So each may contain this fraction of the heap in large payloads. */
    private static final int HEAP_PER_INLINE_PAYLOAD_BYTE = 128;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionHost.class);

    private final int backupCount;
    private final int backupsRequired;
    private final BucketLimits limits;
    private final BucketLoad load;
    private final HaltSwitch haltSwitch;
    private final ClusterStorage storage;
    private final AtomicLongArray missingReportedAt;
    private final SteadyClock clock = new SteadyClock(this::agreedMillis, System::nanoTime);
    private volatile @Nullable GridMember member;
    private final BucketTransfer transfer;
    private volatile long aheadMillis;
    private volatile long incarnation;
    private volatile LongUnaryOperator bucketTerm = NO_BUCKET_TERM;
    private volatile Members members = new Members(new long[0], 0, 0, List.of());
    private volatile @Nullable PartitionLocator places;

    PartitionHost(
            ClusterSettings settings,
            long incarnation,
            BucketLoad load,
            HaltSwitch haltSwitch,
            ClusterStorage storage) {
        this.load = load;
        this.backupCount = settings.buckets().backupCount();
        this.storage = storage;
        this.backupsRequired = settings.buckets().backupsRequired();
        this.limits = settings.buckets().limits();
        this.transfer = new BucketTransfer(
                limits,
                Runtime.getRuntime().maxMemory() / HEAP_PER_INLINE_PAYLOAD_BYTE,
                new PayloadPeers(() -> member));
        this.haltSwitch = haltSwitch;
        this.incarnation = incarnation;
        this.missingReportedAt = new AtomicLongArray(settings.buckets().partitionCount());
    }

    static PartitionHost of(HazelcastInstance hazelcast) {
        Object host = hazelcast.getUserContext().get(CONTEXT_KEY);
        if (host instanceof PartitionHost partitionHost) {
            return partitionHost;
        }
        throw new IllegalStateException("this Hazelcast member was not started by a cluster node");
    }

    void places(PartitionLocator known) {
        places = known;
    }

    /** Where the buckets are; null until this member knows it. */
    @Nullable
    PartitionLocator places() {
        return places;
    }

    /** This member has joined the cluster, and knows its time. */
    void joined(HazelcastInstance hazelcast) {
        member = GridMember.of(hazelcast);
    }

    /** This member; a field after {@link #joined}, since each batch needs it several times. */
    private GridMember here(HazelcastInstance hazelcast) {
        GridMember known = member;
        return known == null ? GridMember.of(hazelcast) : known;
    }

    private long agreedMillis() {
        GridMember known = member;
        return known == null ? ProcessClock.time().millis() : known.clusterMillis() + aheadMillis;
    }

    /** The cluster's time. */
    SteadyClock clock() {
        return clock;
    }

    /** Sets how far the cluster's time is ahead of Hazelcast's. To be called while the node does not serve. */
    void setTimeAhead(long millis) {
        aheadMillis = millis;
    }

    /** How far the cluster's time is ahead of Hazelcast's. */
    long timeAhead() {
        return aheadMillis;
    }

    /** The configured number of backups. */
    int backupCount() {
        return backupCount;
    }

    BucketLimits limits() {
        return limits;
    }

    ClusterStorage storage() {
        return storage;
    }

    long incarnation() {
        return incarnation;
    }

    /** Another incarnation begins; it has no lease yet. */
    void begin(long next) {
        bucketTerm = NO_BUCKET_TERM;
        incarnation = next;
    }

    /** @param ofNode see {@link ClusterNode#attach} */
    void setBucketTerm(LongUnaryOperator ofNode) {
        bucketTerm = ofNode;
    }

    /**
     * The term under which this member may change the buckets that it owns; {@link ApplyContext#NO_TERM} while it may not [serves while it belongs]. When a member ends,
     * Hazelcast makes this one the owner of its partitions before {@link #setMembers} is called. So this method also compares with Hazelcast's present list.
     */
    private long term(HazelcastInstance hazelcast) {
        Members known = members;
        long term = bucketTerm.applyAsLong(known.departure);
        return known.areAllIn(here(hazelcast)) ? term : ApplyContext.NO_TERM;
    }

    boolean mayOwn(HazelcastInstance hazelcast) {
        return term(hazelcast) != ApplyContext.NO_TERM;
    }

    void setMembers(Members known) {
        members = known;
    }

    /**
     * The members at the last look.
     *
     * @param incarnations of their nodes, ascending
     * @param departure the number of the view with the newest departure; 0 before the first
     * @param listVersion the version of Hazelcast's list, read before the list
     * @param ids the members in Hazelcast's list
     */
    @SuppressWarnings("ArrayRecordComponent") // it is read for each batch, and never changed
    record Members(long[] incarnations, long departure, int listVersion, List<UUID> ids) {
        boolean contain(long incarnation) {
            return Arrays.binarySearch(incarnations, incarnation) >= 0;
        }

        private boolean areAllIn(GridMember here) {
            return here.memberListVersion() == listVersion || ids.stream().allMatch(here::isMember);
        }
    }

    /** The circumstances under which this member, as the owner, applies a batch at this moment. */
    private ApplyContext standing(HazelcastInstance hazelcast, int partition, Batch batch) {
        Members present = members;
        return new ApplyContext(
                incarnation,
                term(hazelcast),
                replicasPresent(hazelcast, partition),
                present::contain,
                clock.millis(),
                load.room(partition, batch),
                load.watch());
    }

    /** Returns the codec for whole buckets. */
    BucketTransfer transfer() {
        return transfer;
    }

    BucketLoad load() {
        return load;
    }

    /** Takes partitions that have no replica here any more off the {@link BucketLoad}. */
    void forgetGone(HazelcastInstance hazelcast) {
        for (int partition = 0; partition < missingReportedAt.length(); partition++) {
            if (!isReplica(hazelcast, partition)) {
                load.gone(partition);
            }
        }
    }

    /** Applies a batch as the partition's owner, on the partition's thread. Halts the node where that fails half-way. */
    BatchOutcome apply(HazelcastInstance hazelcast, int partition, Bucket bucket, EncodedBatch carried) {
        Batch batch = carried.batch();
        if (!storage.isWritable(partition, bucket)) {
            return new BatchOutcome.Refused(BatchRejection.DISK_UNWRITABLE);
        }
        try {
            BatchOutcome outcome = bucket.apply(batch, standing(hazelcast, partition, batch));
            load.applied(partition, bucket);
            if (outcome instanceof BatchOutcome.Applied applied) {
                carried.at(applied.step().timeOf(batch));
            }
            return outcome;
        } catch (RuntimeException | Error defect) {
            // The bucket may have changed without a new version, so nobody would notice that the replicas differ.
            halt(partition, defect);
            throw defect;
        }
    }

    /** Whether as many backups as required are assigned to present members. Hazelcast skips unassigned backups and reports success. */
    boolean replicasPresent(HazelcastInstance hazelcast, int partition) {
        return replicasPresent(hazelcast, partition, backupsRequired);
    }

    /** Whether as many backups as configured are assigned to present members. */
    boolean allReplicasPresent(HazelcastInstance hazelcast, int partition) {
        return replicasPresent(hazelcast, partition, backupCount);
    }

    /** The same for every partition. */
    boolean areAllReplicasPresent(HazelcastInstance hazelcast) {
        for (int partition = 0; partition < missingReportedAt.length(); partition++) {
            if (!allReplicasPresent(hazelcast, partition)) {
                return false;
            }
        }
        return true;
    }

    private boolean replicasPresent(HazelcastInstance hazelcast, int partition, int count) {
        GridMember here = here(hazelcast);
        for (int index = 1; index <= count; index++) {
            if (here.replica(partition, index) == null) {
                return false;
            }
        }
        return true;
    }

    /** Adds a batch that a replica here has applied to the journal. Returns whether the batch may be confirmed after {@link #flush}. On the partition's thread. */
    boolean note(int partition, Bucket bucket, ReplicationStep step, EncodedBatch batch) {
        BucketJournal journal = storage.journal();
        if (!journal.isEnabled()) {
            return true;
        }
        EncodedBatch logged = batch.forLog();
        if (logged.isLarge()) {
            return journal.appendLargeBatch(partition, bucket, step, logged.spliced(null));
        }
        byte[] encoded = logged.encoded();
        return journal.appendBatch(partition, bucket, step, encoded, logged.length())
                && (logged.length() < LARGE_BATCH_BYTES || journal.flush());
    }

    /** Writes all noted batches with one system call. Returns whether they may be confirmed [written before it is answered]. */
    boolean flush() {
        return storage.journal().flush();
    }

    /** Whether this member is owner or backup of a partition. Hazelcast assigns further replicas, beyond the backup count; these hold no bucket. */
    boolean isReplica(HazelcastInstance hazelcast, int partition) {
        int replica = here(hazelcast).replicaHere(partition);
        return replica >= 0 && replica <= backupCount;
    }

    /**
     * Whether the owner may confirm a batch that it has applied under this assignment: the node still holds its lease, and the replicas are still at the same
     * members, all of them present [acknowledged means kept, serves while it belongs].
     */
    boolean stillStands(HazelcastInstance hazelcast, int partition, int assignmentVersion) {
        return mayOwn(hazelcast)
                && replicasPresent(hazelcast, partition)
                && assignmentVersion(hazelcast, partition) == assignmentVersion;
    }

    /** The version of a partition's assignment to members. It grows with each change. */
    int assignmentVersion(HazelcastInstance hazelcast, int partition) {
        return here(hazelcast).assignmentVersion(partition);
    }

    /** A batch has come for a partition that this member owns without having its bucket. */
    void missing(int partition, @Nullable BucketHolder holder) {
        if (holder != null && holder.isDiscarded()) {
            discarded(partition);
        } else {
            reportMissing(partition, clock.millis());
        }
    }

    /** Logs, at most every 30 s, that an owned partition has no bucket. */
    private void reportMissing(int partition, long nowMillis) {
        long before = missingReportedAt.get(partition);
        if (nowMillis - before >= MISSING_REPORT_MILLIS
                && missingReportedAt.compareAndSet(partition, before, nowMillis)) {
            LOG.error(
                    "the bucket is missing, every member that had it is gone: its sessions are unavailable until {};"
                            + " partition={}",
                    storage.journal().isEnabled()
                            ? "a member whose disk has it returns"
                            : "one returns from another side of a split; storage.recovery=salvage at the oldest node begins it empty",
                    partition);
        }
    }

    /**
     * This member has become the owner of a partition whose bucket it had discarded as a backup. A member with a disk halts: the disk has all that it had confirmed,
     * and the member comes back with that.
     */
    void discarded(int partition) {
        if (storage.journal().isEnabled()) {
            halt(
                    partition,
                    new ReplicaDivergedException(
                            "it had failed as a backup and was not repaired before it became the owner"));
        }
    }

    /** Whether this member has discarded its bucket and would come back with it from its disk, see {@link #discarded}. */
    boolean comesBack(@Nullable BucketHolder holder) {
        return holder != null && holder.isDiscarded() && storage.journal().isEnabled();
    }

    private void halt(int partition, Throwable cause) {
        LOG.error("a bucket failed while it applied a batch, the node halts; partition={}", partition, cause);
        haltSwitch.halt("bucket " + partition + " failed while it applied a batch", cause);
    }
}
