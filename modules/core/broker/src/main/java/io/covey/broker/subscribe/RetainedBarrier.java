package io.covey.broker.subscribe;

import io.covey.broker.publish.PublishPipeline;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back a client's publishes to itself until it has been sent the retained messages of an earlier SUBSCRIBE
 * [per-client ordering]. Programs publish a marker to themselves, and take its arrival as the end of the stored state.
 * Confined to the shard's event loop.
 */
final class RetainedBarrier {
    /** The timeout while nothing has been found. It is short, because the reads may be waiting for a failover. */
    static final int SEARCH_MILLIS_MAX = 1_000;

    /** The timeout for sending. A client may publish from its message handler, and acknowledge nothing meanwhile. */
    static final int SEND_MILLIS_MAX = 5_000;

    private final PublishPipeline pipeline;
    private final ConnectionSubscriptions subscriptions;
    private final List<Runnable> steps = new ArrayList<>(2);

    RetainedBarrier(PublishPipeline pipeline, ConnectionSubscriptions subscriptions) {
        this.subscriptions = subscriptions;
        this.pipeline = pipeline;
    }

    void searching() {
        steps.add(pipeline.holdBackForRetained(SEARCH_MILLIS_MAX, subscriptions::mayReceive));
    }

    /** Returns whether retained messages are being sent. */
    boolean hasFound() {
        return steps.size() > 1;
    }

    /** Extends the timeout, once. */
    void found() {
        if (steps.size() == 1) {
            steps.add(pipeline.holdBackForRetained(SEND_MILLIS_MAX, subscriptions::mayReceive));
        }
    }

    /** Lets the publishes continue. That is deferred, because the caller may be within a call of the connection. */
    void release(EventLoop loop) {
        steps.forEach(loop::atEndOfTurn);
        steps.clear();
    }
}
