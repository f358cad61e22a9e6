package io.covey.benchmarks;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Clients that only keep their connections alive. */
@Command(
        name = "idle",
        mixinStandardHelpOptions = true,
        description = "Many clients with clean sessions that send nothing but PINGREQ, evenly spread.")
final class IdleCommand extends LoadCommand {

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
            description = "between two pings of a client (default: ${DEFAULT-VALUE})",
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
