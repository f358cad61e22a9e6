package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code retained} command: measures storing retained messages. */
@Command(
        name = "retained",
        mixinStandardHelpOptions = true,
        description = "Retained messages: a few publishers store one retained message on each of many topics.")
public final class RetainedCommand extends LoadCommand {

    /** Returns a short interval: with few publishers and small windows, 2 ms would make the driver the bottleneck. */
    @Override
    int roundMicros() {
        return 300;
    }

    @Option(
            names = "--topics",
            paramLabel = "N",
            description = "total number of retained messages (default: ${DEFAULT-VALUE})",
            defaultValue = "200000")
    int topics = 200_000;

    @Option(
            names = "--publishers",
            paramLabel = "N",
            description = "publishers, each for a share of the topics (default: ${DEFAULT-VALUE})",
            defaultValue = "4")
    int publishers = 4;

    @Option(
            names = "--window",
            paramLabel = "N",
            description = "unacknowledged messages of each publisher (default: ${DEFAULT-VALUE})",
            defaultValue = "100")
    int window = 100;

    @Option(
            names = "--quiet",
            paramLabel = "SECONDS",
            description =
                    "idle timeout after which unacknowledged messages count as lost (default:" + " ${DEFAULT-VALUE})",
            defaultValue = "10")
    int quietSeconds = 10;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "warm-up time (default: ${DEFAULT-VALUE})",
            defaultValue = "5")
    int warmupSeconds = 5;

    @Option(names = "--store-only", description = "leave the retained messages in the broker")
    boolean storeOnly;

    @Override
    void check() {
        Options.require(pair.qos > 0, "retained needs --qos 1 or 2");
        Options.requireRange("--topics", topics, publishers, 10_000_000);
        Options.requireRange("--publishers", publishers, 1, 10_000);
        Options.requireRange("--window", window, 1, 10_000);
        Options.requireRange("--quiet", quietSeconds, 1, 600);
        Options.requireRange("--warmup", warmupSeconds, 0, 3_600);
    }

    @Override
    Report run() throws InterruptedException {
        RetainedRun.Parameters parameters =
                new RetainedRun.Parameters(topics, publishers, window, warmupSeconds, storeOnly);
        return new RetainedRun(target, pair, parameters, quietSeconds).run();
    }
}
