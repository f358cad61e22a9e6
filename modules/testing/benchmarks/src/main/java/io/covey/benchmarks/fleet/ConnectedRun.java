package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.ProcessMeter;
import io.covey.benchmarks.report.Report;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code connected} command: fails over more connections than a machine has file descriptors. */
@Command(
        name = "connected",
        mixinStandardHelpOptions = true,
        description =
                "Connects clients through tunnels to three running nodes of scripts/cluster, and kills and restarts"
                        + " nodes. Checks that the other nodes keep their leases and connections, and that each will arrives once.")
public final class ConnectedRun implements Callable<Integer> {
    private static final int EXIT_WRONG = 3;
    private static final int TICK_MILLIS = 10;
    private static final int POLL_MILLIS = 500;
    private static final int PROGRESS_MILLIS = 10_000;

    /** The {@code node.stop-timeout} that {@code scripts/bench} sets. */
    private static final int GRACE_SECONDS = 540;

    /** Longer than a lease. */
    private static final int PAUSE_MILLIS = 8_000;

    private static final List<String> STEPS = List.of("steady", "kill", "rejoin", "rolling", "pause");

    @Option(names = "--clients", description = "the number of devices (default: ${DEFAULT-VALUE})")
    int clients = 500_000;

    @Option(names = "--rate", description = "messages per second between the devices (default: ${DEFAULT-VALUE})")
    int rate = 200;

    @Option(
            names = "--steps",
            split = ",",
            defaultValue = "steady,kill,rejoin,rolling",
            description = "the operations; pause makes node 1 lose its lease (default: ${DEFAULT-VALUE})")
    List<String> steps = List.of();

    @Option(names = "--steady", description = "seconds of the step steady (default: ${DEFAULT-VALUE})")
    int steadySeconds = 20;

    @Option(names = "--step-timeout", description = "seconds that each wait may take (default: ${DEFAULT-VALUE})")
    int timeoutSeconds = 600;

    @Option(names = "--base", description = "the MQTT port of node 1 (default: ${DEFAULT-VALUE})")
    int basePort = 5883;

    @Option(names = "--scripts", description = "the directory with the script cluster")
    Path scripts = Path.of("scripts");

    @Option(names = "--cluster-dir", description = "the cluster's COVEY_CLUSTER_DIR")
    Path directory = Path.of(".cluster");

    @Option(names = "--dry-run", description = "only validate the options")
    boolean dryRun;

    @Override
    public Integer call() throws InterruptedException {
        Options.requireRange("--clients", clients, 1, 10_000_000);
        Options.requireRange("--rate", rate, 0, 100_000);
        Options.require(STEPS.containsAll(steps), "--steps must be a list of " + String.join(", ", STEPS));
        boolean down = false;
        for (String step : steps) {
            Options.require(
                    step.equals("steady") || down == step.equals("rejoin"), "--steps: kill and rejoin must alternate");
            down = step.equals("steady") ? down : step.equals("kill");
        }
        return dryRun || new Steps().run() ? 0 : EXIT_WRONG;
    }

    private static void print(Report report) {
        System.out.println(report.sentence());
        System.out.println(report.json());
    }

    private final class Steps {
        private final LocalCluster cluster = new LocalCluster(scripts, directory, basePort, timeoutSeconds);
        private final TunnelFleet fleet = new TunnelFleet(clients, basePort);
        private Report step = new Report();
        private long begunMillis;
        private long begunCpuMicros;
        private long progressMillis;
        private int victim = TunnelFleet.NO_NODE;
        private long lostByVictimBefore;
        private long lostByVictims;

        boolean run() throws InterruptedException {
            IntStream.range(0, TunnelFleet.NODES).forEach(fleet::attach);
            Report checks = new Report().put("scenario", "connected").put("clients", clients);
            try {
                begin("connect", TunnelFleet.NO_NODE);
                await("all clients to connect", fleet::isConnected);
                end();
                fleet.publishAt(rate);
                for (String name : steps) {
                    run(name);
                }
                fleet.publishAt(0);
                await("the last messages", () -> fleet.hasAllMessages() && fleet.hasAllWills());
                pass(2 * POLL_MILLIS); // a duplicate may follow
            } catch (DriverFailure incomplete) {
                end();
                checks.requireNone(1, "step incomplete: " + incomplete.getMessage());
            }
            fleet.reportChecks(checks);
            print(checks.requireNone(cluster.lostLeases() - lostByVictims, "leases lost by a surviving node"));
            return checks.isGood();
        }

        private void run(String name) throws InterruptedException {
            if (name.equals("rolling")) {
                for (int node = 0; node < TunnelFleet.NODES; node++) {
                    restart(node);
                }
                return;
            }
            begin(name, name.equals("kill") || name.equals("pause") ? 0 : TunnelFleet.NO_NODE);
            switch (name) {
                case "kill" -> execute("kill", 0);
                case "rejoin" -> start(0);
                case "pause" -> pause();
                default -> pass(steadySeconds * 1_000L);
            }
            awaitRecovery();
            end();
        }

        private void restart(int node) throws InterruptedException {
            begin("restart-" + (node + 1), node);
            ProcessHandle process = cluster.process(node + 1);
            LocalCluster.Command stop = cluster.begin("stop", node + 1);
            await(stop.text(), () -> stop.isDone() || seconds() >= GRACE_SECONDS);
            step.put("killed", !stop.isDone() && process.destroyForcibly());
            await(stop.text(), stop::isDone);
            step.put("stoppedSeconds", seconds());
            start(node);
            awaitRecovery();
            end();
        }

        private void start(int node) throws InterruptedException {
            execute("start", node);
            step.put("readySeconds", seconds());
            fleet.attach(node);
            awaitReplicas(node);
        }

        private void pause() throws InterruptedException {
            execute("pause", 0);
            pass(PAUSE_MILLIS);
            execute("resume", 0);
            await("node 1 to close its connections", () -> fleet.connectedTo(0) == 0);
            step.put("closedSeconds", seconds());
            awaitReplicas(1);
        }

        private void awaitReplicas(int node) throws InterruptedException {
            long deadline = fleet.nowMillis() + timeoutSeconds * 1_000L;
            while (true) {
                CompletableFuture<String> blockers = cluster.stopBlockers(node + 1);
                await("the status of the cluster", blockers::isDone);
                if (blockers.join().isEmpty()) {
                    return;
                }
                if (fleet.nowMillis() > deadline) {
                    throw new DriverFailure("it is not safe to stop a node: " + blockers.join());
                }
                pass(POLL_MILLIS);
            }
        }

        private void awaitRecovery() throws InterruptedException {
            pass(POLL_MILLIS); // for the end of a tunnel to arrive
            await("all clients to connect", fleet::isConnected);
            step.put("connectedSeconds", seconds());
            await("the wills", fleet::hasAllWills);
        }

        private void execute(String verb, int node) throws InterruptedException {
            LocalCluster.Command command = cluster.begin(verb, node + 1);
            await(command.text(), command::isDone);
        }

        private void begin(String name, int node) {
            System.out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS) + " " + name);
            victim = node;
            fleet.setVictim(victim);
            lostByVictimBefore = lostByVictim();
            step = new Report().put("scenario", "connected-step").put("step", name);
            begunMillis = fleet.nowMillis();
            begunCpuMicros = ProcessMeter.hostBusyMicros();
        }

        private long lostByVictim() {
            return victim == TunnelFleet.NO_NODE ? 0 : cluster.lostLeases(victim + 1);
        }

        private void end() {
            long lost = lostByVictim() - lostByVictimBefore;
            lostByVictimBefore += lost;
            lostByVictims += lost;
            step.put("seconds", seconds())
                    .put("machineCpuSeconds", (ProcessMeter.hostBusyMicros() - begunCpuMicros) / 1e6)
                    .put(
                            "connections",
                            IntStream.range(0, TunnelFleet.NODES)
                                    .mapToObj(fleet::connectedTo)
                                    .toList())
                    .put("victimLeasesLost", lost)
                    .put("survivorLeasesLost", cluster.lostLeases() - lostByVictims);
            fleet.reportStep(step);
            print(step);
        }

        private double seconds() {
            return (fleet.nowMillis() - begunMillis) / 1e3;
        }

        private void pass(long millis) throws InterruptedException {
            for (long until = fleet.nowMillis() + millis; fleet.nowMillis() < until; ) {
                tick();
            }
        }

        private void await(String what, BooleanSupplier condition) throws InterruptedException {
            long deadline = fleet.nowMillis() + timeoutSeconds * 1_000L;
            while (!condition.getAsBoolean()) {
                if (fleet.nowMillis() > deadline) {
                    throw new DriverFailure("timed out waiting for " + what);
                }
                pass(POLL_MILLIS / 2);
            }
        }

        private void tick() throws InterruptedException {
            fleet.tick();
            if (fleet.nowMillis() - progressMillis >= PROGRESS_MILLIS) {
                progressMillis = fleet.nowMillis();
                System.out.println("  after " + (long) seconds() + " s: " + fleet.progress());
            }
            Thread.sleep(TICK_MILLIS);
        }
    }
}
