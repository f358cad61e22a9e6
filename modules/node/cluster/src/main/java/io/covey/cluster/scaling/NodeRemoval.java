package io.covey.cluster.scaling;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.MemberNames;
import io.covey.cluster.membership.AgreedSize;
import io.covey.cluster.recovery.LostPartitionRecovery;
import io.covey.cluster.replication.PartitionHost;
import io.covey.cluster.replication.ReplicaCheck;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a dead node from the cluster size. It requires what a drain establishes: the node holds no lease, and the
 * other nodes have all replicas. Thread-safe.
 */
public final class NodeRemoval {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.NodeRemoval");

    private final HazelcastInstance hazelcast;
    private final ClusterSettings settings;
    private final LostPartitionRecovery recovery;
    private final ReplicaCheck replicas;
    private final StopSafety copies;

    /** The removal is not safe. The message gives the reason. */
    public static final class RejectedException extends Exception {
        private static final long serialVersionUID = 1L;

        RejectedException(String message) {
            super(message);
        }
    }

    public NodeRemoval(
            HazelcastInstance hazelcast,
            ClusterSettings settings,
            LostPartitionRecovery recovery,
            ReplicaCheck replicas,
            StopSafety copies) {
        this.hazelcast = hazelcast;
        this.settings = settings;
        this.recovery = recovery;
        this.replicas = replicas;
        this.copies = copies;
    }

    /**
     * The nodes of the cluster.
     *
     * @param size the agreed size, or 0 if there is none yet
     * @param running the names of the members, oldest first
     * @param known the names of all nodes that have joined with a disk since the last full restart, and have not left
     */
    public record Roster(int size, List<String> running, List<String> known) {}

    /** Returns the current nodes. Blocks. */
    public Roster roster() {
        return new Roster(AgreedSize.of(hazelcast.getMap(ClusterMaps.CLUSTER), 0), running(), recovery.knownDisks());
    }

    /** Returns the names of the members, oldest first. Does not block. */
    public List<String> running() {
        return hazelcast.getCluster().getMembers().stream().map(MemberNames::of).toList();
    }

    /** Removes a node, and returns the cluster size afterwards. Blocks on the other nodes. */
    public int remove(String node) throws RejectedException {
        try {
            return checkAndRemove(node);
        } catch (HazelcastException | IOException unavailable) {
            throw new RejectedException("another node did not respond (" + unavailable.getMessage() + "); retry");
        }
    }

    private int checkAndRemove(String node) throws RejectedException, IOException {
        Set<Member> members = hazelcast.getCluster().getMembers();
        List<String> running = members.stream().map(MemberNames::of).toList();
        require(!running.contains(node), "it is still a member; use `covey drain` for a running node");
        require(members.stream().noneMatch(Member::isLiteMember), "another node is joining or leaving");
        int size = AgreedSize.of(hazelcast.getMap(ClusterMaps.CLUSTER), 0);
        require(size > 0 && members.size() >= settings.quorumOf(size), "the running nodes have no quorum");

        int missing = size - members.size();
        List<String> down = recovery.knownDisks().stream()
                .filter(name -> !running.contains(name))
                .toList();
        // The name of a node is unknown if it has no disk, or has never joined.
        require(down.contains(node) || missing > down.size(), "it is not among the nodes that are down: " + down);
        // If more names are down than nodes are missing, a replacement has already taken a place.
        int after = missing >= down.size() ? size - 1 : size;
        int needed = PartitionHost.of(hazelcast).replicasForWrite();
        require(
                members.size() >= needed,
                members.size() + " nodes are running, and " + needed + " are needed for the replicas of a write");
        require(
                !recovery.abandon(node),
                "the partitions that waited for its disk now recover without it; retry when their replicas are rebuilt");
        requireSettled(members);

        require(
                AgreedSize.tryRemove(hazelcast, settings, node, size, after),
                "the cluster size has just changed; retry in a few seconds");
        recovery.forget(node);
        LOG.warn(
                "dead node removed; node={} clusterSize={}; it can return only with an empty data directory",
                node,
                after);
        return after;
    }

    private void requireSettled(Set<Member> members) throws RejectedException, IOException {
        if (!replicas.behind().isEmpty() || !copies.arePartitionsComplete()) {
            String outOfSpace = copies.lastCheck().outOfSpace();
            throw new RejectedException("the running nodes do not have all replicas yet; "
                    + (outOfSpace.isEmpty() ? "retry when they are rebuilt" : outOfSpace));
        }
        require(
                recovery.millisSinceDeparture() >= AgreedSize.leaseWithMarginMillis(settings)
                        && members.equals(hazelcast.getCluster().getMembers()),
                "a node may still hold its lease; retry in a few seconds");
    }

    private static void require(boolean condition, String reason) throws RejectedException {
        if (!condition) {
            throw new RejectedException(reason);
        }
    }
}
