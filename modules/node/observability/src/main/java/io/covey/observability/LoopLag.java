package io.covey.observability;

import io.covey.control.EventLoop;
import java.util.function.DoubleSupplier;

/**
 * Measures event loop lag: how late the loop's timers fire. Every client on the loop is delayed by at least that much.
 */
public final class LoopLag {
    private static final long PERIOD_MICROS = 1_000_000;

    private final EventLoop loop;
    private final Histogram.SingleWriter lags = new Histogram.SingleWriter(Histogram.LATENCY_MICROS);

    private LoopLag(EventLoop loop) {
        this.loop = loop;
    }

    /** Starts measuring an event loop. Thread-safe. */
    public static void watch(EventLoop loop, int index, BrokerMetrics metrics) {
        LoopLag lag = new LoopLag(loop);
        metrics.meters().register(Metric.EVENT_LOOP_LAG_SECONDS, lag.lags, Integer.toString(index));
        loop.submit(lag::next);
    }

    /** Exports the total time for which an event loop has been overloaded. */
    public static void watchOverload(DoubleSupplier seconds, int index, BrokerMetrics metrics) {
        metrics.meters().register(Metric.EVENT_LOOP_OVERLOAD_SECONDS, seconds, Integer.toString(index));
    }

    private void next() {
        long dueMicros = loop.monotonicMicros() + PERIOD_MICROS;
        loop.schedule(PERIOD_MICROS, () -> {
            lags.record(Math.max(0, loop.monotonicMicros() - dueMicros));
            next();
        });
    }
}
