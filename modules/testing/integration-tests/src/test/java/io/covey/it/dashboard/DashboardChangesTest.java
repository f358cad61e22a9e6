package io.covey.it.dashboard;

import static io.covey.it.group.GroupClients.covey;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.By;

/** The dashboard's changes of users, bans, groups and tenants show their effect, and adding replaces nothing. */
@Timeout(120)
@BesideOthers
@Tag("integrations")
class DashboardChangesTest extends DashboardFixture {
    @Test
    void addingReplacesNoRetainedMessageOrGroup() {
        publish("kept", "first", true);
        browser.go("retained");
        browser.named("Add a retained message").click();
        browser.find("dialog input").sendKeys("kept");
        browser.type("Payload", "second");
        submit();
        browser.awaitText("already has a retained message");
        browser.find("dialog .card-head button").click();
        assertThat(get("retained?filter=kept").encode()).contains("first");

        node.put("/api/v1/groups/kept", "{\"filter\": \"kept\"}");
        browser.go("declared");
        browser.named("Declare a group").click();
        browser.type("Name", "kept");
        browser.type("Topic filter", "kept");
        submit();
        browser.awaitText("already exists");
        browser.named("Cancel").click();
        node.delete("/api/v1/groups/kept");
    }

    @Test
    void aChangeBindsToItsPreviewAndOverwritesNoOtherChange() {
        node.put("/api/v1/groups/audited", "{\"filter\": \"audited\", \"history\": \"7d\"}");
        try {
            publish("audited", "first", false);
            browser.go("declared");
            browser.named("Edit").click();
            browser.type("Maximum deliveries", "3");
            node.put("/api/v1/groups/audited", "{\"max-deliveries\": \"5\"}");
            submit();
            browser.named("Apply the change").click();
            browser.awaitText("has changed since it was read");
            browser.named("Cancel").click();
            assertThat(get("groups/audited").getJsonObject("settings").getInteger("maxDeliveries"))
                    .isEqualTo(5);

            browser.go("configuration?search=groups.audited.history");
            browser.find("button[aria-label='Change groups.audited.history']").click();
            browser.type("groups.audited.history", "0");
            submit();
            browser.awaitText("groups.audited: up to 1 history message would be deleted");
            publish("audited", "second", false);
            browser.named("Apply the change").click();
            browser.awaitText("groups.audited: up to 2 history messages would be deleted");
            assertThat(get("groups/audited").getJsonObject("history").getInteger("messages"))
                    .isEqualTo(2);
            publish("audited", "third", false);
            browser.find("dialog input[type=checkbox]").click();
            browser.named("Apply the change").click();
            closeAfter("Applied on all nodes");
        } finally {
            node.delete("/api/v1/groups/audited?force=true");
        }
    }

    @Test
    void addingReplacesNoRoleUserOrLongerBan() {
        node.put("/api/v1/roles/meter", "{\"rules\": [\"allow publish first\"]}");
        node.put("/api/v1/users/ann", "{\"password\": \"secret\", \"rules\": [\"allow publish first\"]}");
        browser.go("users");
        browser.named("Add a role").click();
        browser.type("Name", "meter");
        browser.type("Rules", "allow second/#\ndeny second/key"); // a preview would warn about these, and ask
        submit();
        browser.awaitText("meter already exists");
        browser.named("Cancel").click();
        browser.named("Add a user").click();
        browser.type("User", "ann");
        browser.type("New password", "other");
        submit();
        browser.awaitText("ann already exists");
        browser.named("Cancel").click();
        assertThat(List.of(get("roles/meter").encode(), get("users/ann").encode()))
                .allMatch(each -> each.contains("allow publish first"));

        node.post("/api/v1/bans", "{\"type\": \"client\", \"value\": \"$tenants/acme/rogue\"}");
        browser.go("bans");
        browser.named("Add a ban").click();
        browser.awaitText("the ban applies in all tenants");
        browser.type("Value", "rogue");
        browser.type("Tenant", "acme");
        browser.type("Duration", "36");
        submit();
        browser.awaitText("already has a longer ban");
        browser.find("input[name=replace]").click();
        submit();
        closeAfter("Applied on all nodes");
        assertThat(get("bans").getJsonArray("bans").getJsonObject(0).getInstant("until"))
                .isNotNull();
    }

    @Test
    void aBulkBanSkipsLongerBansAndABanRejectsAnotherTenant() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            probe.client("bystander");
            probe.accepted(probe.connect("outlaw-a").persistent()).disconnect();
            probe.accepted(probe.connect("outlaw-b").persistent()).disconnect();
            node.post(
                    "/api/v1/bans",
                    JsonObject.of("type", "client", "value", probe.id("outlaw-a"))
                            .encode());
            browser.go("clients?clientId=outlaw-");
            browser.awaitText("2 clients");
            browser.find("thead input").click();
            browser.named("Ban").click();
            browser.type("Duration", "1");
            submit();
            closeAfter("Skipped 1 client with a longer ban");
            assertThat(get("bans").encode()).contains(probe.id("outlaw-b"));
            Stream.of("outlaw-a", "outlaw-b")
                    .forEach(id -> node.delete("/api/v1/bans?type=client&value=" + probe.id(id)));

            browser.go("bans");
            browser.named("Add a ban").click();
            browser.type("Value", "$tenants/other/x");
            browser.type("Tenant", "acme");
            submit();
            browser.awaitText("does not belong to the tenant acme");
            browser.type("Tenant", "");
            browser.find("dialog option[value=address]").click();
            browser.type("Value", "127.0.0.1");
            submit();
            browser.awaitText("connected client");
            browser.named("Cancel").click();
            assertThat(get("bans").encode()).doesNotContain("127.0.0.1", "other");
        }
    }

    @Test
    void theClientsOfAUserAreCountedBeforeItIsDeleted() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            node.put("/api/v1/roles/crew", "{\"rules\": [\"allow all #\"]}");
            for (String user : List.of("aaron", "aaron2")) {
                node.put("/api/v1/users/" + user, "{\"password\": \"secret\", \"roles\": [\"crew\"]}");
                probe.accepted(
                        probe.connect(user).userName(user.getBytes(UTF_8)).password("secret".getBytes(UTF_8)));
            }
            browser.go("overview");
            browser.go("users");
            browser.named("Delete").click();
            browser.awaitText("This affects 1 connected client");
            browser.awaitText("This deletes 1 user, 0 sessions");
            browser.named("Cancel").click();

            assertThat(covey(0, node, "users delete aaron --dry-run")).contains("1 client, 1 user");
            assertThat(covey(2, node, "roles delete crew --dry-run")).contains("has 2 users");
            covey(0, node, "users delete aaron");
            covey(0, node, "users delete aaron2");
            assertThat(covey(0, node, "roles delete crew --dry-run")).contains("1 role");
            covey(0, node, "roles delete crew");
        }
    }

    @Test
    void aChangeWithAWarningIsConfirmedFirst() {
        node.put("/api/v1/roles/guarded", "{\"rules\": [\"deny all vault\", \"allow all #\"]}");
        browser.go("overview");
        browser.go("users");
        browser.awaitText("deny all vault");
        browser.driver.findElement(By.xpath("//tr[td='guarded']//button")).click();
        browser.type("Rules", "allow all #");
        submit();
        browser.named("Apply the change");
        browser.awaitText("clients may gain access");
        browser.named("Cancel").click();
        assertThat(get("roles/guarded").encode()).contains("vault");
        node.delete("/api/v1/roles/guarded");
    }

    @Test
    void aRecallShowsItsPreviewAndKeepsTheOtherMessages() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            probe.accepted(probe.connect("charger").persistent())
                    .subscribe("rollout/#", 1)
                    .disconnect();
            Waiting.until("it is offline", () -> node.isAway(probe.id("charger")));
            for (String topic : List.of("rollout/firmware", "rollout/tariff")) {
                node.post("/api/v1/publish", "{\"topic\": \"" + topic + "\", \"qos\": 1}");
            }
            node.post(
                    "/api/v1/publish",
                    "{\"topic\": \"rollout/firmware\", \"payload\": \"1\", \"qos\": 1, \"retain\": true}");
            browser.go("recall");
            Wire stalled = probe.accepted(probe.connect("stalled").persistent()).subscribe("rollout/firmware", 1);
            stalled.next(Packet.PUBLISH); // the retained message, which it does not acknowledge
            browser.find("input[name=filter]").sendKeys("rollout/firmware");
            browser.find("input[name=withSent]").click();
            browser.named("Preview").click();
            browser.awaitText("This recalls 2 messages");
            browser.awaitText("1 retained message is not recalled");
            submit();
            browser.awaitText("Already sent and not yet acknowledged: 1");
            assertThat(browser.find("textarea[name=sentTo]").getDomProperty("value"))
                    .isEqualTo(probe.id("stalled"));
            closeAfter("Recalled 2 messages");
            assertThat(get("clients/" + probe.id("stalled") + "/queue").encode())
                    .doesNotContain("rollout/firmware");
            assertThat(get("clients/" + probe.id("charger") + "/queue").encode())
                    .contains("rollout/tariff")
                    .doesNotContain("rollout/firmware");
            node.delete("/api/v1/retained?filter=rollout/firmware");
        }
    }

    @Test
    void sessionsAreAdoptedAndATenantsDeadLettersPurged() throws Exception {
        try (Probe probe = cluster.probe(0, Mqtt.V5)) {
            probe.accepted(probe.connect("orphan").persistent()).disconnect();
            Waiting.until("it is offline", () -> node.isAway(probe.id("orphan")));
            browser.go("tenants");
            browser.named("Adopt sessions").click();
            browser.find("dialog input[name=tenant]").sendKeys("foster");
            browser.find("dialog input[name=clients]").sendKeys(probe.id("orphan"));
            submit();
            closeAfter("Moved 1 session");

            node.put("/api/v1/groups/mail", "{\"filter\": \"mail\", \"max-deliveries\": \"1\"}");
            Wire worker = probe.client("mailer").subscribe("$share/mail/mail", 1);
            publish("mail", "m", false);
            worker.send(worker.make.acknowledge(
                    Packet.PUBACK, worker.next(Packet.PUBLISH).id(), 0x80));
            browser.go("declared?id=mail");
            browser.named("Purge one tenant").click();
            browser.find("dialog input").sendKeys("foster");
            submit();
            browser.awaitText("This deletes 0 dead letters");
            browser.named("Cancel").click();
            browser.named("Purge").click();
            browser.awaitText("This deletes 1 dead letter");
            browser.named("Cancel").click();

            publish("mail", "m", false);
            browser.named("Delete").click();
            submit();
            browser.awaitText("Deleted 1 group, 1 dead letter");
            assertThat(browser.text()).contains("keeps its 1 message").doesNotContain("The preview had counted");
            browser.named("Close").click();
        }
    }
}
