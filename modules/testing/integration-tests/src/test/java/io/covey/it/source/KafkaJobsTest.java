package io.covey.it.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import io.covey.it.sink.KafkaServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka feeds a declared group while its workers are redeployed and the nodes restart. Only bad jobs become dead letters. */
@NullMarked
@Tag("faults")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class KafkaJobsTest {
    private static final int NODES = 3;
    private static final int DEPLOYMENTS = 10;
    private static final int JOBS_PER_DEPLOYMENT = 1_000;
    private static final int BAD = 700;

    private final Set<Integer> done = ConcurrentHashMap.newKeySet();
    private final Map<String, Wire> workers = new ConcurrentHashMap<>();
    private final ScheduledExecutorService jobs = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService readers = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        readers.shutdownNow();
        jobs.shutdownNow();
    }

    @Test
    void exactlyTheFailingJobsBecomeDeadLetters(@TempDir Path directory) throws Exception {
        try (KafkaServer kafka = new KafkaServer(directory);
                SourceTopic topic = new SourceTopic(kafka, "jobs", 6);
                ClusterProcesses cluster = ClusterProcesses.start(NODES, topic.settings())) {
            GroupClients.covey(
                    0,
                    cluster.node(0),
                    "groups declare jobs --filter jobs/# --ack-timeout 30s --max-deliveries 3 --retry-delay 1s");
            IntStream.range(0, NODES).forEach(index -> readers.execute(() -> work(cluster, index)));

            for (int round = 0; round < DEPLOYMENTS; round++) {
                int first = round * JOBS_PER_DEPLOYMENT;
                for (int job = first; job < first + JOBS_PER_DEPLOYMENT; job++) {
                    var unused = topic.sendLater("d" + job % 50, Bytes.utf8("" + job));
                }
                Waiting.until("the workers have begun", () -> done.size() > first);
                jobs.execute(() -> workers.values().forEach(wire -> wire.sendToTheDeaf(new byte[] {(byte) 0xE0, 0})));
                if (round % NODES == 1) {
                    cluster.node(round / NODES).terminate();
                    cluster.restart(round / NODES);
                    cluster.awaitCopied();
                }
            }

            Waiting.until("all healthy jobs are done", () -> done.size() == DEPLOYMENTS * (JOBS_PER_DEPLOYMENT - 1));
            GroupClients.awaitCounts(cluster.node(0), "jobs", 0, DEPLOYMENTS);
            assertThat(new JsonObject(cluster.node(1).get("/api/v1/groups/jobs/dead-letters"))
                            .getJsonArray("deadLetters"))
                    .map(letter -> ((JsonObject) letter).getString("payload"))
                    .hasSize(DEPLOYMENTS)
                    .doesNotHaveDuplicates()
                    .allMatch(payload -> payload.endsWith("" + BAD));
        }
    }

    /** Runs all received jobs concurrently, and moves to the next node whenever the connection closes. */
    private void work(ClusterProcesses cluster, int index) {
        for (int node = index; !readers.isShutdown(); node++) {
            try (Wire wire = GroupClients.connect(cluster.node(node % NODES), Mqtt.V5, "worker" + index)) {
                workers.put("worker" + index, GroupClients.join(wire, GroupClients.JOBS));
                for (Packet packet = wire.nextOrEnd(); packet != null; packet = wire.nextOrEnd()) {
                    Packet job = packet;
                    if (job.type() == Packet.PUBLISH) {
                        var unused = jobs.schedule(() -> finish(wire, job), job.id() * 7L % 30, TimeUnit.MILLISECONDS);
                    }
                }
            } catch (IOException | AssertionError disconnected) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50)); // a worker that never returns fails the test
            }
        }
    }

    private boolean finish(Wire wire, Packet job) throws IOException {
        int number = Integer.parseInt(job.text());
        if (number % JOBS_PER_DEPLOYMENT == BAD) {
            wire.drop();
            return false;
        }
        wire.accept(job);
        return done.add(number);
    }
}
