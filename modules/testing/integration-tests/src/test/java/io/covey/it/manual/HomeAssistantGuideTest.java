package io.covey.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's configuration with a model of the traffic of Home Assistant, Zigbee2MQTT and Tasmota. */
@NullMarked
@Tag("integrations")
@BesideOthers
class HomeAssistantGuideTest {
    private static final int ENTITIES = 3_000;
    private static final int PLUGS = 20;
    private static final String STATUS = "homeassistant/status";
    private static final String BRIDGE_STATE = "zigbee2mqtt/bridge/state";
    private static final String ONLINE = "{\"state\":\"online\"}";
    private static final String OFFLINE = "{\"state\":\"offline\"}";

    /** The retained messages that Home Assistant must have. */
    private final Map<String, String> expected = new HashMap<>();

    private final Map<String, String> seen = new HashMap<>();
    private final List<AutoCloseable> started = new ArrayList<>();
    private final int[] ports = LoopbackPorts.free(2);

    HomeAssistantGuideTest() throws IOException {}

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    @Test
    void discoveryAndAvailabilitySurviveARestartOfEachSide(@TempDir Path directory) throws Exception {
        configure(directory);
        NodeProcess node = startCovey(directory);
        Wire home = homeAssistant();
        Wire zigbee = zigbee2Mqtt();
        announceEntities(zigbee);
        List<Wire> plugs = new ArrayList<>();
        for (int i = 0; i < PLUGS; i++) {
            plugs.add(tasmota(i));
        }
        awaitState(home);

        home.drop();
        zigbee.receive(STATUS, "offline");
        home = homeAssistant();
        zigbee.receive(STATUS, "online");

        zigbee.drop();
        plugs.get(0).drop();
        expected.putAll(Map.of(BRIDGE_STATE, OFFLINE, "tele/plug0/LWT", "Offline"));
        awaitState(home);
        announceEntities(zigbee2Mqtt());
        tasmota(0);
        awaitState(home);

        node.kill();
        node = startCovey(directory);
        reconnectAllButOnePlug();
        assertThat(node.terminate()).isZero();
        startCovey(directory);
        reconnectAllButOnePlug();
    }

    private void reconnectAllButOnePlug() throws IOException {
        expected.put("tele/plug0/LWT", "Offline");
        zigbee2Mqtt();
        for (int i = 1; i < PLUGS; i++) {
            tasmota(i);
        }
        Wire home = homeAssistant();
        Wire plug = tasmota(0);
        awaitState(home);
        home.publish("cmnd/plug0/Power1", "ON", 0);
        plug.receive("cmnd/plug0/Power1", "ON");
    }

    private static void configure(Path directory) throws IOException {
        Page guide = Page.read("docs/guides/integrate/home-assistant.md").section("Start Covey");
        Files.writeString(directory.resolve("covey.yaml"), guide.blocks("yaml").get(0));
        Pattern.compile("covey passwd (\\w+) (\\w+)")
                .matcher(guide.script())
                .results()
                .forEach(command -> CoveyCommand.run(
                        0,
                        "secret",
                        List.of(
                                "passwd",
                                directory.resolve(command.group(1)).toString(),
                                command.group(2),
                                "--password-stdin")));
    }

    private NodeProcess startCovey(Path directory) throws Exception {
        // Replaces the empty configuration file of test nodes.
        List<String> withGuide =
                List.of("bash", "-c", "cd \"$0\" && exec \"${@/#\\/dev\\/null/covey.yaml}\"", directory.toString());
        NodeProcess node = NodeProcess.startBy(
                withGuide,
                "home",
                ports[0],
                ports[1],
                directory.resolve("data"),
                List.of("listeners.tcp.host=127.0.0.1"));
        started.add(node::kill);
        node.awaitReady();
        return node;
    }

    private Wire connect(String user, String clientId, String willTopic, String will) throws IOException {
        Wire wire =
                new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]), Mqtt.V311, clientId, false);
        started.add(wire);
        boolean retained = !willTopic.equals(STATUS);
        wire.send(new ConnectBytes(Mqtt.V311, clientId)
                .will(willTopic, will, retained ? 1 : 0, retained)
                .userName(Bytes.utf8(user))
                .password(Bytes.utf8("secret"))
                .bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private Wire homeAssistant() throws IOException {
        Wire home = connect("homeassistant", "home" + started.size(), STATUS, "offline");
        seen.clear();
        home.send(home.make.subscribe(
                1, List.of("homeassistant/sensor/+/+/config", "tasmota/discovery/#", "tele/+/LWT", BRIDGE_STATE), 0));
        home.next(Packet.SUBACK);
        awaitState(home);
        home.send(home.make.publish(STATUS, "online", 0, 0));
        return home;
    }

    private void awaitState(Wire home) throws IOException {
        while (!seen.equals(expected)) {
            Packet message = home.next(Packet.PUBLISH);
            seen.put(message.topic(), message.text());
        }
    }

    /** Connects with a new client id, as Zigbee2MQTT does by default. */
    private Wire zigbee2Mqtt() throws IOException {
        Wire zigbee = connect("zigbee2mqtt", "mqttjs_" + started.size(), BRIDGE_STATE, OFFLINE);
        retain(zigbee, BRIDGE_STATE, ONLINE, 0);
        return zigbee.retain("zigbee2mqtt/bridge/devices", "[" + "{},".repeat(700_000) + "{}]", 0);
    }

    private void announceEntities(Wire zigbee) throws IOException {
        for (int i = 0; i < ENTITIES; i++) {
            retain(
                    zigbee,
                    "homeassistant/sensor/0x%016x/value%d/config".formatted(i / 10, i % 10),
                    "{\"unique_id\":\"%d\",\"name\":\"%s\"}".formatted(i, started.size() + " ".repeat(600)),
                    1);
        }
        zigbee.subscribe(STATUS, 0);
    }

    private Wire tasmota(int number) throws IOException {
        String availability = "tele/plug" + number + "/LWT";
        Wire plug = connect("tasmota", "DVES_%06X".formatted(number), availability, "Offline");
        retain(plug, availability, "Online", 0);
        retain(plug, "tasmota/discovery/%012X/config".formatted(number), "{\"t\":\"plug" + number + "\"}", 0);
        return plug.subscribe("cmnd/plug" + number + "/#", 0);
    }

    private void retain(Wire client, String topic, String payload, int qos) throws IOException {
        client.retain(topic, payload, qos);
        expected.put(topic, payload);
    }
}
