package io.covey.management.query;

import io.covey.control.ClockHistory;
import io.covey.control.EventLoop;
import io.covey.observability.Health;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts cluster time, in which nodes exchange timestamps, to this machine's clock. */
public final class ClusterTime {
    /** Static, because a process has one clock and at most one management port. */
    private static volatile Supplier<ClockHistory> history = () -> ClockHistory.EMPTY;

    private ClusterTime() {}

    /** Sets the source of the clock offsets that apply to events of the node's earlier runs. */
    public static void useHistory(Supplier<ClockHistory> source) {
        history = source;
    }

    /** Returns the cluster time, or the system time while the node has no event loops. */
    public static long now(Health health) {
        List<EventLoop> loops = health.loops();
        return loops.isEmpty() ? System.currentTimeMillis() : loops.get(0).clusterMillis();
    }

    /** Converts a timestamp, given the current cluster time. */
    public static Instant toInstant(long millis, long nowMillis) {
        return toInstant(millis, nowMillis, System.currentTimeMillis());
    }

    /** Converts a timestamp, given the current cluster time and system time. */
    public static Instant toInstant(long millis, long nowMillis, long wallMillis) {
        return Instant.ofEpochMilli(millis + history.get().offsetAt(millis, wallMillis - nowMillis));
    }

    /** Returns the first cluster time that {@link #toInstant} converts to this instant or a later one. */
    public static long fromInstant(Instant instant, long nowMillis) {
        long wallMillis = System.currentTimeMillis();
        long low = 0;
        long high = nowMillis + wallMillis;
        while (low < high) { // the offset depends on the result
            long middle = (low + high) / 2;
            if (toInstant(middle, nowMillis, wallMillis).isBefore(instant)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Converts a timestamp that is negative if the event has not happened. */
    public static @Nullable Instant toInstantOrNull(long millis, long nowMillis) {
        return millis < 0 ? null : toInstant(millis, nowMillis);
    }
}
