package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The node that runs a bridge is killed, and so is the remote broker, in the middle of steady publishing. On the other side of the bridge nothing acknowledged may be
 * missing, nothing at QoS 2 may come twice, and the order of each publisher is kept.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class BridgeKilledTest {
    private static final long FAILOVER_MILLIS_MAX = 5_000;
    private static final String CONNECTED = "covey_bridge_connected{bridge=\"hub\"} 1.0";

    private static boolean runsBridge(NodeProcess node) {
        return node.isAlive() && node.get("/metrics").contains(CONNECTED);
    }

    private static int runner(ClusterProcesses cluster) throws InterruptedException {
        int[] found = {-1};
        Waiting.until("a node runs the bridge", () -> {
            for (int i = 0; i < cluster.size(); i++) {
                if (runsBridge(cluster.node(i))) {
                    found[0] = i;
                }
            }
            return found[0] >= 0;
        });
        return found[0];
    }

    /** {@link SoakTest} covers both directions, but not the failover time. */
    @Test
    void whatTheClusterSendsArrives() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        Path data = NodeProcess.newData("remote");
        NodeProcess remote = NodeProcess.start("remote", ports[0], ports[1], data, List.of());
        try (ClusterProcesses cluster = ClusterProcesses.start(
                        3,
                        List.of(
                                "bridges.hub.address=127.0.0.1:" + ports[0],
                                "bridges.hub.retry-max=2",
                                "bridges.hub.topics=" + NumberedTraffic.TOPICS + "/# out 2"));
                NumberedTraffic traffic = new NumberedTraffic()) {
            remote.awaitReady();
            List<Integer> here = cluster.portsFrom(0);
            List<Integer> there = List.of(ports[0]);
            int first = runner(cluster);
            traffic.subscribe("reader", there);
            traffic.publish("writer-1", 1, here);
            traffic.publish("writer-2", 2, here);
            traffic.awaitProgress(300);

            long killed = System.nanoTime();
            cluster.node(first).kill();
            int second = runner(cluster);
            long failoverMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed);
            System.out.printf("bridge went from node %d to %d after %d ms%n", first, second, failoverMillis);
            traffic.awaitProgress(100);
            cluster.restart(first);

            remote.kill();
            TimeUnit.SECONDS.sleep(1);
            remote = NodeProcess.start("remote", ports[0], ports[1], data, List.of());
            remote.awaitReady();
            traffic.awaitProgress(200);

            traffic.finishAndVerify(500);
            assertThat(failoverMillis).as("failover").isLessThan(FAILOVER_MILLIS_MAX);
        } finally {
            remote.kill();
        }
    }
}
