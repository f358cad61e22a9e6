package io.covey.rpc;

import io.vertx.core.json.JsonObject;
import java.util.function.UnaryOperator;

/**
 * Declares a request between nodes, as an {@code Endpoint} declares a REST route. Both records travel as JSON. Releases
 * are mixed during a rolling upgrade, so a record may only gain components, and none may be renamed.
 *
 * @param kind identifies the method between nodes
 * @param upgrade completes the response of an earlier release, if an empty value is not right for what it lacks
 */
public record RpcMethod<Q, R>(String kind, Class<Q> request, Class<R> response, UnaryOperator<JsonObject> upgrade) {
    public static final Empty EMPTY = new Empty();

    /** A request or response without content. */
    public record Empty() {}

    public RpcMethod(String kind, Class<Q> request, Class<R> response) {
        this(kind, request, response, UnaryOperator.identity());
    }

    /** Returns an upgrade that copies the node's name into each element of a list. Release 0.1 leaves it out. */
    public static UnaryOperator<JsonObject> addingNodeTo(String list) {
        return response -> {
            response.getJsonArray(list).forEach(each -> ((JsonObject) each).put("node", response.getString("node")));
            return response;
        };
    }
}
