package io.covey.benchmarks.client;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.ProcessMeter;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.RunOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The results of a measured interval: traffic from the driver's counters, and the broker's CPU time and memory from
 * /proc.
 */
public record Measurement(
        double seconds,
        long published,
        long acknowledged,
        long delivered,
        List<Long> brokerCpuMicros,
        long driverCpuMicros,
        long hostCpuMicros,
        List<Long> brokerResidentBytes) {

    private static final long POLL_MILLIS = 10;

    /** A snapshot of the counters and clocks. */
    public record Snapshot(
            long nanos,
            long published,
            long acknowledged,
            long delivered,
            List<Long> brokerCpuMicros,
            long driverCpuMicros,
            long hostCpuMicros) {

        public static Snapshot now(LoopGroup loopGroup, List<Long> pids) {
            List<Long> cpuMicros = new ArrayList<>();
            for (long pid : pids) {
                cpuMicros.add(ProcessMeter.cpuMicros(pid));
            }
            return new Snapshot(
                    System.nanoTime(),
                    loopGroup.sum(stats -> stats.published),
                    loopGroup.sum(stats -> stats.acknowledged),
                    loopGroup.sum(stats -> stats.delivered),
                    cpuMicros,
                    ProcessMeter.cpuMicros(ProcessHandle.current().pid()),
                    ProcessMeter.hostBusyMicros());
        }

        public double secondsAgo() {
            return (System.nanoTime() - nanos) / 1e9;
        }

        /** Returns the measurement from this snapshot to {@code end}. */
        public Measurement until(Snapshot end, List<Long> pids) {
            List<Long> used = new ArrayList<>();
            List<Long> residentBytes = new ArrayList<>();
            for (int i = 0; i < pids.size(); i++) {
                used.add(end.brokerCpuMicros.get(i) - brokerCpuMicros.get(i));
                residentBytes.add(ProcessMeter.residentBytes(pids.get(i)));
            }
            return new Measurement(
                    (end.nanos - nanos) / 1e9,
                    end.published - published,
                    end.acknowledged - acknowledged,
                    end.delivered - delivered,
                    used,
                    end.driverCpuMicros - driverCpuMicros,
                    end.hostCpuMicros - hostCpuMicros,
                    residentBytes);
        }
    }

    /**
     * Waits for the warm-up, then measures until the interval is over or {@code finished} holds.
     *
     * @throws DriverFailure if the load finished during the warm-up
     */
    public static Measurement take(LoopGroup loopGroup, List<Long> pids, RunOptions run, BooleanSupplier finished)
            throws InterruptedException {
        pause(loopGroup, run.warmupSeconds, finished);
        if (finished.getAsBoolean()) {
            throw new DriverFailure("--messages was used up in the warm-up: raise it, or shorten --warmup");
        }
        loopGroup.onEachLoop(loop -> loop.stats.measureFrom(System.nanoTime()));
        Snapshot start = Snapshot.now(loopGroup, pids);
        pause(loopGroup, run.seconds, finished);
        Snapshot end = Snapshot.now(loopGroup, pids);
        loopGroup.onEachLoop(loop -> loop.stats.measureTo(System.nanoTime()));
        return start.until(end, pids);
    }

    private static void pause(LoopGroup loopGroup, int seconds, BooleanSupplier finished) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < end && !finished.getAsBoolean()) {
            loopGroup.requireLoops();
            Thread.sleep(POLL_MILLIS);
        }
    }

    long brokerCpuMicrosSum() {
        return brokerCpuMicros.stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the broker's CPU time divided by {@code count}, or NaN if the broker's processes are unknown. */
    public double cpuMicrosEach(long count) {
        return brokerCpuMicros.isEmpty() ? Double.NaN : (double) brokerCpuMicrosSum() / count;
    }

    /**
     * Returns the CPU cores used by processes other than the broker and the driver. A high value means a noisy
     * measurement.
     */
    public double othersCpuShare() {
        return brokerCpuMicros.isEmpty()
                ? Double.NaN
                : Math.max(0, hostCpuMicros - brokerCpuMicrosSum() - driverCpuMicros) / seconds / 1e6;
    }

    /** Returns the CPU time of the busiest broker process divided by the average, or NaN if there is none. */
    public double busiestNodeShare() {
        long busiest = brokerCpuMicros.stream().mapToLong(Long::longValue).max().orElse(0);
        return (double) busiest * brokerCpuMicros.size() / brokerCpuMicrosSum();
    }

    /** Adds the message rate and the per-message costs to a report. */
    public void report(Report report, long messages) {
        long cpuMicros = brokerCpuMicrosSum();
        report.put("measuredSeconds", seconds)
                .put("published", published)
                .put("delivered", delivered)
                .put("messagesPerSecond", messages / seconds)
                .put("cpuMicrosPerMessage", cpuMicrosEach(messages))
                .put("brokerCpuShare", brokerCpuMicros.isEmpty() ? Double.NaN : cpuMicros / seconds / 1e6)
                .put("othersCpuShare", othersCpuShare())
                .put("busiestNodeShare", busiestNodeShare())
                .put("brokerCpuMicros", brokerCpuMicros)
                .put("brokerResidentBytes", brokerResidentBytes)
                .put("driverCpuMicrosPerMessage", (double) driverCpuMicros / messages);
    }
}
