package io.covey.management.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.memory.NodeAccount;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.control.EventLoop;
import io.covey.management.ManagementServer;
import io.covey.management.http.BodyCost;
import io.covey.management.http.RequestBodies;
import io.covey.observability.Health;
import io.covey.observability.Meters;
import io.covey.observability.Sessions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lists and ends sessions over real HTTP. The node of the test only notes the requests. */
class SessionRoutesTest {
    private static final long PATIENCE_SECONDS = 30;

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Object> asked = Collections.synchronizedList(new ArrayList<>());
    private volatile String unavailable = "";
    private int port;

    private final Sessions sessions = new Sessions() {
        @Override
        public void describe(String clientId, SessionCallback answer) {
            throw new AssertionError("not asked for");
        }

        @Override
        public void list(
                SessionSelection selection,
                MaintenanceCommand.SortOrder order,
                int max,
                QueryCallback<Result.SessionSummary> answer) {
            asked.add(new MaintenanceCommand.ListSessions(selection, order, max));
            if (unavailable.isEmpty()) {
                answer.found(new QueryPage<>(
                        List.of(new Result.SessionSummary("c", false, 0, 0xFFFF_FFFFL, 1, 2, 300, 4)),
                        7,
                        null,
                        List.of(5)));
            } else {
                answer.unavailable(unavailable);
            }
        }

        @Override
        public void find(SessionFilter filter, String after, int max, QueryCallback<Result.SessionSummary> answer) {
            answer.found(new QueryPage<>(
                    Stream.of("a*1", "a*2", "ab3")
                            .map(id -> new Result.SessionSummary(id, false, 0, 1, 1, 2, 300, 4))
                            .toList(),
                    3,
                    null,
                    List.of()));
        }
    };

    @BeforeEach
    void listen() throws Exception {
        Router router = Router.router(vertx);
        router.route()
                .handler(new RequestBodies(
                        path -> new BodyCost(ManagementServer.BODY_BYTES_MAX, 0, 0),
                        NodeAccount::unlimited,
                        new Meters()))
                .failureHandler(ManagementServer::failed);
        SessionRoutes.mount(
                router,
                sessions,
                new Health() {
                    @Override
                    public List<Condition> conditions() {
                        return List.of();
                    }

                    @Override
                    public boolean hasStarted() {
                        return true;
                    }

                    @Override
                    public List<EventLoop> loops() {
                        return List.of(); // without event loops, the cluster's time is that of the machine
                    }
                },
                UnaryOperator.identity());
        port = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .actualPort();
    }

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private JsonObject ask(int status, String method, String query, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/api/v1/sessions" + query))
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return new JsonObject(response.body());
    }

    @Test
    void sessionsAreListedLongestAbsentFirst() throws Exception {
        JsonObject answer = ask(200, "GET", "");

        assertThat(asked)
                .containsExactly(new MaintenanceCommand.ListSessions(
                        SessionSelection.ALL, MaintenanceCommand.SortOrder.ABSENT, 50));
        Object disconnectedAt = answer.getJsonArray("sessions").getJsonObject(0).remove("disconnectedAt");
        assertThat(Instant.parse((CharSequence) disconnectedAt))
                .isBetween(Instant.EPOCH, Instant.EPOCH.plusSeconds(60));
        assertThat(answer)
                .isEqualTo(new JsonObject()
                        .put("selected", 7)
                        .put("partitionsMissing", 1)
                        .put("partitionIds", JsonArray.of(5))
                        .put(
                                "sessions",
                                new JsonArray()
                                        .add(new JsonObject()
                                                .put("clientId", "c")
                                                .put("connected", false)
                                                .put("expirySeconds", null)
                                                .put("subscriptions", 1)
                                                .put("queueMessages", 2)
                                                .put("queueBytes", 300)
                                                .put("dropped", 4))));
    }

    @Test
    void whatIsListedCanBeChosen() throws Exception {
        ask(200, "GET", "?order=queue&limit=3&match=a%2A%20b&absentSeconds=60");

        assertThat(asked)
                .containsExactly(new MaintenanceCommand.ListSessions(
                        new SessionSelection("a* b", true, 60_000), MaintenanceCommand.SortOrder.QUEUE, 3));
    }

    @Test
    void aWrongParameterIsNamed() throws Exception {
        assertThat(ask(400, "GET", "?order=size").getString("error"))
                .contains("order must be one of offline, absent, queue");
        assertThat(ask(400, "GET", "?limit=0").getString("error")).contains("limit must be");
        assertThat(ask(400, "GET", "?limit=many").getString("error")).contains("limit must be");
        assertThat(ask(400, "GET", "?absentSeconds=1d").getString("error")).contains("absentSeconds must be");
        assertThat(asked).isEmpty();
    }

    @Test
    void anEscapedAsteriskIsNoWildcard() throws Exception {
        JsonObject found = ask(200, "GET", "?match=a%5C**&limit=1&order=offline&offlineSeconds=0");

        assertThat(found.getInteger("selected")).isEqualTo(2);
        assertThat(found.getJsonArray("sessions"))
                .extracting(each -> ((JsonObject) each).getString("clientId"))
                .containsExactly("a*1");
    }

    @Test
    void whereNobodyCanTellItSaysWhy() throws Exception {
        unavailable = "not now";

        assertThat(ask(503, "GET", "").getString("error")).isEqualTo("not now");
    }
}
