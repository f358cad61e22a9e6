package io.covey.it.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NamedClient;
import io.covey.it.Packet;
import io.covey.it.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The README's promise, on three nodes that set nothing but their addresses and a password file. */
@Tag("faults")
@Timeout(300)
class PromiseTest {
    /** More than the 1,000 messages at which other brokers limit an offline queue by default. */
    private static final int EACH = 1_200;

    private static final int WINDOW = 100;
    private static final int UNRELEASED_ID = 60_000;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final String TOPIC = "commands/all";
    private static final List<Mqtt> VERSIONS = List.of(Mqtt.V311, Mqtt.V5);

    private ClusterProcesses cluster;
    private int published;

    private Wire open(int node, Mqtt mqtt, ConnectBytes connect, String user) throws IOException {
        return cluster.wire(node, mqtt, user)
                .send(connect.keepAlive(0)
                        .userName(Bytes.utf8(user))
                        .password(Bytes.utf8(NamedClient.PASSWORD))
                        .bytes());
    }

    private Wire connect(int node, Mqtt mqtt, String user, boolean sessionPresent) throws IOException {
        Wire wire = open(node, mqtt, new ConnectBytes(mqtt, user + mqtt).persistent(), user);
        Packet connAck = wire.next(Packet.CONNACK);
        assertThat(connAck.code()).isZero();
        assertThat(connAck.sessionPresent()).isEqualTo(sessionPresent);
        return wire;
    }

    private static int qosOf(int number) {
        return 1 + number % 2;
    }

    /** Publishes numbered messages at both levels. The last one has QoS 2, and gets no PUBREL. */
    private void publish(Wire backend) throws IOException {
        for (int sent = 0; sent < EACH; sent += WINDOW) {
            for (int id = 1; id <= WINDOW; id++) {
                backend.send(backend.make.publish(TOPIC, "" + published, qosOf(published++), id));
            }
            List<Integer> received = new ArrayList<>();
            for (int id = 1; id <= WINDOW; id++) {
                int type = qosOf(id - 1) == 1 ? Packet.PUBACK : Packet.PUBREC;
                assertThat(backend.next(type, id).code()).isZero();
                if (type == Packet.PUBREC) {
                    received.add(id);
                }
            }
            for (int id : received) {
                backend.send(backend.make.acknowledge(Packet.PUBREL, id));
            }
            for (int id : received) {
                backend.next(Packet.PUBCOMP, id);
            }
        }
        backend.publish(TOPIC, "" + published++, 1);
        backend.send(backend.make.publish(TOPIC, "" + published++, 2, UNRELEASED_ID))
                .next(Packet.PUBREC, UNRELEASED_ID);
    }

    /** Retries the last message, like a publisher that has missed its PUBREC. */
    private void retry(Wire backend) throws IOException {
        backend.send(backend.make.publish(TOPIC, "" + (published - 1), 2, UNRELEASED_ID))
                .next(Packet.PUBREC, UNRELEASED_ID);
        backend.send(backend.make.acknowledge(Packet.PUBREL, UNRELEASED_ID)).next(Packet.PUBCOMP, UNRELEASED_ID);
    }

    private void assertThatNoOtherUserGetsTheSessions(int node) throws IOException {
        for (Mqtt mqtt : VERSIONS) {
            String clientId = "device" + mqtt;
            for (ConnectBytes connect :
                    List.of(new ConnectBytes(Mqtt.V5, clientId), new ConnectBytes(Mqtt.V5, clientId).persistent())) {
                try (Wire other = open(node, Mqtt.V5, connect, "other")) {
                    assertThat(other.next(Packet.CONNACK).code()).isEqualTo(NOT_AUTHORIZED);
                }
            }
        }
    }

    @Test
    void offlineSessionsKeepEveryMessageThroughCrashes(@TempDir Path directory) throws Exception {
        Path passwords = NamedClient.passwords(directory.resolve("passwords"), "device", "backend", "other");
        try (ClusterProcesses started = ClusterProcesses.start(3, List.of("auth.password-file=" + passwords))) {
            cluster = started;
            for (Mqtt mqtt : VERSIONS) {
                try (Wire device = connect(0, mqtt, "device", false)) {
                    device.subscribe(TOPIC, 2).disconnect();
                }
            }
            try (Wire backend = connect(0, Mqtt.V5, "backend", false)) {
                publish(backend);
                cluster.node(0).kill();
            }

            assertThatNoOtherUserGetsTheSessions(1);
            try (Wire backend = connect(1, Mqtt.V5, "backend", true)) {
                retry(backend);
                publish(backend);
                cluster.killAll();
            }
            cluster.restartAll(new int[] {0, 1, 2}, 0);

            assertThatNoOtherUserGetsTheSessions(0);
            try (Wire backend = connect(2, Mqtt.V5, "backend", true)) {
                retry(backend);
            }
            for (Mqtt mqtt : VERSIONS) {
                try (Wire device = connect(VERSIONS.indexOf(mqtt) + 1, mqtt, "device", true)) {
                    assertThat(consume(device))
                            .isEqualTo(IntStream.range(0, published)
                                    .mapToObj(number -> number + " at QoS " + qosOf(number))
                                    .toList());
                    device.quiet();
                }
            }
        }
    }

    private List<String> consume(Wire device) throws IOException {
        List<String> messages = new ArrayList<>();
        int unreleased = 0;
        while (messages.size() < published || unreleased > 0) {
            Packet packet = device.next();
            if (packet.type() == Packet.PUBREL) {
                device.send(device.make.acknowledge(Packet.PUBCOMP, packet.id()));
                unreleased--;
            } else {
                messages.add(packet.text() + " at QoS " + packet.qos());
                unreleased += packet.qos() - 1;
                device.send(device.make.acknowledge(packet.qos() == 1 ? Packet.PUBACK : Packet.PUBREC, packet.id()));
            }
        }
        return messages;
    }
}
