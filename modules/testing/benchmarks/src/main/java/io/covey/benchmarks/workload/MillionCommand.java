package io.covey.benchmarks.workload;

import io.covey.benchmarks.fleet.MillionOptions;
import io.covey.benchmarks.fleet.MillionRun;
import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code million} command: measures the operations on a cluster that holds a large registered fleet. */
@Command(
        name = "million",
        mixinStandardHelpOptions = true,
        description = "Starts three nodes of scripts/cluster that hold a registered fleet. While other devices publish,"
                + " it queues messages for the fleet, and kills, restarts, adds, drains and backs up nodes. Then it"
                + " checks the messages and sessions, and deletes the fleet.")
public final class MillionCommand extends LoadCommand {
    @Mixin
    MillionOptions million = new MillionOptions();

    @Option(names = "--dry-run", description = "only validate the options")
    boolean dryRun;

    @Override
    int handshakes() {
        return RegisterCommand.CONCURRENT_DEVICES;
    }

    @Override
    void check() {
        Options.require(pair.qos == 1 && target.version == 4, "million needs --qos 1 and --mqtt-version 4");
        million.check();
    }

    @Override
    Report run() throws InterruptedException {
        return dryRun ? target.report("million") : MillionRun.run(target, million, pair.payloadBytes);
    }
}
