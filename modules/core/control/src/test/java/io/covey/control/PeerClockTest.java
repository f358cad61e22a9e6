package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.control.ControlMessage.LeaseGrant;
import org.junit.jupiter.api.Test;

class PeerClockTest {
    private static final long TIME = 1_700_000_000_000L;

    private final PeerClock peers = new PeerClock();

    @Test
    void ignoresNodesThatDoNotServe() {
        peers.record(new LeaseGrant(2, 1, 1, LeaseGrant.NOT_SERVING), 100);

        assertThat(peers.at(100)).isEmpty();
    }

    @Test
    void aDelayedGrantDoesNotLowerTheEstimate() {
        peers.record(new LeaseGrant(2, 1, 1, TIME), 100);
        peers.record(new LeaseGrant(3, 1, 1, TIME), 900);

        assertThat(peers.at(1_100)).hasValue(TIME + 1_000);
    }

    /** Hazelcast's time falls back if a member that resumed with a stale heartbeat becomes the oldest. */
    @Test
    void aStartingNodeAdoptsThePeersTimeWhenTheGridsTimeHasFallenBehind() {
        SteadyClock starting = new SteadyClock(() -> TIME - 6_000, () -> 0);
        peers.record(new LeaseGrant(2, 1, 1, TIME), 0);

        peers.at(0).ifPresent(starting::holdAtLeast);

        assertThat(starting.millis()).isEqualTo(TIME);
    }

    @Test
    void aClockIsNeitherSetBackNorSteppedOnceHeld() {
        SteadyClock clock = new SteadyClock(() -> TIME, () -> 0);

        clock.holdAtLeast(TIME - 5);
        clock.holdAtLeast(TIME + 5_000);

        assertThat(clock.millis()).isEqualTo(TIME);
    }
}
