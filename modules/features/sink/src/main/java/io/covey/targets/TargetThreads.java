package io.covey.targets;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The threads on which a target encodes records and blocks. They start on demand and exit when idle. The task queue is
 * bounded by the number of writers, because each has one write in flight.
 */
final class TargetThreads implements AutoCloseable {
    private static final int IDLE_SECONDS = 60;

    private final ThreadPoolExecutor pool;

    TargetThreads(String sink, int count) {
        pool = new ThreadPoolExecutor(
                count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> daemon(sink, task));
        pool.allowCoreThreadTimeOut(true);
    }

    /** Creates a thread that is not yet started. */
    static Thread daemon(String sink, Runnable task) {
        Thread thread = new Thread(task, "covey-sink-" + sink);
        thread.setDaemon(true);
        return thread;
    }

    /** Runs a write. After {@link #close}, the result is a retry. */
    CompletableFuture<WriteResult> write(Supplier<WriteResult> write) {
        return start(() -> CompletableFuture.completedFuture(write.get()));
    }

    /** Runs the first step of an asynchronous write. After {@link #close}, the result is a retry. */
    CompletableFuture<WriteResult> start(Supplier<CompletableFuture<WriteResult>> write) {
        return CompletableFuture.completedFuture(write)
                .thenComposeAsync(Supplier::get, pool)
                .exceptionallyCompose(failure -> failure.getCause() instanceof RejectedExecutionException
                        ? CompletableFuture.completedFuture(new WriteResult.Retry(0, Reasons.CLOSED))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Rejects new tasks. Those already submitted still run. */
    @Override
    public void close() {
        pool.shutdown();
    }
}
