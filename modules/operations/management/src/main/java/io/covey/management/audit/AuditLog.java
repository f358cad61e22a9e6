package io.covey.management.audit;

import io.covey.admin.Administration;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.AuditEntry;
import io.covey.api.ConfigurationApi.AuditList;
import io.covey.api.ConfigurationApi.AuditQuery;
import io.covey.api.ConfigurationApi.ChangedValue;
import io.covey.api.MessagesApi;
import io.covey.api.Missing;
import io.covey.api.RestApi;
import io.covey.api.binding.Alias;
import io.covey.api.binding.ApiJson;
import io.covey.api.binding.Endpoint;
import io.covey.broker.spi.Redaction;
import io.covey.bucket.model.AdminRecords;
import io.covey.management.access.AccessGuard;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.ParameterCheck;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import io.covey.rpc.RpcResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs every change and export with its user, source address and status, stores the entries in the cluster, and lists
 * them. Confined to the management event loop.
 */
public final class AuditLog implements Routes {
    /** The number of publishes, and of entries not stored yet, that a node keeps in memory. The log file has all. */
    static final int KEPT = 1_000;

    static final int TEXT_CHARS_MAX = 500;

    /** The stored size of one diff, which keeps the entries from displacing users. The log file has all lines. */
    private static final int DIFF_CHARS_MAX = 8_000;

    /** No route takes a secret in its URL, so only a rejected parameter can be one. */
    private static final class KnownParameters {
        // Loaded at the first change, because reflection over all routes would delay the start.
        static final Set<String> NAMES = Stream.concat(
                        Stream.of(Endpoint.NAME_IN_QUERY),
                        RestApi.endpoints().stream()
                                .flatMap(endpoint -> endpoint.parameters().stream())
                                .flatMap(field -> Stream.concat(
                                        Stream.of(field.name()),
                                        field.annotation(Alias.class).map(Alias::value).stream())))
                .collect(Collectors.toSet());
    }

    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final int VALUES_MAX = 50;
    private static final long RETRY_MILLIS = 5_000;
    private static final long WORK_SECONDS_MAX = 30;
    private static final String WORK = "covey.work";
    private static final String WHAT = "covey.what";
    private static final String VALUES = "covey.values";
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.AuditLog");

    private static final RpcMethod<Empty, NodeEntries> ENTRIES =
            new RpcMethod<>("audit", Empty.class, NodeEntries.class);

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final @Nullable Administration administration;
    private final Deque<AuditEntry> unstored = new ArrayDeque<>();

    /** Not stored, because a program that publishes through the API would evict all other entries. */
    private final Deque<AuditEntry> publishes = new ArrayDeque<>();

    private boolean isStoring;

    /** The entries that one node has only in memory. */
    private record NodeEntries(List<AuditEntry> changes) {}

    public AuditLog(Vertx vertx, ClusterRpc clusterRpc, @Nullable Administration administration) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.administration = administration;
        clusterRpc.on(ENTRIES, (asked, answer) -> answer.accept(inMemory()));
        vertx.setPeriodic(RETRY_MILLIS, timer -> store());
    }

    /**
     * Sets the audit description of a request whose URL does not show what it does. The text must not contain secrets.
     * Control characters are replaced to prevent log injection.
     */
    public static void setWhat(RoutingContext context, String what) {
        context.put(WHAT, printable(what));
    }

    /** Appends to the description of a request. */
    public static void addWhat(RoutingContext context, String more) {
        String what = context.get(WHAT, "");
        setWhat(context, what.isEmpty() ? more : what + "; " + more);
    }

    /** Delays the entry of a request that its caller closes until the work in flight has ended and is described. */
    public static void awaitOnCancel(RoutingContext context, Future<?> work) {
        context.put(WORK, work);
    }

    static void addValue(RoutingContext context, ChangedValue value) {
        List<ChangedValue> values = context.get(VALUES, new ArrayList<>());
        values.add(value);
        context.put(VALUES, values);
    }

    /** Returns the caller as the audit log names it. */
    public static String who(RoutingContext context) {
        String user = AccessGuard.user(context);
        return user == null ? "a program on this machine" : user;
    }

    private static String printable(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }

    private static String shortened(String text) {
        return shortened(text, TEXT_CHARS_MAX);
    }

    /** Redacts and cuts a text. Every text of an entry passes through here. */
    private static String shortened(String text, int max) {
        String redacted = Redaction.tokens(text);
        return redacted.length() <= max ? redacted : redacted.substring(0, max) + "...";
    }

    private static ChangedValue shortened(ChangedValue value, int diffCharsMax) {
        return new ChangedValue(
                shortened(value.name()),
                value.oldValue() == null ? null : shortened(value.oldValue()),
                value.newValue() == null ? null : shortened(value.newValue()),
                value.diff() == null ? null : shortened(value.diff(), diffCharsMax));
    }

    private static List<String> shortened(List<String> diff, int charsMax) {
        List<String> kept = new ArrayList<>();
        int left = charsMax;
        for (String line : diff) {
            if (left <= 0) {
                kept.add("... " + (diff.size() - kept.size()) + " more lines are in the node's log");
                break;
            }
            kept.add(shortened(line, left));
            left -= line.length();
        }
        return kept;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ConfigurationApi.AUDIT, this::list);
    }

    /** Records the request when it has ended, unless it is a plain read or a dry run. Must precede all handlers. */
    public void watch(RoutingContext context) {
        if (ApiRouter.isRead(context.request())) {
            // When the data starts to leave, so that an aborted download is recorded too.
            context.addHeadersEndHandler(sent -> {
                if (AccessGuard.isSensitiveRead(context)) {
                    setWhat(context, "exports data");
                    add(context);
                }
            });
        } else {
            context.addEndHandler(ended -> {
                if (ParameterCheck.isDryRun(context)) {
                    return;
                }
                Future<?> work = context.get(WORK);
                if (work == null || context.response().ended() || work.isComplete()) {
                    add(context);
                    return;
                }
                work.timeout(WORK_SECONDS_MAX, TimeUnit.SECONDS).onComplete(done -> {
                    addWhat(context, done.succeeded() ? "cancelled" : "cancelled, and more may have been done");
                    add(context);
                });
            });
        }
        context.next();
    }

    private void add(RoutingContext context) {
        HttpServerRequest request = context.request();
        Instant now = Instant.now();
        String line = request.method() + " " + Redaction.uri(request.uri(), KnownParameters.NAMES);
        String what = context.get(WHAT, "");
        List<ChangedValue> values = context.get(VALUES, new ArrayList<>());
        AuditEntry change = new AuditEntry(
                now,
                who(context),
                String.valueOf(request.remoteAddress()),
                shortened(line),
                shortened(what),
                context.response().getStatusCode(),
                clusterRpc.nodeName(),
                idAt(now),
                values.stream()
                        .limit(VALUES_MAX)
                        .map(value -> shortened(value, DIFF_CHARS_MAX))
                        .toList(),
                null);
        LOG.info(
                "change by an operator; who={} address={} request={} what={} status={}{}",
                change.who(),
                change.address(),
                line,
                what,
                change.status(),
                values.isEmpty()
                        ? ""
                        : " values="
                                + Json.encode(values.stream()
                                        .map(value -> ApiJson.toJson(shortened(value, Integer.MAX_VALUE)))
                                        .toList()));
        Deque<AuditEntry> entries =
                context.normalizedPath().startsWith(MessagesApi.PUBLISH.path()) ? publishes : unstored;
        entries.addFirst(change);
        if (entries.size() > KEPT) {
            entries.removeLast();
        }
        store();
    }

    private static String idAt(Instant time) {
        return padded(time.getEpochSecond(), 12) + padded(time.getNano(), 9) + "-"
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    }

    private static String padded(long number, int digits) {
        String text = Long.toString(number);
        return "0".repeat(digits - text.length()) + text;
    }

    /** Moves the entries in memory to the cluster. After a failure, the timer retries. */
    private void store() {
        Administration cluster = administration;
        if (cluster == null || isStoring || unstored.isEmpty()) {
            return;
        }
        isStoring = true;
        List<AuditEntry> entries = List.copyOf(unstored);
        Future.fromCompletionStage(
                        cluster.run(() -> {
                            cluster.audit()
                                    .add(entries.stream().map(ApiJson::toJson).toList());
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
                                Responses.causeOf(done.cause()).getMessage());
                    }
                });
    }

    private NodeEntries inMemory() {
        return new NodeEntries(
                Stream.concat(unstored.stream(), publishes.stream()).toList());
    }

    /** Reads the nodes' memory before the store, so that an entry that moves meanwhile is not missed. */
    private void list(AuditQuery query, Reply<AuditList> reply) {
        Administration cluster = administration;
        clusterRpc.query(ENTRIES, RpcMethod.EMPTY, answers -> {
            if (cluster == null) {
                reply.send(page(query, answers, Stream.empty(), false));
                return;
            }
            Future.fromCompletionStage(cluster.run(() -> true), vertx.getOrCreateContext())
                    .transform(synced -> vertx.executeBlocking(
                            () -> page(query, answers, cluster.audit().newestFirst(), synced.failed())))
                    .onComplete(reply::send, reply::fail);
        });
    }

    /** Merges the stored entries with those in the nodes' memory. A search may decode all of them. */
    private static AuditList page(
            AuditQuery query, RpcResult<NodeEntries> answers, Stream<JsonObject> stored, boolean isStale) {
        int max = query.limit();
        List<AuditEntry> newest = Stream.concat(
                        stored.map(entry -> ApiJson.read(entry, AuditEntry.class))
                                .filter(entry -> matches(query, entry))
                                .limit(max + 1L),
                        answers.all().stream()
                                .flatMap(node -> node.changes().stream())
                                .filter(entry -> matches(query, entry)))
                .distinct()
                .sorted(Comparator.comparing(AuditEntry::id).reversed())
                .toList();
        return new AuditList(
                newest.stream().limit(max).map(AuditedOperations::described).toList(),
                newest.size() > max ? newest.get(max - 1).id() : null,
                Missing.ofPartitions(isStale ? List.of(AdminRecords.PARTITION) : List.of())
                        .withNodes(answers.silent()));
    }

    private static boolean matches(AuditQuery query, AuditEntry entry) {
        Stream<String> changed = entry.values().stream()
                .flatMap(value -> Stream.concat(
                        Stream.of(value.name()),
                        value.diff() == null
                                ? Stream.of(
                                        Objects.toString(value.oldValue(), ""), Objects.toString(value.newValue(), ""))
                                : value.diff().stream()));
        return (query.after() == null || entry.id().compareTo(query.after()) < 0)
                && (query.since() == null || !entry.at().isBefore(query.since()))
                && (query.until() == null || entry.at().isBefore(query.until()))
                && contains(entry.who(), query.who())
                && (contains(
                                entry.request(),
                                query.contains() == null
                                        ? null
                                        : URLEncoder.encode(query.contains(), StandardCharsets.UTF_8)
                                                .replace("+", "%20"))
                        || Stream.concat(Stream.of(entry.request(), entry.what()), changed)
                                .anyMatch(text -> contains(text, query.contains())));
    }

    private static boolean contains(String text, @Nullable String part) {
        return part == null || text.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT));
    }
}
