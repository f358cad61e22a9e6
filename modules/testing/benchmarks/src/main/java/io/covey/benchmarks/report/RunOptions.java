package io.covey.benchmarks.report;

import picocli.CommandLine.Option;

/** The options that limit a run's duration. The first limit reached ends the run. */
public final class RunOptions {

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "warm-up time (default: ${DEFAULT-VALUE})",
            defaultValue = "5")
    public int warmupSeconds = 5;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "length of the measured interval (default: ${DEFAULT-VALUE})",
            defaultValue = "10")
    public int seconds = 10;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "maximum number of messages, including the warm-up (default: ${DEFAULT-VALUE})",
            defaultValue = "100000000")
    public long messages = 100_000_000;

    @Option(
            names = "--quiet",
            paramLabel = "SECONDS",
            description =
                    "idle timeout after the run; messages still missing count as lost (default: ${DEFAULT-VALUE})",
            defaultValue = "10")
    public int quietSeconds = 10;

    public void check() {
        Options.requireRange("--warmup", warmupSeconds, 0, 3_600);
        Options.requireRange("--seconds", seconds, 1, 86_400);
        Options.requireRange("--messages", messages, 1, 1e12);
        Options.requireRange("--quiet", quietSeconds, 1, 600);
    }
}
