package io.covey.management.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.observability.BrokerMetrics;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@NullMarked
class MissingSinksTest {
    private final Vertx vertx = Vertx.vertx();
    private final BrokerMetrics metrics = new BrokerMetrics();

    @AfterEach
    void close() {
        vertx.close().await();
        metrics.close();
    }

    @Test
    void aSinkOfAPeerIsReportedFromTheSecondPollUntilThisNodeHasIt() {
        List<String> own = new ArrayList<>(List.of("both"));
        MissingSinks missing =
                new MissingSinks(new ClusterRpc(vertx, "a", (node, request, millis, done) -> {}), () -> own);
        metrics.addSinks(missing::report);
        List<MissingSinks.NodeSinks> peer = List.of(new MissingSinks.NodeSinks("b", List.of("both", "db")));

        missing.compare(peer);
        assertThat(metrics.scrape()).doesNotContain("covey_sink_missing");
        missing.compare(peer);
        assertThat(metrics.scrape())
                .contains("covey_sink_missing{sink=\"db\"} 1.0")
                .doesNotContain("sink=\"both");
        own.add("db");
        missing.compare(peer);
        assertThat(metrics.scrape()).doesNotContain("covey_sink_missing");
    }
}
