package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What operators see while nodes are paused, but have not been removed from the cluster. */
@NullMarked
@Timeout(180)
@Tag("integrations")
class OperatorsDuringPauseTest {

    @Test
    void queriesNameWhatTheyLackAndTimeoutsAreNoLostQuorum() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        try (ClusterProcesses cluster = ClusterProcesses.start(3);
                DashboardBrowser browser = DashboardBrowser.open(cluster.node(0).managementPort(), "en-US")) {
            NodeProcess node = cluster.node(0);
            Waiting.until(
                    "the nodes know each other's names",
                    () -> node.get("/api/v1/nodes").contains("node3"));
            browser.go("overview");
            browser.awaitText("node3");

            cluster.node(2).freeze();
            browser.go("clients");
            JsonObject explained = new JsonObject(node.get("/api/v1/explain?client=device&topic=a"));
            assertThat(explained.getJsonObject("missing").getJsonArray("nodes")).containsExactly("node3");
            assertThat(explained.getJsonObject("missing").getJsonArray("partitionIds"))
                    .isNotEmpty();
            browser.awaitText("Partitions not responding: ");
            cluster.node(2).thaw();
            Waiting.until(
                    "all nodes are ready", () -> new JsonObject(node.get("/api/v1/nodes")).getBoolean("safeToStop"));

            cluster.node(1).freeze();
            cluster.node(2).freeze();
            browser.go("overview");
            browser.awaitText("node2, node3 are not ready");
            assertThat(browser.text()).contains("Nodes not responding: ").doesNotContain("no quorum");

            cluster.node(1).kill();
            cluster.node(2).kill();
            browser.awaitText("The cluster has no quorum");

            node.freeze();
            assertThat(CoveyCommand.runAsProcess(
                            2, "", List.of("status", "--management", "http://127.0.0.1:" + node.managementPort())))
                    .contains("covey: waiting for the node at http://127.0.0.1:");
            browser.go("subscriptions");
            browser.awaitText("Waiting for the node at ");
            node.kill();
        }
    }
}
