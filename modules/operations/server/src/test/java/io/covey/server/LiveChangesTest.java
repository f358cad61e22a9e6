package io.covey.server;

import static io.covey.server.PlainClient.BAD_PASSWORD;
import static io.covey.server.PlainClient.NOT_AUTHORIZED;
import static io.covey.server.PlainClient.reasonOf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.sun.net.httpserver.HttpServer;
import io.covey.auth.hash.PasswordHash;
import io.covey.bucket.model.FormatVersion;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A reload applies routine changes to a running node, whose clients stay connected. */
@Tag("slow")
@Timeout(120)
class LiveChangesTest {
    private static final String HASH = PasswordHash.of("secret".getBytes(ISO_8859_1), 4);

    @TempDir
    Path directory;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private ManagedNode node;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        node.close();
    }

    private void start(String... assignments) throws Exception {
        node = new ManagedNode(directory.resolve("data"), assignments);
    }

    private PlainClient connect(int port, String user) throws IOException {
        PlainClient client = new PlainClient(port, user);
        opened.add(client);
        assertThat(client.reason).as("CONNACK of %s", user).isZero();
        return client;
    }

    private Path users(String file, String... names) throws IOException {
        return Files.write(
                directory.resolve(file),
                List.of(names).stream().map(name -> name + ":" + HASH).toList());
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    /** Starts a service that responds with status 204 to requests that contain the text, and otherwise with 403. */
    private String service(String accepted, Runnable onRequest) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String request = new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1);
            onRequest.run();
            exchange.sendResponseHeaders(request.contains(accepted) ? 204 : 403, -1);
            exchange.close();
        });
        server.start();
        opened.add(() -> server.stop(0));
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    @Test
    void aBackendIsAddedReplacedAndRemoved() throws Exception {
        String file = "auth.password-file=" + users("users", "anna");
        start(file);
        PlainClient anna = connect(node.port(), "anna");
        assertThat(reasonOf(node.port(), "bert")).isEqualTo(BAD_PASSWORD);

        assertThat(node.reload(file, "auth.http.url=" + service("bert", () -> {})))
                .isEmpty();
        PlainClient bert = connect(node.port(), "bert");
        node.await("/api/v1/authentication", "\"http\"");

        node.reload(file, "auth.http.url=" + service("cleo", () -> {}));
        assertThat(reasonOf(node.port(), "bert")).isEqualTo(BAD_PASSWORD);
        assertThat(reasonOf(node.port(), "cleo")).isZero();

        node.reload(file);
        assertThat(reasonOf(node.port(), "cleo")).isEqualTo(BAD_PASSWORD);
        assertThat(bert.respondsToPing()).isTrue();
        assertThat(anna.respondsToPing()).isTrue();

        users("users", "dora");
        anna.awaitClose();
    }

    @Test
    void anotherPasswordFileKeepsTheClientsThatItKnows() throws Exception {
        start("auth.password-file=" + users("old", "anna", "bert"));
        PlainClient anna = connect(node.port(), "anna");
        PlainClient bert = connect(node.port(), "bert");

        node.reload("auth.password-file=" + users("new", "anna"));

        bert.awaitClose();
        assertThat(anna.respondsToPing()).isTrue();
    }

    @Test
    void aPasswordFileThatMovesToAListenerKeepsItsClients() throws Exception {
        Path file = users("users", "anna", "bert");
        start("auth.password-file=" + file);
        PlainClient anna = connect(node.port(), "anna");
        PlainClient bert = connect(node.port(), "bert");

        node.reload("listeners.tcp.password-file=" + file);
        users("users", "anna");

        bert.awaitClose();
        assertThat(anna.respondsToPing()).isTrue();
    }

    @Test
    void anInvalidPasswordFileIsReportedBesideWhatWasApplied() throws Exception {
        Path file = users("users", "anna");
        start("auth.password-file=" + file);
        Files.writeString(file, "no hash");

        assertThatThrownBy(() -> node.reload("auth.password-file=" + file, "storage.backup-max-age=60"))
                .hasMessageContainingAll("auth.password-file", "everything else was reloaded");

        node.await("/metrics", "covey_backup_age_limit_seconds 60");
        assertThat(reasonOf(node.port(), "anna")).isZero();
    }

    @Test
    void aRequestInFlightIsDecidedByTheBackendThatItBeganWith() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        Object gate = new Object();
        start("auth.http.url="
                + service("bert", () -> {
                    arrived.countDown();
                    synchronized (gate) {
                        gate.notifyAll();
                    }
                }));
        ExecutorService thread = Executors.newSingleThreadExecutor();
        opened.add(thread::shutdownNow);

        Future<Integer> reason;
        synchronized (gate) {
            reason = thread.submit(() -> reasonOf(node.port(), "bert"));
            arrived.await();
            node.reload("auth.password-file=" + users("users", "anna"));
        }

        assertThat(reason.get()).isZero();
    }

    @Test
    void nobodyIsAdmittedOrRefusedByMistakeWhileTheMethodsChange() throws Exception {
        String file = "auth.password-file=" + users("users", "anna");
        String http = "auth.http.url=" + service("nobody", () -> {});
        start(file);
        AtomicBoolean changing = new AtomicBoolean(true);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        opened.add(thread::shutdownNow);
        Future<?> clients = thread.submit(() -> {
            do {
                assertThat(reasonOf(node.port(), "anna")).isZero();
                assertThat(reasonOf(node.port(), null)).isEqualTo(NOT_AUTHORIZED);
            } while (changing.get());
            return null;
        });

        for (int i = 0; i < 10; i++) {
            node.reload(file, http);
            node.reload(file);
        }
        changing.set(false);

        clients.get();
    }

    @Test
    void aLostOrInvalidSectionChangesNothing() throws Exception {
        String file = "auth.password-file=" + users("users", "anna");
        int port = freePort();
        start(file);

        assertThatThrownBy(node::reload).hasMessageContaining("allows anonymous clients only if");
        assertThatThrownBy(() -> node.reload("auth.password-file=none", "listeners.b.port=" + port))
                .hasMessageContainingAll("auth.password-file: 'none'", "previous version stays");
        assertThatThrownBy(() -> node.reload("auth.allow-anonymous=true", "access.rules=nonsense"))
                .hasMessageContaining("access.rules");

        assertThat(reasonOf(node.port(), null)).isEqualTo(NOT_AUTHORIZED);
        assertThat(reasonOf(node.port(), "anna")).isZero();
        assertThatThrownBy(() -> reasonOf(port, "anna")).isInstanceOf(ConnectException.class);
    }

    @Test
    void anonymousClientsAreDisconnectedWhenAuthenticationIsRequired() throws Exception {
        String file = "auth.password-file=" + users("users", "anna");
        start();
        PlainClient unchecked = connect(node.port(), "mallory");
        PlainClient anonymous = connect(node.port(), null);

        node.reload(file, "auth.allow-anonymous=true");
        unchecked.awaitClose();
        assertThat(anonymous.respondsToPing()).isTrue();

        node.reload(file);
        anonymous.awaitClose();
    }

    @Test
    void theAuthorizationServiceAppliesToNewConnections() throws Exception {
        start();
        PlainClient before = connect(node.port(), "anna");

        node.reload("access.http.url=" + service("nobody", () -> {}));
        assertThat(reasonOf(node.port(), "anna")).isEqualTo(PlainClient.CLOSED);
        assertThat(before.respondsToPing()).isTrue();

        node.reload();
        assertThat(reasonOf(node.port(), "anna")).isEqualTo(NOT_AUTHORIZED);

        node.reload("access.allow-without-rules=true");
        assertThat(reasonOf(node.port(), "anna")).isZero();
    }

    @Test
    void aListenerOpensWithItsOwnUsersAndRulesAndCloses() throws Exception {
        int port = freePort();
        String[] added = {
            "listeners.b.port=" + port,
            "listeners.b.password-file=" + users("users", "anna"),
            "listeners.b.access-file=" + Files.writeString(directory.resolve("acl"), "allow subscribe a/#")
        };
        start();
        PlainClient other = connect(node.port(), null);

        for (int round = 0; round < 2; round++) {
            assertThat(node.reload(added)).isEmpty();
            PlainClient anna = connect(port, "anna");
            assertThat(reasonOf(port, null)).isEqualTo(NOT_AUTHORIZED);
            assertThat(List.of(anna.subscribe("a/1"), anna.subscribe("b"))).containsExactly(0, NOT_AUTHORIZED);
            node.await("/api/v1/listeners", ":" + port);

            assertThat(node.reload()).isEmpty();
            anna.awaitClose();
            assertThatThrownBy(() -> reasonOf(port, "anna")).isInstanceOf(ConnectException.class);
        }
        assertThat(other.respondsToPing()).isTrue();
        assertThat(node.isReady()).isTrue();
    }

    @Test
    void aListenerOnAPortInUseOrWithoutAuthenticationIsRejected() throws Exception {
        start();

        assertThatThrownBy(() -> node.reload("listeners.b.port=" + node.port(), "log.level=info"))
                .hasMessageContainingAll("listeners.b.port", "in use");
        assertThatThrownBy(() -> node.reload("listeners.b.port=0", "listeners.b.host=0.0.0.0"))
                .hasMessageContaining("no authentication is configured");

        assertThat(node.reload("listeners.tcp.proxy-protocol=true")).containsExactly("listeners.tcp.proxy-protocol");
        assertThat(reasonOf(node.port(), null)).isZero();
    }

    private Path descriptor(String field) throws IOException {
        DescriptorProto.Builder message = DescriptorProto.newBuilder()
                .setName("Reading")
                .addField(FieldDescriptorProto.newBuilder()
                        .setName(field)
                        .setNumber(1)
                        .setType(FieldDescriptorProto.Type.TYPE_INT32));
        return Files.write(
                directory.resolve("reading.desc"),
                FileDescriptorSet.newBuilder()
                        .addFile(FileDescriptorProto.newBuilder()
                                .setName("r.proto")
                                .addMessageType(message))
                        .build()
                        .toByteArray());
    }

    private static String decodedBy(PlainClient client) throws IOException {
        client.publish("raw", new byte[] {8, 42});
        return new String(client.read(), ISO_8859_1);
    }

    @Test
    void aSchemaIsAddedWithItsSinkAndFollowsItsFile() throws Exception {
        String[] schema = {
            "schemas.r.type=protobuf",
            "schemas.r.descriptor-file=" + descriptor("celsius"),
            "sinks.s.type=republish",
            "sinks.s.topic=decoded",
            "sinks.s.sql=SELECT schema_decode('r', payload, 'Reading') AS reading FROM \"raw\""
        };
        start();
        PlainClient client = connect(node.port(), null);
        client.subscribe("decoded");

        assertThat(node.reload(schema)).isEmpty();
        assertThat(decodedBy(client)).contains("\"celsius\":42");

        descriptor("kelvin");
        node.reload(schema);
        assertThat(decodedBy(client)).contains("\"kelvin\":42");

        Files.writeString(directory.resolve("reading.desc"), "no descriptor");
        assertThatThrownBy(() -> node.reload(schema)).hasMessageContaining("schemas.r.descriptor-file");
        assertThat(decodedBy(client)).contains("\"kelvin\":42");

        descriptor("rankine");
        node.pollFiles();
        assertThat(decodedBy(client)).contains("\"rankine\":42");
    }

    @Test
    void theFormatVersionRisesAndTheSenderTopicsApplyToConnectedClients() throws Exception {
        start("cluster.format-version=15");
        PlainClient client = connect(node.port(), null);
        client.subscribe("a");

        assertThat(node.reload("mqtt.sender-property-topics=a", "storage.backup-max-age=60"))
                .isEmpty();

        assertThat(node.api("GET", "nodes", "").encode()).contains("\"formatVersion\":" + FormatVersion.NEWEST);
        node.await("/metrics", "covey_backup_age_limit_seconds 60");
        client.publish("a", new byte[0]);
        assertThat(new String(client.read(), ISO_8859_1)).contains("sender-client-id");
        assertThatThrownBy(() -> node.reload("cluster.format-version=15")).hasMessageContaining("cannot be lowered");
    }

    @Test
    void receiptTopicsApplyToTheNextMessage() throws Exception {
        start();
        PlainClient client = connect(node.port(), null);
        client.subscribe("$events/delivery_dropped");

        assertThat(node.reload("mqtt.receipt-topics=commands/#")).isEmpty();
        node.api("POST", "publish", JsonObject.of("topic", "commands/a", "payload", "1", "qos", 1));

        assertThat(new String(client.read(), ISO_8859_1)).contains("commands/a", "no_subscribers");
    }

    @Test
    void keysThatOnlyAReloadAppliesAreNoOverrides() throws Exception {
        start();

        ManagedNode.Response response =
                node.send("PATCH", "/api/v1/configuration", "{\"auth.http.url\": \"http://a/\"}");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("run `covey reload`");
    }
}
