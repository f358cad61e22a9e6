package io.covey.management;

import io.covey.broker.operator.SessionCallback;
import io.covey.broker.query.QueryCallback;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.control.EventLoop;
import io.covey.management.access.ManagementAccess;
import io.covey.management.access.ManagementAccess.LocalTrust;
import io.covey.management.cluster.Drain;
import io.covey.management.http.Routes;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Health;
import io.covey.observability.Sessions;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A management port with some of its routes, for their tests. */
public final class TestPort {
    private static final long PATIENCE_SECONDS = 30;

    public final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    public final ClusterRpc clusterRpc = LonelyCluster.clusterRpc(vertx);
    public final BrokerMetrics metrics = new BrokerMetrics();
    private final HttpClient client = HttpClient.newHttpClient();

    /** What the node was asked to change. */
    public final List<String> changes = new CopyOnWriteArrayList<>();

    public final List<Health.Condition> conditions = new CopyOnWriteArrayList<>();
    public final Health health = new NoNode();
    private int port;

    /** A node of which these tests ask nothing. */
    private final class NoNode implements Health, Sessions, Drain {
        @Override
        public List<Condition> conditions() {
            return conditions;
        }

        @Override
        public boolean hasStarted() {
            return true;
        }

        @Override
        public List<EventLoop> loops() {
            return List.of();
        }

        @Override
        public void describe(String clientId, SessionCallback answer) {
            answer.unknown();
        }

        @Override
        public void list(
                SessionSelection selection,
                MaintenanceCommand.SortOrder order,
                int max,
                QueryCallback<Result.SessionSummary> answer) {
            answer.unavailable("not asked for");
        }

        @Override
        public void find(SessionFilter filter, String after, int max, QueryCallback<Result.SessionSummary> answer) {
            answer.unavailable("not asked for");
        }

        @Override
        public Progress drainProgress() {
            return new Progress("serving", "", 0, 0, 0, 0);
        }

        @Override
        public Progress drain(int deadlineSeconds) {
            changes.add("drain");
            return drainProgress();
        }
    }

    /** Opens the port. Without operators, this machine may do everything. */
    public TestPort open(NamedOperators operators, Routes... routes) throws Exception {
        NoNode node = new NoNode();
        port = ManagementServer.listen(
                        vertx,
                        List.of("127.0.0.1"),
                        0,
                        Integer.MAX_VALUE,
                        new ManagementAccess(operators, Set.of(), true, LocalTrust.TRUSTED, null, null),
                        metrics,
                        node,
                        node,
                        node,
                        clusterRpc,
                        null,
                        List.of(routes))
                .toCompletionStage()
                .toCompletableFuture()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .port();
        return this;
    }

    public int port() {
        return port;
    }

    /** Sends a request and returns its answer. */
    public HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
        return send(method, path, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    public HttpResponse<String> send(String method, String path, byte[] body, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** The JSON that a GET is answered with. */
    public JsonObject get(String path) throws Exception {
        return new JsonObject(send("GET", path, "").body());
    }

    public void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        metrics.close();
    }
}
