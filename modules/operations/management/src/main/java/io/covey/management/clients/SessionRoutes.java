package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientPath;
import io.covey.api.ErrorResponse;
import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.BulkDeletion;
import io.covey.api.SessionsApi.SessionDeletion;
import io.covey.api.SessionsApi.SessionList;
import io.covey.api.SessionsApi.SessionQuery;
import io.covey.api.SessionsApi.SessionView;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.query.ClusterTime;
import io.covey.observability.Health;
import io.covey.observability.Sessions;
import io.vertx.core.Context;
import io.vertx.ext.web.Router;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The routes that list, show and delete sessions. {@code AccessGuard} authorizes the requests. */
public final class SessionRoutes {

    private static final int LISTED = 50;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private final Sessions sessions;
    private final Health health;

    private SessionRoutes(Sessions sessions, Health health) {
        this.sessions = sessions;
        this.health = health;
    }

    public static void mount(Router router, Sessions sessions, Health health) {
        SessionRoutes routes = new SessionRoutes(sessions, health);
        new ApiRouter(router)
                .on(SessionsApi.LIST, routes::list)
                .on(SessionsApi.DELETE_MATCHING, routes::deleteMatching)
                .on(SessionsApi.SHOW, routes::show)
                .on(SessionsApi.DELETE, routes::deleteOne);
    }

    private void show(ClientPath path, Reply<SessionView> reply) {
        Context own = reply.context().vertx().getOrCreateContext();
        sessions.describe(path.clientId(), new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                own.runOnContext(back ->
                        reply.send(SessionViews.of(report, ClusterTime.now(health), System.currentTimeMillis())));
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
        sessions.list(
                selection(query.match(), query.absentSeconds()),
                MaintenanceCommand.SortOrder.valueOf(query.order().toUpperCase(Locale.ROOT)),
                query.limit(),
                responder(reply, false));
    }

    /** Deletes all offline sessions that {@link #list} would return for the same parameters. */
    private void deleteMatching(BulkDeletion request, Reply<SessionList> reply) {
        if (request.match() == null && request.absentSeconds() == null) {
            throw new ApiException("match or absentSeconds is required; match=* selects all sessions");
        }
        delete(
                selection(request.match(), Objects.requireNonNullElse(request.absentSeconds(), 0L)),
                request.dryRun(),
                reply);
    }

    /** Deletes one session. A {@code *} in the client id is matched literally. */
    private void deleteOne(SessionDeletion request, Reply<SessionList> reply) {
        delete(new SessionSelection(request.clientId(), false, 0), request.dryRun(), reply);
    }

    private void delete(SessionSelection selection, boolean dryRun, Reply<SessionList> reply) {
        if (dryRun) {
            sessions.list(selection, MaintenanceCommand.SortOrder.ABSENT, LISTED, responder(reply, false));
        } else {
            sessions.end(selection, responder(reply, true));
        }
    }

    private static SessionSelection selection(@Nullable String match, @Nullable Long offlineSeconds) {
        long offlineMillis =
                offlineSeconds == null ? SessionSelection.ALSO_CONNECTED : TimeUnit.SECONDS.toMillis(offlineSeconds);
        return new SessionSelection(match == null ? "*" : match, true, offlineMillis);
    }

    private QueryCallback<Result.SessionSummary> responder(Reply<SessionList> reply, boolean deletes) {
        Context own = reply.context().vertx().getOrCreateContext();
        return new QueryCallback<>() {
            @Override
            public void found(QueryPage<Result.SessionSummary> result) {
                own.runOnContext(back -> reply.send(new SessionList(
                        deletes ? null : result.total(),
                        deletes ? result.total() : null,
                        result.partitionsMissing(),
                        result.missing().isEmpty() ? null : result.missing(),
                        SessionViews.of(result.first(), ClusterTime.now(health), System.currentTimeMillis()))));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> reply.error(UNAVAILABLE, reason));
            }
        };
    }
}
