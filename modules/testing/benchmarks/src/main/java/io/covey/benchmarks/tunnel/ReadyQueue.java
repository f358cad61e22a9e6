package io.covey.benchmarks.tunnel;

import io.netty.channel.EventLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Stands in for a selector: runs a limited number of events in each iteration of an event loop. Thread-safe. */
final class ReadyQueue {
    private final EventLoop loop;
    private final int perTurn;
    private final Queue<Runnable> ready = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    ReadyQueue(EventLoop loop, int perTurn) {
        this.loop = loop;
        this.perTurn = perTurn;
    }

    void add(Runnable event) {
        ready.add(event);
        schedule();
    }

    private void schedule() {
        if (!ready.isEmpty() && !loop.isShuttingDown() && scheduled.compareAndSet(false, true)) {
            // A plain task would join the current iteration, which steady input could then prolong indefinitely.
            loop.execute(() -> {
                var unused = loop.schedule(this::run, 0, TimeUnit.NANOSECONDS);
            });
        }
    }

    private void run() {
        try {
            for (int i = 0; i < perTurn && !ready.isEmpty(); i++) {
                ready.remove().run();
            }
        } finally {
            scheduled.set(false);
            schedule();
        }
    }
}
