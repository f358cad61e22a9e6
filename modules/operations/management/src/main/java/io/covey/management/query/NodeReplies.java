package io.covey.management.query;

import io.covey.api.Missing;
import io.covey.broker.query.QueryPage;
import io.covey.management.http.Reply;
import io.covey.rpc.RpcResult;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Reads the replies to a request to all nodes. */
public final class NodeReplies {
    private NodeReplies() {}

    /** Returns the nodes that did not reply. */
    public static Missing missing(RpcResult<?> replies) {
        return Missing.ofNodes(replies.silent());
    }

    /** Returns the nodes that did not reply, and the partitions that a page lacks. */
    public static Missing missing(RpcResult<?> replies, QueryPage<?> page) {
        return Missing.ofPartitions(page.missing()).withNodes(replies.silent());
    }

    /** Returns an RPC callback that responds with the merged replies, or with status 503 if there are none. */
    public static <T, R> Consumer<RpcResult<T>> merging(Reply<R> reply, BiFunction<List<T>, Missing, R> merge) {
        return replies -> {
            if (replies.all().isEmpty()) {
                reply.error(RunningBroker.UNAVAILABLE, "this node is not ready; use another node");
            } else {
                reply.send(merge.apply(replies.all(), missing(replies)));
            }
        };
    }
}
