package io.covey.it.management;

import static io.covey.it.group.GroupClients.covey;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The bug report of a cluster in which every secret and payload has a marker. */
@NullMarked
@Timeout(240)
@Tag("integrations")
class BugReportTest {
    private static final String MARKER = "m4rk3r";
    private static final List<String> FILES =
            List.of("configuration.txt", "health.json", "log.txt", "metrics.txt", "threads.txt", "version.txt");

    @TempDir
    Path directory;

    private int reports;

    @Test
    void itHasAllNodesWithoutSecretsOrPayloadsAndNamesThoseThatHang() throws Exception {
        HttpServer target = echoWithAnError();
        List<String> settings = List.of(
                "cluster.secret=" + MARKER.repeat(6),
                "sinks.hook.type=http",
                "sinks.hook.topics=data/#",
                "sinks.hook.url=http://ann:" + MARKER + "@127.0.0.1:"
                        + target.getAddress().getPort() + "/" + MARKER + "?key=" + MARKER,
                "sinks.hook.headers=X-Api-Key: " + MARKER,
                "validations.lamps.topics=lamps/#",
                "validations.lamps.condition=int(payload) > 0");
        try (ClusterProcesses cluster =
                ClusterProcesses.startFirst(3, 3, settings, List.of("-Dkeystore.password=" + MARKER))) {
            NodeProcess node = cluster.node(0);
            causeErrorsThatQuoteTheMarker(cluster);

            Map<String, String> whole = report(0, node, "with the files of node1, node2, node3");
            for (String name : List.of("node1", "node2", "node3")) {
                assertThat(whole)
                        .containsKeys(FILES.stream()
                                .map(file -> "nodes/" + name + "/" + file)
                                .toArray(String[]::new));
            }
            assertThat(whole.get("status.json")).contains("sink_failing", "validation_rejects");
            assertThat(whole.get("nodes/node2/configuration.txt"))
                    .contains("cluster.secret = ****", "sinks.hook.topics = data/#");
            assertThat(whole.get("nodes/node2/log.txt")).contains("starting; version=");
            assertThat(whole.get("nodes/node2/threads.txt")).contains("Full thread dump", "java.lang.Thread.State");
            assertThat(whole.get("nodes/node2/metrics.txt")).contains("mqtt_connections");
            assertThat(whole.get("nodes/node2/version.txt")).contains("covey: ", "java: ");
            assertThat(covey(2, node, "bug-report --to " + directory.resolve("1.zip")))
                    .contains("exists");

            cluster.node(2).freeze();
            Map<String, String> partial = report(1, node, "node node3 is down or did not respond");
            assertThat(partial).containsKeys("status.json", "nodes/node1/threads.txt", "nodes/node2/threads.txt");
            assertThat(new JsonObject(partial.get("index.json")).getJsonArray("silent"))
                    .containsExactly("node3");

            cluster.node(1).freeze();
            Waiting.until("the last node has lost its quorum", () -> !node.isReady());
            assertThat(report(1, node, "node node2 is down or did not respond")).containsKey("nodes/node1/threads.txt");
        } finally {
            target.stop(0);
        }
    }

    private static HttpServer echoWithAnError() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(503, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        return server;
    }

    private static void causeErrorsThatQuoteTheMarker(ClusterProcesses cluster) throws Exception {
        NodeProcess node = cluster.node(0);
        String payload = MARKER + "-payload";
        try (Wire device = cluster.wire(1, Mqtt.V5, "device")) {
            device.send(new ConnectBytes(Mqtt.V5, "device").bytes()).next(Packet.CONNACK);
            device.retain("data/1", payload, 1);
        }
        node.post("/api/v1/publish", "{\"topic\": \"lamps/1\", \"payload\": \"" + payload + "\", \"qos\": 1}");
        node.post("/api/v1/publish", "{\"payload\": " + payload);
        assertThat(node.put("/api/v1/users/ann", "{\"password\": \"" + MARKER + "-password\"}"))
                .doesNotContain("error");
        try (Wire stranger = cluster.wire(1, Mqtt.V5, "stranger")) {
            stranger.send(new ConnectBytes(Mqtt.V5, "stranger")
                    .userName(Bytes.utf8("ann"))
                    .password(Bytes.utf8(MARKER))
                    .bytes());
            assertThat(stranger.next(Packet.CONNACK).code()).isNotZero();
        }
        Waiting.untilDone(
                "the findings quote the payload",
                () -> assertThat(node.get("/api/v1/nodes")).contains("sink_failing", "validation_rejects", payload));
    }

    private Map<String, String> report(int status, NodeProcess node, String output) throws Exception {
        Path file = directory.resolve(++reports + ".zip");
        assertThat(covey(status, node, "bug-report --to " + file)).contains(output);
        Map<String, String> files = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                files.put(
                        entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        String token = node.token();
        files.forEach((name, text) ->
                assertThat(text.lines()).as(name).noneMatch(line -> line.contains(MARKER) || line.contains(token)));
        return files;
    }
}
