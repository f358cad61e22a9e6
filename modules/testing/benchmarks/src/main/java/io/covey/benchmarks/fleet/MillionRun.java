package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.fleet.BacklogResult.Counters;
import io.covey.benchmarks.fleet.LocalCluster.Command;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.HostLimits;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Starts a cluster that holds a registered fleet, operates it under load, and checks that nothing was lost. */
public final class MillionRun {
    private static final int POLL_MILLIS = 100;
    private static final List<Integer> FIRST_NODES = List.of(1, 2, 3);
    private static final int ADDED_NODE = 4;
    private static final int FAULT_SECONDS = 25;

    private final TargetOptions target;
    private final MillionOptions options;
    private final LocalCluster cluster;
    private final FleetLoad load;
    private final List<StepResult> results = new ArrayList<>();
    private final List<BacklogResult> backlogResults = new ArrayList<>();
    private final FleetBacklog backlog;
    private final Map<ProcessHandle, Counters> counters = new HashMap<>();
    private final Map<Integer, String> marks = new TreeMap<>();

    /** The nodes that should be running, by number. */
    private final TreeMap<Integer, ProcessHandle> running = new TreeMap<>();

    private boolean loaded;
    private boolean checked;
    private int samples;
    private long deadlineNanos;
    private double listeningSeconds;
    private double readySeconds;
    private long leasesBefore;

    private interface Operation {
        void run() throws InterruptedException;
    }

    private interface BlockingWork {
        void run() throws IOException, InterruptedException;
    }

    private interface Condition {
        boolean holds() throws InterruptedException;
    }

    private MillionRun(TargetOptions target, MillionOptions options, LoopGroup loops, byte[] padding) {
        this.target = target;
        this.options = options;
        backlog = new FleetBacklog(options.registered);
        cluster = new LocalCluster(
                options.scripts, options.clusterDirectory, target.node(0).port(), options.stepTimeoutSeconds);
        load = new FleetLoad(target, options.connectedFleet(), loops, padding);
    }

    /** Runs the steps, prints a table and a JSON line for each, and returns the totals. The nodes keep running. */
    public static Report run(TargetOptions target, MillionOptions options, int payloadBytes)
            throws InterruptedException {
        HostLimits.requireDescriptors(options.connected + options.consumers + target.handshakes);
        Report report = target.report("million").put("registered", options.registered);
        MillionRun run;
        target.threads = 2;
        try (LoopGroup loops = new LoopGroup(target)) {
            run = new MillionRun(target, options, loops, new byte[payloadBytes - PublishTemplate.PAYLOAD_HEAD_BYTES]);
            target.threads = 1;
            run.execute(report);
        }
        if (run.loaded && !run.checked) {
            run.check(report);
        }
        return report;
    }

    private void check(Report report) throws InterruptedException {
        checked = true;
        RegisteredFleet.check(target, backlog, options.checkEvery(), report);
    }

    private void execute(Report report) throws InterruptedException {
        boolean complete = measure("start", () -> start(FIRST_NODES)) && measure("connect", this::connect);
        long cpuMicros = RegisteredFleet.driverCpuMicros();
        int loadedFrom = load.seconds();
        for (Step step : Step.parse(options.steps)) {
            if (step == Step.DELETE) {
                complete = complete && measure("check", () -> inBackground("the check", () -> check(report)));
            }
            complete = complete && measure(step.label(), () -> perform(step));
        }
        System.out.print("\n" + StepResult.table(results) + "\n" + BacklogResult.table(backlogResults) + "\n");
        for (int i = 0; i < results.size(); i++) {
            Report step = results.get(i).addTo(target.report("million-step"));
            System.out.println(backlogResults.get(i).addTo(step).json());
        }
        report.put(
                        "lostLeases",
                        results.stream().mapToLong(StepResult::lostLeases).sum())
                .requireNone(complete ? 0 : 1, "incomplete step");
        if (loaded) {
            report.put(
                    "driverCpuShare",
                    (RegisteredFleet.driverCpuMicros() - cpuMicros) / 1e6 / (load.seconds() - loadedFrom));
            finishLoad(report);
        }
    }

    private void finishLoad(Report report) throws InterruptedException {
        int seconds = load.seconds();
        load.setLoad(0, 0);
        load.drain(report);
        Interval total = load.between(0, load.seconds());
        report.put("connected", options.connected)
                .put("acknowledged", total.acknowledged)
                .put("delivered", total.delivered)
                .put("duplicates", total.duplicates)
                .requireNone(total.reordered, "reordered")
                .requireNone(total.lostSessions, "sessions of connected clients lost");
        if (options.plot != null) {
            TimelinePlot.write(
                    options.plot,
                    load.timeline().subList(0, seconds),
                    marks,
                    "PUBACK latency of devices that stayed connected, p99 in ms",
                    Interval::connectedAckP99Millis);
        }
    }

    /** Runs an operation, waits for the recovery, and records the result. Returns whether the step completed. */
    private boolean measure(String name, Operation operation) throws InterruptedException {
        int from = load.seconds();
        System.out.println("step " + name + " at " + Instant.now().truncatedTo(ChronoUnit.MILLIS));
        if (loaded) {
            marks.put(from, name);
        }
        leasesBefore = cluster.lostLeases();
        long startNanos = System.nanoTime();
        double seconds = Double.NaN;
        double recoveredSeconds = Double.NaN;
        String failure = null;
        backlogResults.add(new BacklogResult(name));
        listeningSeconds = Double.NaN;
        readySeconds = Double.NaN;
        resetDeadline();
        try {
            operation.run();
            seconds = secondsSince(startNanos);
            awaitRecovery();
            recoveredSeconds = secondsSince(startNanos);
            recordOperationWait(from);
            returnSample();
            settle();
            inBackground("the metrics", this::readMetrics);
        } catch (DriverFailure incomplete) {
            failure = incomplete.getMessage();
            System.out.println("step " + name + " is incomplete, so the remaining steps are skipped: " + failure);
        }
        if (loaded) {
            load.recordUntil(load.seconds() + 1);
        }
        Interval observed = load.between(from, load.seconds());
        long lostLeases = cluster.lostLeases() - leasesBefore;
        results.add(new StepResult(
                name, seconds, listeningSeconds, readySeconds, recoveredSeconds, observed, lostLeases, failure));
        return failure == null;
    }

    private void connect() throws InterruptedException {
        load.start();
        loaded = true;
        await("all clients to connect", load::isFullyConnected);
    }

    private void perform(Step step) throws InterruptedException {
        switch (step) {
            case STEADY -> inBackground("the delayed wills", () -> probeWillsUntil(() -> true));
            case BROADCAST ->
                inBackground("the broadcasts", () -> BacklogPublisher.broadcast(target, backlog, options.broadcasts));
            case COMMAND ->
                inBackground("the commands", () -> BacklogPublisher.command(target, backlog, options.commandWindow));
            case DELETE -> deleteFleet();
            case KILL -> stop("kill", List.of(1));
            case REJOIN -> start(List.of(1));
            case STALL -> interrupt(cluster.begin("pause", 1), () -> cluster.begin("resume", 1));
            case PARTITION -> interrupt(cluster.begin("isolate", 1), cluster::beginHeal);
            case ROLLING -> restartOneByOne();
            case UPGRADE, ROLLBACK -> {
                cluster.useDistribution(step == Step.UPGRADE ? options.upgradeTo : null);
                restartOneByOne();
            }
            case ADD -> start(List.of(ADDED_NODE));
            case DRAIN -> stop("drain", List.of(ADDED_NODE));
            case BACKUP -> complete(List.of(cluster.beginBackup(running.firstKey())));
            case RESTART -> {
                List<Integer> all = List.copyOf(running.keySet());
                stop("stop", all);
                leasesBefore = cluster.lostLeases(); // the last node to exit has rightly lost its quorum
                start(all);
            }
        }
    }

    private BacklogResult currentResult() {
        return backlogResults.get(backlogResults.size() - 1);
    }

    private void recordOperationWait(int fromSecond) throws InterruptedException {
        if (loaded) {
            load.recordUntil(load.seconds() + 1);
            currentResult().operationWaitMillis =
                    load.between(fromSecond, load.seconds()).connectedAckLatency.maximumNanos() / 1e6;
        }
    }

    /** Lets devices return that no earlier step has sampled, so that they have the whole backlog. */
    private void returnSample() throws InterruptedException {
        if (backlog.queued() > 0 && !checked) {
            int every = Math.max(
                    options.registered / options.sample,
                    Step.parse(options.steps).size() + 1);
            int first = ++samples % options.registered;
            inBackground(
                    "the returning devices",
                    () -> currentResult().returned = RegisteredFleet.returnSample(target, backlog, first, every));
        }
    }

    private void readMetrics() throws IOException {
        for (Map.Entry<Integer, ProcessHandle> node : running.entrySet()) {
            Counters before = counters.getOrDefault(node.getValue(), Counters.OF_NEW_PROCESS);
            counters.put(node.getValue(), currentResult().addNode(cluster.metrics(node.getKey()), before));
        }
    }

    /** Reads the counters of a node that is about to stop, because its next process starts at 0. */
    private void readLastCounters(int node) throws IOException {
        currentResult()
                .addCounters(cluster.metrics(node), counters.getOrDefault(running.get(node), Counters.OF_NEW_PROCESS));
    }

    private void deleteFleet() throws InterruptedException {
        FutureTask<?> deletion = begin(() -> cluster.deleteFleet(running.firstKey()));
        FutureTask<?> wills = begin(() -> probeWillsUntil(deletion::isDone));
        try {
            join("the deletion", deletion);
            join("the delayed wills", wills);
        } finally {
            wills.cancel(true);
        }
    }

    /** Measures the lateness of wills at least once, through node 2, which no step leaves stopped. */
    private void probeWillsUntil(BooleanSupplier done) throws InterruptedException {
        double latest = 0;
        do {
            latest = Math.max(latest, WillProbe.latenessMillis(target, target.node(1), options.stepTimeoutSeconds));
        } while (!done.getAsBoolean());
        currentResult().willLatenessMillis = latest;
    }

    /** Waits for work on another thread, so that the timeline and the step's deadline continue. */
    private void inBackground(String awaited, BlockingWork work) throws InterruptedException {
        join(awaited, begin(work));
    }

    private static FutureTask<?> begin(BlockingWork work) {
        FutureTask<?> task = new FutureTask<>(() -> {
            work.run();
            return true;
        });
        Thread thread = new Thread(task, "step");
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    private void join(String awaited, FutureTask<?> task) throws InterruptedException {
        try {
            await(awaited, task::isDone);
            task.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof DriverFailure known
                    ? known
                    : new DriverFailure(awaited + " failed: " + failed.getCause());
        } finally {
            task.cancel(true);
        }
    }

    private void restartOneByOne() throws InterruptedException {
        for (int node : List.copyOf(running.keySet())) {
            resetDeadline();
            inBackground("the metrics", () -> readLastCounters(node));
            stop("stop", List.of(node));
            start(List.of(node));
            awaitReplicas(node);
        }
    }

    private void start(List<Integer> nodes) throws InterruptedException {
        long startNanos = System.nanoTime();
        List<Command> starts =
                nodes.stream().map(node -> cluster.begin("start", node)).toList();
        try {
            for (int i = 0; i < nodes.size(); i++) {
                int node = nodes.get(i);
                Command start = starts.get(i);
                await("the listener of node " + node, () -> start.isDone() || cluster.isListening(node));
            }
            listeningSeconds = longest(listeningSeconds, secondsSince(startNanos));
            complete(starts);
        } finally {
            starts.forEach(command -> command.process().destroy());
        }
        readySeconds = longest(readySeconds, secondsSince(startNanos));
        nodes.forEach(node -> running.put(node, cluster.process(node)));
    }

    private static double longest(double secondsOrNan, double seconds) {
        return Double.isNaN(secondsOrNan) ? seconds : Math.max(secondsOrNan, seconds);
    }

    /** Keeps a node's fault until the others have failed over, and then lets the node rejoin with its memory. */
    private void interrupt(Command fault, Supplier<Command> repair) throws InterruptedException {
        complete(List.of(fault));
        try {
            pause(FAULT_SECONDS, "the end of the fault");
        } finally {
            complete(List.of(repair.get()));
        }
    }

    private void stop(String verb, List<Integer> nodes) throws InterruptedException {
        nodes.forEach(running::remove);
        complete(nodes.stream().map(node -> cluster.begin(verb, node)).toList());
    }

    private void complete(List<Command> commands) throws InterruptedException {
        try {
            for (Command command : commands) {
                await("'" + command.text() + "'", command::isDone);
            }
        } finally {
            commands.forEach(command -> command.process().destroy());
        }
    }

    private void awaitRecovery() throws InterruptedException {
        // While a node is down, it is never safe to stop another.
        if (running.keySet().containsAll(FIRST_NODES)) {
            awaitReplicas(running.lastKey());
        }
        if (loaded) {
            await("all clients to reconnect", load::isFullyConnected);
            awaitAcknowledgements();
        }
    }

    private void awaitReplicas(int node) throws InterruptedException {
        String blockers = "";
        do {
            String awaited = ("complete replicas " + blockers).strip();
            if (!blockers.isEmpty()) {
                pause(1, awaited);
            }
            CompletableFuture<String> response = cluster.stopBlockers(node);
            await(awaited, response::isDone);
            blockers = response.join();
        } while (!blockers.isEmpty());
    }

    /** Keeps measuring after the recovery, so that late effects count towards the step that caused them. */
    private void settle() throws InterruptedException {
        if (loaded) {
            deadlineNanos += TimeUnit.SECONDS.toNanos(options.settleSeconds);
            pause(options.settleSeconds, "the end of the step");
            awaitAcknowledgements();
        }
    }

    private void awaitAcknowledgements() throws InterruptedException {
        long nowNanos = System.nanoTime();
        await("outstanding PUBACKs", () -> load.isAcknowledgedUpTo(nowNanos));
    }

    private void pause(int seconds, String awaited) throws InterruptedException {
        long startNanos = System.nanoTime();
        await(awaited, () -> secondsSince(startNanos) >= seconds);
    }

    /**
     * Extends the timeline until the condition holds.
     *
     * @throws DriverFailure at the step's deadline, or if a node exits by itself
     */
    private void await(String awaited, Condition condition) throws InterruptedException {
        while (!condition.holds()) {
            running.forEach((node, process) -> {
                if (!process.isAlive()) {
                    throw new DriverFailure("node " + node + " has exited");
                }
            });
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new DriverFailure("timed out after " + options.stepTimeoutSeconds + " s waiting for " + awaited);
            }
            Thread.sleep(POLL_MILLIS);
            if (loaded) {
                load.recordElapsed();
            }
        }
    }

    private void resetDeadline() {
        deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.stepTimeoutSeconds);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
