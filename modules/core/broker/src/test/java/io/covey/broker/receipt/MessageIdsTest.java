package io.covey.broker.receipt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.deduplication.MessageIds;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A retry keeps its message id, and a REST publish with an id reaches each receiver once [exactly once]. */
@NullMarked
class MessageIdsTest {
    private static final List<String> BATCH = List.of("a", "b", "c", "d", "e", "f");

    private final TestCluster cluster = new TestCluster()
            .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(
                    new SessionSettings.Extensions(false, false, DelayedSettings.DEFAULT, List.of("cmd"), List.of()))));
    private final TestCluster.TestNode first = cluster.start(1, 1);
    private final TestCluster.TestNode second = cluster.start(2, 1);
    private final TestClient persistent = second.client().connect("persistent", false, 3_600);
    private final TestClient live = second.client().connect("transient", true, 0);
    private int requests;
    private int publishedRecords;

    @BeforeEach
    void subscribe() {
        persistent.subscribe("+", QoS.AT_LEAST_ONCE);
        live.subscribe("+", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
    }

    static IntStream crashMillis() {
        return IntStream.range(0, 12);
    }

    @ParameterizedTest
    @MethodSource("crashMillis")
    void aRetryAfterACrashAtAnyStepIsDeliveredOnce(int millis) {
        TestClient request = connect(first);
        cluster.buckets.latencyMicros = 1_000;
        cluster.linkMicros = 1_000;
        request.packet(packet("cmd", "1", "stop"));
        cluster.time.pass(millis);
        cluster.kill(first);
        cluster.time.pass(100);
        assertThat(publish(second, "cmd", "1", "stop")).isEqualTo(ReasonCode.SUCCESS);
        assertThat(publish(second, "cmd", "1", "stop")).isEqualTo(ReasonCode.SUCCESS);
        cluster.time.pass(6_000);
        assertThat(persistent.payloads()).containsExactly("stop");
        assertThat(live.payloads()).containsExactly("stop");
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    /** The node may be isolated, and a retry on another node must then reach the receivers whose routes it has removed. */
    @ParameterizedTest
    @ValueSource(strings = {"cmd", "without/route"})
    void anIdIsCompletedOnlyOnceAQuorumHasConfirmedADeparture(String topic) { // [no silent gap]
        TestClient request = connect(first);
        first.setAgreed(false);
        request.packet(packet(topic, "1", "stop"));
        cluster.time.pass(1_000);
        assertThat(cluster.buckets.commands(EventCommand.ClaimMessageId.class))
                .isNotEmpty()
                .noneMatch(EventCommand.ClaimMessageId::complete);

        first.setAgreed(true);
        cluster.time.pass(100);

        assertThat(request.all(PubAck.class)).hasSize(1);
    }

    @Test
    void aRecordIsPublishedOnlyOnceAQuorumHasConfirmedADeparture() { // [no silent gap]
        first.setAgreed(false);
        publishRecord(first, 1);
        assertThat(publishedRecords).isZero();

        first.setAgreed(true);
        cluster.time.pass(100);

        assertThat(publishedRecords).isOne();
    }

    /** The client id selects the queue of a sink and the part of a spread group, and only that one has the id. */
    @Test
    void aRetryHasTheClientIdOfTheFirstAttempt() {
        TestClient request = connect(first);
        cluster.buckets.script = submission -> submission.has(Command.Append.class) ? Fault.ANSWER_HELD : Fault.NONE;
        request.packet(packet("other", "1", "stop"));
        cluster.time.pass(50);
        connect(second).packet(packet("other", "1", "stop"));
        cluster.time.pass(50);

        assertThat(cluster.buckets.commands(Command.Append.class))
                .hasSizeGreaterThan(1)
                .extracting(Command.Append::publisher)
                .containsOnly(
                        cluster.buckets.commands(Command.Append.class).get(0).publisher());
    }

    @Test // [message ordering]
    void aRetriedBatchHasOnePublisherAlthoughTheFirstAttemptClaimedOnlySomeIds() {
        cluster.buckets.script = submission -> submission.has(Command.Append.class) ? Fault.ANSWER_HELD : Fault.NONE;
        connect(first).packet(packet("other", "1", "claimed"));
        cluster.time.pass(50);
        cluster.buckets.script = submission -> Fault.NONE;

        TestClient retry = connect(second);
        retry.packet(packet("other", "1", "claimed", 101));
        retry.packet(packet("other", "2", "new", 102));
        retry.publish("other", "without id", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);

        assertThat(persistent.payloads()).containsExactly("claimed", "new", "without id");
        assertThat(cluster.buckets.commands(Command.Append.class).stream()
                        .map(Command.Append::publisher)
                        .distinct())
                .hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("crashMillis")
    void aDelayedBatchThatIsRetriedAfterACrashIsStoredOnceAndInOrder(int millis) {
        crashDuringDelayedBatch(millis);

        publishDelayed(second, BATCH);
        passTheDelay();

        assertThat(persistent.payloads()).isEqualTo(BATCH);
        assertThat(live.payloads()).isEqualTo(BATCH);
    }

    @ParameterizedTest
    @MethodSource("crashMillis")
    void delayedMessagesThatAreRetriedOutsideTheirBatchAreStoredOnce(int millis) {
        crashDuringDelayedBatch(millis);

        BATCH.forEach(id -> publishDelayed(second, List.of(id)));
        passTheDelay();

        assertThat(persistent.payloads()).containsExactlyInAnyOrderElementsOf(BATCH);
        assertThat(live.payloads()).containsExactlyInAnyOrderElementsOf(BATCH);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void theDelayedMessagesOfABatchShareOnePublisherWithOrWithoutIds() {
        TestClient request = connect(first);
        for (int i = 1; i <= 4; i++) {
            if (i % 2 == 0) {
                request.publish("$delayed/2/other", "plain", QoS.AT_LEAST_ONCE);
            } else {
                request.packet(packet("$delayed/2/other", "id" + i, "numbered", 100 + i));
            }
        }
        cluster.time.pass(100);

        assertThat(cluster.buckets.commands(DelayedCommand.Store.class).stream()
                        .map(store -> store.delayed().clientId())
                        .distinct())
                .hasSize(1);
        passTheDelay();
        assertThat(persistent.payloads()).containsExactly("numbered", "plain", "numbered", "plain");
    }

    private void crashDuringDelayedBatch(int millis) {
        TestClient request = connect(first);
        cluster.buckets.latencyMicros = 1_000;
        cluster.linkMicros = 1_000;
        sendDelayed(request, BATCH);
        cluster.time.pass(millis);
        cluster.kill(first);
        cluster.time.pass(100);
    }

    private static void sendDelayed(TestClient request, List<String> ids) {
        ids.forEach(id -> request.packet(packet("$delayed/2/other", id, id, 1 + ids.indexOf(id))));
    }

    private void publishDelayed(TestCluster.TestNode node, List<String> ids) {
        TestClient request = connect(node);
        sendDelayed(request, ids);
        cluster.time.pass(100);
        assertThat(request.all(PubAck.class))
                .hasSameSizeAs(ids)
                .noneMatch(ack -> ack.reason().isError());
    }

    private void passTheDelay() {
        for (int i = 0; i < 5; i++) {
            cluster.time.pass(1_000);
            cluster.tick();
        }
        cluster.time.pass(100);
    }

    @Test
    void aLaterIdDoesNotDisplaceAMessageThatIsDelayedBetweenNodes() {
        cluster.lost = message -> true;
        connect(first).packet(packet("other", "late", "late"));
        cluster.time.pass(50);
        for (int i = 0; i < 100; i++) { // some of these ids are in the same partition
            connect(second).packet(packet("other", "id" + i, "later"));
        }
        cluster.time.pass(50);
        cluster.lost = message -> false;
        cluster.time.pass(6_000);
        assertThat(live.payloads()).hasSize(101).contains("late");
    }

    @Test
    void anIdIsFreeAfterItsWindowAndOnAnotherTopic() {
        publish(first, "cmd", "1", "stop");
        publish(first, "other", "1", "stop");
        for (long millis = 0; millis <= MessageIds.WINDOW_MILLIS; millis += 30_000) {
            cluster.time.pass(30_000);
            persistent.packet(new PingReq());
            live.packet(new PingReq());
        }
        cluster.tick();
        cluster.time.pass(100);
        publish(second, "cmd", "1", "stop");
        assertThat(persistent.payloads()).hasSize(3);
        assertThat(live.payloads()).hasSize(3);
    }

    @Test
    void otherContentWithTheSameIdIsNeverSwallowed() {
        for (String topic : List.of("cmd", "other")) {
            publish(first, topic, "1", "stop");
            assertThat(publish(first, topic, "1", "start").isError()).isEqualTo(topic.equals("cmd"));
        }
        assertThat(persistent.payloads()).containsExactly("stop", "stop", "start");
    }

    @Test
    void aKafkaRecordKeepsItsIdOnAnotherNode() {
        publishRecord(first, 7);
        cluster.kill(first);
        persistent.unsubscribe("+");
        TestClient witness = cluster.start(3, 1).client().connect("witness", true, 0);
        witness.subscribe("cmd", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
        publishRecord(second, 7);
        publishRecord(second, 8);
        List<String> ids = idsOf(witness);
        assertThat(ids).hasSize(2).doesNotHaveDuplicates();
        assertThat(idsOf(persistent)).containsExactly(ids.get(0));
    }

    private static List<String> idsOf(TestClient client) {
        return client.deliveries.stream()
                .map(each -> String.valueOf(Message.idOf(each.message().properties())))
                .toList();
    }

    private void publishRecord(TestCluster.TestNode node, long offset) {
        long nowMillis = cluster.time.loop().clusterMillis();
        Message message =
                new Message("cmd", new byte[0], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, nowMillis, Message.NEVER);
        SinkPort.Numbered record = new SinkPort.Numbered(
                new DeduplicationId("k:1", 0, offset, 7),
                new SinkInput(message, "$source/in", Identity.NONE, "", List.of()));
        cluster.time.turn(
                () -> node.node.sinkPorts().get(0).publishRecords("$source/in", List.of(record), new Accepted()));
        cluster.time.pass(100);
    }

    private final class Accepted implements SinkPort.RepublishCallback {
        @Override
        public void published() {
            publishedRecords++;
        }

        @Override
        public void rejected(int published, QuotaReason reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void unavailable(int published, String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void invalid(int published, String reason) {
            throw new AssertionError(reason);
        }
    }

    private TestClient connect(TestCluster.TestNode node) {
        TestClient request = node.client();
        request.source = MessageSource.REST;
        return request.connect("request" + requests++, true, 0);
    }

    private static Publish packet(String topic, String id, String payload) {
        return packet(topic, id, payload, 1);
    }

    private static Publish packet(String topic, String id, String payload, int packetId) {
        Properties properties =
                Properties.builder().addUserProperty(Message.ID_PROPERTY, id).build();
        return new Publish(false, QoS.AT_LEAST_ONCE, false, topic, packetId, properties, payload.getBytes(UTF_8));
    }

    private ReasonCode publish(TestCluster.TestNode node, String topic, String id, String payload) {
        TestClient request = connect(node);
        request.packet(packet(topic, id, payload));
        cluster.time.pass(100);
        return request.all(PubAck.class).get(0).reason();
    }
}
