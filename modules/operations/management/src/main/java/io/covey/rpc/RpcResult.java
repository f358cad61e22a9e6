package io.covey.rpc;

import java.util.List;

/**
 * The result of a request to one or all nodes.
 *
 * @param silent the names of the nodes that did not respond in time
 */
public record RpcResult<R>(List<Response<R>> responses, List<String> silent) {
    /** The response of one node. */
    public record Response<R>(Sender sender, R body) {
        public String node() {
            return sender.node();
        }
    }

    /**
     * What a node adds to each response.
     *
     * @param clusterAddress empty for a standalone node
     * @param peers the nodes that it expects, for {@link ExpectedNodes#down}
     */
    public record Sender(String node, String clusterAddress, List<String> peers) {}

    /** Returns the body of each response. */
    public List<R> all() {
        return responses.stream().map(Response::body).toList();
    }
}
