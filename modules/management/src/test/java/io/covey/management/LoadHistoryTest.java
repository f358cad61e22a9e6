package io.covey.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.covey.observability.BrokerMetrics;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {
    private static final String ACKNOWLEDGE = "acknowledgeMillisP99";

    private final BrokerMetrics metrics = new BrokerMetrics();
    private final LoadHistory history = new LoadHistory(metrics);

    @AfterEach
    void close() {
        metrics.close();
    }

    private Map<String, Object> newest() {
        JsonObject node = new JsonObject();
        history.putNewest(node);
        return node.getMap();
    }

    @Test
    void aNodeThatHasJustStartedLeavesOutWhatItHasNotMeasured() {
        assertThat(newest()).containsOnly(entry(ACKNOWLEDGE, null));
    }

    @Test
    void anIdleNodeHasRatesOfZeroAndNoTimeToAcknowledge() {
        history.sample();

        assertThat(newest())
                .containsEntry("receivedPerSecond", 0L)
                .containsEntry("sentPerSecond", 0L)
                .containsEntry("droppedPerSecond", 0L)
                .containsEntry(ACKNOWLEDGE, null);
    }
}
