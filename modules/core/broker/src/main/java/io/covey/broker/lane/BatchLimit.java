package io.covey.broker.lane;

/**
 * The maximum number of commands in a lane's next batch. A lane sends one batch per round trip, so a fixed limit would
 * let the network's latency cap its throughput. The limit doubles under backlog, unless batches take long: a batch
 * occupies its partition's thread, and its results occupy the event loop.
 */
final class BatchLimit {
    static final int GROWTH_MAX = 16;
    /** A batch that takes this long halves the limit. The limit grows only if twice the work would stay below it. */
    static final long SLOW_MICROS = 100_000;

    private final int initial;
    private int commands;

    BatchLimit(int initial) {
        this.initial = initial;
        this.commands = initial;
    }

    int commands() {
        return commands;
    }

    /** Adapts the limit after a batch of {@code sent} commands was confirmed, with {@code waiting} ones queued. */
    void confirmed(int sent, int waiting, long micros) {
        if (micros >= SLOW_MICROS || Math.max(sent, waiting) < commands / 4) {
            commands = Math.max(initial, commands / 2);
        } else if (sent >= commands && waiting > 0 && micros < SLOW_MICROS / 2) {
            commands = Math.min(initial * GROWTH_MAX, commands * 2);
        }
    }
}
