package io.covey.it.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NumberedTraffic;
import io.covey.it.Packet;
import io.covey.it.Wire;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code storage.durability=os}, QoS 2 state survives a power cut of all nodes [exactly once]. */
@NullMarked
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@BesideOthers
@Tag("faults")
class QoS2PowerCutTest {
    private static final String TOPIC = "valve";

    @RegisterExtension
    final PoweredNodes nodes = new PoweredNodes();

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void packetIdentifiersKeepTheirState(int size) throws Exception {
        ClusterProcesses cluster = nodes.start(size, "storage.durability=os", "storage.sync-interval=600s");
        int unreleased;
        try (Wire subscriber = connect(cluster, "subscriber", 0, false);
                Wire publisher = connect(cluster, "publisher", size - 1, false)) {
            subscriber.subscribe(TOPIC, 2);
            publish(publisher, "released", 1);
            subscriber.receive(TOPIC, "released", 2);
            publish(publisher, "unreleased", 2);
            unreleased = subscriber.next(Packet.PUBLISH).id();
            subscriber
                    .send(subscriber.make.acknowledge(Packet.PUBREC, unreleased))
                    .next(Packet.PUBREL, unreleased);
            release(publisher, 1);

            cutAll(size);
        }

        try (Wire subscriber = connect(cluster, "subscriber", 0, true);
                Wire publisher = connect(cluster, "publisher", size - 1, true)) {
            // [MQTT-4.3.3-6] After a PUBREL, the PUBLISH is not sent again. It would be a new message.
            Packet resent = subscriber.next(Packet.PUBREL);
            while (resent.id() != unreleased) { // a lost PUBCOMP only repeats its PUBREL
                subscriber.send(subscriber.make.acknowledge(Packet.PUBCOMP, resent.id()));
                resent = subscriber.next(Packet.PUBREL);
            }

            publish(publisher, "unreleased", 2); // [MQTT-4.3.3-10] a retry
            publish(publisher, "new", 1); // [MQTT-4.3.3-12] a new message

            Packet next = subscriber.receive(TOPIC, "new", 2);
            assertThat(next.id())
                    .as("the subscriber discards a PUBLISH with an unreleased identifier")
                    .isNotEqualTo(unreleased);
            subscriber.quiet();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void everyMessageArrivesExactlyOnce(int size) throws Exception {
        ClusterProcesses cluster = nodes.start(size, "storage.durability=os", "storage.sync-interval=600s");
        try (NumberedTraffic traffic = new NumberedTraffic()) {
            traffic.subscribe("reader", 2, cluster.portsFrom(0));
            traffic.publish("writer-0", 2, cluster.portsFrom(0));
            traffic.publish("writer-1", 2, cluster.portsFrom(size - 1));
            for (int cut = 0; cut < 2; cut++) {
                traffic.awaitProgress(200);
                cutAll(size);
            }
            traffic.awaitProgress(200);
            traffic.finishAndVerify(600);
        }
    }

    private void cutAll(int size) throws IOException, InterruptedException {
        nodes.failAndRestart(IntStream.range(0, size).boxed().toList(), List.of());
    }

    private static Wire connect(ClusterProcesses cluster, String clientId, int node, boolean resumes)
            throws IOException {
        Wire wire = cluster.wire(node, Mqtt.V311, clientId);
        wire.send(new ConnectBytes(Mqtt.V311, clientId).keepAlive(0).resume().bytes());
        Packet connack = wire.next(Packet.CONNACK);
        assertThat(connack.code()).isZero();
        assertThat(connack.sessionPresent()).as("session of " + clientId).isEqualTo(resumes);
        return wire;
    }

    private static void publish(Wire publisher, String payload, int id) throws IOException {
        publisher.send(publisher.make.publish(TOPIC, payload, 2, id)).next(Packet.PUBREC, id);
    }

    private static void release(Wire publisher, int id) throws IOException {
        publisher.send(publisher.make.acknowledge(Packet.PUBREL, id)).next(Packet.PUBCOMP, id);
    }
}
