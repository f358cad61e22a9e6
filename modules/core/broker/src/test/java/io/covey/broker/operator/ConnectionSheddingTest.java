package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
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

        assertThat(persistent).allSatisfy(client -> assertThat(client.all(Disconnect.class))
                .extracting(Disconnect::reason)
                .containsExactly(ReasonCode.USE_ANOTHER_SERVER));
        assertThat(clean.closed).isFalse();
        assertThat(shed(5, Long.MAX_VALUE)).isEqualTo(1);
        assertThat(clean.closed).isTrue();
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
