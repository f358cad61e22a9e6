package io.covey.rpc;

import io.covey.broker.rpc.RpcHandler;
import io.covey.broker.rpc.ScatterGatherResult;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to one node or all nodes and collects the responses (scatter-gather), so that any node can respond
 * for the whole cluster. Requests and responses are JSON. A new release may only add fields, because releases are mixed
 * during a rolling upgrade. A node ignores requests of an unknown kind.
 */
public final class ClusterRpc implements RpcHandler {
    /** The timeout for a node's response to {@link #ask}. */
    public static final int TIMEOUT_MILLIS = 2_000;

    /** The size limit of the node name cache. A larger cache is cleared and refilled from later responses. */
    private static final int NAMES_MAX = 10_000;

    private static final int NAMES_MILLIS = 1_000;

    private static final String NAMES = "names";
    private static final String KIND = "question";
    private static final String NODE = "node";

    private final Vertx vertx;
    private final String nodeName;
    private final Transport cluster;
    private final Map<String, BiConsumer<JsonObject, Consumer<JsonObject>>> handlers = new ConcurrentHashMap<>();
    private final Map<Long, String> names = new ConcurrentHashMap<>();
    private volatile LongFunction<String> memberName = Long::toString;

    /** The transport that carries requests to the nodes. */
    public interface Transport {
        /**
         * Sends a request like {@link io.covey.broker.Node#ask}. The result is empty while this node is not serving.
         */
        void ask(@Nullable Long node, byte[] request, int millisMax, Consumer<ScatterGatherResult> done);
    }

    /**
     * The result of a request.
     *
     * @param all one response per node that responded; its {@code node} field is the node's name
     * @param silent the names of the nodes that did not respond in time
     */
    public record RpcResult(List<JsonObject> all, List<String> silent) {}

    /**
     * Creates the RPC endpoint of this node.
     *
     * @param vertx provides the event loop on which handlers and callbacks run
     * @param nodeName the name of this node
     */
    public ClusterRpc(Vertx vertx, String nodeName, Transport cluster) {
        this.vertx = vertx;
        this.nodeName = nodeName;
        this.cluster = cluster;
    }

    /**
     * Starts fetching the name of each node that joins, so that results can name a node that later stops responding.
     *
     * @param present returns the incarnations of the current members
     * @param memberName names a node that has not responded yet, such as a starting one
     */
    public void learnNames(Supplier<List<Long>> present, LongFunction<String> memberName) {
        this.memberName = memberName;
        on(NAMES, (request, answer) -> answer.accept(new JsonObject())); // every response includes the node name
        vertx.setPeriodic(NAMES_MILLIS, timer -> {
            if (!names.keySet().containsAll(present.get())) {
                ask(NAMES, new JsonObject(), answers -> {});
            }
        });
    }

    /**
     * Registers the handler for one kind of request.
     *
     * @param handler runs on the management event loop and may respond from any thread
     */
    public void on(String kind, BiConsumer<JsonObject, Consumer<JsonObject>> handler) {
        handlers.put(kind, handler);
    }

    /** Sends a request to every node. {@code done} runs on the management event loop. */
    public void ask(String kind, JsonObject request, Consumer<RpcResult> done) {
        ask(null, kind, request, done);
    }

    /** Sends a request to the node with the given incarnation, or to every node if {@code node} is null. */
    public void ask(@Nullable Long node, String kind, JsonObject request, Consumer<RpcResult> done) {
        send(node, kind, request, TIMEOUT_MILLIS, done);
    }

    /** Sends a read-only request that an operator waits for to every node, with a shorter timeout than {@link #ask}. */
    public void query(String kind, JsonObject request, Consumer<RpcResult> done) {
        query(kind, request, new QueryDeadline(), done);
    }

    /** Sends a read-only request to every node, as one step of an operator's query. */
    public void query(String kind, JsonObject request, QueryDeadline deadline, Consumer<RpcResult> done) {
        send(null, kind, request, deadline.stepMillis(), done);
    }

    private void send(@Nullable Long node, String kind, JsonObject request, int millisMax, Consumer<RpcResult> done) {
        Context own = vertx.getOrCreateContext();
        byte[] text = request.copy().put(KIND, kind).toBuffer().getBytes();
        cluster.ask(node, text, millisMax, result -> own.runOnContext(back -> done.accept(read(result))));
    }

    private RpcResult read(ScatterGatherResult result) {
        List<JsonObject> all = new ArrayList<>();
        if (names.size() > NAMES_MAX) {
            names.clear();
        }
        result.answers().forEach((node, text) -> {
            JsonObject answer = new JsonObject(Buffer.buffer(text));
            names.put(node, answer.getString(NODE));
            all.add(answer);
        });
        return new RpcResult(all, result.silent().stream().map(this::name).toList());
    }

    /** Returns the name of this node. */
    public String nodeName() {
        return nodeName;
    }

    /** Returns whether the node with the given incarnation has ever responded. */
    public boolean hasResponded(long node) {
        return names.containsKey(node);
    }

    /** Returns the name of the node with the given incarnation, or the incarnation number if the name is unknown. */
    public String name(long node) {
        String name = names.get(node);
        return name == null ? memberName.apply(node) : name;
    }

    @Override
    public void answer(byte[] request, Consumer<byte[]> answer) {
        vertx.runOnContext(turn -> {
            JsonObject asked = new JsonObject(Buffer.buffer(request));
            BiConsumer<JsonObject, Consumer<JsonObject>> handler = handlers.get(asked.getString(KIND));
            if (handler != null) { // null if a newer release sends an unknown kind of request
                handler.accept(
                        asked,
                        response -> answer.accept(
                                response.put(NODE, nodeName).toBuffer().getBytes()));
            }
        });
    }
}
