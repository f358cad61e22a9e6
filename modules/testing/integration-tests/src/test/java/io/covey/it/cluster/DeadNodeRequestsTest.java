package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.it.BesideOthers;
import io.covey.it.NodeProcess;
import io.covey.testkit.LoopbackPorts;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the harness: an assertion that something is absent must not pass because the node has died. */
@BesideOthers
class DeadNodeRequestsTest {
    @Test
    void aRequestToADeadNodeFails() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start("dead", ports[0], ports[1], List.of());
        node.kill();

        assertThatThrownBy(() -> node.get("/metrics"))
                .hasMessageContainingAll("dead (exited with status 137)", "/metrics");
        assertThatThrownBy(node::isReady).isInstanceOf(UncheckedIOException.class);
    }
}
