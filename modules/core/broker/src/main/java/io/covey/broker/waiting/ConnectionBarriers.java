package io.covey.broker.waiting;

import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.TimerWheel;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a client's earlier packets and connections that its later packets wait for [per-client ordering]. Exists
 * only while there are any. Confined to the shard's event loop.
 */
public final class ConnectionBarriers {
    private final SessionHandle session;
    private final ShardClock clock;
    private final TimerWheel wheel;
    private final PendingWills wills;
    private final Runnable lifted;

    /** The steps that all publishes wait for, or null if there are none. */
    private @Nullable OrderingBarrier steps;

    /** Null unless retained messages are being sent for a SUBSCRIBE. */
    private @Nullable RetainedOrder retained;

    /** Whether a step also holds back all SUBSCRIBEs and UNSUBSCRIBEs. */
    private boolean holdsRequests;

    private boolean awaitsWills;

    /** @param lifted runs when queued packets may be able to continue */
    public ConnectionBarriers(
            SessionHandle session, ShardClock clock, TimerWheel wheel, PendingWills wills, Runnable lifted) {
        this.session = session;
        this.clock = clock;
        this.wheel = wheel;
        this.wills = wills;
        this.lifted = lifted;
    }

    /** Adds a step that all publishes wait for, and returns the callback that completes it. */
    public Runnable holdPublishes(PublishWait reason, int millisMax) {
        if (steps == null) {
            steps = new OrderingBarrier(clock, wheel, () -> {
                steps = null;
                lifted.run();
            });
        }
        return steps.begin(reason, millisMax);
    }

    /** Like {@link #holdPublishes}, but only for subscribed topics, and also for requests with the same filter. */
    public Runnable holdForRetained(Predicate<String> subscribed) {
        if (retained == null) {
            OrderingBarrier barrier = new OrderingBarrier(clock, wheel, () -> {
                retained = null;
                lifted.run();
            });
            retained = new RetainedOrder(barrier, subscribed);
        }
        return retained.barrier.begin(PublishWait.RETAINED_READ, OrderingBarrier.NO_TIMEOUT);
    }

    /** Like {@link #holdPublishes}, but also for SUBSCRIBEs and UNSUBSCRIBEs. */
    public Runnable holdAll() {
        Runnable step = holdPublishes(PublishWait.RETAINED_READ, OrderingBarrier.NO_TIMEOUT);
        holdsRequests = true;
        return () -> {
            holdsRequests = false;
            step.run();
        };
    }

    /** Holds back publishes until the client's pending wills are published. */
    public void holdForWills() {
        Runnable step = holdPublishes(PublishWait.WILL, OrderingBarrier.NO_TIMEOUT);
        awaitsWills = true;
        wills.precede(session.clientId(), () -> {
            awaitsWills = false;
            step.run();
        });
    }

    /** Returns whether publishes are held back for a will that waits for memory. */
    public boolean awaitsRetriedWill() {
        return awaitsWills && wills.isRetrying(session.clientId());
    }

    /** Returns what the first queued publish waits for, or null. */
    public @Nullable PublishWait waitOfPublish(Object packet, String topic) {
        if (steps != null) {
            return steps.await();
        }
        return retained != null && retained.blocksPublish(packet, topic) ? PublishWait.RETAINED_READ : null;
    }

    /**
     * Returns what the first queued SUBSCRIBE or UNSUBSCRIBE waits for, or null.
     *
     * @param followsRetained whether an incomplete SUBSCRIBE has one of its filters
     */
    public @Nullable PublishWait waitOfRequest(Object packet, BooleanSupplier followsRetained) {
        if (steps != null && followsRetained.getAsBoolean()) {
            return steps.await();
        }
        return holdsRequests || (retained != null && retained.blocks(packet, followsRetained))
                ? PublishWait.RETAINED_READ
                : null;
    }

    /** Returns whether no step is left. */
    public boolean isEmpty() {
        return steps == null && retained == null && !holdsRequests;
    }
}
