package io.covey.cluster.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cluster.CapturedLog;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When all nodes stop together with {@code cluster.drain-on-stop}, a drained node can outlive those with its data. */
@Timeout(120)
@Tag("slow")
class LastNodeDrainedTest {
    @Test
    void aDrainedNodeThatOutlivesTheOthersReportsThatTheSizeIsUnchanged() throws InterruptedException {
        try (TestCluster cluster = TestCluster.of(2, 0);
                CapturedLog log = new CapturedLog()) {
            TestMember drained = cluster.youngest();
            TestMember other = cluster.oldest();
            drained.node.drain().begin();
            drained.await(drained.node.drain()::isWithoutData);
            cluster.crash(other);
            drained.await(
                    () -> Replicas.hazelcast(drained).getCluster().getMembers().size() == 1);

            // The remaining steps of a drain and a shutdown.
            drained.node.drain().announce();
            assertThat(drained.node.drain().remainingNodes()).isZero();
            assertThat(drained.node.drain().behind()).isEmpty();
            assertThat(drained.node.recordDrained()).isFalse();

            assertThat(log.warnings).anyMatch(line -> line.startsWith("cannot remove this node from the cluster size"));
        }
    }
}
