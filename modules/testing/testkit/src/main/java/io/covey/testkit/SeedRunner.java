package io.covey.testkit;

import io.covey.testkit.scenario.ClusterShape;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import java.util.SortedMap;
import java.util.TreeMap;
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
    private final SortedMap<Long, AssertionError> failures = new TreeMap<>();

    SeedRunner(long first, long count, Tampering tampering) {
        this(ClusterShape.SMALL, first, count, tampering);
    }

    SeedRunner(ClusterShape shape, long first, long count, Tampering tampering) {
        this.shape = shape;
        this.first = first;
        this.count = count;
        this.tampering = tampering;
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
        SeedSearch.ALL_CORES.runWhile(first, count, seed -> {
            if (!tampering.mayShowIn(Scenario.of(seed))) {
                return true;
            }
            try {
                ClusterSimulation.Report report = new ClusterSimulation(shape, seed, tampering).run();
                synchronized (failures) {
                    kept.accept(report);
                    return true;
                }
            } catch (AssertionError violation) {
                synchronized (failures) {
                    violated.accept(violation);
                    failures.put(seed, violation);
                    return failures.size() < failuresMax;
                }
            }
        });
        return failures;
    }
}
