package io.covey.cluster;

import com.hazelcast.cluster.Member;
import java.util.Collection;

/** What a member announces about itself when it joins. */
public final class MemberAttributes {
    /** The node's incarnation when its member started. */
    public static final String INCARNATION = "covey.incarnation";

    /**
     * The {@code address:port} to which the node's event bus is bound. A host name would make each other node depend on
     * its own resolver, which may not know the name yet, or may cache the address of the node's previous process.
     */
    public static final String EVENT_BUS = "covey.event-bus";

    /** The settings that must be equal on all members. */
    public static final String COMMON = "covey.common";

    /** The member's {@code cluster.minimum-members}. */
    public static final String MINIMUM = "covey.minimum-members";

    /** How many threads serve the member's partitions. */
    public static final String PARTITION_THREADS = "covey.partition-threads";

    /** Whether the member stores spilled messages. */
    public static final String SPILL = "covey.spill";

    /** Whether the member runs with {@code storage.durability=fsync}. */
    public static final String FSYNC = "covey.fsync";

    /** The attribute that Vert.x reads its node id from. */
    public static final String NODE_ID = "__vertx.nodeId";

    private MemberAttributes() {}

    /** Returns a member's number of partition threads. Partition p runs on thread p modulo this number. */
    public static int partitionThreads(Member member) {
        String count = member.getAttribute(PARTITION_THREADS);
        return count == null ? 1 : Integer.parseInt(count);
    }

    /** Returns the fewest nodes with which a member serves, apart from its quorum. */
    public static int minimumMembers(Member member) {
        return Integer.parseInt(member.getAttributes().getOrDefault(MINIMUM, "0"));
    }

    /** Returns whether every member syncs before it acknowledges. */
    public static boolean allSync(Collection<Member> members) {
        return members.stream().allMatch(member -> Boolean.parseBoolean(member.getAttribute(FSYNC)));
    }

    /** Returns whether buckets may spill, which needs every member to store the chunks of its replicas. */
    public static boolean allSpill(Collection<Member> members) {
        return members.stream().allMatch(member -> Boolean.parseBoolean(member.getAttribute(SPILL)));
    }
}
