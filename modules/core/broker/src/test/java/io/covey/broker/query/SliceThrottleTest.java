package io.covey.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SliceThrottleTest {
    private final TestCluster cluster = new TestCluster();
    private final SliceThrottle throttle =
            new SliceThrottle(cluster.start(1, 1).node.operatorLoop());
    private final List<Runnable> started = new ArrayList<>();

    @Test
    void aSliceStartsWhenAnotherHasRespondedOrIsLate() {
        for (int i = 0; i < 10; i++) {
            throttle.submit(started::add);
        }
        assertThat(started).hasSize(SliceThrottle.IN_FLIGHT_MAX);

        started.get(0).run();
        assertThat(started).hasSize(SliceThrottle.IN_FLIGHT_MAX + 1);

        cluster.time.pass(SliceThrottle.SLICE_MILLIS_MAX + 1);
        started.get(1).run();
        assertThat(started).hasSize(2 * SliceThrottle.IN_FLIGHT_MAX + 1);
    }
}
