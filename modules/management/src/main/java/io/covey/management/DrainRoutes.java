package io.covey.management;

import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;

/** The routes that start a drain and report its progress. {@link AccessGuard} authorizes the requests. */
final class DrainRoutes {
    static final String PATH = "/api/v1/node/drain";

    private static final int DEADLINE_SECONDS = 60;
    private static final int DEADLINE_SECONDS_MIN = 5;
    private static final int DEADLINE_SECONDS_MAX = 86_400;
    private static final int OK = 200;
    private static final int ACCEPTED = 202;
    private static final int BAD_REQUEST = 400;

    private DrainRoutes() {}

    static void show(RoutingContext context, Drain drain) {
        Responses.json(context, OK, json(drain.drainProgress()));
    }

    static void begin(RoutingContext context, Drain drain) {
        int seconds = deadline(context.request().getParam("deadline"));
        if (seconds < DEADLINE_SECONDS_MIN || seconds > DEADLINE_SECONDS_MAX) {
            Responses.error(
                    context,
                    BAD_REQUEST,
                    "deadline must be a number of seconds from " + DEADLINE_SECONDS_MIN + " to "
                            + DEADLINE_SECONDS_MAX);
            return;
        }
        Responses.json(context, ACCEPTED, json(drain.drain(seconds)));
    }

    private static int deadline(@Nullable String parameter) {
        if (parameter == null) {
            return DEADLINE_SECONDS;
        }
        try {
            return Integer.parseInt(parameter);
        } catch (NumberFormatException notANumber) {
            return -1;
        }
    }

    private static JsonObject json(Drain.Progress progress) {
        return new JsonObject()
                .put("state", progress.state())
                .put("detail", progress.detail())
                .put("connections", progress.connections())
                .put("partitions", progress.partitions())
                .put("secondsLeft", progress.secondsLeft());
    }
}
