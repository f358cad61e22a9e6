package io.covey.management.history;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.History;
import io.covey.api.ClusterApi.HistoryQuery;
import io.covey.management.history.LoadHistory.Series;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.NodeReplies;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records and serves the load history of the cluster. Each node samples its own load, copies the new points of all
 * other nodes, and saves everything to a file. Any node can therefore show the history of one that has died. Confined
 * to the management event loop, except for {@link #save}.
 */
public final class HistoryRoutes implements Routes {
    private static final long COPY_MILLIS = 15_000;
    private static final long SAVE_MILLIS = 60_000;

    /** A node without messages saves only every so many times, to spare flash storage. */
    private static final int IDLE_SAVES = 30;

    /** A response ends this long ago, so that its last point has the samples of all nodes. */
    private static final int SETTLE_SECONDS = 1;

    /** Smaller differences between system clocks cannot be distinguished from the delay of a response. */
    private static final int CLOCK_SKEW_SECONDS_MIN = 4;

    private static final RpcMethod<PointsRequest, Points> HISTORY =
            new RpcMethod<>("history", PointsRequest.class, Points.class);

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final LoadHistory load;
    private final BooleanSupplier hasStarted;
    private final HistoryStore store = new HistoryStore();
    private final @Nullable HistoryFile file;

    /** The other nodes whose history this node has copied without interruption. */
    private final Set<String> copied = new HashSet<>();

    private long copiedAtNanos = System.nanoTime();
    private boolean hadMessages = true;
    private int skippedSaves;

    /** @param backfillFrom the nodes that must send all points; only then is {@code running} set */
    private record PointsRequest(long seconds, List<String> backfillFrom, List<String> running) {}

    private record Points(long now, byte[] points) {}

    /**
     * @param dataDirectory null to keep the history only in memory
     * @param hasStarted whether the node has started, and so holds the lock of the directory
     */
    public HistoryRoutes(
            Vertx vertx,
            ClusterRpc clusterRpc,
            LoadHistory load,
            @Nullable Path dataDirectory,
            BooleanSupplier hasStarted) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.load = load;
        this.hasStarted = hasStarted;
        this.file = dataDirectory == null ? null : new HistoryFile(dataDirectory, store);
        clusterRpc.on(HISTORY, (request, reply) -> reply.accept(respond(request)));
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ClusterApi.HISTORY, this::show);
        HistoryFile saved = file;
        if (saved != null) {
            inBackground(saved::load);
        }
        scheduleSample();
        vertx.setPeriodic(COPY_MILLIS, timer -> copy(responses -> {}));
        vertx.setPeriodic(SAVE_MILLIS, timer -> saveUnlessIdle());
    }

    private void saveUnlessIdle() {
        if (hadMessages || ++skippedSaves == IDLE_SAVES) {
            hadMessages = false;
            skippedSaves = 0;
            inBackground(this::save);
        }
    }

    private void inBackground(Runnable task) {
        vertx.executeBlocking(() -> {
            task.run();
            return null;
        });
    }

    /** Evicts old nodes from the history and saves it. Blocks on disk I/O. */
    public void save() {
        store.evict(now());
        if (file != null && hasStarted.getAsBoolean()) {
            file.save(now());
        }
    }

    private static long now() {
        return Instant.now().getEpochSecond();
    }

    /** Samples at multiples of the step. A periodic timer would drift, and skip a slot now and then. */
    private void scheduleSample() {
        long stepMillis = TimeUnit.SECONDS.toMillis(LoadHistory.SECONDS_PER_POINT);
        long millis = System.currentTimeMillis();
        long dueMillis = ((millis + stepMillis / 2) / stepMillis + 1) * stepMillis;
        vertx.setTimer(dueMillis - millis, timer -> {
            scheduleSample();
            float[] sample = load.sample();
            hadMessages |= sample[Series.RECEIVED.ordinal()] > 0 || sample[Series.SENT.ordinal()] > 0;
            if (hasStarted.getAsBoolean()) { // a node that is still reading its disk would show empty queues
                store.add(clusterRpc.nodeName(), TimeUnit.MILLISECONDS.toSeconds(dueMillis), sample);
            }
        });
    }

    private void show(HistoryQuery query, Reply<History> reply) {
        long seconds = TimeUnit.MINUTES.toSeconds(query.minutes());
        long end = now() - SETTLE_SECONDS;
        int step = HistoryStore.stepFor(seconds);
        copy(responses -> reply.send(new History(
                step,
                Instant.ofEpochSecond(end / step * step),
                store.names().stream()
                        .map(node -> store.describe(node, end, seconds))
                        .filter(Objects::nonNull)
                        .toList(),
                NodeReplies.missing(responses))));
    }

    /** Copies the points that the other nodes have added, and all points of a node that has joined or returned. */
    private void copy(Consumer<RpcResult<Points>> done) {
        long startNanos = System.nanoTime();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(startNanos - copiedAtNanos) + LoadHistory.SECONDS_PER_POINT;
        clusterRpc.query(HISTORY, new PointsRequest(seconds, List.of(), List.of()), responses -> {
            copiedAtNanos = startNanos;
            List<String> running = merge(responses);
            copied.retainAll(running);
            List<String> joined =
                    running.stream().filter(node -> !copied.contains(node)).toList();
            if (joined.isEmpty()) {
                done.accept(responses);
            } else {
                backfill(joined, running, done);
            }
        });
    }

    private void backfill(List<String> joined, List<String> running, Consumer<RpcResult<Points>> done) {
        clusterRpc.ask(HISTORY, new PointsRequest(0, joined, running), responses -> {
            merge(responses).stream().filter(joined::contains).forEach(copied::add);
            done.accept(responses);
        });
    }

    /**
     * Responds to another node. A backfill also has the copies that no running node supplies: those of departed nodes,
     * and those of the requesting node, which may have lost its disk.
     */
    private Points respond(PointsRequest request) {
        String own = clusterRpc.nodeName();
        long now = now();
        byte[] points = request.backfillFrom().contains(own)
                ? store.encode(
                        node -> node.equals(own) || !request.running().contains(node), now, HistoryStore.SECONDS_MAX)
                : store.encode(own::equals, now, request.seconds());
        return new Points(now, points);
    }

    /** Stores the points of the other nodes, shifted to this node's clock. Returns the names of these nodes. */
    private List<String> merge(RpcResult<Points> responses) {
        List<String> others = new ArrayList<>();
        for (RpcResult.Response<Points> response : responses.responses()) {
            String node = response.node();
            if (node.equals(clusterRpc.nodeName())) {
                continue;
            }
            others.add(node);

            long skew = now() - response.body().now();
            store.merge(response.body().points(), node, Math.abs(skew) < CLOCK_SKEW_SECONDS_MIN ? 0 : skew);
        }
        return others;
    }
}
