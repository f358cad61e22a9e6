package io.covey.benchmarks.workload;

import io.covey.benchmarks.fleet.FleetOptions;
import io.covey.benchmarks.fleet.FleetRun;
import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code fleet} command: measures devices and their backend from the first second, through reconnects. */
@Command(
        name = "fleet",
        mixinStandardHelpOptions = true,
        description = "A fleet: devices with persistent sessions and wills connect together, publish at QoS 1 to"
                + " backend consumers, and reconnect after failures. Needs brokers without sessions.")
public final class FleetCommand extends LoadCommand {
    @Mixin
    FleetOptions fleet = new FleetOptions();

    @Override
    int roundMicros() {
        return 1_000;
    }

    @Override
    void check() {
        Options.require(pair.qos == 1, "fleet needs --qos 1");
        fleet.check();
    }

    @Override
    Report run() throws InterruptedException {
        return FleetRun.run(target, fleet, pair.payloadBytes);
    }
}
