package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Story S3 as operators try it in a shell: mosquitto_sub stays, the broker is killed under it with SIGKILL and started again, on one node and on
 * three. The same with Paho is in {@link RestartTest} and {@link AllNodesKilledTest}.
 */
@Timeout(180)
@BesideOthers
class RestartStoryTest {
    private static final int EACH = 20;

    private final Map<Mqtt, Process> subscribers = new TreeMap<>();
    private final Map<Mqtt, List<String>> received = new TreeMap<>();
    private final List<AutoCloseable> nodes = new ArrayList<>();

    @BeforeAll
    static void requireClients() throws Exception {
        ExternalTools.requireMosquittoClients();
    }

    @AfterEach
    void end() throws Exception {
        subscribers.values().forEach(Process::destroyForcibly);
        for (AutoCloseable each : nodes) {
            each.close();
        }
    }

    private static List<String> command(String program, Mqtt mqtt, int port, String... more) {
        List<String> command = new ArrayList<>(
                List.of(program, "-p", Integer.toString(port), "-V", mqtt.is5() ? "mqttv5" : "mqttv311"));
        command.addAll(List.of(more));
        return command;
    }

    /**
     * QoS 2 with MQTT 3.1.1 only: libmosquitto 2.0 counts a QoS 2 message that is sent again after a reconnect twice against its own Receive
     * Maximum of 20, and gives up ("network protocol error") where a burst was cut off.
     */
    private static int qos(Mqtt mqtt) {
        return mqtt.is5() ? 1 : 2;
    }

    private static Process subscriber(Mqtt mqtt, int port, String... more) throws IOException {
        String qos = Integer.toString(qos(mqtt));
        List<String> command =
                command("mosquitto_sub", mqtt, port, "-c", "-i", "story-" + mqtt, "-q", qos, "-t", "s3/#");
        if (mqtt.is5()) {
            command.addAll(List.of("-x", "600"));
        }
        command.addAll(List.of(more));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static void publish(int port, int from) throws Exception {
        for (int qos = 1; qos <= 2; qos++) {
            List<String> command =
                    command("mosquitto_pub", Mqtt.V311, port, "-l", "-q", Integer.toString(qos), "-t", "s3/" + qos);
            Process publisher =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            for (int i = from; i < from + EACH; i++) {
                publisher.getOutputStream().write((qos + " " + i + "\n").getBytes(StandardCharsets.UTF_8));
            }
            publisher.getOutputStream().close();
            String output = new String(publisher.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(publisher.waitFor()).as(output).isZero();
        }
    }

    private interface Fault {
        void strike() throws Exception;
    }

    private void tell(int subscribeAt, int publishAt, Fault killAndStart) throws Exception {
        for (Mqtt mqtt : new Mqtt[] {Mqtt.V311, Mqtt.V5}) {
            // -E: ends when SUBACK has come; the session stays.
            assertThat(subscriber(mqtt, subscribeAt, "-E", "-W", "50").waitFor())
                    .isZero();
            note(mqtt, subscriber(mqtt, subscribeAt));
        }
        publish(publishAt, 0);

        killAndStart.strike();
        publish(publishAt, EACH);

        for (Map.Entry<Mqtt, List<String>> subscriber : received.entrySet()) {
            List<String> lines = subscriber.getValue();
            Waiting.untilDone("all messages", () -> {
                if (lines.stream().distinct().count() != 4 * EACH) {
                    throw new IllegalStateException("only " + lines);
                }
            });
            for (int qos = 1; qos <= 2; qos++) {
                List<String> expected = new ArrayList<>();
                for (int i = 0; i < 2 * EACH; i++) {
                    expected.add(qos + " " + i);
                }
                String prefix = qos + " ";
                List<String> got =
                        lines.stream().filter(line -> line.startsWith(prefix)).toList();
                // What was delivered at QoS 1 and not acknowledged when the node was killed may come again.
                boolean once = qos == 2 && qos(subscriber.getKey()) == 2;
                assertThat(once ? got : got.stream().distinct().toList()).containsExactlyElementsOf(expected);
            }
        }
    }

    private void note(Mqtt mqtt, Process subscriber) {
        List<String> lines = new CopyOnWriteArrayList<>();
        subscribers.put(mqtt, subscriber);
        received.put(mqtt, lines);
        Thread reader = new Thread(
                () -> new BufferedReader(new InputStreamReader(subscriber.getInputStream(), StandardCharsets.UTF_8))
                        .lines()
                        .forEach(lines::add),
                "lines of " + mqtt);
        reader.setDaemon(true);
        reader.start();
    }

    @Test
    void aNodeAloneIsKilledUnderItsClients() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        var data = NodeProcess.newData("story");
        NodeProcess first = NodeProcess.start("story", ports[0], ports[1], data, List.of());
        nodes.add(first::kill);
        first.awaitReady();

        tell(ports[0], ports[0], () -> {
            first.kill();
            NodeProcess second = NodeProcess.start("story", ports[0], ports[1], data, List.of());
            nodes.add(second::kill);
            second.awaitReady();
        });
    }

    @Test
    @Tag("faults")
    void aWholeClusterIsKilledUnderItsClients() throws Exception {
        ClusterProcesses cluster = ClusterProcesses.start(3);
        nodes.add(cluster);

        tell(cluster.node(0).mqttPort(), cluster.node(1).mqttPort(), () -> {
            cluster.killAll();
            cluster.restartAll(new int[] {1, 2, 0}, 0);
        });
    }
}
