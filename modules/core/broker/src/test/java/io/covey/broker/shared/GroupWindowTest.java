package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.QoS;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupWindowTest {
    private static final int MESSAGES = 3_000;

    private final TestCluster cluster = new TestCluster();

    @ParameterizedTest
    @CsvSource({"256, 0", "1000, 0", "1000, 100"})
    void aMemberThatAcknowledgesInBatchesGetsTheConfiguredNumber(int inFlightMax, int spreadAfter) {
        cluster.with(NodeSettings.SINGLE.with(
                new SharedPolicies(SharedStrategy.ROUND_ROBIN, Map.of(), 30_000, spreadAfter, inFlightMax)));
        TestCluster.TestNode node = cluster.start(1, 2);
        TestClient member = node.client(0).connect("member", true, 60);
        member.subscribe("$share/g/t", QoS.AT_LEAST_ONCE);
        TestClient device = node.client(1).connect("device", true, 0);
        publish(device);
        assertThat(cluster.buckets.commands(GroupCommand.Update.class).isEmpty())
                .as("not spread")
                .isEqualTo(spreadAfter == 0);

        member.acknowledges = false;
        publish(device);
        assertThat(member.payloads()).hasSize(MESSAGES + inFlightMax);

        member.acknowledges = true;
        member.acknowledgeAll();
        settle();
        assertThat(member.payloads()).hasSize(2 * MESSAGES);
    }

    private void publish(TestClient device) {
        for (int i = 0; i < MESSAGES; i++) {
            device.publish("t", "job", QoS.AT_LEAST_ONCE);
            cluster.time.pass(1);
        }
        settle();
    }

    private void settle() {
        for (int second = 0; second < 5; second++) {
            cluster.deliverOutboxes();
            cluster.time.pass(1_000);
        }
    }
}
