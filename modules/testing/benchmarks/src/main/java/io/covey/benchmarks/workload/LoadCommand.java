package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** The base class of {@code LoadDriver} commands: parses the common options, runs one load and prints its report. */
abstract class LoadCommand implements Callable<Integer> {

    private static final int EXIT_WRONG = 3;

    @Mixin
    TargetOptions target = new TargetOptions();

    @Mixin
    PairOptions pair = new PairOptions();

    /**
     * Returns the default of --round. At 2 ms the driver uses less than half the broker's CPU time, and the broker is
     * the bottleneck: 2,500 messages in flight still allow a million per second.
     */
    int roundMicros() {
        return 2_000;
    }

    /** Returns the default of --handshakes, which is below the listen backlog of common brokers. */
    int handshakes() {
        return 64;
    }

    abstract void check();

    abstract Report run() throws InterruptedException;

    @Override
    public Integer call() throws InterruptedException {
        target.roundByDefault(roundMicros());
        target.handshakesByDefault(handshakes());
        target.check();
        pair.check();
        check();
        Report report = run();
        System.out.println(report.sentence());
        System.out.println(report.json());
        return report.isGood() ? 0 : EXIT_WRONG;
    }
}
