package io.covey.it.receipts;

import static io.covey.it.group.GroupClients.awaitCounts;
import static io.covey.it.group.GroupClients.covey;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator deletes one tenant's dead letters from a shared sink and a shared group. */
@NullMarked
@Timeout(180)
@BesideOthers
@Tag("integrations")
class TenantLettersPurgeTest {
    private static final int REJECTED = 0x80;

    private static List<String> letters(ReceiptNode node, String owner, String field) throws Exception {
        return new JsonObject(node.process.get("/api/v1/" + owner + "/dead-letters"))
                .getJsonArray("deadLetters").stream()
                        .map(letter -> ((JsonObject) letter).getString(field))
                        .toList();
    }

    private static String token(ReceiptNode node, String command) throws Exception {
        return new JsonObject(covey(0, node.process, command + " --dry-run --json"))
                .getJsonObject("effect")
                .getString("confirm");
    }

    @Test
    void theOtherTenantsKeepTheirLettersAndTheDeletionCompletes() throws Exception {
        ReceiptNode node = new ReceiptNode(List.of(
                "groups.jobs.filter=$tenants/+/jobs",
                "groups.jobs.max-deliveries=1",
                "groups.jobs.history=1d",
                "groups.own.filter=jobs",
                "groups.own.tenant=acme",
                "groups.own.history=1d",
                "sinks.out.type=republish",
                "sinks.out.topic=rows",
                "sinks.out.tenants=*",
                "sinks.out.sql=SELECT payload.temp FROM \"jobs\""));
        try {
            Wire worker = node.connect("backend", "worker").subscribe("$share/jobs/$tenants/+/jobs", 1);
            List<Wire> tenants = List.of(node.connect("acme", "app"), node.connect("beta", "app"));
            for (int i = 0; i < 6; i++) {
                tenants.get(i % 2).publish("jobs", "job" + i, 1);
                worker.send(worker.make.acknowledge(
                        Packet.PUBACK, worker.next(Packet.PUBLISH).id(), REJECTED));
            }
            awaitCounts(node.process, "jobs", 0, 6);
            assertThat(letters(node, "groups/jobs", "clientId")).containsOnly("worker");
            assertThat(covey(2, node.process, "sinks out --purge-tenant a/b")).contains("tenant must have");
            covey(0, node.process, "tenants acme --suspend");
            assertThat(covey(1, node.process, "tenants acme --delete"))
                    .contains("no data of acme was deleted", "--purge-tenant");
            assertThat(node.process.get("/api/v1/export")).doesNotContain("tenants.acme.deleted");
            assertThat(node.process.get("/api/v1/sessions/$tenants%2Facme%2Fapp"))
                    .as("a blocked deletion deletes nothing")
                    .contains("\"epoch\"");
            assertThat(covey(1, node.process, "tenants acme --delete --purge --dry-run"))
                    .contains("nothing can be deleted until", "1 session, 3 messages", "6 history messages", "1 user")
                    .doesNotContain("--confirm", "did not respond");
            assertThat(covey(0, node.process, "sinks out --purge-tenant acme --dry-run"))
                    .contains("3 dead letters");

            for (String owner : List.of("groups jobs", "sinks out")) {
                assertThat(covey(0, node.process, owner + " --purge-tenant acme"))
                        .contains("3 dead letters of acme purged");
                assertThat(letters(node, owner.replace(' ', '/'), "payload")).containsExactly("job1", "job3", "job5");
            }
            assertThat(covey(0, node.process, "sinks out --purge --confirm " + token(node, "sinks out --purge")))
                    .contains("3 dead letters purged");
            covey(0, node.process, "tenants acme --delete --confirm " + token(node, "tenants acme --delete"));
            Waiting.untilDone("the tenant is deleted", () -> covey(0, node.process, "tenants acme --delete"));
            covey(0, node.process, "groups jobs --replay");
            for (String job : List.of("job1", "job3", "job5")) {
                worker.receive("$tenants/beta/jobs", job);
            }
        } finally {
            node.stop();
        }
    }
}
