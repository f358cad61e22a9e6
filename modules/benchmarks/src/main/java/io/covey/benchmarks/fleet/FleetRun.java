package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.report.HostLimits;
import io.covey.benchmarks.report.ProcessMeter;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs the fleet from its first connection attempt, and records a timeline. The consumers have their own event loop,
 * so that a busy driver does not delay their acknowledgements.
 */
public final class FleetRun {
    private static final int LINE_SECONDS = 5;

    /** A surge starts this long before the measurement, and latency is measured again this long after it. */
    private static final int SETTLE_SECONDS = 10;

    /** After the load, the run fails if outstanding messages make no progress for this long. */
    private static final int STALL_SECONDS = 40;

    private final TargetOptions target;
    private final FleetOptions options;
    private final LoopGroup loops;
    private final Population fleet;
    private final Population backend;
    private final List<Device> devices = new ArrayList<>();
    private final List<BitSet> received = new ArrayList<>();
    private final List<Interval> timeline = new ArrayList<>();
    private long startNanos;

    /** The CPU time of the brokers, and of everything except them and the driver. */
    private record CpuTime(long brokerMicros, long othersMicros) {}

    private FleetRun(TargetOptions target, FleetOptions options, LoopGroup loops, byte[] padding) {
        this.target = target;
        this.options = options;
        this.loops = loops;
        fleet = new Population(loops.loop(0), target, options.devices);
        backend = new Population(loops.loop(1), target, options.consumers);
        for (int i = 0; i < options.devices; i++) {
            devices.add(new Device(fleet, i, options, padding));
            received.add(new BitSet());
        }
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
        backend.start(IntStream.range(0, options.consumers)
                .mapToObj(i -> new BackendConsumer(backend, i, options.group, received))
                .toList());
        loops.await("connecting the consumers", target.connectTimeoutSeconds, () -> backend.allConnectedNanos() != 0);
        setLoad(options.periodMillis, 1);
        startNanos = System.nanoTime();
        fleet.start(devices);
        if (options.surgePeriodMillis > 0) {
            recordUntil(options.measureFrom - SETTLE_SECONDS);
            setLoad(options.surgePeriodMillis, Device.WINDOW);
        }
        Report report = measure();
        setLoad(options.periodMillis, 1);
        while (timeline.size() < options.seconds && (options.stopFile == null || !Files.exists(options.stopFile))) {
            recordUntil(timeline.size() + 1);
        }
        int seconds = timeline.size();
        setLoad(0, 0);
        drain(report);
        if (options.plot != null) {
            TimelinePlot.write(options.plot, timeline.subList(0, seconds), options.marks);
        }
        return summarize(report);
    }

    private void setLoad(int periodMillis, int burst) {
        fleet.loop.submit(() -> {
            fleet.periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMillis);
            fleet.burst = burst;
        });
    }

    private Report measure() throws InterruptedException {
        recordUntil(options.measureFrom);
        CpuTime before = cpuTime();
        recordUntil(options.measureTo);
        CpuTime after = cpuTime();
        Interval measured = between(options.measureFrom, options.measureTo);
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

    private void recordUntil(int second) throws InterruptedException {
        while (timeline.size() < second) {
            TimeUnit.NANOSECONDS.sleep(startNanos + TimeUnit.SECONDS.toNanos(timeline.size() + 1L) - System.nanoTime());
            Interval ofDevices = ask(fleet, fleet::takeInterval);
            Interval both = Interval.sum(List.of(ofDevices, ask(backend, backend::takeInterval)));
            both.connected = ofDevices.connected;
            timeline.add(both);
            if (timeline.size() % LINE_SECONDS == 0) {
                printLine(both.connected);
            }
        }
    }

    /** Computes a value on a population's event loop. */
    private <T> T ask(Population population, Supplier<T> query) throws InterruptedException {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(query, population.loop::submit);
        loops.await("waiting for an event loop", STALL_SECONDS, result::isDone);
        return result.join();
    }

    private void printLine(long connected) {
        Interval last = between(timeline.size() - LINE_SECONDS, timeline.size());
        System.out.printf(
                Locale.ROOT,
                "%4d s connected=%d acknowledged/s=%d delivered/s=%d ackP99Millis=%.0f deliveryP99Millis=%.0f"
                        + " refused=%d timeouts=%d closed=%d%n",
                timeline.size(),
                connected,
                last.acknowledged / LINE_SECONDS,
                last.delivered / LINE_SECONDS,
                last.ackP99Millis(),
                last.deliveryP99Millis(),
                last.refused,
                last.timeouts,
                last.closed);
    }

    private Interval between(int fromSecond, int toSecond) {
        return Interval.sum(timeline.subList(Math.min(fromSecond, toSecond), toSecond));
    }

    /** Waits for the outstanding acknowledgements and deliveries, and reports those that never come. */
    private void drain(Report report) throws InterruptedException {
        long unacknowledged = 1;
        long undelivered = 1;
        for (int stalled = 0; stalled < STALL_SECONDS && unacknowledged + undelivered > 0; ) {
            recordUntil(timeline.size() + 1);
            Interval last = timeline.get(timeline.size() - 1);
            stalled = last.acknowledged + last.delivered == 0 ? stalled + 1 : 0;
            unacknowledged = ask(
                    fleet,
                    () -> devices.stream().mapToLong(Device::unacknowledged).sum());
            int[] acknowledged = ask(
                    fleet, () -> devices.stream().mapToInt(Device::acknowledged).toArray());
            undelivered = ask(backend, () -> undelivered(acknowledged, received));
        }
        report.requireNone(unacknowledged, "unacknowledged").requireNone(undelivered, "acknowledged but not delivered");
    }

    /** Counts the missing messages, given how many each device has had acknowledged. */
    static long undelivered(int[] acknowledged, List<BitSet> received) {
        return IntStream.range(0, acknowledged.length)
                .mapToLong(i -> acknowledged[i]
                        - received.get(i).get(0, acknowledged[i]).cardinality())
                .sum();
    }

    private Report summarize(Report report) {
        boolean admitted = fleet.allConnectedNanos() != 0;
        double admissionSeconds = admitted ? (fleet.allConnectedNanos() - startNanos) / 1e9 : Double.NaN;
        Interval admission =
                between(0, admitted ? Math.min(timeline.size(), (int) admissionSeconds + 1) : timeline.size());
        Interval total = Interval.sum(timeline);
        return report.put("admissionSeconds", admissionSeconds)
                .put("admissionTimeouts", admission.timeouts)
                .put("admissionRefusals", admission.refused)
                .put("admissionAckP99Millis", admission.ackP99Millis())
                .put(
                        "afterwardsDeliveryP99Millis",
                        between(options.measureTo + SETTLE_SECONDS, timeline.size())
                                .deliveryP99Millis())
                .put("acknowledged", total.acknowledged)
                .put("duplicates", total.duplicates)
                .put("closedConnections", total.closed)
                .requireNone(admitted ? 0 : 1, "fleet that was never fully connected")
                .requireNone(options.group ? 0 : total.reordered, "reordered");
    }
}
