package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** More clients than a node has file descriptors for: those that are in are served on, sessions are recorded, and the node can be asked how it is. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@BesideOthers
class FewDescriptorsTest {
    private static final int DESCRIPTORS = 256;

    private final List<Wire> open = new ArrayList<>();
    private NodeProcess node;

    @AfterEach
    void end() throws Exception {
        for (Wire wire : open) {
            wire.close();
        }
        if (node != null) {
            node.kill();
        }
    }

    private void connect(String clientId, boolean present) throws IOException {
        Wire wire = new Wire(new InetSocketAddress("127.0.0.1", node.mqttPort()), Mqtt.V5, clientId, false);
        open.add(wire);
        wire.send(new ConnectBytes(Mqtt.V5, clientId).persistent().bytes());
        assertThat(wire.next(Packet.CONNACK).sessionPresent()).isEqualTo(present);
    }

    @Test
    void clientsBeyondTheDescriptorsAreRefusedAndAllElseGoesOn() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.startBy(
                List.of("sh", "-c", "ulimit -n " + DESCRIPTORS + "; exec \"$@\"", "sh"),
                "few",
                ports[0],
                ports[1],
                NodeProcess.newData("few"),
                List.of());
        node.awaitReady();
        assertThat(node.log()).contains("the file descriptor limit is low; limit=" + DESCRIPTORS + " ");

        connect("first", false);
        int refused = 0;
        for (int i = 0; i < DESCRIPTORS; i++) {
            try {
                connect("c" + i, false);
            } catch (IOException | AssertionError closed) {
                refused++;
                open.remove(open.size() - 1).close();
            }
        }

        assertThat(refused).isBetween(DESCRIPTORS / 4, DESCRIPTORS - 20);
        Wire first = open.get(0);
        first.subscribe("a", 1);
        for (int i = 0; i < 200; i++) {
            open.get(1 + i % (open.size() - 1)).publish("a", "m" + i, 1);
            first.receive("a", "m" + i, 1);
        }
        assertThat(node.isReady()).isTrue();
        assertThat(node.get("/metrics"))
                .contains("mqtt_connections_refused_total{listener=\"tcp\",reason=\"descriptors\"} " + refused)
                .contains("covey_storage_full 0");
        assertThat(node.log())
                .containsOnlyOnce("out of file descriptors, refusing new connections")
                .contains("ulimit -n")
                .doesNotContain("\tat ", "    at ")
                .doesNotContain("disk is full");

        for (int i = open.size() - 1; i >= 0; i--) {
            open.remove(i).drop();
        }
        Waiting.untilDone("there is room again", () -> connect("first", true));
    }
}
