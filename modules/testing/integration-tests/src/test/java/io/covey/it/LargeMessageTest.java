package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A 10 MB message reaches 100 persistent sessions and 30 connected readers on nodes with 512 MiB of heap, also after all nodes were killed. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@BesideOthers
@Tag("faults")
class LargeMessageTest {
    private static final int SESSIONS = 100;
    private static final int READERS = 30;
    private static final List<String> SETTINGS = List.of("mqtt.max-packet-size=20000000", "mqtt.send-timeout=300");
    private static final int BYTES = 10_000_000;
    private static final String FIRMWARE = firmware();

    private static String firmware() {
        return new Random(1)
                .ints(BYTES, 'a', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    @Test
    void onOneNode() throws Exception {
        Path data = NodeProcess.newData("large");
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start("large", ports[0], ports[1], data, SETTINGS);
        try {
            node.awaitReady();
            publish(List.of(ports[0]));
            node.kill();
            node = NodeProcess.start("large", ports[0], ports[1], data, SETTINGS);
            node.awaitReady();
            resume(List.of(ports[0]));
        } finally {
            node.kill();
        }
    }

    @Test
    void onThreeNodes() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(3, SETTINGS)) {
            publish(cluster.portsFrom(0));
            cluster.killAll();
            cluster.restartAll(new int[] {0, 1, 2}, 0);
            cluster.awaitReady();
            resume(cluster.portsFrom(0));
        }
    }

    /** Publishes while every tenth persistent session and all readers are connected. */
    private static void publish(List<Integer> ports) throws IOException {
        List<Wire> connected = new ArrayList<>();
        for (int i = 0; i < SESSIONS + READERS; i++) {
            Wire wire = connect(ports, i).subscribe("firmware/#", 1);
            if (isOnline(i)) {
                connected.add(wire);
            } else {
                wire.disconnect();
            }
        }
        try (Wire publisher = connect(ports, SESSIONS + READERS)) {
            publisher.publish("firmware/image", FIRMWARE, 1);
        }
        receive(connected);
    }

    /** Connects all offline sessions before any of them reads. */
    private static void resume(List<Integer> ports) throws IOException {
        List<Wire> connected = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            if (!isOnline(i)) {
                connected.add(connect(ports, i));
            }
        }
        receive(connected);
    }

    private static boolean isOnline(int client) {
        return client >= SESSIONS || client % 10 == 0;
    }

    private static Wire connect(List<Integer> ports, int client) throws IOException {
        String clientId = "device-" + client;
        Wire wire = new Wire(
                new InetSocketAddress("127.0.0.1", ports.get(client % ports.size())), Mqtt.V311, clientId, false);
        ConnectBytes connect = new ConnectBytes(Mqtt.V311, clientId).keepAlive(0);
        wire.send((client < SESSIONS ? connect.resume() : connect).bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private static void receive(List<Wire> wires) throws IOException {
        byte[] expected = FIRMWARE.getBytes(StandardCharsets.US_ASCII);
        for (Wire wire : wires) {
            try (wire) {
                Packet message = wire.next(Packet.PUBLISH);
                assertThat(Arrays.mismatch(message.payload(), expected)).isEqualTo(-1);
                wire.accept(message);
                wire.disconnect();
            }
        }
    }
}
