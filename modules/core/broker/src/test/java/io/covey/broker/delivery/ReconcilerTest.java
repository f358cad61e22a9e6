package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReconcilerTest {
    private static final int ROUND_MILLIS = 7_000;

    private final TestCluster cluster = new TestCluster();

    private List<TestClient> connect(TestCluster.TestNode node, int count) {
        List<TestClient> clients = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "c" + i)
                .filter(id -> Partitions.ofClient(id, TestCluster.PARTITIONS) == 0)
                .limit(count)
                .map(id -> node.client().connect(id, true, 60))
                .toList();
        cluster.buckets.submissions.clear();
        return clients;
    }

    private List<Command.Reconcile.ConnectionProgress> records() {
        return cluster.buckets.commands(Command.Reconcile.class).stream()
                .flatMap(command -> command.sessions().stream())
                .toList();
    }

    private void publishWithoutHints() {
        cluster.lost = message -> message instanceof ShardMessage.Hints;
        cluster.start(2, 1).client().connect("publisher", true, 0).publish("a", "1", QoS.AT_LEAST_ONCE);
        cluster.time.pass(ROUND_MILLIS);
    }

    @Test
    void onlyAConnectionWithPendingMessagesIsReconciled() {
        TestClient subscriber = connect(cluster.start(1, 1), 100).get(50);
        subscriber.subscribe("a", QoS.AT_LEAST_ONCE);
        cluster.time.pass(ROUND_MILLIS);
        assertThat(records()).isEmpty();

        publishWithoutHints();
        cluster.time.pass(ROUND_MILLIS);

        assertThat(subscriber.payloads()).containsExactly("1");
        assertThat(records()).hasSize(1);
    }

    @Test
    void pollsAreNotReplicated() {
        connect(cluster.start(1, 1), 10);
        cluster.time.pass(3 * ROUND_MILLIS);

        assertThat(cluster.buckets.submissions)
                .filteredOn(each -> each.batch().commands().stream()
                        .allMatch(MaintenanceCommand.ListPendingSessions.class::isInstance))
                .isNotEmpty()
                .allMatch(each -> each.batch().isRead());
    }

    @Test
    void morePendingSessionsThanAResultListsAreAllReconciled() {
        List<TestClient> clients = connect(cluster.start(1, 1), MaintenanceCommand.ListPendingSessions.MAX + 10);
        clients.forEach(client -> client.subscribe("a", QoS.AT_LEAST_ONCE));

        publishWithoutHints();

        assertThat(clients).allMatch(client -> client.payloads().size() == 1);
    }

    @Test
    void anIdleConnectionThatHasLostItsSessionIsClosed() {
        TestCluster.TestNode node = cluster.start(1, 1);
        int partition = Partitions.ofClient("lost", TestCluster.PARTITIONS);
        TestClient lost = node.client().connect("lost", true, 60);
        Command takeover = new Command.OpenSession(
                "lost", new ShardAddress(9, 0), false, 60, 10, null, Command.OpenSession.IMMEDIATE);
        cluster.time.turn(() -> node.commands.submit(partition, takeover, true, result -> {}));

        cluster.time.pass(ROUND_MILLIS);

        assertThat(lost.closed).isTrue();
        assertThat(cluster.buckets.commands(MaintenanceCommand.ListPendingSessions.class))
                .isNotEmpty();
    }
}
