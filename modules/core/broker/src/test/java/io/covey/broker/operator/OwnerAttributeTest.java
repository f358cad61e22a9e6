package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnerAttributeTest implements Credential {
    private String user = "token-1";
    private boolean hasAttribute;
    private final TestCluster cluster = new TestCluster()
            .with((connect, peer, answer) ->
                    answer.accept(AuthenticationStep.SUCCESS.identifiedBy(this, hasAttribute ? "$attribute/7" : user)));

    @Override
    public String revocation() {
        return null;
    }

    @Override
    public List<String> aliases() {
        return hasAttribute ? List.of(user) : List.of();
    }

    private ReasonCode connect(TestCluster.TestNode node) {
        TestClient client = node.client().connect("door", false, 3_600);
        ReasonCode reason = client.connAck().reason();
        if (!reason.isError()) {
            client.subscribe("commands", QoS.AT_LEAST_ONCE);
            client.disconnect();
        }
        return reason;
    }

    @Test
    void aSessionPassesToTheAttribute() {
        TestCluster.TestNode node = cluster.start(1, 1);
        connect(node);
        hasAttribute = true;
        assertThat(connect(node)).isEqualTo(ReasonCode.SUCCESS);

        user = "token-2";
        assertThat(connect(node)).isEqualTo(ReasonCode.SUCCESS);
        hasAttribute = false;
        assertThat(connect(node)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    }
}
