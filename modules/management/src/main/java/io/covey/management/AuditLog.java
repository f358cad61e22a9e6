package io.covey.management;

import io.covey.admin.Administration;
import io.covey.admin.AuditEntries;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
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
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs every mutating request with its user, source address and status, stores the entries in the cluster, and lists
 * them. Confined to the management event loop.
 */
final class AuditLog implements Routes {
    /** The number of publishes, and of entries not stored yet, that a node keeps in memory. The log file has all. */
    static final int KEPT = 1_000;

    private static final int LISTED = 100;
    private static final int TEXT_CHARS_MAX = 500;
    private static final int VALUES_MAX = 50;
    private static final long RETRY_MILLIS = 5_000;
    private static final String WHAT = "covey.what";
    private static final String VALUES = "covey.values";
    private static final String CHANGES = "changes";
    private static final String PUBLISH = "/api/v1/publish";
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final @Nullable Administration administration;
    private final Deque<JsonObject> unstored = new ArrayDeque<>();

    /** Not stored, because a program that publishes through the API would evict all other entries. */
    private final Deque<JsonObject> publishes = new ArrayDeque<>();

    private boolean isStoring;

    AuditLog(Vertx vertx, ClusterRpc clusterRpc, @Nullable Administration administration) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.administration = administration;
        clusterRpc.on("audit", (asked, answer) -> answer.accept(new JsonObject().put(CHANGES, inMemory())));
        vertx.setPeriodic(RETRY_MILLIS, timer -> store());
    }

    /**
     * Sets the audit description of a request whose URL does not show what it does. The text must not contain secrets.
     * Control characters are replaced to prevent log injection.
     */
    static void setWhat(RoutingContext context, String what) {
        context.put(WHAT, printable(what));
    }

    /** Appends to the description of a request. */
    static void addWhat(RoutingContext context, String more) {
        String what = context.get(WHAT, "");
        setWhat(context, what.isEmpty() ? more : what + "; " + more);
    }

    /** Records the old and the new value of something that a request has changed. They must not contain secrets. */
    static void addValue(RoutingContext context, String name, @Nullable String before, @Nullable String after) {
        JsonArray values = context.get(VALUES, new JsonArray());
        if (values.size() < VALUES_MAX) {
            values.add(new JsonObject()
                    .put("name", shortened(name))
                    .put("old", before == null ? null : shortened(before))
                    .put("new", after == null ? null : shortened(after)));
        }
        context.put(VALUES, values);
    }

    /** Returns the caller as the audit log names it. */
    static String who(RoutingContext context) {
        String user = AccessGuard.user(context);
        return user == null ? "a program on this machine" : user;
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    private static String shortened(String text) {
        return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "...";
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
        Instant now = Instant.now();
        String line = request.method() + " " + request.uri();
        String what = context.get(WHAT, "");
        JsonArray values = context.get(VALUES, new JsonArray());
        JsonObject change = new JsonObject()
                .put(AuditEntries.ID, idAt(now))
                .put("at", now.toString())
                .put("who", who(context))
                .put("address", String.valueOf(request.remoteAddress()))
                .put("request", shortened(line))
                .put("what", shortened(what))
                .put("values", values)
                .put("status", context.response().getStatusCode())
                .put(ChangeResult.NODE, clusterRpc.nodeName());
        LOG.info(
                "change by an operator; who={} address={} request={} what={} status={}{}",
                change.getString("who"),
                change.getString("address"),
                line,
                what,
                change.getInteger("status"),
                values.isEmpty() ? "" : " values=" + values.encode());
        Deque<JsonObject> entries = PUBLISH.equals(context.normalizedPath()) ? publishes : unstored;
        entries.addFirst(change);
        if (entries.size() > KEPT) {
            entries.removeLast();
        }
        store();
    }

    private static String idAt(Instant time) {
        return String.format(
                Locale.ROOT,
                "%012d%09d-%08x",
                time.getEpochSecond(),
                time.getNano(),
                ThreadLocalRandom.current().nextInt());
    }

    /** Moves the entries in memory to the cluster. After a failure, the timer retries. */
    private void store() {
        Administration cluster = administration;
        if (cluster == null || isStoring || unstored.isEmpty() || !cluster.isSupported()) {
            return;
        }
        isStoring = true;
        List<JsonObject> entries = List.copyOf(unstored);
        Future.fromCompletionStage(
                        cluster.run(() -> {
                            cluster.audit().add(entries);
                            return entries;
                        }),
                        vertx.getOrCreateContext())
                .onComplete(done -> {
                    isStoring = false;
                    if (done.succeeded()) {
                        unstored.removeAll(new HashSet<>(entries));
                        store();
                    } else {
                        LOG.warn(
                                "cannot store audit entries yet; count={} reason={}",
                                entries.size(),
                                AdminRequests.causeOf(done.cause()).getMessage());
                    }
                });
    }

    private JsonArray inMemory() {
        List<JsonObject> all = new ArrayList<>(unstored);
        all.addAll(publishes);
        return new JsonArray(all);
    }

    /** Reads the nodes' memory before the store, so that an entry that moves meanwhile is not missed. */
    private void list(RoutingContext context) {
        int max = (int) Parameters.of(context).number("limit", LISTED, 1, KEPT);
        Administration cluster = administration;
        clusterRpc.ask("audit", new JsonObject(), answers -> {
            if (cluster == null) {
                send(context, max, answers, List.of(), false);
            } else {
                Future.fromCompletionStage(cluster.run(() -> max), vertx.getOrCreateContext())
                        .onComplete(synced ->
                                send(context, max, answers, cluster.audit().newest(max), synced.failed()));
            }
        });
    }

    private static void send(
            RoutingContext context, int max, RpcResult answers, List<JsonObject> stored, boolean isStale) {
        List<JsonObject> all = new ArrayList<>(stored);
        Set<String> ids = new HashSet<>();
        stored.forEach(change -> ids.add(change.getString(AuditEntries.ID)));
        for (JsonObject answer : answers.all()) {
            for (Object each : answer.getJsonArray(CHANGES)) {
                JsonObject change = ((JsonObject) each).put(ChangeResult.NODE, answer.getString(ChangeResult.NODE));
                if (!ids.contains(change.getString(AuditEntries.ID, ""))) { // an older release sends no id
                    all.add(change);
                }
            }
        }
        all.sort(Comparator.comparing((JsonObject change) -> Instant.parse(change.getString("at")))
                .reversed());
        Responses.json(
                context,
                new JsonObject()
                        .put(CHANGES, new JsonArray(all.stream().limit(max).toList()))
                        .put("missing", Responses.missing(answers, isStale ? 1 : 0)));
    }
}
