package io.covey.broker.shared;

import static io.covey.broker.shared.DeclaredGroupFixture.FILTER;
import static io.covey.broker.shared.DeclaredGroupFixture.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupDeclaration.Retries;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PubAck;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither its neighbours nor a redeployment make a healthy job a dead letter. */
@NullMarked
@Tag("sampled")
class HealthyJobsTest {
    private static final String OTHER = "$share/other/u/#";
    private static final int STEP_MILLIS = 200;

    private final DeclaredGroupFixture fixture = new DeclaredGroupFixture(0);
    private final Set<String> done = new HashSet<>();

    enum Style {
        SEQUENTIAL,
        CONCURRENT,
        BATCHING
    }

    enum Fault {
        CRASH,
        DISCONNECT,
        SKIP,
        HANG
    }

    /** A member of both groups, which reconnects when its connection has closed. */
    private final class Worker {
        private final String id;
        private final List<TestClient.Got> open = new ArrayList<>();
        private TestClient client;
        private int seen;
        private boolean hung;

        Worker(String id) {
            this.id = id;
            client = join(id);
        }

        void step(Style style, Fault fault, Random random) {
            if (client.closed) {
                client = join(id);
                open.clear();
                seen = 0;
                hung = false;
            }
            client.packet(new PingReq());
            List<TestClient.Got> all = client.all(TestClient.Got.class);
            open.addAll(all.subList(seen, all.size()));
            seen = all.size();
            if (hung || open.isEmpty()) {
                return;
            }
            switch (style) {
                case SEQUENTIAL -> process(List.of(open.get(0)), fault);
                case BATCHING -> process(List.copyOf(open), fault);
                case CONCURRENT ->
                    open.stream()
                            .limit(10)
                            .filter(job -> job.equals(open.get(0)) || random.nextBoolean())
                            .toList()
                            .forEach(job -> process(List.of(job), fault));
            }
        }

        private void process(List<TestClient.Got> batch, Fault fault) {
            open.removeAll(batch);
            if (client.closed || hung) {
                return;
            }
            if (batch.stream().noneMatch(job -> job.payload().startsWith("bad"))) {
                batch.forEach(job -> done.add(job.payload()));
                client.packets(batch.stream()
                        .map(job -> new PubAck(job.packetId(), ReasonCode.SUCCESS, Properties.EMPTY))
                        .toArray(PubAck[]::new));
            } else if (fault == Fault.CRASH) {
                client.breakConnection();
            } else if (fault == Fault.DISCONNECT) {
                client.disconnect();
            } else {
                hung = fault == Fault.HANG;
            }
        }
    }

    private TestClient join(String id) {
        TestClient client = fixture.groups.connect(id, 1_000, 0);
        client.acknowledges = false;
        client.subscribe(FILTER, QoS.AT_LEAST_ONCE);
        client.subscribe(OTHER, QoS.AT_LEAST_ONCE);
        return client;
    }

    private void declare(SharedStrategy strategy, Retries retries) {
        GroupDeclaration declaration = new GroupDeclaration(
                "jobs", new SharedPolicy(strategy, 30_000), QueueLimits.BUCKET_DEFAULTS, null, retries);
        fixture.groups.node().node.declareGroups(Map.of(FILTER, declaration, OTHER, declaration));
        fixture.groups.passSeconds(1);
    }

    private void drain(List<Worker> workers, Style style, Fault fault, Random random) {
        for (int step = 0; fixture.list().stream().anyMatch(group -> group.backlog() > 0); step++) {
            assertThat(step).as("steps until the groups are empty").isLessThan(3_000);
            workers.forEach(worker -> worker.step(style, fault, random));
            fixture.groups.cluster.deliverOutboxes();
            fixture.groups.cluster.time.pass(STEP_MILLIS);
        }
    }

    private long deadLetters() {
        return fixture.list().stream()
                .mapToLong(group -> group.measured().deadLetters())
                .sum();
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("covey.seeds", Boolean.getBoolean("covey.sample") ? 24 : 72));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void exactlyTheBadJobsBecomeDeadLetters(int seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        declare(
                SharedStrategy.values()[random.nextInt(4)],
                new Retries(5_000, 1 + random.nextInt(3), 1 << 20, 1_000 * random.nextInt(2), 4_000));
        TestClient device = fixture.groups.connect("device");
        List<String> healthy = jobs(0, 60);
        int bad = 0;
        for (String job : healthy) {
            while (random.nextInt(20) == 0) {
                device.publish(topic(random), "bad" + bad++, QoS.AT_LEAST_ONCE);
            }
            device.publish(topic(random), job, QoS.AT_LEAST_ONCE);
        }
        List<Worker> workers = IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(i -> new Worker("worker" + i))
                .toList();

        drain(workers, Style.values()[seed % 3], Fault.values()[seed % 4], random);

        assertThat(done).containsExactlyInAnyOrderElementsOf(healthy);
        assertThat(deadLetters()).isEqualTo(bad);
        assertThat(fixture.groups.cluster.buckets.replicasAreEqual()).isTrue();
    }

    private static String topic(Random random) {
        return (random.nextBoolean() ? "t/" : "u/") + random.nextInt(8);
    }

    @Test
    void aJobDoesNotTimeOutWhileItsWorkerCompletesEarlierOnesOfAnotherGroup() {
        declare(SharedStrategy.ROUND_ROBIN, new Retries(1_000, 1, 1 << 20));
        Worker worker = new Worker("worker");
        TestClient first = worker.client;
        fixture.publish(jobs(0, 30)).publish("u/1", "last", QoS.AT_LEAST_ONCE);

        drain(List.of(worker), Style.SEQUENTIAL, Fault.SKIP, new Random(0));

        assertThat(first.closed).isFalse();
        assertThat(first.payloads()).hasSize(31);
        assertThat(deadLetters()).isZero();
    }

    @Test
    void laterJobsOfAnotherGroupDoNotExtendATimeout() {
        declare(SharedStrategy.ROUND_ROBIN, new Retries(2_000, 1, 1 << 20));
        fixture.worker("worker", 20).subscribe(OTHER, QoS.AT_LEAST_ONCE);
        TestClient device = fixture.publish(List.of("bad"));

        for (String job : jobs(0, 3)) {
            device.publish("u/1", job, QoS.AT_LEAST_ONCE);
            fixture.groups.passSeconds(1);
        }

        assertThat(deadLetters()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 256})
    void redeploymentsAreNotFailures(int count) {
        declare(SharedStrategy.ROUND_ROBIN, new Retries(0, 1, 1 << 20, 60_000, 60_000));
        fixture.publish(jobs(0, count));

        for (int i = 0; i < 12; i++) {
            TestClient worker = join("worker");
            fixture.groups.passSeconds(1);
            assertThat(worker.payloads()).hasSizeGreaterThanOrEqualTo(i < 6 ? count : 1);
            worker.disconnect();
        }

        assertThat(deadLetters()).isZero();
    }

    @Test
    void oneCrashDoesNotThrottleABatchingWorker() {
        declare(SharedStrategy.ROUND_ROBIN, new Retries(0, 2, 1 << 20));
        fixture.publish(jobs(0, 256));

        join("worker").breakConnection();

        assertThat(join("worker").payloads()).isEqualTo(jobs(0, 256));
    }

    @Test
    void theRetryDelayOutlastsACrashLoop() {
        declare(SharedStrategy.ROUND_ROBIN, new Retries(0, 3, 1 << 20, 10_000, 900_000));
        fixture.publish(jobs(0, 46));

        for (int i = 0; i < 160; i++) {
            TestClient worker = fixture.groups.connect("worker", 1, 0);
            worker.acknowledges = false;
            worker.subscribe(FILTER, QoS.AT_LEAST_ONCE);
            worker.breakConnection();
            fixture.groups.cluster.deliverOutboxes();
        }
        drain(List.of(new Worker("worker")), Style.BATCHING, Fault.CRASH, new Random(0));

        assertThat(done).hasSize(46);
    }
}
