package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.waiting.PublishWait;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubRec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** [no silent gap] A message is acknowledged only when the nodes of its transient subscribers have it. */
@NullMarked
class TransientGapTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode near = cluster.start(1, 2);
    private final TestCluster.TestNode far = cluster.start(2, 1);
    private final TestClient subscriber = far.client().connect("subscriber", true, 0);
    private final TestClient publisher = near.client().connect("publisher", true, 600);

    @BeforeEach
    void blockChannels() {
        subscriber.subscribe("far", QoS.EXACTLY_ONCE);
        cluster.lost = message -> message instanceof ShardMessage.Publishes;
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void thePublisherKeepsAMessageThatIsLostWithItsNode(QoS qos) {
        int packetId = publisher.publish("far", "m", qos);
        cluster.time.pass(10_000);
        assertThat(publisher.got).noneMatch(packet -> packet instanceof PubAck || packet instanceof PubRec);

        cluster.kill(near);
        cluster.lost = message -> false;
        far.client().connect("publisher", false, 600).publish("far", "m", qos, false, packetId, true);
        cluster.time.pass(100);

        assertThat(subscriber.payloads()).containsExactly("m");
    }

    @Test
    void acknowledgementsFollowTheConfirmationInOrder() {
        int first = publisher.publish("far", "m", QoS.AT_LEAST_ONCE);
        int second = publisher.publish("other", "m", QoS.AT_LEAST_ONCE);
        List<WaitingPublish> waits = new ArrayList<>();
        near.node.findWaits("publisher", found -> waits.addAll(found.publishes()));
        cluster.time.pass(100);
        assertThat(waits).extracting(WaitingPublish::reason).containsExactly(PublishWait.SUBSCRIBER_NODE);

        cluster.lost = message -> false;
        cluster.time.pass(1_000);

        assertThat(publisher.pubAcks()).containsExactly(first, second);
    }

    @Test
    void theWaitEndsWhenTheSubscribersNodeLeaves() {
        int packetId = publisher.publish("far", "m", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);

        cluster.kill(far);
        cluster.time.pass(10);

        assertThat(publisher.pubAcks()).containsExactly(packetId);
    }

    @Test
    void anotherShardOfTheSameNodeDelaysNoAcknowledgement() {
        near.client(1).connect("neighbour", true, 0).subscribe("near", QoS.AT_LEAST_ONCE);

        int packetId = publisher.publish("near", "m", QoS.AT_LEAST_ONCE);
        cluster.time.pass(1);

        assertThat(publisher.pubAcks()).containsExactly(packetId);
    }

    @Test
    void thePublisherCanReconnectWhileTheOtherNodeIsUnreachable() {
        publisher.publish("far", "m", QoS.AT_LEAST_ONCE);
        publisher.breakConnection();

        TestClient again = near.client().connect("publisher", false, 600);
        cluster.time.pass(6_000);

        assertThat(again.connAck()).isNotNull();
    }
}
