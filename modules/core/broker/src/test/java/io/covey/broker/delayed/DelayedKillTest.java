package io.covey.broker.delayed;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.PubRec;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills nodes while they store and publish delayed messages, and loses batches and their responses. Each message must
 * arrive once, in order and not early [durable before ack, exactly once, message ordering].
 */
@NullMarked
@Tag("slow")
class DelayedKillTest {
    private static final int STEPS = 600;
    private static final int DELAY_MILLIS = 1_000;

    private final TestCluster cluster = new TestCluster();
    private final List<TestCluster.TestNode> victims = new ArrayList<>();

    /** The send time of each message. Its payload is its index, and its Packet Identifier is one more. */
    private final List<Long> sentAtMillis = new ArrayList<>();

    private final TreeSet<Integer> unacknowledged = new TreeSet<>();
    private long incarnations;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMessageArrivesOnceInOrderAndNotEarly(long seed) {
        Random random = new Random(seed);
        List<TestClient> subscribers = subscribe(cluster.start(++incarnations, 2));
        victims.add(cluster.start(++incarnations, 2));
        victims.add(cluster.start(++incarnations, 2));
        TestClient publisher = reconnect(random);
        for (int step = 0; step < 2 * STEPS; step++) {
            boolean faulty = step < STEPS;
            cluster.buckets.script = submission ->
                    faulty && random.nextInt(40) == 0 ? TestBuckets.Fault.ANSWER_LOST : TestBuckets.Fault.NONE;
            publisher = publisher.closed ? reconnect(random) : publisher;
            if (faulty && publisher.reads) {
                unacknowledged.add(sentAtMillis.size());
                sentAtMillis.add(cluster.time.loop().clusterMillis());
                send(publisher, unacknowledged.last(), false);
            }
            tick(victims.get(random.nextInt(2)));
            cluster.time.pass(random.nextInt(3));
            if (faulty && random.nextInt(25) == 0) {
                cluster.kill(victims.remove(random.nextInt(2)));
                victims.add(cluster.start(++incarnations, 2));
            }
            cluster.time.pass(random.nextInt(10));
            if (step % 20 == 0) {
                cluster.deliverOutboxes();
            }
            publisher.all(PubRec.class).forEach(received -> unacknowledged.remove(received.packetId() - 1));
            subscribers.forEach(this::assertNotEarly);
        }

        List<String> sent = IntStream.range(0, sentAtMillis.size())
                .mapToObj(Integer::toString)
                .toList();
        assertThat(sent).hasSizeGreaterThan(STEPS / 2);
        assertThat(unacknowledged).isEmpty();
        assertThat(subscribers.get(0).payloads()).as("transient session").isEqualTo(sent);
        assertThat(subscribers.get(1).payloads()).as("persistent session").isEqualTo(sent);
        // A round-robin group does not keep the order when a node fails.
        assertThat(subscribers.get(2).payloads()).as("group").containsExactlyInAnyOrderElementsOf(sent);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    private static List<TestClient> subscribe(TestCluster.TestNode node) {
        List<TestClient> subscribers = List.of(
                node.client(0).connect("transient", true, 0),
                node.client(1).connect("persistent", true, 600),
                node.client(1).connect("member", true, 600));
        subscribers.get(0).subscribe("t", QoS.EXACTLY_ONCE);
        subscribers.get(1).subscribe("t", QoS.EXACTLY_ONCE);
        subscribers.get(2).subscribe("$share/g/t", QoS.EXACTLY_ONCE);
        return subscribers;
    }

    private TestClient reconnect(Random random) {
        TestClient publisher = victims.get(random.nextInt(2)).client().connect("p", false, 600);
        unacknowledged.forEach(index -> send(publisher, index, true));
        return publisher;
    }

    private static void send(TestClient publisher, int index, boolean dup) {
        publisher.publish("$delayed/1/t", Integer.toString(index), QoS.EXACTLY_ONCE, index % 10 == 0, index + 1, dup);
    }

    private void tick(TestCluster.TestNode node) {
        int partition = Partitions.ofClient("p", TestCluster.PARTITIONS);
        cluster.time.turn(() -> node.commands.submit(partition, new Command.Tick(), true, result -> {}));
    }

    private void assertNotEarly(TestClient subscriber) {
        int received = subscriber.deliveries.size();
        if (received > 0) {
            assertThat(cluster.time.loop().clusterMillis())
                    .isGreaterThanOrEqualTo(sentAtMillis.get(received - 1) + DELAY_MILLIS);
        }
    }
}
