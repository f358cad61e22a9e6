package io.covey.management.integration;

import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.SourcesApi;
import io.covey.config.SourceKeys;
import io.covey.management.admin.RunningSettings;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.rules.expression.FunctionTable;
import io.covey.source.SourceSettings;
import io.vertx.ext.web.Router;
import java.util.function.Supplier;

/** The route that tests a source, which need not be saved yet. */
public final class SourceTestRoutes implements Routes {

    private static final String SUCCESS =
            "connected, and read the offsets of the topics and the group; the permission to read records is untested";

    private final String node;
    private final RunningSettings settings;
    private final Supplier<FunctionTable> functions;

    public SourceTestRoutes(String node, RunningSettings settings, Supplier<FunctionTable> functions) {
        this.node = node;
        this.settings = settings;
        this.functions = functions;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(SourcesApi.TEST, this::test);
    }

    private void test(TestRequest request, Reply<TestResult> reply) {
        ConnectionTests.requireFullKeys(SourceKeys.SECTION, request);
        ConnectionTests.run(settings, request, reply, configuration -> {
            SourceSettings source = SourceSettings.all(configuration, functions.get()).stream()
                    .filter(each -> each.name().equals(request.name()))
                    .findFirst()
                    .orElseThrow(() -> ConnectionTests.notFound("source", request));
            return ConnectionTests.result(source.test(), node, "Kafka", SUCCESS);
        });
    }
}
