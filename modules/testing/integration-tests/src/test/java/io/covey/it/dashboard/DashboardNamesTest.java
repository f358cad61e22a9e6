package io.covey.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.SharedNode;
import io.covey.it.Waiting;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@BesideOthers
@NullMarked
@Tag("integrations")
@ExtendWith(SharedNode.class)
class DashboardNamesTest {
    @Test
    void showsAndDisconnectsClientsWhoseNameABrowserWouldRemoveFromAPath(NodeProcess node) throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        try (DashboardBrowser browser = DashboardBrowser.open(node.managementPort(), "en-US")) {
            for (String clientId : List.of(".", "..")) {
                String filter = "dots/" + clientId.length();
                assertThat(NamedClient.connect(node.mqttPort(), clientId, null, true)
                                .subscribe(filter))
                        .isTrue();

                browser.go("client?id=" + clientId);
                browser.awaitText(filter);
                browser.named("Disconnect").click();
                browser.find("dialog button.main").click();
                browser.awaitText("Done for 1 client");
                browser.named("Close").click();

                Waiting.until("the client is offline", () -> node.isAway(clientId));
            }
        }
    }
}
