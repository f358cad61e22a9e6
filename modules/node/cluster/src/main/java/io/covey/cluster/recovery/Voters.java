package io.covey.cluster.recovery;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.RecoveryOverride;
import io.covey.cluster.membership.AgreedSize;
import io.covey.control.RejoinRule;
import io.covey.storage.StorageException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link RejoinRule}. Each member publishes in the cluster map whether it votes, and stores the last quorum
 * in which it did. Thread-safe.
 */
final class Voters {
    private static final String PREFIX = "voter/";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.Voters");

    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> marks;
    private final ClusterSettings settings;
    private final ClusterStorage storage;
    private volatile List<String> lastQuorum;

    Voters(HazelcastInstance hazelcast, ClusterSettings settings, ClusterStorage storage) {
        this.hazelcast = hazelcast;
        this.marks = hazelcast.getMap(ClusterMaps.CLUSTER);
        this.settings = settings;
        this.storage = storage;
        this.lastQuorum = storage.lastQuorum();
    }

    /** Returns the rule for an agreed size, which is 0 while it is unknown. */
    RejoinRule rule(int agreedNodes) {
        int size = agreedNodes > 0 ? agreedNodes : settings.members().expected();
        return RejoinRule.of(size, settings.quorumOf(size), settings.buckets().backupsRequired());
    }

    /** Publishes that the owners have this member's replicas, and whether it votes. Blocks. */
    void publish(UUID self, boolean votes) {
        marks.set(PREFIX + self, votes);
    }

    /** Returns why this member must not vote yet, or the empty string. Call it once the owners have its replicas. Blocks. */
    String waitReason(UUID self) {
        RejoinRule rule = rule(AgreedSize.of(marks, 0));
        if (!rule.applies()) {
            return "";
        }
        publish(self, false);
        Set<Member> members = hazelcast.getCluster().getMembers();
        List<String> voters = new ArrayList<>();
        int compared = 0;
        for (Member member : members) {
            Object votes = marks.get(PREFIX + member.getUuid());
            compared += votes == null ? 0 : 1;
            if (Boolean.TRUE.equals(votes)) {
                voters.add(member.getUuid().toString());
            }
        }
        if (rule.mayVote(voters, compared, lastQuorum)) {
            return "";
        }
        int override = RecoveryOverride.of(members).members();
        if (override > 0 && compared >= override) {
            LOG.warn(
                    "resuming with replicas that may be stale, because of cluster.recovery-members; nodes={}",
                    compared);
            return "";
        }
        return "recovery: the replicas here may be stale, so this node does not count toward the quorum until "
                + rule.complete() + " nodes are present; " + compared
                + " are. Start or reconnect the missing members. If"
                + " they are permanently lost, cluster.recovery-members=" + compared + " continues without them and may"
                + " LOSE DATA";
    }

    /** Records the members among which this one is about to vote, if they are a quorum. Blocks on the disk. */
    synchronized void record(List<UUID> members, int agreedNodes) {
        RejoinRule rule = rule(agreedNodes);
        List<String> ids = rule.applies() ? members.stream().map(UUID::toString).toList() : List.of();
        if (members.size() >= rule.quorum() && !ids.equals(lastQuorum)) {
            lastQuorum = ids;
            try {
                storage.recordLastQuorum(ids);
            } catch (StorageException failure) {
                LOG.error(
                        "cannot record the quorum's members; after a restart, this node may not detect stale replicas",
                        failure);
            }
        }
    }

    /** Deletes the entries of members that have left. Blocks. */
    void prune() {
        Set<String> departed = new HashSet<>(marks.keySet());
        hazelcast.getCluster().getMembers().forEach(member -> departed.remove(PREFIX + member.getUuid()));
        departed.stream().filter(key -> key.startsWith(PREFIX)).forEach(marks::delete);
    }
}
