package io.covey.testkit;

import io.covey.testkit.scenario.ClusterShape;
import io.covey.testkit.scenario.Tampering;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;

/** Replays seeds from the command line: {@code scripts/sim [--zones|--large|--thirty] SEED [COUNT] [TAMPERING]}; {@code scripts/sim traffic [PARTITIONS]} counts messages between nodes. */
public final class SimulationMain {
    /** Up to this many seeds, every run is reported; beyond it, every hundredth. */
    private static final int REPORTED_SEEDS_MAX = 100;

    /** The default partition count of a cluster. */
    private static final int PARTITIONS = 31;

    private SimulationMain() {}

    /**
     * Runs COUNT seeds starting at SEED and lists the failures; the exit status is 1 if there are any. A single seed is
     * traced. With an injected bug, stops at the first seed that detects it.
     */
    public static void main(String[] args) {
        if (args[0].equals("traffic")) {
            ClusterTraffic.printTable(args.length > 1 ? Integer.parseInt(args[1]) : PARTITIONS, System.out);
            return;
        }
        ClusterShape shape = Arrays.stream(ClusterShape.values())
                .filter(each -> each.option.strip().equals(args[0]))
                .findAny()
                .orElse(ClusterShape.SMALL);
        run(shape, Arrays.copyOfRange(args, shape == ClusterShape.SMALL ? 0 : 1, args.length));
    }

    private static void run(ClusterShape shape, String[] args) {
        long first = Long.parseLong(args[0]);
        long count = args.length > 1 ? Long.parseLong(args[1]) : 1;
        Tampering tampering = args.length > 2 ? Tampering.valueOf(args[2]) : Tampering.NONE;
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        Set<Long> failed =
                count == 1 ? trace(shape, first, tampering, out) : runAll(shape, first, count, tampering, out);
        out.println(failed.size() + " of " + count + " seeds failed " + failed);
        System.exit(failed.isEmpty() ? 0 : 1);
    }

    private static Set<Long> trace(ClusterShape shape, long seed, Tampering tampering, PrintStream out) {
        ClusterSimulation simulation = new ClusterSimulation(shape, seed, tampering);
        simulation.trace(out::println);
        try {
            print(simulation.run(), out);
            return Set.of();
        } catch (AssertionError violated) {
            violated.printStackTrace(out);
            return Set.of(seed);
        }
    }

    private static Set<Long> runAll(ClusterShape shape, long first, long count, Tampering tampering, PrintStream out) {
        long[] done = new long[1];
        return new SeedRunner(shape, first, count, tampering)
                .run(
                        tampering == Tampering.NONE ? Long.MAX_VALUE : 1,
                        report -> {
                            if (count <= REPORTED_SEEDS_MAX || ++done[0] % REPORTED_SEEDS_MAX == 0) {
                                print(report, out);
                            }
                        },
                        violation -> out.println(violation.getMessage()))
                .keySet();
    }

    private static void print(ClusterSimulation.Report report, PrintStream out) {
        out.println("seed " + report.seed() + ": " + report.scenario() + ", " + report.acknowledged()
                + " acknowledged, " + report.deliveries() + " delivered, " + report.logged() + " through logs, "
                + report.spill() + ", " + report.events()
                + " events, digest "
                + Long.toHexString(report.digest()) + ", formats " + report.formats() + ", faults " + report.faults());
    }
}
