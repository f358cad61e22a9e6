package io.covey.server.backend;

import io.covey.broker.Node;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.rpc.RpcHandler;
import io.covey.broker.rpc.ScatterGatherResult;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.memory.QueueObserver;
import io.covey.control.EventLoop;
import io.covey.management.query.RunningBroker;
import io.covey.management.trace.TraceSource;
import io.covey.observability.Sessions;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Forwards management and metrics requests to the current incarnation of the node. Thread-safe. */
public final class RunningNode implements Sessions, RunningBroker, TraceSource {
    private static final String NOT_SERVING = "this node is currently not serving";

    private final int initialQuorum;
    private final Consumer<@Nullable QueueObserver> buckets;
    private final LongSupplier clusterMillis;
    private volatile @Nullable Node node;
    private volatile @Nullable RpcHandler rpcHandler;
    private volatile List<EventLoop> loops = List.of();
    private volatile @Nullable Tracer tracer;
    private volatile boolean stopping;

    /**
     * @param buckets installs the observer of message events in this node's buckets
     * @param clusterMillis the cluster clock
     */
    public RunningNode(int initialQuorum, Consumer<@Nullable QueueObserver> buckets, LongSupplier clusterMillis) {
        this.initialQuorum = initialQuorum;
        this.buckets = buckets;
        this.clusterMillis = clusterMillis;
    }

    public void use(Node node, List<EventLoop> loopsOfShards) {
        loops = loopsOfShards;
        this.node = node;
        RpcHandler handler = rpcHandler;
        if (handler != null) {
            node.setRpcHandler(handler);
        }
        node.setTracer(tracer);
    }

    @Override
    public void traceBy(@Nullable Tracer now) {
        tracer = now;
        buckets.accept(now);
        Node current = node;
        if (current != null) {
            current.setTracer(now);
        }
    }

    @Override
    public List<Long> nodes() {
        Node current = serving();
        return current == null || !current.state().serving()
                ? List.of()
                : current.state().members().nodes();
    }

    @Override
    public long clusterMillis() {
        return clusterMillis.getAsLong();
    }

    /** Sets the RPC handler for all incarnations of the node. Call it before the first incarnation starts. */
    public void setRpcHandler(RpcHandler handler) {
        rpcHandler = handler;
    }

    /**
     * Sends an RPC request to one node, or to all if {@code wanted} is null. The result is empty while this node is not
     * serving.
     */
    public void ask(@Nullable Long wanted, byte[] question, int millisMax, Consumer<ScatterGatherResult> done) {
        Node current = serving();
        if (current == null) {
            done.accept(new ScatterGatherResult(Map.of(), List.of()));
        } else {
            current.ask(wanted, question, millisMax, done);
        }
    }

    /** Returns the current incarnation, or null before the first one starts. */
    public @Nullable Node node() {
        return node;
    }

    /** Records that the process is stopping. No further incarnation starts, and requests are no longer served. */
    public void markStopping() {
        stopping = true;
    }

    public boolean isStopping() {
        return stopping;
    }

    public int members() {
        Node current = node;
        return current == null ? 0 : current.state().members().nodes().size();
    }

    public int membersNeeded() {
        Node current = node;
        int needed = current == null ? 0 : current.state().membersNeeded();
        return needed > 0 ? needed : initialQuorum;
    }

    /** Returns the agreed cluster size, including nodes that are down; 0 before it is known. */
    public int membersExpected() {
        Node current = node;
        return current == null ? 0 : current.state().membersExpected();
    }

    public int routes() {
        Node current = node;
        return current == null ? 0 : current.state().routes().filters();
    }

    @Override
    public @Nullable Node serving() {
        return stopping ? null : node;
    }

    @Override
    public EventLoop operatorLoop() {
        return loops.get(loops.size() - 1);
    }

    @Override
    public int shards() {
        return loops.size();
    }

    @Override
    public void describe(String clientId, SessionCallback answer) {
        Node current = serving();
        if (current == null) {
            answer.unavailable(NOT_SERVING);
        } else {
            current.describe(clientId, answer);
        }
    }

    @Override
    public void list(
            SessionSelection selection,
            MaintenanceCommand.SortOrder order,
            int max,
            QueryCallback<Result.SessionSummary> answer) {
        Node current = serving();
        if (current == null) {
            answer.unavailable(NOT_SERVING);
        } else {
            current.listSessions(selection, order, max, answer);
        }
    }

    @Override
    public void find(SessionFilter filter, String after, int max, QueryCallback<Result.SessionSummary> answer) {
        Node current = serving();
        if (current == null) {
            answer.unavailable(NOT_SERVING);
        } else {
            current.findClients(filter, after, max, BucketQueries.MILLIS_MAX, answer);
        }
    }
}
