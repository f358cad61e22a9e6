package io.covey.it.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends large and numerous requests and packets to a node with 128 MiB of heap [bounded resources]. Each must be served
 * or rejected, other clients must be served meanwhile, and the node must start again with what it has accepted. {@code
 * -Dcovey.inputs=REGEX} selects cases, and {@code -Dcovey.seed} replays the sizes.
 */
@Tag("memory")
@Timeout(300)
@NullMarked
class HugeInputsTest {
    private static final long SEED = Long.getLong("covey.seed", System.nanoTime());
    private static final Pattern SELECTED = Pattern.compile(System.getProperty("covey.inputs", ""));
    private static final Duration RESPONSE_TIME_MAX = Duration.ofSeconds(30);
    private static final long FILL_NANOS = TimeUnit.SECONDS.toNanos(6);
    private static final int PACKET_BYTES = 1_000_000;
    private static final int UNSUBSCRIBE = 0xA2;
    private static final int CONCURRENT = 3;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Random random = new Random(SEED);
    private final List<Closeable> opened = new ArrayList<>();
    private final int[] ports = LoopbackPorts.free(2);
    private final Path data = NodeProcess.newData("huge");
    private NodeProcess node = start();
    private int names;

    /** A shape of Topic Filter. */
    enum Filters {
        PLAIN("@~"),
        WILDCARDS("a/+/@~/#"),
        DEEP("@~" + "/+/a".repeat(30)),
        GROUPS_OF_ONE_TOPIC("$share/@~/jobs/#"),
        GROUPS("$share/g/@~");

        private final String pattern;

        Filters(String pattern) {
            this.pattern = pattern;
        }
    }

    HugeInputsTest() throws Exception {
        System.out.println("covey.seed=" + SEED);
    }

    private NodeProcess start() throws IOException, InterruptedException {
        NodeProcess started = NodeProcess.startBy(
                List.of("env", "_JAVA_OPTIONS=-XX:+ExitOnOutOfMemoryError -Xmx" + SmallNode.HEAP_BYTES),
                "huge",
                ports[0],
                ports[1],
                data,
                List.of("node.event-loops=2", "auth.allow-anonymous=true", "access.allow-without-rules=true"));
        started.awaitReady();
        return started;
    }

    @AfterEach
    void startAgain() throws Exception {
        try {
            requireService();
            node.kill();
            node = start();
            requireService();
        } finally {
            node.kill();
            for (Closeable each : opened) {
                each.close();
            }
        }
    }

    private void requireService() throws IOException {
        assertThat(node.isAlive())
                .as(() -> "the node runs; see its log in " + data.getParent())
                .isTrue();
        Waiting.atMost(RESPONSE_TIME_MAX)
                .untilAsserted(
                        () -> { // an overloaded node sends Server Busy
                            try (Wire wire = open(new ConnectBytes(Mqtt.V5, "healthy"))) {
                                wire.send(wire.make.publish("healthy", "", 1, 1))
                                        .next(Packet.PUBACK);
                            }
                        });
        assertThat(node.get("/api/v1/nodes")).contains("huge");
    }

    private static <T> Stream<T> selected(T[] all) {
        return Stream.of(all).filter(each -> SELECTED.matcher(each.toString()).find());
    }

    static Stream<HugeRequest> requests() {
        return selected(HugeRequest.values());
    }

    static Stream<Filters> filters() {
        return selected(Filters.values());
    }

    private String name() {
        return "n" + Integer.toString(names++, Character.MAX_RADIX);
    }

    private List<String> paddings() {
        return List.of("x", "x".repeat(500 + random.nextInt(4_000)));
    }

    /** Halves the body until it is accepted, and then sends such bodies until they are rejected again. */
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("requests")
    void largeRequests(HugeRequest shape) throws Exception {
        for (String padding : paddings()) {
            long end = System.nanoTime() + FILL_NANOS;
            int bytes = shape.bytesMax - random.nextInt(shape.bytesMax / 2);
            while (bytes > 10_000 && System.nanoTime() - end < 0) {
                boolean isAccepted = send(shape, bytes, padding);
                end += isAccepted ? 0 : TimeUnit.MILLISECONDS.toNanos(500);
                bytes /= isAccepted ? 1 : 2;
                requireService();
            }
        }
        for (String query : List.of(
                "/bans",
                "/roles",
                "/users",
                "/export?limit=250000",
                "/configuration",
                "/acl",
                "/sinks",
                "/groups",
                "/audit")) {
            assertThat(response(request("/api/v1" + query).build()).join().statusCode())
                    .as(query)
                    .isIn(200, 503);
        }
    }

    private boolean send(HugeRequest shape, int bytes, String padding) {
        List<HttpResponse<String>> responses = Stream.generate(() -> request(shape.path)
                        .method(
                                shape.method,
                                HttpRequest.BodyPublishers.ofString(shape.body(bytes, padding, this::name)))
                        .build())
                .limit(CONCURRENT)
                .map(HugeInputsTest::response)
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        for (HttpResponse<String> each : responses) {
            String start = each.body()
                    .substring(0, Math.min(each.body().length(), 200))
                    .replaceAll("\\s+", " ");
            System.out.println(shape + " with " + bytes + " bytes: " + each.statusCode() + " " + start);
            assertThat(each.statusCode()).as(start).isIn(200, 400, 409, 413, 503);
        }
        return responses.stream().anyMatch(each -> each.statusCode() == 200);
    }

    private HttpRequest.Builder request(String path) {
        return node.authorized(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports[1] + path)))
                .timeout(RESPONSE_TIME_MAX);
    }

    private static CompletableFuture<HttpResponse<String>> response(HttpRequest request) {
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 4000000\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n3d0900\r\n"})
    void stalledUploads(String framing) throws Exception {
        for (int i = 0; i < 100; i++) {
            Socket socket = sendRaw("POST /api/v1/publish", framing);
            socket.getOutputStream().write(new byte[3_000_000]);
        }
        assertThat(NodeMetrics.of(node).sum("covey_memory_bytes{kind=\"incoming\""))
                .isGreaterThan(SmallNode.MIB);
        assertThat(NodeMetrics.of(node).sum("covey_management_refused_total{reason=\"memory\""))
                .isPositive();
        assertThat(node.post("/api/v1/bans", "{\"type\":\"client\",\"value\":\"flooder\"}"))
                .contains("flooder");
        for (Closeable each : opened) {
            each.close();
        }
        Waiting.until(
                "the memory is released", () -> NodeMetrics.of(node).sum("covey_memory_bytes{kind=\"incoming\"") == 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/api/v1/bans",
                "/api/v1/retained?limit=1000&payloadBytes=65536",
                "/api/v1/subscribe?filter=%23",
                "/metrics"
            })
    void unreadResponses(String path) throws Exception {
        assertThat(send(HugeRequest.BANS, 1_000_000, "x".repeat(400))).isTrue();
        assertThat(send(HugeRequest.BATCH, 2_000_000, "x".repeat(20_000))).isTrue();
        for (int i = 0; i < 200; i++) {
            Socket socket = sendRaw("GET " + path, "\r\n");
            for (int more = 0; more < 5; more++) {
                socket.getOutputStream().write(head("GET " + path, "\r\n"));
            }
        }
        send(HugeRequest.BATCH, 2_000_000, "x".repeat(20_000));
    }

    private Socket sendRaw(String line, String rest) throws IOException {
        Socket socket = new Socket();
        opened.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[1]));
        socket.getOutputStream().write(head(line, rest));
        return socket;
    }

    private byte[] head(String line, String rest) {
        return (line + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + node.token() + "\r\n" + rest)
                .getBytes(UTF_8);
    }

    private Wire open(ConnectBytes connect) throws IOException {
        Wire wire = new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]), Mqtt.V5, "", true);
        opened.add(wire);
        wire.send(connect.keepAlive(0).bytes()).next(Packet.CONNACK);
        return wire;
    }

    /** Subscribes with ever smaller packets until those are rejected too, and then publishes to them. */
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("filters")
    void largeSubscribes(Filters shape) throws Exception {
        for (String padding : paddings()) {
            for (boolean persistent : List.of(false, true)) {
                Supplier<ConnectBytes> clients = () ->
                        persistent ? new ConnectBytes(Mqtt.V5, name()).persistent() : new ConnectBytes(Mqtt.V5, name());
                List<Wire> wires = new ArrayList<>();
                long end = System.nanoTime() + FILL_NANOS;
                for (int bytes = PACKET_BYTES; bytes > 10_000 && System.nanoTime() - end < 0; requireService()) {
                    wires.add(open(clients.get()));
                    bytes /= subscribe(wires.get(wires.size() - 1), filters(shape, padding, bytes)) ? 1 : 2;
                }
                Wire publisher = open(new ConnectBytes(Mqtt.V5, "healthy"));
                publisher
                        .send(publisher.make.publish("jobs/1", "x".repeat(20_000), 1, 1))
                        .next(Packet.PUBACK);
                for (Wire wire : wires) {
                    wire.close();
                }
                requireService();
            }
        }
    }

    /** Sends the largest SUBSCRIBEs and UNSUBSCRIBEs from many clients, none of which waits for a response. */
    @ParameterizedTest
    @ValueSource(ints = {30_000, 300_000})
    void concurrentPackets(int filters) throws Exception {
        byte[] list =
                Bytes.join(Stream.generate(() -> Bytes.text("a")).limit(filters).toArray(byte[][]::new));
        for (int i = 0; i < 150; i++) {
            Wire wire = open(new ConnectBytes(Mqtt.V5, name()).persistent());
            wire.sendToTheDeaf(
                    i % 2 == 0
                            ? Bytes.packet(UNSUBSCRIBE, Bytes.of(0, 1, 0), list)
                            : wire.make.subscribe(1, Collections.nCopies(Math.min(filters, 250_000), "a"), 1));
        }
    }

    private List<String> filters(Filters shape, String padding, int packetBytes) {
        List<String> filters = new ArrayList<>();
        for (int bytes = 0;
                bytes < packetBytes;
                bytes += 3 + filters.get(filters.size() - 1).length()) {
            filters.add(shape.pattern.replace("@", name()).replace("~", padding));
        }
        return filters;
    }

    /** Returns whether all filters were granted. */
    private static boolean subscribe(Wire wire, List<String> filters) throws IOException {
        Packet response = wire.send(wire.make.subscribe(1, filters, 1)).nextOrEnd();
        List<Integer> codes = response == null ? List.of(0x97) : response.codes();
        System.out.println(filters.size() + " filters: "
                + codes.stream().collect(Collectors.groupingBy(code -> code, Collectors.counting())));
        assertThat(codes).isSubsetOf(1, 0x97);
        return !codes.contains(0x97);
    }

    @Test
    void messageStreamsAreLimitedAndFreedWhenTheirClientsLeave() throws Exception {
        String path = "/api/v1/subscribe?filter=a&seconds=60";
        for (int i = 0; i < 32; i++) {
            assertThat(new String(
                            sendRaw("GET " + path, "\r\n").getInputStream().readNBytes(12), UTF_8))
                    .isEqualTo("HTTP/1.1 200");
        }
        assertThat(response(request(path).build()).join().body()).contains("limit of 32 message streams");

        opened.get(0).close();

        Waiting.atMost(RESPONSE_TIME_MAX)
                .until(() ->
                        response(request("/api/v1/subscribe?filter=a&seconds=1").build())
                                        .join()
                                        .statusCode()
                                == 200);
    }
}
