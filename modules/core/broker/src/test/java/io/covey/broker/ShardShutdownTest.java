package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** However a shard ends, it closes its connections in slices, and reports the end only after the last one. */
class ShardShutdownTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);
    private final int slice = cluster.time.loop().sliceItems();
    private final List<TestClient> clients = IntStream.range(0, 2 * slice + 1)
            .mapToObj(i -> node.client().connect("c" + i, true, 60))
            .toList();
    private final List<Long> openWhenDone = new ArrayList<>();

    @Test
    void afterALostLease() {
        node.node.endIncarnation("a test");
        node.node.awaitAbandoned(this::done);

        assertClosedInSlices(ReasonCode.SERVER_BUSY);
    }

    @Test
    void inAStop() {
        node.node.stop(this::done);

        assertClosedInSlices(ReasonCode.SERVER_SHUTTING_DOWN);
    }

    @Test
    void whenAGradualDisconnectFallsBehind() {
        node.node.disconnect(DisconnectPace.within(1, 0), () -> {}, this::done);

        assertClosedInSlices(ReasonCode.SERVER_SHUTTING_DOWN);
    }

    private void done() {
        openWhenDone.add(clients.stream().filter(client -> !client.closed).count());
    }

    private void assertClosedInSlices(ReasonCode reason) {
        cluster.time.pass(1_000);

        assertThat(openWhenDone).containsExactly(0L);
        assertThat(clients)
                .extracting(
                        client -> Objects.requireNonNull(client.disconnected()).reason())
                .containsOnly(reason);
        assertThat(clients.stream()
                        .collect(Collectors.groupingBy(client -> client.closedInTurn, Collectors.counting()))
                        .values())
                .allMatch(closed -> closed <= slice);
    }
}
