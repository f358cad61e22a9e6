package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.Options;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The fleet, the load and the steps of the {@code million} scenario. */
public final class MillionOptions {
    @Option(names = "--registered", paramLabel = "N", description = "offline devices (default: ${DEFAULT-VALUE})")
    int registered = 1_000_000;

    @Option(names = "--connected", paramLabel = "N", description = "devices that publish (default: ${DEFAULT-VALUE})")
    int connected = 2_000;

    @Option(names = "--consumers", paramLabel = "N", description = "backend consumers (default: ${DEFAULT-VALUE})")
    int consumers = 20;

    @Option(
            names = "--period",
            paramLabel = "MILLIS",
            description = "time between the messages of a connected device (default: ${DEFAULT-VALUE})")
    int periodMillis = 3_333;

    @Option(names = "--steps", paramLabel = "LIST", description = "the operations (default: ${DEFAULT-VALUE})")
    String steps = "steady,queue,kill,rejoin,stall,rolling,add,drain,backup,restart,delete";

    @Option(
            names = "--broadcasts",
            paramLabel = "N",
            description = "messages of each broadcast step (default: ${DEFAULT-VALUE})")
    int broadcasts = 25;

    @Option(
            names = "--command-window",
            paramLabel = "N",
            description = "unacknowledged commands of each of the 12 publishers (default: ${DEFAULT-VALUE})")
    int commandWindow = 100;

    @Option(
            names = "--sample",
            paramLabel = "N",
            description = "offline devices that return at each step (default: ${DEFAULT-VALUE})")
    int sample = 100;

    @Option(
            names = "--step-timeout",
            paramLabel = "SECONDS",
            description = "time limit of a step, and of each node in a rolling restart (default: ${DEFAULT-VALUE})")
    int stepTimeoutSeconds = 600;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "how long a step is measured after the recovery (default: ${DEFAULT-VALUE})")
    int settleSeconds = 10;

    @Option(
            names = "--check-every",
            paramLabel = "N",
            description = "check every Nth offline device (default: 100 with the step delete, otherwise 1)")
    @Nullable
    Integer checkEvery;

    @Option(names = "--plot", paramLabel = "FILE", description = "write the timeline as an SVG image")
    @Nullable
    Path plot;

    @Option(names = "--scripts", paramLabel = "DIR", description = "Covey's scripts (default: ${DEFAULT-VALUE})")
    Path scripts = Path.of("scripts");

    @Option(
            names = "--cluster-dir",
            paramLabel = "DIR",
            description = "COVEY_CLUSTER_DIR of three stopped nodes (default: ${DEFAULT-VALUE})")
    Path clusterDirectory = Path.of(".cluster");

    @Option(names = "--upgrade-to", paramLabel = "DIR", description = "the distribution that the step upgrade starts")
    @Nullable
    Path upgradeTo;

    public void check() {
        Options.requireRange("--registered", registered, 1, RegisteredFleet.DEVICES_MAX);
        Options.requireRange("--connected", connected, 1, 1_000_000);
        Options.requireRange("--step-timeout", stepTimeoutSeconds, 1, 3_600);
        Options.requireRange("--settle", settleSeconds, 1, 600);
        Options.requireRange("--check-every", checkEvery(), 1, RegisteredFleet.DEVICES_MAX);
        Options.requireRange("--broadcasts", broadcasts, 1, 100_000);
        Options.requireRange("--command-window", commandWindow, 1, 65_535);
        Options.requireRange("--sample", sample, 1, 100_000);
        Options.require(
                !Step.parse(steps).contains(Step.PARTITION) || System.getenv("COVEY_CLUSTER_ISOLATION") != null,
                "--steps: partition needs COVEY_CLUSTER_ISOLATION=1; see scripts/cluster --help");
        Options.require(
                !Step.parse(steps).contains(Step.UPGRADE) || upgradeTo != null,
                "--steps: upgrade needs the earlier build; see --from in scripts/bench --help");
        connectedFleet().check();
    }

    /** Returns the distance between checked devices. The check empties their queues, which the deletion needs full. */
    int checkEvery() {
        return Objects.requireNonNullElse(checkEvery, Step.parse(steps).contains(Step.DELETE) ? 100 : 1);
    }

    FleetOptions connectedFleet() {
        FleetOptions fleet = new FleetOptions();
        fleet.devices = connected;
        fleet.consumers = consumers;
        fleet.periodMillis = periodMillis;
        return fleet;
    }
}
