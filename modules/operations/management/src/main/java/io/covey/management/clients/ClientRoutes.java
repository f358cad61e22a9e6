package io.covey.management.clients;

import io.covey.api.ClientsApi;
import io.covey.api.ClientsApi.ClientList;
import io.covey.api.ClientsApi.ClientQuery;
import io.covey.api.Missing;
import io.covey.api.SessionsApi;
import io.covey.bucket.command.RankedQuery;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.messages.PayloadViews;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.QueryDeadline;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The routes under {@code /api/v1/clients}: list clients, show one, and run actions on one client or on all that match
 * a filter.
 */
public final class ClientRoutes implements Routes {

    private static final int LISTED_MAX = 1_000;

    /** The maximum number of clients that a search on this node sorts. */
    private static final int SELECTED_MAX = 10_000;

    private static final int UNAVAILABLE = 503;

    private final RunningBroker broker;
    private final ClientPages pages;
    private final SortedClients sorted;
    private final ClientDetails one;
    private final ActionRoutes actions;
    private final SessionDeletions deletions;
    private final MessageCountLookup counts;
    private final PreparationRoutes preparation;

    /** @param vertx provides the management event loop */
    public ClientRoutes(
            Vertx vertx,
            RunningBroker broker,
            ClusterRpc clusterRpc,
            ClientHistory own,
            ClientHistories histories,
            Health health,
            PayloadViews payloads,
            UnaryOperator<String> redactUserName,
            BooleanSupplier bindsSessions) {
        ClientEndpointLookup endpoints = new ClientEndpointLookup(vertx, broker, clusterRpc, own, health);
        this.broker = broker;
        this.pages = new ClientPages(vertx, broker, endpoints, health, redactUserName);
        Rankings rankings = new Rankings(vertx, broker);
        this.sorted = new SortedClients(rankings, pages);
        this.one = new ClientDetails(broker, endpoints, histories, health, payloads, redactUserName);
        this.counts = new MessageCountLookup(vertx, broker, clusterRpc);
        this.preparation = new PreparationRoutes(vertx, broker, bindsSessions);
        ClientActions executor = new ClientActions(vertx, broker, clusterRpc);
        this.actions = new ActionRoutes(broker, executor, pages, one, rankings, health);
        this.deletions = new SessionDeletions(broker, executor, rankings, health);
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(ClientsApi.LIST, this::list)
                .on(ClientsApi.ACT_ON_ALL, actions::actOnAll)
                .on(ClientsApi.SHOW, one::show)
                .on(ClientsApi.LAST_CONNECTION, one::showLastConnection)
                .on(ClientsApi.OWNER, one::showOwner)
                .on(ClientsApi.QUEUE, one::showQueue)
                .on(ClientsApi.COUNTERS, counts::show)
                .on(ClientsApi.ACT, actions::actOnOne)
                .on(SessionsApi.DELETE_MATCHING, deletions::deleteMatching)
                .on(SessionsApi.DELETE, deletions::deleteOne);
        preparation.mount(router);
    }

    private void list(ClientQuery given, Reply<ClientList> reply) {
        ClientFilter filter = ClientFilter.of(given.selector()).forCluster(broker, true);
        int max = given.limit();
        String after = Objects.requireNonNullElse(given.after(), "");
        RankedQuery.Sessions query = sorted.query(given, filter);
        QueryDeadline deadline = new QueryDeadline();
        if (query == null) {
            listPage(reply, filter, after, max);
        } else if (filter.isForBuckets()) {
            sorted.list(reply, query, max, deadline);
        } else {
            // The search finds clients in the order of their ids, so this order needs only its first page.
            boolean inSearchOrder = query.key() == RankedQuery.SessionKey.CLIENT_ID && !query.descending();
            int wanted = inSearchOrder ? LISTED_MAX : SELECTED_MAX;
            // Each further page would wait again for a node that does not respond.
            select(
                    reply,
                    filter,
                    "",
                    found -> found.clientIds().size() >= wanted
                            || !found.page().missing().equals(Missing.NONE),
                    found -> sorted.list(reply, query, max, found.clientIds(), found.page(), deadline));
        }
    }

    private void listPage(Reply<ClientList> reply, ClientFilter filter, String after, int max) {
        pages.list(filter, after, max, new QueryDeadline(), page -> {
            if (page.error() != null) {
                reply.error(UNAVAILABLE, page.error());
                return;
            }
            reply.send(new ClientList(page.clients(), page.next(), page.missing(), null, null));
        });
    }

    private record Selection(List<String> clientIds, ClientPages.Page page) {}

    /** Collects the client ids page by page. The last page of the selection reports what any page lacked. */
    private void select(
            Reply<?> reply, ClientFilter filter, String after, Predicate<Selection> enough, Consumer<Selection> done) {
        ClientPages.Page start = new ClientPages.Page(List.of(), after, Missing.NONE, null);
        select(reply, filter, enough, new Selection(new ArrayList<>(), start), done);
    }

    private void select(
            Reply<?> reply,
            ClientFilter filter,
            Predicate<Selection> enough,
            Selection found,
            Consumer<Selection> done) {
        String after = found.page().next();
        if (after == null || enough.test(found)) {
            done.accept(found);
            return;
        }
        pages.list(filter, after, LISTED_MAX, new QueryDeadline(), page -> {
            if (page.error() != null) {
                reply.error(UNAVAILABLE, page.error());
                return;
            }
            page.clients().forEach(client -> found.clientIds().add(client.clientId()));
            Missing missing = found.page().missing().plus(page.missing());
            ClientPages.Page last = new ClientPages.Page(page.clients(), page.next(), missing, null);
            select(reply, filter, enough, new Selection(found.clientIds(), last), done);
        });
    }
}
