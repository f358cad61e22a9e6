package io.covey.testkit.cluster;

import io.covey.control.SteadyClock;
import java.util.function.LongSupplier;

/**
 * A member's clock in the simulated grid. As in Hazelcast, each member has its own clock, and the oldest member
 * distributes its time with each heartbeat.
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

    /** Returns the cluster time at this member. */
    long millis() {
        return own.millis() + apartMillis;
    }

    /** Synchronizes with the oldest member's time. */
    void synchronize(long millis) {
        apartMillis = millis - own.millis();
    }

    /**
     * Synchronizes with a heartbeat of the oldest member. Like Hazelcast, ignores heartbeats older than half the
     * timeout.
     */
    void heartbeat(long sentMillis, long timeoutMillis) {
        if (millis() - sentMillis <= timeoutMillis / 2) {
            synchronize(sentMillis);
        }
    }

    /** Returns the clock of this member's node. */
    SteadyClock clock() {
        return agreed;
    }
}
