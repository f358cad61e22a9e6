package io.covey.management.trace;

import io.covey.api.DiagnosisApi;
import io.covey.api.DiagnosisApi.TraceEvent;
import io.covey.api.DiagnosisApi.TraceQuery;
import io.covey.management.access.AccessGuard;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.management.query.TenantParameter;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The route that streams a live, cluster-wide trace of a client, topic or address. Confined to the management event
 * loop.
 */
public final class TraceRoutes implements Routes {

    /** The maximum number of trace streams that this node serves concurrently. */
    static final int READERS_MAX = 8;

    private static final int UNAVAILABLE = 503;

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final TraceSource source;
    private final String nodeName;
    private int readers;

    /** Creates the route and registers the RPC handler through which this node contributes to all traces. */
    public TraceRoutes(
            Vertx vertx, ClusterRpc clusterRpc, TraceSource source, String nodeName, BooleanSupplier hidesUserNames) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.source = source;
        this.nodeName = nodeName;
        new ActiveTraces(vertx, clusterRpc, source, hidesUserNames);
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(DiagnosisApi.TRACE, this::trace);
    }

    private void trace(TraceQuery query, Reply<TraceEvent> reply) {
        TraceFilter filter = filterOf(query);
        boolean events = query.format().equals("events");
        if (source.nodes().isEmpty()) {
            throw new ApiException(UNAVAILABLE, "this node is not ready; use another node");
        }
        if (readers >= READERS_MAX) {
            throw new ApiException(
                    UNAVAILABLE,
                    "this node has reached its limit of " + READERS_MAX + " traces; stop one, or use another node");
        }
        readers++;
        TraceStream stream = new TraceStream(
                vertx,
                clusterRpc,
                source,
                nodeName,
                reply.context().response(),
                Responses.hidesPayloads(reply.context()),
                filter,
                query.seconds(),
                events,
                () -> readers--);
        stream.begin();
        AccessGuard.endWithCredentials(reply.context(), stream::finish);
    }

    private static TraceFilter filterOf(TraceQuery query) {
        String client = query.client();
        String topic = topic(query.topic());
        Namespace namespace = query.tenant() == null && client != null
                ? Namespace.containing(client)
                : TenantParameter.namespace(query.tenant());
        return new TraceFilter(
                client == null ? null : TenantParameter.clientId(namespace, client),
                topic == null ? null : TenantParameter.topic(namespace, topic),
                query.address(),
                query.tenant());
    }

    private static @Nullable String topic(@Nullable String given) {
        if (given != null && !TopicFilters.isValid(given)) {
            throw new ApiException(
                    "topic must be a Topic Filter, with + and # only as whole levels and # last, not '" + given + "'");
        }
        return given == null ? null : TopicFilters.plainFilter(given);
    }
}
