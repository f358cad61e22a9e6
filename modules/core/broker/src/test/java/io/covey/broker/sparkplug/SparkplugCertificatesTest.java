package io.covey.broker.sparkplug;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PubAck;
import java.util.List;
import org.junit.jupiter.api.Test;

class SparkplugCertificatesTest {
    private static final String BIRTH = "spBv1.0/g/NBIRTH/n";
    private static final String CERTIFICATE = "$sparkplug/certificates/" + BIRTH;

    private static TestCluster aware() {
        return new TestCluster()
                .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(
                        new SessionSettings.Extensions(false, true, DelayedSettings.DEFAULT))));
    }

    private static TestClient reader(TestCluster.TestNode node, String clientId) {
        TestClient reader = node.client().connect(clientId, true, 3_600);
        reader.subscribe("$sparkplug/#", QoS.AT_LEAST_ONCE);
        return reader;
    }

    @Test
    void anAcknowledgedBirthOutlivesItsNode() { // [tck-id-conformance-mqtt-aware-store] [tck-id-conformance-mqtt-qos1]
        TestCluster cluster = aware();
        TestCluster.TestNode first = cluster.start(1, 1);
        TestCluster.TestNode second = cluster.start(2, 1);
        TestClient early = reader(first, "early");
        TestClient edge = second.client().connect("edge", true, 0);
        edge.publish(BIRTH, "old", QoS.AT_LEAST_ONCE);
        edge.publish(BIRTH, "new", QoS.AT_LEAST_ONCE);
        edge.publish(BIRTH, "", QoS.AT_LEAST_ONCE);
        for (String topic : List.of("spBv1.0/g/NDATA/n", BIRTH + "/extra", "spBv1.0/g/DBIRTH/n", "spBv1.0/NBIRTH")) {
            edge.publish(topic, "no birth", QoS.AT_LEAST_ONCE);
        }
        cluster.time.pass(100);
        assertThat(edge.pubAcks()).hasSize(7);
        cluster.kill(second);

        assertThat(early.payloads()).containsExactly("old", "new");
        assertThat(reader(first, "late").payloads()).containsExactly("new");
    }

    @Test
    void noClientWritesACertificate() {
        TestCluster cluster = aware();
        TestCluster.TestNode node = cluster.start(1, 1);
        TestClient forger = node.client().connect("forger", true, 0);
        forger.publish(CERTIFICATE, "forged", QoS.AT_LEAST_ONCE, true);
        cluster.time.pass(100);
        Connect.Will will = new Connect.Will(CERTIFICATE, new byte[1], QoS.AT_LEAST_ONCE, true, Properties.EMPTY);

        assertThat(forger.got).last().extracting(ack -> ((PubAck) ack).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        node.client().connect("will", true, 0, will).breakConnection();
        cluster.time.pass(100);
        assertThat(reader(node, "reader").payloads()).isEmpty();
    }

    @Test
    void withoutTheOptionTheTopicsAreOrdinary() {
        TestCluster cluster = new TestCluster();
        TestCluster.TestNode node = cluster.start(1, 1);
        TestClient client = node.client().connect("client", true, 0);
        client.publish(CERTIFICATE, "own", QoS.AT_LEAST_ONCE, true);
        client.publish(BIRTH, "birth", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);

        assertThat(reader(node, "reader").payloads()).containsExactly("own");
    }
}
