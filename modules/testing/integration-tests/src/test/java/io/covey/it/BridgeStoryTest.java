package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A retained message changes three times on one side of a bridge. Subscribers that were there see each value, and whoever subscribes later on the other side sees the
 * last one, retained. Mosquitto and a second Covey are the remote brokers, over MQTT 5.0 and 3.1.1.
 */
@Timeout(180)
@BesideOthers
@ExtendWith(SharedNode.class)
class BridgeStoryTest {
    @TempDir
    static Path directory;

    private static int here;
    private static int mosquittoPort;
    private static int coveyPort;
    private static Mosquitto mosquitto;
    private static NodeProcess node;

    @BeforeAll
    static void start(NodeProcess remote) throws Exception {
        mosquitto = Mosquitto.start(directory);
        mosquittoPort = mosquitto.port();
        int[] ports = LoopbackPorts.free(2);
        here = ports[0];
        coveyPort = remote.mqttPort();
        List<String> bridges = new ArrayList<>();
        for (String protocol : List.of("5", "3.1.1")) {
            for (int port : new int[] {mosquittoPort, coveyPort}) {
                String name = name(port, protocol);
                bridges.add("bridges." + name + ".address=127.0.0.1:" + port);
                bridges.add("bridges." + name + ".protocol=" + protocol);
                bridges.add("bridges." + name + ".topics=# both 1 " + name + "/ there/" + name + "/");
            }
        }
        node = NodeProcess.start("bridging", ports[0], ports[1], bridges);
        node.awaitReady();
        Waiting.until(
                "all bridges are connected",
                () -> node.get("/metrics")
                                .lines()
                                .filter(line -> line.startsWith("covey_bridge_connected{") && line.endsWith(" 1.0"))
                                .count()
                        == 4);
    }

    @AfterAll
    static void end() throws Exception {
        if (node != null) {
            node.kill();
        }
        if (mosquitto != null) {
            mosquitto.close();
        }
    }

    private static String name(int port, String protocol) {
        return (port == coveyPort ? "covey-" : "mosquitto-") + protocol.charAt(0);
    }

    private static Probe at(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return new Probe(new ProbeTarget(address, address, true), Mqtt.V5);
    }

    private static void follows(Probe source, String published, Probe target, String arrives) throws Exception {
        Wire before = target.client("before").subscribe(arrives, 1);
        Wire publisher = source.client("p").retain(published, "111", 1);
        before.receive(arrives, "111");
        Wire between = target.client("between").subscribe(arrives, 1);
        between.receive(arrives, "111");
        for (String value : List.of("222", "333")) {
            publisher.retain(published, value, 1);
            before.receive(arrives, value);
            between.receive(arrives, value);
        }
        Packet last = target.client("after").subscribe(arrives, 1).receive(arrives, "333");
        assertThat(last.retain()).as("RETAIN of " + last).isTrue();

        publisher.retain(published, "", 1);
        before.receive(arrives, "");
        target.client("late").subscribe(arrives, 1).quiet();
    }

    @Test
    void healthTellsWhatEachBridgeDoes() throws Exception {
        NodeProcess.Condition bridges = node.conditions().get("bridges");
        assertThat(bridges.met()).isTrue();
        assertThat(bridges.detail())
                .contains("mosquitto-5 connected to 127.0.0.1:" + mosquittoPort, "covey-3 connected to ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mosquitto-5", "mosquitto-3", "covey-5", "covey-3"})
    void bothSidesSeeTheNewestValue(String bridge) throws Exception {
        try (Probe own = at(here);
                Probe remote = at(bridge.startsWith("covey") ? coveyPort : mosquittoPort)) {
            follows(own, bridge + "/level", remote, "there/" + bridge + "/level");
            follows(remote, "there/" + bridge + "/valve", own, bridge + "/valve");
        }
    }
}
