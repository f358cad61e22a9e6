package io.covey.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import org.jspecify.annotations.Nullable;

/** Looks up the node names of Hazelcast members, for log lines and error messages. Thread-safe. */
final class MemberNames {
    /** Member attribute with the node's name. Nodes of earlier releases do not set it. */
    static final String ATTRIBUTE = "covey.node-name";

    private MemberNames() {}

    /** Returns a member's node name, or its address if it has not published a name. */
    static String of(Member member) {
        String name = member.getAttribute(ATTRIBUTE);
        return name == null ? member.getAddress().toString() : name;
    }

    /** Returns the node name for a Vert.x node id, or the id itself if no current member has it. */
    static String ofNodeId(HazelcastInstance hazelcast, @Nullable String nodeId) {
        String id = String.valueOf(nodeId);
        try {
            return hazelcast.getCluster().getMembers().stream()
                    .filter(member -> id.equals(member.getAttribute(HazelcastConfiguration.NODE_ID)))
                    .findAny()
                    .map(MemberNames::of)
                    .orElse(id);
        } catch (HazelcastInstanceNotActiveException stopped) {
            return id; // a stopped member has no member list
        }
    }
}
