package io.covey.bridge;

import io.covey.control.EventLoop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.Random;

/** An event loop that runs when the test says so, with a clock that only the test moves. */
public final class ManualLoop implements EventLoop {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<Timed> timed =
            new PriorityQueue<>(Comparator.comparingLong(Timed::atMicros).thenComparingLong(Timed::number));
    private final Random random = new Random(1);
    private long nowMicros;
    private long timers;

    private record Timed(long atMicros, long number, Runnable task) {}

    /** Runs all that is due. */
    void run() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    /** Moves the clock, and runs what becomes due on the way. */
    public void pass(long seconds) {
        passMillis(seconds * 1_000);
    }

    public void passMillis(long millis) {
        long until = nowMicros + millis * 1_000;
        run();
        while (!timed.isEmpty() && timed.element().atMicros <= until) {
            Timed next = timed.remove();
            nowMicros = next.atMicros;
            next.task.run();
            run();
        }
        nowMicros = until;
    }

    @Override
    public void submit(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Cancellable schedule(long delayMicros, Runnable task) {
        Timed added = new Timed(nowMicros + delayMicros, timers++, task);
        timed.add(added);
        return () -> timed.remove(added);
    }

    @Override
    public long monotonicMillis() {
        return nowMicros / 1_000;
    }

    @Override
    public long monotonicMicros() {
        return nowMicros;
    }

    @Override
    public boolean isBusy() {
        return false;
    }

    @Override
    public long clusterMillis() {
        return nowMicros / 1_000;
    }

    @Override
    public long uniqueLong() {
        return random.nextLong() >>> 1;
    }
}
