package io.covey.broker.rpc;

import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.ShardStatus;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a management request to all nodes, including this one, and collects the responses. Both are opaque bytes to the
 * core; the management module encodes them. Confined to the event loop of the node's first shard.
 */
public final class ScatterGather {
    /** The shard that runs this class on every node. */
    public static final int SHARD = 0;

    /** The maximum number of concurrent requests. Further ones complete as if no node had responded. */
    static final int PENDING_MAX = 1_000;

    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardStatus status;
    private final NodeLink link;
    private final NodeState state;
    private final Map<Long, PendingRequest> pending = new HashMap<>();
    private @Nullable RpcHandler rpcHandler;
    private long lastNumber;

    /** A pending request and its responses so far. */
    private static final class PendingRequest {
        private final Map<Long, byte[]> answers = new LinkedHashMap<>();
        private final List<Long> unresponsive;
        private final Consumer<ScatterGatherResult> done;
        private EventLoop.@Nullable Cancellable limit;

        PendingRequest(List<Long> asked, Consumer<ScatterGatherResult> done) {
            this.unresponsive = new ArrayList<>(asked);
            this.done = done;
        }

        void report() {
            if (limit != null) {
                limit.cancel();
            }
            done.accept(new ScatterGatherResult(answers, unresponsive));
        }
    }

    public ScatterGather(ShardAddress self, EventLoop loop, ShardStatus status, NodeLink link, NodeState state) {
        this.self = self;
        this.loop = loop;
        this.status = status;
        this.link = link;
        this.state = state;
    }

    /** Sets the handler for requests to this node. */
    public void setRpcHandler(RpcHandler answering) {
        rpcHandler = answering;
    }

    /**
     * Sends a request to the node {@code wanted}, or to all members if that is null.
     *
     * @param done runs once, when all have responded or on timeout
     */
    public void ask(@Nullable Long wanted, byte[] request, int millisMax, Consumer<ScatterGatherResult> done) {
        List<Long> nodes = wanted == null ? state.members().nodes() : List.of(wanted);
        PendingRequest asked = new PendingRequest(nodes, done);
        if (!status.mayServe() || pending.size() >= PENDING_MAX) {
            asked.report();
            return;
        }
        long number = ++lastNumber;
        pending.put(number, asked);
        asked.limit = loop.schedule(1_000L * millisMax, () -> settle(number));
        for (long node : nodes) {
            link.send(new ShardAddress(node, SHARD), new ShardMessage.RpcRequest(self, number, request));
        }
    }

    /** Handles a request from this or another node. */
    public void answer(ShardMessage.RpcRequest request) {
        RpcHandler answering = rpcHandler;
        if (answering != null) {
            answering.answer(
                    request.text(),
                    text -> link.send(
                            request.replyTo(), new ShardMessage.RpcResponse(request.number(), self.node(), text)));
        }
    }

    /** Handles a node's response. */
    public void answered(ShardMessage.RpcResponse reply) {
        PendingRequest asked = pending.get(reply.number());
        if (asked != null && asked.unresponsive.remove((Long) reply.from())) {
            asked.answers.put(reply.from(), reply.text());
            if (asked.unresponsive.isEmpty()) {
                settle(reply.number());
            }
        }
    }

    private void settle(long number) {
        PendingRequest asked = pending.remove(number);
        if (asked != null) {
            asked.report();
        }
    }

    /** Completes all pending requests, because the incarnation is over. */
    public void close() {
        List.copyOf(pending.keySet()).forEach(this::settle);
    }
}
