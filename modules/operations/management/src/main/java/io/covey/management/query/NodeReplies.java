package io.covey.management.query;

import io.covey.api.Missing;
import io.covey.api.binding.ApiJson;
import io.covey.broker.query.QueryPage;
import io.covey.management.http.Reply;
import io.covey.rpc.ClusterRpc.RpcResult;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Reads the replies to a request to all nodes. Nodes of other releases read these records, so only add fields. */
public final class NodeReplies {
    private NodeReplies() {}

    public static <T> List<T> read(RpcResult replies, Class<T> type) {
        return replies.all().stream().map(reply -> ApiJson.read(reply, type)).toList();
    }

    /** Returns the nodes that did not reply. */
    public static Missing missing(RpcResult replies) {
        return Missing.ofNodes(replies.silent());
    }

    /** Returns the nodes that did not reply, and the partitions that a page lacks. */
    public static Missing missing(RpcResult replies, QueryPage<?> page) {
        return Missing.ofPartitions(page.missing()).withNodes(replies.silent());
    }

    /** Returns an RPC callback that responds with the merged replies, or with status 503 if there are none. */
    public static <T, R> Consumer<RpcResult> merging(
            Reply<R> reply, Class<T> type, BiFunction<List<T>, Missing, R> merge) {
        return replies -> {
            if (replies.all().isEmpty()) {
                reply.error(RunningBroker.UNAVAILABLE, "this node is not ready; use another node");
            } else {
                reply.send(merge.apply(read(replies, type), missing(replies)));
            }
        };
    }
}
