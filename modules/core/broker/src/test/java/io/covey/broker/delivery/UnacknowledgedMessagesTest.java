package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnacknowledgedMessagesTest {
    /** The test cluster does not notify a connection of a load. */
    private static final int RECONCILED_MILLIS = 10_000;

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestClient publisher = node.client(1).connect("publisher", true, 0);

    private TestClient subscriber(int expirySeconds) {
        TestClient client = node.client(0).connect("subscriber", false, expirySeconds);
        client.subscribe("t", QoS.EXACTLY_ONCE);
        return client;
    }

    private void publish(String payload, int count, QoS qos) {
        for (int i = 0; i < count; i++) {
            publisher.publish("t", payload, qos);
            cluster.time.pass(i % 50 == 0 ? 2 : 0);
        }
        cluster.time.pass(1_000);
    }

    private int vanishWithOneMessageAtQos2() {
        TestClient first = subscriber(60);
        first.acknowledges = false;
        publish("in flight", 1, QoS.EXACTLY_ONCE);
        first.breakConnection();
        cluster.time.pass(100);
        return first.all(TestClient.Got.class).get(0).packetId();
    }

    @ParameterizedTest
    @CsvSource({"0, AT_LEAST_ONCE", "60, AT_LEAST_ONCE", "60, EXACTLY_ONCE"})
    @Tag("slow")
    void oneMissingAcknowledgementStopsNothing(int expirySeconds, QoS qos) { // [MQTT-2.2.1-4]
        TestClient client = subscriber(expirySeconds);
        client.fails = "fails"::equals;
        publish("fails", 1, qos);

        publish("later", 66_000, QoS.AT_LEAST_ONCE);

        List<TestClient.Got> got = client.all(TestClient.Got.class);
        assertThat(got).hasSize(66_001);
        assertThat(got)
                .filteredOn(each -> each.packetId() == got.get(0).packetId())
                .hasSize(1);
        client.breakConnection();
        TestClient again = node.client(0).connect("subscriber", false, expirySeconds);
        cluster.time.pass(100);
        assertThat(again.all(TestClient.Got.class))
                .extracting(TestClient.Got::packetId)
                .isEqualTo(expirySeconds == 0 ? List.of() : List.of(got.get(0).packetId()));
    }

    @Test
    void aRepeatedPubRecIsNotReleasedBeforeItsMessageIsBackFromDisk() { // [MQTT-4.3.3-10]
        cluster.buckets.spill = new Spill(0, 1_000);
        int packetId = vanishWithOneMessageAtQos2();

        TestClient again = node.client(0).connect("subscriber", false, 60);
        again.packet(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        cluster.time.pass(100);
        assertThat(again.all(PubRel.class)).isEmpty();
        cluster.loadSpilled();
        cluster.time.pass(RECONCILED_MILLIS);

        assertThat(again.all(TestClient.Got.class))
                .containsExactly(new TestClient.Got("t", "in flight", packetId, QoS.EXACTLY_ONCE, true, false));
        assertThat(again.all(PubRel.class)).hasSize(1);
    }

    @Test
    void thePacketIdentifierOfAPurgedMessageIsReleased() {
        int packetId = vanishWithOneMessageAtQos2();
        node.node.command("subscriber", new MaintenanceCommand.PurgeQueue("subscriber", List.of()), result -> {});
        cluster.time.pass(100);
        publish("next", 1, QoS.EXACTLY_ONCE);

        TestClient again = node.client(0).connect("subscriber", false, 60);
        cluster.time.pass(100);

        assertThat(again.payloads()).containsExactly("next");
        assertThat(again.all(PubRel.class)).extracting(PubRel::packetId).containsExactly(packetId, packetId + 1);
    }

    @Test
    void aWaitForTheDiskIsCountedAndNamedUntilItEnds() {
        cluster.buckets.spill = new Spill(0, 1_000);
        subscriber(600).disconnect();
        publish("on disk", 1, QoS.AT_LEAST_ONCE);
        node.client(0).connect("subscriber", false, 600);

        cluster.time.pass(20_000);
        assertThat(node.events.stuck).isEqualTo(1);
        assertThat(node.events.stuckReports).containsExactly("subscriber: the next message to be read from disk");

        cluster.loadSpilled();
        cluster.time.pass(RECONCILED_MILLIS);
        assertThat(node.events.stuck).isZero();
    }

    @Test
    void aWaitForTheBudgetEndsWhenItsMessageIsGone() {
        cluster.buckets.delivery = new DeliveryBudget(1 << 20, 1 << 20);
        subscriber(600).acknowledges = false;
        publish("batch", 2, QoS.AT_LEAST_ONCE);

        cluster.time.pass(20_000);
        assertThat(node.events.stuckReports).singleElement().asString().contains("the delivery budget");

        node.node.command("subscriber", new MaintenanceCommand.PurgeQueue("subscriber", List.of()), result -> {});
        cluster.time.pass(40_000);
        assertThat(node.events.stuck).isZero();
    }

    @Test
    void aFullWindowIsNotStuck() {
        TestClient client = node.client(0);
        client.receiveMaximum = 1;
        client.acknowledges = false;
        client.connect("subscriber", false, 600).subscribe("t", QoS.AT_LEAST_ONCE);
        cluster.buckets.delivery = new DeliveryBudget(1 << 20, 1 << 20);
        publish("job", 3, QoS.AT_LEAST_ONCE);

        cluster.time.pass(30_000);

        assertThat(node.events.stuckReports).isEmpty();
    }
}
