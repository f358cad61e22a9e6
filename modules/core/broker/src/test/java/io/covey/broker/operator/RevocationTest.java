package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.ReasonCode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RevocationTest {
    private final Set<String> revoked = new HashSet<>();
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.with((connect, peer, answer) ->
                    answer.accept(AuthenticationStep.SUCCESS.identifiedBy(
                            () -> revoked.contains(connect.clientId()) ? "revoked" : null, null)))
            .start(1, 1);

    @Test
    void aScanClosesExactlyTheRevokedConnections() {
        List<TestClient> clients = IntStream.range(0, 100)
                .mapToObj(i -> node.client().connect("c" + i, true, 0))
                .toList();
        revoked.addAll(List.of("c0", "c32", "c99"));

        node.node.disconnectRevoked();
        cluster.time.pass(20);

        assertThat(IntStream.range(0, 100).filter(i -> clients.get(i).closed)).containsExactly(0, 32, 99);
        assertThat(clients.get(99).disconnected().reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    }

    @Test
    void aCredentialThatIsRevokedDuringAuthenticationIsRefused() {
        revoked.add("late");

        TestClient client = node.client().connect("late", true, 0);

        assertThat(client.connAck().reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(client.closed).isTrue();
    }
}
