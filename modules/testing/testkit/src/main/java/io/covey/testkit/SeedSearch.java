package io.covey.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Runs a simulation for consecutive seeds on a number of threads. */
public record SeedSearch(int threads) {
    public static final SeedSearch ONE_THREAD = new SeedSearch(1);
    public static final SeedSearch ALL_CORES =
            new SeedSearch(Runtime.getRuntime().availableProcessors());

    /** Returns the replay command of a feature whose test method reads {@code covey.FEATURE.seed}. */
    public static LongFunction<String> mavenReplay(String module, String test, String feature) {
        return seed ->
                "mvn -Pfast,full -pl :covey-" + module + " -am test -Dsurefire.failIfNoSpecifiedTests=false -Dtest='"
                        + test + "' -Dcovey." + feature + ".seeds=1 -Dcovey." + feature + ".seed=" + seed;
    }

    /**
     * Runs seeds from a random one on until the time is up, and at least one.
     *
     * @throws AssertionError for the first seed that fails, with its replay command
     */
    public void runNewSeeds(Duration duration, LongFunction<String> replayCommand, LongConsumer simulation) {
        long first = new SplittableRandom().nextLong(1_000_000, 1_000_000_000_000L);
        System.out.println("running new seeds: first=" + first + "; replay: " + replayCommand.apply(first));
        long startNanos = System.nanoTime();
        AtomicLong passed = new AtomicLong();
        AtomicReference<@Nullable AssertionError> failure = new AtomicReference<>();
        runWhile(first, Integer.MAX_VALUE, seed -> {
            try {
                simulation.accept(seed);
            } catch (AssertionError | RuntimeException e) {
                failure.compareAndSet(
                        null, new AssertionError("seed " + seed + " failed; replay: " + replayCommand.apply(seed), e));
                return false;
            }
            passed.incrementAndGet();
            return System.nanoTime() - startNanos < duration.toNanos();
        });
        AssertionError failed = failure.get();
        if (failed != null) {
            throw failed;
        }
        System.out.println("new seeds passed: first=" + first + " count=" + passed);
    }

    /** Runs a range of seeds until one run returns false. Runs in progress still complete. */
    void runWhile(long first, long count, LongPredicate run) {
        AtomicLong next = new AtomicLong(first);
        Runnable work = () -> {
            for (long seed = next.getAndIncrement(); seed < first + count; seed = next.getAndIncrement()) {
                if (!run.test(seed)) {
                    next.set(first + count);
                }
            }
        };
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            List<Future<?>> workers = new ArrayList<>();
            for (int i = 0; i < Math.min(count, threads); i++) {
                workers.add(executor.submit(work));
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } finally {
            executor.shutdownNow();
        }
    }
}
