package io.covey.management.integration;

import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.NodeKeys;
import io.covey.management.admin.RunningSettings;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Runs the connection test of a bridge, sink or source, whose settings need not be saved yet. */
final class ConnectionTests {
    private static final int NOT_FOUND = 404;

    /** Shorter than the timeouts of clients and proxies, unlike that of a sink or source. */
    private static final int TIMEOUT_SECONDS = 15;

    private ConnectionTests() {}

    /** Rejects a key that lacks its section, for which the configuration loader would suggest an unrelated key. */
    static void requireFullKeys(String section, TestRequest request) {
        for (String key : request.values().keySet()) {
            if (!key.contains(".")) {
                throw new ApiException("'" + key + "' is not a full configuration key; did you mean " + section + "."
                        + request.name() + "." + key + "?");
            }
        }
    }

    /** Applies the request's values to the running settings, and starts the test on a worker thread, where it may block. */
    static void run(
            RunningSettings settings,
            TestRequest request,
            Reply<TestResult> reply,
            Function<Configuration, CompletionStage<TestResult>> test) {
        Context context = reply.context().vertx().getOrCreateContext();
        context.executeBlocking(() -> start(settings, request, test), false)
                .compose(result -> Future.fromCompletionStage(result, context))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }

    private static CompletionStage<TestResult> start(
            RunningSettings settings, TestRequest request, Function<Configuration, CompletionStage<TestResult>> test) {
        if (settings.effective().get(NodeKeys.DRILL)) {
            throw new ApiException("connection tests are disabled in a restore drill");
        }
        try {
            Map<String, String> values = settings.effective().withoutMaskedValues(request.values());
            return test.apply(values.isEmpty() ? settings.effective() : settings.preview(values));
        } catch (ConfigurationException invalid) {
            throw new ApiException(String.valueOf(invalid.getMessage()));
        }
    }

    /**
     * Waits a limited time for the outcome of a test.
     *
     * @param problem completes with the empty string if the test has passed
     * @param peer what the message of a timeout calls the other side
     */
    static CompletionStage<TestResult> result(
            CompletionStage<String> problem, String node, String peer, String success) {
        return problem.toCompletableFuture()
                .completeOnTimeout(
                        peer + " did not respond within " + TIMEOUT_SECONDS + " s", TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(text -> new TestResult(text.isEmpty(), node, text.isEmpty() ? success : text));
    }

    static ApiException notFound(String kind, TestRequest request) {
        return new ApiException(NOT_FOUND, "this node has no " + kind + " named '" + request.name() + "'");
    }
}
