package io.covey.bridge.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.BridgeModel;
import io.covey.bridge.ModelRemote;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A bridge whose rules allow QoS 2, to an MQTT 3.1.1 broker that may not support it. */
class Qos2FallbackTest {
    private final BridgeModel model = new BridgeModel();
    private final ModelRemote remote = model.remote;

    @BeforeEach
    void useMqtt3() {
        model.version = ProtocolVersion.V3_1_1;
        model.device.subscribe("in/#");
    }

    @AfterEach
    void close() {
        model.close();
    }

    private String problem() {
        return model.bridge.state().problem();
    }

    @ParameterizedTest
    @CsvSource({"true, 45", "false, 200"})
    void messagesContinueAtQos1(boolean closes, int seconds) {
        remote.rejectQos2(closes ? ModelRemote.CLOSE : ModelRemote.IGNORE);
        model.start("out/# out 2").time.pass(1);
        List<String> sent = model.publishNumbers("out/a", 100, 2);
        model.time.pass(seconds);

        assertThat(remote.payloads()).isEqualTo(sent);
        assertThat(model.cluster.queue(BridgeModel.SESSION)).isEmpty();
        assertThat(model.log()).contains("WARN bridge continues at QoS 1");
        assertThat(problem()).contains("messages are sent at QoS 1", "bridges.hub.max-qos=1");

        int connections = remote.connectMillis.size();
        model.whileOffline(() -> model.device.publish("out/a", "later", 2, false));
        assertThat(remote.payloads()).endsWith("later");
        assertThat(remote.connectMillis).hasSize(connections + 1);
    }

    static Stream<Object> reactionsToSubscribe() {
        return Stream.of(ModelRemote.CLOSE, ModelRemote.IGNORE, ReasonCode.UNSPECIFIED_ERROR, ReasonCode.GRANTED_QOS_1);
    }

    @ParameterizedTest
    @MethodSource("reactionsToSubscribe")
    void subscriptionsContinueAtQos1(Object reaction) {
        remote.rejectQos2(reaction);
        model.start("in/a in 2", "in/b in 2", "in/c in 2").time.pass(45);
        List.of("a", "b", "c").forEach(name -> remote.publish("in/" + name, name, 2, false));
        model.time.pass(1);

        assertThat(model.device.received).containsExactly("a", "b", "c");
        assertThat(problem()).contains("does not grant QoS 2", "bridges.hub.max-qos");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeniedFilterLowersNoOtherSubscription(boolean closes) {
        Object denial = closes ? ModelRemote.CLOSE : ReasonCode.UNSPECIFIED_ERROR;
        remote.onSubscribe = request -> request.filter().equals("in/a") ? denial : ReasonCode.granted(request.qos());
        model.start("in/a in 2", "in/b in 2").time.pass(120);

        assertThat(problem()).isEqualTo("the remote broker rejects the subscriptions [in/a]");
        assertThat(remote.packets(Subscribe.class))
                .flatMap(Subscribe::subscriptions)
                .noneMatch(request -> request.filter().equals("in/b") && request.qos() == QoS.AT_LEAST_ONCE);
    }

    @Test
    void aPoisonMessageLowersNoOtherMessage() {
        remote.onPublish = packet -> packet.topic().equals("out/denied") ? ModelRemote.CLOSE : ReasonCode.SUCCESS;
        model.start("out/# out 2");
        model.device.publish("out/denied", "poison", 2, false);
        model.device.publish("out/a", "valid", 2, false);
        model.time.pass(120);

        assertThat(model.deadLetters()).containsExactly("poison");
        assertThat(remote.accepted).extracting(Publish::qos).containsExactly(QoS.EXACTLY_ONCE);
        assertThat(problem()).isEmpty();
    }

    @Test
    void anOverloadThatEndsAtTheFirstAttemptWithQos1LowersOnlyThatMessage() {
        remote.onPublish = packet ->
                remote.accepted.isEmpty() && packet.qos() == QoS.EXACTLY_ONCE ? ModelRemote.CLOSE : ReasonCode.SUCCESS;
        model.start("out/# out 2");
        model.publishNumbers("out/a", 3, 2);
        model.time.pass(60);

        assertThat(remote.accepted)
                .extracting(Publish::qos)
                .containsExactly(QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE, QoS.EXACTLY_ONCE);
        assertThat(remote.packets(PubRel.class))
                .extracting(PubRel::packetId)
                .contains(remote.accepted.getFirst().packetId());
        assertThat(problem()).isEmpty();
    }

    @Test
    void aBrokerThatLosesQos2CostsOneDeadLetter() {
        model.start("out/# out 2");
        model.device.publish("out/a", "before", 2, false);
        model.time.pass(1);
        remote.rejectQos2(ModelRemote.CLOSE);
        model.publishNumbers("out/a", 4, 2);
        model.time.pass(120);

        assertThat(model.deadLetters()).containsExactly("0");
        assertThat(remote.payloads()).containsExactly("before", "1", "2", "3");
    }

    /** The crash falls at each step between the remote broker's PUBACK and the completion in this cluster. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartAfterADowngradedMessageDoesNotStall(boolean closes) {
        remote.rejectQos2(closes ? ModelRemote.CLOSE : ModelRemote.IGNORE);
        model.start("out/# out 2");
        for (int millis = 0; millis < 12; millis++) {
            model.publishNumbers("out/a", 2, 2);
            model.time.pass(200);
            model.device.publish("out/a", "at " + millis, 2, false);
            while (!remote.payloads().contains("at " + millis)) {
                model.time.passMillis(1);
            }
            model.time.passMillis(millis);
            model.crash();
            model.time.pass(200);

            assertThat(model.cluster.queue(BridgeModel.SESSION)).isEmpty();
            assertThat(problem()).doesNotContain("acknowledge");
        }
        assertThat(remote.packets(PubRel.class)).as("a PUBREL was pending").isNotEmpty();
        assertThat(model.deadLetters()).isEmpty();
    }
}
