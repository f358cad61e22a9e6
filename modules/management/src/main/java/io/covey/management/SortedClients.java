package io.covey.management;

import io.covey.broker.RankingPort;
import io.covey.bucket.RankedQuery;
import io.covey.bucket.RankedQuery.SessionKey;
import io.covey.bucket.Result.SessionSummary;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists the first clients in a chosen order, and counts all that match. Confined to the management event loop. */
final class SortedClients {
    private static final Map<String, SessionKey> KEYS = Map.of(
            "id", SessionKey.CLIENT_ID,
            "queue", SessionKey.QUEUE_MESSAGES,
            "dropped", SessionKey.DROPPED,
            "offline", SessionKey.DISCONNECTED_AT);

    private final Rankings rankings;
    private final ClientPages pages;

    SortedClients(Rankings rankings, ClientPages pages) {
        this.rankings = rankings;
        this.pages = pages;
    }

    /**
     * Returns the query of a request, or null if the plain listing serves it. That includes the order by client id
     * during a rolling upgrade.
     */
    RankedQuery.@Nullable Sessions query(Parameters given, ClientFilter filter) {
        SessionKey key =
                KEYS.get(given.oneOf("sort", "", KEYS.keySet().stream().sorted().toList()));
        boolean descending = given.flag("descending");
        if (key == null && descending) {
            throw new ApiException("descending requires the parameter sort");
        }
        if (key != null && given.text("after") != null) {
            throw new ApiException("after cannot be combined with sort; raise limit instead");
        }
        if (key == null || (key == SessionKey.CLIENT_ID && !descending && !rankings.isSupported())) {
            return null;
        }
        return new RankedQuery.Sessions(filter.sessions(), key, descending);
    }

    /** Responds for a filter that the buckets can evaluate. */
    void list(RoutingContext context, RankedQuery.Sessions query, int max) {
        rankings.rank(query, max).onSuccess(page -> respond(context, page, true, List.of()));
    }

    /**
     * Responds for a filter on endpoints, which only the nodes know.
     *
     * @param clientIds the matching clients
     * @param last the last page of the search for them
     */
    void list(
            RoutingContext context,
            RankedQuery.Sessions query,
            int max,
            List<String> clientIds,
            ClientPages.Page last) {
        List<String> silent = last.missing().getJsonArray("nodes").stream()
                .map(String.class::cast)
                .toList();
        int partitions = last.missing().getInteger("partitions");
        if (clientIds.isEmpty()) {
            respond(context, new RankingPort.Page<>(List.of(), 0, partitions), last.next() == null, silent);
            return;
        }
        rankings.rank(
                        new RankedQuery.Sessions(
                                query.filter().restrictedTo(clientIds), query.key(), query.descending()),
                        max)
                .onSuccess(page -> respond(
                        context,
                        new RankingPort.Page<>(
                                page.first(), page.total(), Math.max(partitions, page.partitionsMissing())),
                        last.next() == null,
                        silent));
    }

    private void respond(
            RoutingContext context, RankingPort.Page<SessionSummary> page, boolean complete, List<String> silent) {
        pages.describe(
                page.first(),
                (clients, nodes) -> Responses.json(
                        context,
                        new JsonObject()
                                .put("clients", new JsonArray(clients))
                                .put("next", null)
                                .put("total", page.total())
                                .put("complete", complete)
                                .put(
                                        "missing",
                                        ClientRoutes.withNodes(
                                                Responses.missing(nodes, page.partitionsMissing()), silent))));
    }
}
