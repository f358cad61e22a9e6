package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.RunOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code connect} command: measures connection churn. */
@Command(
        name = "connect",
        mixinStandardHelpOptions = true,
        description = "Connection churn: clean-session clients connect, wait for CONNACK and disconnect in a loop.")
public final class ConnectCommand extends LoadCommand {

    @Override
    int roundMicros() {
        return 0;
    }

    @Mixin
    RunOptions run = new RunOptions();

    @Option(
            names = "--lines",
            paramLabel = "N",
            description = "concurrent clients (default: ${DEFAULT-VALUE})",
            defaultValue = "50")
    int lines = 50;

    @Option(
            names = "--subscriptions",
            paramLabel = "N",
            description =
                    "new filters that each client subscribes to, one at a time, before it disconnects (default: ${DEFAULT-VALUE})",
            defaultValue = "0")
    int subscriptions;

    @Override
    void check() {
        run.check();
        Options.requireRange("--lines", lines, 1, 10_000);
        Options.requireRange("--subscriptions", subscriptions, 0, 10_000);
    }

    @Override
    Report run() throws InterruptedException {
        return new ConnectRun(target, run, lines, subscriptions).run();
    }
}
