package io.covey.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedBacklog;
import io.covey.it.Packet;
import io.covey.it.SmallVolume;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backend pipelines more for an offline fleet than the volume holds. The limit must act before the volume is full. */
@Tag("memory")
@Timeout(600)
class FleetVolumeTest {
    private static final int DEVICES = 5_000;
    private static final int UNACKNOWLEDGED_MAX = 50;

    private SmallVolume volume;
    private NodeProcess node;

    private void start(String overflow) throws Exception {
        volume = SmallVolume.mount(NodeProcess.newData("fleet-volume"), 1_024);
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start(
                "fleet-volume",
                ports[0],
                ports[1],
                volume.path().resolve("data"),
                List.of("mqtt.memory-overflow=" + overflow));
        node.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        if (node != null) {
            node.kill();
        }
        if (volume != null) {
            volume.unmount();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 250000, 150", "100, 20000, 2400"})
    void evictionRejectsNobody(int topics, int payloadBytes, int messages) throws Exception {
        start("drop-longest-absent");

        assertThat(flood(topics, payloadBytes, messages)).isZero();

        assertThat(node.get("/metrics")).containsPattern("reason=\"absent_session\"\\} [1-9]");
        assertThat(node.log()).doesNotContain("ERROR");
    }

    @ParameterizedTest
    @CsvSource({"1, 250000, 150, 200", "100, 20000, 2400, 10"}) // 10 messages are half of what each device then has
    void rejectionLosesNothingAndLeavesSpaceForASmallQueue(
            int topics, int payloadBytes, int messages, int smallMessages) throws Exception {
        start("refuse");
        NumberedBacklog small = NumberedBacklog.create(node, "small");

        assertThat(flood(topics, payloadBytes, messages)).isBetween(1, messages * 3 / 4);

        small.publishMessages(node, smallMessages);
        small.consumeAll(node);
        assertThat(NodeMetrics.of(node).sum("mqtt_messages_dropped_total")).isZero();
        assertThat(node.log()).doesNotContain("ERROR");
    }

    /** Returns the number of rejected messages. */
    private int flood(int topics, int payloadBytes, int messages) throws Exception {
        int rejected = 0;
        String rows = IntStream.range(0, DEVICES)
                .mapToObj(i -> "d" + i + ",to/" + i % topics + ",1\\n")
                .collect(Collectors.joining());
        node.post("/api/v1/sessions/import", "{\"file\":\"client_id,subscriptions,qos\\n" + rows + "\"}");

        try (Wire backend = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V5, "backend", false)) {
            backend.send(new ConnectBytes(Mqtt.V5, "backend").keepAlive(0).bytes());
            assertThat(backend.next(Packet.CONNACK).code()).isZero();
            for (int i = 0; i < messages + UNACKNOWLEDGED_MAX; i++) {
                if (i >= UNACKNOWLEDGED_MAX) {
                    rejected += backend.next(Packet.PUBACK).code() == 0 ? 0 : 1;
                }
                if (i < messages) {
                    backend.send(backend.make.publish("to/" + i % topics, i + "x".repeat(payloadBytes), 1, i + 1));
                }
            }
        }

        return rejected;
    }
}
