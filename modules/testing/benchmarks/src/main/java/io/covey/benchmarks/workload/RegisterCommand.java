package io.covey.benchmarks.workload;

import io.covey.benchmarks.fleet.RegisteredFleet;
import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code register} command: registers a fleet of offline devices, or checks one. */
@Command(
        name = "register",
        mixinStandardHelpOptions = true,
        description = "Each device opens a persistent session, subscribes to three filters, publishes a retained status"
                + " of 100 bytes and disconnects. Fails if there is no progress for --connect-timeout.")
public final class RegisterCommand extends LoadCommand {
    static final int CONCURRENT_DEVICES = 256;

    @Option(names = "--devices", paramLabel = "N", description = "devices (default: ${DEFAULT-VALUE})")
    int devices = 1_000_000;

    @Option(
            names = "--check-every",
            paramLabel = "N",
            description = "instead of registering, check the session, subscriptions and status of every Nth device")
    int checkEvery;

    @Override
    int handshakes() {
        return CONCURRENT_DEVICES;
    }

    @Override
    void check() {
        Options.require(pair.qos == 1 && target.version == 4, "register needs --qos 1 and --mqtt-version 4");
        Options.requireRange("--devices", devices, 1, RegisteredFleet.DEVICES_MAX);
        Options.requireRange("--check-every", checkEvery, 0, RegisteredFleet.DEVICES_MAX);
    }

    @Override
    Report run() throws InterruptedException {
        return checkEvery == 0
                ? RegisteredFleet.register(target, devices)
                : RegisteredFleet.check(target, devices, checkEvery, target.report("register"));
    }
}
