package io.covey.cluster.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.MemberAttributeConfig;
import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.MemberNames;
import io.covey.grid.AttributeUpdate;
import io.covey.grid.GridMember;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides a node's backup count. With {@code cluster.backup-count: auto}, that is the count of the running cluster, or
 * else the one on the node's disk, or else that of a new cluster.
 */
public final class BackupCount {
    public static final int OF_NEW_CLUSTER = 2;

    /** The default of Covey 0.5, which did not record its count on disk. */
    private static final int OF_RELEASE_0_5 = 1;

    /** Member attribute: the count that the member uses. The other members see its value from before it joined. */
    public static final String ATTRIBUTE = "covey.backup-count";

    /** Member attribute: whether that count is only that of a new cluster, which any other member's count overrides. */
    private static final String PROVISIONAL = "covey.backup-count-provisional";

    static final String KEY = "cluster.backup-count";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.BackupCount");

    private BackupCount() {}

    /** Returns the settings with which a node starts its member. */
    public static ClusterSettings beforeJoin(ClusterSettings configured, ClusterStorage storage) {
        return configured.buckets().isAutomatic() && !storage.formation().isEmpty()
                ? configured.withBackupCount(storage.backupCount().orElse(OF_RELEASE_0_5))
                : configured;
    }

    /** Sets the attributes with which a member joins. */
    public static void publish(ClusterSettings settings, ClusterStorage storage, MemberAttributeConfig attributes) {
        boolean provisional =
                settings.buckets().isAutomatic() && storage.formation().isEmpty();
        attributes
                .setAttribute(ATTRIBUTE, Integer.toString(settings.buckets().backupCount()))
                .setAttribute(PROVISIONAL, Boolean.toString(provisional));
    }

    private static boolean isProvisional(Member member) {
        return Boolean.parseBoolean(member.getAttribute(PROVISIONAL));
    }

    /** Returns whether this member and the oldest one must have the same count. */
    static boolean isSettled(HazelcastInstance hazelcast) {
        return !isProvisional(oldest(hazelcast))
                && !isProvisional(hazelcast.getCluster().getLocalMember());
    }

    /** Makes this member's count final. Call it when the cluster has formed. */
    public static void settle(HazelcastInstance hazelcast) {
        AttributeUpdate.set(hazelcast.getCluster().getLocalMember(), PROVISIONAL, "false");
    }

    /**
     * Checks that no member overrides this member's provisional count. Call it until the cluster has formed.
     *
     * @return why this member must start again, or the empty string
     */
    public static String conflict(HazelcastInstance hazelcast) {
        Member self = hazelcast.getCluster().getLocalMember();
        return hazelcast.getCluster().getMembers().stream()
                .filter(other -> isProvisional(self) && !isProvisional(other) && of(other) != of(self))
                .map(other -> "this node has started as if the cluster were new, but " + KEY + " is " + of(other)
                        + " on node " + MemberNames.of(other) + "; start this node again, and it adopts that number")
                .findFirst()
                .orElse("");
    }

    /** Adopts the oldest member's count unless one is configured. Call it before this member holds any replica. */
    public static ClusterSettings afterJoin(ClusterSettings own, HazelcastInstance hazelcast, ClusterStorage storage) {
        if (!own.buckets().isAutomatic() || isProvisional(oldest(hazelcast))) {
            return own;
        }
        settle(hazelcast);
        int count = ofOldest(hazelcast);
        if (count == own.buckets().backupCount()) {
            return own;
        }
        if (!storage.formation().isEmpty()) {
            LOG.warn(
                    "the running cluster has another backup count than this node's disk, adopting it; from={} to={}",
                    own.buckets().backupCount(),
                    count);
        }
        GridMember.of(hazelcast).setBackupCount(ClusterMaps.BUCKETS, count);
        AttributeUpdate.set(hazelcast.getCluster().getLocalMember(), ATTRIBUTE, Integer.toString(count));
        return own.withBackupCount(count);
    }

    /** Returns the count of the cluster. Only the oldest member's own attribute is always current. */
    static int ofOldest(HazelcastInstance hazelcast) {
        return of(oldest(hazelcast));
    }

    private static Member oldest(HazelcastInstance hazelcast) {
        return hazelcast.getCluster().getMembers().iterator().next();
    }

    private static int of(Member member) {
        // A member that lacks the attribute is too old, which the check of its format version reports.
        return Integer.parseInt(member.getAttributes().getOrDefault(ATTRIBUTE, Integer.toString(OF_RELEASE_0_5)));
    }
}
