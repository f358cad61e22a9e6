package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.ClientsApi.ActionRequest;
import io.covey.api.RestApi;
import io.covey.api.binding.ApiField;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OneOf;
import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tokens that only publish, see no payloads, serve support staff, or expire. */
@Timeout(120)
@BesideOthers
class ScopedTokensTest {
    private static final String MARKER = "confidential";
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Map<String, String> ARGUMENTS = Map.of(
            "subscribe",
            ", 'filter': 'a'",
            "unsubscribe",
            ", 'filter': 'kicked'",
            "move",
            ", 'to': 'other'",
            "bind",
            ", 'to': 'other'");

    private static NodeProcess node;
    private static String publisher;

    @BeforeAll
    static void start() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start(
                "scopes",
                ports[0],
                ports[1],
                List.of(
                        "validations.numbers.topics=commands/checked",
                        "validations.numbers.schema={\"type\": \"number\"}",
                        "sinks.copy.type=republish",
                        "sinks.copy.topic=copies",
                        "sinks.copy.sql=SELECT int(payload) AS n FROM \"plant/#\""));
        node.awaitReady();
        publisher = token("{'name': 'backend', 'role': 'publish', 'topics': ['commands/#']}");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        node.kill();
    }

    private static String token(String request) {
        return new JsonObject(node.post("/api/v1/tokens", request.replace('\'', '"'))).getString("token");
    }

    private static HttpResponse<String> send(String token, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.managementPort() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .header("Authorization", "Bearer " + token)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> batch(String messages) throws Exception {
        return send(publisher, "POST", "/api/v1/publish/batch", "{'messages': [" + messages + "]}");
    }

    private static Wire subscriber(String id, String filter) throws Exception {
        Wire wire =
                new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V5, id, false);
        wire.send(new ConnectBytes(Mqtt.V5, id).persistent().bytes()).next(Packet.CONNACK);
        return wire.subscribe(filter, 1);
    }

    @Test
    void aPublishTokenCanDoNothingElse() throws Exception {
        for (Endpoint<?, ?> route : RestApi.endpoints()) {
            if (!route.path().matches("/api/v1/(publish.*|me)")) {
                assertThat(send(publisher, route.method(), route.path().replaceAll("[{}]", ""), "")
                                .statusCode())
                        .as(route.toString())
                        .isEqualTo(403);
            }
        }
        for (String topic : List.of("other", "commandsx", "$delayed/1/other", "$SYS/commands/1")) {
            assertThat(send(publisher, "POST", "/api/v1/publish", "{'topic': '" + topic + "'}")
                            .statusCode())
                    .as(topic)
                    .isEqualTo(403);
        }
        assertThat(send(publisher, "POST", "/api/v1/publish", "{'topic': '$delayed/1/commands/later'}")
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void aBatchArrivesInOrderAndReportsEachMessage() throws Exception {
        try (Wire device = subscriber("device", "commands/checked")) {
            assertThat(batch("{'topic': 'commands/checked', 'payload': 0}, {'topic': 'other'}")
                            .body())
                    .contains("nothing was published; messages[1]");

            HttpResponse<String> mixed = batch("{'topic': 'commands/checked', 'payload': 1.50, 'qos': 2},"
                    + "{'topic': 'commands/checked', 'payload': {}, 'qos': 0}, {'topic': 'commands/nobody'},"
                    + "{'topic': 'commands/checked', 'payload': []}, {'topic': 'commands/checked', 'payload': 2}");

            assertThat(mixed.statusCode()).isEqualTo(409);
            assertThat(new JsonObject(mixed.body()).getJsonArray("results"))
                    .extracting(result -> ((JsonObject) result).getString("reason"))
                    .containsExactly(
                            "success",
                            "payload_format_invalid",
                            "no_matching_subscribers",
                            "payload_format_invalid",
                            "success");
            device.receive("commands/checked", "1.50");
            device.receive("commands/checked", "2");
        }
    }

    @Test
    void aBatchHasUpToTenThousandMessages() throws Exception {
        String messages = IntStream.range(0, 10_000)
                .mapToObj(i -> "{'topic': 'commands/many', 'payload': " + i + ", 'qos': " + (1 + i % 2) + "}")
                .collect(Collectors.joining(","));
        try (Wire device = subscriber("busy", "commands/many")) {
            assertThat(batch(messages + ",{'topic': 'commands/many'}").body()).contains("at most 10000");
            assertThat(new JsonObject(batch(messages).body()).getLong("accepted"))
                    .isEqualTo(10_000);
            for (int i = 0; i < 10_000; i++) {
                device.receive("commands/many", "" + i);
            }
        }
    }

    @Test
    void theMonitorAndSupportRolesSeeNoPayloadWhereTheReadRoleDoes() throws Exception {
        String reader = token("{'name': 'reader'}");
        List<String> restricted = List.of(
                token("{'name': 'monitor', 'role': 'monitor'}"), token("{'name': 'support', 'role': 'support'}"));
        subscriber("offline", "plant/#").disconnect();
        node.get("/api/v1/topics");
        for (String topic : List.of("plant/1", "commands/checked")) {
            JsonObject properties =
                    JsonObject.of("userProperties", List.of(JsonObject.of("name", "n", "value", MARKER)));
            node.post(
                    "/api/v1/publish",
                    JsonObject.of("topic", topic, "payload", MARKER, "retain", true, "properties", properties)
                            .encode());
        }

        for (String path : List.of(
                "retained",
                "retained/tree?prefix=plant/",
                "topics?prefix=plant/",
                "topics/search?contains=plant",
                "topics/values?topic=plant/1",
                "clients/offline/queue",
                "sinks/copy",
                "sinks/copy/dead-letters",
                "validations")) {
            Waiting.untilDone(
                    path,
                    () -> assertThat(send(reader, "GET", "/api/v1/" + path, "").body())
                            .contains(MARKER));
            for (String token : restricted) {
                HttpResponse<String> hidden = send(token, "GET", "/api/v1/" + path, "");
                assertThat(hidden.statusCode()).as(path).isEqualTo(200);
                assertThat(hidden.body()).as(path).doesNotContain(MARKER);
            }
        }
        for (String path : List.of("subscribe?filter=%23&seconds=1", "backup", "export")) {
            for (String token : restricted) {
                assertThat(send(token, "GET", "/api/v1/" + path, "").statusCode())
                        .as(path)
                        .isEqualTo(403);
            }
        }
    }

    @Test
    void theSupportRoleDisconnectsAndBansButChangesNothingElse() throws Exception {
        String support = token("{'name': 'helpdesk', 'role': 'support'}");
        List<String> passed = new ArrayList<>();
        for (Endpoint<?, ?> route : RestApi.endpoints()) {
            if (!route.method().equals("GET")
                    && send(support, route.method(), route.path().replaceAll("[{}]", ""), "")
                                    .statusCode()
                            != 403) {
                passed.add(route.toString().replace("/api/v1", ""));
            }
        }
        assertThat(passed)
                .containsExactlyInAnyOrder(
                        "POST /bans",
                        "DELETE /bans",
                        "POST /clients/actions",
                        "POST /clients/{clientId}/actions",
                        "POST /sign-in-links");

        try (Wire device = subscriber("kicked", "kicked")) {
            node.post("/api/v1/publish", "{\"topic\": \"kicked\", \"payload\": \"kept\", \"qos\": 1}");
            device.next(Packet.PUBLISH);
            String[] actions = ApiField.allOf(ActionRequest.class)
                    .getFirst()
                    .annotation(OneOf.class)
                    .orElseThrow()
                    .value();
            for (String path : List.of("/api/v1/clients/kicked/actions", "/api/v1/clients/actions?clientId=kicked")) {
                for (String action : actions) {
                    String body = "{'action': '" + action + "'" + ARGUMENTS.getOrDefault(action, "") + "}";
                    HttpResponse<String> response = send(support, "POST", path, body);
                    assertThat(response.statusCode())
                            .as("%s: %s", action, response.body())
                            .isEqualTo(action.equals("disconnect") ? 200 : 403);
                }
            }
            device.next(Packet.DISCONNECT);
        }
        assertThat(new JsonObject(node.get("/api/v1/clients/kicked")).getInteger("queueMessages"))
                .isEqualTo(1);
        assertThat(send(support, "POST", "/api/v1/bans", "{'type': 'client', 'value': 'kicked'}")
                        .body())
                .contains("the token helpdesk");
        assertThat(send(support, "DELETE", "/api/v1/bans?type=client&value=kicked", "")
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void theSupportRoleWritesABugReportAndTheReadRoleDoesNot() throws Exception {
        String path = "/api/v1/bug-report";

        assertThat(send(token("{'name': 'reporter', 'role': 'support'}"), "GET", path, "")
                        .statusCode())
                .isEqualTo(200);
        assertThat(send(token("{'name': 'onlooker'}"), "GET", path, "").statusCode())
                .isEqualTo(403);
    }

    @Test
    void aTokenShowsItsLastUseAndEndsItsStreamsWhenItExpires() throws Exception {
        String token = token("{'name': 'brief', 'expiresInSeconds': 3}");
        assertThat(listed("brief").getString("lastUsedAt")).isNull();

        assertThat(send(token, "GET", "/api/v1/subscribe?filter=nothing&seconds=60", "")
                        .body())
                .contains("have expired");

        HttpResponse<String> late = send(token, "GET", "/api/v1/me", "");
        assertThat(late.statusCode()).isEqualTo(401);
        assertThat(late.body())
                .contains("the token brief expired at " + listed("brief").getString("expiresAt"));
        assertThat(listed("brief").getInstant("lastUsedAt"))
                .isBefore(listed("brief").getInstant("expiresAt"));
        JsonObject exported = new JsonObject(node.get("/api/v1/export"));
        node.delete("/api/v1/tokens/brief");
        node.post(
                "/api/v1/import",
                JsonObject.of("tokens", exported.getJsonArray("tokens")).encode());
        assertThat(send(token, "GET", "/api/v1/me", "").body()).contains("expired at");
    }

    private static JsonObject listed(String name) {
        return new JsonObject(node.get("/api/v1/tokens"))
                .getJsonArray("tokens").stream()
                        .map(JsonObject.class::cast)
                        .filter(token -> token.getString("name").equals(name))
                        .findAny()
                        .orElseThrow();
    }
}
