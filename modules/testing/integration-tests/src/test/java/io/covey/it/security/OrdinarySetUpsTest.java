package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ExternalTools;
import io.covey.it.Mosquitto;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.ScriptDevice;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real MQTT 3.1.1 clients with persistent sessions exchange the same messages through Mosquitto and through Covey at its
 * defaults, with one ACL file. Each gateway publishes a list of topics on {@code plant/start}, and echoes what it receives.
 */
@NullMarked
@Tag("integrations")
@Timeout(400)
class OrdinarySetUpsTest {
    private static final String ACL = """
            user admin
            topic readwrite #

            user gateway
            topic read plant/#
            topic deny plant/secret

            pattern write state/%c/#
            pattern write users/%u/#
            pattern read commands/%c/#
            pattern read inbox/%u/#
            """;

    private static final int READINGS = 15;

    private static Mosquitto mosquitto;
    private static NodeProcess covey;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Path acl = Files.writeString(directory.resolve("acl"), ACL);
        Path passwords = NamedClient.passwords(directory.resolve("passwords"), "admin", "gateway");
        mosquitto = Mosquitto.start(directory, "acl_file " + acl, "password_file " + passwords);
        int[] ports = LoopbackPorts.free(2);
        covey = NodeProcess.start(
                "set-ups", ports[0], ports[1], List.of("access.file=" + acl, "auth.password-file=" + passwords));
        covey.awaitReady();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (mosquitto != null) {
            mosquitto.close();
        }
        if (covey != null) {
            covey.kill();
        }
    }

    private static List<String> readings(String id) {
        return IntStream.range(0, READINGS)
                .mapToObj(i -> "state/" + id + "/" + i)
                .toList();
    }

    private static ScriptDevice gateway(String id, int port) throws Exception {
        List<String> topics = new ArrayList<>(List.of("discovery/" + id, "state/other/0", "users/other/hello"));
        topics.addAll(readings(id));
        topics.add("users/gateway/hello");
        List<String> arguments = List.of(
                Integer.toString(port),
                id,
                "gateway",
                NamedClient.PASSWORD,
                "plant/#,commands/#,inbox/#",
                String.join(",", topics));
        return switch (id) {
            case "mqttjs" -> ScriptDevice.start(ExternalTools.mqttJs(), "node", "gateway/mqttjs.cjs", arguments);
            case "node-red" ->
                ScriptDevice.start(
                        ExternalTools.npmPackage("node-red@5.0.7", "node-red"),
                        "node",
                        "gateway/node-red.cjs",
                        arguments);
            default ->
                ScriptDevice.start(Path.of("."), ExternalTools.pahoPython(), "gateway/paho-gateway.py", arguments);
        };
    }

    /** Returns the topics that arrive from a gateway, in their order. */
    private static List<String> exchange(String id, int port) throws Exception {
        String echo = "state/" + id + "/got/";
        List<String> arrived = new CopyOnWriteArrayList<>();
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName("admin");
        options.setPassword(NamedClient.PASSWORD.toCharArray());
        try (MqttClient admin = new MqttClient("tcp://127.0.0.1:" + port, "admin", new MemoryPersistence())) {
            admin.connect(options);
            for (String filter : List.of("discovery/#", "state/" + id + "/#", "state/other/#", "users/#")) {
                admin.subscribe(filter, 1, (topic, message) -> arrived.add(topic));
            }
            // The echo of a retained message shows that a subscription is active.
            List<String> ready = List.of("plant/ready", "commands/" + id + "/ready", "inbox/gateway/ready");
            for (String topic : ready) {
                admin.publish(topic, new byte[1], 1, true);
            }
            ScriptDevice gateway = gateway(id, port);
            try {
                Waiting.until(
                        "the gateway has subscribed",
                        () -> ready.stream().allMatch(topic -> arrived.contains(echo + topic)));
                arrived.clear();
                for (String topic : List.of(
                        "plant/start",
                        "plant/secret",
                        "plant/line",
                        "commands/other/stop",
                        "commands/" + id + "/stop",
                        "inbox/other/mail",
                        "inbox/gateway/mail",
                        "plant/secret",
                        "plant/end")) {
                    admin.publish(topic, new byte[1], 1, false);
                }
                Waiting.until("the last message has returned", () -> arrived.contains(echo + "plant/end"));
                return List.copyOf(arrived);
            } finally {
                gateway.close();
                admin.disconnect();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqttjs", "node-red", "paho"})
    void bothBrokersDeliverTheSameMessages(String id) throws Exception {
        List<String> expected = new ArrayList<>(readings(id));
        expected.add("users/gateway/hello");
        Stream.of("plant/start", "plant/line", "commands/" + id + "/stop", "inbox/gateway/mail", "plant/end")
                .forEach(topic -> expected.add("state/" + id + "/got/" + topic));

        assertThat(exchange(id, mosquitto.port())).as("Mosquitto").isEqualTo(expected);
        assertThat(exchange(id, covey.mqttPort())).as("Covey").isEqualTo(expected);
        assertThat(covey.get("/api/v1/dead-letters/denied.gateway")).contains("discovery/" + id);
    }
}
