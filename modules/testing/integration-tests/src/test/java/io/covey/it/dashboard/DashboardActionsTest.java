package io.covey.it.dashboard;

import static io.covey.it.group.GroupClients.covey;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Mqtt;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.openqa.selenium.WindowType;

/** The dashboard's actions do what their dialogs have announced, and its pages show nothing that is stale. */
@Timeout(120)
@BesideOthers
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("integrations")
class DashboardActionsTest extends DashboardFixture {
    private static final int LAST = Integer.MAX_VALUE;

    /** Withholds the response to the next confirmed request until {@code releaseResponse()} is called. */
    private static final String DELAY_NEXT_CONFIRMATION = """
            const original = window.fetch;
            window.fetch = async (url, options) => {
              if (!url.includes('confirm=')) {
                return original(url, options);
              }
              window.fetch = original;
              const response = await original(url, options);
              await new Promise((resolve) => window.releaseResponse = resolve);
              return response;
            };
            """;

    /** Passes on as many confirmed requests as the first argument says, and gives the next one the second argument's status. */
    private static final String FAIL_CONFIRMATION = """
            const original = window.fetch;
            let [passed, status] = arguments;
            window.fetch = (url, options) => {
              if (!url.includes('confirm=') || passed-- > 0) {
                return original(url, options);
              }
              window.fetch = original;
              return status ? new Response('{"error": "it failed"}', {status}) : new Promise((resolve, reject) =>
                options.signal.addEventListener('abort', () => reject(options.signal.reason)));
            };
            """;

    private static final int NO_RESPONSE = 0;

    /** Puts the next export into {@code window.exported} instead of a file. */
    private static final String CAPTURE_EXPORT = """
            delete window.exported;
            URL.createObjectURL = (blob) => blob.text().then((text) => window.exported = text);
            HTMLAnchorElement.prototype.click = () => {};
            """;

    private String export() throws InterruptedException {
        browser.settled();
        browser.driver.executeScript(CAPTURE_EXPORT);
        browser.named("Export CSV").click();
        Waiting.until("the file is written", () -> browser.driver.executeScript("return window.exported") != null);
        return String.valueOf(browser.driver.executeScript("return window.exported"));
    }

    @Test
    void aBulkDeletionSparesWhatHasStartedToMatchSinceItsPreview() throws Exception {
        publish("old/1", "m", true);
        publish("old/2", "m", true);
        browser.go("retained?filter=old%2F%23");
        browser.named("Delete all matching").click();
        browser.awaitText("This deletes 2 retained messages");
        Probe.elapse(20);
        publish("old/2", "replaced", true);
        publish("old/3", "new", true);
        submit();
        browser.awaitText("The preview had counted 2 retained messages");
        closeAfter("Deleted 1 retained message");

        assertThat(get("retained?filter=old/%23").encode())
                .contains("old/2", "old/3")
                .doesNotContain("old/1");
    }

    @Test
    void anOutdatedPreviewOfSessionsDeletesNothingAndShowsTheNewNumbers() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            probe.accepted(probe.connect("grows").persistent())
                    .subscribe("grows", 1)
                    .disconnect();
            Waiting.until("it is offline", () -> node.isAway(probe.id("grows")));
            browser.go("clients?clientId=grows&state=offline");
            browser.find("details.bulk summary").click();
            browser.named("Delete session").click();
            browser.awaitText("This affects 1 client, 0 messages");
            publish("grows", "m", false);
            submit();
            browser.awaitText("The preview was outdated");
            browser.awaitText("This affects 1 client, 1 message");
            assertThat(get("clients?clientId=grows").getJsonArray("clients")).hasSize(1);

            submit();
            closeAfter("Done for 1 client, 1 message");
            assertThat(get("clients?clientId=grows").getJsonArray("clients")).isEmpty();
        }
    }

    @Test
    void cancelStopsBeforeTheNextRequestAndReportsWhatWasDone() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            for (int i = 0; i < 3; i++) {
                probe.accepted(probe.connect("spared" + i).persistent()).disconnect();
            }
            browser.go("clients?clientId=spared");
            browser.awaitText("3 clients");
            browser.find("thead input").click();
            browser.named("Delete session").click();
            browser.driver.executeScript(DELAY_NEXT_CONFIRMATION);
            submit();
            Waiting.until(
                    "the first request is in flight",
                    () -> Boolean.TRUE.equals(browser.driver.executeScript("return 'releaseResponse' in window")));
            browser.named("Cancel").click();
            browser.driver.executeScript("releaseResponse()");
            browser.awaitText("You cancelled the action");
            closeAfter("Done for 1 client");

            assertThat(get("clients?clientId=spared").getJsonArray("clients")).hasSize(2);
            assertThat(browser.driver.switchTo().activeElement().getText()).isEqualTo("Delete session");
        }
    }

    @Test
    void cancelWaitsForASlowSliceOfABulkActionAndReportsItsNumbers() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            probe.accepted(probe.connect("slow").persistent()).disconnect();
            Waiting.until("it is offline", () -> node.isAway(probe.id("slow")));
            browser.go("overview");
            browser.go("clients?clientId=" + probe.id("slow"));
            browser.awaitText(probe.id("slow"));
            browser.find("details.bulk summary").click();
            browser.named("Delete session").click();
            browser.driver.executeScript(DELAY_NEXT_CONFIRMATION);
            browser.driver.executeScript("delete window.releaseResponse");
            submit();
            Waiting.until(
                    "the request is in flight",
                    () -> Boolean.TRUE.equals(browser.driver.executeScript("return 'releaseResponse' in window")));
            browser.named("Cancel").click();
            Probe.elapse(2_500); // longer than Cancel waits for an action without slices
            browser.driver.executeScript("releaseResponse(); delete window.releaseResponse");
            closeAfter("Done for 1 client");
        }
    }

    @Test
    void aFullGroupShowsItsDropsAndIsNotDeletedWithUncountedMessages() throws Exception {
        node.put(
                "/api/v1/groups/jobs",
                "{\"filter\": \"jobs/#\", \"max-messages\": \"2\", \"overflow\": \"drop-oldest\"}");
        Waiting.until("the group collects", () -> node.get("/api/v1/groups").contains("$share/jobs"));
        publish("jobs/1", "m", false);
        browser.go("declared");
        browser.named("Delete").click();
        browser.awaitText("This deletes 1 group, 1 message");
        IntStream.range(0, 4).forEach(i -> publish("jobs/1", "m", false));
        submit();
        browser.awaitText("This deletes 1 group, 2 messages");
        browser.named("Cancel").click();

        assertThat(browser.find("tbody .badge.bad").getText()).isEqualTo("3");
        browser.named("Delete").click();
        submit();
        closeAfter("Deleted 1 group, 2 messages");
        browser.awaitText("No group is declared");
    }

    @ParameterizedTest
    @ValueSource(ints = {NO_RESPONSE, 200, 503, 504})
    void aRequestWithoutAResultMakesTheNumbersUncertain(int status) throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            for (int i = 0; i < 2; i++) {
                probe.accepted(probe.connect("unsure" + status + i).persistent())
                        .disconnect();
            }
            browser.go("overview");
            browser.go("clients?clientId=" + probe.id("unsure" + status));
            browser.awaitText("2 clients");
            browser.find("thead input").click();
            browser.named("Delete session").click();
            browser.driver.executeScript(FAIL_CONFIRMATION, 1, status);
            submit();
            if (status == NO_RESPONSE) {
                browser.awaitText("Done so far: 1 client");
                browser.named("Cancel").click();
            }
            browser.awaitText("it may have done more");
            assertThat(browser.text()).doesNotContain("The rest is unchanged");
            closeAfter("Done for at least 1 client");
        }
    }

    @Test
    void theLastMemberIsNotUnsubscribedBeforeItsBacklogIsConfirmed() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            probe.accepted(probe.connect("last").persistent())
                    .subscribe("$share/last/last", 1)
                    .disconnect();
            Waiting.until("it is offline", () -> node.isAway(probe.id("last")));
            publish("last", "m", false);
            browser.go("clients?clientId=" + probe.id("last"));
            browser.awaitText("1 client");
            browser.find("thead input").click();
            browser.named("Unsubscribe").click();
            browser.type("Topic filter", "$share/last/last");
            submit();
            browser.awaitText("lose their last member");

            browser.driver.executeScript(
                    "arguments[0].dispatchEvent(new MouseEvent('click', {detail: 2, bubbles: true, cancelable: true}))",
                    browser.find("dialog button.danger"));
            assertThat(browser.text()).contains("This affects 1 client, 1 message");
            submit();
            closeAfter("Done for 1 client, 1 message");
        }
    }

    @Test
    void aFullQueueWhoseMessagesWereReplacedOutdatesThePreview() throws Exception {
        covey(0, node, "configuration mqtt.queue.messages=2 mqtt.queue.overflow=drop-oldest");
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            probe.accepted(probe.connect("ring").persistent())
                    .subscribe("ring", 1)
                    .disconnect();
            Waiting.until("it is offline", () -> node.isAway(probe.id("ring")));
            IntStream.range(0, 2).forEach(i -> publish("ring", "old", false));
            browser.go("clients?clientId=" + probe.id("ring") + "&state=offline");
            browser.awaitText(probe.id("ring"));
            browser.find("thead input").click();
            browser.named("Delete session").click();
            browser.awaitText("This affects 1 client, 2 messages");
            publish("ring", "new", false);
            submit();
            browser.awaitText("The preview was outdated");
            submit();
            closeAfter("Done for 1 client, 2 messages");
        } finally {
            covey(0, node, "configuration --reset mqtt.queue");
        }
    }

    @Test
    void delayedMessagesArePagedShownAndCancelled() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            Wire publisher = probe.client("timer");
            for (int i = 0; i < 51; i++) {
                publisher.publish("$delayed/" + (1_000 + i) + "/later/" + i, "payload " + i, 1);
            }
        }
        browser.go("delayed?contains=later");
        browser.named("Next page").click();
        browser.awaitText("later/50");
        browser.named("Show").click();
        browser.awaitText("payload 50");
        browser.find("dialog .card-head button").click();
        browser.named("Cancel all matching").click();
        submit();
        closeAfter("Deleted 51 delayed messages");
    }

    @Test
    void aTenantsDataIsCountedAndDeleted() {
        publish("$tenants/acme/state", "m", true);
        node.post("/api/v1/tenants/acme/suspend");
        browser.go("tenants");
        browser.named("Delete data").click();
        browser.awaitText("1 retained message");
        submit();
        browser.find("dialog .notice.good");
        browser.named("Close").click();

        assertThat(get("retained?filter=$tenants/acme/%23").getJsonArray("messages"))
                .isEmpty();
    }

    @Test
    void aMaskedSecretIsNotSavedEmptyAndATestResultEndsWithItsValues() {
        node.patch(
                "/api/v1/configuration",
                JsonObject.of(
                                "bridges.up.address", "127.0.0.1:" + node.mqttPort(),
                                "bridges.up.topics", "up/# out 1",
                                "bridges.up.user-name", "edge",
                                "bridges.up.password", "s3cret-word",
                                "bridges.up.enabled", "false")
                        .encode());
        browser.go("configuration?search=bridges.up.password");
        browser.find("button[aria-label='Change bridges.up.password']").click();
        submit();
        browser.find("dialog input:invalid");
        browser.named("Cancel").click();
        assertThat(node.get("/api/v1/export")).contains("s3cret-word");

        browser.named("Reload the files").click();
        browser.awaitText("No client would be disconnected");
        submit();
        closeAfter("Applied on all nodes");

        browser.go("sinks");
        browser.named("Add a sink").click();
        browser.type("Name", "copy");
        browser.find("dialog option[value=republish]").click();
        browser.type("Topics", "source/#");
        browser.type("Target topic", "first");
        browser.named("Test connection").click();
        browser.awaitText("The test passed");
        browser.type("Target topic", "second");
        assertThat(browser.text()).doesNotContain("The test passed");
        browser.named("Cancel").click();
    }

    @Test
    void aDenyingRuleIsConfirmedFirstAndDiagnosedForAnOfflineClient() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            Wire reader = probe.accepted(probe.connect("reader").persistent()).subscribe("secret/a", 1);
            browser.go("acl");
            browser.named("Edit rules").click();
            browser.type("Rules", "deny all secret/#\nallow all #");
            submit();
            browser.awaitText("1 client would be denied");
            assertThat(get("acl").encode()).doesNotContain("secret");
            browser.named("Apply the change").click();
            closeAfter("Applied on all nodes");

            reader.disconnect();
            Waiting.until("it is offline", () -> node.isAway(probe.id("reader")));
            browser.go("client?id=" + probe.id("reader"));
            browser.awaitText("Session owner");
            browser.type("Expected topic", "secret/a");
            browser.named("Diagnose").click();
            browser.awaitText("is subscribed, but the ACL denies it messages on secret/a");
        }
    }

    @Test
    void anExportIsWholeOrSaysWhatItLacks() throws Exception {
        String users = IntStream.range(0, 4_111)
                .mapToObj(i -> "bulk" + i + "," + "0".repeat(64) + "\n")
                .collect(Collectors.joining("", "user_id,password_hash\n", ""));
        node.post("/api/v1/users/import", JsonObject.of("passwordFile", users).encode());
        browser.go("users");
        assertThat(export().lines().filter(line -> line.startsWith("\"bulk"))).hasSize(4_111);

        publish("large/whole", "w".repeat(2_000), true);
        publish("large/cut", "c".repeat(70_000), true);
        browser.go("overview");
        browser.go("retained?filter=large%2F%23");
        browser.awaitText("large/cut");
        assertThat(export()).contains("w".repeat(2_000));
        browser.awaitText("1 payload is cut at 64 KiB");
        browser.find("dialog .card-head button").click();
    }

    @Test
    @Order(1) // other tests cause findings
    void aRefusedClientDoesNotHideTheVerdict() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            node.post("/api/v1/bans", "{\"type\": \"client\", \"value\": \"" + probe.id("refused") + "\"}");
            probe.send(probe.connect("refused")).connectRefused(0x8A);
        }
        browser.go("overview");
        browser.find(".findings");
        browser.awaitText("Cluster healthy");
        node.delete("/api/v1/bans?type=client&value="
                + get("bans").getJsonArray("bans").getJsonObject(0).getString("value"));
    }

    @Test
    @Order(LAST) // kills the node
    void nothingLooksAliveAfterTheNodeHasDied() throws Exception {
        browser.go("overview");
        browser.find(".badge.good");
        String overview = browser.driver.getWindowHandle();
        browser.driver.switchTo().newWindow(WindowType.WINDOW);
        browser.go("messages");
        browser.type("Topic filter", "silent");
        browser.named("Subscribe").click();
        browser.awaitText("Waiting for messages");

        node.kill();
        browser.awaitText("The subscription has ended");
        assertThat(browser.text()).doesNotContain("Waiting for messages");
        browser.driver.switchTo().window(overview);
        browser.awaitText("The health of the cluster is unknown");
        assertThat(browser.text()).contains("may be out of date").doesNotContain("healthy");
        assertThat(browser.driver.findElements(By.cssSelector(".good"))).isEmpty();
    }
}
