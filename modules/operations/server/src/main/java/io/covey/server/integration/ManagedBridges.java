package io.covey.server.integration;

import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.config.Configuration;
import io.covey.management.http.ApiException;
import io.covey.management.integration.BridgeRoutes;
import io.covey.management.integration.BridgeStatus;
import io.covey.management.query.RunningBroker;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives the management port, which opens first, access to the bridges once they exist. Thread-safe. */
public record ManagedBridges(String nodeName, Supplier<@Nullable NodeBridges> opened) implements BridgeRoutes.Source {
    @Override
    public List<BridgeStatus> list() {
        NodeBridges bridges = opened.get();
        return bridges == null ? List.of() : bridges.list();
    }

    @Override
    public CompletionStage<TestResult> test(Configuration configuration, String name) {
        NodeBridges bridges = opened.get();
        if (bridges == null || !bridges.isServing()) {
            throw new ApiException(RunningBroker.UNAVAILABLE, "this node is not serving; retry when it is ready");
        }
        return bridges.test(configuration, name)
                .thenApply(outcome -> new TestResult(outcome.ok(), nodeName, outcome.message()));
    }
}
