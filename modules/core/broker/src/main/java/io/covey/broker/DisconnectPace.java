package io.covey.broker;

/** The schedule on which each shard of a leaving node closes its connections. */
public final class DisconnectPace {
    /**
     * After the slow start, at least this many disconnects are in progress, so that a few clients are not spread over
     * the whole period. The rate adapts to the other nodes: if they are busy with reconnecting clients, the close
     * reports slow down.
     */
    private static final int WINDOW = 10;

    private final int spreadMillis;
    private final int slowStartMillis;
    private final int windowMax;

    private DisconnectPace(int spreadMillis, int slowStartMillis, int windowMax) {
        this.spreadMillis = Math.max(1, spreadMillis);
        this.slowStartMillis = slowStartMillis;
        this.windowMax = windowMax;
    }

    /**
     * Returns a pace that takes at most the given period, and less if the buckets keep up.
     *
     * @param slowStartMillis the period over which the rate rises to its maximum, where {@code spreadMillis} allows it
     */
    public static DisconnectPace within(int spreadMillis, int slowStartMillis) {
        return new DisconnectPace(spreadMillis, slowStartMillis, WINDOW);
    }

    /** Returns a constant rate that takes the whole period. */
    public static DisconnectPace evenlyOver(int spreadMillis) {
        return new DisconnectPace(spreadMillis, 0, 0);
    }

    /** Returns how many of the connections must be closed by now. */
    int due(int connections, long elapsedMillis) {
        return (int) (connections * Math.min(spreadMillis, elapsedMillis) / spreadMillis);
    }

    /** Returns how many disconnects may be in progress ahead of {@link #due}. */
    int window(int closed, long elapsedMillis) {
        // The first step is a full one, so that a shard with a few clients is done immediately.
        return closed == 0 || elapsedMillis >= slowStartMillis
                ? windowMax
                : (int) (1 + windowMax * elapsedMillis / slowStartMillis);
    }
}
