package io.covey.it;

import static io.covey.it.group.GroupClients.awaitCounts;
import static io.covey.it.group.GroupClients.covey;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.group.GroupClients;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Previews each destructive action on one node, changes the data, and confirms it on another node. */
@NullMarked
@Timeout(180)
@ExtendWith(HealthyCluster.class)
class PreviewsTest {
    private static final int REJECTED = 0x80;

    private final NodeProcess one;
    private final NodeProcess other;

    PreviewsTest(ClusterProcesses cluster) {
        this.one = cluster.node(0);
        this.other = cluster.node(1);
    }

    private JsonObject preview(String command) throws Exception {
        awaitClocks();
        JsonObject effect = new JsonObject(covey(0, one, command + " --dry-run --json")).getJsonObject("effect");
        awaitClocks();
        return effect;
    }

    /** Separates a preview from the changes around it by more than the nodes' clocks differ. */
    private static void awaitClocks() throws InterruptedException {
        Thread.sleep(100);
    }

    private String confirm(int status, String command, JsonObject preview) throws Exception {
        return covey(status, other, command + " --confirm " + preview.getString("confirm"));
    }

    private static long count(JsonObject effect, String kind) {
        return effect.getJsonObject("counts").getLong(kind);
    }

    private JsonObject get(String path) {
        return new JsonObject(one.get("/api/v1/" + path));
    }

    private void prepare(String filter, List<String> clientIds) {
        JsonObject body = JsonObject.of(
                "file", String.join("\n", clientIds), "defaults", JsonObject.of("subscriptions", JsonArray.of(filter)));
        assertThat(new JsonObject(one.post("/api/v1/sessions/import", body.encode())).getInteger("created"))
                .isEqualTo(clientIds.size());
    }

    private static List<String> numbered(String prefix, int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> prefix + i).toList();
    }

    /** Publishes one message per topic, with its position as the payload. */
    private void publish(List<String> topics, boolean retain) {
        for (int from = 0; from < topics.size(); from += 500) {
            JsonArray messages = new JsonArray();
            IntStream.range(from, Math.min(from + 500, topics.size()))
                    .forEach(i ->
                            messages.add(JsonObject.of("topic", topics.get(i), "payload", "m" + i, "retain", retain)));
            assertThat(new JsonObject(one.post(
                                    "/api/v1/publish/batch",
                                    JsonObject.of("messages", messages).encode()))
                            .getInteger("accepted"))
                    .isEqualTo(messages.size());
        }
    }

    private void publish(String topic, int count) {
        publish(Collections.nCopies(count, topic), false);
    }

    private List<String> list(String path, String array, String field) {
        List<String> all = new ArrayList<>();
        Object after = "";
        while (after != null) {
            JsonObject page = get(path + "&after=" + after);
            page.getJsonArray(array).forEach(row -> all.add(((JsonObject) row).getString(field)));
            after = page.getValue("next");
        }
        return all;
    }

    @Test
    void aDeletionOfSessionsSparesWhatItsPreviewDidNotCover() throws Exception {
        prepare("fleet-pv", numbered("pv-", 0, 2_500));
        publish("fleet-pv", 1);
        JsonObject preview = preview("sessions pv-* --delete");
        assertThat(count(preview, "sessions")).isEqualTo(2_500);
        assertThat(count(preview, "messages")).isEqualTo(2_500);

        prepare("fleet-pv", List.of("pv-new"));
        GroupClients.connect(one, Mqtt.V5, new ConnectBytes(Mqtt.V5, "pv-7").persistent())
                .drop();
        Waiting.until("the client is offline", () -> one.isAway("pv-7"));
        publish("fleet-pv", 1);

        assertThat(confirm(2, "sessions pv-1* --delete", preview)).contains("another request");
        assertThat(confirm(2, "sessions pv-* --delete", preview)).contains("4998 messages instead of 2500");
        assertThat(confirm(0, "sessions pv-* --delete --with-new-messages", preview))
                .contains("2499 sessions deleted");
        assertThat(list("clients?clientId=pv-*&state=offline", "clients", "clientId"))
                .containsExactly("pv-7", "pv-new");
        assertThat(covey(0, one, "sessions pv-* --delete")).contains("2 sessions deleted");
    }

    @Test
    void aSkippedSessionDoesNotHideTheNewMessagesOfAnother() throws Exception {
        prepare("ph/${clientid}", List.of("ph-a", "ph-b"));
        publish("ph/ph-b", 3);
        JsonObject preview = preview("sessions ph-* --delete");
        covey(0, one, "kick ph-b --delete");
        publish("ph/ph-a", 3);

        assertThat(confirm(2, "sessions ph-* --delete", preview)).contains("the queues have changed");

        // The same number of other messages passes the recount, so only the bucket can spare them.
        preview = preview("sessions ph-* --delete");
        covey(0, one, "queue ph-a --purge");
        publish("ph/ph-a", 3);
        assertThat(confirm(0, "sessions ph-* --delete", preview)).contains("0 sessions deleted");
        assertThat(confirm(0, "sessions ph-* --delete", preview("sessions ph-* --delete")))
                .contains("1 sessions deleted");
    }

    @Test
    void theBacklogOfAGroupWithAWorkerIsCounted() throws Exception {
        covey(0, one, "groups declare pw --filter pw");
        try (Wire worker = GroupClients.connect(one, Mqtt.V5, "pw-worker").subscribe("$share/pw/pw", 1)) {
            publish("pw", 3);
            worker.next(Packet.PUBLISH);
            JsonObject preview = preview("groups delete pw");
            assertThat(count(preview, "messages")).isEqualTo(3);
            publish("pw", 2);

            assertThat(confirm(2, "groups delete pw", preview)).contains("5 messages instead of 3");
            JsonObject deleted = new JsonObject(confirm(0, "groups delete pw --with-new-messages --json", preview));
            assertThat(deleted.getLong("messages")).isEqualTo(5);
            assertThat(count(deleted.getJsonObject("effect"), "messages")).isZero();
        }
    }

    private void joinAndGoOffline(String clientId, String group) throws Exception {
        GroupClients.connect(one, Mqtt.V5, new ConnectBytes(Mqtt.V5, clientId).persistent())
                .subscribe(group, 1)
                .drop();
        Waiting.until("the client is offline", () -> one.isAway(clientId));
    }

    @Test
    void theBacklogOfAnUndeclaredGroupIsCountedWithItsLastMember() throws Exception {
        joinAndGoOffline("pu-1", "$share/pu/pu");
        joinAndGoOffline("pu-2", "$share/pu/pu");
        JsonObject empty = preview("sessions pu-* --delete");
        publish("pu", 4);

        assertThat(confirm(2, "sessions pu-* --delete", empty)).contains("4 messages instead of 0");
        assertThat(count(preview("sessions pu-* --delete"), "messages")).isEqualTo(4);
        assertThat(count(preview("sessions pu-1* --delete"), "messages")).isZero();
        assertThat(one.post("/api/v1/clients/actions?clientId=pu-*&dryRun=true", "{\"action\": \"delete\"}"))
                .contains("\"messages\" : 4");
        assertThat(covey(0, one, "kick pu-1 --delete")).contains("(0 messages)");
        Waiting.until(
                "one member is left",
                () -> one.get("/api/v1/subscriptions/groups?contains=pu/pu").contains("\"members\" : 1"));
        assertThat(count(preview("client pu-2 --unsubscribe $share/pu/pu"), "messages"))
                .isEqualTo(4);
        assertThat(count(preview("kick pu-2 --delete"), "messages")).isEqualTo(4);
        assertThat(preview("kick pu-2").getJsonObject("counts").fieldNames()).containsExactly("clients");

        covey(0, one, "groups declare pu --filter pu");
        assertThat(count(preview("sessions pu-* --delete"), "messages")).isZero();
        covey(0, one, "groups delete pu --force");
        assertThat(confirm(0, "sessions pu-* --delete", preview("sessions pu-* --delete")))
                .contains("4 messages");
    }

    @Test
    void aDisconnectCountsTheBacklogOfATransientLastMember() throws Exception {
        try (Wire worker = GroupClients.connect(one, Mqtt.V5, "pt-worker").subscribe("$share/pt/pt", 1)) {
            publish("pt", 3);
            worker.next(Packet.PUBLISH);
            JsonObject preview = preview("kick pt-worker");
            assertThat(count(preview, "messages")).isEqualTo(3);
            assertThat(count(preview("kick pt-worker --delete"), "messages")).isEqualTo(3);
            publish("pt", 1);
            assertThat(confirm(2, "kick pt-worker", preview)).contains("4 messages instead of 3");
            assertThat(confirm(0, "kick pt-worker --with-new-messages", preview))
                    .contains("(4 messages)");
        }
    }

    @Test
    void aBulkActionStopsIfOtherClientsMatch() throws Exception {
        prepare("pb/${clientid}", numbered("pb-", 0, 3));
        publish("pb/pb-0", 2);
        String path = "/api/v1/clients/actions?clientId=pb-*&queued=true";
        String body = "{\"action\": \"delete\"}";
        awaitClocks();
        JsonObject preview = new JsonObject(one.post(path + "&dryRun=true", body)).getJsonObject("effect");
        String confirmed = path + "&confirm=" + preview.getString("confirm");

        covey(0, one, "queue pb-0 --move pb-1");
        assertThat(other.post(confirmed, body)).contains("other ones than in the dry run");
        covey(0, one, "queue pb-1 --move pb-0");
        assertThat(new JsonObject(other.post(confirmed, body))
                        .getJsonObject("effect")
                        .getJsonObject("counts"))
                .isEqualTo(preview.getJsonObject("counts"));
        assertThat(covey(0, one, "sessions pb-* --delete")).contains("2 sessions deleted");
    }

    @Test
    void anIdThatIsAlsoAPatternIsNotGuessed() throws Exception {
        prepare("evse", List.of("DE*ABC*E1*1", "DE*ABC*E1*11", "DE*ABC*E12*1", "DE-ABC-E1-1"));

        assertThat(covey(2, one, "sessions DE*ABC*E1*1 --delete")).contains("'DE\\*ABC\\*E1\\*1' for the id");
        assertThat(covey(0, one, "sessions DE\\*ABC\\*E1\\*1 --delete")).contains("1 sessions deleted");
        assertThat(covey(2, one, "sessions DE*ABC*E1*1 --delete")).contains("can be a pattern or a client id");
        assertThat(list("clients?clientId=DE%5C**", "clients", "clientId")).hasSize(2);
        assertThat(covey(0, one, "sessions DE**1 --delete")).contains("3 sessions deleted");
    }

    @Test
    void aQueueIsListedInPagesAndPurgedUpToItsPreview() throws Exception {
        prepare("pq", List.of("pq-1"));
        publish("pq", 1_500);
        assertThat(list("clients/pq-1/queue?limit=700", "messages", "payload")).isEqualTo(numbered("m", 0, 1_500));
        assertThat(one.post("/api/v1/clients/pq-1/actions", "{\"action\": \"purge\", \"filter\": \"a\"}"))
                .contains("filter applies only with action=subscribe or unsubscribe");

        JsonObject preview = preview("queue pq-1 --purge");
        publish("pq", 2);

        assertThat(count(preview, "messages")).isEqualTo(1_500);
        assertThat(confirm(0, "queue pq-1 --purge", preview)).contains("(1500 messages)");
        assertThat(confirm(0, "queue pq-1 --purge", preview)).contains("(0 messages)");
        assertThat(list("clients/pq-1/queue?limit=1", "messages", "payload")).containsExactly("m0", "m1");
        assertThat(covey(0, one, "kick pq-1 --delete")).contains("(2 messages)");
    }

    @Test
    void retainedMessagesThatHaveChangedSinceThePreviewStay() throws Exception {
        publish(numbered("pr/", 0, 2_100), true);
        assertThat(covey(2, one, "retained --delete")).contains("requires a topic filter");
        JsonObject preview = preview("retained pr/# --delete");
        publish(List.of("pr/5", "pr/new"), true);

        assertThat(count(preview, "retained")).isEqualTo(2_100);
        assertThat(confirm(0, "retained pr/# --delete", preview)).contains("2099 deleted");
        assertThat(list("retained?filter=pr/%23", "messages", "topic")).containsExactly("pr/5", "pr/new");
        assertThat(get("retained?filter=pr/5&payloadBytes=1").encode()).contains("\"truncated\":true");
        covey(0, one, "retained pr/# --delete");
    }

    private void delay(String publisher, List<String> topics) throws IOException {
        try (Wire wire = GroupClients.connect(one, Mqtt.V5, publisher)) {
            for (String topic : topics) {
                wire.publish("$delayed/3600/" + topic, "for " + topic, 1);
            }
        }
    }

    @Test
    void delayedMessagesArePagedSearchedReadAndCancelledUpToThePreview() throws Exception {
        for (int i = 0; i < 6; i++) {
            delay("pd-" + i, numbered("pd/", 180 * i, 180 * (i + 1)));
        }
        assertThat(list("delayed?filter=pd/%23&limit=77", "messages", "topic"))
                .containsExactlyInAnyOrderElementsOf(numbered("pd/", 0, 1_080));
        JsonObject found = get("delayed?contains=PD/1079");
        assertThat(found.getInteger("total")).isEqualTo(1);
        String id = found.getJsonArray("messages").getJsonObject(0).getString("id");
        assertThat(covey(0, other, "delayed " + id)).contains("for pd/1079");
        assertThat(count(preview("delayed " + id + " --cancel"), "delayed")).isEqualTo(1);

        JsonObject preview = preview("delayed --filter pd/# --cancel");
        delay("pd-0", List.of("pd/new"));

        assertThat(confirm(0, "delayed --filter pd/# --cancel", preview)).contains("cancelled: 1080");
        assertThat(covey(0, one, "delayed --filter pd/# --cancel")).contains("cancelled: 1");
    }

    private void rejectJobs(String group, int count) throws IOException {
        try (Wire worker =
                GroupClients.connect(one, Mqtt.V5, group + "-worker").subscribe("$share/" + group + "/" + group, 1)) {
            publish(group, count);
            for (int i = 0; i < count; i++) {
                worker.send(worker.make.acknowledge(
                        Packet.PUBACK, worker.next(Packet.PUBLISH).id(), REJECTED));
            }
            worker.disconnect();
        }
    }

    @Test
    void rejectedJobsOfAGroupWithoutMaxDeliveriesAreKept() throws Exception {
        covey(0, one, "groups declare pj --filter pj");

        rejectJobs("pj", 10);

        Waiting.untilDone(
                "the dead letters are listed",
                () -> assertThat(new JsonObject(other.get("/api/v1/dead-letters")).encode())
                        .containsPattern("backlogs.\\$share/pj/pj[^}]*\"deadLetters\":10\\b"));
        assertThat(one.log()).doesNotContain("reason=member_rejected");
        assertThat(other.get("/api/v1/dead-letters/backlogs.pj")).contains("expected backlogs.$share/NAME/FILTER");
        covey(0, one, "groups delete pj --force");
    }

    @Test
    void aGroupAndItsDeadLettersAreDeletedOnlyAsPreviewed() throws Exception {
        covey(0, one, "groups declare pg --filter pg --max-deliveries 1");
        rejectJobs("pg", 3);
        awaitCounts(one, "pg", 0, 3);
        JsonObject letters = preview("groups pg --purge");
        JsonObject group = preview("groups delete pg");
        rejectJobs("pg", 2);
        awaitCounts(one, "pg", 0, 5);
        assertThat(confirm(2, "groups delete pg --with-new-messages", group)).contains("5 dead letters instead of 3");
        assertThat(confirm(0, "groups pg --purge", letters)).contains("3 dead letters purged");
        assertThat(confirm(2, "groups pg --purge", letters)).contains("other ones than in the dry run");
        Waiting.until("the worker has left", () -> get("groups/pg").getInteger("members") == 0);

        JsonObject outdated = preview("groups delete pg");
        publish("pg", 4);
        assertThat(confirm(2, "groups delete pg", outdated)).contains("4 messages instead of 0");
        assertThat(confirm(0, "groups delete pg", preview("groups delete pg")))
                .contains("2 dead letters and 4 messages");
    }

    @Test
    void anImportIsPreviewed(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("state.yaml"),
                "settings: {mqtt.queue.messages: 77}\nroles: {pi: [allow all a]}\nbans: []\n");

        assertThat(covey(0, one, "configuration --import " + file + " --dry-run"))
                .contains("would change mqtt.queue.messages", "not predicted: roles\n");
        assertThat(one.get("/api/v1/roles")).doesNotContain("allow all a");
    }

    @Test
    void aSecondBanShortensTheFirstOnlyOnRequest() throws Exception {
        covey(0, one, "ban client pv-banned --reason stolen");

        assertThat(covey(2, other, "ban client pv-banned --for 1h")).contains("longer ban (permanent: stolen)");
        covey(0, other, "ban client pv-banned --for 1h --replace");
        covey(0, one, "ban client pv-banned --for 2h");
        covey(0, one, "ban client pv-banned --lift");
    }
}
