package io.covey.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks up the node names of Hazelcast members, for log lines and error messages. Thread-safe. */
public final class MemberNames {
    /** Member attribute with the node's name. */
    public static final String ATTRIBUTE = "covey.node-name";

    private static final long POLL_MILLIS = 100;
    private static final Logger LOG = LoggerFactory.getLogger(MemberNames.class);

    private MemberNames() {}

    /**
     * Checks that no older member has this member's name. That member may be this node's previous process at another
     * address, so the call blocks for as long as the cluster can take to remove it.
     *
     * @throws ForeignDirectoryException if the name stays in use
     */
    public static void requireUnique(HazelcastInstance hazelcast, ClusterSettings.Timing timing) {
        long seconds = timing.heartbeatMaxSeconds() + 3L * timing.heartbeatIntervalSeconds();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Member other = olderWithSameName(hazelcast);
        if (other != null) {
            LOG.warn(
                    "another member has this node's name, waiting for it to leave; node={} address={} timeoutSeconds={}",
                    of(other),
                    other.getAddress(),
                    seconds);
        }
        try {
            while (other != null && System.nanoTime() - deadline < 0) {
                Thread.sleep(POLL_MILLIS);
                other = olderWithSameName(hazelcast);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (other != null) {
            throw new ForeignDirectoryException(
                    "node.name: '" + of(other) + "' is in use by the running node at " + other.getAddress()
                            + "; this node does not join. To add a node, give it its own name and an empty storage.directory, not a copy of another node's");
        }
    }

    private static @Nullable Member olderWithSameName(HazelcastInstance hazelcast) {
        String name = of(hazelcast.getCluster().getLocalMember());
        return hazelcast.getCluster().getMembers().stream()
                .takeWhile(member -> !member.localMember())
                .filter(member -> name.equals(member.getAttribute(ATTRIBUTE)))
                .findFirst()
                .orElse(null);
    }

    /** Returns a member's node name, or its address if it has not published a name. */
    public static String of(Member member) {
        String name = member.getAttribute(ATTRIBUTE);
        return name == null ? member.getAddress().toString() : name;
    }

    /** Returns the node name for a Vert.x node id, or the id itself if no current member has it. */
    public static String ofNodeId(HazelcastInstance hazelcast, @Nullable String nodeId) {
        String id = String.valueOf(nodeId);
        try {
            return hazelcast.getCluster().getMembers().stream()
                    .filter(member -> id.equals(member.getAttribute(MemberAttributes.NODE_ID)))
                    .findAny()
                    .map(MemberNames::of)
                    .orElse(id);
        } catch (HazelcastInstanceNotActiveException stopped) {
            return id; // a stopped member has no member list
        }
    }
}
