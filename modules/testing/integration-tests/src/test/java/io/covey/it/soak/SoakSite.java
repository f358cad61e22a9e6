package io.covey.it.soak;

import io.covey.it.Authority;
import io.covey.it.ClusterProcesses;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.SmallVolume;
import io.covey.it.cluster.NodeFaults;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.power.LoopVolume;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Everything that a soak run operates: the cluster, the systems around it, the clients and the ledger. */
@NullMarked
final class SoakSite {
    /** A declared group needs its own rule. */
    static final String OPEN_ACL = "allow subscribe $share/#; allow all";

    final MessageLedger ledger = new MessageLedger(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    final SoakTasks tasks = new SoakTasks(ledger);
    final SoakClients clients = new SoakClients();
    final SoakOptions options;
    final SoakSinkTargets targets;
    final SoakCluster cluster;
    final NodeFaults faults;
    final Path directory;

    /** Draws the choices of the actions. */
    final Random random;

    volatile boolean diskFull;

    private final long begunNanos = System.nanoTime();
    private final Path remoteData = NodeProcess.newData("remote");
    private volatile NodeProcess remote;

    /** The volume of each node if the run cuts the power, and otherwise empty. */
    final List<LoopVolume> devices = new ArrayList<>();

    /** Mounts the volumes, and starts everything but the cluster and its clients. */
    SoakSite(SoakOptions options, SoakCleanup cleanup) throws Exception {
        this.options = options;
        random = new Random(options.seed);
        directory = NodeProcess.work();
        List<SmallVolume> volumes = options.mountsVolumes ? mountVolumes(cleanup) : plainDirectories();

        Path database = Files.createTempDirectory("covey-soak-database");
        cleanup.add(() -> Authority.run(List.of("rm", "-r", database.toString())));
        targets = new SoakSinkTargets(database);
        cleanup.add(targets::stop);
        targets.start();
        targets.createTable();

        if (options.distribution == null) { // another distribution may not support sources
            clients.source = new SoakSource(Files.createTempDirectory(directory, "kafka"), ledger, cleanup);
        }
        int[] ports = LoopbackPorts.free(2);
        remote = NodeProcess.start("remote", ports[0], ports[1], remoteData, List.of());
        cleanup.add(() -> remote.kill());

        List<String> java = List.of("-Xmx" + options.heapMib + "m", "-XX:+ExitOnOutOfMemoryError");
        ClusterProcesses processes = ClusterProcesses.prepareWithSpare(options.nodes, settings(), java);
        cleanup.add(processes::close);
        faults = new NodeFaults(processes);
        cleanup.add(faults::close);
        cluster = new SoakCluster(processes, volumes, ledger, tasks);
        cleanup.add(clients::close);
        cleanup.add(tasks::close);
    }

    private List<SmallVolume> mountVolumes(SoakCleanup cleanup) throws IOException, InterruptedException {
        List<SmallVolume> volumes = new ArrayList<>();
        for (int i = 0; i <= options.nodes; i++) {
            SmallVolume volume = mount(directory.resolve(SoakCluster.name(i) + "-volume"), cleanup);
            volumes.add(volume);
            cleanup.add(() -> {
                if (!ledger.violations().isEmpty()) {
                    Authority.run(List.of(
                            "cp", "-rT", "--sparse=always", volume.path().toString(), volume.path() + "-copy"));
                }
            });
        }
        return volumes;
    }

    private SmallVolume mount(Path path, SoakCleanup cleanup) throws IOException, InterruptedException {
        if (options.cutsPower()) {
            SmallVolume ram = SmallVolume.mount(Path.of(path + "-device"), options.volumeMib + 1);
            cleanup.add(ram::unmount);
            LoopVolume device = LoopVolume.create(path, ram.path().resolve("image"), options.volumeMib);
            cleanup.add(device::delete);
            devices.add(device);
            return new SmallVolume(path);
        }
        SmallVolume volume = SmallVolume.mount(path, options.volumeMib);
        cleanup.add(volume::unmount);
        return volume;
    }

    private List<SmallVolume> plainDirectories() throws IOException {
        List<SmallVolume> volumes = new ArrayList<>();
        for (int i = 0; i <= options.nodes; i++) {
            volumes.add(new SmallVolume(NodeProcess.newData(SoakCluster.name(i))));
        }
        return volumes;
    }

    private List<String> settings() throws IOException {
        List<String> settings = new ArrayList<>(targets.settings());
        settings.addAll(SoakWorkload.bridgeSettings(remotePort()));
        // With an empty password file, only stored users can connect.
        settings.add("auth.password-file=" + Files.createTempFile(directory, "passwords", ""));
        settings.add("access.denied-delivery=drop"); // the ledger checks that such drops are reported
        settings.add("cluster.backup-count=" + options.backups);
        settings.addAll(options.hasDefaultStallTimeout() ? List.of(SoakGroup.NAMES) : SoakGroup.SETTINGS);
        if (options.distribution == null) {
            settings.add(SoakGroup.SPREAD_EARLY);
            settings.addAll(List.of("tenancy.attribute=tenant", "tenancy.required=false"));
            settings.addAll(SoakJobs.SETTINGS);
            settings.add(SoakReceipts.SETTING);
            settings.addAll(targets.plugin.install());
        }
        if (clients.source != null) {
            settings.addAll(clients.source.settings());
        }
        settings.addAll(options.settings);
        return settings;
    }

    /** Starts the cluster, and draws the workload. */
    void startCluster() throws IOException, InterruptedException {
        cluster.launch(cluster.initialNodes());
        remote.awaitReady();
        cluster.awaitHealthy();
        cluster.storeUser(SoakClients.USER, "deny publish unused");
        cluster.configure("access.rules", OPEN_ACL);
        tasks.await("the bridge has subscribed", () -> NodeMetrics.of(remote).sum("mqtt_subscriptions") > 0);
        new SoakWorkload(this, random).draw();
    }

    void startClients() throws InterruptedException {
        // A wait counts from the previous check, so checks begin before the clients, which may take a minute to
        // connect.
        tasks.repeat("check the ledger", 500, ledger::check);
        clients.start(tasks, ledger);
        tasks.repeat("collect the sinks' rows", 1_000, () -> targets.collect(ledger));
        for (int node = 0; options.distribution == null && node <= options.nodes; node++) {
            int index = node;
            tasks.repeat("check the verdict of " + SoakCluster.name(index), 1_000, () -> checkVerdict(index));
        }
    }

    /** Checks that no node reports health while a publisher is stalled, both before and after the request. */
    private void checkVerdict(int node) {
        List<SoakPublisher> stalled =
                clients.publishers.stream().filter(SoakPublisher::isStalled).toList();
        if (!stalled.isEmpty() && cluster.claimsHealth(node)) {
            stalled.stream()
                    .filter(SoakPublisher::isStalled)
                    .forEach(publisher -> ledger.violation(
                            SoakCluster.name(node) + " reports health while " + publisher.clientId + " is stalled"));
        }
    }

    void killRemote() throws InterruptedException {
        remote.kill();
    }

    void restartRemote() throws IOException, InterruptedException {
        remote = NodeProcess.start("remote", remote.mqttPort(), remote.managementPort(), remoteData, List.of());
        remote.awaitReady();
    }

    int remotePort() {
        return remote.mqttPort();
    }

    /** Draws some of the running nodes, and names them in the timeline. */
    List<Integer> drawNodes(int count) {
        List<Integer> nodes = new ArrayList<>(cluster.runningNodes());
        Collections.shuffle(nodes, random);
        List<Integer> drawn = nodes.subList(0, count);
        log("  " + drawn.stream().map(SoakCluster::name).collect(Collectors.joining(", ")));
        return drawn;
    }

    int drawNode() {
        return drawNodes(1).get(0);
    }

    /** Sleeps for a time that is drawn from a range of milliseconds. */
    void sleepBetween(int least, int most) throws InterruptedException {
        tasks.sleep(random.nextInt(least, most));
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - begunNanos);
    }

    /** Prints a line of the timeline, with the time of day by which to find it in the nodes' logs. */
    void log(String event) {
        System.out.printf(
                "%tT %5d s  %s%n",
                LocalTime.now(ZoneId.systemDefault()), elapsed().toSeconds(), event);
    }
}
