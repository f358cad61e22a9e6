package io.covey.cluster.exclusion;

import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.membership.HazelcastMembership;
import io.covey.cluster.recovery.LostPartitionRecovery;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.PartitionHost;
import io.covey.exclusion.Degradation;
import io.covey.exclusion.MemberList;
import io.covey.exclusion.Vitals;
import io.covey.exclusion.Vitals.Flag;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Measures what the exclusion needs to know about a member's lease and replicas. Confined to the monitor's thread. */
public final class MemberVitals {
    /** A restart of the incarnation or a failover leaves a node without a term for a few seconds. */
    private static final long UNLEASED_MILLIS_MAX = 15_000;

    private static final long CHECK_MILLIS = 2_000;
    private static final long CHECK_VALID_MILLIS = 6_000;

    private final HazelcastBuckets buckets;
    private final PartitionHost host;
    private final HazelcastMembership membership;
    private final LostPartitionRecovery recovery;
    private final Map<Integer, CompletableFuture<?>> checks = new HashMap<>();
    private final Map<Integer, Long> completeAtMillis = new ConcurrentHashMap<>();
    private long leasedMillis = ExclusionMonitor.nowMillis();
    private long checkedMillis = leasedMillis - CHECK_MILLIS;

    public MemberVitals(
            HazelcastBuckets buckets,
            PartitionHost host,
            HazelcastMembership membership,
            LostPartitionRecovery recovery) {
        this.buckets = buckets;
        this.host = host;
        this.membership = membership;
        this.recovery = recovery;
    }

    /** Returns the cluster size. A node that cannot read the cluster map assumes the configured one. */
    int clusterSize(int configured) {
        int agreed = membership.agreedNodes();
        return Math.max(agreed > 0 ? agreed : configured, membership.nodeIds().size());
    }

    /** Adds the member's state to the vitals of its process. */
    Vitals addTo(Vitals process, MemberList view, boolean isBusOpen, long nowMillis) {
        HazelcastInstance member = buckets.member();
        boolean leased = host.mayOwn(member);
        if (leased
                || !isBusOpen
                || !recovery.counts()
                || view.members().size() < view.nodesMin()
                || buckets.owned() == 0) {
            leasedMillis = nowMillis;
        }
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        flags.addAll(process.flags());
        if (!isBusOpen) {
            flags.remove(Flag.BUS_READY);
        }
        if (leased) {
            flags.add(member.getCluster().getLocalMember().isLiteMember() ? Flag.QUORUM_ONLY : Flag.VOTER);
        }
        if (host.isFormed()) {
            flags.add(Flag.FORMED);
        }
        if (recovery.lost() > 0 || host.spill().lacksSource()) {
            flags.add(Flag.LACKS_DATA);
        }
        boolean lacksLease = process.fault() == null && nowMillis - leasedMillis > UNLEASED_MILLIS_MAX;
        return new Vitals(
                lacksLease ? Degradation.NO_LEASE : process.fault(),
                flags,
                process.diskMillis(),
                process.storedBytes(),
                process.freeBytes(),
                completePartitions(nowMillis));
    }

    private BitSet completePartitions(long nowMillis) {
        completeAtMillis
                .entrySet()
                .removeIf(each -> nowMillis - each.getValue() > CHECK_VALID_MILLIS
                        || !host.isReplica(buckets.member(), each.getKey()));
        BitSet complete = new BitSet();
        completeAtMillis.keySet().forEach(complete::set);
        // A starting node restores these if no member has them.
        host.storage().copies().stream()
                .filter(copy -> copy.isIntact() && !host.storage().hasLeft())
                .forEach(copy -> complete.set(copy.partition()));
        return complete;
    }

    /** Starts verifying the replicas on their threads, unless that was done recently. */
    void checkReplicas(long nowMillis) {
        if (nowMillis - checkedMillis >= CHECK_MILLIS) {
            checkedMillis = nowMillis;
            checks.values().removeIf(CompletableFuture::isDone);
            for (int partition = 0; partition < buckets.partitionCount(); partition++) {
                var unused = checks.computeIfAbsent(partition, this::check);
            }
        }
    }

    private CompletableFuture<Void> check(int partition) {
        return host.chunkExchange().isComplete(partition).thenAccept(complete -> {
            if (complete) {
                completeAtMillis.put(partition, ExclusionMonitor.nowMillis());
            } else {
                completeAtMillis.remove(partition);
            }
        });
    }
}
