package io.covey.broker.delivery;

import io.covey.connection.delivery.Resequencer;
import io.covey.connection.transport.KeepAlive;
import io.covey.control.EventLoop;

/** A {@link Resequencer} with its own timer, for a stream that a window bounds. Confined to the shard's event loop. */
public abstract class ScheduledResequencer<T> extends Resequencer<T> {
    private static final int AHEAD_MAX = 1 << 16;

    private final EventLoop loop;

    /** The time of the earliest timer. Gaps open and close too often to schedule one for each. */
    private long timerMillis = KeepAlive.NONE;

    protected ScheduledResequencer(EventLoop loop, long nextSequence) {
        super(nextSequence, AHEAD_MAX);
        this.loop = loop;
    }

    /** Returns the time to pass to the other methods. */
    public final long nowMillis() {
        return loop.monotonicMillis();
    }

    @Override
    protected final void wakeAt(long millis) {
        if (millis < timerMillis) {
            timerMillis = millis;
            loop.schedule(Math.max(1, millis - nowMillis()) * 1_000, () -> expired(millis));
        }
    }

    private void expired(long millis) {
        if (millis == timerMillis) {
            timerMillis = KeepAlive.NONE;
            tick(nowMillis());
            wakeAt(deadlineMillis());
        }
    }
}
