package io.covey.cluster.recovery;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.covey.bucket.Bucket;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.PeriodicTask;
import io.covey.cluster.RecoveryOverride;
import io.covey.cluster.membership.AgreedSize;
import io.covey.cluster.membership.HazelcastMembership;
import io.covey.cluster.membership.ReplicaInventory;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.ReplicaCheck;
import io.covey.protocol.pacing.LogThrottle;
import io.covey.storage.RecoveredReplica;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers partitions whose replicas were all unavailable at the same time. Their newest data is on the disks of
 * members that were down, or in the memory of members on another side of a split brain. Runs on its own thread once the
 * cluster is formed.
 *
 * <p>A joining member keeps its recovered replicas until the owners have the same or newer versions. Until then
 * {@linkplain #counts its node does not vote}, because it could give a quorum to a side that has stale buckets (ADR
 * 0014).
 *
 * <p>If a partition has no bucket at all, the oldest member chooses the replica to use. It waits until enough members
 * are present that one of them must have the newest: all known members minus the required backup count (ADR 0011).
 * A disk that may have lost writes in a power failure counts only once no member is missing.
 */
public final class LostPartitionRecovery {
    private static final String INVENTORY_PREFIX = "lost/inventory/";
    private static final String NAME_PREFIX = "lost/name/";
    private static final String PLAN = "lost/plan";
    private static final long PERIOD_MILLIS = 2_000;
    /**
     * The poll interval once membership has been stable for {@link #SETTLED_NANOS}. Buckets are only lost when members
     * leave.
     */
    private static final long SETTLED_PERIOD_MILLIS = 20_000;

    private static final long SETTLED_NANOS = TimeUnit.MINUTES.toNanos(2);
    /**
     * The poll interval while this node waits to vote, and for {@link #HURRY_NANOS} after a member joins that may have
     * a missing bucket.
     */
    static final long SOON_MILLIS = 100;

    private static final long HURRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** A warning is logged only after the owners have failed to adopt newer replicas for this long. */
    private static final long REPORT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long REPORT_MILLIS = 30_000;
    private static final String COMPARING =
            "recovery: comparing this node's replicas (from disk or from a split brain) with the cluster's";
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.LostPartitionRecovery");

    private final HazelcastInstance hazelcast;
    private final HazelcastBuckets buckets;
    private final HazelcastMembership membership;
    private final ClusterSettings settings;
    private final ClusterStorage storage;
    private final String nodeId;
    private final Consumer<List<Long>> departed;
    private final IMap<String, Object> marks;
    private final ReplicaInventories inventories;
    private final PeriodicTask loop = new PeriodicTask("covey-lost-buckets", this::periodMillis, this::runOnce);
    private final RecoveredReplicas recovered;
    private final RecoveryPoints points;
    private final Voters voters;
    private final AwaitedDisks awaited;
    private final Runnable counting;
    private final Formation formation;
    private final ReplicaCheck replicas;
    /** The number of split-brain merges that this member has started. */
    private final AtomicInteger merges = new AtomicInteger();

    private volatile boolean merging;

    /** The value of {@link #merges} when this member took part in the formation, or -1. */
    private volatile int foundedAfter = -1;

    private volatile long memberJoinedNanos = System.nanoTime();
    private volatile long memberLeftNanos = System.nanoTime();
    /** The value of {@link #merges} when the owners last had all of this member's recovered replicas. */
    private volatile int broughtAfter = -1;

    private volatile boolean behind;
    private long behindNanos;
    private volatile String status = COMPARING;

    private @Nullable ReplicaInventory publishedInventory;
    private @Nullable UUID publishedAs;
    private final LogThrottle statusLog = new LogThrottle(TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS));
    private volatile int lost;
    private volatile @Nullable PowerLossWait powerLossWait;

    /**
     * @param departed receives the incarnations that a recovered bucket refers to and that are no longer members
     * @param counting runs when the owners have all recovered replicas, so that this node may vote
     * @param formation checked before replicas are compared, since versions of different formations are unrelated
     */
    public LostPartitionRecovery(
            HazelcastBuckets buckets,
            HazelcastMembership membership,
            ClusterSettings settings,
            ClusterStorage storage,
            String nodeId,
            Consumer<List<Long>> departed,
            Runnable counting,
            Formation formation,
            ReplicaCheck replicas) {
        this.replicas = replicas;
        this.formation = formation;
        this.recovered = new RecoveredReplicas(buckets, storage);
        this.counting = counting;
        this.hazelcast = buckets.member();
        this.awaited = new AwaitedDisks(hazelcast);
        this.points = new RecoveryPoints(hazelcast);
        this.voters = new Voters(hazelcast, settings, storage);
        membership.beforeEachView(this::recordQuorum);
        this.buckets = buckets;
        this.membership = membership;
        this.settings = settings;
        this.storage = storage;
        this.nodeId = nodeId;
        this.departed = departed;
        this.marks = hazelcast.getMap(ClusterMaps.CLUSTER);
        this.inventories =
                new ReplicaInventories(hazelcast, INVENTORY_PREFIX, member -> String.valueOf(member.getUuid()));
    }

    /**
     * Starts the recovery thread. Call when the cluster is formed.
     *
     * @param founded whether this member took part in the formation, which has compared the replicas of all disks
     */
    public void start(boolean founded) {
        int merge = merges.get();
        foundedAfter = founded && !merging ? merge : -1;
        int agreed = membership.agreedNodes();
        boolean exempt = founded || agreed > 0 && !voters.rule(agreed).applies();
        if (!merging && recovered.isEmpty() && exempt) {
            countsAfter(merge);
        }
        hazelcast.getCluster().addMembershipListener(new MembershipAdapter() {
            @Override
            public void memberAdded(MembershipEvent event) {
                memberJoined();
            }

            @Override
            public void memberRemoved(MembershipEvent event) {
                memberLeftNanos = System.nanoTime();
                loop.soon();
            }
        });
        memberJoined();
        loop.start();
    }

    /** Polls more often for a while, since the new member may have a missing bucket. */
    private void memberJoined() {
        memberJoinedNanos = System.nanoTime();
        loop.soon();
    }

    private long periodMillis() {
        if (isHurried()) {
            return SOON_MILLIS;
        }
        long now = System.nanoTime();
        boolean settled = lost == 0 && now - memberJoinedNanos > SETTLED_NANOS && now - memberLeftNanos > SETTLED_NANOS;
        return settled ? SETTLED_PERIOD_MILLIS : PERIOD_MILLIS;
    }

    private boolean isHurried() {
        return !counts() || lost > 0 && System.nanoTime() - memberJoinedNanos < HURRY_NANOS;
    }

    public void stop() {
        loop.stop();
    }

    /** Retains this member's buckets before it abandons its side of a split brain. Blocks on the partition threads. */
    public void merging() {
        merging = true;
        merges.incrementAndGet();
        status = "rejoining the cluster after a split brain";
        recovered.take();
    }

    /** Records that this member has joined the other side of the split brain. */
    public void merged() {
        status = COMPARING;
        merging = false;
        memberJoined();
    }

    /**
     * Returns whether this node may vote: the owners have all its recovered replicas, or newer versions. A finished
     * merge does not guarantee that, since Hazelcast merges only owned buckets, and none after a failure. Thread-safe.
     */
    public boolean counts() {
        return !merging && broughtAfter == merges.get();
    }

    /** Returns whether this member is waiting for owners and backups to adopt its newer replicas. Thread-safe. */
    public boolean hasNewerReplicas() {
        return behind && !counts();
    }

    /** Describes what this node waits for before it may vote, or returns the empty string. Thread-safe. */
    public String status() {
        return counts() ? "" : status;
    }

    /** Records that this node was drained, so that recoveries no longer wait for its disk. Blocks. */
    public void recordDrained() {
        if (!storage.node().isEmpty()) {
            forget(storage.node());
        }
    }

    /** Makes recoveries stop waiting for a node's disk. Blocks. */
    public void forget(String node) {
        marks.delete(NAME_PREFIX + node);
    }

    /** Ends a {@link PowerLossWait} for a node, and returns whether lost partitions were waiting for it. Blocks. */
    public boolean abandon(String node) {
        return awaited.abandon(node);
    }

    /** Returns the names of the nodes whose disks a recovery waits for. Blocks. */
    public List<String> knownDisks() {
        return marks.keySet().stream()
                .filter(key -> key.startsWith(NAME_PREFIX))
                .map(key -> key.substring(NAME_PREFIX.length()))
                .sorted()
                .toList();
    }

    /** Returns the time since a member left, or since this one started. Thread-safe. */
    public long millisSinceDeparture() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - memberLeftNanos);
    }

    /**
     * Returns the number of partitions without a bucket. Only the oldest member and members with recovered replicas
     * know it. Thread-safe.
     */
    public int lost() {
        return lost;
    }

    /** Returns which disks the lost partitions wait for after a power failure, or null. Thread-safe. */
    public @Nullable PowerLossWait powerLossWait() {
        return lost > 0 ? powerLossWait : null;
    }

    private void runOnce() throws InterruptedException {
        storage.recordMembersSync(
                MemberAttributes.allSync(hazelcast.getCluster().getMembers()));
        int merge = merges.get();
        if (merging || !counts() && !formation.mayStay()) {
            return;
        }
        if (merge > 0) {
            formation.renew(); // each time, because an oldest member that was planning a recovery may overwrite it
        }
        UUID self = hazelcast.getCluster().getLocalMember().getUuid();
        boolean leads = leads();
        reportDeparted();
        if (broughtAfter == merge) {
            voters.publish(self, true); // each time, because a split brain can lose entries
        }
        if (!leads) {
            powerLossWait = null;
        }
        if (!leads && counts() && self.equals(publishedAs) && recovered.isEmpty() && !storage.mayLackWrites()) {
            lost = 0;
            return;
        }
        RecoveredReplicas.ComparisonResult found = recovered.poll();
        if (merging || merges.get() != merge) {
            return; // the responses came from the abandoned side of the split
        }
        // A partition may have resumed from another disk since the last check.
        if (!storage.copies().isEmpty() && !formation.mayStay()) {
            return;
        }
        lost = found.missing().size();
        Set<Integer> needed = new TreeSet<>(found.missing());
        needed.addAll(found.behind());
        recovered.releaseExcept(needed);
        if (found.behind().isEmpty()) {
            behind = false;
            voteIfSafe(self, merge);
        } else {
            waitsFor(found.behind());
        }
        publishInventory(self);
        if (found.missing().isEmpty()) {
            powerLossWait = null;
            if (leads) {
                awaited.clear();
            }
            recordIfCaughtUp(self);
            return;
        }
        if (leads) {
            plan(found.missing());
        }
        if (marks.get(PLAN) instanceof byte[] plan) {
            restore(found.missing(), RecoveryPlan.read(plan));
        }
    }

    /** Counts this disk as complete again. Until the backups are rebuilt, a write that it lost may have one copy. */
    private void recordIfCaughtUp(UUID self) throws InterruptedException {
        if (storage.mayLackWrites()
                && counts()
                && !buckets.member().getCluster().getLocalMember().isLiteMember()
                && replicas.behind().isEmpty()
                && recovered.poll().missing().isEmpty()) { // the replica check ignores a partition without a bucket
            storage.recordCaughtUp();
            publishInventory(self);
            LOG.info("all partitions are replicated again after this node's power loss");
        }
    }

    private void voteIfSafe(UUID self, int merge) {
        if (broughtAfter == merge) {
            return;
        }
        String reason = foundedAfter == merge ? "" : voters.waitReason(self);
        if (merges.get() != merge) {
            return;
        }
        if (reason.isEmpty()) {
            countsAfter(merge);
            voters.publish(self, true);
            voters.prune();
        } else {
            status = reason;
            if (System.nanoTime() - memberJoinedNanos >= REPORT_DELAY_NANOS
                    && statusLog.tryAcquire(System.nanoTime())) {
                LOG.warn("{}", reason);
            }
        }
    }

    private void recordQuorum(List<UUID> members) {
        if (counts()) {
            voters.record(members, membership.agreedNodes());
        }
    }

    private void countsAfter(int merge) {
        if (broughtAfter != merge) {
            voters.record(
                    hazelcast.getCluster().getMembers().stream()
                            .map(Member::getUuid)
                            .toList(),
                    membership.agreedNodes());
            broughtAfter = merge;
            counting.run();
        }
    }

    private void waitsFor(Set<Integer> behind) {
        if (!this.behind) {
            behindNanos = System.nanoTime();
            this.behind = true;
        }
        status = "recovery: this node has newer replicas of " + behind.size() + " of " + buckets.partitionCount()
                + " partitions than the cluster, and does not count toward the quorum until they are replicated: "
                + behind;
        if (System.nanoTime() - behindNanos >= REPORT_DELAY_NANOS && statusLog.tryAcquire(System.nanoTime())) {
            LOG.warn("{}", status);
        }
    }

    /** Reports the incarnations that recovered buckets refer to and that are no longer members. */
    private void reportDeparted() {
        Set<Long> met = recovered.incarnations();
        Set<Long> present = membership.nodeIds().keySet();
        if (!met.isEmpty() && present.size() >= serving()) {
            departed.accept(met.stream().filter(node -> !present.contains(node)).toList());
            met.clear();
        }
    }

    private boolean leads() {
        Set<Member> members = hazelcast.getCluster().getMembers();
        return members.size()
                        >= settings.quorumOf(
                                AgreedSize.of(marks, settings.members().expected()))
                && members.iterator().next().localMember();
    }

    /**
     * Publishes this member's inventory, even if it is empty. The key is the member UUID, which changes with each join,
     * because an inventory from one side of a split brain is not valid on the other.
     */
    private void publishInventory(UUID self) {
        ReplicaInventory now = ReplicaInventory.of(storage, recovered.all(), buckets.partitionCount());
        if (!self.equals(publishedAs) || !now.equals(publishedInventory)) {
            if (storage.hasLeft()) {
                recordDrained();
            } else if (!storage.node().isEmpty()) {
                marks.set(NAME_PREFIX + storage.node(), nodeId);
            }
            inventories.publish(self.toString(), now);
            if (publishedAs != null && !self.equals(publishedAs)) {
                inventories.forget(publishedAs.toString());
            }
            publishedInventory = now;
            publishedAs = self;
        }
    }

    /** Chooses a replica for each missing bucket. The plan is recomputed each time, since membership changes. */
    private void plan(Set<Integer> missing) {
        List<String> waiting = new ArrayList<>();
        String[] sources = new String[buckets.partitionCount()];
        Arrays.fill(sources, "");
        try {
            Map<String, ReplicaInventory> all = inventories.all();
            RecoveryPlan.Rules rules = rules();
            Map<String, ReplicaInventory> counted = RecoveryPlan.counted(all);
            requireEnough(counted, all.size() - counted.size(), rules);
            for (int partition : missing) {
                try {
                    sources[partition] = source(counted, partition, rules);
                } catch (RecoveryPlan.NotReadyException notYet) {
                    waiting.add(String.valueOf(notYet.getMessage()));
                }
            }
        } catch (RecoveryPlan.NotReadyException notYet) {
            waiting.add(String.valueOf(notYet.getMessage()));
        }
        marks.set(PLAN, new RecoveryPlan("", List.of(sources), List.of()).toBytes());
        if (!waiting.isEmpty()) {
            report(missing, waiting);
        }
    }

    private String source(Map<String, ReplicaInventory> inventories, int partition, RecoveryPlan.Rules rules)
            throws RecoveryPlan.NotReadyException {
        String source = RecoveryPlan.source(inventories, partition, rules);
        if (source.isEmpty()) {
            if (!rules.salvage()) {
                throw new RecoveryPlan.NotReadyException("no running node has a replica of partition " + partition
                        + "; storage.recovery=salvage recreates it empty");
            }
            LOG.error(
                    "data loss: no node has a replica of a partition, recreating it empty because"
                            + " storage.recovery=salvage; partition={}",
                    partition);
            points.record(partition, BucketVersion.ZERO);
            var unused = FormationProcessor.recreate(buckets, partition, formation.clusterMillis());
        }
        return source;
    }

    private RecoveryPlan.Rules rules() {
        int known = knownDisks().size();
        RecoveryOverride recoveryOverride =
                RecoveryOverride.of(hazelcast.getCluster().getMembers());
        return new RecoveryPlan.Rules(
                Math.max(AgreedSize.of(marks, settings.members().expected()), known),
                recoveryOverride.members(),
                settings.buckets().backupsRequired(),
                recoveryOverride.salvage());
    }

    private void requireEnough(Map<String, ReplicaInventory> counted, int drained, RecoveryPlan.Rules rules)
            throws RecoveryPlan.NotReadyException {
        int here = counted.size();
        int lacking = RecoveryPlan.lackingWrites(counted);
        int needed = rules.recoveryMembers() > 0
                ? rules.membersNeeded()
                : Math.max(1, rules.expectedMembers() - rules.backupsRequired());
        if (here < needed) {
            powerLossWait = null;
            throw new RecoveryPlan.NotReadyException(here + " of " + needed
                    + " nodes required for recovery are present" + RecoveryPlan.drained(drained)
                    + RecoveryPlan.remedy(here, lacking, rules));
        }
        PowerLossWait wait = awaited.find(counted, knownDisks(), rules);
        powerLossWait = wait;
        if (wait != null) {
            throw new RecoveryPlan.NotReadyException(wait.describe() + RecoveryPlan.remedy(here, lacking, rules));
        }
    }

    /** Returns the number of members that were not drained. */
    private int serving() {
        return (int) hazelcast.getCluster().getMembers().stream()
                .filter(member -> {
                    ReplicaInventory said = inventories.of(member);
                    return said == null || !said.left();
                })
                .count();
    }

    private void report(Set<Integer> missing, List<String> waiting) {
        if (statusLog.tryAcquire(System.nanoTime())) {
            LOG.error(
                    "partitions are unavailable because all their replicas went offline; partitions={}; {}",
                    missing,
                    waiting);
        }
    }

    private void restore(Set<Integer> missing, RecoveryPlan plan) {
        if (membership.nodeIds().size() < serving()) {
            return; // some incarnations are still unknown, so departed nodes cannot be identified yet
        }
        String self = String.valueOf(publishedAs);
        for (RecoveredReplica copy : recovered.all()) {
            int partition = copy.partition();
            if (missing.contains(partition) && self.equals(plan.sources().get(partition)) && copy.bucket() != null) {
                points.record(partition, copy.bucket().version());
                // Even without an override the disk may be outdated, such as a VM snapshot, and no version shows that.
                Bucket resumed = copy.bucket().copyAfterLoss(formation.clusterMillis());
                recovered.sendToOwner(
                        new RecoveredReplica(partition, resumed, null),
                        "recovered a lost partition from this node's replica");
            }
        }
        reportDeparted();
    }
}
