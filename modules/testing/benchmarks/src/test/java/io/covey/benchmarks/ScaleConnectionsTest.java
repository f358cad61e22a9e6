package io.covey.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ScaleConnectionsTest {
    /** The bound is the figure of docs/internals/benchmarking.md, with room for a JVM whose pointers are not compressed. */
    @Test
    void aConnectionWithASessionAndASubscriptionTakesAFewKilobytes() throws InterruptedException {
        assertThat(ScaleConnections.measure(20_000, 1).bytes()).isBetween(1_000.0, 4_096.0);
    }
}
