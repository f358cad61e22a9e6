package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.Partitions;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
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

    @Test
    void movesQueuedQos0Messages() {
        TestCluster cluster = queueingQos0(FormatVersion.NEWEST);
        TestCluster.TestNode node = cluster.start(1, 1);

        assertThat(moveMixedQueue(cluster, node)).containsExactly(new QueueMove.Outcome(3, ""));
        assertThat(node.client().connect("to", false, 600).payloads()).containsExactly("1", "2", "3");
    }

    @Test
    void aSessionWithAQos0MessageInFlightIsAdopted() {
        TestCluster cluster = queueingQos0(FormatVersion.OLDEST);
        TestCluster.TestNode node = cluster.start(1, 1);
        TestCluster.TestNode failing = cluster.start(2, 1);
        failing.client().connect("from", false, 600).subscribe("t", QoS.AT_LEAST_ONCE);
        TestClient first = node.client().connect("first", true, 0);
        TestClient second = node.client().connect("second", true, 0);
        cluster.time.pass(100);
        cluster.lost = message -> true; // the bucket dispatches the messages, but the connection never sends them
        first.publish("t", "1", QoS.AT_MOST_ONCE);
        cluster.time.pass(5);
        second.publish("t", "2", QoS.AT_LEAST_ONCE);
        second.publish("t", "3", QoS.AT_LEAST_ONCE);
        cluster.time.pass(5);
        // Messages before an acknowledged one are not parked.
        Command acknowledge = new Command.Acknowledge("from", 1, new long[] {3}, new long[0]);
        int partition = Partitions.ofClient("from", TestCluster.PARTITIONS);
        cluster.time.turn(() -> node.commands.submit(partition, acknowledge, true, result -> {}));
        cluster.time.pass(5);
        cluster.kill(failing);
        cluster.lost = message -> false;
        cluster.time.pass(100);

        List<String> outcomes = new ArrayList<>();
        Namespace tenant = Namespace.of("acme");
        node.node.adoptSession("from", tenant, outcomes::add);
        cluster.time.pass(500);

        assertThat(outcomes).containsExactly("");
        cluster.with((connect, peer, result) ->
                result.accept(AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, tenant))));
        assertThat(cluster.start(3, 1).client().connect("from", false, 600).payloads())
                .containsExactly("1", "2");
    }

    private static TestCluster queueingQos0(int format) {
        return new TestCluster()
                .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(
                        new SessionSettings.Extensions(true, false, DelayedSettings.DEFAULT))))
                .atFormat(format);
    }

    private static List<QueueMove.Outcome> moveMixedQueue(TestCluster cluster, TestCluster.TestNode node) {
        TestClient source = node.client().connect("from", false, 600);
        source.subscribe("t", QoS.AT_LEAST_ONCE);
        source.disconnect();
        TestClient target = node.client().connect("to", false, 600);
        target.publish("t", "1", QoS.AT_LEAST_ONCE);
        target.publish("t", "2", QoS.AT_MOST_ONCE);
        target.publish("t", "3", QoS.AT_LEAST_ONCE);
        cluster.time.pass(500);
        target.disconnect();

        List<QueueMove.Outcome> outcomes = new ArrayList<>();
        node.node.moveQueue("from", "to", 10, outcomes::add);
        cluster.time.pass(500);
        return outcomes;
    }
}
