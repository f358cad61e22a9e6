package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.runtime.BridgeEnvironment;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.runtime.LoopDetector;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.Credentials;
import io.covey.bridge.settings.StateNotifications;
import io.covey.bridge.settings.TopicRule;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueLimits;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.UserProperty;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PingResp;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.routing.Subscription;
import io.covey.wire.remote.RemoteAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BridgeTest {
    private static final TopicRule OUT =
            new TopicRule("#", TopicRule.Direction.OUT, QoS.EXACTLY_ONCE, "here/", "there/");
    private static final TopicRule IN = new TopicRule("#", TopicRule.Direction.IN, QoS.EXACTLY_ONCE, "from/", "their/");

    private final ManualLoop loop = new ManualLoop();
    private final FakeCluster cluster = new FakeCluster();
    private final FakeRemote remote = new FakeRemote();
    private final List<String> events = new ArrayList<>();
    private final FakeRetained retained = new FakeRetained();
    private List<String> presentFilters = List.of();
    private boolean compared;

    private final BridgeEvents recorded = new BridgeEvents() {
        @Override
        public void connected(boolean now) {
            events.add("connected " + now);
        }

        @Override
        public void copied(boolean out) {}

        @Override
        public void dropped(boolean out, Drop reason) {
            events.add((out ? "out " : "in ") + reason);
        }

        @Override
        public void deadLettered(Drop reason) {
            events.add("dead letter " + reason);
        }

        @Override
        public void retried() {}

        @Override
        public void reordered(boolean out, boolean certain) {
            events.add((out ? "out " : "in ") + (certain ? "reordered" : "possibly reordered"));
        }

        @Override
        public void deadLetters(int messages) {}
    };

    private StateNotifications notifications = StateNotifications.NONE;

    private BridgeSettings settings(List<TopicRule> topics) {
        return new BridgeSettings(
                "attic",
                new BridgeSettings.Remote(
                        List.of(new RemoteAddress("one", 1883, null), new RemoteAddress("two", 1883, null)),
                        false,
                        null,
                        1,
                        60),
                new BridgeSettings.Session("covey-attic", "", () -> null, 60, false, 3600, 10, 10),
                topics,
                new BridgeSettings.Retained(compared, true, true),
                QueueLimits.BUCKET_DEFAULTS,
                new BridgeSettings.Limits(0, QoS.EXACTLY_ONCE, 0, 0, 30),
                notifications);
    }

    private Bridge start(TopicRule... topics) {
        BridgeSettings settings = settings(List.of(topics));
        BridgeEnvironment around = new BridgeEnvironment(
                loop,
                cluster::connect,
                remote,
                retained,
                (clientId, command, response) -> response.accept(described(clientId)),
                1 << 20,
                new LoopDetector(settings, List.of(settings)),
                recorded,
                (name, bytes) -> false);
        Bridge bridge = new Bridge(settings, new Credentials("$bridge/attic", "$bridge/attic", new byte[] {1}), around);
        bridge.start();
        loop.pass(0);
        return bridge;
    }

    private Result described(String clientId) {
        List<Subscription> subscriptions = presentFilters.stream()
                .map(filter -> new Subscription(filter, QoS.AT_LEAST_ONCE, true, true, 1, 0))
                .toList();
        return new Result.SessionDescribed(
                new Result.SessionDescription(clientId, 1, null, 0, -1, subscriptions, Result.QueueStatistics.NONE, 0));
    }

    private static Delivery delivery(String topic, QoS qos, boolean retain) {
        byte[] payload = topic.getBytes(java.nio.charset.StandardCharsets.UTF_8);
        return new Delivery(new Message(topic, payload, qos, retain, Properties.EMPTY, 0, Message.NEVER), qos, retain);
    }

    private static Publish publish(String topic, QoS qos, int packetId, Properties properties) {
        return new Publish(false, qos, true, topic, packetId, properties, new byte[] {1});
    }

    private List<String> localStates() {
        return cluster.received(Publish.class).stream()
                .map(state -> state.topic() + "=" + (char) state.payload()[0])
                .toList();
    }

    @Test
    void theStateIsRetainedOnBothSidesWithAWillAtTheRemoteBroker() {
        notifications = new StateNotifications("link", true);
        Bridge bridge = start(OUT);
        assertThat(remote.connect().will())
                .isEqualTo(new io.covey.protocol.packet.Connect.Will(
                        "link", new byte[] {'0'}, QoS.AT_MOST_ONCE, true, Properties.EMPTY));

        remote.accepts(false, Properties.EMPTY);
        bridge.stop();
        loop.pass(0);

        assertThat(localStates()).containsExactly("link=0", "link=1", "link=0");
        assertThat(remote.published)
                .allMatch(sent -> sent.delivery().retain())
                .extracting(sent -> (char) sent.delivery().message().payload()[0])
                .containsExactly('1', '0');
    }

    @Test
    void aLocalStateFollowsALostConnectionAndIsNotSentToTheRemoteBroker() {
        notifications = new StateNotifications("link", false);
        start(OUT);
        assertThat(remote.connect().will()).isNull();

        remote.accepts(false, Properties.EMPTY);
        assertThat(remote.published).isEmpty();
        assertThat(localStates()).containsExactly("link=0", "link=1");
        remote.breaks();
        loop.pass(0);

        assertThat(localStates()).as("on the reopened local connection").containsExactly("link=0");
    }

    @Test
    void theBridgesOwnWillDoesNotComeBackAndOverwriteItsState() {
        notifications = new StateNotifications("link", true);
        start(new TopicRule("#", TopicRule.Direction.IN, QoS.AT_LEAST_ONCE, "", ""));
        remote.accepts(true, Properties.EMPTY);

        remote.sends(new Publish(false, QoS.AT_MOST_ONCE, true, "link", 0, Properties.EMPTY, new byte[] {'0'}));

        assertThat(localStates()).containsExactly("link=0", "link=1");
    }

    @Test
    void bothSidesAreAskedForRetainAsPublishedAndNoOwnMessages() {
        start(OUT, IN);
        remote.accepts(false, Properties.EMPTY);

        SubscriptionRequest here =
                cluster.received(Subscribe.class).get(0).subscriptions().get(0);
        SubscriptionRequest there =
                remote.received(Subscribe.class).get(0).subscriptions().get(0);
        assertThat(here).isEqualTo(new SubscriptionRequest("here/#", QoS.EXACTLY_ONCE, true, true, 1));
        assertThat(there).isEqualTo(new SubscriptionRequest("their/#", QoS.EXACTLY_ONCE, true, true, 1));
        assertThat(events).containsExactly("connected true");
    }

    @Test
    void brokersOfOlderVersionsAreAskedWithTheBridgeBitAndThenWithoutIt() {
        start(OUT);
        remote.sends(new ConnAck(false, ReasonCode.UNSUPPORTED_PROTOCOL_VERSION, Properties.EMPTY));
        loop.pass(0);
        assertThat(remote.connect().version()).isEqualTo(ProtocolVersion.V3_1_1);
        assertThat(remote.connect().bridge()).isTrue();

        remote.breaks(); // some close without a word
        loop.pass(0);
        assertThat(remote.connect().version()).isEqualTo(ProtocolVersion.V3_1_1);
        assertThat(remote.connect().bridge()).isFalse();

        remote.accepts(false, Properties.EMPTY);
        assertThat(events).containsExactly("connected true");
        assertThat(cluster.connections).isEqualTo(1);
    }

    @Test
    void aMessageIsAcknowledgedHereWhenTheRemoteBrokerHasAcknowledgedIt() {
        start(OUT);
        assertThat(cluster.writable).isFalse();
        remote.accepts(false, Properties.EMPTY);
        assertThat(cluster.writable).isTrue();

        cluster.wire().sendPublish(delivery("here/a", QoS.AT_LEAST_ONCE, true), 7, false, 0);
        loop.run();
        assertThat(remote.published).hasSize(1);
        assertThat(remote.published.get(0).topic()).isEqualTo("there/a");
        assertThat(remote.published.get(0).packetId()).isEqualTo(7);
        assertThat(remote.published.get(0).delivery().retain()).isTrue();
        assertThat(cluster.received(PubAck.class)).isEmpty();

        remote.sends(new PubAck(7, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(cluster.received(PubAck.class)).hasSize(1);
    }

    @Test
    void exactlyOnceGoesThroughFromEndToEnd() {
        start(OUT, IN);
        remote.accepts(true, Properties.EMPTY);

        cluster.wire().sendPublish(delivery("here/a", QoS.EXACTLY_ONCE, false), 7, false, 0);
        remote.sends(new PubRec(7, ReasonCode.SUCCESS, Properties.EMPTY));
        cluster.wire().send(new PubRel(7, ReasonCode.SUCCESS, Properties.EMPTY));
        remote.sends(new PubComp(7, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(remote.received(PubRel.class)).hasSize(1);
        assertThat(cluster.received(PubComp.class)).hasSize(1);

        remote.sends(publish("their/b", QoS.EXACTLY_ONCE, 9, Properties.EMPTY));
        cluster.wire().send(new PubRec(9, ReasonCode.SUCCESS, Properties.EMPTY));
        remote.sends(new PubRel(9, ReasonCode.SUCCESS, Properties.EMPTY));
        cluster.wire().send(new PubComp(9, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(cluster.received(Publish.class).get(0).topic()).isEqualTo("from/b");
        assertThat(remote.received(PubRec.class)).hasSize(1);
        assertThat(remote.received(PubComp.class)).hasSize(1);
    }

    @Test // [MQTT-3.3.4-9]
    void theRemoteBrokersReceiveMaximumHolds() {
        start(OUT);
        remote.accepts(
                false, Properties.builder().add(Property.RECEIVE_MAXIMUM, 2).build());
        for (int id = 1; id <= 4; id++) {
            cluster.wire().sendPublish(delivery("here/" + id, QoS.AT_LEAST_ONCE, false), id, false, 0);
        }
        assertThat(remote.published).hasSize(2);

        remote.sends(new PubAck(1, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(remote.published).hasSize(3);
        remote.sends(new PubAck(2, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(remote.published)
                .extracting(FakeRemote.Sent::topic)
                .containsExactly("there/1", "there/2", "there/3", "there/4");
    }

    @Test
    void aSlowRemoteBrokerHoldsUpNeitherDirectionForEver() {
        start(OUT, IN);
        remote.accepts(true, Properties.EMPTY);
        remote.writable(false);
        cluster.wire().sendPublish(delivery("here/a", QoS.AT_MOST_ONCE, false), 0, false, 0);
        cluster.wire().sendPublish(delivery("here/b", QoS.AT_LEAST_ONCE, false), 1, false, 0);
        assertThat(remote.published).isEmpty();
        assertThat(remote.reads).isTrue();

        remote.writable(true);
        assertThat(remote.published).extracting(FakeRemote.Sent::topic).containsExactly("there/a", "there/b");
    }

    @Test
    void aRemoteBrokerThatTakesLessThanQos2GetsLessAndTheMessageIsCompletedHere() {
        start(OUT);
        remote.accepts(false, Properties.builder().add(Property.MAXIMUM_QOS, 1).build());
        cluster.wire().sendPublish(delivery("here/a", QoS.EXACTLY_ONCE, false), 3, false, 0);
        assertThat(remote.published.get(0).delivery().qos()).isEqualTo(QoS.AT_LEAST_ONCE); // [MQTT-3.2.2-11]

        remote.sends(new PubAck(3, ReasonCode.SUCCESS, Properties.EMPTY));
        assertThat(cluster.received(PubRec.class)).hasSize(1);
        cluster.wire().send(new PubRel(3, ReasonCode.SUCCESS, Properties.EMPTY));
        loop.run();
        assertThat(cluster.received(PubComp.class)).hasSize(1);
        assertThat(remote.received(PubRel.class)).isEmpty();
    }

    @Test
    void whatThisClusterCannotTakeNowStaysWithTheRemoteBroker() {
        start(IN);
        remote.accepts(false, Properties.EMPTY);
        remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 5, Properties.EMPTY));
        cluster.wire().send(new PubAck(5, ReasonCode.QUOTA_EXCEEDED, Properties.EMPTY));
        loop.run();

        assertThat(remote.received(PubAck.class)).isEmpty();
        assertThat(remote.isConnected()).isFalse();
        loop.pass(2);
        assertThat(remote.isConnected()).isTrue();
        assertThat(cluster.connections).isEqualTo(2);
    }

    @Test
    void incomingMessagesBehindARejectedOneOfTheirTopicAreCounted() {
        start(IN);
        remote.accepts(false, Properties.EMPTY);
        remote.sends(publish("their/a", QoS.EXACTLY_ONCE, 4, Properties.EMPTY));
        remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 5, Properties.EMPTY));
        remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 6, Properties.EMPTY));
        remote.sends(publish("their/b", QoS.AT_LEAST_ONCE, 7, Properties.EMPTY));
        cluster.wire().send(new PubRec(4, ReasonCode.SUCCESS, Properties.EMPTY));
        cluster.wire().send(new PubAck(5, ReasonCode.QUOTA_EXCEEDED, Properties.EMPTY));
        loop.run();

        assertThat(events).containsOnlyOnce("in possibly reordered");
    }

    @Test
    void repeatedLocalRejectionsKeepTheReconnectDelayShort() {
        start(IN);
        for (int attempt = 0; attempt < 10; attempt++) {
            remote.accepts(attempt > 0, Properties.EMPTY);
            remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 5, Properties.EMPTY));
            cluster.wire().send(new PubAck(5, ReasonCode.QUOTA_EXCEEDED, Properties.EMPTY));
            loop.run();
            assertThat(remote.isConnected()).isFalse();

            loop.pass(5);

            assertThat(remote.isConnected()).as("after rejection %d", attempt).isTrue();
        }
    }

    @Test
    void outgoingMessagesContinueWhileThisClusterRejectsIncomingOnes() {
        start(IN, OUT);
        remote.accepts(false, Properties.EMPTY);
        remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 5, Properties.EMPTY));
        cluster.wire().send(new PubAck(5, ReasonCode.QUOTA_EXCEEDED, Properties.EMPTY));
        remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 6, Properties.EMPTY));
        cluster.wire().sendPublish(delivery("here/a", QoS.AT_LEAST_ONCE, false), 1, false, 0);
        loop.pass(5);

        assertThat(remote.published).hasSize(1);
        assertThat(cluster.connections).isEqualTo(1);
        assertThat(cluster.received(Publish.class)).hasSize(1);
        assertThat(remote.received(PubAck.class)).isEmpty();
        loop.pass(8);
        assertThat(cluster.connections).isEqualTo(2);
    }

    @Test
    void whatNobodyMayPublishHereIsGivenUp() {
        start(IN);
        remote.accepts(false, Properties.EMPTY);
        remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 5, Properties.EMPTY));
        cluster.wire().send(new PubAck(5, ReasonCode.TOPIC_NAME_INVALID, Properties.EMPTY));

        assertThat(remote.received(PubAck.class)).hasSize(1);
        assertThat(events).contains("in REFUSED");
    }

    @Test
    void aRemoteBrokerThatHasForgottenTheSessionMayUseItsPacketIdentifiersAnew() {
        cluster.unreleased = List.of(new Result.PendingPubrel(9, 1), new Result.PendingPubrel(12, 2));
        start(IN);
        remote.accepts(false, Properties.EMPTY);
        assertThat(cluster.received(PubRel.class)).extracting(PubRel::packetId).containsExactly(9, 12);

        cluster.wire().send(new PubComp(9, ReasonCode.PACKET_IDENTIFIER_NOT_FOUND, Properties.EMPTY));
        assertThat(remote.received(PubComp.class)).isEmpty();
    }

    @Test
    void aLostConnectionOpensTheSessionAnewSoThatMessagesComeAgain() {
        start(OUT);
        remote.accepts(false, Properties.EMPTY);
        cluster.wire().sendPublish(delivery("here/a", QoS.AT_LEAST_ONCE, false), 1, false, 0);
        remote.breaks();
        assertThat(cluster.connections).isEqualTo(2);
        assertThat(cluster.writable).isFalse();

        loop.pass(2);
        remote.accepts(true, Properties.EMPTY);
        remote.sends(new PingResp());
        cluster.wire().sendPublish(delivery("here/a", QoS.AT_LEAST_ONCE, false), 1, true, 0);
        assertThat(remote.published).hasSize(2);
        assertThat(remote.published.get(1).dup()).isTrue();
        assertThat(events).containsExactly("connected true", "connected false", "connected true");
    }

    @Test
    void theNextAddressIsTriedAtOnceAndAllOfThemAgainAfterAPause() {
        remote.reachable = false;
        start(OUT);
        loop.pass(0);
        assertThat(remote.addresses).containsExactly("one:1883", "two:1883");
        loop.pass(5);
        assertThat(remote.addresses.size()).isBetween(4, 8);
        assertThat(cluster.connections).isEqualTo(1);
    }

    @Test
    void aRemoteBrokerThatIsSilentForTheKeepAliveAndAHalfIsLeft() {
        start(OUT);
        remote.accepts(false, Properties.EMPTY);
        loop.pass(89);
        assertThat(remote.received(PingReq.class)).hasSize(2);
        assertThat(remote.isConnected()).isTrue();
        loop.pass(2);
        assertThat(remote.isConnected()).isFalse();
    }

    @Test
    void aMessageThatHasPassedThisClusterDoesNotComeBack() {
        start(OUT, new TopicRule("#", TopicRule.Direction.IN, QoS.EXACTLY_ONCE, "here/", "their/"));
        remote.accepts(true, Properties.EMPTY);
        cluster.wire().sendPublish(delivery("here/a", QoS.AT_LEAST_ONCE, false), 1, false, 0);
        Properties passed = remote.published.get(0).delivery().message().properties();
        assertThat(passed.userProperties()).extracting(UserProperty::name).containsExactly("bridged-by");

        byte[] payload = remote.published.get(0).delivery().message().payload();
        remote.sends(new Publish(false, QoS.AT_LEAST_ONCE, false, "their/a", 5, passed, payload));
        assertThat(cluster.received(Publish.class)).isEmpty();
        assertThat(remote.received(PubAck.class)).hasSize(1);
        assertThat(events).contains("in LOOP");
        assertThat(LoopDetector.hasLeftThrough(List.of(settings(List.of(OUT, IN))))
                        .test(new Message("here/a", payload, QoS.AT_LEAST_ONCE, false, passed, 0, Message.NEVER)))
                .as("a client that is another broker's bridge may not bring it back either")
                .isTrue();
    }

    @Test
    void aMessageThatHasComeByThisBridgeDoesNotComeAgain() {
        start(IN);
        remote.accepts(true, Properties.EMPTY);
        remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 5, Properties.EMPTY));
        Properties passed = cluster.received(Publish.class).get(0).properties();

        remote.sends(publish("their/a", QoS.AT_LEAST_ONCE, 6, passed));
        assertThat(cluster.received(Publish.class)).hasSize(1);
        assertThat(events).contains("in LOOP");
    }

    /** Before MQTT 5.0 a broker that does not know the bridge bit sends a client its own messages. */
    @Test
    void whatAnOldBrokerSendsBackIsRecognisedOnce() {
        start(new TopicRule("#", TopicRule.Direction.BOTH, QoS.AT_LEAST_ONCE, "here/", "their/"));
        ConnAck notUnderstood = new ConnAck(false, ReasonCode.UNSUPPORTED_PROTOCOL_VERSION, Properties.EMPTY);
        remote.sends(notUnderstood); // MQTT 5.0
        loop.pass(1);
        remote.sends(notUnderstood); // the bridge bit
        loop.pass(1);
        remote.accepts(false, Properties.EMPTY);
        Publish own = publish("their/a", QoS.AT_LEAST_ONCE, 5, Properties.EMPTY);
        Message sent = new Message("here/a", own.payload(), own.qos(), false, own.properties(), 0, Message.NEVER);

        cluster.wire().sendPublish(new Delivery(sent, own.qos(), false), 1, false, 0);
        remote.sends(own);
        assertThat(cluster.received(Publish.class)).isEmpty();
        assertThat(remote.received(PubAck.class)).hasSize(1);
        remote.sends(own);
        assertThat(cluster.received(Publish.class)).as("somebody else's").hasSize(1);

        cluster.wire().send(new PubAck(5, ReasonCode.SUCCESS, Properties.EMPTY));
        cluster.wire().sendPublish(new Delivery(sent, own.qos(), false), 2, false, 0);
        loop.pass(11);
        remote.sends(own);
        assertThat(cluster.received(Publish.class)).as("too late for an echo").hasSize(2);
    }

    @Test
    void answersToARequestFindTheirWayBack() {
        start(OUT, IN);
        remote.accepts(true, Properties.EMPTY);
        Properties request = Properties.builder()
                .add(Property.RESPONSE_TOPIC, "from/answers")
                .build();
        Message message = new Message("here/a", new byte[0], QoS.AT_MOST_ONCE, false, request, 0, Message.NEVER);
        cluster.wire().sendPublish(new Delivery(message, QoS.AT_MOST_ONCE, false), 0, false, 0);

        Properties sent = remote.published.get(0).delivery().message().properties();
        assertThat(sent.string(Property.RESPONSE_TOPIC)).isEqualTo("their/answers");
    }

    @Test
    void rulesOfAnEarlierConfigurationEnd() {
        presentFilters = List.of("here/#", "old/#");
        cluster.sessionPresent = true;
        start(OUT);
        assertThat(cluster.received(Unsubscribe.class).get(0).filters()).containsExactly("old/#");

        remote.accepts(true, Properties.EMPTY);
        cluster.wire().sendPublish(delivery("old/a", QoS.AT_MOST_ONCE, false), 0, false, 0);
        loop.run();
        assertThat(remote.published).isEmpty();
        assertThat(events).contains("out NO_RULE");
    }

    @Test
    void aNodeThatLosesTheSessionEndsTheBridge() {
        Bridge bridge = start(OUT);
        remote.accepts(false, Properties.EMPTY);
        cluster.wire().send(new Disconnect(ReasonCode.SESSION_TAKEN_OVER, Properties.EMPTY));
        cluster.wire().close();
        loop.run();

        assertThat(bridge.isStopped()).isTrue();
        assertThat(remote.isConnected()).isFalse();
        loop.pass(600);
        assertThat(remote.greetings).hasSize(1);
    }

    @Test
    void theBridgeLogsInToItsOwnCluster() {
        start(OUT);
        Connect connect = cluster.received(Connect.class).get(0);
        assertThat(connect.clientId()).isEqualTo("$bridge/attic");
        assertThat(connect.cleanStart()).isFalse();
        assertThat(connect.properties().number(Property.SESSION_EXPIRY_INTERVAL, 0))
                .isEqualTo(0xFFFF_FFFFL);
    }
}
