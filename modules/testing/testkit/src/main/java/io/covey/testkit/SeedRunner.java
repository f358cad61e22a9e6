package io.covey.testkit;

import io.covey.testkit.scenario.ClusterShape;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs the simulation for a range of seeds, one per CPU core in parallel. With an injected bug, skips seeds whose
 * scenario cannot trigger it.
 */
final class SeedRunner {
    private final ClusterShape shape;
    private final long first;
    private final long count;
    private final Tampering tampering;
    private final AtomicLong next;
    private final SortedMap<Long, AssertionError> failures = new TreeMap<>();

    SeedRunner(long first, long count, Tampering tampering) {
        this(ClusterShape.SMALL, first, count, tampering);
    }

    SeedRunner(ClusterShape shape, long first, long count, Tampering tampering) {
        this.shape = shape;
        this.first = first;
        this.count = count;
        this.tampering = tampering;
        this.next = new AtomicLong(first);
    }

    /**
     * Runs all seeds, or stops after the given number of failures. Runs in progress still complete.
     *
     * @param kept receives each passing run; calls are serialized
     * @param violated receives each failure; calls are serialized
     * @return the failures by seed
     */
    SortedMap<Long, AssertionError> run(
            long failuresMax, Consumer<ClusterSimulation.Report> kept, Consumer<AssertionError> violated) {
        int threads = (int) Math.min(count, Runtime.getRuntime().availableProcessors());
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            List<Future<?>> workers = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                workers.add(executor.submit(() -> work(failuresMax, kept, violated)));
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
        return failures;
    }

    private void work(long failuresMax, Consumer<ClusterSimulation.Report> kept, Consumer<AssertionError> violated) {
        for (long seed = next.getAndIncrement(); seed < first + count; seed = next.getAndIncrement()) {
            if (!tampering.mayShowIn(Scenario.of(seed))) {
                continue;
            }
            try {
                ClusterSimulation.Report report = new ClusterSimulation(shape, seed, tampering).run();
                synchronized (failures) {
                    kept.accept(report);
                }
            } catch (AssertionError violation) {
                synchronized (failures) {
                    violated.accept(violation);
                    failures.put(seed, violation);
                    if (failures.size() >= failuresMax) {
                        next.set(first + count);
                    }
                }
            }
        }
    }
}
