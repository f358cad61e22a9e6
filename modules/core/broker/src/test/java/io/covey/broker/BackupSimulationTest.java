package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.BackupPause;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.ByteReader;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubRec;
import io.covey.routing.ShardAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Backs up a cluster in virtual time while every kind of outbox effect is in transit, and restores it. What was
 * acknowledged before the backup, and not consumed, must arrive afterwards [consistent backup].
 */
@NullMarked
@Tag("slow")
class BackupSimulationTest {
    private static final int SEEDS = Integer.getInteger("covey.backup.seeds", 40);
    private static final int EXPIRY_SECONDS = 3_600;
    private static final List<String> WORKERS = List.of("worker-1", "worker-2", "worker-3");

    /** A declared group whose member rejects every job. */
    private static final String REJECTING = "$share/rejecting/rejected";

    @ParameterizedTest
    @ValueSource(ints = {FormatVersion.OLDEST, FormatVersion.NEWEST})
    void everyEffectInTransitSurvivesARestore(int format) {
        Set<Class<?>> inTransit = new HashSet<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(seed, format, true);
            assertThat(run.violations()).as("seed %d", seed).isEmpty();
            inTransit.addAll(run.inTransit);
        }

        Set<Class<?>> effects = new HashSet<>(List.of(OutboxEffect.class.getPermittedSubclasses()));
        effects.remove(OutboxEffect.OfferToConnection.class); // only Covey 0.1 has created these
        effects.remove(OutboxEffect.CheckPublishers.class); // carries no message, and a later Tick repeats it
        if (format < FormatVersion.KEPT_GROUP_OWNERS) {
            effects.remove(OutboxEffect.CheckDeadLetters.class);
        }
        assertThat(inTransit).isEqualTo(effects);
    }

    @ParameterizedTest
    @ValueSource(ints = {FormatVersion.OLDEST, FormatVersion.NEWEST})
    void copyingWithoutThePauseIsCaught(int format) {
        assertThat(LongStream.rangeClosed(1, SEEDS)
                        .anyMatch(seed ->
                                !new Run(seed, format, false).violations().isEmpty()))
                .isTrue();
    }

    private static final class Run {
        private final Random random;
        private final boolean pauses;
        private final TestCluster cluster = new TestCluster();
        private final List<TestCluster.TestNode> nodes;
        private final Map<String, TestClient> connected = new LinkedHashMap<>();
        private final List<TestClient> consumers = new ArrayList<>();
        private final Map<String, TestClient> devices = new TreeMap<>();
        private final Map<Integer, String> published = new HashMap<>();
        private final Set<String> expected = new HashSet<>();
        private final Set<Class<?>> inTransit = new HashSet<>();

        /** The pause of each partition's owner. The owners pause at different times. */
        private final Map<Integer, BackupPause> paused = new HashMap<>();

        private final Map<Integer, byte[]> snapshots = new HashMap<>();
        private final TestClient publisher;
        private final TestClient rejecting;
        private int rejected;

        Run(long seed, int format, boolean pauses) {
            int spreadAfter = seed % 2 == 0 ? (int) (seed % 20) + 1 : 0;
            cluster.atFormat(format)
                    .with(NodeSettings.SINGLE.with(
                            new SharedPolicies(SharedStrategy.ROUND_ROBIN, Map.of(), 30_000, spreadAfter)));
            this.nodes = List.of(cluster.start(1, 2), cluster.start(2, 2));
            this.random = new Random(seed);
            this.pauses = pauses;
            publisher = client().connect("publisher-" + seed, true, 0);
            consumer("reader", EXPIRY_SECONDS).subscribe("plain", QoS.EXACTLY_ONCE);
            TestClient replaced = client().connect("replaced", false, EXPIRY_SECONDS);
            replaced.subscribe("moved", QoS.EXACTLY_ONCE);
            replaced.disconnect();
            consumer("monitor", EXPIRY_SECONDS).subscribe("$events/client_disconnected", QoS.AT_LEAST_ONCE);
            WORKERS.forEach(
                    id -> consumer(id, EXPIRY_SECONDS).subscribe("$share/g" + seed + "/jobs", QoS.EXACTLY_ONCE));
            consumer("transient", 0).subscribe("$share/g" + seed + "/jobs", QoS.AT_LEAST_ONCE);
            nodes.get(0)
                    .node
                    .declareGroups(Map.of(
                            REJECTING,
                            new GroupDeclaration(
                                    "rejecting",
                                    new SharedPolicy(SharedStrategy.ROUND_ROBIN, 30_000),
                                    QueueLimits.BUCKET_DEFAULTS,
                                    null,
                                    new GroupDeclaration.Retries(0, 3, 1 << 20))));
            rejecting = client().connect("rejecting", true, 0);
            rejecting.acknowledges = false;
            rejecting.subscribe(REJECTING, QoS.AT_LEAST_ONCE);
            for (int i = 0; i < 30; i++) {
                String id = "device-" + i;
                Connect.Will will = new Connect.Will(
                        "plain",
                        ("will of " + id).getBytes(StandardCharsets.UTF_8),
                        QoS.EXACTLY_ONCE,
                        false,
                        Properties.EMPTY);
                devices.put(id, client().connect(id, true, 0, will));
                expected.addAll(List.of("will of " + id, "event of " + id));
            }
            cluster.buckets.script = this::fault;
        }

        private TestClient client() {
            return nodes.get(random.nextInt(2)).client(random.nextInt(2));
        }

        private TestClient consumer(String id, int expirySeconds) {
            TestClient client = client();
            client.receiveMaximum = 1 + random.nextInt(4);
            consumers.add(client);
            connected.put(id, client);
            return client.connect(id, false, expirySeconds);
        }

        private long nowMillis() {
            return cluster.time.nowMicros() / 1_000;
        }

        private TestBuckets.Fault fault(TestBuckets.Submission submission) {
            BackupPause pause = paused.get(submission.partition());
            if (pauses && pause != null && pause.isPaused(submission.partition(), nowMillis())) {
                return TestBuckets.Fault.REFUSED;
            }
            return random.nextInt(30) == 0 ? TestBuckets.Fault.ANSWER_LOST : TestBuckets.Fault.NONE;
        }

        private void work(int steps) {
            for (int step = 0; step < steps; step++) {
                for (String topic : List.of("jobs", "jobs", "$delayed/1/plain")) {
                    String payload = topic + " " + published.size();
                    published.put(publisher.publish(topic, payload, QoS.EXACTLY_ONCE), payload);
                }
                rejectJobs();
                String payload = "moved " + published.size();
                published.put(publisher.publish("moved", payload, QoS.EXACTLY_ONCE), payload);
                nodes.get(step % 2).node.moveQueue("replaced", "reader", outcome -> {});
                TestClient device = devices.remove("device-" + random.nextInt(100));
                if (device != null) {
                    device.breakConnection();
                }
                String id = WORKERS.get(random.nextInt(WORKERS.size()));
                TestClient worker = Objects.requireNonNull(connected.get(id));
                if (!worker.acknowledges && random.nextBoolean()) {
                    worker.breakConnection();
                    consumer(id, EXPIRY_SECONDS);
                } else if (random.nextInt(3) == 0) {
                    worker.acknowledges = false;
                }
                cluster.tick();
                cluster.time.pass(random.nextInt(20));
            }
        }

        private void rejectJobs() {
            String payload = "rejected " + published.size();
            published.put(publisher.publish("rejected", payload, QoS.EXACTLY_ONCE), payload);
            List<TestClient.Got> jobs = rejecting.all(TestClient.Got.class);
            while (rejected < jobs.size()) {
                rejecting.packet(
                        new PubAck(jobs.get(rejected++).packetId(), ReasonCode.UNSPECIFIED_ERROR, Properties.EMPTY));
            }
        }

        private void backUp() {
            publisher
                    .all(PubRec.class)
                    .forEach(received -> expected.add(Objects.requireNonNull(published.get(received.packetId()))));
            List<Integer> partitions = new ArrayList<>(
                    IntStream.range(0, TestCluster.PARTITIONS).boxed().toList());
            // A member whose session ends notifies its group.
            TestClient leaving = client().connect("leaving", true, 1);
            leaving.subscribe("$share/idle/none", QoS.AT_LEAST_ONCE);
            client().packet(new Connect(
                    ProtocolVersion.V5, false, true, 60, Properties.EMPTY, "leaving", null, null, null));
            Collections.shuffle(partitions, random);
            for (int partition : partitions) {
                BackupPause pause = new BackupPause(TestCluster.PARTITIONS, nowMillis());
                pause.mark(partition, cluster.buckets.owner(partition));
                paused.put(partition, pause);
                work(random.nextInt(3));
            }
            received(consumers).forEach(expected::remove);
            Collections.shuffle(partitions, random);
            for (int partition : partitions) {
                Bucket bucket = cluster.buckets.owner(partition);
                assertThat(Objects.requireNonNull(paused.get(partition)).resume(partition, bucket, nowMillis())
                                || !pauses)
                        .isTrue();
                snapshots.put(partition, bucket.serialize().toByteArray());
                work(random.nextInt(5));
            }
            if (!pauses) {
                received(consumers).forEach(expected::remove);
            }
        }

        /** Returns the messages that are missing or duplicated after the restore, and the workers that get nothing. */
        List<String> violations() {
            work(90 + random.nextInt(20));
            backUp();
            TestCluster restored = new TestCluster().atFormat(cluster.buckets.format);
            restored.time.pass(nowMillis());
            snapshots.forEach(restored.buckets::restore);
            snapshots.values().forEach(this::recordOutbox);
            TestCluster.TestNode node = restored.startRestored(3);
            Map<String, TestClient> clients = new LinkedHashMap<>();
            for (String id : Stream.concat(WORKERS.stream(), Stream.of("reader", "replaced", "monitor"))
                    .toList()) {
                TestClient client = node.client();
                client.receiveMaximum = 1;
                clients.put(id, client.connect(id, false, EXPIRY_SECONDS));
            }
            TestClient accepting = node.client().connect("accepting", true, 0);
            accepting.subscribe(REJECTING, QoS.AT_LEAST_ONCE);
            clients.put("accepting", accepting);
            IntStream.range(0, 30).forEach(round -> restored.deliverOutboxes());
            TestClient later = node.client().connect("later", true, 0);
            IntStream.range(0, 6).forEach(i -> later.publish("jobs", "later " + i, QoS.EXACTLY_ONCE));
            restored.deliverOutboxes();

            List<String> violations = new ArrayList<>();
            Set<String> seen = new HashSet<>();
            Stream.concat(received(List.copyOf(clients.values())), deadLetters(restored, node))
                    .filter(each -> !seen.add(each))
                    .forEach(each -> violations.add("duplicated: " + each));
            expected.stream().filter(each -> !seen.contains(each)).forEach(each -> violations.add("missing: " + each));
            clients.forEach((id, client) -> {
                if (WORKERS.contains(id) && client.payloads().stream().noneMatch(each -> each.startsWith("later"))) {
                    violations.add("stalled: " + id);
                }
            });
            return violations;
        }

        private static Stream<String> deadLetters(TestCluster restored, TestCluster.TestNode node) {
            String queue = GroupDeclaration.deadLetterQueue(REJECTING);
            List<Result> results = new ArrayList<>();
            node.node.command(queue, new MaintenanceCommand.ReadQueue(queue, false, 1_000), results::add);
            restored.time.pass(50);
            return results.get(0) instanceof Result.QueueContents contents
                    ? contents.first().stream()
                            .map(entry -> new String(
                                    GroupDeadLetter.ofStored(entry.message())
                                            .message()
                                            .payload(),
                                    StandardCharsets.UTF_8))
                    : Stream.empty();
        }

        private void recordOutbox(byte[] snapshot) {
            Batch tick = new Batch(new ShardAddress(9, 0), 1, 0, List.of(new Command.Tick()));
            BatchOutcome outcome = Bucket.restore(new ByteReader(snapshot), BucketLimits.DEFAULT)
                    .apply(tick, new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 0));
            Result.TickResult listed = (Result.TickResult)
                    ((BatchOutcome.Applied) outcome).result().results().get(0);
            listed.outbox().forEach(entry -> inTransit.add(entry.effect().getClass()));
        }

        /** Returns the payloads, with a short name for each event of a device, and without other events. */
        private static Stream<String> received(List<TestClient> clients) {
            return clients.stream()
                    .flatMap(client -> client.payloads().stream())
                    .map(payload -> payload.replaceFirst("^\\{.*\"(device-\\d+)\".*", "event of $1"))
                    .filter(payload -> !payload.startsWith("{"));
        }
    }
}
