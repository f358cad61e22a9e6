package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.fleet.DeviceVisit.Outcome;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.ProcessMeter;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.util.List;

/** Registers a fleet of offline devices with any broker, and checks later that it is intact. */
public final class RegisteredFleet {
    public static final int DEVICES_MAX = 100_000_000;

    private RegisteredFleet() {}

    /** Gives each device a persistent session, three subscriptions and a retained status. */
    public static Report register(TargetOptions target, int devices) throws InterruptedException {
        try (LoopGroup loops = new LoopGroup(target)) {
            FleetSweep sweep = new FleetSweep(target, loops, devices, 0, 1, DeviceVisit.Registration::new);
            long brokerMicros = brokerCpuMicros(target);
            long driverMicros = driverCpuMicros();
            long startNanos = System.nanoTime();
            sweep.run("registering");
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            double registered = sweep.count(Outcome.COMPLETE);
            return target.report("register")
                    .put("qos", 1)
                    .put("devices", devices)
                    .put("seconds", seconds)
                    .put("perSecond", registered / seconds)
                    .put("cpuMicrosPerClient", (brokerCpuMicros(target) - brokerMicros) / registered)
                    .put("driverCpuMicrosPerClient", (driverCpuMicros() - driverMicros) / registered)
                    .put("retries", sweep.count(Outcome.INTERRUPTED))
                    .requireNone(sweep.unvisited(), "devices not registered");
        }
    }

    /** Checks the session, subscriptions and status of every nth device, and adds the result to the report. */
    public static Report check(TargetOptions target, int devices, int every, Report report)
            throws InterruptedException {
        return check(target, new FleetBacklog(devices), every, report);
    }

    /**
     * Lets every nth device from the given one on return, and returns their number.
     *
     * @throws DriverFailure unless each receives all its queued messages, once and in order
     */
    static int returnSample(TargetOptions target, FleetBacklog backlog, int first, int every)
            throws InterruptedException {
        try (LoopGroup loops = new LoopGroup(target)) {
            FleetSweep sweep = checkingSweep(target, loops, backlog, first, every);
            sweep.run("returning devices");
            int total = FleetSweep.sampleSize(backlog.devices() - first, every);
            if (sweep.count(Outcome.COMPLETE) < total) {
                throw new DriverFailure("only " + sweep.count(Outcome.COMPLETE) + " of " + total
                        + " returning devices received their messages once and in order");
            }
            return total;
        }
    }

    private static FleetSweep checkingSweep(
            TargetOptions target, LoopGroup loops, FleetBacklog backlog, int first, int every) {
        return new FleetSweep(
                target,
                loops,
                backlog.devices(),
                first,
                every,
                (device, whenClosed) -> new DeviceVisit.Check(device, backlog, whenClosed));
    }

    /** Checks the session, subscriptions, status and queued messages of every nth device. */
    static Report check(TargetOptions target, FleetBacklog backlog, int every, Report report)
            throws InterruptedException {
        int devices = backlog.devices();
        int total = FleetSweep.sampleSize(devices, every);
        long startNanos = System.nanoTime();
        int statuses = readStatuses(target, devices, every);
        try (LoopGroup loops = new LoopGroup(target)) {
            FleetSweep sweep = checkingSweep(target, loops, backlog, 0, every);
            sweep.run("checking sessions");
            return report.put("checkEvery", every)
                    .put("intactSessions", sweep.count(Outcome.COMPLETE))
                    .put("intactStatuses", statuses)
                    .put("checkSeconds", (System.nanoTime() - startNanos) / 1e9)
                    .requireNone(sweep.count(Outcome.SESSION_MISSING), "registered sessions missing")
                    .requireNone(sweep.count(Outcome.SUBSCRIPTION_MISSING), "sessions with a subscription missing")
                    .requireNone(sweep.count(Outcome.BACKLOG_WRONG), "sessions with wrong or missing messages")
                    .requireNone(sweep.unvisited(), "sessions not checked")
                    .requireNone(total - statuses, "retained statuses missing or changed");
        }
    }

    private static int readStatuses(TargetOptions target, int devices, int every) throws InterruptedException {
        int total = FleetSweep.sampleSize(devices, every);
        try (LoopGroup loops = new LoopGroup(target)) {
            Population population = new Population(loops.loop(0), target, 1);
            StatusReader reader = new StatusReader(population, devices, every);
            population.start(List.of(reader));
            new ProgressWatch("reading statuses", total, target.connectTimeoutSeconds)
                    .await(loops, reader::intact, () -> reader.intact() == total);
            return reader.intact();
        }
    }

    private static long brokerCpuMicros(TargetOptions target) {
        return target.pids.stream().mapToLong(ProcessMeter::cpuMicros).sum();
    }

    static long driverCpuMicros() {
        return ProcessMeter.cpuMicros(ProcessHandle.current().pid());
    }
}
