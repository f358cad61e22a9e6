package io.covey.management;

import io.covey.bucket.RankedQuery;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The routes under {@code /api/v1/clients}: list clients, show one, and run actions on one client or on all that match
 * a filter.
 */
public final class ClientRoutes implements Routes {
    static final String ALL = "/api/v1/clients";

    private static final int LISTED = 100;
    private static final int LISTED_MAX = 1_000;

    /** The maximum number of clients per bulk action. The response indicates whether more clients match. */
    private static final int SELECTED_MAX = 10_000;

    /** Shorter than the CLI's response timeout. */
    private static final long KEEP_ALIVE_MILLIS = 2_000;

    private static final int UNAVAILABLE = 503;

    private final ClientPages pages;
    private final SortedClients sorted;
    private final ClientDetails one;
    private final ClientActions actions;

    /** @param vertx provides the management event loop */
    public ClientRoutes(
            Vertx vertx,
            RunningBroker broker,
            ClusterRpc clusterRpc,
            ClientHistory own,
            ClientHistories histories,
            Health health) {
        ClientEndpointLookup endpoints = new ClientEndpointLookup(vertx, broker, clusterRpc, own, health);
        this.pages = new ClientPages(vertx, broker, endpoints, health);
        this.sorted = new SortedClients(new Rankings(vertx, broker), pages);
        this.one = new ClientDetails(broker, endpoints, histories, health);
        this.actions = new ClientActions(vertx, broker, clusterRpc);
    }

    @Override
    public void mount(Router router) {
        router.get(ALL).handler(this::list);
        router.post(ALL + "/actions").handler(this::actOnAll);
        router.get(ALL + "/:clientId").handler(one::show);
        router.get(ALL + "/:clientId/queue").handler(one::showQueue);
        router.post(ALL + "/:clientId/actions").handler(this::actOnOne);
    }

    private void list(RoutingContext context) {
        Parameters given = Parameters.of(context);
        ClientFilter filter = ClientFilter.of(given);
        int max = (int) given.number("limit", LISTED, 1, LISTED_MAX);
        String after = Objects.requireNonNullElse(given.text("after"), "");
        RankedQuery.Sessions query = sorted.query(given, filter);
        if (query == null) {
            listPage(context, filter, after, max);
        } else if (filter.endpoint().isAny()) {
            sorted.list(context, query, max);
        } else {
            // The search finds clients in the order of their ids, so this order needs only its first page.
            boolean inSearchOrder = query.key() == RankedQuery.SessionKey.CLIENT_ID && !query.descending();
            select(
                    context,
                    filter,
                    "",
                    inSearchOrder ? LISTED_MAX : SELECTED_MAX,
                    new ArrayList<>(),
                    found -> sorted.list(context, query, max, found.clientIds(), found.page()));
        }
    }

    private void listPage(RoutingContext context, ClientFilter filter, String after, int max) {
        pages.list(filter, after, max, page -> {
            if (page.error() != null) {
                Responses.error(context, UNAVAILABLE, page.error());
                return;
            }
            Responses.json(
                    context,
                    new JsonObject()
                            .put("clients", new JsonArray(page.clients()))
                            .put("next", page.next())
                            .put("missing", page.missing()));
        });
    }

    private void actOnOne(RoutingContext context) {
        ClientAction action = ClientAction.of(context.body().asJsonObject());
        String clientId = ClientDetails.clientId(context);
        AuditLog.setWhat(context, action.describe() + " of " + clientId);
        one.ifSessionExists(
                context,
                () -> act(
                        context,
                        action,
                        List.of(clientId),
                        null,
                        false,
                        Responses.missing(new ClusterRpc.RpcResult(List.of(), List.of()), 0)));
    }

    private void actOnAll(RoutingContext context) {
        Parameters given = Parameters.of(context);
        if (!ClientFilter.isGiven(given)) {
            throw new ApiException("a filter parameter is required; clientId=* selects all clients");
        }
        ClientAction action = ClientAction.of(context.body().asJsonObject());
        String after = Objects.requireNonNullElse(given.text("after"), "");
        boolean dryRun = ParameterCheck.isDryRun(context);
        AuditLog.setWhat(context, action.describe() + " of all matching clients");
        select(context, ClientFilter.of(given), after, SELECTED_MAX, new ArrayList<>(), selection -> {
            act(
                    context,
                    action,
                    selection.clientIds(),
                    selection.page().next(),
                    dryRun,
                    selection.page().missing());
        });
    }

    private record Selection(List<String> clientIds, ClientPages.Page page) {}

    /** Collects the client ids page by page. */
    private void select(
            RoutingContext context,
            ClientFilter filter,
            String after,
            int max,
            List<String> found,
            Consumer<Selection> done) {
        pages.list(filter, after, LISTED_MAX, page -> {
            if (page.error() != null) {
                Responses.error(context, UNAVAILABLE, page.error());
                return;
            }
            page.clients().forEach(client -> found.add(client.getString("clientId")));
            String next = page.next();
            if (next == null || found.size() >= max) {
                done.accept(new Selection(found, page));
            } else {
                select(context, filter, next, max, found, done);
            }
        });
    }

    private void act(
            RoutingContext context,
            ClientAction action,
            List<String> clientIds,
            @Nullable String next,
            boolean dryRun,
            JsonObject missing) {
        Consumer<ClientActions.Outcome> respond = outcome -> Responses.json(
                context,
                new JsonObject()
                        .put("selected", clientIds.size())
                        .put("done", outcome.done())
                        .put("failed", new JsonArray(outcome.failed()))
                        .put(
                                "clients",
                                new JsonArray(clientIds.stream().limit(LISTED).toList()))
                        .put("more", next != null)
                        .put("next", next)
                        .put("dryRun", dryRun)
                        .put("missing", withNodes(missing, outcome.silent())));
        if (dryRun || clientIds.isEmpty()) {
            respond.accept(new ClientActions.Outcome(0, List.of(), List.of()));
        } else {
            Responses.keepAlive(context, KEEP_ALIVE_MILLIS); // moving a queue on disk can take minutes
            actions.act(action, clientIds, respond);
        }
    }

    static JsonObject withNodes(JsonObject missing, List<String> more) {
        Set<String> nodes = new TreeSet<>(more);
        missing.getJsonArray("nodes").forEach(node -> nodes.add((String) node));
        return missing.copy().put("nodes", new JsonArray(List.copyOf(nodes)));
    }
}
