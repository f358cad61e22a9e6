package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** With {@code mqtt.client.too-fast: refuse} a client that publishes too fast stays connected, and learns of each message what became of it. */
@Timeout(120)
@BesideOthers
class RefusedBeyondRateTest {
    private static final int PER_SECOND = 5;
    private static final int FLOOD = 4 * PER_SECOND;
    private static final int QUOTA_EXCEEDED = 0x97;

    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start(
                "refusing",
                ports[0],
                ports[1],
                List.of("mqtt.client.message-rate=" + PER_SECOND, "mqtt.client.too-fast=refuse"));
        node.awaitReady();
    }

    @AfterAll
    static void end() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static Wire connected(Mqtt version, String clientId) throws IOException {
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), version, clientId, false);
        wire.send(new ConnectBytes(version, clientId).bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private static void flood(Wire wire, int qos) throws IOException {
        byte[][] messages = new byte[FLOOD][];
        for (int id = 1; id <= FLOOD; id++) {
            messages[id - 1] = wire.make.publish("flood", "x", qos, qos == 0 ? 0 : id);
        }
        wire.send(messages);
    }

    @Test
    void messagesBeyondTheRateAreRefusedOneByOne() throws Exception {
        for (int qos = 1; qos <= 2; qos++) {
            try (Wire wire = connected(Mqtt.V5, "flood-" + qos)) {
                flood(wire, qos);

                for (int id = 1; id <= FLOOD; id++) {
                    Packet answer = wire.next(qos == 1 ? Packet.PUBACK : Packet.PUBREC);
                    assertThat(answer.id()).isEqualTo(id);
                    // The flood comes at once, and well within the time in which one more would be allowed.
                    if (id <= PER_SECOND) {
                        assertThat(answer.code()).isLessThan(0x80);
                    } else if (id == FLOOD) {
                        assertThat(answer.code()).isEqualTo(QUOTA_EXCEEDED);
                    }
                }
            }
        }
        assertThat(node.get("/metrics"))
                .containsPattern("mqtt_publishes_refused_total\\{reason=\"publish_rate\"} [1-9]");
    }

    @Test
    void thoseOfQos0AreDroppedAndCounted() throws Exception {
        try (Wire wire = connected(Mqtt.V5, "careless")) {
            flood(wire, 0);

            Waiting.untilDone(
                    "the drops are counted",
                    () -> assertThat(node.get("/metrics"))
                            .containsPattern("mqtt_messages_dropped_total\\{reason=\"publish_rate\"} [1-9]"));
        }
    }

    @Test
    void clientsThatCannotBeToldAreReadMoreSlowlyAndLoseNothing() throws Exception {
        try (Wire wire = connected(Mqtt.V311, "earlier")) {
            flood(wire, 1);

            for (int id = 1; id <= FLOOD; id++) {
                assertThat(wire.next(Packet.PUBACK).id()).isEqualTo(id);
            }
            assertThat(node.get("/metrics"))
                    .containsPattern("mqtt_clients_slowed_total\\{[^}]*reason=\"publish_rate\"[^}]*} [1-9]");
        }
    }
}
