package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientList;
import io.covey.api.ClientsApi.ClientQuery;
import io.covey.api.Missing;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.RankedQuery.SessionKey;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionFilter;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.query.NodeReplies;
import io.covey.management.query.Rankings;
import io.covey.rpc.QueryDeadline;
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

    /** Returns the query of a request, or null if the plain listing serves it. */
    RankedQuery.@Nullable Sessions query(ClientQuery given, ClientFilter filter) {
        SessionKey key = given.sort() == null ? null : KEYS.get(given.sort());
        boolean descending = given.descending();
        if (key == null && descending) {
            throw new ApiException("descending requires the parameter sort");
        }
        if (key != null && given.after() != null) {
            throw new ApiException("after cannot be combined with sort; raise limit instead");
        }
        return key == null ? null : new RankedQuery.Sessions(filter.sessions(), key, descending);
    }

    /** Responds for a filter that the buckets can evaluate. */
    void list(Reply<ClientList> reply, RankedQuery.Sessions query, int max, QueryDeadline deadline) {
        rankings.rank(query, max).onSuccess(page -> respond(reply, page, true, Missing.NONE, deadline));
    }

    /**
     * Responds for a filter on endpoints, which only the nodes know.
     *
     * @param clientIds the matching clients
     * @param last the last page of the search for them
     */
    void list(
            Reply<ClientList> reply,
            RankedQuery.Sessions query,
            int max,
            List<String> clientIds,
            ClientPages.Page last,
            QueryDeadline deadline) {
        boolean complete = last.next() == null;
        if (clientIds.isEmpty()) {
            reply.send(new ClientList(List.of(), null, last.missing(), 0, complete));
            return;
        }
        SessionFilter found = query.filter().restrictedTo(clientIds);
        rankings.rank(new RankedQuery.Sessions(found, query.key(), query.descending()), max)
                .onSuccess(page -> respond(reply, page, complete, last.missing(), deadline));
    }

    private void respond(
            Reply<ClientList> reply,
            QueryPage<SessionSummary> page,
            boolean complete,
            Missing earlier,
            QueryDeadline deadline) {
        pages.describe(
                page.first(),
                deadline,
                (clients, nodes) -> reply.send(new ClientList(
                        clients, null, NodeReplies.missing(nodes, page).plus(earlier), page.total(), complete)));
    }
}
