package io.covey.management.clients;

import io.covey.api.DiagnosisApi;
import io.covey.api.DiagnosisApi.RefusalList;
import io.covey.api.DiagnosisApi.RefusalQuery;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.NodeReplies;
import io.vertx.ext.web.Router;
import java.util.Objects;

/** The route that lists recent refused connections and protocol violations from all nodes. */
public final class RefusalRoutes implements Routes {

    private final ClientHistories histories;

    public RefusalRoutes(ClientHistories histories) {
        this.histories = histories;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(DiagnosisApi.REFUSALS, this::list);
    }

    private void list(RefusalQuery query, Reply<RefusalList> reply) {
        RefusalFilter filter = new RefusalFilter(
                Objects.requireNonNullElse(query.clientId(), ""),
                Objects.requireNonNullElse(query.user(), ""),
                Objects.requireNonNullElse(query.address(), ""));
        histories.refusals(
                filter,
                query.limit(),
                (events, answers) -> reply.send(new RefusalList(events, NodeReplies.missing(answers))));
    }
}
