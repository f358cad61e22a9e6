package io.covey.management.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.covey.api.binding.ApiJson;
import io.covey.observability.BrokerMetrics;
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
        return ApiJson.toJson(history.newest()).getMap();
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
