package io.covey.management;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;

/** The route that lists recent refused connections and protocol violations from all nodes. */
public final class RefusalRoutes implements Routes {
    private static final int LISTED = 100;
    private static final int LISTED_MAX = 1_000;

    private final ClientHistories histories;

    public RefusalRoutes(ClientHistories histories) {
        this.histories = histories;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/refusals").handler(this::list);
    }

    private void list(RoutingContext context) {
        Parameters given = Parameters.of(context);
        RefusalFilter filter = new RefusalFilter(text(given, "clientId"), text(given, "user"), text(given, "address"));
        int max = (int) given.number("limit", LISTED, 1, LISTED_MAX);
        histories.refusals(
                filter,
                max,
                (events, answers) -> Responses.json(
                        context,
                        new JsonObject()
                                .put("refusals", new JsonArray(events))
                                .put("missing", Responses.missing(answers, 0))));
    }

    private static String text(Parameters given, String name) {
        return Objects.requireNonNullElse(given.text(name), "");
    }
}
