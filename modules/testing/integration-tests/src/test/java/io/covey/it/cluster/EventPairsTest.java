package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.NumberedTraffic;
import io.covey.it.Waiting;
import io.covey.it.cluster.NodeFaults.Fault;
import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs pairs of a fault on one node and an operation on another, in both orders. Once a healthy majority is present,
 * every publisher continues within 15 s while the fault lasts, and nothing is lost [degraded progress].
 *
 * <p>A run takes the pairs that once stopped a cluster, and a sample of the others that changes daily.
 * {@code -Dcovey.seed=N} repeats a sample, {@code -Dcovey.pairs=N} sets its size, and
 * {@code -Dcovey.only=REGEX} restricts it.
 */
@Tag("faults")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class EventPairsTest {
    private static final long PROGRESS_MILLIS_MAX = 15_000;
    private static final int WITNESS = 0;
    private static final int FAULTY = 1;
    private static final int OPERATED = 2;
    private static final int SPARE = 3;

    /** A hung read shows only with queues on disk, and a cut link is a fault of two nodes. */
    private static final Set<Fault> FAULTS = EnumSet.complementOf(EnumSet.of(Fault.READ_HANGS, Fault.LINK_CUT));

    private final NumberedTraffic traffic = new NumberedTraffic();
    private ClusterProcesses cluster;
    private NodeFaults faults;
    private CompletableFuture<?> backup = CompletableFuture.completedFuture(null);

    @TempDir
    Path directory;

    enum Operation {
        START,
        RESTART,
        JOIN,
        DRAIN,
        READMISSION,
        /** The restart of the last node that holds the previous format version, with that release's two replicas. */
        UPGRADE,
        BACKUP
    }

    record Pair(Fault fault, Operation operation, boolean faultFirst) {}

    static Stream<Pair> pairs() {
        List<Pair> all = new ArrayList<>();
        for (Fault fault : FAULTS) {
            for (Operation operation : Operation.values()) {
                all.add(new Pair(fault, operation, true));
                all.add(new Pair(fault, operation, false));
            }
        }
        long seed = Long.getLong("covey.seed", LocalDate.now(ZoneOffset.UTC).toEpochDay());
        System.out.println("-Dcovey.seed=" + seed);
        Collections.shuffle(all, new Random(seed));
        return Stream.concat(
                        Stream.of(
                                new Pair(Fault.DISK_HANGS, Operation.RESTART, false),
                                new Pair(Fault.DISK_HANGS, Operation.READMISSION, false),
                                new Pair(Fault.BUS_INBOUND_BLOCKED, Operation.RESTART, true)),
                        all.stream()
                                .filter(pair -> pair.toString().matches(System.getProperty("covey.only", ".*")))
                                .limit(Integer.getInteger("covey.pairs", 3)))
                .distinct();
    }

    @BeforeEach
    void prepare() throws Exception {
        cluster = ClusterProcesses.prepareWithSpare(3, List.of(), List.of());
        faults = new NodeFaults(cluster);
    }

    private void start() throws Exception {
        for (int node = 0; node < SPARE; node++) {
            cluster.launch(node);
        }
        awaitSafe(3);
        List<Integer> ports = IntStream.range(0, SPARE)
                .mapToObj(node -> cluster.node(node).mqttPort())
                .toList();
        traffic.subscribe("reader", ports);
        traffic.publish("writer-qos1", 1, ports);
        traffic.publish("writer-qos2", 2, ports);
        traffic.awaitProgress(200);
    }

    @AfterEach
    void stop() throws IOException {
        try {
            traffic.close();
            faults.close();
        } finally {
            cluster.close();
        }
    }

    @Timed
    @ParameterizedTest
    @MethodSource("pairs")
    void aHealthyMajorityServes(Pair pair) throws Exception {
        if (pair.operation == Operation.UPGRADE) {
            useFormat(String.valueOf(FormatVersion.OLDEST));
        }
        start();
        if (pair.operation == Operation.UPGRADE) {
            useFormat("auto");
            for (int node : List.of(WITNESS, FAULTY)) {
                cluster.node(node).terminate();
                cluster.restart(node);
                awaitSafe(3);
            }
        }
        if (pair.operation == Operation.DRAIN) {
            cluster.launch(SPARE);
            awaitSafe(4);
        }
        if (pair.faultFirst) {
            faults.degrade(FAULTY, pair.fault, WITNESS);
        }
        long joins = joins().size();
        begin(pair.operation);
        if (!pair.faultFirst) {
            faults.degrade(FAULTY, pair.fault, WITNESS);
        }
        finish(pair.operation, joins);

        Instant began = Instant.now();
        traffic.awaitProgress(20);
        Instant continued = Instant.now();
        if (pair.operation == Operation.READMISSION) {
            // Votes in flight can exclude the node after it looks healthy. The majority then exists only from its join.
            began = joins().stream().filter(began::isBefore).findFirst().orElse(began);
        }
        long millis = Duration.between(began, continued).toMillis();
        System.out.println(pair + " continued after " + millis + " ms");
        TimeBounds.check("progress after " + pair, millis, PROGRESS_MILLIS_MAX);

        faults.heal();
        backup.get(); // it may fail, but must end
        traffic.awaitProgress(200);
        traffic.finishAndVerify(400);
    }

    private void useFormat(String version) {
        cluster.configure(node -> List.of("cluster.backup-count=1", "cluster.format-version=" + version));
    }

    private void begin(Operation operation) throws Exception {
        switch (operation) {
            case START -> cluster.node(OPERATED).kill();
            case RESTART, UPGRADE -> cluster.node(OPERATED).terminate();
            case JOIN -> cluster.launch(SPARE);
            case DRAIN -> cluster.node(SPARE).post("/api/v1/node/drain?deadline=60");
            case BACKUP ->
                backup = CompletableFuture.supplyAsync(() -> CoveyCommand.attempt(
                        "",
                        List.of(
                                "backup",
                                "--to",
                                directory.resolve("backup").toString(),
                                "--management",
                                "http://127.0.0.1:" + cluster.node(OPERATED).managementPort())));
            case READMISSION -> {
                faults.degrade(OPERATED, Fault.DISK_SLOW, WITNESS);
                // With a fault on two of the three nodes, neither can be excluded.
                Waiting.until(
                        "the slow disk is noticed",
                        () -> status().encode().matches(".*node_(excluded|degraded)[^}]*node3.*"));
            }
        }
    }

    /** Completes the operation as far as it does not depend on the faulty node, so that a healthy majority is present. */
    private void finish(Operation operation, long joinsBefore) throws Exception {
        switch (operation) {
            case START, RESTART, UPGRADE -> {
                cluster.launch(OPERATED);
                Waiting.until("the node has joined", () -> joins().size() > joinsBefore);
            }
            case READMISSION -> {
                faults.healDisk(OPERATED);
                // The votes may already have been cast.
                Waiting.until(
                        "the node is excluded or healthy",
                        () -> !status().encode().matches(".*node_degraded[^}]*node3.*"));
                // Either node can decide first.
                String logs = cluster.node(WITNESS).log() + cluster.node(FAULTY).log();
                if (logs.contains("excluding a degraded node: its disk operations are very slow or hang; node=node3")) {
                    Waiting.until("the node has joined", () -> joins().size() > joinsBefore);
                }
            }
            case JOIN, DRAIN, BACKUP -> {}
        }
    }

    /** Returns the times at which the witness has seen the operated node join. */
    private List<Instant> joins() {
        try {
            return cluster.node(WITNESS)
                    .log()
                    .lines()
                    .filter(line -> line.contains("node joined the cluster; node=node3"))
                    .map(line -> Instant.parse(line.substring(0, line.indexOf(' '))))
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void allMachinesAreReplacedOneByOne() throws Exception {
        start();
        for (int node = 0; node < SPARE; node++) {
            cluster.node(node).kill();
            cluster.replaceDisk(node);
            cluster.restart(node);
            awaitSafe(3);
            traffic.awaitProgress(100);
        }
        traffic.finishAndVerify(400);
    }

    @Test
    void aNodeWithALongerMemberListServesAfterTwoOthersAreDrained() throws Exception {
        start();
        String all = IntStream.rangeClosed(0, SPARE)
                .mapToObj(node -> "127.0.0.1:" + cluster.clusterPorts().get(2 * node))
                .collect(Collectors.joining(","));
        cluster.configure(node -> List.of("cluster.members=" + all));
        cluster.launch(SPARE);
        cluster.node(SPARE).awaitReady();
        for (int node : List.of(FAULTY, OPERATED)) {
            cluster.node(node).post("/api/v1/node/drain?deadline=90");
            Waiting.until(
                    "the drain has ended",
                    () -> cluster.node(node).get("/api/v1/node/drain").contains("\"drained\""));
        }

        Waiting.atMost(Duration.ofMinutes(1)).during(Duration.ofSeconds(8)).until(cluster.node(SPARE)::isReady);
        traffic.awaitProgress(200);
        traffic.finishAndVerify(400);
    }

    @Test
    void aDiskThatHangsHalfOfTheTimeIsAFinding() throws Exception {
        start();
        for (int episode = 0; episode < 3; episode++) {
            faults.degrade(FAULTY, Fault.DISK_HANGS, WITNESS);
            TimeUnit.SECONDS.sleep(3);
            faults.heal();
            TimeUnit.SECONDS.sleep(3);
        }

        assertThat(status().encode()).contains("the disk of node2 has stalled 3 times in the last minute");
        traffic.finishAndVerify(400);
    }

    private void awaitSafe(int nodes) throws Exception {
        for (int node = 0; node < nodes; node++) {
            cluster.node(node).awaitReady();
        }
        Waiting.atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    JsonObject status = status();
                    assertThat(status.getJsonArray("stopBlockers")).isEmpty();
                    assertThat(status.getJsonArray("nodes")).hasSize(nodes);
                });
    }

    private JsonObject status() {
        return new JsonObject(cluster.node(WITNESS).get("/api/v1/nodes"));
    }
}
