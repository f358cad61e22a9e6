package io.covey.management;

import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs every mutating request with its user, source address and status, and serves the recent entries of all nodes.
 * Confined to the management event loop.
 */
final class AuditLog implements Routes {
    /** The number of entries that a node keeps in memory. The log file has all entries. */
    static final int KEPT = 1_000;

    private static final int LISTED = 100;
    private static final String WHAT = "covey.what";
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private final ClusterRpc clusterRpc;
    private final Deque<JsonObject> changes = new ArrayDeque<>();

    AuditLog(ClusterRpc clusterRpc) {
        this.clusterRpc = clusterRpc;
        clusterRpc.on("audit", (asked, answer) -> answer.accept(new JsonObject().put("changes", newest())));
    }

    /**
     * Sets the audit description of a request whose URL does not show what it does. The text must not contain secrets.
     * Control characters are replaced to prevent log injection.
     */
    static void setWhat(RoutingContext context, String what) {
        context.put(WHAT, what.replaceAll("\\p{Cntrl}", "?"));
    }

    /** Appends to the description of a request. */
    static void addWhat(RoutingContext context, String more) {
        String what = context.get(WHAT, "");
        setWhat(context, what.isEmpty() ? more : what + "; " + more);
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/audit").handler(this::list);
    }

    /** Records the request when it has ended, unless it is a read or a dry run. Must precede all handlers that change something. */
    void watch(RoutingContext context) {
        if (!CsrfCheck.isRead(context.request())) {
            context.addEndHandler(ended -> {
                if (!ParameterCheck.isDryRun(context)) {
                    add(context);
                }
            });
        }
        context.next();
    }

    private void add(RoutingContext context) {
        HttpServerRequest request = context.request();
        String user = AccessGuard.user(context);
        JsonObject change = new JsonObject()
                .put("at", Instant.now().toString())
                .put("who", user == null ? "a program on this machine" : user)
                .put("address", String.valueOf(request.remoteAddress()))
                .put("request", request.method() + " " + request.uri())
                .put("what", context.get(WHAT, ""))
                .put("status", context.response().getStatusCode());
        LOG.info(
                "change by an operator; who={} address={} request={} what={} status={}",
                change.getString("who"),
                change.getString("address"),
                change.getString("request"),
                change.getString("what"),
                change.getInteger("status"));
        changes.addFirst(change);
        if (changes.size() > KEPT) {
            changes.removeLast();
        }
    }

    private JsonArray newest() {
        return new JsonArray(changes.stream().limit(KEPT).toList());
    }

    private void list(RoutingContext context) {
        int max = (int) Parameters.of(context).number("limit", LISTED, 1, KEPT);
        clusterRpc.ask("audit", new JsonObject(), answers -> {
            List<JsonObject> all = merged(answers);
            all.sort(Comparator.comparing((JsonObject change) -> change.getString("at"))
                    .reversed());
            Responses.json(
                    context,
                    new JsonObject()
                            .put(
                                    "changes",
                                    new JsonArray(all.stream().limit(max).toList()))
                            .put("missing", Responses.missing(answers, 0)));
        });
    }

    private static List<JsonObject> merged(RpcResult answers) {
        List<JsonObject> all = new ArrayList<>();
        for (JsonObject answer : answers.all()) {
            answer.getJsonArray("changes")
                    .forEach(change -> all.add(((JsonObject) change).put("node", answer.getString("node"))));
        }
        return all;
    }
}
