package io.covey.testkit;

import io.covey.control.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A shard's event loop on a real thread, for tests of multi-threaded code. */
public final class TestLoop implements EventLoop, AutoCloseable {
    /** How long a test waits for a response. It is generous because a shared machine may stall. */
    public static final long WAIT_SECONDS = 60;

    private final ScheduledExecutorService executor;
    private final Deque<Runnable> endOfTurn = new ArrayDeque<>();
    private volatile @Nullable Thread thread;

    /** Creates a loop whose thread starts with the first task. */
    public TestLoop(String name) {
        executor = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread started = new Thread(task, name);
            started.setDaemon(true);
            thread = started;
            return started;
        });
    }

    @Override
    public void submit(Runnable task) {
        executor.execute(() -> turn(task));
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        assert isCurrent() : "only the loop may add a task to its turn";
        endOfTurn.add(task);
    }

    @Override
    public Cancellable schedule(long delayMicros, Runnable task) {
        assert isCurrent() : "only the loop may schedule a task";
        ScheduledFuture<?> future = executor.schedule(() -> turn(task), delayMicros, TimeUnit.MICROSECONDS);
        return () -> future.cancel(false);
    }

    @Override
    public long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public boolean isBusy() {
        return false;
    }

    @Override
    public long clusterMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long uniqueLong() {
        return ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
    }

    /** Returns whether the caller runs on the loop. */
    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    /** Runs a task on the loop and waits for its result. */
    public <T> T call(Supplier<T> task) {
        CompletableFuture<T> done = new CompletableFuture<>();
        submit(() -> {
            try {
                done.complete(task.get());
            } catch (Throwable failure) {
                done.completeExceptionally(failure);
            }
        });
        return done.orTimeout(WAIT_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    private void turn(Runnable task) {
        task.run();
        for (Runnable last = endOfTurn.poll(); last != null; last = endOfTurn.poll()) {
            last.run();
        }
    }
}
