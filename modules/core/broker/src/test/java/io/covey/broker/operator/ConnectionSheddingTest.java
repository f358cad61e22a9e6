package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Disconnect;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionSheddingTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);

    private int shed(int count, long startedAtMillis) {
        List<Integer> results = new ArrayList<>();
        node.node.shedConnections(count, startedAtMillis, results::add);
        cluster.time.pass(100);
        assertThat(results).hasSize(1);
        return results.get(0);
    }

    @Test
    void persistentSessionsOfAnyShardAreClosedBeforeTransientOnes() {
        TestClient clean = node.client(1).connect("clean", true, 0);
        List<TestClient> persistent =
                List.of(node.client(0).connect("a", true, 60), node.client(0).connect("b", true, 60));

        assertThat(shed(2, Long.MAX_VALUE)).isEqualTo(2);

        assertThat(persistent)
                .allSatisfy(client -> assertThat(client.all(Disconnect.class))
                        .extracting(Disconnect::reason)
                        .containsExactly(ReasonCode.USE_ANOTHER_SERVER));
        assertThat(clean.closed).isFalse();
        assertThat(shed(5, Long.MAX_VALUE)).isEqualTo(1);
        assertThat(clean.closed).isTrue();
    }

    @Test
    void aGroupKeepsItsTransientMembersAndTheirBacklog() {
        TestClient worker = node.client(0);
        worker.acknowledges = false;
        worker.receiveMaximum = 1;
        worker.connect("worker", true, 0).subscribe("$share/g/jobs", QoS.AT_LEAST_ONCE);
        node.client(1).connect("persistent", true, 60).subscribe("$share/other/jobs", QoS.AT_LEAST_ONCE);
        TestClient device = node.client(1).connect("device", true, 0);
        List.of("1", "2", "3").forEach(job -> device.publish("jobs", job, QoS.AT_LEAST_ONCE));
        cluster.time.pass(100);

        assertThat(shed(3, Long.MAX_VALUE)).isEqualTo(2);

        worker.acknowledges = true;
        worker.acknowledgeAll();
        cluster.time.pass(1_000);
        assertThat(worker.payloads()).containsExactly("1", "2", "3");
    }

    @Test
    void aClientThatConnectedDuringTheRebalanceIsNotPreferred() {
        TestClient older = node.client(0).connect("older", true, 0);
        TestClient returned = node.client(0).connect("returned", true, 60);

        assertThat(shed(1, 0)).isEqualTo(1);

        assertThat(older.closed).isTrue();
        assertThat(returned.closed).isFalse();
    }
}
