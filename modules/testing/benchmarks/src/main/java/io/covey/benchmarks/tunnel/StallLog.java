package io.covey.benchmarks.tunnel;

import io.netty.channel.EventLoop;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what an event loop was doing when a task had to wait for it, to find work that needs slices. */
final class StallLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.benchmarks.StallLog");
    private static final int PROBE_MILLIS = 100;
    private static final int STALL_MILLIS = 500;
    private static final int FRAMES = 24;

    private StallLog() {}

    /** Starts probing an event loop. Call it on that loop. */
    static void watch(EventLoop loop) {
        Thread thread = Thread.currentThread();
        Tunnel.daemon("stall-log", () -> {
            try {
                while (!loop.isShuttingDown()) {
                    probe(loop, thread);
                    Thread.sleep(PROBE_MILLIS);
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static void probe(EventLoop loop, Thread thread) throws InterruptedException {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long begun = System.nanoTime();
        long cpuBefore = threads.getThreadCpuTime(thread.threadId());
        Semaphore ran = new Semaphore(0);
        loop.execute(ran::release);
        if (!ran.tryAcquire(STALL_MILLIS, TimeUnit.MILLISECONDS)) {
            List<StackTraceElement> stack =
                    Arrays.stream(thread.getStackTrace()).limit(FRAMES).toList();
            ran.acquire();
            LOG.warn(
                    "event loop stalled; millis={} cpuMillis={} at={}",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun),
                    TimeUnit.NANOSECONDS.toMillis(threads.getThreadCpuTime(thread.threadId()) - cpuBefore),
                    stack);
        }
    }
}
