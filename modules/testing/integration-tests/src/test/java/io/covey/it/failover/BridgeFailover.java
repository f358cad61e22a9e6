package io.covey.it.failover;

import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedTraffic;
import io.covey.it.Waiting;
import io.covey.testkit.TimeBounds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The node that runs a bridge is killed under load, and then the remote broker. */
@NullMarked
final class BridgeFailover implements FailoverCheck {
    private static final long FAILOVER_MILLIS_MAX = 5_000;

    private final FailoverSite site;
    private final NumberedTraffic traffic;
    private final Path data = NodeProcess.newData("remote");
    private NodeProcess remote;

    BridgeFailover(FailoverSite site, int[] remotePorts) throws IOException {
        this.site = site;
        remote = NodeProcess.start("remote", remotePorts[0], remotePorts[1], data, List.of());
        site.onClose(() -> remote.kill());
        traffic = site.keep(new NumberedTraffic());
    }

    static List<String> settings(int remotePort) {
        return List.of(
                "bridges.hub.address=127.0.0.1:" + remotePort,
                "bridges.hub.retry-max=2",
                "bridges.hub.topics=" + NumberedTraffic.TOPICS + "/bridge/# out 2");
    }

    @Override
    public void prepare() throws Exception {
        remote.awaitReady();
        runner();
        traffic.subscribe("reader", List.of(remote.mqttPort()));
        traffic.publish("bridge/writer-1", 1, site.cluster.portsFrom(0));
        traffic.publish("bridge/writer-2", 2, site.cluster.portsFrom(0));
        traffic.awaitProgress(300);
    }

    /** Waits until a node has connected the bridge, and returns its index. */
    int runner() {
        return Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .alias("a node runs the bridge")
                .until(
                        () -> IntStream.range(0, site.cluster.size())
                                .filter(this::runsBridge)
                                .findFirst()
                                .orElse(-1),
                        index -> index >= 0);
    }

    private boolean runsBridge(int index) {
        NodeProcess node = site.node(index);
        return node.isAlive() && NodeMetrics.of(node).sum("covey_bridge_connected{bridge=\"hub\"") == 1;
    }

    @Override
    public void afterKill(int victim) throws Exception {
        runner();
        TimeBounds.check("failover of the bridge", site.millisSinceKill(), FAILOVER_MILLIS_MAX);
        traffic.awaitProgress(100);
    }

    @Override
    public void verify(int victim) throws Exception {
        site.cluster.restart(victim);

        remote.kill();
        TimeUnit.SECONDS.sleep(1);
        remote = NodeProcess.start("remote", remote.mqttPort(), remote.managementPort(), data, List.of());
        remote.awaitReady();
        traffic.awaitProgress(200);

        traffic.finishAndVerify(500);
    }
}
