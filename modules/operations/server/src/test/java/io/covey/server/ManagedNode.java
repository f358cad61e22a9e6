package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.Node;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.control.EventLoop;
import io.covey.local.BucketMemoryTracker;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Health;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.packet.Connect;
import io.covey.server.backend.Backend;
import io.covey.server.backend.LocalBackend;
import io.covey.server.reload.Reload;
import io.covey.server.settings.ServerSettings;
import io.covey.wire.MqttListeners;
import io.covey.wire.channel.ConnectionAcceptor;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A standalone node in this JVM, with a data directory and a management port on loopback. */
@NullMarked
final class ManagedNode implements Environment, AutoCloseable {
    private static final int TIMEOUT_SECONDS = 30;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final CompletableFuture<String> management = new CompletableFuture<>();
    private final List<Socket> clients = new ArrayList<>();
    private final List<String> common;
    private final List<String> all = new CopyOnWriteArrayList<>();
    final List<Configuration> givenToComponents = new CopyOnWriteArrayList<>();
    private final Path data;
    private final Reload reload;
    private final CoveyServer server;
    private volatile int port;

    record Response(int status, String body) {
        JsonObject json() {
            return new JsonObject(body);
        }
    }

    ManagedNode(Path data, String... assignments) throws Exception {
        this.data = data;
        common =
                List.of("storage.directory=" + data, "management.port=0", "listeners.tcp.port=0", "node.event-loops=1");
        all.addAll(common);
        all.addAll(List.of(assignments));
        Configuration configuration = ConfigurationLoader.load(null, Map.of(), all);
        server = new CoveyServer(ServerSettings.of(configuration), this);
        reload = new Reload(
                overrides -> ConfigurationLoader.load(null, Map.of(), all, overrides),
                recording(server.reloadable()),
                configuration);
        server.useRunningSettings(reload);
        Thread thread = new Thread(server::run, "managed-node");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, cause) -> management.completeExceptionally(cause));
        thread.start();
        management.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private Reload.Reloadable recording(Reload.Reloadable target) {
        return (Reload.Reloadable) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Reload.Reloadable.class}, (proxy, method, arguments) -> {
                    if (arguments != null && arguments[arguments.length - 1] instanceof Configuration given) {
                        givenToComponents.add(given);
                    }
                    try {
                        return method.invoke(target, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }

    int port() {
        return port;
    }

    /** Replaces the assignments and reloads. Returns the keys that need a restart. */
    List<String> reload(String... assignments) {
        edit(assignments);
        return reload.reload();
    }

    /** Replaces the assignments, like an edit of the file. */
    void edit(String... assignments) {
        all.clear();
        all.addAll(common);
        all.addAll(List.of(assignments));
    }

    Configuration effective() {
        return reload.effective();
    }

    void pollFiles() {
        reload.pollFiles();
    }

    boolean isReady() {
        return server.health().conditions().stream().allMatch(Health.Condition::met);
    }

    /** Sends a request. The body of a stream is not read. */
    Response send(String method, String uri, Object body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + management.join() + uri))
                .timeout(Duration.ofSeconds(TIMEOUT_SECONDS))
                .header("authorization", "Bearer " + localToken())
                .header("content-type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream in = response.body()) {
            boolean streams = response.headers().firstValue("content-length").isEmpty();
            return new Response(
                    response.statusCode(), streams ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private String localToken() throws IOException {
        int managementPort = URI.create("http://" + management.join()).getPort();
        return Files.readString(data.resolve("management-" + managementPort + ".token"))
                .strip();
    }

    /** Sends a request below {@code /api/v1/} that must succeed. */
    JsonObject api(String method, String path, Object body) throws IOException, InterruptedException {
        Response response = send(method, "/api/v1/" + path, body);
        assertThat(response.status).as(response.body).isBetween(200, 299);
        return response.json();
    }

    /** Polls until the response has all the texts, and returns it. */
    String await(String uri, String... texts) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        String body = send("GET", uri, "").body;
        while (!Stream.of(texts).allMatch(body::contains) && System.nanoTime() - deadline < 0) {
            Thread.sleep(20);
            body = send("GET", uri, "").body;
        }
        assertThat(body).contains(texts);
        return body;
    }

    /** Connects a client with the password "secret" and a retained will on {@code status/USER}. */
    void connectWithWill(String user) throws IOException {
        assertThat(tryConnectWithWill(user)).containsExactly(0x20, 2, 0, 0);
    }

    /** Like {@link #connectWithWill}, but returns the CONNACK, which may be a refusal. */
    byte[] tryConnectWithWill(String user) throws IOException {
        Connect.Will will =
                new Connect.Will("status/" + user, new byte[] {'0'}, QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
        ByteWriter out = new ByteWriter(128);
        PacketEncoder.encode(
                new Connect(
                        ProtocolVersion.V3_1_1,
                        false,
                        false,
                        0,
                        Properties.EMPTY,
                        user,
                        will,
                        user,
                        "secret".getBytes(StandardCharsets.UTF_8)),
                ProtocolVersion.V3_1_1,
                out);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        clients.add(socket);
        socket.getOutputStream().write(out.toByteArray());
        return socket.getInputStream().readNBytes(4);
    }

    @Override
    public Backend backend(ServerSettings settings, BucketMemoryTracker load, BrokerMetrics metrics) {
        return new LocalBackend(
                settings,
                load,
                metrics,
                LocalBackend.emptyBuckets(settings),
                false,
                (reason, cause) -> server.requestStop());
    }

    @Override
    public boolean hasManagementPort() {
        return true;
    }

    @Override
    public ConnectionAcceptor acceptor(Node incarnation, List<EventLoop> loops) {
        return incarnation::connect;
    }

    @Override
    public void waitingForCluster() {}

    @Override
    public void ready(ServerSettings settings, MqttListeners listeners, String address, long millis) {
        port = listeners.port("tcp");
        management.complete(address);
    }

    @Override
    public void logProgress(String line) {}

    @Override
    public void close() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        server.stop();
    }
}
