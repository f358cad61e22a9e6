package io.covey.management.validation;

import io.covey.api.ValidationsApi;
import io.covey.api.ValidationsApi.ValidationList;
import io.covey.api.ValidationsApi.ValidationQuery;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rpc.QueryDeadline;
import io.vertx.ext.web.Router;
import java.util.List;

/** The route {@code /api/v1/validations}. */
public final class ValidationRoutes implements Routes {
    private final ValidationReports reports;

    public ValidationRoutes(ValidationReports reports) {
        this.reports = reports;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ValidationsApi.LIST, this::list);
    }

    private void list(ValidationQuery query, Reply<ValidationList> reply) {
        String topic = query.topic();
        if (topic != null && !TopicFilters.isValidFilter(topic)) {
            throw new ApiException("topic must be a Topic Filter such as sensors/+/state, not '" + topic + "'");
        }
        reports.collect(
                new ValidationReports.Selection(
                        query.clientId(), topic == null ? List.of() : List.of(topic), query.limit()),
                new QueryDeadline(),
                reply::send);
    }
}
