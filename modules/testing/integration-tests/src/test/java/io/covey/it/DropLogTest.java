package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A cluster logs a dropped message once, although two replicas drop it. */
@ExtendWith(HealthyCluster.class)
class DropLogTest {
    private static final String CLIENT_ID = "forgetful";

    private static Wire connect(ClusterProcesses cluster, int node, String clientId, boolean clean) throws IOException {
        Wire wire = cluster.wire(node, Mqtt.V311, clientId);
        ConnectBytes connect = new ConnectBytes(Mqtt.V311, clientId);
        wire.send((clean ? connect : connect.resume()).bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    @Test
    void oneNodeLogsTheQueueThatACleanStartDiscards(ClusterProcesses cluster) throws Exception {
        try (Wire subscriber = connect(cluster, 0, CLIENT_ID, false)) {
            subscriber.subscribe("forgotten/#", 1);
            subscriber.disconnect();
        }
        try (Wire publisher = connect(cluster, 1, "forgotten-publisher", true)) {
            for (int i = 0; i < 5; i++) {
                publisher.publish("forgotten/a", "m" + i, 1);
            }
        }

        connect(cluster, 2, CLIENT_ID, true).close();

        List<String> lines = new ArrayList<>();
        for (int node = 0; node < cluster.size(); node++) {
            cluster.node(node)
                    .log()
                    .lines()
                    .filter(line -> line.contains("'" + CLIENT_ID + "' count="))
                    .forEach(lines::add);
        }
        assertThat(lines).singleElement().asString().contains("WARN", "count=5 reason=clean_start topic='forgotten/a'");
    }
}
