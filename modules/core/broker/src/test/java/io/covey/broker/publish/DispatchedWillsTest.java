package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import org.junit.jupiter.api.Test;

class DispatchedWillsTest {
    @Test
    void aShardWithANewSubscriberLearnsOfAWillThatFinishedQuickly() { // [message ordering]
        TestCluster cluster = new TestCluster();
        TestCluster.TestNode first = cluster.start(1, 1);
        TestCluster.TestNode second = cluster.start(2, 1);
        Connect.Will will = new Connect.Will("status", new byte[1], QoS.AT_LEAST_ONCE, false, Properties.EMPTY);
        first.client().connect("device", true, 0, will).breakConnection();
        cluster.time.pass(200);
        second.client().connect("monitor", true, 0).subscribe("status", QoS.AT_LEAST_ONCE);

        first.client().connect("device", true, 0).publish("status", "online", QoS.AT_LEAST_ONCE);
        cluster.time.pass(20);

        assertThat(cluster.sent.stream()
                        .filter(ShardMessage.Publishes.class::isInstance)
                        .flatMap(message -> ((ShardMessage.Publishes) message).items().stream())
                        .map(item -> item.message().topic()))
                .containsExactly("$share/will", "status");
    }
}
