package io.covey.cluster.recovery;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.IMap;
import io.covey.bucket.Bucket;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.ForeignDirectoryException;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.MemberNames;
import io.covey.cluster.RecoveryOverride;
import io.covey.cluster.membership.AgreedSize;
import io.covey.cluster.membership.BackupCount;
import io.covey.cluster.membership.RemovedNodes;
import io.covey.cluster.membership.ReplicaInventory;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.PartitionHost;
import io.covey.local.ProcessClock;
import io.covey.protocol.pacing.LogThrottle;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the cluster's buckets exactly once, or recovers them from the members' disks after a full cluster restart. A
 * node uses buckets only after it has seen the marker FORMED. If the oldest member fails before that, the next oldest
 * continues.
 *
 * <table><caption>Markers, which the oldest member writes to the cluster map</caption>
 * <tr><td>none</td><td>each member publishes an inventory of its disk. If all are empty the next marker is FORMING,
 * otherwise RECOVERING</td></tr>
 * <tr><td>FORMING</td><td>each member records the formation id on disk. The oldest member then creates an empty bucket
 * in each partition</td></tr>
 * <tr><td>RECOVERING</td><td>for each partition, the member with the newest replica sends it to the owner and
 * backups</td></tr>
 * <tr><td>FORMED</td><td>no more buckets are created. {@link LostPartitionRecovery} restores missing
 * ones</td></tr></table>
 *
 * <p>The cluster map has Hazelcast's maximum backup count, so the markers disappear only with the last member. The
 * disks then show that a cluster existed.
 */
public final class Formation implements Runnable {
    private static final String FORMING = "forming";
    private static final String RECOVERING = "recovering";
    static final String ID = "formation/id";
    private static final String PLAN = "formation/plan";
    private static final String TIME_AHEAD = "formation/time-ahead";
    private static final String CLOCK_PREFIX = "formation/clock/";
    private static final String INVENTORY_PREFIX = "formation/inventory/";
    private static final String DONE_PREFIX = "formation/done/";
    private static final long PAUSE_MILLIS = 200;

    /** A smaller difference between clocks may be the delay of a heartbeat. */
    private static final long AHEAD_MILLIS_MIN = 2_000;

    private static final long REPORT_MILLIS = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.Formation");

    private final HazelcastInstance hazelcast;
    private final HazelcastBuckets buckets;
    private final ClusterSettings settings;
    private final ClusterStorage storage;
    private final String nodeId;
    private final Consumer<List<Long>> formed;
    private final Consumer<ForeignDirectoryException> foreignDirectory;
    private final IMap<String, Object> marks;
    private final PartitionHost host;
    private final ReplicaInventories inventories;
    private final RecoveryPoints points;
    private final DirectoryCheck directory;
    private final LocalRecovery local;
    /** The disk's content at startup, once published. It still lists the replicas that were released from memory. */
    private volatile @Nullable ReplicaInventory inventory;

    private byte @Nullable [] done;
    private final LogThrottle statusLog = new LogThrottle(TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS));
    private long changedNanos;
    private final long begunNanos = System.nanoTime();
    private volatile String status = "the cluster is not formed yet";
    private volatile boolean stopped;
    private volatile boolean merging;
    private volatile int wantedNodes;

    /**
     * @param formed runs once, on the formation thread, when the node may use the buckets. Receives the incarnations
     *     from before a full cluster restart
     * @param foreignDirectory runs if this member's disk belongs to another formation. The member must then stop
     */
    public Formation(
            HazelcastInstance hazelcast,
            HazelcastBuckets buckets,
            ClusterSettings settings,
            ClusterStorage storage,
            String nodeId,
            Consumer<List<Long>> formed,
            Consumer<ForeignDirectoryException> foreignDirectory) {
        this.foreignDirectory = foreignDirectory;
        this.hazelcast = hazelcast;
        this.buckets = buckets;
        this.settings = settings;
        this.storage = storage;
        this.nodeId = nodeId;
        this.formed = formed;
        this.marks = hazelcast.getMap(ClusterMaps.CLUSTER);
        this.host = PartitionHost.of(hazelcast);
        this.points = new RecoveryPoints(hazelcast);
        this.directory = new DirectoryCheck(hazelcast, settings, storage, points);
        this.inventories = new ReplicaInventories(
                hazelcast, INVENTORY_PREFIX, member -> String.valueOf(member.getAttribute(MemberAttributes.NODE_ID)));
        this.local = new LocalRecovery(buckets, inventories);
    }

    /**
     * Rewrites the markers after all members that held them have left, or after a merge into members that have not
     * formed the cluster. Those would wait for this member's inventory forever, and Hazelcast's merge may lose markers.
     * Does nothing unless this member has seen the cluster formed. Blocks.
     */
    public void renew() {
        if (!status.isEmpty()) {
            return;
        }
        if (!storage.formation().isEmpty()) {
            Object other = marks.putIfAbsent(ID, storage.formation());
            if (other != null && !other.equals(storage.formation())) {
                return; // another formation: see mayStay
            }
        }
        marks.putIfAbsent(TIME_AHEAD, host.timeAhead());
        if (!ClusterMaps.isFormed(hazelcast)) {
            marks.set(ClusterMaps.FORMATION, ClusterMaps.FORMED);
        }
    }

    /** Returns whether this member was present before the cluster was formed. Thread-safe. */
    public boolean tookPart() {
        return inventory != null;
    }

    /** Pauses {@link #run} during a split-brain merge, in which a request can go unanswered for two minutes. */
    public void setMerging(boolean now) {
        merging = now;
    }

    /** Stops {@link #run}. */
    public void stop() {
        stopped = true;
    }

    /** Describes what formation is waiting for, or returns the empty string once the cluster is formed. Thread-safe. */
    public String status() {
        return status;
    }

    /** Participates until the cluster is formed. Runs on its own thread. */
    @Override
    public void run() {
        try {
            while (!stopped && (merging || !runOnce())) {
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException | HazelcastInstanceNotActiveException ended) {
            LOG.info("node stopped before the cluster was formed");
        }
    }

    /** Performs this member's next step. Returns whether the cluster is formed. */
    boolean runOnce() {
        try {
            directory.checkNode();
            Object mark = marks.get(ClusterMaps.FORMATION);
            String conflict = BackupCount.conflict(hazelcast);
            if (!conflict.isEmpty()) {
                throw new ForeignDirectoryException(conflict);
            }
            if (ClusterMaps.FORMED.equals(mark)) {
                join();
                return true;
            }
            // Repeated, because a merge changes Hazelcast's time. It precedes the inventory, for which the plan waits.
            marks.set(
                    CLOCK_PREFIX + nodeId,
                    ProcessClock.time().millis() - hazelcast.getCluster().getClusterTime());
            publishInventory();
            if (storage.isRestored()) {
                RecoveryPlan.formation(inventories.all()); // before this member takes part in any plan
            }
            if (mark != null) {
                executePlan();
            }
            if (mayForm() && lead(mark)) {
                marks.set(ClusterMaps.FORMATION, ClusterMaps.FORMED);
                join();
                return true;
            }
            logWaitReason();
            return false;
        } catch (HazelcastInstanceNotActiveException ended) {
            throw ended;
        } catch (ForeignDirectoryException foreign) {
            reject(foreign);
            return false;
        } catch (RecoveryPlan.NotReadyException waiting) {
            report(waiting);
            return false;
        } catch (RuntimeException failure) {
            LOG.info("the cluster is not formed yet: {}", failure.toString());
            return false;
        }
    }

    /** Logs the status after a delay, since members that start together find each other within seconds. */
    private void logWaitReason() {
        String what = waitReason();
        status = what;
        if (System.nanoTime() - begunNanos >= TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS)) {
            report(what);
        }
    }

    private String waitReason() {
        Set<Member> members = hazelcast.getCluster().getMembers();
        int copies = settings.buckets().backupsRequired() + 1;
        if (members.size() < settings.formationQuorum()) {
            return "the cluster is not formed yet: " + members.size() + " of " + settings.formationQuorum()
                    + " nodes required for a quorum have joined (cluster.members, cluster.minimum-members)";
        }
        if (members.size() < copies) {
            return "the cluster is not formed yet: cluster.backup-count="
                    + settings.buckets().backupCount() + " needs " + copies + " nodes, but only " + members.size()
                    + " joined";
        }
        Member oldest = members.iterator().next();
        return oldest.localMember()
                ? "the cluster is not formed yet: initializing partitions"
                : "the cluster is not formed yet: waiting for the oldest node, " + MemberNames.of(oldest)
                        + ", to initialize partitions";
    }

    /** Logs a routine step only once it has stalled, so that its line does not delay one that needs the operator. */
    private void report(RecoveryPlan.NotReadyException waiting) {
        String what = String.valueOf(waiting.getMessage());
        long now = System.nanoTime();
        if (!what.equals(status)) {
            status = what;
            changedNanos = now;
        }
        if (!waiting.isRoutine() || now - changedNanos >= TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS)) {
            report(what);
        }
    }

    private void report(String what) {
        status = what;
        if (statusLog.tryAcquire(System.nanoTime())) {
            LOG.warn("{}", what);
        }
    }

    /**
     * Checks that this member may join with its directory; see {@link DirectoryCheck#run}. Blocks.
     *
     * @throws ForeignDirectoryException with the remedy
     */
    public void checkDirectory() {
        directory.run();
    }

    /** Sets how many nodes the operator runs, or 0 if that is unknown. Thread-safe. */
    public void setWantedNodes(int nodes) {
        wantedNodes = nodes;
    }

    /** Returns how far the cluster time is ahead of Hazelcast's. Blocks. */
    static long timeAhead(IMap<String, Object> marks) {
        return marks.get(TIME_AHEAD) instanceof Long millis ? millis : 0;
    }

    /** Returns the cluster time, also before this member has {@linkplain #adoptTime adopted} it. Blocks. */
    long clusterMillis() {
        return hazelcast.getCluster().getClusterTime() + timeAhead(marks);
    }

    /** Stops this member and returns false if a merge has brought it into another formation. Blocks; thread-safe. */
    public boolean mayStay() {
        try {
            checkDirectory();
            return true;
        } catch (ForeignDirectoryException foreign) {
            reject(foreign);
            return false;
        }
    }

    private void reject(ForeignDirectoryException foreign) {
        stopped = true;
        status = String.valueOf(foreign.getMessage());
        foreignDirectory.accept(foreign);
    }

    /** Records the formation on this member's disk, unless the disk belongs to another one. */
    private void adopt(String formation) {
        directory.requireSame(formation);
        storage.recordBackupCount(settings.buckets().backupCount()); // a formation without it is from Covey 0.5
        storage.recordFormation(formation);
    }

    /**
     * Lets the node use the buckets. If its disk belongs to another formation, the member stops and the disk is
     * unchanged.
     */
    private void join() {
        checkDirectory();
        if (marks.get(ID) instanceof String formation) {
            adopt(formation);
        }
        inventories.forget(nodeId); // a later merge must not bring it, outdated, to members that plan a recovery
        storage.recordLeft(false);
        BackupCount.settle(hazelcast);
        host.format().join(marks);
        adoptTime();
        List<Long> earlier =
                marks.get(PLAN) instanceof byte[] plan ? RecoveryPlan.read(plan).earlier() : List.of();
        host.markFormed();
        status = "";
        formed.accept(earlier);
    }

    /**
     * Sets this node's clock to the cluster time. Must be called before the node serves, also after a split-brain
     * merge. Blocks.
     */
    public void adoptTime() {
        if (marks.get(TIME_AHEAD) instanceof Long millis) {
            host.setTimeAhead(millis);
        }
    }

    private void publishInventory() {
        ReplicaInventory known = inventory;
        if (known == null) {
            status = "recovery: decoding the replicas on this node's disk";
            storage.decodeAll();
            known = ReplicaInventory.of(storage, storage.copies(), buckets.partitionCount());
            inventories.publish(nodeId, known);
            inventory = known;
        } else if (inventories.of(hazelcast.getCluster().getLocalMember()) == null) {
            inventories.publish(nodeId, known); // a merge has lost it
        }
    }

    /** Does this member's part of the oldest member's plan, and marks it as done. */
    private void executePlan() throws RecoveryPlan.NotReadyException {
        if (marks.get(PLAN) instanceof byte[] plan) {
            if (!Arrays.equals(plan, done) && restore(RecoveryPlan.read(plan))) {
                marks.set(DONE_PREFIX + nodeId, plan);
                done = plan;
            }
        } else if (marks.get(ID) instanceof String id && done == null && !storage.isRestored()) {
            adopt(id);
            byte[] noted = id.getBytes(StandardCharsets.UTF_8);
            marks.set(DONE_PREFIX + nodeId, noted);
            done = noted;
        }
    }

    private boolean restore(RecoveryPlan plan) throws RecoveryPlan.NotReadyException {
        // Every member records the formation before the marker FORMED, so a disk that is still marked as restored by
        // then took no part.
        if (marks.get(ID) instanceof String formation) {
            adopt(formation);
        }
        if (local.awaitsPlacement()) {
            return false;
        }
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            if (!nodeId.equals(plan.sources().get(partition))) {
                continue;
            }
            Bucket bucket = storage.copy(partition);
            if (bucket == null) {
                requireStillPresent(partition);
                continue;
            }
            points.record(partition, bucket.version());
            if (isForced()) {
                bucket = bucket.copyAfterLoss(clusterMillis());
            } else if (local.tryActivate(partition, bucket.replicaVersion())) {
                LOG.info("recovered a partition from its disks, without a copy; partition={}", partition);
                continue;
            }
            if (storage.copy(partition) == null) {
                continue; // it is active here, and the owner resyncs a backup that has not confirmed
            }
            if (!buckets.restore(partition, bucket)) {
                return false; // its backups are not assigned yet, or a disk write failed
            }
            LOG.info("recovered a partition from the local disk; partition={} version={}", partition, bucket.version());
            if ((inventory != null && inventory.isRestored()) || host.isReplica(hazelcast, partition)) {
                // The heap may be too small for a second copy, above all on a restored node, which has every partition.
                storage.release(partition);
            }
        }
        return true;
    }

    /** Returns whether an operator has overridden the recovery, so that any partition may lack confirmed batches. */
    private boolean isForced() {
        RecoveryOverride recoveryOverride =
                RecoveryOverride.of(hazelcast.getCluster().getMembers());
        return recoveryOverride.members() > 0 || recoveryOverride.salvage();
    }

    /** Checks a released partition, which is missing only if all members that received it have failed. */
    private void requireStillPresent(int partition) throws RecoveryPlan.NotReadyException {
        if (state(partition, false) == FormationProcessor.ABSENT) {
            throw RecoveryPlan.NotReadyException.routine(
                    "the replicas of partition " + partition
                            + " went offline during the recovery; restart this node, so that it reads the partition from its disk again");
        }
    }

    private boolean mayForm() {
        Set<Member> members = hazelcast.getCluster().getMembers();
        return members.size() >= settings.formationQuorum()
                && members.iterator().next().localMember();
    }

    /** Runs the next step as the oldest member. Returns whether all buckets exist. */
    private boolean lead(@Nullable Object mark) throws RecoveryPlan.NotReadyException {
        if (mark == null && isAnyUsed()) {
            LOG.error("the cluster formation marker is lost although partitions hold data; not creating empty"
                    + " partitions");
            return true;
        }
        Map<String, ReplicaInventory> disks = inventories.all();
        boolean isNew = !RECOVERING.equals(mark) && disks.values().stream().allMatch(ReplicaInventory::isEmpty);
        return isNew ? form(mark, disks) : recover(mark, disks);
    }

    private boolean form(@Nullable Object mark, Map<String, ReplicaInventory> disks)
            throws RecoveryPlan.NotReadyException {
        if (mark == null) {
            LOG.info("new cluster formed; members={} partitions={}", disks.size(), buckets.partitionCount());
            marks.set(ID, UUID.randomUUID().toString());
            publishTime(disks);
            host.format().initialize(hazelcast.getCluster().getMembers(), marks);
            marks.set(ClusterMaps.FORMATION, FORMING);
            executePlan();
        }
        byte[] noted = String.valueOf(marks.get(ID)).getBytes(StandardCharsets.UTF_8);
        return areDone(disks, noted) == disks.size() && areAllPresent(partition -> true);
    }

    private boolean recover(@Nullable Object mark, Map<String, ReplicaInventory> disks)
            throws RecoveryPlan.NotReadyException {
        RecoveryOverride recoveryOverride =
                RecoveryOverride.of(hazelcast.getCluster().getMembers());
        RecoveryPlan.Rules rules = new RecoveryPlan.Rules(
                AgreedSize.newest(disks.values(), settings.members().expected()),
                recoveryOverride.members(),
                settings.buckets().backupsRequired(),
                recoveryOverride.salvage());
        RecoveryPlan plan = RecoveryPlan.of(disks, buckets.partitionCount(), rules, wantedNodes);
        byte[] bytes = plan.toBytes();
        if (!(marks.get(PLAN) instanceof byte[] before) || !Arrays.equals(before, bytes)) {
            LOG.info(
                    "cluster recovered from the nodes' disks; members={} partitions={}",
                    disks.size(),
                    buckets.partitionCount());
            if (plan.formation().isEmpty()) {
                marks.putIfAbsent(ID, UUID.randomUUID().toString()); // members may have recorded it for an earlier plan
            } else {
                marks.set(ID, plan.formation());
            }
            publishTime(disks);
            AgreedSize.recover(marks, disks.values());
            RemovedNodes.onDisks(hazelcast.getCluster().getMembers(), plan.formation())
                    .addTo(marks);
            marks.set(PLAN, bytes);
        }
        if (!RECOVERING.equals(mark)) {
            marks.set(ClusterMaps.FORMATION, RECOVERING);
        }
        executePlan();
        int ready = areDone(disks, bytes);
        if (ready < disks.size()) {
            throw RecoveryPlan.NotReadyException.routine(
                    "recovery: " + ready + " of " + disks.size() + " nodes have restored their replicas from disk");
        }
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            if (plan.sources().get(partition).isEmpty()) {
                points.record(partition, BucketVersion.ZERO);
                if (isForced() && !FormationProcessor.recreate(buckets, partition, clusterMillis())) {
                    return false; // its backups are not assigned yet, or a disk write failed
                }
            }
        }
        return areAllPresent(partition -> plan.sources().get(partition).isEmpty());
    }

    /**
     * Resumes the cluster time from the median of the members' clocks, but not before the latest time on any disk
     * [monotonic expiry]. This is an offset because Hazelcast's own time must not jump: all heartbeats would look stale,
     * and members would expel each other.
     */
    private void publishTime(Map<String, ReplicaInventory> disks) {
        long storedMillis = disks.values().stream()
                .mapToLong(ReplicaInventory::timeMillis)
                .max()
                .orElse(0);
        long[] offsets = disks.keySet().stream()
                .mapToLong(id -> marks.get(CLOCK_PREFIX + id) instanceof Long millis ? millis : 0)
                .sorted()
                .toArray();
        long median = offsets[(offsets.length - 1) / 2]; // of two, the earlier one: late expiry loses nothing
        long aheadMillis = Math.max(
                Math.abs(median) < AHEAD_MILLIS_MIN ? 0 : median,
                storedMillis - hazelcast.getCluster().getClusterTime());
        if (Math.abs(aheadMillis) >= AHEAD_MILLIS_MIN) {
            LOG.warn(
                    "the oldest node's clock differs from the other nodes or is behind the stored data, cluster time"
                            + " is corrected; correctionSeconds={}",
                    aheadMillis / 1_000);
        }
        marks.set(TIME_AHEAD, aheadMillis);
    }

    private int areDone(Map<String, ReplicaInventory> disks, byte[] what) {
        int ready = 0;
        for (String id : disks.keySet()) {
            ready += marks.get(DONE_PREFIX + id) instanceof byte[] theirs && Arrays.equals(theirs, what) ? 1 : 0;
        }
        return ready;
    }

    /** Returns whether every partition has its bucket. Creates an empty one for each partition that may start empty. */
    private boolean areAllPresent(IntPredicate mayBeginEmpty) {
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            if (state(partition, mayBeginEmpty.test(partition)) == FormationProcessor.ABSENT) {
                return false; // its backups are not assigned yet
            }
        }
        return true;
    }

    private boolean isAnyUsed() {
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            if (state(partition, false) == FormationProcessor.USED) {
                return true;
            }
        }
        return false;
    }

    private int state(int partition, boolean create) {
        return buckets.map().executeOnKey(buckets.key(partition), new FormationProcessor(partition, create));
    }
}
