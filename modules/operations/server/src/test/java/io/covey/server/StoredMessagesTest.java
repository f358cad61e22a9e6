package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** No change of a running node deletes or redirects stored messages beyond what its confirmed preview has counted. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class StoredMessagesTest {
    private static final String[] FILE = {
        "listeners.tcp.host=127.0.0.1", "tenancy.attribute=tenant", "tenancy.required=false"
    };

    @SuppressWarnings("NullAway.Init")
    private ManagedNode node;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        node = new ManagedNode(data, FILE);
    }

    @AfterEach
    void reset() throws Exception {
        node.api("DELETE", "sessions?match=*", "");
        node.send("DELETE", "/api/v1/configuration?key=mqtt", "");
    }

    @AfterAll
    void stop() throws Exception {
        node.close();
    }

    private void prepare(String clientId, String topic) throws Exception {
        node.api("PUT", "sessions/" + clientId, JsonObject.of("subscriptions", List.of(topic), "firstUser", true));
    }

    private void publish(String topic, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            node.api("POST", "publish", JsonObject.of("topic", topic, "payload", "x".repeat(100), "qos", 1));
        }
    }

    private JsonObject preview(JsonObject settings) throws Exception {
        return node.api("POST", "preview", JsonObject.of("settings", settings));
    }

    private static String confirm(JsonObject preview) {
        return "confirm=" + preview.getJsonObject("effect").getString("confirm");
    }

    private static List<String> stored(JsonObject preview) {
        return preview.getJsonArray("stored").stream()
                .map(JsonObject.class::cast)
                .map(each -> each.getString("subject") + " " + each.getLong("count") + " " + each.getString("kind")
                        + " " + each.getString("effect"))
                .toList();
    }

    private ManagedNode.Response patch(String query, JsonObject settings) throws Exception {
        return node.send("PATCH", "/api/v1/configuration?" + query, settings);
    }

    private static void assertRejected(ManagedNode.Response response, int status, String reason) {
        assertThat(response.body()).contains(reason);
        assertThat(response.status()).isEqualTo(status);
    }

    @Test
    void aLowerQueueLimitDropsNoMoreThanWasConfirmed() throws Exception {
        Random random = new Random(1);
        int queued = 0;
        prepare("meter", "readings");
        for (int round = 0; round < 12; round++) {
            int added = random.nextInt(8);
            publish("readings", added);
            queued += added;
            int limit = 1 + random.nextInt(8);
            JsonObject change = JsonObject.of("mqtt.queue.messages", "" + limit, "mqtt.queue.overflow", "drop-oldest");
            JsonObject preview = preview(change);
            int announced = Math.max(0, queued - limit);
            assertThat(preview.getInteger("droppedMessages")).isEqualTo(announced);

            int late = random.nextInt(3);
            publish("readings", late);
            queued += late;
            int lost = Math.max(0, queued - limit);
            int mode = random.nextInt(3);
            int status = patch(
                            List.of("", confirm(preview), confirm(preview) + "&withNewMessages=true")
                                    .get(mode),
                            change)
                    .status();
            assertThat(status)
                    .isEqualTo(List.of(lost > 0 ? 409 : 200, lost > announced ? 412 : 200, 200)
                            .get(mode));
            queued -= status == 200 ? lost : 0;
            node.await("/api/v1/sessions/meter", "\"messages\" : " + queued + ",");
            node.send("DELETE", "/api/v1/configuration?key=mqtt.queue", "");
        }
    }

    @Test
    void aTokenHoldsOnlyForItsOwnLimit() throws Exception {
        JsonObject preview = preview(JsonObject.of("mqtt.queue.messages", "100"));

        assertRejected(patch(confirm(preview), JsonObject.of("mqtt.queue.messages", "1")), 412, "other ones");
        assertRejected(patch(confirm(preview), JsonObject.of("mqtt.queue.bytes", "1MB")), 400, "another request");
    }

    @Test
    void everySourceOfAShorterHistoryNeedsAConfirmation() throws Exception {
        node.reload(FILE[0], FILE[1], FILE[2], "groups.jobs.filter=jobs", "groups.jobs.history=7d");
        node.await("/api/v1/groups/jobs", "604800");
        publish("jobs", 3);
        JsonObject change = JsonObject.of("groups.jobs.history", "0");
        String reason = "groups.jobs: up to 3 history messages would be deleted";

        assertThat(stored(preview(JsonObject.of("groups.jobs.history", "1h")))).isEmpty();
        assertThat(stored(preview(change))).containsExactly("groups.jobs 3 history deleted");
        assertRejected(patch("", change), 409, reason);
        assertRejected(node.send("PUT", "/api/v1/groups/jobs", JsonObject.of("history", "0")), 409, reason);
        assertRejected(node.send("POST", "/api/v1/import", JsonObject.of("settings", change)), 409, reason);
        assertThatThrownBy(() -> node.reload(FILE[0], FILE[1], FILE[2], "groups.jobs.filter=jobs"))
                .hasMessageContaining(reason);
        assertRejected(node.send("POST", "/api/v1/reload", ""), 409, reason);

        node.api("PATCH", "configuration", JsonObject.of("groups.jobs.history", "7d"));
        node.api("POST", "reload", "");
        assertRejected(node.send("DELETE", "/api/v1/configuration?key=groups.jobs", ""), 409, reason);
        assertThat(node.api("GET", "groups/jobs", "").getJsonObject("history").getInteger("messages"))
                .isEqualTo(3);

        node.api(
                "DELETE",
                "configuration?key=groups.jobs&"
                        + confirm(node.api("POST", "preview", JsonObject.of("reset", "groups.jobs"))),
                "");
        node.await("/api/v1/groups/jobs", "\"historySeconds\" : 0");

        Thread.sleep(1_000);
        node.edit(FILE[0], FILE[1], FILE[2], "groups.jobs.filter=jobs", "groups.jobs.max-age=1s");
        JsonObject reload = node.api("POST", "preview", JsonObject.of("reload", "all"));
        assertThat(stored(reload)).containsExactly("groups.jobs 3 messages deleted");
        node.api("POST", "reload?" + confirm(reload), "");
        node.await("/api/v1/groups/jobs", "\"queued\" : 0");
    }

    @Test
    void aLowerSessionExpiryAndAnEvictingQuotaNeedAConfirmation() throws Exception {
        prepare("sleeper", "commands");
        node.api(
                "PUT",
                "sessions/truck",
                JsonObject.of("subscriptions", List.of("orders"), "firstUser", true, "tenant", "acme"));
        publish("commands", 2);
        publish("$tenants/acme/orders", 20);
        Thread.sleep(1_000);
        JsonObject quota = JsonObject.of("tenants.acme.queued-bytes", "1KB", "tenants.acme.overflow", "evict");
        JsonObject expiry = JsonObject.of("mqtt.session.expiry.max", "1s");

        assertRejected(patch("", quota), 409, "tenants.acme: up to 20 messages");
        assertThat(patch("", JsonObject.of("mqtt.session.expiry.max", "1h")).status())
                .isEqualTo(200);
        assertRejected(patch("", expiry), 409, "mqtt.session.expiry.max: up to 22 messages");
        assertThat(patch(confirm(preview(expiry)), expiry).status()).isEqualTo(200);
        node.await("/api/v1/sessions/sleeper", "no session");
    }

    @Test
    void aNewSinkGetsTheRowsOfARemovedOneOnlyWithAConfirmation() throws Exception {
        JsonObject sink = JsonObject.of(
                "sinks.copy.type",
                "republish",
                "sinks.copy.topics",
                "in",
                "sinks.copy.topic",
                "first",
                "sinks.copy.paused",
                "true");
        JsonObject other = sink.copy().put("sinks.copy.topic", "second");
        node.api("PATCH", "configuration", sink);
        publish("in", 4);

        assertThat(stored(preview(other))).containsExactly("sinks.copy 4 messages redirected");
        assertThat(stored(node.api("POST", "preview", JsonObject.of("reset", "sinks.copy"))))
                .containsExactly("sinks.copy 4 messages orphaned");
        node.api("DELETE", "configuration?key=sinks.copy", "");

        assertThat(stored(preview(sink))).as("the same target").isEmpty();
        assertThat(stored(preview(other))).containsExactly("sinks.copy 4 messages inherited");
        assertRejected(patch("", other), 409, "sinks.copy: 4 messages left by a removed one");
        assertThat(patch(confirm(preview(other)), other).status()).isEqualTo(200);
    }

    @Test
    void aChangeOfARoleOrADeletionOfAUserAffectsNoMoreThanItsPreview(@TempDir Path data) throws Exception {
        ManagedNode shared = node;
        try (ManagedNode own = new ManagedNode(data, FILE[0])) {
            node = own;
            node.api("PUT", "roles/meter", JsonObject.of("rules", JsonArray.of("allow subscribe commands")));
            node.api("PUT", "users/ann", JsonObject.of("password", "secret", "roles", JsonArray.of("meter")));
            node.api("PUT", "sessions/ann-1", JsonObject.of("subscriptions", List.of("commands"), "user", "ann"));
            publish("commands", 2);
            JsonObject rules = JsonObject.of("rules", JsonArray.of("allow subscribe other"));
            String role = confirm(node.api(
                    "POST", "preview", JsonObject.of("role", rules.copy().put("name", "meter"))));
            String deletion = confirm(node.api("DELETE", "users/ann?dryRun=true", ""));
            JsonObject file = JsonObject.of("passwordFile", "user,password\nbob,secret");
            String prune = confirm(node.api("POST", "users/import?prune=true&dryRun=true", file));
            publish("commands", 1);

            assertRejected(node.send("PUT", "/api/v1/roles/meter?" + role, rules), 412, "3 messages instead of 2");
            assertRejected(node.send("DELETE", "/api/v1/users/ann?" + deletion, ""), 412, "3 messages instead of 2");
            assertRejected(
                    node.send("POST", "/api/v1/users/import?prune=true&" + prune, file),
                    412,
                    "3 messages instead of 2");
            node.api("PUT", "roles/meter?withNewMessages=true&" + role, rules);
            node.api("DELETE", "users/ann?withNewMessages=true&" + deletion, "");
        } finally {
            node = shared;
        }
    }
}
