package io.covey.broker.delivery;

import io.covey.control.EventLoop;
import org.jspecify.annotations.NullMarked;

/** A token bucket of time, which drains during a pause and refills between pauses. Confined to one event loop. */
@NullMarked
final class PauseBudget {
    /** One millisecond is regained in this many. */
    private static final int REFILL_DIVISOR = 30;

    private final EventLoop loop;
    private final int millisMax;

    /** The budget at {@link #changedMillis}. */
    private long millis;

    private long changedMillis;
    private boolean running;

    PauseBudget(EventLoop loop, int millisMax) {
        this.loop = loop;
        this.millisMax = millisMax;
        this.millis = millisMax;
        this.changedMillis = loop.monotonicMillis();
    }

    long leftMillis() {
        long passed = loop.monotonicMillis() - changedMillis;
        return running ? Math.max(0, millis - passed) : Math.min(millisMax, millis + passed / REFILL_DIVISOR);
    }

    boolean isRunning() {
        return running;
    }

    /** Starts or ends a pause. */
    void setRunning(boolean now) {
        if (now != running) {
            millis = leftMillis();
            changedMillis = loop.monotonicMillis();
            running = now;
        }
    }

    /** Uses up the rest of a running budget. */
    void exhaust() {
        millis = 0;
    }
}
