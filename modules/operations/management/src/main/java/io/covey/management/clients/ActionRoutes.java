package io.covey.management.clients;

import io.covey.api.ClientsApi.ActionRequest;
import io.covey.api.ClientsApi.ActionResult;
import io.covey.api.ClientsApi.BulkAction;
import io.covey.api.ClientsApi.ClientSummary;
import io.covey.api.ClientsApi.SingleAction;
import io.covey.api.Missing;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.broker.operator.SessionReport;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.model.seen.ConnectionFilter;
import io.covey.management.access.AccessGuard;
import io.covey.management.clients.ClientActions.Target;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Health;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import io.covey.rpc.QueryDeadline;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The routes that run an action on one client, or on all that match a filter. Confined to the management event loop. */
final class ActionRoutes {

    private final RunningBroker broker;
    private final ClientActions actions;
    private final ClientPages pages;
    private final ClientDetails details;
    private final Rankings rankings;
    private final Health health;

    ActionRoutes(
            RunningBroker broker,
            ClientActions actions,
            ClientPages pages,
            ClientDetails details,
            Rankings rankings,
            Health health) {
        this.broker = broker;
        this.actions = actions;
        this.pages = pages;
        this.details = details;
        this.rankings = rankings;
        this.health = health;
    }

    private Removal removal(Reply<?> reply, Confirmation given, ClientAction action, List<?> clients, String whom) {
        return new Removal(
                reply,
                given,
                List.of(action, clients),
                action.describe() + " of " + whom,
                ClusterTime.now(health),
                action.takesMessages()
                        ? new String[] {Effect.CLIENTS, Effect.MESSAGES}
                        : new String[] {Effect.CLIENTS});
    }

    /** Parses an action. The support role reaches these routes, but may only disconnect. */
    private static ClientAction authorized(ActionRequest request, Reply<?> reply) {
        ClientAction action = ClientAction.of(request);
        if (action.kind() != ClientAction.Kind.DISCONNECT && !AccessGuard.mayOperate(reply.context())) {
            throw new ApiException(HttpURLConnection.HTTP_FORBIDDEN, AccessGuard.SUPPORT_LIMITS);
        }
        return action;
    }

    private static void allowNewMessages(Removal removal, ClientAction action, boolean allowed) {
        if (allowed && !action.takesMessages() && !action.mayEndMemberships()) {
            throw new ApiException(
                    "withNewMessages applies only to the actions end, purge, move and disconnect, and to unsubscribe from a group");
        }
        removal.allowNewMessages(allowed);
    }

    void actOnOne(SingleAction request, Reply<ActionResult> reply) {
        ClientAction action = authorized(request.action(), reply);
        String clientId = request.clientId();
        Removal removal = removal(reply, request.confirmation(), action, List.of("client", clientId), clientId);
        allowNewMessages(removal, action, request.withNewMessages());
        BiConsumer<Target, List<String>> run = (target, shared) -> {
            Page<Target> only = new Page<>(List.of(target), null, Missing.NONE);
            GroupBacklogs groups = new GroupBacklogs(rankings, removal.scan());
            // Only the action on a member depends on the partitions of groups.
            Future<?> read = shared.stream().anyMatch(group -> action.endsMembership(target, group))
                    ? groups.read(group -> group.members() == 1 && shared.contains(group.filter()))
                    : Future.succeededFuture();
            read.compose(backlogs -> new ClientSelection(
                                    actions, action, removal, after -> Future.succeededFuture(only), groups, false)
                            .run(""))
                    .onComplete(reply::send, removal::fail);
        };
        Runnable withoutSession = () -> run.accept(new Target(clientId, 0, -1, 0, false), List.of());
        boolean changesOwner = action.kind() == ClientAction.Kind.BIND || action.kind() == ClientAction.Kind.UNBIND;
        details.ask(
                reply,
                clientId,
                report -> run.accept(target(report.session(), action), groupsOf(report)),
                changesOwner
                        ? () -> details.findReservation(reply, clientId, owner -> withoutSession.run())
                        : () -> ClientDetails.respondUnknown(reply),
                reason -> {
                    if (action.takesMessages() && (removal.isDryRun() || removal.isConfirmed())) {
                        reply.error(RunningBroker.UNAVAILABLE, reason);
                    } else { // the client may be connected, although its partition is unavailable
                        withoutSession.run();
                    }
                });
    }

    private static List<String> groupsOf(SessionReport report) {
        return report.subscriptions().stream()
                .map(Subscription::filter)
                .filter(TopicFilters::isShared)
                .toList();
    }

    private static Target target(Result.SessionDescription session, ClientAction action) {
        return new Target(
                session.clientId(),
                messagesOf(session, action),
                -1,
                session.queue().droppedByLimit(),
                session.expirySeconds() == 0);
    }

    /** Counts the messages that an action takes. A purge or move leaves those that a connected client is receiving. */
    private static long messagesOf(Result.SessionDescription session, ClientAction action) {
        boolean leavesSent = session.owner() != null && action.kind() != ClientAction.Kind.END;
        long staying = action.kind() == ClientAction.Kind.MOVE ? session.queue().withheld() : 0;
        return session.queue().messages()
                - staying
                - (leavesSent ? session.queue().inFlight() : 0L);
    }

    void actOnAll(BulkAction request, Reply<ActionResult> reply) {
        if (!ClientFilter.isGiven(request.selector())) {
            throw new ApiException("a filter parameter is required; clientId=* selects all clients");
        }
        ClientAction action = authorized(request.action(), reply);
        ClientFilter asked = ClientFilter.of(request.selector());
        ClientFilter filter = asked.forCluster(broker, false);
        String start = Objects.requireNonNullElse(request.after(), "");
        String given = Objects.requireNonNullElse(request.selector().clientId(), "");
        Removal removal = removal(reply, request.confirmation(), action, List.of(asked, start), "all matching clients");
        allowNewMessages(removal, action, request.withNewMessages());
        boolean bindsNames = filter.sessions().queued()
                || filter.sessions().dropped()
                || filter.endpoint().expiresSeconds() != null;
        GroupBacklogs groups = new GroupBacklogs(rankings, removal.scan());
        ClientSelection selection = new ClientSelection(
                actions, action, removal, after -> read(filter, given, removal, after), groups, bindsNames);
        Future<?> unambiguous = given.contains("*") && start.isEmpty()
                ? SessionSelector.requireUnambiguous(broker, removal, filter.ids())
                : Future.succeededFuture();
        unambiguous
                .compose(checked ->
                        action.mayEndMemberships() ? groups.read(group -> true).mapEmpty() : Future.succeededFuture())
                .compose(read -> selection.run(start))
                .onComplete(reply::send, removal::fail);
    }

    private Future<Page<Target>> read(ClientFilter filter, String pattern, Removal removal, String after) {
        Promise<ClientPages.Page> found = Promise.promise();
        pages.list(filter, after, Page.ITEMS_MAX, new QueryDeadline(), found::complete);
        return found.future().map(page -> {
            if (page.error() != null) {
                throw new ApiException(RunningBroker.UNAVAILABLE, page.error());
            }
            long nowMillis = ClusterTime.now(health);
            Instant now = ClusterTime.toInstant(nowMillis, nowMillis);
            Instant asOf = ClusterTime.toInstant(removal.asOfMillis(), nowMillis);
            boolean hasPreview = removal.isDryRun() || removal.isConfirmed();
            List<Target> targets = page.clients().stream()
                    .filter(client -> SessionSelector.isSelectable(client.clientId(), pattern))
                    .filter(client -> !hasPreview || isUnchangedSince(asOf, client, filter))
                    .map(client -> target(client, filter, now))
                    .toList();
            return new Page<>(targets, page.next(), page.missing());
        });
    }

    /** Returns whether a client has neither connected nor disconnected, nor been offline long enough, since a time. */
    private static boolean isUnchangedSince(Instant asOf, ClientSummary client, ClientFilter filter) {
        Instant seenAt = Objects.requireNonNullElse(
                client.lastSeen().lastSeenAt(),
                Objects.requireNonNullElse(client.lastSeen().expiryStartedAt(), asOf));
        if (filter.silentMillis() != ConnectionFilter.ANY
                && seenAt.plusMillis(filter.silentMillis()).isAfter(asOf)) {
            return false;
        }
        Instant disconnectedAt =
                client.state().equals("connected") ? null : client.lastSeen().expiryStartedAt();
        Instant since = disconnectedAt == null
                ? client.contact().connectedAt()
                : disconnectedAt.plusMillis(filter.sessions().offlineMillisMin());
        return since == null || !since.isAfter(asOf);
    }

    private static Target target(ClientSummary client, ClientFilter filter, Instant now) {
        Instant disconnectedAt = client.lastSeen().expiryStartedAt();
        boolean mustStayOffline = filter.sessions().presence() == SessionFilter.ConnectionState.AWAY;
        return new Target(
                client.clientId(),
                client.queueMessages(),
                mustStayOffline && disconnectedAt != null
                        ? Math.max(0, Duration.between(disconnectedAt, now).toMillis())
                        : -1,
                client.dropped(),
                Objects.equals(client.expirySeconds(), 0L));
    }
}
