package io.covey.pluginhost;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A bulkhead: runs blocking plugin code on a bounded number of threads, with deadlines. A thread that ignores its
 * interrupt is not replaced, and its late result is discarded. Thread-safe.
 */
final class CallPool implements AutoCloseable {
    private final PluginRuntime runtime;
    private final ThreadPoolExecutor threads;
    private final FailureLog failures;

    CallPool(PluginRuntime runtime, String kind, String name, int threads, int waitingMax) {
        this.runtime = runtime;
        this.threads = runtime.pool(name.isEmpty() ? kind : kind + "-" + name, threads, waitingMax);
        this.failures = new FailureLog(runtime, kind, name);
    }

    /**
     * Starts a call without blocking.
     *
     * @param timeoutMillis applies to the wait for a thread, and again to the call; under overload, a common deadline
     *     would interrupt every call shortly after its start
     * @return the result, or a {@link CallFailure}
     */
    <T> CompletableFuture<T> call(long timeoutMillis, Callable<T> code) {
        Call<T> call = new Call<>(timeoutMillis, code);
        try {
            call.enqueue();
        } catch (RejectedExecutionException full) {
            call.fail(CallFailure.busy(threads.isShutdown() ? "has stopped" : "has too many waiting calls"));
        }
        return call.result;
    }

    /** Rejects new calls. Those already submitted keep their deadlines. */
    @Override
    public void close() {
        threads.shutdown();
    }

    private enum State {
        WAITING,
        RUNNING,
        DONE
    }

    private final class Call<T> implements Runnable {
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final long timeoutMillis;
        private final Callable<T> code;
        private State state = State.WAITING;
        private @Nullable Future<?> deadline;

        Call(long timeoutMillis, Callable<T> code) {
            this.timeoutMillis = timeoutMillis;
            this.code = code;
        }

        synchronized void enqueue() {
            try {
                deadline = runtime.timer.schedule(this::expireWaiting, timeoutMillis, TimeUnit.MILLISECONDS);
                threads.execute(this);
            } catch (RejectedExecutionException full) {
                advance(State.WAITING, State.DONE);
                throw full;
            }
        }

        /** Changes the state and cancels its deadline, unless the call has left that state. */
        private synchronized boolean advance(State from, State to) {
            if (state != from) {
                return false;
            }
            state = to;
            if (deadline != null) {
                deadline.cancel(false);
            }
            return true;
        }

        private synchronized boolean begin(Thread thread) {
            if (state != State.WAITING) {
                return false;
            }
            Future<?> next;
            try {
                next = runtime.timer.schedule(() -> expireRunning(thread), timeoutMillis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException stopped) {
                return false; // the plugin has stopped, and the deadline of the wait fails the call
            }
            advance(State.WAITING, State.RUNNING);
            deadline = next;
            return true;
        }

        @Override
        public void run() {
            Thread thread = Thread.currentThread();
            if (!begin(thread)) {
                return;
            }
            Runnable outcome;
            thread.setContextClassLoader(runtime.loader);
            try {
                T value = code.call();
                outcome = () -> result.complete(value);
            } catch (Throwable thrown) { // includes NoClassDefFoundError and StackOverflowError
                CallFailure failure = CallFailure.thrown(thrown, runtime.secrets);
                outcome = () -> fail(failure);
            }
            boolean inTime = advance(State.RUNNING, State.DONE);
            // The broker's own code continues on this thread.
            var unused = Thread.interrupted();
            thread.setContextClassLoader(CallPool.class.getClassLoader());
            if (inTime) {
                outcome.run();
            } else {
                runtime.stuckCalls.decrement();
            }
        }

        private void expireWaiting() {
            if (advance(State.WAITING, State.DONE)) {
                threads.remove(this);
                fail(CallFailure.busy("had no free thread for " + timeoutMillis + " ms"));
            }
        }

        private void expireRunning(Thread thread) {
            CallFailure failure;
            synchronized (this) { // so that the interrupt cannot reach the thread's next call
                if (!advance(State.RUNNING, State.DONE)) {
                    return;
                }
                failure = CallFailure.timeout(timeoutMillis, thread);
                runtime.stuckCalls.increment();
                thread.interrupt();
            }
            fail(failure);
        }

        void fail(CallFailure failure) {
            failures.report(failure);
            result.completeExceptionally(failure);
        }
    }
}
