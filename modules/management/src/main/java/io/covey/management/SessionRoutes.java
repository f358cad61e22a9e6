package io.covey.management;

import io.covey.broker.SessionCallback;
import io.covey.broker.SessionReport;
import io.covey.broker.SessionsCallback;
import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.Result;
import io.covey.bucket.SessionSelection;
import io.covey.observability.Health;
import io.covey.observability.Sessions;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The routes that list, show and delete sessions. {@link AccessGuard} authorizes the requests. */
final class SessionRoutes {
    /** The path of one session. A client id may have slashes. */
    static final String ONE = "/api/v1/sessions/(?<clientId>.+)";

    private static final String ALL = "/api/v1/sessions";

    private static final int LISTED = 50;
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private SessionRoutes() {}

    static void mount(Router router, Sessions sessions, Health health) {
        router.get(ALL).handler(context -> list(context, sessions, health));
        router.delete(ALL).handler(context -> end(context, sessions, health));
        router.getWithRegex(ONE).handler(context -> describe(context, sessions, health));
        router.deleteWithRegex(ONE).handler(context -> endOne(context, sessions, health));
    }

    private static void describe(RoutingContext context, Sessions sessions, Health health) {
        Context own = context.vertx().getOrCreateContext();
        String clientId = Objects.requireNonNull(context.pathParam("clientId"), "the path has it");
        sessions.describe(clientId, new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                on(OK, SessionJson.of(report, ManagementServer.clusterMillis(health), System.currentTimeMillis()));
            }

            @Override
            public void unknown() {
                on(NOT_FOUND, error("no session for this client id"));
            }

            @Override
            public void unavailable(String reason) {
                on(UNAVAILABLE, error(reason));
            }

            private JsonObject error(String reason) {
                return new JsonObject().put("clientId", clientId).put("error", reason);
            }

            private void on(int status, JsonObject json) {
                own.runOnContext(ignored -> Responses.json(context, status, json));
            }
        });
    }

    private static void list(RoutingContext context, Sessions sessions, Health health) {
        HttpServerRequest request = context.request();
        MaintenanceCommand.SortOrder order = order(request.getParam("order"));
        long max = number(request.getParam("limit"), LISTED);
        long absentSeconds = number(request.getParam("absentSeconds"), SessionSelection.ALSO_CONNECTED);
        if (order == null) {
            Responses.error(context, BAD_REQUEST, "order must be absent or queue");
        } else if (max < 1 || max > MaintenanceCommand.ListSessions.MAX) {
            Responses.error(
                    context, BAD_REQUEST, "limit must be a number from 1 to " + MaintenanceCommand.ListSessions.MAX);
        } else if (absentSeconds < SessionSelection.ALSO_CONNECTED) {
            Responses.error(context, BAD_REQUEST, "absentSeconds must be a number of seconds");
        } else {
            SessionSelection selection = selection(request.getParam("match"), absentSeconds);
            sessions.list(selection, order, (int) max, new SessionsResponder(context, health, "selected"));
        }
    }

    /** Deletes all offline sessions that {@link #list} would return for the same parameters. */
    private static void end(RoutingContext context, Sessions sessions, Health health) {
        HttpServerRequest request = context.request();
        String match = request.getParam("match");
        long absentSeconds = number(request.getParam("absentSeconds"), 0);
        if (match == null && request.getParam("absentSeconds") == null) {
            Responses.error(context, BAD_REQUEST, "match or absentSeconds is required; match=* selects all sessions");
        } else if (absentSeconds < 0) {
            Responses.error(context, BAD_REQUEST, "absentSeconds must be a number of seconds");
        } else {
            end(context, selection(match, absentSeconds), sessions, health);
        }
    }

    /** Deletes one session. A {@code *} in the client id is matched literally. */
    private static void endOne(RoutingContext context, Sessions sessions, Health health) {
        String clientId = Objects.requireNonNull(context.pathParam("clientId"), "the path has it");
        end(context, new SessionSelection(clientId, false, 0), sessions, health);
    }

    private static void end(RoutingContext context, SessionSelection selection, Sessions sessions, Health health) {
        if (ParameterCheck.isDryRun(context)) {
            sessions.list(
                    selection,
                    MaintenanceCommand.SortOrder.ABSENT,
                    LISTED,
                    new SessionsResponder(context, health, "selected"));
        } else {
            sessions.end(selection, new SessionsResponder(context, health, "ended"));
        }
    }

    private static SessionSelection selection(@Nullable String match, long absentSeconds) {
        long absentMillis =
                absentSeconds < 0 ? SessionSelection.ALSO_CONNECTED : TimeUnit.SECONDS.toMillis(absentSeconds);
        return new SessionSelection(match == null ? "*" : match, true, absentMillis);
    }

    private static MaintenanceCommand.@Nullable SortOrder order(@Nullable String given) {
        if (given == null) {
            return MaintenanceCommand.SortOrder.ABSENT;
        }
        for (MaintenanceCommand.SortOrder order : MaintenanceCommand.SortOrder.values()) {
            if (order.name().toLowerCase(Locale.ROOT).equals(given)) {
                return order;
            }
        }
        return null;
    }

    /** Parses a non-negative number. Returns {@link Long#MIN_VALUE} for an invalid value. */
    private static long number(@Nullable String given, long otherwise) {
        if (given == null) {
            return otherwise;
        }
        try {
            long number = Long.parseLong(given);
            return number < 0 ? Long.MIN_VALUE : number;
        } catch (NumberFormatException notANumber) {
            return Long.MIN_VALUE;
        }
    }

    /** Writes the HTTP response once the buckets have responded. */
    private static final class SessionsResponder implements SessionsCallback {
        private final RoutingContext context;
        private final Context loop;
        private final Health health;
        private final String counted;

        /** @param counted the name of the JSON field for the number of sessions */
        SessionsResponder(RoutingContext context, Health health, String counted) {
            this.health = health;
            this.context = context;
            this.loop = context.vertx().getOrCreateContext();
            this.counted = counted;
        }

        @Override
        public void found(int selected, List<Result.SessionSummary> first, int partitionsMissing) {
            long nowMillis = ManagementServer.clusterMillis(health);
            answer(
                    OK,
                    new JsonObject()
                            .put(counted, selected)
                            .put("partitionsMissing", partitionsMissing)
                            .put("sessions", SessionJson.of(first, nowMillis, System.currentTimeMillis())));
        }

        @Override
        public void unavailable(String reason) {
            answer(UNAVAILABLE, new JsonObject().put("error", reason));
        }

        private void answer(int status, JsonObject json) {
            loop.runOnContext(ignored -> Responses.json(context, status, json));
        }
    }
}
