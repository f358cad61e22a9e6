package io.covey.rpc;

/**
 * Declares a request between nodes, as an {@code Endpoint} declares a REST route. Both records travel as JSON. Releases
 * are mixed during a rolling upgrade, so a record may only gain components, and none may be renamed.
 *
 * @param kind identifies the method between nodes
 */
public record RpcMethod<Q, R>(String kind, Class<Q> request, Class<R> response) {
    public static final Empty EMPTY = new Empty();

    /** A request or response without content. */
    public record Empty() {}
}
