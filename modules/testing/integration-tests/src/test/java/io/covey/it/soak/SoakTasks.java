package io.covey.it.soak;

import io.covey.it.Waiting;
import io.covey.it.ledger.MessageLedger;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Runs the background tasks of a soak run, and its waits. A failed task is a violation, and any violation ends a wait. */
@NullMarked
public final class SoakTasks implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Aborts a run whose ledger has a violation. */
    public static final class Aborted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final MessageLedger ledger;
    private volatile boolean closed;

    public SoakTasks(MessageLedger ledger) {
        this.ledger = ledger;
    }

    /** Repeats a task on its own thread, because a frozen node can block it. */
    void repeat(String name, long pauseMillis, Waiting.Attempt task) {
        Thread thread = new Thread(() -> loop(name, pauseMillis, task), name);
        thread.setDaemon(true);
        thread.start();
    }

    private void loop(String name, long pauseMillis, Waiting.Attempt task) {
        try {
            while (!closed) {
                task.run();
                TimeUnit.MILLISECONDS.sleep(pauseMillis);
            }
        } catch (Exception | AssertionError failure) {
            if (!closed) {
                ledger.violation("the task '" + name + "' failed: " + failure);
            }
        }
    }

    public void await(String what, BooleanSupplier condition) throws InterruptedException {
        await(() -> what, condition);
    }

    /**
     * Waits for a condition whose description is computed when the wait times out. A request without a response is
     * retried, because a node may be starting or stalled.
     */
    void await(Supplier<String> what, BooleanSupplier condition) throws InterruptedException {
        long begun = System.nanoTime();
        String lastError = "";
        while (true) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (UncheckedIOException noResponse) {
                lastError = "; last error: " + noResponse;
            }
            if (System.nanoTime() - begun > TIMEOUT.toNanos()) {
                ledger.violation(
                        "timed out after " + TIMEOUT.toSeconds() + " s waiting until " + what.get() + lastError);
            }
            sleep(200);
        }
    }

    void sleep(long millis) throws InterruptedException {
        if (!ledger.violations().isEmpty()) {
            throw new Aborted();
        }
        TimeUnit.MILLISECONDS.sleep(millis);
    }

    @Override
    public void close() {
        closed = true;
    }
}
