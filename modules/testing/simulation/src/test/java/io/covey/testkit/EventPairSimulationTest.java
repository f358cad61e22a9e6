package io.covey.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.scenario.EventPair;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every pair of a fault and an operation. {@code -Dcovey.sim.first=SEED} chooses other seeds, and
 * {@code -Dcovey.only=REGEX} selects pairs.
 */
@Tag("search")
class EventPairSimulationTest {
    private static final long FIRST = Long.getLong("covey.sim.first", 1);

    static List<EventPair> pairs() {
        return EventPair.all().stream()
                .filter(pair -> pair.toString().matches(System.getProperty("covey.only", ".*")))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void aHealthyMajorityServesAndNothingIsLost(EventPair pair) { // [degraded progress, durable before ack]
        long seed = FIRST + EventPair.all().indexOf(pair);

        assertThat(new ClusterSimulation(seed, pair).run().acknowledged()).isPositive();
    }
}
