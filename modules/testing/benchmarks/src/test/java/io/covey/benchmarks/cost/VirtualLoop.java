package io.covey.benchmarks.cost;

import io.covey.control.EventLoop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;

/** An event loop that runs on its caller's thread, in virtual time. */
class VirtualLoop implements EventLoop {
    private static final long START_MILLIS = 1_800_000_000_000L;

    private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> endOfTurn = new ArrayDeque<>();
    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueMicros).thenComparingLong(Timer::sequence));
    private final SplittableRandom random = new SplittableRandom(1);
    private volatile long nowMicros = 1_000_000;
    private long scheduled;

    private record Timer(long dueMicros, long sequence, Runnable task) {}

    /** Runs the tasks and timers of the next milliseconds. */
    void advance(int millis) {
        long endMicros = nowMicros + millis * 1_000L;
        runUntilIdle();
        while (!timers.isEmpty() && timers.element().dueMicros() <= endMicros) {
            Timer timer = timers.remove();
            nowMicros = timer.dueMicros();
            submit(timer.task());
            runUntilIdle();
        }
        nowMicros = endMicros;
    }

    private void runUntilIdle() {
        while (!submitted.isEmpty()) {
            for (int tasks = submitted.size(); tasks > 0; tasks--) {
                submitted.remove().run();
            }
            while (!endOfTurn.isEmpty()) {
                endOfTurn.remove().run();
            }
        }
    }

    @Override
    public void submit(Runnable task) {
        submitted.add(task);
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        endOfTurn.add(task);
    }

    @Override
    public Cancellable schedule(long delayMicros, Runnable task) {
        Timer timer = new Timer(nowMicros + delayMicros, scheduled++, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public long monotonicMillis() {
        return nowMicros / 1_000;
    }

    @Override
    public boolean isBusy() {
        return false;
    }

    @Override
    public long clusterMillis() {
        return START_MILLIS + monotonicMillis();
    }

    @Override
    public long uniqueLong() {
        return random.nextLong(Long.MAX_VALUE);
    }
}
