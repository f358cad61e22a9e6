package io.covey.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The model treats heartbeats that were queued during a pause as Hazelcast's ClusterHeartbeatManager does. */
class GridTimeTest {
    private static final long NOW_MILLIS = 1_000_000;
    private static final long TIMEOUT_MILLIS = 12_000;

    private final GridTime time = new GridTime(() -> NOW_MILLIS, () -> 0);

    @Test
    void ignoresAHeartbeatOlderThanHalfTheTimeout() {
        time.heartbeat(NOW_MILLIS - 6_001, TIMEOUT_MILLIS);

        assertThat(time.millis()).isEqualTo(NOW_MILLIS);
    }

    @Test
    void followsAYoungerHeartbeat() {
        time.heartbeat(NOW_MILLIS - 6_000, TIMEOUT_MILLIS);

        assertThat(time.millis()).isEqualTo(NOW_MILLIS - 6_000);
    }
}
