package io.covey.benchmarks.workload;

import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code crowd} command: measures a reconnect storm. */
@Command(
        name = "crowd",
        mixinStandardHelpOptions = true,
        description = "Reconnect storm: many persistent sessions reconnect concurrently, each receiving a queued"
                + " message and subscribing to unique filters, under background traffic.")
public final class ReconnectStormCommand extends LoadCommand {

    @Override
    int roundMicros() {
        return 0;
    }

    /** Returns a high limit, because devices reconnect concurrently after a power failure. */
    @Override
    int handshakes() {
        return 1_000;
    }

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "reconnecting clients (default: ${DEFAULT-VALUE})",
            defaultValue = "10000")
    int clients = 10_000;

    @Option(
            names = "--filters",
            paramLabel = "N",
            description = "unique topic filters per client (default: ${DEFAULT-VALUE})",
            defaultValue = "5")
    int filters = 5;

    @Option(
            names = "--witnesses",
            paramLabel = "N",
            description =
                    "background publisher/subscriber pairs, two messages per second each (default: ${DEFAULT-VALUE})",
            defaultValue = "50")
    int witnesses = 50;

    @Option(
            names = "--quiet",
            paramLabel = "SECONDS",
            description = "idle timeout after which missing messages count as lost (default: ${DEFAULT-VALUE})",
            defaultValue = "10")
    int quietSeconds = 10;

    @Override
    void check() {
        Options.requireRange("--clients", clients, 1, 1_000_000);
        Options.requireRange("--filters", filters, 1, 100);
        Options.requireRange("--witnesses", witnesses, 0, 10_000);
        Options.requireRange("--quiet", quietSeconds, 1, 600);
    }

    @Override
    Report run() throws InterruptedException {
        return new ReconnectStormRun(
                        target, pair, new ReconnectStormRun.Parameters(clients, filters, witnesses), quietSeconds)
                .run();
    }
}
