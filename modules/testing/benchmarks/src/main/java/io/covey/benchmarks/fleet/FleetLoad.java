package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The connected devices and their consumers, with a timeline of what they observe. The consumers have their own event
 * loop, so that a busy driver does not delay their acknowledgements. Owned by the main thread.
 */
final class FleetLoad {
    private static final int LINE_SECONDS = 5;

    /** After the load, the run fails if outstanding messages make no progress for this long. */
    private static final int STALL_SECONDS = 40;

    private final FleetOptions options;
    private final LoopGroup loops;
    private final Population fleet;
    private final Population backend;
    private final List<Device> devices = new ArrayList<>();
    private final List<BitSet> received = new ArrayList<>();
    private final List<Interval> timeline = new ArrayList<>();
    private long startNanos;

    FleetLoad(TargetOptions target, FleetOptions options, LoopGroup loops, byte[] padding) {
        this.options = options;
        this.loops = loops;
        fleet = new Population(loops.loop(0), target, options.devices);
        backend = new Population(loops.loop(1), target, options.consumers);
        for (int i = 0; i < options.devices; i++) {
            devices.add(new Device(fleet, i, options, padding));
            received.add(new BitSet());
        }
    }

    /** Connects the consumers, then starts the devices and the timeline. */
    void start() throws InterruptedException {
        backend.start(IntStream.range(0, options.consumers)
                .mapToObj(i -> new BackendConsumer(backend, i, options.group, received))
                .toList());
        loops.await(
                "connecting the consumers", fleet.target.connectTimeoutSeconds, () -> backend.allConnectedNanos() != 0);
        setLoad(options.periodMillis, 1);
        startNanos = System.nanoTime();
        fleet.start(devices);
    }

    void setLoad(int periodMillis, int burst) {
        fleet.loop.submit(() -> {
            fleet.periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMillis);
            fleet.burst = burst;
        });
    }

    List<Interval> timeline() {
        return timeline;
    }

    /** Returns the length of the timeline. */
    int seconds() {
        return timeline.size();
    }

    /** Returns the time from the start until all devices were first connected, or NaN if they have not been. */
    double admissionSeconds() {
        return fleet.allConnectedNanos() == 0 ? Double.NaN : (fleet.allConnectedNanos() - startNanos) / 1e9;
    }

    /** Returns whether all devices and consumers are connected now. */
    boolean isFullyConnected() throws InterruptedException {
        return ask(fleet, fleet::isFullyConnected) && ask(backend, backend::isFullyConnected);
    }

    /** Returns whether every message that was first sent before the given time has been acknowledged. */
    boolean isAcknowledgedUpTo(long nanos) throws InterruptedException {
        return ask(fleet, () -> devices.stream().noneMatch(device -> device.awaitsAckFromBefore(nanos)));
    }

    /** Adds the seconds that have passed to the timeline, without waiting for the next. */
    void recordElapsed() throws InterruptedException {
        recordUntil((int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
    }

    /** Blocks until the timeline has this many seconds. */
    void recordUntil(int second) throws InterruptedException {
        while (timeline.size() < second) {
            TimeUnit.NANOSECONDS.sleep(startNanos + TimeUnit.SECONDS.toNanos(timeline.size() + 1L) - System.nanoTime());
            Interval ofDevices = ask(fleet, () -> fleet.takeInterval(System.nanoTime()));
            Interval both =
                    Interval.sum(List.of(ofDevices, ask(backend, () -> backend.takeInterval(System.nanoTime()))));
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

    Interval between(int fromSecond, int toSecond) {
        return Interval.sum(timeline.subList(Math.min(fromSecond, toSecond), toSecond));
    }

    /** Waits for the outstanding acknowledgements and deliveries, and reports those that never come. */
    void drain(Report report) throws InterruptedException {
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
}
