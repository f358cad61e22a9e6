package io.covey.it;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Waits for conditions, with patience for a busy machine. */
public final class Waiting {
    public static final long PATIENCE_SECONDS = 60;

    private Waiting() {}

    public static void until(String what, BooleanSupplier condition) throws InterruptedException {
        atMost(Duration.ofSeconds(PATIENCE_SECONDS)).alias(what).until(condition::getAsBoolean);
    }

    /** Polls on the calling thread, because probes and browsers are not thread-safe. */
    public static ConditionFactory atMost(Duration timeout) {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(timeout);
    }

    /** What may fail while a library has not noticed yet that it is connected. */
    public interface Attempt {
        void run() throws Exception;
    }

    /** Tries until it succeeds: throws neither an exception nor what a failed assertion throws. */
    public static void untilDone(String what, Attempt attempt) throws InterruptedException {
        atMost(Duration.ofSeconds(PATIENCE_SECONDS))
                .alias(what)
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(() -> {
                    try {
                        attempt.run();
                    } catch (InterruptedException interrupted) {
                        throw interrupted;
                    } catch (Exception notYet) {
                        throw new AssertionError(notYet); // Awaitility reports the last assertion error on timeout
                    }
                });
    }

    /** The next so many elements; fewer when they do not come. */
    public static <T> List<T> take(BlockingQueue<T> queue, int count) throws InterruptedException {
        List<T> taken = new ArrayList<>();
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (taken.size() < count) {
            T next = queue.poll(limit - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                break;
            }
            taken.add(next);
        }
        return taken;
    }
}
