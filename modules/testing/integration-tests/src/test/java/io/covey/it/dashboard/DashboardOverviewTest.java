package io.covey.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

/** The overview of three nodes: its findings, and the load history through failures. */
@Timeout(180)
@BesideOthers
@Tag("integrations")
class DashboardOverviewTest {
    private static final int BAD_CREDENTIALS = 0x86;

    @Test
    void findingsAppearOnceAndTheHistoryOutlivesTheNodes(@TempDir Path directory) throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        String users = "auth.password-file=" + NamedClient.passwords(directory.resolve("passwords"), "ann");
        try (ClusterProcesses cluster =
                ClusterProcesses.start(3, node -> List.of(users, "mqtt.connections=" + (node == 2 ? 500 : 600)))) {
            refuseTwoClientsAtEachNode(cluster);
            checkFindings(cluster.node(0));
            NodeProcess survivor = cluster.node(0);
            Waiting.until("all nodes have samples", () -> withHistory(survivor).size() == 3);

            cluster.node(2).kill();
            checkLinkToManual(survivor);
            cluster.node(1).kill();
            assertThat(withHistory(survivor)).containsExactly("node1", "node2", "node3");

            Waiting.until("the last node has no quorum", () -> !survivor.isReady());
            survivor.terminate();
            cluster.launch(0);
            Waiting.untilDone(
                    "the history is loaded",
                    () -> assertThat(cluster.node(0).get("/api/v1/history")).contains("node3"));
            assertThat(withHistory(cluster.node(0))).containsExactly("node1", "node2", "node3");
        }
    }

    private static void refuseTwoClientsAtEachNode(ClusterProcesses cluster) throws IOException {
        for (int node = 0; node < cluster.size(); node++) {
            try (Probe probe = cluster.probe(node, Mqtt.V5)) {
                for (String clientId : List.of("one", "two")) {
                    probe.send(new ConnectBytes(Mqtt.V5, clientId)
                                    .userName(Bytes.utf8("ann"))
                                    .password(Bytes.utf8("wrong")))
                            .connectRefused(BAD_CREDENTIALS);
                }
            }
        }
    }

    private static void checkFindings(NodeProcess node) throws IOException, InterruptedException {
        Waiting.until(
                "the nodes have compared their settings",
                () -> node.get("/api/v1/nodes").contains("mqtt.connections"));
        assertThat(CoveyCommand.run(
                        0, "", List.of("status", "--management", "http://127.0.0.1:" + node.managementPort())))
                .containsPattern("mqtt.connections +value +node1, node2 \\| node3\n$");
        try (DashboardBrowser browser = DashboardBrowser.open(node, "en-US")) {
            browser.go("overview");
            browser.awaitText("mqtt.connections (node1, node2 ≠ node3)");
            browser.awaitText("2 clients: wrong user name or password");
            browser.driver
                    .findElement(By.xpath("//li[contains(., '2 clients')]/button"))
                    .click();

            browser.driver.navigate().refresh();
            browser.awaitText("Show 1 dismissed alert");
            assertThat(browser.text()).doesNotContain("2 clients");
            browser.named("Show 1 dismissed alert").click();
            browser.awaitText("2 clients");

            browser.named("7 days").click();
            browser.find(".plot canvas");
            assertThat(browser.complaints()).isEmpty();
        }
    }

    private static void checkLinkToManual(NodeProcess node) throws IOException, InterruptedException {
        try (DashboardBrowser browser = DashboardBrowser.open(node, "en-US")) {
            browser.go("overview");
            assertThat(browser.named("docs/guides/operate/nodes.md").getDomAttribute("href"))
                    .isEqualTo("manual/docs/guides/operate/nodes.md");
        }
    }

    private static List<String> withHistory(NodeProcess node) {
        return new JsonObject(node.get("/api/v1/history"))
                .getJsonArray("nodes").stream()
                        .map(each -> ((JsonObject) each).getString("node"))
                        .toList();
    }
}
