package io.covey.it.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.Mosquitto;
import io.covey.it.NodeProcess;
import io.covey.it.differential.Script.Burst;
import io.covey.it.differential.Script.Ending;
import io.covey.it.differential.Script.Step;
import io.covey.protocol.ProtocolViolation;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays generated scripts against Mosquitto, a standalone node and a cluster. Clients must see no difference. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MosquittoDifferentialTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SHRINKING_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SHRINKING_MAX =
            Duration.ofSeconds(Long.getLong("covey.differential.shrink-seconds", 90));

    private final List<AutoCloseable> started = new ArrayList<>();
    private final List<List<NodeProcess>> deployments = new ArrayList<>();
    private int mosquittoPort;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Mosquitto mosquitto = Mosquitto.start(
                directory, "max_queued_messages 1000000", "max_inflight_messages 30000", "set_tcp_nodelay true");
        started.add(mosquitto);
        mosquittoPort = mosquitto.port();
        // Shared nodes will not do, because the metrics must count the publishes of these clients only.
        int[] ports = LoopbackPorts.free(2);
        NodeProcess standalone = NodeProcess.start("differential", ports[0], ports[1], List.of("node.event-loops=2"));
        started.add(standalone::kill);
        standalone.awaitReady();
        deployments.add(List.of(standalone));

        ClusterProcesses cluster = ClusterProcesses.start(3);
        started.add(cluster);
        cluster.awaitCopied();
        deployments.add(List.of(cluster.node(0), cluster.node(1), cluster.node(2)));
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable broker : started) {
            broker.close();
        }
    }

    @ParameterizedTest
    @MethodSource
    void fixedSeeds(long seed) {
        check(seed);
    }

    static LongStream fixedSeeds() {
        long first = Long.getLong("covey.differential.seed", 1);
        return LongStream.range(first, first + Long.getLong("covey.differential.seeds", 5));
    }

    @Test
    @Tag("search")
    void newSeeds() {

        new SplittableRandom().longs(30, 0, Integer.MAX_VALUE).forEach(this::check);
    }

    @Test
    @Tag("search")
    void largeMessagesFillTheWindowOfASlowReader() {
        check(994_358_630);
    }

    @Test
    void aFailureShrinksToItsCause() {
        Script shrunk = ScriptGenerator.generate(1)
                .shrink(script -> script.steps().stream()
                        .flatMap(step -> step.actions().stream())
                        .anyMatch(Burst.class::isInstance));

        assertThat(shrunk.steps()).hasSize(1);
        assertThat(shrunk.steps().get(0).actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Burst.class, burst -> assertThat(burst.count()).isOne());
    }

    private void check(long seed) {
        Script script = ScriptGenerator.generate(seed);
        for (List<NodeProcess> nodes : deployments) {
            String difference = compare(script, nodes, TIMEOUT);
            if (difference != null) {
                throw new AssertionError("-Dcovey.differential.seed=%d, %d node(s): %s%nShrunk: %s"
                        .formatted(seed, nodes.size(), difference, shrink(script, nodes)));
            }
        }
    }

    private String shrink(Script script, List<NodeProcess> nodes) {
        long deadline = System.nanoTime() + SHRINKING_MAX.toNanos();
        ArrayDeque<String> failures = new ArrayDeque<>(List.of("no smaller script failed"));
        Script smallest = script.shrink(candidate -> {
            String difference = System.nanoTime() - deadline < 0 ? compare(candidate, nodes, SHRINKING_TIMEOUT) : null;
            return difference != null && failures.add(difference);
        });
        return failures.getLast() + "\n" + smallest;
    }

    /** Returns the first difference or stall, or null. */
    private @Nullable String compare(Script script, List<NodeProcess> nodes, Duration timeout) {
        String position = "start";
        try (Playback mosquitto = new Playback(List.of(mosquittoPort), List.of(), timeout);
                Playback covey =
                        new Playback(nodes.stream().map(NodeProcess::mqttPort).toList(), nodes, timeout)) {
            List<Step> steps = Playback.withAudit(script);
            for (int i = 0; i < steps.size(); i++) {
                Step step = steps.get(i);
                position = "step " + i + " on Mosquitto";
                Observation expected = mosquitto.play(step, 0);
                position = "step " + i;
                String difference = covey.play(step, expected.size()).differenceFrom(expected);
                if (difference == null && step.ending() == Ending.RESET) {
                    expected = mosquitto.reset(step.client());
                    difference = covey.reset(step.client()).differenceFrom(expected);
                }
                if (difference != null) {
                    return position + ": " + difference;
                }
            }
            return null;
        } catch (IOException | AssertionError | ConditionTimeoutException | ProtocolViolation failure) {
            return position + ": " + failure;
        }
    }
}
