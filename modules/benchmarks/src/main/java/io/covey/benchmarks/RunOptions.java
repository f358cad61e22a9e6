package io.covey.benchmarks;

import picocli.CommandLine.Option;

/** The options that limit a run's duration. The first limit reached ends the run. */
final class RunOptions {

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "warm-up time (default: ${DEFAULT-VALUE})",
            defaultValue = "5")
    int warmupSeconds = 5;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "length of the measured interval (default: ${DEFAULT-VALUE})",
            defaultValue = "10")
    int seconds = 10;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "maximum number of messages, including the warm-up (default: ${DEFAULT-VALUE})",
            defaultValue = "100000000")
    long messages = 100_000_000;

    @Option(
            names = "--quiet",
            paramLabel = "SECONDS",
            description =
                    "idle timeout after the run; messages still missing count as lost (default: ${DEFAULT-VALUE})",
            defaultValue = "10")
    int quietSeconds = 10;

    void check() {
        Options.requireRange("--warmup", warmupSeconds, 0, 3_600);
        Options.requireRange("--seconds", seconds, 1, 86_400);
        Options.requireRange("--messages", messages, 1, 1e12);
        Options.requireRange("--quiet", quietSeconds, 1, 600);
    }
}
