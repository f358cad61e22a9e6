package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubRec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reason code of the PUBREC for a QoS 2 PUBLISH that a persistent session resends after a reconnect. */
class ResentPublishTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);
    private final TestCluster.TestNode other = cluster.start(2, 1);

    @ParameterizedTest
    @CsvSource({
        "a, 600, false",
        "a, 600, true",
        "a, 0, false",
        "a, 0, true",
        "$share/g/a, 600, false",
        "$share/g/a, 0, false"
    })
    void aDeliveredMessageIsNotReportedAsUnmatched(String filter, long expirySeconds, boolean unsubscribes) {
        // [MQTT-4.3.3-10]
        TestClient subscriber = node.client().connect("s", true, expirySeconds);
        subscriber.subscribe(filter, QoS.EXACTLY_ONCE);
        TestClient first = node.client().connect("p", true, 600);
        first.acknowledges = false;
        int packetId = first.publish("a", "once", QoS.EXACTLY_ONCE);
        cluster.time.pass(100);
        first.breakConnection();
        if (unsubscribes) {
            subscriber.unsubscribe(filter);
        }

        TestClient second = other.client().connect("p", false, 600);
        second.publish("a", "once", QoS.EXACTLY_ONCE, false, packetId, true);
        cluster.time.pass(100);

        assertThat(subscriber.payloads()).containsExactly("once");
        assertThat(second.all(PubRec.class)).extracting(PubRec::reason).containsExactly(ReasonCode.SUCCESS);
    }

    @Test
    void aFirstTransmissionWithoutSubscribersIsReportedAsUnmatched() {
        TestClient publisher = node.client().connect("p", true, 600);

        publisher.publish("a", "nobody", QoS.EXACTLY_ONCE);
        cluster.time.pass(100);

        assertThat(publisher.all(PubRec.class))
                .extracting(PubRec::reason)
                .containsExactly(ReasonCode.NO_MATCHING_SUBSCRIBERS);
    }
}
