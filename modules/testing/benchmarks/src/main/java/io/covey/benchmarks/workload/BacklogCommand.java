package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code backlog} command: stores or drains queues that are larger than the broker's memory. */
@Command(
        name = "backlog",
        mixinStandardHelpOptions = true,
        description = "Queues beyond memory. The two phases are separate runs with the same options, so that the broker"
                + " can be restarted in between.")
public final class BacklogCommand extends LoadCommand {
    enum Phase {
        store,
        drain
    }

    @Option(names = "--phase", required = true, description = "store or drain; scripts/bench runs both")
    Phase phase = Phase.store;

    @Option(
            names = "--sessions",
            paramLabel = "N",
            description = "offline sessions, whose queues are written interleaved (default: ${DEFAULT-VALUE})")
    int sessions = 1;

    @Option(
            names = "--megabytes",
            paramLabel = "N",
            description = "total size of the payloads (default: ${DEFAULT-VALUE})")
    int megabytes = 2_000;

    @Option(
            names = "--name",
            paramLabel = "TEXT",
            description = "distinguishes the client ids and topics of runs (default: ${DEFAULT-VALUE})")
    String name = "backlog";

    @Override
    void check() {
        Options.require(pair.qos > 0, "backlog needs --qos 1 or 2");
        Options.requireRange("--sessions", sessions, 1, 1_000_000);
        Options.requireRange("--megabytes", megabytes, 1, 1_000_000);
    }

    @Override
    Report run() throws InterruptedException {
        long each = Math.max(1, megabytes * 1_000_000L / pair.payloadBytes / sessions);
        BacklogRun run = new BacklogRun(target, pair, name, sessions, each);
        return phase == Phase.store ? run.store() : run.drain();
    }
}
