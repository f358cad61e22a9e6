package io.covey.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings back partitions whose replicas were all away at once. Their newest copies are on the disks of members that were down, or in the memory of
 * members that were on another side of a split. Runs on a thread of its own, once the cluster is formed.
 *
 * <p>A member that joins keeps the copies that it brings until the owners have them, or newer ones. Until then {@linkplain #counts its node does not
 * count}: with its vote a side of the cluster could get a majority that goes on with older buckets (ADR 0014).
 *
 * <p>Where a partition has no bucket at all, the oldest member decides whose copy is used. It waits until so many members are present that the newest
 * copy must be among theirs: all members that were ever here, less the number of backups that have everything that was acknowledged (ADR 0011).
 */
final class LostPartitionRecovery {
    private static final String INVENTORY_PREFIX = "lost/inventory/";
    private static final String NAME_PREFIX = "lost/name/";
    private static final String PLAN = "lost/plan";
    private static final long PERIOD_MILLIS = 2_000;
    /** The pause when no member has come or gone for {@link #SETTLED_NANOS}: buckets are lost with members only. */
    private static final long SETTLED_PERIOD_MILLIS = 20_000;

    private static final long SETTLED_NANOS = TimeUnit.MINUTES.toNanos(2);
    /** The pause while this node waits until it counts. Also after a member has come that may have a missing bucket, for {@link #HURRY_NANOS}. */
    static final long SOON_MILLIS = 100;

    private static final long HURRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** The log reports newer copies only after their owners have not taken them for this long. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long REPORT_MILLIS = 30_000;
    private static final String COMPARING =
            "what this node brings, from its disk or from another side of a split, is compared with what the others have";
    private static final Logger LOG = LoggerFactory.getLogger(LostPartitionRecovery.class);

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
    private final RecoveredReplicas brought;
    private final Runnable counting;
    private final BooleanSupplier sameFormation;
    /** How often this member has begun to go over to another side of a split. */
    private final AtomicInteger merges = new AtomicInteger();

    private volatile boolean merging;
    private volatile long memberCameNanos = System.nanoTime();
    private volatile long memberWentNanos = System.nanoTime();
    /** The number of merges after which the owners had all that this member had brought. */
    private volatile int broughtAfter = -1;

    private volatile boolean behind;
    private long behindNanos;
    private volatile String status = COMPARING;

    private @Nullable ReplicaInventory told;
    private @Nullable UUID toldAs;
    private long reportedNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS);
    private volatile int lost;

    /**
     * @param departed hears of incarnations that a brought bucket knows and that are no members any more
     * @param counting runs when this node begins to count: the owners have all that this member has brought
     * @param sameFormation asked before brought copies are compared, since versions of different formations are unrelated
     */
    LostPartitionRecovery(
            HazelcastBuckets buckets,
            HazelcastMembership membership,
            ClusterSettings settings,
            ClusterStorage storage,
            String nodeId,
            Consumer<List<Long>> departed,
            Runnable counting,
            BooleanSupplier sameFormation) {
        this.sameFormation = sameFormation;
        this.brought = new RecoveredReplicas(buckets, storage);
        this.counting = counting;
        this.hazelcast = buckets.member();
        this.buckets = buckets;
        this.membership = membership;
        this.settings = settings;
        this.storage = storage;
        this.nodeId = nodeId;
        this.departed = departed;
        this.marks = hazelcast.getMap(HazelcastConfiguration.CLUSTER);
        this.inventories =
                new ReplicaInventories(hazelcast, INVENTORY_PREFIX, member -> String.valueOf(member.getUuid()));
    }

    /** Begins; to be called when the cluster is formed. */
    void start() {
        int merge = merges.get();
        if (!merging && brought.isEmpty()) {
            countsAfter(merge);
        }
        hazelcast.getCluster().addMembershipListener(new MembershipAdapter() {
            @Override
            public void memberAdded(MembershipEvent event) {
                memberCame();
            }

            @Override
            public void memberRemoved(MembershipEvent event) {
                memberWentNanos = System.nanoTime();
                loop.soon();
            }
        });
        memberCame();
        loop.start();
    }

    /** A member has come. It may have a missing bucket, so this class looks more often for a while. */
    private void memberCame() {
        memberCameNanos = System.nanoTime();
        loop.soon();
    }

    private long periodMillis() {
        if (isHurried()) {
            return SOON_MILLIS;
        }
        long now = System.nanoTime();
        boolean settled = lost == 0 && now - memberCameNanos > SETTLED_NANOS && now - memberWentNanos > SETTLED_NANOS;
        return settled ? SETTLED_PERIOD_MILLIS : PERIOD_MILLIS;
    }

    private boolean isHurried() {
        return !counts() || lost > 0 && System.nanoTime() - memberCameNanos < HURRY_NANOS;
    }

    void stop() {
        loop.stop();
    }

    /** This member gives up its side of a split. It keeps its buckets until the owners have them or newer ones. Blocks for the partitions' threads. */
    void merging() {
        merging = true;
        merges.incrementAndGet();
        status = "the node joins the others again after a split";
        brought.take();
    }

    /** This member has joined the other side of the split. */
    void merged() {
        status = COMPARING;
        merging = false;
        memberCame();
    }

    /**
     * Whether this node counts: all owners have the buckets that this member has brought, or newer ones. The end of a merge does not say so, since Hazelcast brings
     * only the buckets that a member owned, and none after a failure. From any thread.
     */
    boolean counts() {
        return !merging && broughtAfter == merges.get();
    }

    /** Whether this member has newer copies than the owners and backups, and waits until these take them. From any thread. */
    boolean brings() {
        return behind && !counts();
    }

    /** Tells, in words, what this node waits for before it counts; the empty string once it counts. From any thread. */
    String status() {
        return counts() ? "" : status;
    }

    /** The node was drained. Others have all its buckets, so recoveries do not wait for its disk any more. Blocks. */
    void leftForGood() {
        if (!storage.node().isEmpty()) {
            marks.delete(NAME_PREFIX + storage.node());
        }
    }

    /** How many partitions have no bucket. Known to the oldest member, and to members with copies. From any thread. */
    int lost() {
        return lost;
    }

    private void runOnce() throws InterruptedException {
        int merge = merges.get();
        if (merging || !counts() && !sameFormation.getAsBoolean()) {
            return;
        }
        UUID self = hazelcast.getCluster().getLocalMember().getUuid();
        boolean leads = leads();
        tellDeparted();
        if (!leads && counts() && self.equals(toldAs) && brought.isEmpty()) {
            lost = 0;
            return;
        }
        RecoveredReplicas.Found found = brought.look();
        if (merging || merges.get() != merge) {
            return; // the answers were of another side of the split
        }
        lost = found.missing().size();
        Set<Integer> needed = new TreeSet<>(found.missing());
        needed.addAll(found.behind());
        brought.releaseExcept(needed);
        if (found.behind().isEmpty()) {
            behind = false;
            countsAfter(merge);
        } else {
            waitsFor(found.behind());
        }
        tell(self);
        if (found.missing().isEmpty()) {
            return;
        }
        if (leads) {
            plan(found.missing());
        }
        if (marks.get(PLAN) instanceof byte[] plan) {
            restore(found.missing(), RecoveryPlan.read(plan));
        }
    }

    private void countsAfter(int merge) {
        if (broughtAfter != merge) {
            broughtAfter = merge;
            counting.run();
        }
    }

    private void waitsFor(Set<Integer> behind) {
        if (!this.behind) {
            behindNanos = System.nanoTime();
            this.behind = true;
        }
        status = "this node has newer copies of " + behind.size() + " of " + buckets.partitionCount()
                + " partitions than their owners and backups, and does not count until these have them: "
                + behind;
        if (System.nanoTime() - behindNanos >= PATIENCE_NANOS && isReportDue()) {
            LOG.warn("{}", status);
        }
    }

    /** Reports the incarnations that brought buckets know and that are no members any more. */
    private void tellDeparted() {
        Set<Long> met = brought.met();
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
     * Publishes which copies this member brings, even if there are none. The entry's name is the id that Hazelcast gives a member with each join: what a member told on
     * one side of a split says nothing about the other side.
     */
    private void tell(UUID self) {
        ReplicaInventory now = ReplicaInventory.of(storage, brought.all(), buckets.partitionCount());
        if (!self.equals(toldAs) || !now.equals(told)) {
            if (storage.hasLeft()) {
                leftForGood();
            } else if (!storage.node().isEmpty()) {
                marks.set(NAME_PREFIX + storage.node(), nodeId);
            }
            inventories.tell(self.toString(), now);
            if (toldAs != null && !self.equals(toldAs)) {
                inventories.forget(toldAs.toString());
            }
            told = now;
            toldAs = self;
        }
    }

    /** Chooses a copy for each missing bucket. Decides anew each time, since members come, go and bring other copies. */
    private void plan(Set<Integer> missing) {
        List<String> waiting = new ArrayList<>();
        String[] sources = new String[buckets.partitionCount()];
        Arrays.fill(sources, "");
        try {
            Map<String, ReplicaInventory> all = inventories.all();
            RecoveryPlan.Rules rules = rules();
            Map<String, ReplicaInventory> counted = RecoveryPlan.counted(all);
            requireEnough(counted.size(), all.size() - counted.size(), rules);
            for (int partition : missing) {
                try {
                    sources[partition] = source(counted, partition, rules);
                } catch (RecoveryPlan.NotYet notYet) {
                    waiting.add(String.valueOf(notYet.getMessage()));
                }
            }
        } catch (RecoveryPlan.NotYet notYet) {
            waiting.add(String.valueOf(notYet.getMessage()));
        }
        marks.set(PLAN, new RecoveryPlan("", List.of(sources), List.of()).toBytes());
        if (!waiting.isEmpty()) {
            report(missing, waiting);
        }
    }

    private String source(Map<String, ReplicaInventory> inventories, int partition, RecoveryPlan.Rules rules)
            throws RecoveryPlan.NotYet {
        String source = RecoveryPlan.source(inventories, partition, rules);
        if (source.isEmpty()) {
            if (!rules.salvage()) {
                throw new RecoveryPlan.NotYet("no member that is here has a copy of partition " + partition
                        + "; storage.recovery=salvage begins it empty");
            }
            LOG.error(
                    "no member has a copy of a partition, it begins empty: the operator wants so; partition={}",
                    partition);
            var unused = buckets.map().executeOnKey(buckets.key(partition), new FormationProcessor(partition, true));
        }
        return source;
    }

    private RecoveryPlan.Rules rules() {
        int known = (int) marks.keySet().stream()
                .filter(key -> key.startsWith(NAME_PREFIX))
                .count();
        RecoveryOverride allowance = RecoveryOverride.of(hazelcast.getCluster().getMembers());
        return new RecoveryPlan.Rules(
                Math.max(AgreedSize.of(marks, settings.members().expected()), known),
                allowance.members(),
                settings.buckets().backupsRequired(),
                allowance.salvage());
    }

    private static void requireEnough(int here, int drained, RecoveryPlan.Rules rules) throws RecoveryPlan.NotYet {
        int needed = rules.recoveryMembers() > 0
                ? rules.membersNeeded()
                : Math.max(1, rules.expectedMembers() - rules.backupsRequired());
        if (here < needed) {
            throw new RecoveryPlan.NotYet(here + " of " + needed
                    + " members are here whose copies must be known" + RecoveryPlan.drained(drained)
                    + RecoveryPlan.remedy(here, rules));
        }
    }

    /** How many members were not drained. */
    private int serving() {
        return (int) hazelcast.getCluster().getMembers().stream()
                .filter(member -> {
                    ReplicaInventory said = inventories.of(member);
                    return said == null || !said.left();
                })
                .count();
    }

    private void report(Set<Integer> missing, List<String> waiting) {
        if (isReportDue()) {
            LOG.error(
                    "partitions are unavailable, all members that hold them were away; partitions={}: {}",
                    missing,
                    waiting);
        }
    }

    private boolean isReportDue() {
        long now = System.nanoTime();
        boolean due = now - reportedNanos >= TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS);
        if (due) {
            reportedNanos = now;
        }
        return due;
    }

    private void restore(Set<Integer> missing, RecoveryPlan plan) {
        if (membership.nodeIds().size() < serving()) {
            return; // not all members' incarnations are known, so nobody can tell yet which nodes are gone
        }
        String self = String.valueOf(toldAs);
        for (RecoveredReplica copy : brought.all()) {
            int partition = copy.partition();
            if (copy.bucket() != null
                    && missing.contains(partition)
                    && self.equals(plan.sources().get(partition))) {
                brought.bring(copy, "a lost bucket is back, from this member");
            }
        }
        tellDeparted();
    }
}
