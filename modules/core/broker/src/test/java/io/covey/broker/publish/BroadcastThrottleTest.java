package io.covey.broker.publish;

import static io.covey.broker.publish.BroadcastThrottle.RECEIVERS_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.Publish;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A burst of broadcasts waits with its publisher, so that the work ahead of other clients is bounded. */
@NullMarked
class BroadcastThrottleTest {
    private static final int DEVICES = 700;
    private static final int BURST = 100;
    private static final int IN_FLIGHT_MAX = RECEIVERS_MAX / DEVICES + 1;
    private static final List<String> PAYLOADS =
            IntStream.range(0, BURST).mapToObj(Integer::toString).toList();

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final List<TestClient> devices = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "V5,AT_LEAST_ONCE,true",
        "V5,AT_LEAST_ONCE,false",
        "V5,EXACTLY_ONCE,true",
        "V3_1_1,AT_LEAST_ONCE,true",
        "V3_1_1,EXACTLY_ONCE,true"
    })
    @Tag("slow")
    void anotherClientOvertakesABurstToPersistentSessions(ProtocolVersion version, QoS qos, boolean acknowledging) {
        subscribe(1, true);
        devices.forEach(device -> device.acknowledges = acknowledging);
        connect("backend", 0, true).subscribe("alarm", QoS.AT_LEAST_ONCE);
        TestClient sensor = connect("sensor", 0, false);
        TestClient sender = connect("sender", 0, true, version);

        burst(sender, "all/", qos);
        sensor.publish("alarm", "fire", QoS.AT_LEAST_ONCE);
        cluster.time.pass(5);

        assertThat(sensor.pubAcks()).hasSize(1);
        assertThat(devices.get(0).payloads()).hasSizeLessThanOrEqualTo(1);
        assertThat(sender.reads).as("pings are still read").isTrue();
        assertAllArrive(PAYLOADS);
        assertThat(sender.pubAcks().size() + sender.all(PubComp.class).size()).isEqualTo(BURST);
        assertThat(largestBatch()).isBetween(IN_FLIGHT_MAX / 2, IN_FLIGHT_MAX);
        assertThat(node.events.throttled).isPositive();
    }

    @Test
    void offlineSessionsThatShareALogDoNotCount() {
        subscribe(0, true);
        devices.forEach(TestClient::disconnect);
        cluster.time.pass(100);
        TestClient sender = connect("sender", 0, false);

        burst(sender, "all/", QoS.AT_LEAST_ONCE);
        cluster.time.pass(50); // the estimate falls during the first burst
        burst(sender, "all/", QoS.AT_LEAST_ONCE);
        cluster.time.pass(50);

        assertThat(sender.pubAcks()).hasSize(2 * BURST);
        assertThat(largestBatch()).isGreaterThan(2 * IN_FLIGHT_MAX);
    }

    @Test
    void largeBroadcastsCountByTheirBytesEvenIfTheyShareALog() {
        subscribe(0, true);
        devices.forEach(TestClient::disconnect);
        cluster.time.pass(100);
        TestClient sender = connect("sender", 0, false);
        burst(sender, "all/", QoS.AT_LEAST_ONCE);
        cluster.time.pass(50); // the estimate of the receivers falls
        long throttled = node.events.throttled;

        byte[] chunk = new byte[RECEIVERS_MAX * BroadcastThrottle.BYTES_PER_RECEIVER / 8];
        sender.packets(IntStream.rangeClosed(1, 4)
                .mapToObj(id -> new Publish(false, QoS.AT_LEAST_ONCE, false, "all/0", id, Properties.EMPTY, chunk))
                .toArray(Publish[]::new));
        cluster.time.pass(100);

        assertThat(node.events.throttled - throttled).isPositive();
        assertThat(sender.pubAcks()).hasSize(BURST + 4);
    }

    @Test
    @Tag("slow")
    void publishersShareTheWindow() {
        subscribe(0, true);
        List<TestClient> senders = List.of(connect("a", 0, false), connect("b", 0, false), connect("c", 0, false));

        senders.forEach(sender -> burst(sender, "all/", QoS.AT_LEAST_ONCE));
        cluster.time.pass(500);

        senders.forEach(sender -> assertThat(sender.pubAcks()).hasSize(BURST));
        assertThat(largestBatch()).isLessThanOrEqualTo(IN_FLIGHT_MAX + senders.size());
    }

    @Test
    void anUnconfirmedBroadcastDoesNotHoldBackMessagesForFewReceivers() {
        subscribe(0, true);
        TestClient backend = connect("backend", 1, false);
        backend.subscribe("few/#", QoS.AT_LEAST_ONCE);
        TestClient sender = connect("sender", 0, false);
        cluster.buckets.inject(Command.Append.class, TestBuckets.Fault.ANSWER_HELD);

        sender.publish("all/0", "0", QoS.AT_LEAST_ONCE);
        burst(sender, "few/", QoS.AT_LEAST_ONCE);
        cluster.time.pass(5);

        assertThat(backend.payloads()).isEqualTo(PAYLOADS);
        assertThat(node.events.throttled).isZero();
    }

    @Test
    void theNextConnectionDoesNotOvertakeAWaitingBurst() {
        subscribe(0, true);

        burst(connect("sender", 0, false), "all/", QoS.AT_LEAST_ONCE);
        connect("sender", 1, false).publish("all/0", "last", QoS.AT_LEAST_ONCE);

        List<String> expected = new ArrayList<>(PAYLOADS);
        expected.add("last");
        assertAllArrive(expected);
    }

    @ParameterizedTest
    @CsvSource({"0,AT_MOST_ONCE", "0,AT_LEAST_ONCE", "1,AT_MOST_ONCE", "1,EXACTLY_ONCE"})
    @Tag("slow")
    void transientSessionsGetABurstInSlices(int shard, QoS qos) {
        subscribe(shard, false);
        Map<Integer, Integer> sentByTurn = new HashMap<>();
        node.events.sent = bytes -> sentByTurn.merge(cluster.time.turns, 1, Integer::sum);

        burst(connect("sender", 0, false), "all/", qos);

        assertAllArrive(PAYLOADS);
        assertThat(Collections.max(sentByTurn.values())).isLessThanOrEqualTo(IN_FLIGHT_MAX * DEVICES);
    }

    @ParameterizedTest
    @EnumSource(QoS.class)
    void aBurstWaitsForAnotherNodeUntilThatIsUnresponsive(QoS qos) {
        subscribe(0, false);
        cluster.start(2, 1).client().connect("remote", true, 0).subscribe("all/#", QoS.AT_LEAST_ONCE);
        cluster.lost = message -> message instanceof ShardMessage.Publishes;

        burst(connect("sender", 0, false), "all/", qos);
        cluster.time.pass(900);

        assertThat(devices.get(0).payloads()).hasSize(IN_FLIGHT_MAX);
        assertAllArrive(PAYLOADS);
    }

    @Test
    void aWaitingBurstStopsWithTheLease() {
        subscribe(0, false);

        burst(connect("sender", 0, false), "all/", QoS.AT_MOST_ONCE);
        node.loseLease();

        assertAllArrive(PAYLOADS.subList(0, IN_FLIGHT_MAX));
    }

    @Test
    void delayedMessagesAreThrottledWhenTheyAreDue() {
        subscribe(0, true);

        burst(connect("sender", 0, false), "$delayed/1/all/", QoS.AT_LEAST_ONCE);
        cluster.time.pass(1_100);
        cluster.tick();

        assertAllArrive(PAYLOADS);
        assertThat(largestBatch()).isLessThanOrEqualTo(IN_FLIGHT_MAX);
    }

    @Test
    void aSourceIsThrottledEvenIfItsWriteStartsWithDuplicates() {
        subscribe(0, true);
        Outcomes outcomes = new Outcomes();
        SinkPort port = node.node.sinkPorts().get(0);

        for (int count : new int[] {BURST / 4, BURST}) {
            List<SinkPort.Numbered> records =
                    IntStream.range(0, count).mapToObj(this::numbered).toList();
            cluster.time.turn(() -> port.publishRecords("$source/notices", records, outcomes));
            assertAllArrive(PAYLOADS.subList(0, count));
        }

        assertThat(outcomes.all).containsExactly("published", "published");
        assertThat(largestBatch()).isLessThanOrEqualTo(IN_FLIGHT_MAX);
    }

    private SinkPort.Numbered numbered(int index) {
        Message message = new Message(
                "all/0",
                PAYLOADS.get(index).getBytes(UTF_8),
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                cluster.time.loop().clusterMillis(),
                Message.NEVER);
        return new SinkPort.Numbered(
                new DeduplicationId("k:1", 0, index + 1L, 1), new SinkInput(message, "", Identity.NONE, "", List.of()));
    }

    private void subscribe(int shard, boolean persistent) {
        for (int i = 0; i < DEVICES; i++) {
            TestClient device = connect("device-" + i, shard, persistent);
            device.subscribe("all/#", QoS.AT_LEAST_ONCE);
            devices.add(device);
        }
    }

    private TestClient connect(String clientId, int shard, boolean persistent) {
        return connect(clientId, shard, persistent, ProtocolVersion.V5);
    }

    private TestClient connect(String clientId, int shard, boolean persistent, ProtocolVersion version) {
        TestClient client = node.client(shard);
        if (version.isV5()) {
            return client.connect(clientId, !persistent, persistent ? 600 : 0);
        }
        client.packet(new Connect(version, false, !persistent, 0, Properties.EMPTY, clientId, null, null, null));
        cluster.time.pass(20);
        return client;
    }

    /** Sends all payloads in one read, each to a topic of its own. */
    private static void burst(TestClient sender, String prefix, QoS qos) {
        sender.packets(IntStream.range(0, BURST)
                .mapToObj(i -> new Publish(
                        false,
                        qos,
                        false,
                        prefix + i,
                        qos == QoS.AT_MOST_ONCE ? 0 : 1_000 + i,
                        Properties.EMPTY,
                        PAYLOADS.get(i).getBytes(UTF_8)))
                .toArray(Publish[]::new));
    }

    private void assertAllArrive(List<String> expected) {
        cluster.time.pass(500);
        devices.forEach(device -> assertThat(device.payloads()).isEqualTo(expected));
    }

    /** Returns the most appends that one batch has had. */
    private int largestBatch() {
        return cluster.buckets.submissions.stream()
                .mapToInt(each -> (int) each.batch().commands().stream()
                        .filter(Command.Append.class::isInstance)
                        .count())
                .max()
                .orElseThrow();
    }

    private static final class Outcomes implements SinkPort.RepublishCallback {
        private final List<String> all = new ArrayList<>();

        @Override
        public void published() {
            all.add("published");
        }

        @Override
        public void rejected(int published, QuotaReason reason) {
            all.add(reason.name());
        }

        @Override
        public void invalid(int published, String reason) {
            all.add(reason);
        }

        @Override
        public void unavailable(int published, String reason) {
            all.add(reason);
        }
    }
}
