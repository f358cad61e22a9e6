package io.covey.testkit;

import io.covey.control.SteadyClock;
import java.util.function.LongSupplier;

/**
 * A member's time in the simulated grid. As in Hazelcast, each member has a clock of its own, and the oldest member tells the others its time with each heartbeat.
 */
final class GridTime {
    private final SteadyClock own;
    private final SteadyClock agreed;
    private long apartMillis;

    /**
     * @param wallMillis the machine's wall clock
     * @param nanos the monotonic clock
     */
    GridTime(LongSupplier wallMillis, LongSupplier nanos) {
        own = new SteadyClock(wallMillis, nanos);
        own.hold();
        agreed = new SteadyClock(this::millis, nanos);
    }

    /** The cluster's time at this member. The oldest member tells it the others. */
    long millis() {
        return own.millis() + apartMillis;
    }

    /** The oldest member tells its time. */
    void told(long millis) {
        apartMillis = millis - own.millis();
    }

    /** Takes the time from a heartbeat of the oldest member. Like Hazelcast, ignores one older than half the heartbeat timeout. */
    void heartbeat(long sentMillis, long timeoutMillis) {
        if (millis() - sentMillis <= timeoutMillis / 2) {
            told(sentMillis);
        }
    }

    /** The clock of the node in this member. */
    SteadyClock clock() {
        return agreed;
    }
}
