package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.Options;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The size and schedule of the fleet. Times count from the first connection attempt. */
public final class FleetOptions {
    @Option(names = "--devices", paramLabel = "N", description = "devices (default: ${DEFAULT-VALUE})")
    int devices = 10_000;

    @Option(names = "--consumers", paramLabel = "N", description = "backend consumers (default: ${DEFAULT-VALUE})")
    int consumers = 20;

    @Option(
            names = "--period",
            paramLabel = "MILLIS",
            description = "time between the messages of a device (default: ${DEFAULT-VALUE})")
    int periodMillis = 2_000;

    @Option(names = "--group", negatable = true, description = "the consumers form one Shared Subscription group")
    boolean group;

    @Option(names = "--publish-only", description = "devices have clean sessions, and no will, status or subscription")
    boolean publishOnly;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "when the devices stop publishing (default: ${DEFAULT-VALUE})")
    int seconds = 60;

    @Option(
            names = "--measure-from",
            paramLabel = "SECOND",
            description = "start of the measurement of rate, latency and CPU time (default: ${DEFAULT-VALUE})")
    int measureFrom = 45;

    @Option(
            names = "--measure-to",
            paramLabel = "SECOND",
            description = "end of that measurement (default: ${DEFAULT-VALUE})")
    int measureTo = 60;

    @Option(
            names = "--surge-period",
            paramLabel = "MILLIS",
            description = "from 10 s before the measurement to its end, devices send ten messages at this"
                    + " interval (default: no surge)")
    int surgePeriodMillis;

    @Option(names = "--plot", paramLabel = "FILE", description = "write the timeline as an SVG image")
    @Nullable
    Path plot;

    @Option(names = "--mark", paramLabel = "SECOND=TEXT", description = "label a moment in the plot; may be repeated")
    Map<Integer, String> marks = new TreeMap<>();

    @Option(
            names = "--stop-file",
            paramLabel = "FILE",
            description = "stop publishing before --seconds once this file exists")
    @Nullable
    Path stopFile;

    public void check() {
        Options.requireRange("--devices", devices, 1, 1_000_000);
        Options.requireRange("--consumers", consumers, 1, 10_000);
        Options.requireRange("--period", periodMillis, 1, 30_000);
        Options.requireRange("--surge-period", surgePeriodMillis, 0, 30_000);
        Options.requireRange("--seconds", seconds, 2, 3_600);
        Options.requireRange("--measure-to", measureTo, 2, seconds);
        Options.requireRange("--measure-from", measureFrom, 1, measureTo - 1);
    }
}
