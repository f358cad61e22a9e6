package io.covey.management;

import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.function.Function;

/** Writes JSON responses. */
final class Responses {
    private static final int OK = 200;

    /** How long a client may keep sending the body of a rejected request. */
    private static final long BODY_MILLIS_MAX = 10_000;

    private Responses() {}

    static void json(RoutingContext context, JsonObject json) {
        json(context, OK, json);
    }

    static void json(RoutingContext context, int status, JsonObject json) {
        if (context.response().closed() || context.response().ended()) {
            return; // the client has closed its connection
        }
        if (!context.response().headWritten()) {
            context.response().setStatusCode(status).putHeader("content-type", "application/json");
        }
        context.response().end(json.encodePrettily() + "\n");
    }

    /**
     * Sends a newline periodically until the JSON response follows, so that a long action runs into no idle timeout of
     * the client, a proxy or this port. The first newline commits the response to status 200.
     */
    static void keepAlive(RoutingContext context, long periodMillis) {
        HttpServerResponse response = context.response();
        context.vertx().setPeriodic(periodMillis, timer -> {
            if (response.closed() || response.ended()) {
                context.vertx().cancelTimer(timer);
                return;
            }
            if (!response.headWritten()) {
                response.setChunked(true).putHeader("content-type", "application/json");
            }
            response.write("\n");
        });
    }

    static void error(RoutingContext context, int status, String why) {
        json(context, status, new JsonObject().put("error", why));
        discardBody(context);
    }

    /**
     * Discards the request body, since many clients send it all before reading the response. Closes the connection if
     * that takes too long.
     */
    private static void discardBody(RoutingContext context) {
        HttpServerRequest request = context.request();
        request.resume();
        if (!request.isEnded()) {
            context.vertx().setTimer(BODY_MILLIS_MAX, timer -> {
                if (!request.isEnded()) {
                    request.connection().close();
                }
            });
        }
    }

    /** Queries all nodes, and responds with their merged results and the nodes that did not respond. */
    static void fromNodes(
            RoutingContext context,
            ClusterRpc rpc,
            String kind,
            JsonObject request,
            Function<List<JsonObject>, JsonObject> merge) {
        rpc.ask(kind, request, nodes -> {
            if (nodes.all().isEmpty()) {
                error(context, RunningBroker.UNAVAILABLE, "this node is not ready; use another node");
            } else {
                json(context, merge.apply(nodes.all()).put("missing", missing(nodes, 0)));
            }
        });
    }

    /** Builds the {@code missing} field of a cluster-wide response: the nodes and partitions that did not respond. */
    static JsonObject missing(RpcResult answers, int partitions) {
        return new JsonObject().put("nodes", new JsonArray(answers.silent())).put("partitions", partitions);
    }
}
