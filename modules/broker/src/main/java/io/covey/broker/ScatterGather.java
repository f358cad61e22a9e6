package io.covey.broker;

import io.covey.control.EventLoop;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks all nodes of the cluster, this one included, the same question for an operator. The core does not know what questions and answers mean: the management
 * interface of each node writes and reads them. Owned by the loop of the node's first shard.
 */
final class ScatterGather {
    /** The shard whose loop this runs on, at every node. */
    static final int SHARD = 0;

    /** Questions at a time; more are answered as if no node had replied. */
    static final int PENDING_MAX = 1_000;

    private final Shard shard;
    private final Map<Long, Pending> pending = new HashMap<>();
    private @Nullable RpcHandler rpcHandler;
    private long lastNumber;

    /** One question, and the answers that have come. */
    private static final class Pending {
        private final Map<Long, byte[]> answers = new LinkedHashMap<>();
        private final List<Long> silent;
        private final Consumer<ScatterGatherResult> done;
        private EventLoop.@Nullable Cancellable limit;

        Pending(List<Long> asked, Consumer<ScatterGatherResult> done) {
            this.silent = new ArrayList<>(asked);
            this.done = done;
        }

        void tell() {
            if (limit != null) {
                limit.cancel();
            }
            done.accept(new ScatterGatherResult(answers, silent));
        }
    }

    ScatterGather(Shard shard) {
        this.shard = shard;
    }

    /** From now on this node's answers come from here. */
    void answerBy(RpcHandler answering) {
        rpcHandler = answering;
    }

    /**
     * Asks the nodes that {@code wanted} names, or all members of the cluster.
     *
     * @param done runs once, when all have answered or the time is over
     */
    void ask(@Nullable Long wanted, byte[] question, int millisMax, Consumer<ScatterGatherResult> done) {
        List<Long> nodes = wanted == null ? shard.lanes.state.members().nodes() : List.of(wanted);
        Pending asked = new Pending(nodes, done);
        if (!shard.mayServe() || pending.size() >= PENDING_MAX) {
            asked.tell();
            return;
        }
        long number = ++lastNumber;
        pending.put(number, asked);
        asked.limit = shard.loop.schedule(1_000L * millisMax, () -> settle(number));
        for (long node : nodes) {
            shard.link.send(
                    new ShardAddress(node, SHARD), new ShardMessage.Question(shard.lanes.self, number, question));
        }
    }

    /** Answers a question of this or another node. */
    void answer(ShardMessage.Question question) {
        RpcHandler answering = rpcHandler;
        if (answering != null) {
            answering.answer(
                    question.text(),
                    text -> shard.link.send(
                            question.replyTo(),
                            new ShardMessage.Reply(question.number(), shard.lanes.self.node(), text)));
        }
    }

    /** A node has answered. */
    void answered(ShardMessage.Reply reply) {
        Pending asked = pending.get(reply.number());
        if (asked != null && asked.silent.remove((Long) reply.from())) {
            asked.answers.put(reply.from(), reply.text());
            if (asked.silent.isEmpty()) {
                settle(reply.number());
            }
        }
    }

    private void settle(long number) {
        Pending asked = pending.remove(number);
        if (asked != null) {
            asked.tell();
        }
    }

    /** The incarnation is over: no further answer comes. */
    void close() {
        List.copyOf(pending.keySet()).forEach(this::settle);
    }
}
