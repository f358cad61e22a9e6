package io.covey.bridge.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.BridgeModel;
import io.covey.bridge.ModelRemote;
import io.covey.bridge.runtime.Digests;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reconciliation of retained messages. Changes are published at QoS 0 while the link is down, so no queue has them. */
class RetainedSyncTest {
    private static final Map<String, String> FIVE = Map.of("x/0", "0", "x/1", "1", "x/2", "2", "x/3", "3", "x/4", "4");

    private final BridgeModel model = new BridgeModel();
    private final ModelRemote remote = model.remote;

    @AfterEach
    void close() {
        model.close();
    }

    private Map<String, String> here() {
        return model.cluster.retained("x/#");
    }

    private void retainFiveHere(String rule) {
        model.start(rule).time.pass(10);
        FIVE.forEach((topic, payload) -> model.device.publish(topic, payload, 1, true));
        model.time.pass(10);
    }

    /** Lets the bridge read all five at the remote broker. */
    private void synchroniseFive() {
        retainFiveHere("x/# both 1");
        model.whileOffline(() -> {});
    }

    /** Changes a retained message without a publish, as if the bridge's queue had dropped it. */
    private void storeHere(String topic, String payload) {
        Message message = SyncState.retainedMessage(topic, ModelRemote.bytes(payload), model.time.clusterMillis());
        model.cluster
                .node()
                .retained(0)
                .store(message, stored -> assertThat(stored).isTrue());
    }

    @ParameterizedTest
    @EnumSource(names = {"V5", "V3_1_1"})
    void whatOneSideHasChangedGoesToTheOther(ProtocolVersion version) {
        model.version = version;
        synchroniseFive();
        model.whileOffline(() -> {
            model.crash();
            storeHere("x/0", "newer here");
            storeHere("x/1", "");
            remote.publish("x/2", "newer there", 0, true);
            remote.publish("x/3", "", 0, true);
        });

        assertThat(here())
                .isEqualTo(remote.retained)
                .isEqualTo(Map.of("x/0", "newer here", "x/2", "newer there", "x/4", "4"));
        assertThat(model.log())
                .contains("deleting a retained message in this cluster; name=hub topic=x/3")
                .contains("deleting a retained message at the remote broker; name=hub topic=x/1");
        assertThat(remote.connections()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"V5, true, there", "V5, false, here", "V3_1_1, true, there", "V3_1_1, false, here"})
    void messagesThatCrossAreSettledAsConfigured(ProtocolVersion version, boolean remoteWins, String winner) {
        model.version = version;
        model.retained = new BridgeSettings.Retained(true, remoteWins, true);
        synchroniseFive();
        model.whileOffline(() -> {
            model.device.publish("x/0", "here", 1, true);
            remote.publish("x/0", "there", 1, true);
        });

        assertThat(here()).isEqualTo(remote.retained).containsEntry("x/0", winner);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"read-only", "read-only 3.1.1", "write-only", "no subscription", "no RETAIN", "unannounced"})
    void aRemoteBrokerThatDoesNotShowTheMessagesHasDeletedNothing(String kind) {
        remote.retained.put("x/theirs", "t");
        switch (kind) {
            case "read-only" -> remote.onPublish = packet -> ReasonCode.NOT_AUTHORIZED;
            case "read-only 3.1.1" -> {
                model.version = ProtocolVersion.V3_1_1;
                remote.onPublish = packet -> ModelRemote.DISCARD;
            }
            case "write-only" -> remote.mayRead = (clientId, topic) -> false;
            case "no subscription" -> remote.onSubscribe = request -> ReasonCode.NOT_AUTHORIZED;
            case "no RETAIN" ->
                remote.connAck =
                        Properties.builder().add(Property.RETAIN_AVAILABLE, 0).build();
            default -> remote.storesRetained = false;
        }
        synchroniseFive();
        model.whileOffline(model::crash);

        assertThat(here()).containsAllEntriesOf(FIVE);
        assertThat(model.log()).doesNotContain("deleting");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cut", "CONNACK lost", "crash", "crash before CONNACK"})
    void aRemoteBrokerThatRestartsEmptyGetsTheMessagesBackWhateverFailsNext(String next) {
        synchroniseFive();
        remote.restartEmpty();
        remote.retained.put("x/new", "n");
        remote.connAcksToLose = next.equals("CONNACK lost") ? 1 : 0;
        int connects = remote.connectMillis.size();
        while (remote.connectMillis.size() == connects) {
            model.time.passMillis(1);
        }
        model.time.pass(next.contains("CONNACK") ? 0 : 1);
        if (next.startsWith("crash")) {
            model.crash();
        } else {
            remote.cut();
        }
        model.time.pass(60);

        assertThat(here()).isEqualTo(remote.retained).containsAllEntriesOf(FIVE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void lostConnAcksAfterAnAccidentalFallbackDoNotHideAnEmptyRestart(int lost) {
        model.version = ProtocolVersion.V3_1_1;
        remote.retained.putAll(FIVE);
        remote.connAcksToLose = 1;
        model.start("x/# both 1").time.pass(20);
        assertThat(model.log()).contains("protocol=MQTT 3.1.1 sessionPresent");

        model.whileOffline(() -> {
            remote.restartEmpty();
            remote.retained.put("x/new", "n");
            remote.connAcksToLose = lost;
        });

        assertThat(here()).isEqualTo(remote.retained).containsAllEntriesOf(FIVE);
    }

    @Test
    void aValueSentJustBeforeACrashDoesNotReplaceANewerOne() {
        model.version = ProtocolVersion.V3_1_1;
        synchroniseFive();
        model.device.publish("x/0", "older", 1, true);
        model.time.passMillis(50);
        assertThat(remote.retained).containsEntry("x/0", "older");

        remote.reachable = false;
        model.crash();
        model.whileOffline(() -> model.device.publish("x/0", "newer", 1, true));

        assertThat(here()).isEqualTo(remote.retained).containsEntry("x/0", "newer");
    }

    @Test
    void aValueResentBehindABacklogDoesNotReplaceANewerOne() {
        model.version = ProtocolVersion.V3_1_1;
        remote.window = 1;
        synchroniseFive();

        remote.cut();
        IntStream.range(0, 50).forEach(i -> remote.publish("x/backlog", "b" + i, 1, false));
        model.device.publish("x/0", "newer", 1, true);

        // Reconciliation would repair it in the end, but only if the connection lasts.
        for (int i = 0; i < 100; i++) {
            model.time.passMillis(200);
            assertThat(here()).containsEntry("x/0", "newer");
        }
        assertThat(here()).isEqualTo(remote.retained).containsEntry("x/0", "newer");
    }

    @Test
    void aRemoteChangeBackToTheInitialValueIsNotLost() {
        model.version = ProtocolVersion.V3_1_1;
        synchroniseFive();
        remote.cut();
        model.device.publish("x/0", "newer", 1, true);
        for (int i = 0; i < 600 && !remote.retained.containsValue("newer"); i++) {
            model.time.passMillis(100);
        }
        assertThat(remote.retained).containsEntry("x/0", "newer");

        remote.publish("x/0", "0", 1, true);
        model.time.pass(60);

        assertThat(here()).isEqualTo(remote.retained).isEqualTo(FIVE);
    }

    @Test
    void aRemoteBrokerThatAlwaysClosesOnTheBridgeBitStillProvesADeletion() {
        model.version = ProtocolVersion.V3_1_1;
        remote.knowsBridgeBit = false;
        remote.retained.putAll(FIVE);
        model.start("x/# both 1").time.pass(20);

        model.whileOffline(() -> remote.retained.remove("x/0"));

        assertThat(here()).hasSize(4).doesNotContainKey("x/0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAclThatHidesMessagesWhichWereReadBeforeDeletesNothing(boolean onlyFromSecondConnection) {
        remote.retained.putAll(FIVE);
        model.start("x/# both 1").time.pass(10);
        model.whileOffline(
                () -> remote.mayRead = (clientId, topic) -> onlyFromSecondConnection && clientId.equals("site"));

        assertThat(here()).isEqualTo(FIVE);
        assertThat(model.log()).contains("keptAlthoughNotFoundAtRemote=5");
    }

    /** AWS IoT Core sends retained messages only for exact topics, and allows 50 subscriptions. */
    @Test
    void aRemoteBrokerWithoutRetainedMessagesForWildcardsLosesNone() {
        model.limits = new BridgeSettings.Limits(0, QoS.AT_LEAST_ONCE, 100, 0, 30);
        remote.retainedForWildcards = false;
        remote.filtersPerPacketMax = 8;
        remote.subscriptionsMax = 50;
        model.start("x/# both 1").time.pass(10);
        IntStream.range(0, 120).forEach(i -> remote.publish("x/" + i, "1", 1, true));
        model.time.pass(5);
        model.whileOffline(() -> {
            remote.forgetSessions();
            remote.publish("x/119", "2", 0, true);
        });

        assertThat(here()).isEqualTo(remote.retained).hasSize(120).containsEntry("x/119", "2");
        assertThat(remote.accepted).isEmpty();
    }

    @Test
    void aMessageThatThisClusterDidNotStoreIsNotDeletedAtTheRemoteBroker() {
        model.start("x/# both 0").time.pass(10);
        remote.publish("x/a", "1", 0, true);
        model.time.passMillis(2); // the bridge has it, the bucket does not
        model.crash();
        model.time.pass(60);

        assertThat(here()).isEqualTo(remote.retained).isEqualTo(Map.of("x/a", "1"));
    }

    @Test
    void rulesThatOnlySendUseOneConnectionAndNeverSubscribe() {
        remote.retained.put("x/theirs", "t");
        retainFiveHere("x/# out 1");
        model.whileOffline(() -> {
            storeHere("x/0", "newer");
            storeHere("x/1", "");
        });
        assertThat(remote.payloads()).hasSize(7);
        assertThat(remote.retained)
                .containsEntry("x/0", "newer")
                .containsKey("x/theirs")
                .doesNotContainKey("x/1");

        model.whileOffline(remote::restartEmpty);
        assertThat(remote.retained).isEqualTo(here()).hasSize(4);
        assertThat(remote.packets(Connect.class)).extracting(Connect::clientId).containsOnly("site");
        assertThat(remote.packets(Subscribe.class)).isEmpty();
    }

    @Test // [MQTT-3.3.4-7]
    void repairsKeepToTheLimitsOfTheBridge() {
        model.limits = new BridgeSettings.Limits(100, QoS.AT_MOST_ONCE, 0, 0, 30);
        remote.packetBytesMax = 100;
        model.start("x/# both 1").time.pass(10);
        model.whileOffline(() -> {
            IntStream.range(0, 250).forEach(i -> storeHere("x/" + i, "1"));
            storeHere("x/large", "l".repeat(100));
        });

        assertThat(remote.retained).hasSize(250);
        assertThat(remote.accepted).hasSize(250).allMatch(each -> each.qos() == QoS.AT_MOST_ONCE);
        assertThat(model.log())
                .contains("could not copy a retained message to the remote broker; name=hub topic=x/large");
    }

    @Test
    void aRepairThatClosesTheConnectionIsGivenUp() {
        remote.packetBytesMax = 100;
        model.start("x/# out 1").time.pass(10);
        model.whileOffline(() -> {
            storeHere("x/large", "l".repeat(100));
            storeHere("x/small", "s");
        });
        int connects = remote.connectMillis.size();
        model.time.pass(600);

        assertThat(remote.retained).isEqualTo(Map.of("x/small", "s"));
        assertThat(remote.connectMillis).hasSize(connects);
    }

    @Test
    void withoutSendRetainNoPacketHasTheFlag() {
        model.retained = new BridgeSettings.Retained(true, true, false);
        remote.retained.put("x/theirs", "t");
        synchroniseFive();
        model.whileOffline(remote::restartEmpty);

        assertThat(remote.packets(Publish.class)).hasSize(5).noneMatch(Publish::retain);
        assertThat(here()).containsAllEntriesOf(FIVE);
    }

    @ParameterizedTest
    @EnumSource(names = {"V5", "V3_1_1"})
    void aSecondConnectionThatTakesOverIsTurnedOffAndLosesNothing(ProtocolVersion version) {
        model.version = version;
        remote.clientIds = any -> "from-certificate";
        model.device.subscribe("x/#");
        model.start("x/# both 2").time.pass(1);
        List<String> numbers = IntStream.range(0, 600).mapToObj(String::valueOf).toList();
        for (String number : numbers) {
            remote.publish("x/a", number, 2, false);
            model.time.passMillis(100);
        }
        model.whileOffline(() -> storeHere("x/b", "still sent"));

        assertThat(model.device.received).isEqualTo(numbers);
        assertThat(remote.retained).containsKey("x/b");
        assertThat(remote.packets(Connect.class)).extracting(Connect::clientId).containsOnlyOnce("site-retained");
        assertThat(model.log()).contains("WARN bridge stops reading", "takeover");
    }

    @Test // [MQTT311-3.3.1-9]
    void withoutTheRetainFlagOnNewMessagesTheBridgeReadsTheirTopics() {
        model.version = ProtocolVersion.V3_1_1;
        remote.knowsBridgeBit = false;
        remote.onPublish = packet -> ModelRemote.DISCARD;
        model.device.subscribe("x/#");
        retainFiveHere("x/# both 1");
        model.time.pass(600);
        remote.publish("x/a", "retained", 1, true);
        remote.publish("x/0", "not retained", 1, false);
        model.time.pass(5);
        assertThat(here()).hasSize(6).containsEntry("x/a", "retained").containsAllEntriesOf(FIVE);

        remote.publish("x/a", "", 1, true);
        model.time.pass(5);
        assertThat(here()).isEqualTo(FIVE);
        assertThat(model.device.received).containsExactly("retained", "not retained", "");
    }

    @Test
    void stateOfEarlierReleasesDecidesChangesButProvesNoDeletion() {
        ByteWriter stored = new ByteWriter(64);
        for (String topic : List.of("x/changed", "x/absent")) {
            storeHere(topic, topic.equals("x/changed") ? "2" : "1");
            stored.i64(Digests.key(topic)).i64(Digests.of(ModelRemote.bytes("1")));
        }
        model.cluster
                .node()
                .retained(0)
                .store(SyncState.retainedMessage("$bridge/hub/synchronised/7", stored.toByteArray(), 0), done -> {});
        storeHere("$bridge/hub/retained/3", "\u007f nonsense");
        remote.retained.put("x/changed", "1");
        model.start("x/# both 1").time.pass(30);

        assertThat(here()).isEqualTo(remote.retained).isEqualTo(Map.of("x/changed", "2", "x/absent", "1"));
        assertThat(model.cluster.retained("$bridge/hub/synchronised/#")).isEmpty();
        assertThat(model.log()).contains("malformed reconciliation state");
    }
}
