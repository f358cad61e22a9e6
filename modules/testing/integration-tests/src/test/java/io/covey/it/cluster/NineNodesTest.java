package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.Mqtt;
import io.covey.it.NumberedTraffic;
import io.covey.it.Probe;
import io.covey.it.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the largest cluster that the default partition count suits. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("faults")
class NineNodesTest {
    private static final int NODES = 9;

    /** Enough client ids to have a session in every one of the 31 partitions. */
    private static final int SESSIONS = 150;

    @Test
    void aKilledNodeAndItsReturnLoseNothing() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(NODES);
                NumberedTraffic traffic = new NumberedTraffic();
                Probe probe = cluster.probe(NODES - 1, Mqtt.V5)) {
            cluster.awaitCopied();
            for (int i = 0; i < SESSIONS; i++) {
                probe.accepted(probe.connect("s" + i).persistent()).disconnect();
            }
            assertRoutesAreLiveEverywhere(cluster, "before");
            traffic.begin(cluster);
            traffic.awaitProgress(50);

            cluster.node(0).kill();
            traffic.awaitProgress(50);
            cluster.restart(0);
            cluster.awaitCopied();

            traffic.finishAndVerify(100);
            assertRoutesAreLiveEverywhere(cluster, "after");
            for (int i = 0; i < SESSIONS; i++) {
                probe.accepted(probe.connect("s" + i).persistent(), true).disconnect();
            }
            for (int node = 0; node < NODES; node++) {
                assertThat(cluster.node(node).log()).doesNotContain("lease lost", "partitions are unavailable");
            }
        }
    }

    /** Publishes directly after a SUBACK, for each pair of nodes [routes active before SUBACK]. */
    private static void assertRoutesAreLiveEverywhere(ClusterProcesses cluster, String round) throws Exception {
        List<Wire> clients = new ArrayList<>();
        List<Probe> probes = new ArrayList<>();
        try {
            for (int node = 0; node < NODES; node++) {
                probes.add(cluster.probe(node, Mqtt.V5));
                clients.add(probes.get(node).client(round + node));
            }
            for (int to = 0; to < NODES; to++) {
                for (int step = 1; step < NODES; step++) {
                    String topic = round + "/" + to + "/" + step;
                    clients.get(to).subscribe(topic, 0);
                    clients.get((to + step) % NODES).publish(topic, "live", 1);
                    clients.get(to).receive(topic, "live", 0);
                }
            }
        } finally {
            for (Probe probe : probes) {
                probe.close();
            }
        }
    }
}
