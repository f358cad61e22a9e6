package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.RunOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code idle} command: measures clients that only send keep-alive pings. */
@Command(
        name = "idle",
        mixinStandardHelpOptions = true,
        description = "Idle connections: many clean-session clients that send only PINGREQ, evenly spread over time.")
public final class IdleCommand extends LoadCommand {

    @Override
    int roundMicros() {
        return 0;
    }

    @Mixin
    RunOptions run = new RunOptions();

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "connections (default: ${DEFAULT-VALUE})",
            defaultValue = "18000")
    int clients = 18_000;

    @Option(
            names = "--interval",
            paramLabel = "SECONDS",
            description = "ping interval of each client (default: ${DEFAULT-VALUE})",
            defaultValue = "10")
    int intervalSeconds = 10;

    @Override
    void check() {
        run.check();
        Options.requireRange("--clients", clients, 1, 1_000_000);
        Options.requireRange("--interval", intervalSeconds, 1, 3_600);
    }

    @Override
    Report run() throws InterruptedException {
        return new IdleRun(target, run, clients, intervalSeconds).run();
    }
}
