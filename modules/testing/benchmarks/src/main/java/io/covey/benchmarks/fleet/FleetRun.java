package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.report.HostLimits;
import io.covey.benchmarks.report.ProcessMeter;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.nio.file.Files;

/** Runs the fleet from its first connection attempt, and measures its admission and a part of its timeline. */
public final class FleetRun {
    /** A surge starts this long before the measurement, and latency is measured again this long after it. */
    private static final int SETTLE_SECONDS = 10;

    private final TargetOptions target;
    private final FleetOptions options;
    private final FleetLoad load;

    /** The CPU time of the brokers, and of everything except them and the driver. */
    private record CpuTime(long brokerMicros, long othersMicros) {}

    private FleetRun(TargetOptions target, FleetOptions options, LoopGroup loops, byte[] padding) {
        this.target = target;
        this.options = options;
        load = new FleetLoad(target, options, loops, padding);
    }

    /** Runs the scenario against brokers that have no sessions yet. */
    public static Report run(TargetOptions target, FleetOptions options, int payloadBytes) throws InterruptedException {
        HostLimits.requireDescriptors(options.devices + options.consumers);
        target.threads = 2;
        try (LoopGroup loops = new LoopGroup(target)) {
            return new FleetRun(target, options, loops, new byte[payloadBytes - PublishTemplate.PAYLOAD_HEAD_BYTES])
                    .execute();
        }
    }

    private Report execute() throws InterruptedException {
        load.start();
        if (options.surgePeriodMillis > 0) {
            load.recordUntil(options.measureFrom - SETTLE_SECONDS);
            load.setLoad(options.surgePeriodMillis, Device.WINDOW);
        }
        Report report = measure();
        load.setLoad(options.periodMillis, 1);
        while (load.seconds() < options.seconds && (options.stopFile == null || !Files.exists(options.stopFile))) {
            load.recordUntil(load.seconds() + 1);
        }
        int seconds = load.seconds();
        load.setLoad(0, 0);
        load.drain(report);
        if (options.plot != null) {
            TimelinePlot.write(options.plot, load.timeline().subList(0, seconds), options.marks);
        }
        return summarize(report);
    }

    private Report measure() throws InterruptedException {
        load.recordUntil(options.measureFrom);
        CpuTime before = cpuTime();
        load.recordUntil(options.measureTo);
        CpuTime after = cpuTime();
        Interval measured = load.between(options.measureFrom, options.measureTo);
        double seconds = options.measureTo - options.measureFrom;
        return target.report("fleet")
                .put("qos", 1)
                .put("devices", options.devices)
                .put("messagesPerSecond", measured.delivered / seconds)
                .put("acknowledgedPerSecond", measured.acknowledged / seconds)
                .put(
                        "cpuMicrosPerMessage",
                        (double) (after.brokerMicros() - before.brokerMicros()) / measured.delivered)
                .put("othersCpuShare", (after.othersMicros() - before.othersMicros()) / seconds / 1e6)
                .put(
                        "residentMegabytes",
                        target.pids.stream()
                                        .mapToLong(ProcessMeter::residentBytes)
                                        .sum()
                                / 1_000_000)
                .put("ack", measured.ackLatency)
                .put("delivery", measured.deliveryLatency);
    }

    private CpuTime cpuTime() {
        long broker = target.pids.stream().mapToLong(ProcessMeter::cpuMicros).sum();
        long driver = ProcessMeter.cpuMicros(ProcessHandle.current().pid());
        return new CpuTime(broker, ProcessMeter.hostBusyMicros() - broker - driver);
    }

    private Report summarize(Report report) {
        double admissionSeconds = load.admissionSeconds();
        boolean admitted = !Double.isNaN(admissionSeconds);
        Interval admission =
                load.between(0, admitted ? Math.min(load.seconds(), (int) admissionSeconds + 1) : load.seconds());
        Interval total = load.between(0, load.seconds());
        return report.put("admissionSeconds", admissionSeconds)
                .put("admissionTimeouts", admission.timeouts)
                .put("admissionRefusals", admission.refused)
                .put("admissionAckP99Millis", admission.ackP99Millis())
                .put(
                        "afterwardsDeliveryP99Millis",
                        load.between(options.measureTo + SETTLE_SECONDS, load.seconds())
                                .deliveryP99Millis())
                .put("acknowledged", total.acknowledged)
                .put("duplicates", total.duplicates)
                .put("closedConnections", total.closed)
                .requireNone(admitted ? 0 : 1, "fleet that was never fully connected")
                .requireNone(total.lostSessions, "sessions lost")
                .requireNone(options.group ? 0 : total.reordered, "reordered");
    }
}
