package io.covey.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.internal.cluster.impl.ClusterClockImpl;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HeartbeatTimeTest {
    private static final long START = 1_700_000_000_000L;
    private static final UUID OLDEST = new UUID(0, 1);

    private long now = START;
    private final HeartbeatTime time = new HeartbeatTime(() -> TimeUnit.MILLISECONDS.toNanos(now - START - 500));

    @BeforeEach
    void takeFirstSample() {
        assertThat(time.correct(OLDEST, now)).isEqualTo(now);
    }

    @Test
    void ignoresADelayedHeartbeatAfterAPause() {
        now += 30_000;

        for (int read = 0; read < 1_000; read++, now++) {
            assertThat(time.correct(OLDEST, now - 5_000)).isEqualTo(now);
        }
    }

    @Test
    void aNodeThatRejoinsAfterADelayedHeartbeatDoesNotLag() {
        try (TestCluster cluster = TestCluster.of(2, 1)) {
            TestMember member = cluster.youngest();
            member.node.clock().hold();
            long before = member.node.clock().millis();
            member.begin();
            ClusterClockImpl hazelcastClock = (ClusterClockImpl)
                    Replicas.engine(member).getClusterService().getClusterClock();

            hazelcastClock.setMasterTime(before - 4_000);
            member.node.clock().hold();

            // The margin allows for the latency of ordinary heartbeats.
            assertThat(member.node.clock().millis()).isGreaterThan(before - 1_000);
        }
    }

    @Test
    void followsAStepBackThatPersists() {
        for (int sample = 1; sample < HeartbeatTime.SAMPLES; sample++) {
            now += HeartbeatTime.SAMPLE_INTERVAL_MILLIS;
            assertThat(time.correct(OLDEST, now - 5_000)).isEqualTo(now);
        }
        now += HeartbeatTime.SAMPLE_INTERVAL_MILLIS;

        assertThat(time.correct(OLDEST, now - 5_000)).isEqualTo(now - 5_000);
    }

    @Test
    void followsANewOldestMemberAtOnce() {
        assertThat(time.correct(new UUID(0, 2), now - 5_000)).isEqualTo(now - 5_000);
    }

    @Test
    void followsAStepForwardAtOnce() {
        assertThat(time.correct(OLDEST, now + 5_000)).isEqualTo(now + 5_000);
    }

    @Test
    void followsAStepBackBeyondAnyDelayAtOnce() {
        long limit = now - HeartbeatTime.DELAY_MILLIS_MAX;

        assertThat(time.correct(OLDEST, limit)).isEqualTo(now);
        assertThat(time.correct(OLDEST, limit - 1)).isEqualTo(limit - 1);
    }
}
