package io.covey.rpc;

import io.covey.api.binding.ApiJson;
import io.covey.broker.rpc.RpcHandler;
import io.covey.broker.rpc.ScatterGatherResult;
import io.covey.rpc.RpcMethod.Empty;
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
 * for the whole cluster. A node ignores requests for an {@link RpcMethod} that it does not know.
 */
public final class ClusterRpc implements RpcHandler {
    /** The timeout for a node's response to {@link #ask}. */
    public static final int TIMEOUT_MILLIS = 2_000;

    /** The size limit of the node name cache. A larger cache is cleared and refilled from later responses. */
    private static final int NAMES_MAX = 10_000;

    private static final int NAMES_MILLIS = 1_000;

    private static final RpcMethod<Empty, Empty> NAMES = new RpcMethod<>("names", Empty.class, Empty.class);
    private static final String KIND = "question";

    private final Vertx vertx;
    private final String nodeName;
    private final Transport cluster;
    private final Map<String, BiConsumer<JsonObject, Consumer<JsonObject>>> handlers = new ConcurrentHashMap<>();
    private final Map<Long, String> names = new ConcurrentHashMap<>();
    private volatile LongFunction<String> memberName = Long::toString;
    private volatile Supplier<RpcResult.Sender> sender;

    /** The transport that carries requests to the nodes. */
    public interface Transport {
        /**
         * Sends a request like {@link io.covey.broker.Node#ask}. The result is empty while this node is not serving.
         */
        void ask(@Nullable Long node, byte[] request, int millisMax, Consumer<ScatterGatherResult> done);
    }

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
        this.sender = () -> new RpcResult.Sender(nodeName, "", List.of());
    }

    /**
     * Starts fetching the name of each node that joins, so that results can name a node that later stops responding.
     *
     * @param present returns the incarnations of the current members
     * @param memberName names a node that has not responded yet, such as a starting one
     */
    public void learnNames(Supplier<List<Long>> present, LongFunction<String> memberName) {
        this.memberName = memberName;
        on(NAMES, (request, answer) -> answer.accept(RpcMethod.EMPTY)); // every response includes the node name
        vertx.setPeriodic(NAMES_MILLIS, timer -> {
            if (!names.keySet().containsAll(present.get())) {
                ask(NAMES, RpcMethod.EMPTY, answers -> {});
            }
        });
    }

    /**
     * Registers the handler of a method.
     *
     * @param handler runs on the management event loop and may respond from any thread
     */
    public <Q extends Record, R extends Record> void on(RpcMethod<Q, R> method, BiConsumer<Q, Consumer<R>> handler) {
        handlers.put(
                method.kind(),
                (request, respond) -> handler.accept(
                        ApiJson.read(request, method.request()), body -> respond.accept(ApiJson.toJson(body))));
    }

    /** Sets what this node says about itself in each response. */
    void describeAs(Supplier<RpcResult.Sender> description) {
        sender = description;
    }

    /** Sends a request to every node. {@code done} runs on the management event loop. */
    public <Q extends Record, R> void ask(RpcMethod<Q, R> method, Q request, Consumer<RpcResult<R>> done) {
        send(null, method, request, TIMEOUT_MILLIS, done);
    }

    /** Sends a request to every node, for a handler that may take longer than {@link #TIMEOUT_MILLIS}. */
    public <Q extends Record, R> void ask(
            RpcMethod<Q, R> method, Q request, int timeoutMillis, Consumer<RpcResult<R>> done) {
        send(null, method, request, timeoutMillis, done);
    }

    /** Sends a request to the node with the given incarnation. */
    public <Q extends Record, R> void ask(long node, RpcMethod<Q, R> method, Q request, Consumer<RpcResult<R>> done) {
        send(node, method, request, TIMEOUT_MILLIS, done);
    }

    /** Sends a read-only request that an operator waits for to every node, with a shorter timeout than {@link #ask}. */
    public <Q extends Record, R> void query(RpcMethod<Q, R> method, Q request, Consumer<RpcResult<R>> done) {
        query(method, request, new QueryDeadline(), done);
    }

    /** Sends a read-only request to every node, as one step of an operator's query. */
    public <Q extends Record, R> void query(
            RpcMethod<Q, R> method, Q request, QueryDeadline deadline, Consumer<RpcResult<R>> done) {
        send(null, method, request, deadline.stepMillis(), done);
    }

    private <R> void send(
            @Nullable Long node, RpcMethod<?, R> method, Record request, int millisMax, Consumer<RpcResult<R>> done) {
        Context own = vertx.getOrCreateContext();
        byte[] text =
                ApiJson.toJson(request).put(KIND, method.kind()).toBuffer().getBytes();
        cluster.ask(node, text, millisMax, result -> own.runOnContext(back -> done.accept(read(method, result))));
    }

    private <R> RpcResult<R> read(RpcMethod<?, R> method, ScatterGatherResult result) {
        List<RpcResult.Response<R>> responses = new ArrayList<>();
        if (names.size() > NAMES_MAX) {
            names.clear();
        }
        result.answers().forEach((node, text) -> {
            JsonObject json = new JsonObject(Buffer.buffer(text));
            RpcResult.Sender from = ApiJson.read(json, RpcResult.Sender.class);
            names.put(node, from.node());
            responses.add(new RpcResult.Response<>(from, ApiJson.read(json, method.response())));
        });
        return new RpcResult<>(
                responses, result.silent().stream().map(this::name).toList());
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
                        response -> answer.accept(response.mergeIn(ApiJson.toJson(sender.get()))
                                .toBuffer()
                                .getBytes()));
            }
        });
    }
}
