package io.covey.management;

import io.covey.rpc.ClusterRpc.RpcResult;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outcome of a change that every node applies by itself.
 *
 * @param applied the replies of the nodes that have applied it
 * @param failed {@code node} and {@code error} for each node that has rejected it
 * @param missing the nodes that are down or did not confirm it in time
 */
record ChangeResult(List<JsonObject> applied, List<JsonObject> failed, List<String> missing) {
    static final String ERROR = "error";
    static final String NODE = "node";

    private static final Logger LOG = LoggerFactory.getLogger(ChangeResult.class);
    private static final int CONFLICT = 409;

    static ChangeResult of(RpcResult answers, List<String> down) {
        List<JsonObject> applied = new ArrayList<>();
        List<JsonObject> failed = new ArrayList<>();
        for (JsonObject reply : answers.all()) {
            if (reply.containsKey(ERROR)) {
                failed.add(new JsonObject().put(NODE, reply.getString(NODE)).put(ERROR, reply.getString(ERROR)));
            } else {
                applied.add(reply);
            }
        }
        List<String> missing = new ArrayList<>(answers.silent());
        missing.addAll(down);
        return new ChangeResult(applied, failed, missing);
    }

    /** Responds with {@code json} and the skipped nodes. The status is an error if no node has applied the change. */
    void send(RoutingContext context, JsonObject json) {
        json.put("failed", new JsonArray(failed))
                .put("missing", Responses.missing(new RpcResult(List.of(), missing), 0));
        if (applied.isEmpty()) {
            Responses.json(context, failed.isEmpty() ? RunningBroker.UNAVAILABLE : CONFLICT, json.put(ERROR, error()));
            return;
        }
        List<String> skipped = new ArrayList<>(missing);
        failed.forEach(each -> skipped.add(each.getString(NODE)));
        if (!skipped.isEmpty()) {
            AuditLog.addWhat(context, "not applied on " + String.join(", ", skipped));
            LOG.warn(
                    "a change did not reach every node; request={} {} missing={} failed={}. Retry it when these nodes are ready",
                    context.request().method(),
                    context.normalizedPath(),
                    missing,
                    failed);
        }
        Responses.json(context, json);
    }

    private String error() {
        String error = failed.isEmpty()
                ? "no node confirmed the change; retry when the cluster is ready"
                : failed.get(0).getString(ERROR);
        return missing.isEmpty() ? error : error + "; no response from " + String.join(", ", missing);
    }
}
