package io.covey.management.rebalance;

import java.util.List;

/** Decides when {@code cluster.rebalance: auto} starts a rebalance. Pure, and not thread-safe. */
final class AutoTrigger {
    private static final long STABLE_MILLIS = 30_000;
    private static final long POLL_MILLIS = 5_000;
    private static final long COOLDOWN_MILLIS = 600_000;

    // Wider than the goal of a rebalance, so that normal fluctuation disconnects nobody.
    private static final int UNEVEN_PERCENT = 20;
    private static final int UNEVEN_DIFFERENCE = 20;

    /** A larger change of the total between two polls is a reconnect storm. */
    private static final double STEADY_FRACTION = 0.05;

    private List<Long> members = List.of();
    private long nextPollMillis;
    private int previousTotal;

    /** Returns whether to poll the nodes now. A change of the members ends a cooldown or suspension. */
    boolean isDue(List<Long> membersNow, long nowMillis) {
        if (!members.equals(membersNow)) {
            members = membersNow;
            nextPollMillis = nowMillis + STABLE_MILLIS - POLL_MILLIS;
            previousTotal = 0;
        }
        if (nowMillis < nextPollMillis) {
            return false;
        }
        nextPollMillis = nowMillis + POLL_MILLIS;
        return true;
    }

    /** Restarts the period of stability, because a node is down or cannot take part. */
    void postpone(long nowMillis) {
        pauseUntil(nowMillis + STABLE_MILLIS - POLL_MILLIS);
    }

    /** Records a poll of a stable cluster, and returns whether to start. */
    boolean shouldStart(Distribution now) {
        boolean steady = Math.abs(now.total() - previousTotal) <= previousTotal * STEADY_FRACTION;
        previousTotal = now.total();
        return steady && !now.isWithin(UNEVEN_PERCENT, UNEVEN_DIFFERENCE);
    }

    /** Records the result of a rebalance. One that a retry would not change suspends the trigger. */
    void finished(RebalanceState result, long nowMillis) {
        switch (result) {
            case RUNNING, INTERRUPTED -> postpone(nowMillis);
            case BALANCED -> pauseUntil(nowMillis + COOLDOWN_MILLIS);
            case CANCELLED, CLIENTS_RETURN, CLIENTS_OFFLINE -> pauseUntil(Long.MAX_VALUE);
        }
    }

    private void pauseUntil(long millis) {
        nextPollMillis = Math.max(nextPollMillis, millis);
        previousTotal = 0;
    }
}
