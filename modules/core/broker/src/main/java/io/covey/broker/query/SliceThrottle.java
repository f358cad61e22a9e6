package io.covey.broker.query;

import io.covey.control.EventLoop;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Limits how many slices of operators' scans a shard has in flight. Many partitions share one thread, so a slice in each
 * of them would delay every publish and migration by their sum. Confined to the shard's event loop.
 */
final class SliceThrottle {
    static final int IN_FLIGHT_MAX = 2;

    /** After this time a slice no longer counts, so that an unavailable partition does not stop the others. */
    static final int SLICE_MILLIS_MAX = 50;

    private final EventLoop loop;
    private final ArrayDeque<Consumer<Runnable>> waiting = new ArrayDeque<>();
    private int inFlight;

    SliceThrottle(EventLoop loop) {
        this.loop = loop;
    }

    /** Starts a slice in its turn. It gets a callback to run when the response has arrived. */
    void submit(Consumer<Runnable> slice) {
        waiting.add(slice);
        startWaiting();
    }

    private void startWaiting() {
        while (inFlight < IN_FLIGHT_MAX && !waiting.isEmpty()) {
            inFlight++;
            Permit permit = new Permit();
            EventLoop.Cancellable timeout = loop.schedule(1_000L * SLICE_MILLIS_MAX, permit::release);
            waiting.remove().accept(() -> {
                timeout.cancel();
                permit.release();
            });
        }
    }

    private final class Permit {
        private boolean released;

        void release() {
            if (!released) {
                released = true;
                inFlight--;
                startWaiting();
            }
        }
    }
}
