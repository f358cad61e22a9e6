package io.covey.bridge.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.BridgeModel;
import io.covey.bridge.ModelRemote;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.broker.operator.QueueMove;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.QueueLimits;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.Publish;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A remote broker rejects, throttles, closes or stays silent. */
class RejectedMessagesTest {
    private final BridgeModel model = new BridgeModel();
    private final ModelRemote remote = model.remote;

    @AfterEach
    void close() {
        model.close();
    }

    private static boolean isBad(Publish packet) {
        return ModelRemote.text(packet.payload()).equals("5");
    }

    private static List<String> withoutBad(List<String> numbers) {
        return numbers.stream().filter(each -> !each.equals("5")).toList();
    }

    /** Accepts this many messages a second, with a burst of the same size. */
    private void throttle(int perSecond, Object reaction) {
        long[] paidMicros = {0};
        remote.onPublish = packet -> {
            long now = model.time.monotonicMicros();
            if (paidMicros[0] - now >= 1_000_000) {
                return reaction;
            }
            paidMicros[0] = Math.max(paidMicros[0], now) + 1_000_000 / perSecond;
            return ReasonCode.SUCCESS;
        };
    }

    @ParameterizedTest
    @CsvSource({"1, QUOTA_EXCEEDED", "2, QUOTA_EXCEEDED", "1, MESSAGE_RATE_TOO_HIGH", "1, UNSPECIFIED_ERROR"})
    void aThrottledBacklogArrivesOnceAndInOrder(int qos, ReasonCode reason) {
        throttle(50, reason);
        List<String> numbers = model.start("x/# out 2").publishNumbers("x/a", 978, qos);
        model.time.pass(30);

        assertThat(remote.payloads()).isEqualTo(numbers);
        assertThat(model.copiedOut).isEqualTo(978);
        assertThat(model.dropped).isEmpty();
        assertThat(model.retries).isBetween(1, 1_000);
        assertThat(model.log()).containsOnlyOnce("WARN bridge is retrying").contains("bridges.hub.message-rate");
    }

    @Test
    void aRemoteBrokerThatIsFullForAnHourGetsFewRetriesAndThenEverything() {
        remote.onPublish = packet -> ReasonCode.QUOTA_EXCEEDED;
        List<String> numbers = model.start("x/# out 1").publishNumbers("x/a", 50, 1);
        model.time.pass(3_600);
        assertThat(model.retries).isLessThan(800);
        assertThat(model.copiedOut).isZero();
        assertThat(model.bridge.state().problem()).contains("0x97");
        assertThat(model.bridge.state().queued()).isEqualTo(50);

        remote.onPublish = packet -> ReasonCode.SUCCESS;
        model.time.pass(10);
        assertThat(remote.payloads()).isEqualTo(numbers);
        assertThat(model.bridge.state().problem()).isEmpty();
    }

    @Test
    void aRetainedMessageThatWasOvertakenAtFullSpeedDoesNotReplaceTheNewerOne() {
        model.start("x/# out 1").publishNumbers("x/warm-up", 300, 1);
        model.time.pass(10);
        Set<String> once = new HashSet<>(Set.of("old"));
        remote.onPublish = packet ->
                once.remove(ModelRemote.text(packet.payload())) ? ReasonCode.QUOTA_EXCEEDED : ReasonCode.SUCCESS;
        model.device.publish("x/a", "old", 1, true);
        model.device.publish("x/a", "new", 1, true);
        model.time.pass(10);

        assertThat(remote.payloads()).endsWith("new", "old");
        assertThat(remote.retained).isEqualTo(Map.of("x/a", "new"));
        assertThat(model.log()).contains("WARN bridge message overtook");
        assertThat(model.reordered).isEqualTo(1);
        assertThat(model.possiblyReordered).isZero();
    }

    /** Sends "old" and "new" in one window. The remote broker reacts as given to "old" once, and accepts the rest. */
    private void sendTwoAtFullSpeed(String secondTopic, Object firstReaction, boolean responsesLost) {
        model.start("x/# out 2").publishNumbers("x/warm-up", 300, 1);
        model.time.pass(10);
        Set<String> once = new HashSet<>(Set.of("old", "new"));
        remote.onPublish = packet -> {
            String payload = ModelRemote.text(packet.payload());
            boolean first = once.remove(payload);
            if (first && responsesLost && payload.equals("new")) {
                remote.silence();
            }
            return first && payload.equals("old") ? firstReaction : ReasonCode.SUCCESS;
        };
        model.device.publish("x/a", "old", 2, false);
        model.device.publish(secondTopic, "new", 2, false);
        model.time.pass(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOvertakingWhoseResponsesAreLostIsLoggedAndCounted(boolean nodeCrashes) {
        sendTwoAtFullSpeed("x/a", ReasonCode.QUOTA_EXCEEDED, true);
        if (nodeCrashes) {
            model.crash();
        } else {
            remote.resetSilent();
        }
        model.time.pass(40);

        assertThat(remote.payloads()).endsWith("new", "old");
        assertThat(model.log()).contains("WARN bridge may have reordered an outgoing message; name=hub topic=x/a");
        assertThat(model.possiblyReordered).isEqualTo(1);
    }

    @Test
    void aStoppingBridgeReportsTheOvertakingOfAnIgnoredMessage() {
        model.version = ProtocolVersion.V3_1_1;
        sendTwoAtFullSpeed("x/a", ModelRemote.IGNORE, false);
        assertThat(model.possiblyReordered).isZero();

        model.stopBridge();
        model.time.pass(10);

        assertThat(model.possiblyReordered).isEqualTo(1);
    }

    @Test
    void lostResponsesForDifferentTopicsAreNoReordering() {
        sendTwoAtFullSpeed("x/b", ReasonCode.QUOTA_EXCEEDED, true);
        remote.resetSilent();
        model.time.pass(40);

        assertThat(remote.payloads()).endsWith("new", "old");
        assertThat(model.reordered + model.possiblyReordered).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_1_1", "V5"})
    void overtakingAnIgnoredMessageIsCounted(ProtocolVersion version) {
        model.version = version;
        sendTwoAtFullSpeed("x/a", ModelRemote.IGNORE, false);
        model.time.pass(90);

        assertThat(remote.payloads()).endsWith("new", "old");
        assertThat(model.possiblyReordered).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_1_1", "V5"})
    void overtakingAnIgnoredMessageOfAnotherTopicIsNoReordering(ProtocolVersion version) {
        model.version = version;
        sendTwoAtFullSpeed("x/b", ModelRemote.IGNORE, false);
        model.time.pass(90);

        assertThat(remote.payloads()).endsWith("new", "old");
        assertThat(model.reordered + model.possiblyReordered).isZero();
    }

    @Test
    void theRateLimitAvoidsRejections() {
        model.limits = new BridgeSettings.Limits(0, QoS.EXACTLY_ONCE, 100, 0, 30);
        throttle(100, ModelRemote.IGNORE);
        List<String> numbers = model.start("x/# out 1").publishNumbers("x/a", 1_000, 1);
        model.time.pass(5);
        assertThat(remote.accepted).hasSizeBetween(480, 502);

        model.time.pass(6);
        assertThat(remote.payloads()).isEqualTo(numbers);
    }

    @ParameterizedTest
    @CsvSource({"1, NOT_AUTHORIZED", "2, PACKET_TOO_LARGE", "1, IMPLEMENTATION_SPECIFIC_ERROR"})
    void aPermanentlyRejectedMessageIsDeadLetteredAndCanBeReplayed(int qos, ReasonCode reason) {
        remote.onPublish = packet -> isBad(packet) ? reason : ReasonCode.SUCCESS;
        List<String> numbers = model.start("x/# out 2").publishNumbers("x/a", 20, qos);
        model.time.pass(40);

        assertThat(remote.payloads()).isEqualTo(withoutBad(numbers));
        assertThat(remote.connectMillis).hasSize(1);
        assertThat(model.copiedOut).isEqualTo(19);
        assertThat(model.deadLetters()).containsExactly("5");
        assertThat(model.bridge.state().deadLetters()).isEqualTo(1);
        assertThat(model.bridge.state().droppedRecently()).isFalse();
        assertThat(model.dropped).isEmpty();
        assertThat(model.log()).contains("dead-letter queue; name=hub topic=x/a", BridgeLog.code(reason));

        model.crash();
        remote.onPublish = packet -> ReasonCode.SUCCESS;
        List<QueueMove.Outcome> moved = new ArrayList<>();
        model.cluster.node().moveQueue(BridgeModel.DEAD_LETTERS, BridgeModel.SESSION, moved::add);
        model.time.pass(10);
        assertThat(moved).containsExactly(new QueueMove.Outcome(1, ""));
        assertThat(remote.payloads()).hasSize(20).endsWith("5");
        assertThat(model.deadLetters()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"V3_1_1, 1, true", "V3_1_1, 2, true", "V5, 1, true", "V3_1_1, 1, false", "V5, 2, false"})
    void aMessageThatClosesTheConnectionOrIsIgnoredIsDeadLettered(ProtocolVersion version, int qos, boolean closes) {
        model.version = version;
        remote.onPublish =
                packet -> !isBad(packet) ? ReasonCode.SUCCESS : closes ? ModelRemote.CLOSE : ModelRemote.IGNORE;
        List<String> numbers = model.start("x/# out 2").publishNumbers("x/a", 50, qos);
        model.time.pass(closes ? 20 : 150);

        assertThat(remote.payloads()).isEqualTo(withoutBad(numbers));
        assertThat(model.deadLetters()).containsExactly("5");
        assertThat(remote.connectMillis).hasSize(2 + RejectionTrial.FAILURES_MAX);
        assertThat(model.deadLettered).isEqualTo(Map.of(BridgeEvents.Drop.UNACKNOWLEDGED, 1));
    }

    @Test
    void aDisconnectForLoadIsNeverBlamedOnAMessage() {
        remote.onPublish = packet -> new Disconnect(ReasonCode.QUOTA_EXCEEDED, Properties.EMPTY);
        List<String> numbers = model.start("x/# out 1").publishNumbers("x/a", 5, 1);
        model.time.pass(600);
        remote.onPublish = packet -> ReasonCode.SUCCESS;
        model.time.pass(31);

        assertThat(remote.payloads()).isEqualTo(numbers);
        assertThat(remote.connectMillis).as("backoff without progress").hasSizeLessThan(40);
    }

    @Test
    void aRemoteBrokerThatStopsAcknowledgingIsLoggedAndGetsTheMessagesAgain() {
        remote.onPublish = packet -> ModelRemote.IGNORE;
        List<String> numbers = model.start("x/# out 1").publishNumbers("x/a", 5, 1);
        model.time.pass(31);
        assertThat(model.log()).contains("WARN bridge gets no acknowledgement");

        remote.onPublish = packet -> ReasonCode.SUCCESS;
        model.time.pass(10);
        assertThat(model.log()).contains("did not acknowledge a message within 30 s (bridges.hub.ack-timeout)");
        assertThat(remote.payloads()).isEqualTo(numbers);
    }

    @Test // [MQTT-3.2.2-15]
    void configuredLimitsKeepPacketsAwayThatWouldCloseTheConnection() {
        model.version = ProtocolVersion.V3_1_1;
        model.limits = new BridgeSettings.Limits(100, QoS.AT_LEAST_ONCE, 0, 0, 30);
        remote.packetBytesMax = 100;
        model.start("x/# out 2");
        model.device.publish("x/a", "b".repeat(92), 2, false);
        model.device.publish("x/a", "a".repeat(91), 2, false);
        model.time.pass(5);

        assertThat(remote.payloads()).containsExactly("a".repeat(91));
        assertThat(remote.accepted.get(0).qos()).isEqualTo(QoS.AT_LEAST_ONCE);
        assertThat(model.deadLetters()).containsExactly("b".repeat(92));
        assertThat(model.cluster.queue(BridgeModel.SESSION)).isEmpty();
        assertThat(remote.connectMillis).hasSize(1);
    }

    @Test // [MQTT-4.7.3-1]
    void aTopicThatIsEmptyWithoutItsPrefixIsNotSent() {
        model.start("# out 1 x/");
        model.device.publish("x/", "empty", 1, false);
        model.device.publish("x/a", "valid", 1, false);
        model.time.pass(5);

        assertThat(remote.payloads()).containsExactly("valid");
        assertThat(model.deadLetters()).containsExactly("empty");
        assertThat(model.deadLettered).isEqualTo(Map.of(BridgeEvents.Drop.INVALID, 1));
    }

    @Test
    void theLimitOfTheBridgesQueueDropsNoDeadLetter() {
        model.queue = new QueueLimits(3, 0, 0);
        remote.onPublish = packet -> packet.topic().equals("x/bad") ? ReasonCode.NOT_AUTHORIZED : ReasonCode.SUCCESS;
        model.start("x/# out 1");
        for (String topic : List.of("bad", "bad", "bad", "bad", "good")) {
            model.device.publish("x/" + topic, topic, 1, false);
            model.time.pass(1);
        }

        assertThat(remote.payloads()).containsExactly("good");
        assertThat(model.deadLetters()).hasSize(4);
        assertThat(model.dropped).isEmpty();
    }

    @Test
    void aPlainDeadLetterOfFormat14IsReplayed() {
        remote.onPublish = packet -> packet.topic().equals("x/bad") ? ReasonCode.NOT_AUTHORIZED : ReasonCode.SUCCESS;
        model.start("x/# out 1").publishNumbers("x/bad", 1, 1);
        model.time.pass(5);
        Message plain = new Message(
                "x/old",
                "old".getBytes(StandardCharsets.UTF_8),
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                0,
                Message.NEVER);
        var item = new Command.EnqueueRetained.Item(plain, QoS.AT_LEAST_ONCE, false, new int[0]);
        var node = model.cluster.node();
        String queue = BridgeModel.DEAD_LETTERS;
        node.command(queue, new Command.DescribeSession(queue), found -> {
            long epoch = ((Result.SessionDescribed) found).session().epoch();
            node.command(queue, new Command.EnqueueRetained(queue, epoch, List.of(item)), stored -> {});
        });
        model.time.pass(1);
        assertThat(model.deadLetters()).containsExactly("0", "old");

        node.moveQueue(queue, BridgeModel.SESSION, moved -> {});
        model.time.pass(5);

        assertThat(remote.payloads()).containsExactly("old");
    }

    @Test
    void aDeadLetterHasItsReasonAndIsStoredAgainAfterAFailedReplay() {
        remote.onPublish = packet -> ReasonCode.NOT_AUTHORIZED;
        model.start("x/# out 1").publishNumbers("x/a", 1, 1);
        model.time.pass(5);

        model.cluster.node().moveQueue(BridgeModel.DEAD_LETTERS, BridgeModel.SESSION, moved -> {});
        model.time.pass(5);

        assertThat(remote.packets(Publish.class)).hasSize(2);
        assertThat(model.cluster.queue(BridgeModel.DEAD_LETTERS))
                .map(MessageLetter::decode)
                .singleElement()
                .satisfies(letter -> assertThat(letter.reason()).contains("0x87"));
    }

    @Test
    void dropsOfTheBridgesQueueAreInItsState() {
        model.queue = new QueueLimits(10, 0, 0);
        remote.reachable = false;
        model.start("x/# out 1").time.pass(3);
        model.publishNumbers("x/a", 25, 1);
        model.time.pass(3);

        assertThat(model.bridge.state().queueDropped()).isEqualTo(15);
        assertThat(model.bridge.state().droppedRecently()).isTrue();
        model.time.pass(15 * 60);
        assertThat(model.bridge.state().droppedRecently()).isFalse();
    }

    @Test
    void acknowledgementsOfUnsentMessagesOrOfTheWrongTypeLoseNothing() {
        remote.onPublish = packet -> ModelRemote.IGNORE;
        List<String> numbers = model.start("x/# out 2").publishNumbers("x/a", 5, 2);
        model.time.pass(1);
        int sent = remote.packets(Publish.class).get(0).packetId();
        remote.inject(new PubRec(sent + 2, ReasonCode.SUCCESS, Properties.EMPTY));
        remote.inject(new PubComp(sent, ReasonCode.SUCCESS, Properties.EMPTY));
        remote.inject(new PubAck(sent, ReasonCode.SUCCESS, Properties.EMPTY));
        remote.onPublish = packet -> ReasonCode.SUCCESS;
        model.time.pass(5);

        assertThat(model.log()).contains("sent an unexpected PUBACK");
        assertThat(remote.payloads()).isEqualTo(numbers);
    }

    @Test
    void aLostConnAckDoesNotDowngradeTheProtocol() {
        model.version = null;
        model.start("x/# out 1").time.pass(1);
        model.whileOffline(() -> remote.connAcksToLose = 1);

        assertThat(remote.packets(Connect.class))
                .hasSize(3)
                .allMatch(each -> each.version().isV5());
    }
}
