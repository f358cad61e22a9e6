package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.RunOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code sparse} command: measures many clients that publish at a low, constant rate. */
@Command(
        name = "sparse",
        mixinStandardHelpOptions = true,
        description = "Fixed rate: many slow publishers, each paired with a connected persistent subscriber.")
public final class SparseCommand extends LoadCommand {

    @Override
    int roundMicros() {
        return 0;
    }

    @Mixin
    RunOptions run = new RunOptions();

    @Option(
            names = "--pairs",
            paramLabel = "N",
            description = "number of publisher/subscriber pairs (default: ${DEFAULT-VALUE})",
            defaultValue = "10000")
    int pairs = 10_000;

    @Option(
            names = "--rate",
            paramLabel = "R",
            description = "messages per second of each publisher (default: ${DEFAULT-VALUE})",
            defaultValue = "1")
    double rate = 1;

    @Option(
            names = "--window",
            paramLabel = "N",
            description = "in-flight limit per publisher; further messages are skipped (default: ${DEFAULT-VALUE})",
            defaultValue = "64")
    int window = 64;

    @Option(names = "--clean", description = "use clean sessions for subscribers")
    boolean clean;

    @Option(
            names = "--duplex",
            description = "each client is publisher of one pair and subscriber of another: half the connections")
    boolean duplex;

    @Override
    void check() {
        run.check();
        Options.requireRange("--pairs", pairs, 1, 1_000_000);
        Options.requireRange("--rate", rate, 0.001, 1_000_000);
        Options.requireRange("--window", window, 1, 10_000);
        Options.require(!duplex || target.threads == 1, "--duplex needs --threads 1: a pair's two ends share a loop");
    }

    @Override
    Report run() throws InterruptedException {
        return new PairRun(
                        target,
                        run,
                        pair,
                        new PairRun.Parameters(
                                "sparse", pairs, 1, window, Integer.MAX_VALUE, !clean, duplex, false, false, rate))
                .run();
    }
}
