package io.covey.management.integration;

import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.SinksApi;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.SinkKeys;
import io.covey.management.admin.RunningSettings;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.sink.SinkSettings;
import io.covey.targets.SinkExtensions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The route that tests a sink, which need not be saved yet. */
public final class SinkTestRoutes implements Routes {
    private static final int NOT_FOUND = 404;

    /** Shorter than the timeouts of clients and proxies, unlike that of a sink. */
    private static final int TIMEOUT_SECONDS = 15;

    private final String node;
    private final RunningSettings settings;
    private final SinkExtensions extensions;

    public SinkTestRoutes(String node, RunningSettings settings, SinkExtensions extensions) {
        this.extensions = extensions;
        this.node = node;
        this.settings = settings;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(SinksApi.TEST, this::test);
    }

    private void test(TestRequest request, Reply<TestResult> reply) {
        requireFullKeys("sinks", request);
        Context context = reply.context().vertx().getOrCreateContext();
        context.executeBlocking(() -> start(request), false)
                .compose(result -> Future.fromCompletionStage(result, context))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }

    private CompletableFuture<TestResult> start(TestRequest request) {
        try {
            Configuration configuration =
                    request.values().isEmpty() ? settings.effective() : settings.preview(request.values());
            SinkSettings sink = SinkSettings.all(configuration, extensions).stream()
                    .filter(each -> each.name().equals(request.name()))
                    .findFirst()
                    .orElseThrow(
                            () -> new ApiException(NOT_FOUND, "this node has no sink named '" + request.name() + "'"));
            String success = successOf(configuration.get(SinkKeys.TYPE.named(sink.name())));
            return sink.test()
                    .toCompletableFuture()
                    .completeOnTimeout(
                            "the target did not respond within " + TIMEOUT_SECONDS + " s",
                            TIMEOUT_SECONDS,
                            TimeUnit.SECONDS)
                    .thenApply(
                            problem -> new TestResult(problem.isEmpty(), node, problem.isEmpty() ? success : problem));
        } catch (ConfigurationException invalid) {
            throw new ApiException(String.valueOf(invalid.getMessage()));
        }
    }

    /** Rejects a key that lacks its section, for which the configuration loader would suggest an unrelated key. */
    static void requireFullKeys(String section, TestRequest request) {
        for (String key : request.values().keySet()) {
            if (!key.contains(".")) {
                throw new ApiException("'" + key + "' is not a full configuration key; did you mean " + section + "."
                        + request.name() + "." + key + "?");
            }
        }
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
