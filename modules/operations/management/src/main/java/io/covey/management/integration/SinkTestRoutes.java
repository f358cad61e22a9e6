package io.covey.management.integration;

import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.SinksApi;
import io.covey.config.SinkKeys;
import io.covey.management.admin.RunningSettings;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.sink.SinkSettings;
import io.covey.targets.SinkExtensions;
import io.vertx.ext.web.Router;
import java.util.function.Supplier;

/** The route that tests a sink, which need not be saved yet. */
public final class SinkTestRoutes implements Routes {
    private final String node;
    private final RunningSettings settings;
    private final Supplier<SinkExtensions> extensions;

    public SinkTestRoutes(String node, RunningSettings settings, Supplier<SinkExtensions> extensions) {
        this.extensions = extensions;
        this.node = node;
        this.settings = settings;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(SinksApi.TEST, this::test);
    }

    private void test(TestRequest request, Reply<TestResult> reply) {
        ConnectionTests.requireFullKeys("sinks", request);
        ConnectionTests.run(settings, request, reply, configuration -> {
            SinkSettings sink = SinkSettings.all(configuration, extensions.get()).stream()
                    .filter(each -> each.name().equals(request.name()))
                    .findFirst()
                    .orElseThrow(() -> ConnectionTests.notFound("sink", request));
            String success = successOf(configuration.get(SinkKeys.TYPE.named(sink.name())));
            return ConnectionTests.result(sink.test(), node, "the target", success);
        });
    }

    private static String successOf(String type) {
        return switch (type) {
            case "sql" -> "connected, and the database accepts the statement";
            case "http" -> "connected; no request was sent, so the path and the credentials are untested";
            case "kafka" -> "connected and read the metadata; the permission to write is untested";
            case "plugin" -> "the plugin has opened and checked the sink; nothing was written";
            default -> "the rule and the templates are valid";
        };
    }
}
