package io.covey.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.admin.Administration;
import io.covey.api.ExportApi;
import io.covey.api.MessagesApi;
import io.covey.api.SessionsApi;
import io.covey.api.UsersApi;
import io.covey.api.binding.ApiJson;
import io.covey.api.binding.InvalidRequestException;
import io.covey.api.health.HealthStatus;
import io.covey.api.health.HealthStatus.HealthCondition;
import io.covey.api.migration.MigrationApi;
import io.covey.control.EventLoop;
import io.covey.management.access.AccessGuard;
import io.covey.management.access.ManagementAccess;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.admin.UserRoutes;
import io.covey.management.audit.AuditLog;
import io.covey.management.clients.SessionRoutes;
import io.covey.management.cluster.Drain;
import io.covey.management.cluster.DrainRoutes;
import io.covey.management.http.ApiException;
import io.covey.management.http.BodyCost;
import io.covey.management.http.DotSegments;
import io.covey.management.http.RequestBodies;
import io.covey.management.http.ResponseMemory;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Health;
import io.covey.observability.Sessions;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of the management port: {@code /metrics}, {@code /health/live|ready|started}, the REST API and the
 * dashboard. Health checks respond within a second, with status 200 or 503 and the reasons as JSON. Other requests take
 * a few seconds at most.
 */
public final class ManagementServer {
    /** The liveness check fails if an event loop takes longer than this to run a task. */
    static final long LOOPS_MILLIS_MAX = 800;

    /** Connections without traffic are closed after this time. */
    private static final int IDLE_SECONDS_MAX = 60;

    /** Leaves space for the cookies of a token that lists a few hundred groups, and for its refresh token. */
    private static final int HEADER_BYTES_MAX = 64 << 10;

    private static final String API_PATHS = "/api/*";
    private static final long REPETITIONS_MILLIS = 5_000;

    /** The maximum request body size. It leaves space for a payload of the default maximum packet size in JSON. */
    public static final int BODY_BYTES_MAX = 4 << 20;

    /** The strings of most routes are settings or rules, whose lines and items each become a few objects. */
    private static final BodyCost USUAL_BODY = new BodyCost(BODY_BYTES_MAX, 900, 256);

    private static final BodyCost MESSAGES = new BodyCost(BODY_BYTES_MAX, 0, 0);

    /** The routes with another limit or cost of their body. */
    private static final Map<String, BodyCost> BODIES = Map.of(
            UsersApi.IMPORT.path(),
            new BodyCost(UserRoutes.IMPORT_BYTES_MAX, 900, 256),
            SessionsApi.IMPORT.path(),
            new BodyCost(UserRoutes.IMPORT_BYTES_MAX, 320, 128),
            MigrationApi.IMPORT.path(),
            new BodyCost(UserRoutes.IMPORT_BYTES_MAX, 0, 0),
            ExportApi.IMPORT.path(),
            new BodyCost(OverrideRoutes.IMPORT_BYTES_MAX, 900, 256),
            MessagesApi.PUBLISH.path(),
            MESSAGES,
            MessagesApi.PUBLISH_AND_WAIT.path(),
            MESSAGES,
            MessagesApi.PUBLISH_BATCH.path(),
            MESSAGES);

    private static final Logger LOG = LoggerFactory.getLogger(ManagementServer.class);
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int INTERNAL_ERROR = 500;
    private static final int UNAVAILABLE = 503;

    /** How many ephemeral ports to try to find one that is free on all addresses. */
    private static final int ANY_PORT_TRIES = 10;

    /**
     * The response for other brokers' probe paths, such as /health and /health/ping, which migrated deployments may
     * still request.
     */
    private static final String OTHER_HEALTH =
            "no such path; use /health/ready for readiness and /health/live for liveness";

    private final List<HttpServer> servers;

    private ManagementServer(List<HttpServer> servers) {
        this.servers = List.copyOf(servers);
    }

    /**
     * Starts the server. The future fails if the port is in use.
     *
     * @param hosts the bind addresses, which all use the same port
     * @param connectionsMax the connection limit, at most 256; a further connection closes the oldest
     * @param access the access control settings
     * @param clusterRpc sends requests to the other nodes
     * @param administration stores the audit log; null to keep it in memory
     * @param more additional routes
     * @param vertx handles all requests on one event loop. MQTT clients should not share that loop, since a metrics
     *     scrape takes milliseconds
     */
    public static Future<ManagementServer> listen(
            Vertx vertx,
            List<String> hosts,
            int port,
            int connectionsMax,
            ManagementAccess access,
            BrokerMetrics metrics,
            Health health,
            Sessions sessions,
            Drain drain,
            ClusterRpc clusterRpc,
            @Nullable Administration administration,
            List<Routes> more) {
        // Load the JSON library off the event loop, before the first probe or request between nodes needs it.
        vertx.executeBlocking(() -> ApiJson.read(ApiJson.toJson(HealthStatus.liveness(List.of())), HealthStatus.class));
        Router router = Router.router(vertx);
        AccessGuard guard = new AccessGuard(access, metrics);
        vertx.setPeriodic(REPETITIONS_MILLIS, timer -> guard.tick());
        ResponseMemory responses = new ResponseMemory(metrics::account, metrics.meters());
        router.route().handler(DotSegments::handle).handler(responses::watch);
        open(router, "/metrics").handler(guard::checkMetrics);
        open(router, "/metrics")
                .handler(context -> Responses.send(
                        context,
                        OK,
                        "text/plain; version=0.0.4; charset=utf-8",
                        metrics.scrape().getBytes(UTF_8)));
        open(router, "/health/live").handler(context -> live(context, health));
        open(router, "/health/ready").handler(context -> ready(context, health.conditions()));
        open(router, "/health/started").handler(context -> started(context, health));
        open(router, "/health*").handler(context -> Responses.error(context, NOT_FOUND, OTHER_HEALTH));
        guard.mountSignIn(router);
        router.route().handler(guard::check); // guards all routes below
        router.route().handler(Responses.explainUnavailable(() -> unmet(health.conditions())));
        AuditLog audit = new AuditLog(vertx, clusterRpc, administration);
        router.route().handler(audit::watch);
        router.route().handler(new RequestBodies(ManagementServer::bodyCost, metrics::account, metrics.meters()));
        router.route(API_PATHS).handler(responses::throttle);
        audit.mount(router);
        guard.mountSessions(router);
        SessionRoutes.mount(router, sessions, health, metrics::redactUserName);
        DrainRoutes.mount(router, drain);
        more.forEach(routes -> routes.mount(router));
        router.route().last().handler(context -> Responses.error(context, NOT_FOUND, "no such path"));
        router.route().failureHandler(ManagementServer::failed);
        ManagementConnections connections = new ManagementConnections(metrics, connectionsMax);
        return listen(
                hosts,
                port,
                () -> vertx.createHttpServer(options(access.certificate()))
                        .connectionHandler(connections::opened)
                        // Handle each request in a separate task, so that a client that pipelines requests cannot
                        // starve others. The body is paused until its handler is installed.
                        .requestHandler(request -> {
                            request.pause();
                            vertx.runOnContext(turn -> handle(request, router));
                        }),
                ANY_PORT_TRIES);
    }

    private static Future<ManagementServer> listen(
            List<String> hosts, int port, Supplier<HttpServer> server, int tries) {
        List<HttpServer> open = new ArrayList<>();
        Future<HttpServer> all = Future.succeededFuture();
        for (String host : hosts) {
            all = all.compose(before -> server.get()
                    .listen(port == 0 && before != null ? before.actualPort() : port, host)
                    .onSuccess(open::add));
        }
        return all.map(last -> new ManagementServer(open)).recover(failure -> {
            open.forEach(HttpServer::close);
            // The ephemeral port was free on the first address but is taken on another.
            boolean again = port == 0 && !open.isEmpty() && tries > 1;
            return again ? listen(hosts, port, server, tries - 1) : Future.failedFuture(failure);
        });
    }

    private static BodyCost bodyCost(String path) {
        // The router ignores a trailing slash.
        return BODIES.getOrDefault(path.endsWith("/") ? path.substring(0, path.length() - 1) : path, USUAL_BODY);
    }

    /**
     * Maps a failure to an HTTP error response: an invalid request, a node that is shutting down, or an internal error.
     */
    public static void failed(RoutingContext context) {
        Throwable failure = context.failure();
        if (failure instanceof ApiException refused) {
            Responses.error(context, refused.status(), refused.why());
        } else if (failure instanceof InvalidRequestException invalid) {
            Responses.error(context, BAD_REQUEST, String.valueOf(invalid.getMessage()));
        } else if (failure instanceof RejectedExecutionException) { // thrown by an event loop that has shut down
            Responses.error(context, UNAVAILABLE, "this node is shutting down; use another node");
        } else if (failure instanceof HttpClosedException) {
            LOG.debug("the client disconnected before completing its request; path={}", context.normalizedPath());
        } else {
            LOG.error("a request failed with an internal error; path={}", context.normalizedPath(), failure);
            Responses.error(context, INTERNAL_ERROR, "internal error; see the node's log");
        }
    }

    private static HttpServerOptions options(@Nullable X509KeyManager certificate) {
        HttpServerOptions options = new HttpServerOptions();
        if (certificate != null) {
            options.setSsl(true).setKeyCertOptions(KeyCertOptions.wrap(certificate));
        }
        return options.setHttp2ClearTextEnabled(false)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setTcpKeepAlive(true)
                .setIdleTimeout(IDLE_SECONDS_MAX)
                .setIdleTimeoutUnit(TimeUnit.SECONDS);
    }

    private static void handle(HttpServerRequest request, Router router) {
        if (request.response().closed()) {
            return; // the client has closed its connection
        }
        if (request.response().writeQueueFull()) { // the client pipelines requests, and does not read the responses
            request.response().drainHandler(drained -> {
                request.response().drainHandler(null);
                handle(request, router);
            });
        } else if (isWellFormed(request)) {
            router.handle(request);
        } else {
            // Respond here, since the router would log a stack trace.
            request.response().setStatusCode(BAD_REQUEST).end();
        }
    }

    private static boolean isWellFormed(HttpServerRequest request) {
        if (request.version() == HttpVersion.HTTP_1_1 && request.getHeader(HttpHeaders.HOST) == null) {
            return false;
        }
        try {
            String path = new URI(request.uri()).getRawPath();
            return path != null && path.startsWith("/");
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    /**
     * Handles the liveness probe: the node is live if every event loop runs a test task in time. Loops that have shut
     * down count as live, so that a stopping node is not killed.
     */
    private static void live(RoutingContext context, Health health) {
        List<EventLoop> loops = health.loops();
        SortedSet<Integer> silent = new TreeSet<>();
        for (int i = 0; i < loops.size(); i++) {
            silent.add(i);
        }
        if (silent.isEmpty()) {
            healthy(context, HealthStatus.liveness(List.of()));
            return;
        }
        Context own = context.vertx().getOrCreateContext();
        long timer = context.vertx()
                .setTimer(
                        LOOPS_MILLIS_MAX,
                        late -> healthy(
                                context,
                                HealthStatus.liveness(silent.stream()
                                        .map(loop -> "event loop " + loop + " is not responding")
                                        .toList())));
        for (int i = 0; i < loops.size(); i++) {
            int index = i;
            Runnable answer = () -> own.runOnContext(answered -> {
                silent.remove(index);
                if (silent.isEmpty() && context.vertx().cancelTimer(timer)) {
                    healthy(context, HealthStatus.liveness(List.of()));
                }
            });
            try {
                loops.get(i).submit(answer);
            } catch (RejectedExecutionException ended) {
                answer.run();
            }
        }
    }

    /** Adds a public route for GET and HEAD, since some load balancers probe with HEAD. */
    private static Route open(Router router, String path) {
        return router.get(path).method(HttpMethod.HEAD);
    }

    private static void ready(RoutingContext context, List<Health.Condition> conditions) {
        List<HealthCondition> all = conditions.stream()
                .map(each -> new HealthCondition(each.name(), each.met(), each.detail()))
                .toList();
        healthy(context, HealthStatus.readiness(unmet(conditions), all));
    }

    private static void started(RoutingContext context, Health health) {
        healthy(context, HealthStatus.startup(health.hasStarted() ? List.of() : unmet(health.conditions())));
    }

    private static List<String> unmet(List<Health.Condition> conditions) {
        return conditions.stream()
                .filter(condition -> !condition.met())
                .map(condition -> condition.name() + ": " + condition.detail())
                .toList();
    }

    private static void healthy(RoutingContext context, HealthStatus status) {
        Responses.json(context, status.reasons().isEmpty() ? OK : UNAVAILABLE, status);
    }

    /** Returns the bound port. */
    public int port() {
        return servers.get(0).actualPort();
    }
}
