package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.NodeSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.SubAck;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What operators set for clients is not for the cluster's own ones, such as bridges. */
class ClientOfClusterTest {
    private static final int PUBLISHES = 20;
    private static final String CLIENT = "client";

    private final TestCluster cluster =
            new TestCluster().with(NodeSettings.SINGLE.with(settings(new SessionSettings.RateLimit(1, 0), 1, "#")));
    private final TestCluster.TestNode node = cluster.start(1, 1);

    private static SessionSettings settings(
            SessionSettings.RateLimit refusedBeyond, int subscriptionsMax, String filter) {
        SessionSettings usual = SessionSettings.DEFAULT;
        return new SessionSettings(
                usual.times(),
                usual.expiry(),
                new SessionSettings.PacketLimits(usual.packets().bytesMax(), CLIENT.length(), 1, 1, false),
                usual.topicAliases(),
                usual.inFlight(),
                refusedBeyond,
                usual.queue(),
                subscriptionsMax,
                usual.retainAsPublished(),
                usual.copyPerSubscription(),
                List.of(filter),
                usual.information(),
                SessionSettings.Extensions.DEFAULT);
    }

    private TestClient client(boolean ofCluster) {
        TestClient client = new TestClient(cluster.time, wire -> node.node.connect(0, wire), ofCluster);
        return client.connect(CLIENT, true, 0);
    }

    private List<ReasonCode> reasonsOfPublishesAndSubscriptions(TestClient client) {
        for (int i = 0; i < PUBLISHES; i++) {
            client.publish("a", "payload", QoS.AT_LEAST_ONCE);
        }
        client.subscribe("b", QoS.AT_LEAST_ONCE);
        client.subscribe("c", QoS.AT_LEAST_ONCE);
        cluster.time.pass(1_000);
        List<ReasonCode> reasons = new ArrayList<>();
        client.got.forEach(packet -> {
            if (packet instanceof PubAck ack) {
                reasons.add(ack.reason());
            } else if (packet instanceof SubAck ack) {
                reasons.addAll(ack.reasons());
            }
        });
        return reasons;
    }

    @Test
    void itMayPublishAndSubscribeMoreThanOthersAndIsSubscribedToNothing() {
        TestClient usual = client(false);
        assertThat(reasonsOfPublishesAndSubscriptions(usual)).contains(ReasonCode.QUOTA_EXCEEDED);
        assertThat(usual.got).as("messages for #").hasAtLeastOneElementOfType(TestClient.Got.class);

        TestClient bridge = client(true);
        assertThat(reasonsOfPublishesAndSubscriptions(bridge))
                .hasSize(PUBLISHES + 2)
                .allMatch(reason -> !reason.isError());
        assertThat(bridge.got).as("messages for #").doesNotHaveAnyElementsOfTypes(TestClient.Got.class);
    }

    @Test
    void theNodesTestOfItselfMayUseAnyTopicAndGetsNoMessages() {
        client(false).publish("n", "retained", QoS.AT_LEAST_ONCE, true);
        cluster.time.pass(100);

        SelfTest test = node.node.test(0);
        cluster.time.pass(1_000);

        assertThat(test.isAnswered()).as("%s", test).isTrue();
    }
}
