package io.covey.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.spi.impl.executionservice.impl.ExecutionServiceImpl;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class QuietMemberTest {
    /** It would wake two threads ten times a second in each node. */
    @Test
    void aMemberDoesNotPollForFuturesThatNobodyMakes() {
        try (TestCluster cluster = TestCluster.of(1, 0)) {
            ExecutionServiceImpl executions = (ExecutionServiceImpl)
                    Replicas.engine(cluster.members.get(0)).getExecutionService();

            assertThat(executions.getScheduledExecutorService().getQueue())
                    .isNotEmpty()
                    .noneMatch(task -> task.toString().contains("CompletableFutureTask"));
        }
    }
}
