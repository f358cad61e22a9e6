package io.covey.server.backend;

import io.covey.broker.DisconnectPace;

/**
 * How a leaving node divides its time between its clients and its partitions.
 *
 * @param spreadMillis the period over which the clients are disconnected
 * @param slowStartMillis the period over which the rate rises, unless it is even
 * @param isEven whether the disconnects take the whole period, instead of running ahead while the buckets keep up
 * @param timeoutMillis when the partitions migrate even if the disconnects still make progress
 * @param extraMillis the time that the number of clients adds to each renewal of the deadline
 */
record DisconnectPlan(int spreadMillis, int slowStartMillis, boolean isEven, long timeoutMillis, long extraMillis) {
    /** The longest spread for a few clients. Docker kills a process after 10 s by default. */
    private static final long SHORT_MILLIS = 5_000;

    /** The longest spread if there is no other node to protect from a reconnect storm. */
    private static final long ALONE_MILLIS = 2_000;

    /**
     * The period over which the rate of disconnects rises. In a rolling restart, the clients reconnect to a node that
     * has just started, which accepts connections slowly until the JIT compiler has compiled that code.
     */
    private static final int SLOW_START_MILLIS = 5_000;

    /** The time after the spread in which the buckets record the last disconnects. */
    private static final long REPORT_MILLIS = 6_000;

    /** More clients make partitions larger, and the other nodes busier with reconnects. */
    private static final int CLIENTS_PER_MILLI = 10;

    /** A node that has not disconnected a client or recorded a disconnect for this long is stuck. */
    static final long STALL_MILLIS = SHORT_MILLIS + REPORT_MILLIS;

    /**
     * Plans the disconnects. They may take a quarter of the time that is left, and half of the spare time.
     *
     * @param rate the disconnects per second, which are exceeded only if the time is too short
     * @param alone whether no other node remains for the clients
     */
    static DisconnectPlan of(int clients, int rate, boolean alone, LeaveDeadline deadline) {
        long left = deadline.millisLeft();
        long spare = deadline.spareMillis();
        long wanted = clients * 1_000L / rate;
        long extra = clients / CLIENTS_PER_MILLI;
        long shortSpread = Math.min(alone ? ALONE_MILLIS : SHORT_MILLIS, left / 4);
        if (wanted <= SHORT_MILLIS) {
            return new DisconnectPlan(
                    (int) shortSpread, alone ? 0 : SLOW_START_MILLIS, false, shortSpread + REPORT_MILLIS, extra);
        }
        long allowed = left / 4 + spare / 2;
        long spread = alone ? shortSpread : Math.min(wanted, allowed);
        return new DisconnectPlan((int) spread, 0, !alone, allowed + spare / 4 + REPORT_MILLIS, extra);
    }

    DisconnectPace pace() {
        return isEven ? DisconnectPace.evenlyOver(spreadMillis) : DisconnectPace.within(spreadMillis, slowStartMillis);
    }
}
