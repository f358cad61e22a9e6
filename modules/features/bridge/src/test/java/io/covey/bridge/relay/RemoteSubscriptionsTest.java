package io.covey.bridge.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.BridgeModel;
import io.covey.bridge.ModelRemote;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteSubscriptionsTest {
    private final BridgeModel model = new BridgeModel();
    private final ModelRemote remote = model.remote;

    @BeforeEach
    void subscribe() {
        model.device.subscribe("#");
    }

    @AfterEach
    void close() {
        model.close();
    }

    @ParameterizedTest
    @CsvSource({"V5, false", "V3_1_1, false", "V3_1_1, true", "V5, true"})
    void oneRejectedFilterDoesNotDisableTheOtherRules(ProtocolVersion version, boolean byClosing) {
        model.version = version;
        Object rejection = byClosing ? ModelRemote.CLOSE : ReasonCode.UNSPECIFIED_ERROR;
        remote.onSubscribe = request -> request.filter().equals("b/#") ? rejection : ReasonCode.granted(request.qos());
        model.start("a/# in 1", "b/# in 1", "c/# in 1", "x/# out 1");
        model.device.publish("x/1", "out", 1, false);
        model.time.pass(30);
        remote.publish("a/1", "a", 1, false);
        remote.publish("c/1", "c", 1, false);
        model.time.pass(1);

        assertThat(model.device.received).containsExactly("a", "c");
        assertThat(remote.payloads()).containsExactly("out");
        assertThat(model.log()).contains("WARN bridge cannot subscribe at the remote broker; name=hub filter=b/#");
        assertThat(model.bridge.state().problem()).contains("b/#");
    }

    @Test
    void theFiltersThatARejectedOneCoversAreSubscribedInstead() {
        remote.onSubscribe =
                request -> request.filter().equals("#") ? ReasonCode.NOT_AUTHORIZED : ReasonCode.GRANTED_QOS_1;
        model.start("a/# in 1", "# in 1").time.pass(1);
        remote.publish("a/1", "a", 1, false);
        model.time.pass(1);

        assertThat(model.device.received).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({
        "V3_1_1, a/b/# in 2, a/# in 1, true",
        "V5, a/b/# in 2, a/# in 1, true",
        "V5, a/+/c in 2, a/b/+ in 0, true",
        "V5, a/+/c in 2, a/b/+ in 0, false"
    })
    void overlappingRulesDeliverEachMessageOnce(ProtocolVersion version, String one, String other, boolean copies) {
        model.version = version;
        remote.copyPerSubscription = copies;
        model.start(one, other).time.pass(1);
        List<String> payloads = List.of("1", "1", "2", "1");
        payloads.forEach(payload -> remote.publish("a/b/c", payload, 2, false));
        model.time.pass(1);

        assertThat(model.device.received).isEqualTo(payloads);
    }

    @Test
    void anOverlapThatCannotBeResolvedIsLogged() {
        model.version = ProtocolVersion.V3_1_1;
        model.start("a/+/c in 1", "a/b/+ in 1").time.pass(1);

        assertThat(model.log()).contains("WARN bridge rules overlap");
    }

    @Test
    void coveringAndOverlappingAgreeWithMatching() {
        List<String> topics = new ArrayList<>(List.of("a", "b", "c", "$s"));
        List<String> filters = new ArrayList<>(List.of("a", "b", "$s", "+", "#"));
        for (int i = 0; topics.get(i).split("/").length < 4; i++) {
            for (String level : List.of("a", "b", "c")) {
                topics.add(topics.get(i) + "/" + level);
            }
        }
        for (int i = 0; filters.get(i).split("/").length < 3; i++) {
            for (String level : filters.get(i).endsWith("#") ? List.<String>of() : List.of("a", "b", "+", "#")) {
                filters.add(filters.get(i) + "/" + level);
            }
        }
        for (String one : filters) {
            for (String other : filters) {
                List<String> ofOther = topics.stream()
                        .filter(topic -> TopicFilters.matches(other, topic))
                        .toList();
                long common = ofOther.stream()
                        .filter(topic -> TopicFilters.matches(one, topic))
                        .count();
                assertThat(TopicFilters.overlap(one, other))
                        .as(one + " overlaps " + other)
                        .isEqualTo(common > 0);
                assertThat(SubscriptionPlan.covers(one, other))
                        .as(one + " covers " + other)
                        .isEqualTo(common == ofOther.size());
            }
        }
    }

    /** AWS IoT Core over MQTT 3.1.1: no SUBACK for QoS 2, eight filters a packet, no bridge bit. */
    @Test
    void theLimitsOfAwsIotCoreNeedNoConfigurationForSubscriptions() {
        model.version = ProtocolVersion.V3_1_1;
        remote.knowsBridgeBit = false;
        remote.filtersPerPacketMax = 8;
        remote.subscriptionsMax = 50;
        remote.onSubscribe =
                request -> request.qos() == QoS.EXACTLY_ONCE ? ModelRemote.IGNORE : ReasonCode.granted(request.qos());
        model.start(IntStream.range(0, 20).mapToObj(i -> "t" + i + "/# in 2").toArray(String[]::new));
        model.time.pass(40);
        remote.publish("t19/a", "last", 1, false);
        model.time.pass(1);

        assertThat(model.device.received).containsExactly("last");
        assertThat(model.log()).contains("lower QoS", "bridges.hub.max-qos");
    }

    /** The SUBACK comes behind the backlog, which makes this cluster apply back-pressure. */
    @Test
    void aLargeBacklogBeforeTheSubAckDoesNotStallTheBridge() {
        remote.window = 1_024;
        model.start("a/# in 2").time.pass(1);
        List<String> payloads =
                IntStream.range(0, 2_000).mapToObj(i -> i + "x".repeat(10_000)).toList();
        model.whileOffline(() -> payloads.forEach(payload -> remote.publish("a/1", payload, 2, false)));

        assertThat(model.device.received.size()).isEqualTo(payloads.size());
    }

    @Test
    void aNewRemoteSessionCostsFewCommands() {
        model.start("a/# in 2");
        int before = model.cluster.commands;
        model.time.pass(2);

        assertThat(model.cluster.commands - before).isLessThan(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void packetIdentifiersOfALostRemoteSessionDoNotHideNewMessages(int lostConnAcks) {
        model.start("a/# in 2").time.pass(10);
        remote.publish("a/1", "before", 2, false);
        model.time.passMillis(3); // received here, and not released yet
        remote.restartEmpty();
        remote.connAcksToLose = lostConnAcks;
        model.time.pass(10);
        remote.publish("a/1", "after", 2, false);
        model.time.pass(1);

        assertThat(model.device.received).containsExactly("before", "after");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void packetIdentifiersOfALostRemoteSessionDoNotHideResentMessages(int lostConnAcks) { // [MQTT-4.4.0-1]
        model.start("a/# in 2").time.pass(10);
        remote.publish("a/1", "old 1", 2, false);
        remote.publish("a/1", "old 2", 2, false);
        model.time.passMillis(3); // received here, and not released yet
        remote.restartEmpty();
        remote.connAcksToLose = lostConnAcks;
        model.time.pass(10);
        remote.cut();
        model.time.pass(20);
        remote.publish("a/1", "new 1", 2, false);
        model.time.pass(1);
        remote.publish("a/1", "new 2", 2, false);
        remote.cut(); // the first copy that arrives has the DUP flag
        model.time.pass(10);

        assertThat(model.device.received).containsExactly("old 1", "old 2", "new 1", "new 2");
    }
}
