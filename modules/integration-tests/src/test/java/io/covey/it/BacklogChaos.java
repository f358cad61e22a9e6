package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Replaces disks and nodes of a cluster that holds queues far larger than its memory, and then consumes them. */
@Command(
        name = "scripts/chaos backlog",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "Fills offline queues on three nodes with 512 MiB of heap. Under load, one node loses its disk"
                        + " and rejoins, and a fourth joins; all are killed during that copy; one is drained, and another is"
                        + " killed. Exit status 1: a message was lost, duplicated or reordered, or the cluster did not recover.")
final class BacklogChaos implements Callable<Integer> {
    private static final Duration COPY_TIMEOUT = Duration.ofHours(1);

    @Option(names = "--megabytes", paramLabel = "N", description = "total payload size (default: ${DEFAULT-VALUE})")
    private int megabytes = 5_000;

    @Option(names = "--queues", paramLabel = "N", description = "offline sessions (default: ${DEFAULT-VALUE})")
    private int queues = 1;

    @Option(names = "--set", paramLabel = "key=value", description = "a configuration key for all nodes")
    private List<String> assignments = new ArrayList<>();

    @Option(names = "--dist", required = true, hidden = true)
    private String distribution = "";

    @Option(names = "--work", required = true, hidden = true)
    private String work = "";

    private int rounds;
    private boolean kept = true;

    public static void main(String[] args) {
        System.exit(new CommandLine(new BacklogChaos()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.setProperty("covey.dist", distribution);
        System.setProperty("covey.work", work);
        System.out.println("files in " + work);
        try (ClusterProcesses cluster =
                ClusterProcesses.startWithSpare(3, assignments, List.of("-XX:TieredStopAtLevel=4"))) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            List<NumberedBacklog> backlogs = new ArrayList<>();
            long begun = System.nanoTime();
            for (int i = 0; i < queues; i++) {
                backlogs.add(NumberedBacklog.create(cluster.node(i % 3), "consumer-" + i));
                backlogs.get(i).publish(cluster.node(i % 3), megabytes / queues);
            }
            System.out.println("published " + megabytes + " MB in " + secondsSince(begun) + " s");
            disturb(cluster);
            begun = System.nanoTime();
            for (NumberedBacklog backlog : backlogs) {
                backlog.consumeAll(cluster.node(0));
            }
            System.out.println("received "
                    + backlogs.stream().mapToLong(NumberedBacklog::published).sum() + " messages once and in order, in "
                    + secondsSince(begun) + " s");
        }
        System.out.println(kept ? "all promises kept" : "BROKEN; logs and data of the nodes: " + work);
        return kept ? 0 : 1;
    }

    private void disturb(ClusterProcesses cluster) throws IOException, InterruptedException {
        try (NumberedTraffic traffic = new NumberedTraffic()) {
            traffic.begin(cluster);
            Round.printHead();
            step(traffic, "kill, empty disk", () -> {
                cluster.node(0).kill();
                cluster.replaceDisk(0);
                traffic.awaitProgress(50);
            });
            step(traffic, "return and copy", () -> {
                cluster.restart(0);
                awaitCopied(cluster, 0, 1, 2);
            });
            step(traffic, "join", () -> {
                cluster.launch(3);
                cluster.node(3).awaitReady();
            });
            step(traffic, "kill all", () -> {
                cluster.killAll();
                cluster.restartAll(new int[] {3, 2, 1, 0}, 0);
                awaitCopied(cluster, 0, 1, 2, 3);
            });
            step(traffic, "drain", () -> drain(cluster.node(1)));
            step(traffic, "kill", () -> {
                cluster.node(1).terminate();
                cluster.node(2).kill();
            });
            kept &= traffic.finish().isKept();
        }
    }

    private void step(NumberedTraffic traffic, String name, Round.Event event)
            throws IOException, InterruptedException {
        traffic.moveSome(new Random(rounds));
        traffic.awaitProgress(50);
        int before = traffic.acknowledged();
        long begun = System.nanoTime();
        traffic.mark();
        event.happen();
        traffic.awaitProgress(20);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        long gap = traffic.longestGapMillis();
        NumberedTraffic.Tally tally = traffic.settle();
        kept &= tally.isKept();
        int acknowledged = traffic.acknowledged() - before;
        ChaosTally.Row row = new ChaosTally.Row(
                1, 0, acknowledged, tally.lost(), tally.duplicated(), tally.reordered(), gap, gap, millis);
        new Round(tally, row).print(++rounds, name, List.of());
    }

    /** Waits until these nodes have been ready and fully replicated for longer than their metrics can lag. */
    static void awaitCopied(ClusterProcesses cluster, int... nodes) {
        Waiting.atMost(COPY_TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .during(Duration.ofSeconds(3))
                .until(() -> IntStream.of(nodes)
                        .mapToObj(cluster::node)
                        .allMatch(node -> node.isReady()
                                && node.get("/metrics").contains("\ncovey_partitions_under_replicated 0.0")));
    }

    static void drain(NodeProcess node) {
        node.post("/api/v1/node/drain?deadline=" + COPY_TIMEOUT.toSeconds());
        Waiting.atMost(COPY_TIMEOUT).pollInterval(Duration.ofMillis(250)).until(() -> !node.get("/api/v1/node/drain")
                .contains("\"draining\""));
        assertThat(node.get("/api/v1/node/drain")).contains("\"drained\"");
    }

    private static long secondsSince(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
    }
}
