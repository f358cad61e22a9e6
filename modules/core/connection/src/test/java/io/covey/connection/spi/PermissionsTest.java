package io.covey.connection.spi;

import static io.covey.connection.TestClient.bytes;
import static io.covey.connection.TestClient.opened;
import static io.covey.connection.TestClient.publish;
import static io.covey.connection.TestClient.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.connection.RecordingEffects;
import io.covey.connection.TestClient;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.topic.BridgeStateTopics;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an authenticated client may not do, and what it is told. */
class PermissionsTest {
    /** Publishing below "own/", subscribing below "news/" at QoS 1 at most. */
    private static final Permissions SOME = new Permissions() {
        @Override
        public boolean mayPublish(String topic, QoS qos, boolean retain) {
            return topic.startsWith("own/") && !retain;
        }

        @Override
        public boolean maySubscribe(String filter, QoS qos, boolean shared) {
            return filter.startsWith("news/");
        }

        @Override
        public boolean mayReceive(String topic) {
            return !topic.startsWith("news/secret");
        }
    };

    private static final AuthenticationStep SUCCESS = AuthenticationStep.success(SOME);

    private static TestClient connected(TestClient client) {
        client.sendConnect().authenticated(SUCCESS).open(opened(false, 1)).wire();
        return client;
    }

    @Test
    void aPublishThatIsNotAllowedIsAnsweredWith0x87() {
        TestClient client = connected(new TestClient());

        client.send(publish(1, 5, "foreign/a")).send(publish(1, 6, "own/a"));

        assertThat(client.effects.publishes)
                .extracting(publishing -> publishing.message().topic())
                .containsExactly("own/a");
        assertThat(client.wire())
                .filteredOn(PubAck.class::isInstance)
                .extracting(packet -> ((PubAck) packet).reason())
                .containsExactly(ReasonCode.NOT_AUTHORIZED);
    }

    @Test
    void aFilterThatIsNotAllowedIsAnsweredWith0x87AndTheOthersAreLive() {
        TestClient client = connected(new TestClient());

        client.send(subscribe(9, "secret/#")).send(subscribe(10, "news/a", "$share/g/secret/a", "$share/g/news/b"));

        SubAck refused = (SubAck) client.wire().get(0);
        assertThat(refused.reasons()).containsExactly(ReasonCode.NOT_AUTHORIZED);
        assertThat(client.effects.reports)
                .contains(new RecordingEffects.Report(ConnectionEvent.SUBSCRIPTION_REFUSED, ReasonCode.NOT_AUTHORIZED));
        assertThat(client.effects.subscribes).hasSize(1);
        assertThat(client.effects.subscribes.get(0).wanted()).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource(ProtocolVersion.class)
    void aWillThatMayNotBePublishedIsRefusedAtConnect(ProtocolVersion version) {
        TestClient client = new TestClient().version(version);
        client.will = new Connect.Will("foreign/will", bytes("x"), QoS.AT_LEAST_ONCE, false, Properties.EMPTY);

        client.sendConnect().authenticated(SUCCESS);

        assertThat(((ConnAck) client.wire().get(0)).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(client.effects.opening).isNull();
    }

    @Test
    void anotherAuthenticationBringsOtherPermissions() {
        TestClient client = new TestClient();
        client.connectProperties.add(Property.AUTHENTICATION_METHOD, "M");
        connected(client);
        Properties method =
                Properties.builder().add(Property.AUTHENTICATION_METHOD, "M").build();

        client.send(new Auth(ReasonCode.REAUTHENTICATE, method)).authenticated(AuthenticationStep.SUCCESS);
        client.send(publish(1, 5, "foreign/a")).send(subscribe(9, "secret/#"));

        assertThat(client.effects.publishes).hasSize(1);
        assertThat(client.effects.subscribes).hasSize(1);
    }

    /** A token ends an hour after it was made, however busy the client is. */
    @Test
    void aConnectionEndsWithItsAuthentication() {
        TestClient client = new TestClient();
        client.sendConnect()
                .authenticated(AuthenticationStep.success(null, Permissions.ALL, 60_000))
                .open(opened(false, 1))
                .wire();

        client.passMillis(59_999).wire();
        assertThat(client.effects.closed).isFalse();
        client.passMillis(1);

        client.assertDisconnected(ReasonCode.MAXIMUM_CONNECT_TIME);
    }

    @Test
    void anotherAuthenticationProlongsTheConnection() {
        TestClient client = new TestClient();
        client.connectProperties.add(Property.AUTHENTICATION_METHOD, "M");
        AuthenticationStep minute = AuthenticationStep.success(null, Permissions.ALL, 60_000);
        client.sendConnect().authenticated(minute).open(opened(false, 1)).wire();
        client.passMillis(50_000);
        Properties method =
                Properties.builder().add(Property.AUTHENTICATION_METHOD, "M").build();

        client.send(new Auth(ReasonCode.REAUTHENTICATE, method)).authenticated(minute);

        client.passMillis(59_999);
        assertThat(client.effects.closed).isFalse();
        client.passMillis(1);
        assertThat(client.effects.closed).isTrue();
    }

    /** Permissions that an operator can change while the client is connected. */
    private static final class Changing implements Permissions {
        private final Set<String> refused = new HashSet<>();
        private final DenialPolicy policy;

        private Changing(DenialPolicy.Publish publish) {
            this.policy = new DenialPolicy(publish, false);
        }

        @Override
        public boolean mayPublish(String topic, QoS qos, boolean retain) {
            return !refused.contains(topic);
        }

        @Override
        public boolean maySubscribe(String filter, QoS qos, boolean shared) {
            return true;
        }

        @Override
        public boolean mayReceive(String topic) {
            return !refused.contains(topic);
        }

        @Override
        public DenialPolicy denialPolicy() {
            return policy;
        }

        @Override
        public boolean connectsWithoutDeniedWill() {
            return true;
        }
    }

    private final Changing changing = new Changing(DenialPolicy.Publish.DROP);

    private TestClient connectedWith(Changing permissions, TestClient client) {
        client.sendConnect()
                .authenticated(AuthenticationStep.success(permissions))
                .open(opened(false, 1))
                .wire();
        return client;
    }

    @Test
    void messagesThatTheClientMayNotHaveAreDroppedAndCounted() {
        TestClient client = connectedWith(changing, new TestClient());
        changing.refused.add("secret");

        client.deliver(0, "secret").deliver(1, "secret").deliver(2, "secret").deliver(1, "open");

        assertThat(client.topics()).containsExactly("open");
        assertThat(client.effects.dropped)
                .filteredOn(DropReason.NOT_AUTHORIZED::equals)
                .hasSize(3);
        assertThat(client.effects.losses)
                .extracting(DropReport::cause)
                .containsExactly(DropReport.Cause.NOT_AUTHORIZED, DropReport.Cause.NOT_AUTHORIZED);
        assertThat(client.connection.view().inFlight()).isEqualTo(1);
    }

    /** Without withholding, the bucket forgets them as if the client had acknowledged them. */
    @Test
    void queuedMessagesThatTheClientMayNotHaveAnyMoreAreComplete() {
        changing.refused.add("t1");
        changing.refused.add("t3");
        TestClient client = new TestClient().persistent();
        client.sendConnect().authenticated(AuthenticationStep.success(changing));
        client.open(opened(true, 3, client.again(1, 2), client.entry(2, 1)));

        client.hint(3, 2).hint(4, 1);

        assertThat(client.topics()).containsExactly("t2", "t4");
        assertThat(client.effects.acknowledged).containsExactly(1L, 3L);
    }

    @Test
    void whatWaitsForRoomIsCheckedWhenItIsSent() {
        TestClient client = connectedWith(changing, new TestClient().with(Property.RECEIVE_MAXIMUM, 1));
        client.deliver(1, "first").deliver(1, "secret").deliver(1, "last");
        changing.refused.add("secret");

        client.send(TestClient.pubAck(1));

        assertThat(client.topics()).containsExactly("first", "last");
    }

    @ParameterizedTest
    @EnumSource(ProtocolVersion.class)
    @DisplayName("[MQTT311-3.3.5-2] the operator may have the connection end with a publish that is not allowed")
    void aRefusedPublishMayEndTheConnection(ProtocolVersion version) {
        Changing ending = new Changing(DenialPolicy.Publish.DISCONNECT);
        ending.refused.add("secret");
        TestClient client = connectedWith(ending, new TestClient().version(version));

        client.send(publish(1, 5, "$SYS/x"));
        assertThat(client.effects.closed).isFalse();
        client.send(publish(0, 0, "secret"));

        assertThat(client.effects.closed).isTrue();
        assertThat(client.effects.publishes).isEmpty();
        assertThat(client.effects.reports)
                .contains(new RecordingEffects.Report(ConnectionEvent.PUBLISH_REFUSED, ReasonCode.NOT_AUTHORIZED))
                .contains(new RecordingEffects.Report(ConnectionEvent.DISCONNECTED, ReasonCode.NOT_AUTHORIZED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWillIsNotPublishedWhereTheClientMayNotDoSoAnyMore(boolean refused) {
        TestClient client = new TestClient();
        client.will = new Connect.Will("status", bytes("x"), QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
        connectedWith(changing, client);
        if (refused) {
            changing.refused.add("status");
        }

        client.connection.lost(client.nowMillis);

        assertThat(client.effects.ends)
                .singleElement()
                .satisfies(end -> assertThat(end.publishWill()).isEqualTo(!refused));
    }

    /** Mosquitto's bridges have such a will. The broker never publishes it, whatever the client may do. */
    @Test
    void aWillBelowTheBrokersOwnTopicsIsNoReasonToRefuseTheClient() {
        TestClient client = new TestClient();
        client.will = new Connect.Will(
                "$SYS/broker/connection/b/state", bytes("0"), QoS.AT_LEAST_ONCE, true, Properties.EMPTY);

        client.sendConnect().authenticated(SUCCESS);

        assertThat(client.effects.opening).isNotNull();
    }

    @Test
    void aDeniedWillIsNotStoredWhenTheClientConnectsWithoutIt() {
        TestClient client = new TestClient();
        client.will = new Connect.Will("status", bytes("x"), QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
        changing.refused.add("status");

        client.sendConnect().authenticated(AuthenticationStep.success(changing));

        assertThat(client.effects.opening.will()).isNull();
        assertThat(client.events()).containsExactly(ConnectionEvent.PUBLISH_REFUSED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @DisplayName("[MQTT311-3.3.5-2] a denied MQTT 3 publish is not acknowledged: the connection closes")
    void aDeniedMqtt3PublishClosesTheConnection(int qos) {
        TestClient client = connected(new TestClient().version(ProtocolVersion.V3_1_1));

        client.send(publish(0, 0, "foreign/a"));
        assertThat(client.effects.closed).isFalse();
        client.send(publish(qos, 5, "foreign/a"));

        assertThat(client.wire()).isEmpty();
        assertThat(client.effects.closed).isTrue();
        assertThat(client.effects.reports)
                .contains(new RecordingEffects.Report(ConnectionEvent.VIOLATION, ReasonCode.NOT_AUTHORIZED));
    }

    @Test
    void thePublishesBeforeADeniedOneAreAcknowledgedAndThoseAfterItAreNotProcessed() {
        TestClient client = connected(new TestClient().version(ProtocolVersion.V3_1_1));

        client.send(publish(1, 4, "own/before"))
                .send(publish(1, 5, "foreign/a"))
                .send(publish(1, 6, "own/after"));
        assertThat(client.effects.closed).isFalse();
        client.connection.published(client.effects.publishes.get(0).token(), ReasonCode.SUCCESS, client.nowMillis);

        assertThat(client.effects.publishes).hasSize(1);
        assertThat(client.wire()).containsExactly(new PubAck(4, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(client.effects.closed).isTrue();
    }

    @Test
    void theOperatorMayHaveADeniedMqtt3PublishAcknowledged() {
        changing.refused.add("secret");
        TestClient client = connectedWith(changing, new TestClient().version(ProtocolVersion.V3_1_1));

        client.send(publish(1, 5, "secret"));

        assertThat(client.wire()).containsExactly(new PubAck(5, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(client.effects.publishes).isEmpty();
        assertThat(client.effects.closed).isFalse();
    }

    @Test
    void aBridgeWhoseStateNotificationIsDeniedStaysConnected() {
        TestClient client = connected(new TestClient().version(ProtocolVersion.V3_1_1));

        client.send(publish(1, 5, BridgeStateTopics.of(client.connection.view().clientId())));

        assertThat(client.wire()).containsExactly(new PubAck(5, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(client.effects.closed).isFalse();
    }
}
