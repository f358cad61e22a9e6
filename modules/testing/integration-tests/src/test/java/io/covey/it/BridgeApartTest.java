package io.covey.it;

import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Retained messages change on one side while the bridge is away, and no queue keeps them, since the bridge copies at QoS 0. Afterwards both sides have the newest ones.
 */
@Timeout(180)
@BesideOthers
class BridgeApartTest {
    @TempDir
    Path directory;

    private static Probe at(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return new Probe(new ProbeTarget(address, address, true), Mqtt.V5);
    }

    /** Waits until whoever subscribes is sent this retained message; none where the payload is empty. */
    private static void awaitRetained(Probe at, String topic, String payload) throws InterruptedException {
        int[] tries = {0};
        Waiting.untilDone(topic + " is '" + payload + "'", () -> {
            tries[0]++;
            Wire reader = at.client("r" + tries[0]).subscribe(topic, 1);
            if (payload.isEmpty()) {
                reader.quiet();
            } else {
                reader.receive(topic, payload);
            }
            reader.disconnect();
        });
    }

    @Test
    void changesOfEitherSideReachTheOther() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        Path data = NodeProcess.newData("apart");
        try (Mosquitto mosquitto = Mosquitto.start(directory)) {
            List<String> bridge =
                    List.of("bridges.hub.address=127.0.0.1:" + mosquitto.port(), "bridges.hub.topics=home/# both 0");
            NodeProcess node = NodeProcess.start("apart", ports[0], ports[1], data, bridge);
            try (Probe here = at(ports[0]);
                    Probe there = at(mosquitto.port())) {
                node.awaitReady();
                Wire publisher = there.client("p");
                for (String room : List.of("attic", "cellar", "hall")) {
                    publisher.retain("home/" + room, "1", 1);
                    awaitRetained(here, "home/" + room, "1");
                }
                Probe.elapse(1_500); // the bridge notes once a second what both sides have
                node.kill();
                publisher.retain("home/attic", "2", 1);
                publisher.retain("home/cellar", "", 1);

                node = NodeProcess.start("apart", ports[0], ports[1], data, bridge);
                node.awaitReady();
                awaitRetained(here, "home/attic", "2");
                awaitRetained(here, "home/cellar", "");

                // Mosquitto keeps nothing on disk, so it comes back without any message: nobody has deleted them.
                mosquitto.restart();
                awaitRetained(there, "home/attic", "2");
                awaitRetained(there, "home/hall", "1");
                awaitRetained(here, "home/hall", "1");
            } finally {
                node.kill();
            }
        }
    }
}
