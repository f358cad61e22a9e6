package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code offline} command: queues messages for offline sessions, then drains the queues. */
@Command(
        name = "offline",
        mixinStandardHelpOptions = true,
        description = "Offline queues: publishes to offline persistent sessions, then reconnects them. Reports the"
                + " store and drain rates.")
public final class OfflineCommand extends LoadCommand {

    @Option(
            names = "--sessions",
            paramLabel = "N",
            description = "offline sessions (default: ${DEFAULT-VALUE})",
            defaultValue = "1000")
    int sessions = 1_000;

    @Option(
            names = "--messages-each",
            paramLabel = "M",
            description = "messages for each session (default: ${DEFAULT-VALUE})",
            defaultValue = "500")
    int messagesEach = 500;

    @Option(
            names = "--publishers",
            paramLabel = "N",
            description = "publishers, each for a share of the sessions (default: ${DEFAULT-VALUE})",
            defaultValue = "50")
    int publishers = 50;

    @Option(
            names = "--window",
            paramLabel = "N",
            description = "unacknowledged messages of each publisher (default: ${DEFAULT-VALUE})",
            defaultValue = "50")
    int window = 50;

    @Option(
            names = "--warmup-cycles",
            paramLabel = "N",
            description = "warm-up cycles before the measured cycle (default: ${DEFAULT-VALUE})",
            defaultValue = "1")
    int warmupCycles = 1;

    @Option(
            names = "--return-rate",
            paramLabel = "N",
            description = "reconnects per second, 0 for no limit (default:" + " ${DEFAULT-VALUE})",
            defaultValue = "0")
    int returnRate;

    @Option(
            names = "--quiet",
            paramLabel = "SECONDS",
            description = "idle timeout after which missing messages count as lost (default: ${DEFAULT-VALUE})",
            defaultValue = "10")
    int quietSeconds = 10;

    @Option(
            names = "--store-only",
            description = "skip the drain phase and leave the sessions and their messages in the broker")
    boolean storeOnly;

    @Override
    void check() {
        Options.require(pair.qos > 0, "offline needs --qos 1 or 2");
        Options.requireRange("--sessions", sessions, 1, 1_000_000);
        Options.requireRange("--messages-each", messagesEach, storeOnly ? 0 : 1, 10_000_000);
        Options.require(!storeOnly || warmupCycles == 0, "--store-only needs --warmup-cycles 0");
        Options.requireRange("--publishers", publishers, 1, sessions);
        Options.requireRange("--window", window, 1, 10_000);
        Options.requireRange("--warmup-cycles", warmupCycles, 0, 100);
        Options.requireRange("--return-rate", returnRate, 0, 1_000_000);
        Options.requireRange("--quiet", quietSeconds, 1, 600);
    }

    @Override
    Report run() throws InterruptedException {
        OfflineRun.Parameters parameters = new OfflineRun.Parameters(
                sessions, messagesEach, publishers, window, warmupCycles, returnRate, storeOnly);
        return new OfflineRun(target, pair, parameters, quietSeconds).run();
    }
}
