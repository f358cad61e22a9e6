package io.covey.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.SharedNode;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(120)
@BesideOthers
@ExtendWith(SharedNode.class)
@Tag("integrations")
class DashboardGroupsTest {

    @Test
    void declaresAGroupReplaysItsDeadLettersAndDeletesIt(NodeProcess node) throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        try (DashboardBrowser browser = DashboardBrowser.open(node.managementPort(), "en-US")) {
            browser.go("declared");
            browser.named("Declare a group").click();
            browser.type("Name", "jobs");
            browser.type("Topic filter", "jobs/#");
            confirm(browser, "Save");
            browser.awaitText("$share/jobs/jobs/#");
            browser.named("Edit").click();
            browser.type("Maximum deliveries", "1");
            browser.named("Save").click();
            browser.awaitText("their effect is not predicted: groups.jobs.max-deliveries");
            confirm(browser, "Apply the change");

            failOneJob(node);
            browser.go("overview");
            browser.awaitText("Dead letters in the group jobs: 1");
            browser.go("declared?id=jobs");
            browser.awaitText("delivery 1 failed");
            browser.named("Replay").click();
            browser.awaitText("1 (");

            browser.named("Delete").click();
            browser.awaitText("This deletes 1 group, 1 message, 0 dead letters");
            browser.find("dialog button.danger").click();
            browser.named("Close").click();
            browser.awaitText("No group is declared");
            assertThat(browser.complaints()).isEmpty();
        }
    }

    @Test
    void rewindsAGroupAfterShowingItsCount(NodeProcess node) throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        node.put("/api/v1/groups/orders", "{\"filter\": \"orders/#\", \"history\": \"7d\"}");
        try (DashboardBrowser browser = DashboardBrowser.open(node.managementPort(), "en-US");
                Wire worker = GroupClients.connect(node, Mqtt.V5, "worker").subscribe("$share/orders/orders/#", 1)) {
            node.post("/api/v1/publish", "{\"topic\": \"orders/1\", \"payload\": \"first\", \"qos\": 1}");
            assertThat(GroupClients.work(worker, 1)).containsExactly("first");
            browser.go("declared");
            browser.awaitText("since ");
            browser.named("Rewind").click();
            browser.type("From", "1h");
            browser.find("dialog input[name=filter]").sendKeys("orders/+");
            browser.named("Count the messages").click();
            browser.awaitText("until the last delivered message");
            browser.awaitText("Topic filter: orders/+");
            browser.awaitText("1 message");
            worker.quiet();
            confirm(browser, "Deliver again");

            assertThat(GroupClients.work(worker, 1)).containsExactly("first");
            assertThat(browser.complaints()).isEmpty();
        } finally {
            node.delete("/api/v1/groups/orders?force=true");
        }
    }

    private static void confirm(DashboardBrowser browser, String button) {
        browser.named(button).click();
        browser.named("Close").click();
    }

    private static void failOneJob(NodeProcess node) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort());
        try (Wire worker = new Wire(address, Mqtt.V5, "worker", false)) {
            worker.send(new ConnectBytes(Mqtt.V5, "worker").bytes()).next(Packet.CONNACK);
            worker.subscribe("$share/jobs/jobs/#", 1);
            node.post("/api/v1/publish", "{\"topic\": \"jobs/1\", \"payload\": \"bad\", \"qos\": 1}");
            worker.next(Packet.PUBLISH);
        }
    }
}
