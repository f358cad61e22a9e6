package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The management API of three nodes keeps to its OpenAPI document, and answers an operator's everyday questions from any node. */
@Timeout(180)
@BesideOthers
class ManagementApiTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static ClusterProcesses cluster;
    private static ServerSocket remote;
    private static Probe probe;
    private static Probe far;
    private static OpenApiDocument document;

    @BeforeAll
    static void start(@TempDir Path files) throws Exception {
        Path users = Files.writeString(files.resolve("users"), "# none yet\n");
        remote = new ServerSocket(0, 1, InetAddress.getLoopbackAddress()); // a bridge's broker that never responds
        cluster = ClusterProcesses.start(
                3,
                List.of(
                        "auth.password-file=" + users,
                        "auth.allow-anonymous=true",
                        "access.allow-without-rules=true",
                        "bridges.copy.address=127.0.0.1:" + remote.getLocalPort(),
                        "bridges.copy.topics=copy/bridged out 1",
                        "tenancy.attribute=tenant",
                        "tenancy.required=false",
                        "tenants.copy.sessions=1",
                        "sinks.copy.type=republish",
                        "sinks.copy.topics=copy/in",
                        "sinks.copy.topic=copy/out",
                        "sources.copy.servers=127.0.0.1:" + remote.getLocalPort(),
                        "sources.copy.topics=copy",
                        "sources.copy.topic=copy/kafka",
                        "sources.copy.timeout=1s",
                        "sources.copy.enabled=false"));
        document = new OpenApiDocument(cluster.node(1).get("/api/v1/openapi.json"));
        probe = cluster.probe(0, Mqtt.V5);
        far = cluster.probe(2, Mqtt.V311);
    }

    @AfterAll
    static void stop() throws Exception {
        probe.close();
        far.close();
        cluster.close();
        remote.close();
    }

    private static HttpResponse<String> send(int node, String method, String path, String body)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + cluster.node(node).managementPort() + "/api/v1" + path);
        HttpResponse<String> response = HTTP.send(
                cluster.node(node)
                        .authorized(HttpRequest.newBuilder(uri))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(document.violations(method, uri.getRawPath(), response.statusCode(), response.body()))
                .isEmpty();
        return response;
    }

    private static JsonObject ask(int node, String method, String path, String body) throws Exception {
        HttpResponse<String> response = send(node, method, path, body);
        assertThat(response.statusCode()).as(path + ": " + response.body()).isEqualTo(200);
        return new JsonObject(response.body());
    }

    private static JsonObject get(int node, String path) throws Exception {
        return ask(node, "GET", path, "");
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static Stream<JsonObject> rows(JsonObject answer, String list) {
        return answer.getJsonArray(list).stream().map(JsonObject.class::cast);
    }

    // The document.

    @Test
    void answersAreAsTheDocumentSays() throws Exception {
        String topic = probe.topic("documented");
        Wire client = probe.accepted(probe.connect("documented").persistent());
        client.subscribe(topic, 1);
        client.retain(topic, "x", 1);
        client.subscribe("$share/documented/" + topic, 1);
        Map<String, String> samples = Map.of(
                "/api/v1/subscriptions/group",
                "share=documented&filter=" + encoded(topic),
                "/api/v1/subscriptions",
                "topic=" + encoded(topic),
                "/api/v1/topics/values",
                "topic=" + encoded(topic),
                "/api/v1/acl/test",
                "topic=" + encoded(topic),
                "/api/v1/explain",
                "client=" + encoded(probe.id("documented")));
        ask(1, "PUT", "/roles/documented", "{\"rules\": []}");
        ask(1, "PUT", "/users/documented", "{\"noPassword\": true}");
        ask(1, "PUT", "/groups/copy", "{\"filter\": \"copy/jobs\"}");
        probe.client("delaying").publish("$delayed/3600/" + topic, "later", 1);
        String delayed = get(1, "/delayed?filter=" + encoded(topic))
                .getJsonArray("messages")
                .getJsonObject(0)
                .getString("id");
        assertThat(document.jsonQueries()).hasSizeGreaterThan(12).allSatisfy(path -> {
            String real = path.replace("{clientId}", encoded(probe.id("documented")))
                    .replace("dead-letters/{name}", "dead-letters/groups.copy")
                    .replace("{name}", "copy")
                    .replace("{id}", delayed)
                    .replaceAll("\\{(user|role)}", "documented")
                    .substring("/api/v1".length());
            if (path.endsWith("{clientId}/owner")) { // only a client id without a session has one
                assertThat(send(1, "GET", real, "").statusCode()).isEqualTo(404);
            } else {
                get(1, real + "?" + samples.getOrDefault(path, ""));
            }
        });
        ask(1, "DELETE", "/delayed/" + delayed, "");
    }

    @Test
    void changesAndErrorsMatchTheDocument() {
        String requests = """
                200 PUT /roles/schema {"rules": ["allow all #"]}
                200 PUT /users/schema {"password": "secret", "roles": ["schema"]}
                200 POST /users/import {"passwordFile": "# no users"}
                200 POST /bans {"type": "user", "value": "schema", "seconds": 60}
                200 POST /tokens {"name": "schema"}
                409 POST /tokens {"name": "schema"}
                200 POST /import {"settings": {"mqtt.topic-levels": "100"}}
                200 GET /export
                200 GET /audit
                200 DELETE /configuration?key=mqtt.topic-levels
                200 DELETE /tokens/schema
                200 DELETE /bans?type=user&value=schema
                200 DELETE /users/schema
                404 DELETE /users/schema/override
                200 DELETE /roles/schema
                200 POST /reload
                200 POST /explain {"client": "nobody", "topic": "t", "payload": "1"}
                200 PUT /sessions/prepared {"subscriptions": ["prepared/${clientid}"], "expirySeconds": 60, "user": "u"}
                409 PUT /sessions/prepared {"subscriptions": ["other"], "firstUser": true}
                200 POST /sessions/import {"file": "prepared", "defaults": {"subscriptions": ["t"], "user": "u"}}
                200 DELETE /sessions/prepared
                200 DELETE /sessions?match=nobody
                200 DELETE /sessions/nobody?dryRun=true
                404 GET /sessions/nobody
                404 GET /clients/nobody
                404 GET /clients/nobody/queue
                404 POST /clients/nobody/actions {"action": "purge"}
                200 POST /sinks/copy/test
                404 POST /sinks/copy/skip?row=0-1
                200 POST /sinks/copy/pause
                200 POST /sinks/copy/resume
                200 DELETE /configuration?key=sinks.copy
                200 GET /dead-letters
                200 GET /dead-letters/sinks.copy
                200 POST /dead-letters/sinks.copy/replay
                200 DELETE /dead-letters/sinks.copy
                404 GET /dead-letters/copy
                200 POST /sinks/copy/dead-letters/replay
                200 DELETE /sinks/copy/dead-letters
                404 GET /sinks/none
                200 PUT /groups/copy {"filter": "copy/jobs", "max-deliveries": 3}
                200 GET /groups/copy
                200 PUT /groups/copy/owner {"user": "u"}
                404 GET /groups/none/owner
                200 GET /groups/copy/dead-letters
                200 POST /groups/copy/dead-letters/replay
                200 DELETE /groups/copy/dead-letters
                409 PUT /groups/copy {"filter": "other"}
                200 DELETE /groups/copy
                404 GET /groups/copy
                200 POST /sources/copy/test
                200 POST /sources/copy/pause
                200 POST /sources/copy/resume
                409 POST /sources/copy/continue?from=latest
                400 POST /sources/copy/continue?from=nowhere
                200 DELETE /configuration?key=sources.copy
                200 POST /sources/copy/dead-letters/replay
                200 DELETE /sources/copy/dead-letters
                404 GET /sources/none
                404 GET /tenants/none
                409 DELETE /tenants/copy
                200 POST /tenants/copy/suspend
                200 DELETE /tenants/copy
                409 POST /tenants/copy/adopt?clients=none*
                200 DELETE /tenants/copy?purge=true
                200 POST /tenants/copy/resume
                200 POST /tenants/copy/adopt?clients=none*
                200 DELETE /configuration?key=tenants.copy
                200 POST /rules/test {"sql": "SELECT * FROM \\"t\\"", "topic": "t", "payload": "{}"}
                200 POST /publish {"topic": "schema", "payload": "x"}
                400 POST /node/drain?deadline=1
                400 DELETE /nodes/node1
                409 DELETE /nodes/node1?confirmDead=true
                400 POST /rebalance?rate=0
                202 POST /rebalance?dryRun=true
                """;
        assertThat(requests.lines()).allSatisfy(line -> {
            String[] parts = (line + " ").split(" ", 4);
            assertThat(send(1, parts[1], parts[2], parts[3].strip()).statusCode())
                    .isEqualTo(Integer.parseInt(parts[0]));
        });
    }

    // Everyday questions.

    @Test
    void clientsAreFoundFromAnyNodeAndSentAway() throws Exception {
        String topic = probe.topic("orders");
        Wire here = probe.accepted(probe.connect("here").persistent());
        here.subscribe(topic, 1);
        Wire away = far.accepted(far.connect("away").persistent());
        away.subscribe(topic, 1);
        away.disconnect();
        ask(
                1,
                "POST",
                "/publish",
                new JsonObject().put("topic", topic).put("payload", "one").encode());
        here.receive(topic, "one");
        probe.client("transient").subscribe(topic, 0).subscribe(topic + "/1", 0);
        assertThat(rows(get(2, "/clients?clientId=" + encoded(probe.id("transient"))), "clients"))
                .singleElement()
                .satisfies(each -> assertThat(each.getInteger("subscriptions")).isEqualTo(2));

        assertThat(rows(get(1, "/subscriptions?topic=" + encoded(topic)), "receivers")
                        .map(each -> each.getString("clientId") + " " + each.getString("state")))
                .containsExactlyInAnyOrder(
                        probe.id("here") + " connected",
                        far.id("away") + " away",
                        probe.id("transient") + " connected");
        assertThat(rows(get(0, "/clients?queued=true&state=away&clientId=" + encoded(far.id("away"))), "clients"))
                .singleElement()
                .satisfies(each -> assertThat(each.getInteger("queueMessages")).isOne());
        assertThat(rows(get(1, "/clients/" + encoded(far.id("away")) + "/queue"), "messages"))
                .singleElement()
                .satisfies(each -> assertThat(each.getString("payload")).isEqualTo("one"));

        String end = "{\"action\": \"end\"}";
        for (String nobody : List.of("", "?dryRun=false")) {
            assertThat(send(1, "POST", "/clients/actions" + nobody, end).body())
                    .contains("a filter parameter is required");
        }
        // As a script's empty variable leaves it.
        assertThat(send(1, "POST", "/clients/actions?state=away&clientId=", end).body())
                .contains("clientId is empty");
        for (String clientId : List.of(probe.id("here"), far.id("away"))) {
            assertThat(ask(1, "POST", "/clients/" + encoded(clientId) + "/actions", end)
                            .getInteger("done"))
                    .isOne();
            assertThat(send(2, "GET", "/clients/" + encoded(clientId), "").statusCode())
                    .isEqualTo(404);
            assertThat(send(0, "POST", "/clients/" + encoded(clientId) + "/actions", end)
                            .body())
                    .contains("no session for this client id");
        }
        here.refused(0x98);
    }

    /** Acts on one client, and demands that it was possible. */
    private static void act(int node, String clientId, JsonObject action) throws Exception {
        JsonObject result = ask(node, "POST", "/clients/" + encoded(clientId) + "/actions", action.encode());
        assertThat(result.getJsonArray("failed")).as(action.encode()).isEmpty();
        assertThat(result.getInteger("done")).isOne();
    }

    @Test
    void clientsAreSubscribedOnTheirBehalfWhereverTheyAre() throws Exception {
        String topic = probe.topic("behalf/1");
        JsonObject subscribe = new JsonObject().put("action", "subscribe").put("filter", probe.topic("behalf/+"));
        Wire writer = probe.client("behalfwriter");
        writer.retain(topic, "retained", 1);
        Wire brief = probe.client("behalf1");
        Wire lasting = far.accepted(far.connect("behalf2").persistent());
        far.accepted(far.connect("behalf3").persistent()).disconnect();
        for (int node = 0; node < 3; node++) {
            act(
                    node,
                    List.of(probe.id("behalf1"), far.id("behalf2"), far.id("behalf3"))
                            .get(node),
                    subscribe);
        }
        writer.publish(topic, "live", 1);

        for (Wire each :
                List.of(brief, lasting, far.accepted(far.connect("behalf3").persistent(), true))) {
            each.receive(topic, "retained");
            each.receive(topic, "live");
        }

        JsonObject unsubscribe = subscribe.copy().put("action", "unsubscribe");
        String all = "/clients/actions?clientId=" + encoded("*behalf*") + "&dryRun=";
        assertThat(ask(1, "POST", all + "true", unsubscribe.encode()).getInteger("selected"))
                .isEqualTo(4);
        JsonObject result = ask(1, "POST", all + "false", unsubscribe.encode());
        assertThat(result.getInteger("done")).isEqualTo(3);
        assertThat(rows(result, "failed"))
                .singleElement()
                .satisfies(each -> assertThat(each.getString("error")).contains("no such subscription"));
        writer.publish(topic, "too late", 1);
        brief.quiet();
        assertThat(send(
                                0,
                                "POST",
                                "/clients/x/actions",
                                subscribe.copy().put("filter", "a/#/b").encode())
                        .body())
                .contains("must be a Topic Filter");
    }

    @Test
    void aQueueMovesToAnotherClient() throws Exception {
        String topic = probe.topic("moved");
        Wire old = probe.accepted(probe.connect("old").persistent()).subscribe(topic, 1);
        old.disconnect();
        Wire writer = probe.client("movewriter");
        for (int i = 0; i < 3; i++) {
            writer.publish(topic, "number " + i, 1);
        }
        Wire heir = far.accepted(far.connect("heir").persistent());

        act(2, probe.id("old"), new JsonObject().put("action", "move").put("to", far.id("heir")));

        for (int i = 0; i < 3; i++) {
            heir.receive(topic, "number " + i);
        }
        assertThat(get(1, "/clients/" + encoded(probe.id("old"))).getInteger("queueMessages"))
                .isZero();
    }

    @Test
    void retainedMessagesAreListedInPagesAndDeletedTogether() throws Exception {
        String under = probe.topic("stale");
        Wire client = probe.client("writer");
        for (int i = 0; i < 5; i++) {
            client.retain(under + "/" + i, "value " + i, 1);
        }
        List<String> topics = new ArrayList<>();
        String after = "";
        while (after != null) {
            JsonObject page = get(
                    topics.size() % 3,
                    "/retained?limit=2&filter=" + encoded(under + "/#") + "&after=" + encoded(after));
            rows(page, "messages").forEach(each -> topics.add(each.getString("topic")));
            after = page.getString("next");
        }

        assertThat(rows(get(1, "/retained?olderSeconds=3600&filter=" + encoded(under + "/#")), "messages"))
                .isEmpty();
        JsonObject deleted = ask(2, "DELETE", "/retained?filter=" + encoded(under + "/#"), "");

        assertThat(topics).hasSize(5).isSorted();
        assertThat(deleted.getInteger("deleted")).isEqualTo(5);
        assertThat(rows(get(0, "/retained?filter=" + encoded(under + "/#")), "messages"))
                .isEmpty();
    }

    @Test
    void aChangeHoldsAtAllNodesAndIsListed() throws Exception {
        JsonObject changed = ask(0, "PATCH", "/configuration", "{\"mqtt.subscriptions-per-client\": 77}");

        assertThat(changed.getJsonArray("failed")).isEmpty();
        for (int node = 0; node < 3; node++) {
            assertThat(rows(get(node, "/configuration"), "settings")
                            .filter(each -> each.getString("key").equals("mqtt.subscriptions-per-client")))
                    .singleElement()
                    .satisfies(each -> assertThat(each.getString("value")).isEqualTo("77"));
        }
        assertThat(rows(get(2, "/audit"), "changes").map(each -> each.getString("what")))
                .contains("changes mqtt.subscriptions-per-client");
        assertThat(send(0, "PATCH", "/configuration", "{\"cluster.name\": \"x\"}")
                        .body())
                .contains("cannot be changed at runtime");
    }
}
