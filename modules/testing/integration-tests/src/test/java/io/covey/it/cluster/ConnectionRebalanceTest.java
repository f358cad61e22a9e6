package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NumberedTraffic;
import io.covey.it.Probe;
import io.covey.it.RoamingClient;
import io.covey.it.Waiting;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rebalances three nodes under traffic. A disconnected client reconnects to the next node. */
@Timeout(180)
@BesideOthers
@Tag("integrations")
class ConnectionRebalanceTest {
    @Test
    void theCommandAndTheDashboardSpreadClientsWithoutLoss() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        try (ClusterProcesses cluster = ClusterProcesses.start(3)) {
            rebalanceWithTheCommand(cluster);
            startAndCancelInTheDashboard(cluster);
        }
    }

    private static void awaitConnections(ClusterProcesses cluster, Integer... expected) throws InterruptedException {
        Waiting.until("all nodes are ready and report their connections", () -> {
            JsonObject status = new JsonObject(cluster.node(1).get("/api/v1/rebalance"));
            return status.containsKey("nodes")
                    && status.getJsonArray("blockers").isEmpty()
                    && status.getJsonArray("nodes").stream()
                            .map(node -> ((JsonObject) node).getInteger("connections"))
                            .toList()
                            .equals(List.of(expected));
        });
    }

    private static void rebalanceWithTheCommand(ClusterProcesses cluster) throws Exception {
        try (NumberedTraffic traffic = new NumberedTraffic()) {
            for (int i = 0; i < 4; i++) {
                traffic.subscribe("subscriber" + i, cluster.portsFrom(0));
            }
            traffic.publish("publisher", 2, cluster.portsFrom(0));
            awaitConnections(cluster, 9, 0, 0);
            String management =
                    "--management=http://127.0.0.1:" + cluster.node(1).managementPort();
            assertThat(CoveyCommand.run(0, "", List.of("rebalance", "--dry-run", management)))
                    .containsPattern("node1 +9 +6\n")
                    .doesNotContain("Latest");

            assertThat(CoveyCommand.run(0, "", List.of("rebalance", management)))
                    .contains("node1=9 node2=0 node3=0", "the connections are spread evenly");

            traffic.finishAndVerify(1);
            assertThat(traffic.clients()).extracting(RoamingClient::port).containsAll(cluster.portsFrom(0));
            assertThat(cluster.node(0).get("/metrics")).contains("covey_connections_rebalanced_total 6");
        }
    }

    /** The added clients never reconnect, so the rebalance runs until it is cancelled. */
    private static void startAndCancelInTheDashboard(ClusterProcesses cluster) throws Exception {
        try (DashboardBrowser browser = DashboardBrowser.open(cluster.node(2).managementPort(), "en-US");
                Probe probe = cluster.probe(0, Mqtt.V5)) {
            for (int i = 0; i < 15; i++) {
                probe.client("idle" + i);
            }
            awaitConnections(cluster, 15, 0, 0);
            browser.go("overview");
            browser.named("Rebalance connections").click();
            browser.awaitText("The latest rebalance is complete");
            browser.named("Start rebalancing").click();
            browser.awaitText("Connections closed: 10");
            browser.named("Stop rebalancing").click();
            browser.awaitText("The latest rebalance was cancelled");
            assertThat(browser.complaints()).isEmpty();
        }
    }
}
