package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientPath;
import io.covey.api.ErrorResponse;
import io.covey.api.Missing;
import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.SessionList;
import io.covey.api.SessionsApi.SessionQuery;
import io.covey.api.SessionsApi.SessionView;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.MaintenanceCommand.SortOrder;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Scan;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.IdPattern;
import io.covey.observability.Health;
import io.covey.observability.Sessions;
import io.vertx.core.Context;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The routes that list and show sessions. {@code AccessGuard} authorizes the requests. */
public final class SessionRoutes {

    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private final Sessions sessions;
    private final Health health;
    private final UnaryOperator<String> redactUserName;

    private SessionRoutes(Sessions sessions, Health health, UnaryOperator<String> redactUserName) {
        this.sessions = sessions;
        this.health = health;
        this.redactUserName = redactUserName;
    }

    public static void mount(Router router, Sessions sessions, Health health, UnaryOperator<String> redactUserName) {
        SessionRoutes routes = new SessionRoutes(sessions, health, redactUserName);
        new ApiRouter(router).on(SessionsApi.LIST, routes::list).on(SessionsApi.SHOW, routes::show);
    }

    private void show(ClientPath path, Reply<SessionView> reply) {
        Context own = reply.context().vertx().getOrCreateContext();
        sessions.describe(path.clientId(), new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                own.runOnContext(back -> reply.send(
                        SessionViews.of(report, redactUserName, ClusterTime.now(health), System.currentTimeMillis())));
            }

            @Override
            public void unknown() {
                error(NOT_FOUND, "no session for this client id");
            }

            @Override
            public void unavailable(String reason) {
                error(UNAVAILABLE, reason);
            }

            private void error(int status, String reason) {
                ErrorResponse error = new ErrorResponse(reason, path.clientId(), null);
                own.runOnContext(back -> Responses.json(reply.context(), status, error));
            }
        });
    }

    private void list(SessionQuery query, Reply<SessionList> reply) {
        IdPattern pattern = IdPattern.of(Objects.requireNonNullElse(query.match(), "*"));
        Long seconds = query.absentSeconds();
        long offlineMillis = seconds == null ? SessionSelection.ALSO_CONNECTED : TimeUnit.SECONDS.toMillis(seconds);
        SortOrder order = query.order().equals("queue") ? SortOrder.QUEUE : SortOrder.ABSENT;
        if (pattern.hasAsterisk()) {
            search(pattern, offlineMillis, order, query.limit(), reply);
            return;
        }
        Context own = reply.context().vertx().getOrCreateContext();
        sessions.list(
                new SessionSelection(pattern.glob(), true, offlineMillis), order, query.limit(), new QueryCallback<>() {
                    @Override
                    public void found(QueryPage<Result.SessionSummary> result) {
                        own.runOnContext(back -> reply.send(
                                view(result.first(), result.total(), Missing.ofPartitions(result.missing()))));
                    }

                    @Override
                    public void unavailable(String reason) {
                        own.runOnContext(back -> reply.error(UNAVAILABLE, reason));
                    }
                });
    }

    /** Sorts and counts the matches of a pattern with escapes on this node, because buckets cannot. */
    private void search(IdPattern pattern, long offlineMillis, SortOrder order, int max, Reply<SessionList> reply) {
        SessionFilter filter = new SessionFilter(
                pattern.glob(),
                pattern.isLiteral() ? pattern.parts() : List.of(),
                offlineMillis < 0 ? SessionFilter.ConnectionState.ANY : SessionFilter.ConnectionState.AWAY,
                false,
                false,
                Math.max(0, offlineMillis));
        PriorityQueue<Result.SessionSummary> first =
                new PriorityQueue<>(order.comparator().reversed());
        int[] total = {0};
        Scan scan = new Scan(reply.context());
        scan.forEach(
                        after -> Page.<Result.SessionSummary>read(
                                answer -> sessions.find(filter, after, Page.ITEMS_MAX, answer)),
                        session -> {
                            if (pattern.matches(session.clientId())) {
                                first.add(session);
                                if (++total[0] > max) {
                                    first.remove();
                                }
                            }
                        })
                .map(done -> view(order.first(max, List.copyOf(first)), total[0], scan.missing()))
                .onComplete(reply::send, reply::fail);
    }

    private SessionList view(List<Result.SessionSummary> first, int total, Missing missing) {
        return new SessionList(
                total,
                null,
                missing.partitions(),
                missing.partitionIds(),
                SessionViews.of(first, ClusterTime.now(health), System.currentTimeMillis()),
                null);
    }
}
