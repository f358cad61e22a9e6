package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What operators get from one node while another one is silent or gone, or while they do not read themselves. */
@Timeout(300)
@Tag("faults")
class ManagementFaultsTest {
    /** Enough that the buckets of some do not need the silent node. */
    private static final int CLIENTS = 16;

    /** A reader of a trace, at its own pace. */
    private static final class Reader implements AutoCloseable {
        private final Socket socket = new Socket();
        private final BufferedReader lines;

        Reader(NodeProcess node, String topic, int seconds) throws IOException {
            socket.setReceiveBufferSize(1 << 16);
            socket.connect(new InetSocketAddress("127.0.0.1", node.managementPort()));
            socket.setSoTimeout(30_000);
            String query = "?seconds=" + seconds + "&topic=" + URLEncoder.encode(topic, StandardCharsets.UTF_8);
            socket.getOutputStream()
                    .write(("GET /api/v1/trace" + query + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        }

        /** Reads on up to a step of this kind. */
        JsonObject await(String step) throws IOException {
            while (true) {
                String line = lines.readLine();
                assertThat(line).as("no step '%s' before the end", step).isNotNull();
                if (line.startsWith("data: ")) {
                    JsonObject json = new JsonObject(line.substring("data: ".length()));
                    if (json.getString("step").equals(step)) {
                        return json;
                    }
                }
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Test
    void aReaderThatStopsLosesStepsAndHoldsUpNobody() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(2);
                Probe probe = cluster.probe(0, Mqtt.V5)) {
            String topic = probe.topic("long/" + "x".repeat(2_000));
            Wire writer = probe.client("writer");
            Wire receiver = probe.client("receiver").subscribe(topic, 1);
            try (Reader reader = new Reader(cluster.node(0), probe.topic("#"), 120)) {
                Probe.elapse(1_000); // until all nodes take part
                writer.publish(topic, "first", 1);
                receiver.receive(topic, "first");
                reader.await("received");
                long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(12);
                while (System.nanoTime() < end) {
                    writer.publish(topic, "more", 1);
                    receiver.receive(topic, "more");
                }
                assertThat(cluster.node(0).get("/api/v1/clients")).contains(probe.id("writer"));

                assertThat(reader.await("lost").getInteger("lost")).isPositive();
                writer.publish(topic, "last", 1);
                reader.await("received");
            }
        }
    }

    private static String verdict(NodeProcess node, String clientId) {
        return new JsonObject(node.get("/api/v1/explain?client=" + clientId))
                .getJsonObject("verdict")
                .getString("code");
    }

    @Test
    void aSilentNodeIsNamedAndADeadOneLeavesTheTraceGoing() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(3);
                Probe lost = cluster.probe(0, Mqtt.V5);
                Probe probe = cluster.probe(1, Mqtt.V5)) {
            Executor threads = task -> new Thread(task).start();
            List<String> clientIds = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                lost.accepted(lost.connect("c" + i).persistent());
                clientIds.add(lost.id("c" + i));
            }
            String topic = probe.topic("a");
            Wire writer = probe.client("writer");
            Wire receiver = probe.client("receiver").subscribe(topic, 0);
            try (Reader reader = new Reader(cluster.node(1), topic, 60)) {
                Waiting.until(
                        "the nodes know each other's names",
                        () -> cluster.node(1).get("/api/v1/nodes").contains("node1"));
                cluster.node(0).freeze();
                assertThat(reader.await("missing").getString("text")).contains("node1 is not responding");
                Set<String> verdicts = new TreeSet<>();
                // All at once: each answer waits for the silent node, which counts as dead some seconds later.
                Waiting.until("a client's node is silent", () -> {
                    clientIds.stream()
                            .map(each -> CompletableFuture.supplyAsync(() -> verdict(cluster.node(1), each), threads))
                            .toList()
                            .forEach(each -> verdicts.add(each.join()));
                    return verdicts.contains("node_silent");
                });
                assertThat(verdicts).isSubsetOf("node_silent", "session_unknown", "away");

                cluster.node(0).kill();
                Waiting.until(
                        "it is gone",
                        () -> new JsonObject(cluster.node(1).get("/api/v1/clients?clientId=" + clientIds.get(0)))
                                .encode()
                                .contains("\"away\""));
                assertThat(cluster.node(1).patch("/api/v1/configuration", "{\"log.level\": \"info\"}"))
                        .contains("\"nodes\" : [ \"node1\" ]");
                writer.publish(topic, "after", 0);
                receiver.receive(topic, "after");
                reader.await("received");
                reader.await("sent");
            }
        }
    }
}
