package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueMoveTest {
    @Test
    void movesOnlyTheOldestMessagesUpToTheLimit() {
        TestCluster cluster = new TestCluster();
        TestCluster.TestNode node = cluster.start(1, 1);
        TestClient source = node.client().connect("from", false, 600);
        source.subscribe("t", QoS.AT_LEAST_ONCE);
        source.disconnect();
        TestClient target = node.client().connect("to", false, 600);
        List.of("1", "2", "3").forEach(payload -> target.publish("t", payload, QoS.AT_LEAST_ONCE));
        cluster.time.pass(500);

        List<QueueMove.Outcome> outcomes = new ArrayList<>();
        node.node.moveQueue("from", "to", 2, outcomes::add);
        cluster.time.pass(500);

        assertThat(outcomes).containsExactly(new QueueMove.Outcome(2, ""));
        assertThat(target.payloads()).containsExactly("1", "2");
        assertThat(node.client().connect("from", false, 600).payloads()).containsExactly("3");
    }
}
