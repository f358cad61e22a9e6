package io.covey.broker.subscribe;

import io.covey.broker.publish.PublishPipeline;
import io.covey.control.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a client's publishes to itself until it has been sent the retained messages of an earlier SUBSCRIBE
 * [per-client ordering]. Programs publish a marker to themselves, and take its arrival as the end of the stored state.
 * Confined to the shard's event loop.
 */
final class RetainedBarrier {
    /**
     * How long the client may delay the retained messages in total. It may publish from its message handler, and
     * acknowledge nothing meanwhile. The time that the cluster takes does not count.
     */
    static final int CLIENT_MILLIS_MAX = 5_000;

    private final EventLoop loop;
    private final PublishPipeline pipeline;
    private final ConnectionSubscriptions subscriptions;
    private final Runnable timedOut;
    private @Nullable Runnable step;

    /** Null unless the retained messages wait for the client. */
    private EventLoop.@Nullable Cancellable timer;

    private long leftMicros = 1_000L * CLIENT_MILLIS_MAX;
    private long sinceMicros;
    private boolean released;

    /** @param timedOut must call {@link #release} */
    RetainedBarrier(
            EventLoop loop, PublishPipeline pipeline, ConnectionSubscriptions subscriptions, Runnable timedOut) {
        this.loop = loop;
        this.subscriptions = subscriptions;
        this.pipeline = pipeline;
        this.timedOut = timedOut;
    }

    void searching() {
        if (!released) {
            step = pipeline.holdBackForRetained(subscriptions::mayReceive);
        }
    }

    /** Runs the timeout while the client has to read or acknowledge, and pauses it otherwise. */
    void setWaitsForClient(boolean waits) {
        if (waits && timer == null && !released) {
            sinceMicros = loop.monotonicMicros();
            timer = loop.schedule(Math.max(0, leftMicros), timedOut);
        } else if (!waits && timer != null) {
            timer.cancel();
            timer = null;
            leftMicros -= loop.monotonicMicros() - sinceMicros;
        }
    }

    /** Lets the publishes continue. That is deferred, because the caller may be within a call of the connection. */
    void release() {
        released = true;
        setWaitsForClient(false);
        if (step != null) {
            loop.atEndOfTurn(step);
            step = null;
        }
    }
}
