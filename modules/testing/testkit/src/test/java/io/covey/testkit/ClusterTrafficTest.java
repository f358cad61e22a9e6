package io.covey.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClusterTrafficTest {
    /** Nodes that begin at the same time all propose a term, and must not outbid each other for ever. */
    @Test
    void thirtyNodesFormACluster() {
        assertThat(new ClusterTraffic(30, 31).form()).isLessThan(10);
    }

    @Test
    @Tag("slow")
    void aMessageStaysAmongFewNodes() {
        ClusterTraffic.MessageCounts figures = new ClusterTraffic(6, 31).run();

        assertThat(figures.publish()).isBetween(1.0, 10.0);
        assertThat(figures.subscription()).as("each node confirms it").isBetween(6.0, 30.0);
    }
}
