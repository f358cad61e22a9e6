package io.covey.auth.provider;

import io.covey.protocol.ReasonCode;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that verify passwords and signatures, which would block an event loop for too long. A client gets Server
 * busy if the queue is full or it has waited too long.
 */
public final class AuthThreadPool implements AutoCloseable {
    /** The broker refuses a client after ten seconds without a result, so a later one would be useless. */
    private static final long PATIENCE_MILLIS = 9_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.auth.AuthThreadPool");

    private final ThreadPoolExecutor workers;
    private final long timeoutNanos;

    /**
     * @param threads the number of threads
     * @param waitingMax the queue capacity
     */
    public AuthThreadPool(int threads, int waitingMax) {
        this(threads, waitingMax, PATIENCE_MILLIS);
    }

    AuthThreadPool(int threads, int waitingMax, long timeoutMillis) {
        workers = new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), named("covey-auth"));
        timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Computes a result on the pool. An unexpected exception refuses the client. */
    public void find(Supplier<AuthResult> verdict, Consumer<AuthResult> answer) {
        long sinceNanos = System.nanoTime();
        try {
            workers.execute(() -> answer.accept(
                    System.nanoTime() - sinceNanos > timeoutNanos
                            ? new AuthResult.Refused(
                                    ReasonCode.SERVER_BUSY, "too many clients are waiting for authentication")
                            : found(verdict)));
        } catch (RejectedExecutionException full) {
            answer.accept(AuthResult.refused(ReasonCode.SERVER_BUSY));
        }
    }

    private static AuthResult found(Supplier<AuthResult> verdict) {
        try {
            return verdict.get();
        } catch (RuntimeException bug) {
            LOG.error("internal error while verifying credentials; refusing the client", bug);
            return AuthResult.refused(ReasonCode.UNSPECIFIED_ERROR);
        }
    }

    /** Stops the threads. Queued clients get no result. */
    @Override
    public void close() {
        workers.shutdownNow();
    }
}
