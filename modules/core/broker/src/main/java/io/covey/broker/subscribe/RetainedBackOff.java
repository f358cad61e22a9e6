package io.covey.broker.subscribe;

import io.covey.control.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * Paces the retained messages of one search after the session's bucket has rejected a chunk for lack of memory. Retries
 * start with one message, so that they are cheap, and fit as soon as the client has acknowledged another. Confined to the
 * shard's event loop.
 */
final class RetainedBackOff {
    private static final long DELAY_MICROS_MIN = 20_000;
    private static final long DELAY_MICROS_MAX = 5_000_000;

    private final EventLoop loop;
    private EventLoop.@Nullable Cancellable timer;
    private long delayMicros = DELAY_MICROS_MIN;
    private int messagesMax = Integer.MAX_VALUE;

    RetainedBackOff(EventLoop loop) {
        this.loop = loop;
    }

    /** Returns how many messages the next chunk may have. */
    int messagesMax() {
        return messagesMax;
    }

    boolean isWaiting() {
        return timer != null;
    }

    void accepted() {
        delayMicros = DELAY_MICROS_MIN;
        messagesMax = (int) Math.min(Integer.MAX_VALUE, 2L * messagesMax);
    }

    void rejected(Runnable retry) {
        messagesMax = 1;
        timer = loop.schedule(delayMicros, () -> {
            timer = null;
            retry.run();
        });
        delayMicros = Math.min(DELAY_MICROS_MAX, 2 * delayMicros);
    }

    void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
