package io.covey.server.health;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Measures how long a task waits for a thread, and whether the thread works meanwhile. Confined to the monitor's thread. */
final class ThreadProbe {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long PENDING = -1;

    private final Executor thread;
    private long postedNanos;
    private long sampledNanos = System.nanoTime();
    private long cpuNanos;
    private volatile long waitedNanos;
    private volatile long threadId;

    /**
     * One measurement.
     *
     * @param cpuShare the fraction of the time since the previous one in which the thread ran
     */
    record Sample(long waitMillis, double cpuShare) {}

    ThreadProbe(Executor thread) {
        this.thread = thread;
    }

    /** Evaluates the previous task, and posts the next unless that one still waits. */
    Sample sample() {
        long now = System.nanoTime();
        long waited = waitedNanos;
        // The CPU time of a thread that has died is -1, so it counts as blocked.
        long cpu = threadId == 0 ? 0 : THREADS.getThreadCpuTime(threadId);
        Sample sample = new Sample(
                TimeUnit.NANOSECONDS.toMillis(waited == PENDING ? now - postedNanos : waited),
                threadId == 0 ? 1 : (double) (cpu - cpuNanos) / Math.max(1, now - sampledNanos));
        sampledNanos = now;
        cpuNanos = cpu;
        if (waited != PENDING) {
            postedNanos = now;
            waitedNanos = PENDING;
            thread.execute(() -> {
                threadId = Thread.currentThread().threadId();
                waitedNanos = System.nanoTime() - now;
            });
        }
        return sample;
    }
}
