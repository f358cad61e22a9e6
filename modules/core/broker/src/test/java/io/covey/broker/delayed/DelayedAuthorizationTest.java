package io.covey.broker.delayed;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.EventCommand;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class DelayedAuthorizationTest implements Credential, DueMessageAuthorizer {
    private final TestCluster cluster = new TestCluster()
            .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(
                    new SessionSettings.Extensions(false, false, DelayedSettings.DEFAULT, List.of("door"), List.of()))))
            .with((connect, peer, answer) ->
                    answer.accept(AuthenticationStep.of(ReasonCode.SUCCESS).identifiedBy(this, null)));
    private boolean isLoaded = true;

    @Override
    public String revocation() {
        return null;
    }

    @Override
    public String subject() {
        return "ann";
    }

    @Override
    public BooleanSupplier prepare(String clientId, String subject) {
        return () -> isLoaded;
    }

    @Override
    public boolean mayPublish(String clientId, String subject, Message message) {
        return isLoaded && subject.equals("ann") && !message.topic().equals("door");
    }

    private TestCluster.TestNode start() {
        TestCluster.TestNode node = cluster.start(1, 1);
        node.node.authorizeDueMessages(this);
        return node;
    }

    private static TestClient subscriber(TestCluster.TestNode node, String clientId, String filter) {
        TestClient client = node.client().connect(clientId, false, 3_600);
        client.subscribe(filter, QoS.AT_LEAST_ONCE);
        return client;
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.time.pass(1_000);
            cluster.deliverOutboxes();
        }
    }

    @Test // [one outcome]
    void aMessageThatIsDeniedWhenDueIsKeptWithOneReceipt() {
        TestCluster.TestNode node = start();
        TestClient device = subscriber(node, "device", "+");

        TestClient ann = node.client().connect("ann", true, 0);
        ann.publish("$delayed/1/door", "open", QoS.AT_LEAST_ONCE);
        ann.publish("$delayed/1/light", "on", QoS.AT_LEAST_ONCE);
        passSeconds(10);

        assertThat(device.payloads()).containsExactly("on");
        assertThat(node.events.dropped).isEmpty();
        assertThat(cluster.buckets.commands(DeclarationCommand.AppendDeadLetter.class))
                .hasSize(1);
        assertThat(cluster.buckets.commands(EventCommand.ReportOutcome.class))
                .extracting(report -> report.outcome().reason())
                .containsExactly("not_authorized");
    }

    @Test // [message ordering]
    void dueMessagesWaitInOrderForTheirUser() {
        TestCluster.TestNode node = start();
        TestClient device = subscriber(node, "device", "+");
        TestClient ann = node.client().connect("ann", true, 0);
        isLoaded = false;
        List.of("a", "b", "c").forEach(payload -> ann.publish("$delayed/1/light", payload, QoS.AT_LEAST_ONCE));
        passSeconds(15);
        assertThat(device.payloads()).isEmpty();

        isLoaded = true;
        passSeconds(2);
        assertThat(device.payloads()).containsExactly("a", "b", "c");
    }
}
