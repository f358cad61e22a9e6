package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.RunOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code dense} command: measures the maximum throughput of publisher/subscriber pairs. */
@Command(
        name = "dense",
        mixinStandardHelpOptions = true,
        description = "Maximum throughput: publisher/subscriber pairs, each with a window of in-flight messages.")
public class DenseCommand extends LoadCommand {

    @Mixin
    RunOptions run = new RunOptions();

    @Option(
            names = "--pairs",
            paramLabel = "N",
            description = "number of publisher/subscriber pairs (default: ${DEFAULT-VALUE})",
            defaultValue = "50")
    int pairs = 50;

    @Option(
            names = "--window",
            paramLabel = "N",
            description = "in-flight messages per publisher (default: ${DEFAULT-VALUE})",
            defaultValue = "50")
    int window = 50;

    @Option(
            names = "--lag",
            paramLabel = "N",
            description = "subscriber lag, in messages, at which its publisher pauses (default: ${DEFAULT-VALUE})",
            defaultValue = "1000")
    int lag = 1_000;

    @Option(names = "--persistent", description = "use persistent sessions for subscribers")
    boolean persistent;

    @Option(names = "--one-subscriber", description = "a single client subscribes to the topics of all publishers")
    boolean oneSubscriber;

    @Option(
            names = "--fan-out",
            paramLabel = "N",
            description = "subscribers per publisher; the results count deliveries (default: ${DEFAULT-VALUE})",
            defaultValue = "1")
    int fanOut = 1;

    @Override
    void check() {
        run.check();
        Options.require(
                !oneSubscriber || pair.qos < 2 && target.threads == 1,
                "--one-subscriber requires --qos 0 or 1, and --threads 1");
        Options.requireRange("--pairs", pairs, 1, 1_000_000);
        Options.requireRange("--fan-out", fanOut, 1, 1_000);
        Options.require(!oneSubscriber || fanOut == 1, "--one-subscriber cannot be combined with --fan-out");
        Options.requireRange("--window", window, 1, 10_000);
        Options.requireRange("--lag", lag, window, 1_000_000);
    }

    @Override
    Report run() throws InterruptedException {
        return run("dense");
    }

    boolean isOneWay() {
        return false;
    }

    Report run(String name) throws InterruptedException {
        return new PairRun(
                        target,
                        run,
                        pair,
                        new PairRun.Parameters(
                                name, pairs, fanOut, window, lag, persistent, false, oneSubscriber, isOneWay(), 0))
                .run();
    }
}
