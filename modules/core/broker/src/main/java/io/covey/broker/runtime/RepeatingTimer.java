package io.covey.broker.runtime;

import io.covey.control.EventLoop;
import java.util.function.BooleanSupplier;

/** Runs a task at a fixed interval for as long as a condition holds. Confined to the shard's event loop. */
public final class RepeatingTimer {
    /** The retry interval for requests without a response. */
    private static final int PAUSE_MICROS = 100_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final BooleanSupplier needed;
    private final Runnable again;
    private boolean scheduled;

    public RepeatingTimer(EventLoop loop, ShardStatus status, BooleanSupplier needed, Runnable again) {
        this.loop = loop;
        this.status = status;
        this.needed = needed;
        this.again = again;
    }

    /** Starts the timer if the condition holds and it is not running. */
    public void schedule() {
        if (!scheduled && needed.getAsBoolean()) {
            scheduled = true;
            loop.schedule(PAUSE_MICROS, () -> {
                scheduled = false;
                if (!status.isOver()) {
                    again.run();
                    schedule();
                }
            });
        }
    }
}
