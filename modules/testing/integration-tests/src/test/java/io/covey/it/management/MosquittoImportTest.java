package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import io.covey.it.BesideOthers;
import io.covey.it.CoveyCommand;
import io.covey.it.Mosquitto;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Covey replaces a real Mosquitto by {@code covey import}, and clients and bridged brokers see the same results. */
@Timeout(300)
@BesideOthers
class MosquittoImportTest {
    private static final String STATES = "$SYS/broker/connection/+/state";

    @TempDir
    Path directory;

    private final int[] ports = LoopbackPorts.free(3);
    private final int localPort = ports[0];
    private final int publicPort = ports[1];

    MosquittoImportTest() throws IOException {}

    @Test
    void clientsAndBridgesSeeTheSameAfterTheImport() throws Exception {
        try (Mosquitto hub = Mosquitto.start(Files.createDirectory(directory.resolve("hub")))) {
            Path configuration = writeConfiguration(hub.port());
            Map<String, Object> expected;
            try (Mosquitto original = Mosquitto.startWith(configuration, publicPort)) {
                expected = observe(hub.port());
                original.stop();
            }
            assertThat(expected)
                    .containsEntry("anonymous connects", false)
                    .containsEntry("ann writes secret", false)
                    .containsEntry("ann reads", List.of("home/lamp"))
                    .containsEntry("hub reads", List.of("site/up/a"));
            awaitRetained(hub.port(), STATES, "state 0");

            NodeProcess covey = startImported(configuration);
            try {
                covey.awaitReady();
                assertThat(observe(hub.port())).isEqualTo(expected);
                assertThat(Files.readString(directory.resolve("covey.log")))
                        .contains("client connected; clientId='ann-1' user='ann'")
                        .contains("client disconnected; clientId='ann-1'");
            } finally {
                covey.kill();
            }
            awaitRetained(hub.port(), STATES, "state 0"); // the will
        }
    }

    private Path writeConfiguration(int hubPort) throws Exception {
        Path included = Files.createDirectory(directory.resolve("conf.d"));
        Files.writeString(
                included.resolve("listeners.conf"),
                String.join(
                        "\n",
                        "listener " + localPort + " 127.0.0.1",
                        "allow_anonymous true",
                        "listener " + publicPort + " 127.0.0.1",
                        "password_file " + NamedClient.passwords(directory.resolve("passwd"), "ann"),
                        "acl_file " + Files.writeString(directory.resolve("acl"), "user ann\ntopic home/#\n")));
        Files.writeString(
                included.resolve("bridge.conf"),
                "connection To_Hub\naddress 127.0.0.1:" + hubPort
                        + "\ntopic up/# out 1 \"\" site/\ntopic down/# in 1\n");
        return Files.writeString(
                directory.resolve("mosquitto.conf"),
                "per_listener_settings true\nuser " + System.getProperty("user.name") + "\nsys_interval 1\n"
                        + "log_dest file " + directory.resolve("mosquitto.log") + "\ninclude_dir " + included + "\n");
    }

    private NodeProcess startImported(Path configuration) throws Exception {
        String output = CoveyCommand.run(0, "", List.of("import", configuration.toString()));
        Path yaml = Files.write(
                directory.resolve("covey.yaml"),
                output.lines().filter(line -> !line.startsWith("covey: ")).toList());
        return NodeProcess.startBy(
                NodeProcess.withConfiguration(yaml),
                "imported",
                localPort,
                ports[2],
                NodeProcess.newData("imported"),
                List.of());
    }

    private Map<String, Object> observe(int hubPort) throws Exception {
        Map<String, Object> seen = new TreeMap<>();
        String state = awaitRetained(hubPort, STATES, "state 1");
        seen.put("state at the hub", state);
        awaitRetained(localPort, state.split(" ", -1)[0], "state 1");
        seen.put("anonymous connects", connects(null));
        seen.put("unknown user connects", connects("eve"));
        try (NamedClient local = NamedClient.connect(localPort, "local", null, false);
                NamedClient ann = NamedClient.connect(publicPort, "ann-1", "ann", false);
                NamedClient remote = NamedClient.connect(hubPort, "remote", null, false)) {
            ann.subscribe("#");
            remote.subscribe("site/#");
            for (String topic : List.of("secret", "home/lamp", "up/a", "home/end", "up/end")) {
                local.publish(topic, false);
            }
            seen.put("ann reads", ann.topicsUntil("home/end"));
            seen.put("hub reads", remote.topicsUntil("site/up/end"));
            local.subscribe("#");
            seen.put("ann writes secret", ann.publish("secret", false));
            seen.put("ann writes home", ann.publish("home/door", false));
            seen.put("forges a statistic", local.publish("$SYS/broker/uptime", true));
            List.of("other", "down/a", "down/end").forEach(topic -> remote.publish(topic, false));
            seen.put("local reads", local.topicsUntil("down/end"));
        }
        observeEdgeBroker();
        return seen;
    }

    /** Bridges another Mosquitto to the broker under test, which must retain that bridge's state and will. */
    private void observeEdgeBroker() throws Exception {
        try (Mosquitto edge = Mosquitto.start(
                Files.createTempDirectory(directory, "edge"),
                "connection up",
                "address 127.0.0.1:" + localPort,
                "remote_clientid edge-7",
                "topic edge/# out")) {
            assertThat(edge.port()).isNotEqualTo(localPort);
            awaitRetained(localPort, STATES, "edge-7/state 1");
        }
        awaitRetained(localPort, "$SYS/broker/connection/edge-7/#", "edge-7/state 0");
    }

    private boolean connects(@Nullable String user) {
        try {
            NamedClient.connect(publicPort, "probe", user, false).close();
            return true;
        } catch (Mqtt5ConnAckException refused) {
            return false;
        }
    }

    /** Waits for a retained message whose topic and payload end with this text, and returns both. */
    private static String awaitRetained(int port, String filter, String ending) throws InterruptedException {
        String[] found = {""};
        Waiting.until(filter + " has " + ending, () -> {
            found[0] = retained(port, filter)
                    .lines()
                    .filter(line -> line.endsWith(ending))
                    .findFirst()
                    .orElse("");
            return !found[0].isEmpty();
        });
        return found[0];
    }

    private static String retained(int port, String filter) {
        String count = filter.equals(STATES) ? "9" : "1";
        try {
            Process subscriber = new ProcessBuilder(
                            "mosquitto_sub",
                            "-h",
                            "127.0.0.1",
                            "-p",
                            "" + port,
                            "-t",
                            filter,
                            "-v",
                            "--retained-only",
                            "-W",
                            "1",
                            "-C",
                            count)
                    .redirectErrorStream(true)
                    .start();
            return new String(subscriber.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
