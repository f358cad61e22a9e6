package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** [exactly once] A device that moves into a tenant continues its QoS 2 flows [MQTT-4.4.0-1]. */
@NullMarked
class AdoptedFlowsTest {
    private static final Namespace TENANT = Namespace.of("acme");
    private static final List<String> ALL =
            IntStream.range(0, 300).mapToObj(i -> "m" + i).toList();

    /** The Packet Identifiers for which the device awaits PUBREL. */
    private final Set<Integer> reserved = new HashSet<>();

    private final List<String> delivered = new ArrayList<>();

    /** @param withPubrec the index of the message in flight whose PUBREC has arrived, or -1 */
    @ParameterizedTest
    @CsvSource({"4, -1", "4, 0", "4, 2", "1, 0", "250, -1", "250, 240"})
    void everyMessageIsDeliveredOnceWhereverTheAdoptionIsInterrupted(int inFlight, int withPubrec) {
        for (int batch = 0; batch < 16; batch++) {
            reserved.clear();
            delivered.clear();
            TestCluster cluster = new TestCluster();
            TestCluster.TestNode node = cluster.start(1, 1);
            leaveInFlight(cluster, node, inFlight, withPubrec);

            adoptUntil(cluster, batch);
            node.node.adoptSession("device", TENANT, outcome -> {});
            cluster.time.pass(500);

            cluster.with((connect, peer, result) ->
                    result.accept(AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, TENANT))));
            TestClient device = cluster.start(3, 1).client().connect("device", false, 600);
            cluster.time.pass(1_000);
            receive(device.got);
            assertThat(delivered).as("batch %d", batch).isEqualTo(ALL);
            assertThat(reserved).as("batch %d", batch).isEmpty();
        }
    }

    /** Completes five messages, and leaves some in flight. The device loses every later PUBREL. */
    private void leaveInFlight(TestCluster cluster, TestCluster.TestNode node, int inFlight, int withPubrec) {
        TestClient device = node.client();
        device.receiveMaximum = inFlight;
        device.connect("device", true, 600).subscribe("t", QoS.EXACTLY_ONCE);
        TestClient publisher = node.client().connect("publisher", true, 0);
        ALL.subList(0, 5).forEach(payload -> publisher.publish("t", payload, QoS.EXACTLY_ONCE));
        cluster.time.pass(200);
        receive(device.got);
        device.got.clear();
        device.acknowledges = false;
        ALL.subList(5, ALL.size()).forEach(payload -> publisher.publish("t", payload, QoS.EXACTLY_ONCE));
        cluster.time.pass(200);
        receive(device.got);
        if (withPubrec >= 0) {
            int packetId = device.all(TestClient.Got.class).get(withPubrec).packetId();
            device.packet(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        }
        cluster.time.pass(100);
        device.breakConnection();
        cluster.time.pass(100);
    }

    /** Starts the adoption on a node that fails after the given batch has been applied. */
    private static void adoptUntil(TestCluster cluster, int batch) {
        TestCluster.TestNode mover = cluster.start(2, 1);
        int[] batches = {0};
        cluster.buckets.script = submission -> submission.batch().sender().node() == 2 && batches[0]++ == batch
                ? TestBuckets.Fault.ANSWER_HELD
                : TestBuckets.Fault.NONE;
        mover.node.adoptSession("device", TENANT, outcome -> {});
        cluster.time.pass(200);
        cluster.kill(mover);
        cluster.time.pass(20);
    }

    /** Deduplicates as a receiver must [MQTT-4.3.3-10]. */
    private void receive(List<Object> packets) {
        for (Object packet : packets) {
            if (packet instanceof TestClient.Got message && reserved.add(message.packetId())) {
                delivered.add(message.payload());
            } else if (packet instanceof PubRel release) {
                reserved.remove(release.packetId());
            }
        }
    }
}
