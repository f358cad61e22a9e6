package io.covey.broker.receipt;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventKind;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A member with a transient session disconnects before it has acknowledged a QoS 2 message. */
@NullMarked
class InterruptedMemberTest {
    private final TestCluster cluster = new TestCluster()
            .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(
                    new SessionSettings.Extensions(false, false, DelayedSettings.DEFAULT, List.of("cmd"), List.of()))));
    private final TestCluster.TestNode node = cluster.start(1, 1);

    @Test
    void theReceiptAndTheLogReportTheDrop() {
        TestClient reader = node.client().connect("reader", true, 3_600);
        reader.subscribe(EventKind.ACKED.topic(), QoS.EXACTLY_ONCE);
        reader.subscribe("$events/delivery_dropped", QoS.EXACTLY_ONCE);
        TestClient worker = node.client().connect("worker", true, 0);
        worker.subscribe("$share/g/cmd", QoS.EXACTLY_ONCE);
        cluster.time.pass(100);
        worker.acknowledges = false;
        node.client().connect("backend", true, 0).publish("cmd", "job", QoS.EXACTLY_ONCE);
        cluster.time.pass(100);
        assertThat(worker.payloads()).containsExactly("job");
        node.client().connect("colleague", true, 0).subscribe("$share/g/cmd", QoS.EXACTLY_ONCE);
        cluster.time.pass(100);

        worker.breakConnection();
        cluster.time.pass(3_000);

        assertThat(reader.payloads()).singleElement().asString().contains("\"outcome\":\"dropped\"", "session_closed");
        assertThat(node.events.lost).hasSize(1);
    }
}
