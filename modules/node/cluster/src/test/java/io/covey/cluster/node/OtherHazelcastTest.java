package io.covey.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.PlainMembers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node with another minor version of Hazelcast meets a cluster that runs: it ends, and says why and what to do. */
@Timeout(180)
@Tag("slow")
class OtherHazelcastTest {
    /** Has Hazelcast take itself for another version, as its own tests do. */
    private static final String VERSION = "hazelcast.internal.override.version";

    @Test
    void anUpgradedNodeIsToldToComeWithAllOthers() {
        try (PlainMembers members = new PlainMembers()) {
            assertRefused(members, members.start(null));
        }
    }

    @Test
    void soIsOneThatIsRejectedByPlainHazelcast() {
        try (PlainMembers members = new PlainMembers()) {
            assertRefused(members, members.startUnguarded());
        }
    }

    private static void assertRefused(PlainMembers members, HazelcastInstance first) {
        System.setProperty(VERSION, "5.8.1");
        try {
            assertThatThrownBy(() -> members.startInVain(null))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("the cluster rejected this node", "5.8.1", "5.7", "stop all nodes");
        } finally {
            System.clearProperty(VERSION);
        }
        assertThat(first.getCluster().getMembers()).hasSize(1);
    }
}
