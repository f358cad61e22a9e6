package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.RestApi;
import io.covey.api.binding.Endpoint;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Timeout(600)
@Tag("slow")
class RestRequestsTest {
    private static final long FIRST_SEED = Long.getLong("covey.rest.seed", 1);
    private static final int SEEDS = Integer.getInteger("covey.rest.seeds", 20);

    private final Set<String> succeeded = new HashSet<>();

    @Test
    void noGeneratedRequestHangsOrCausesAnInternalError(@TempDir Path data) throws Exception {
        Map<String, String> failures = new TreeMap<>();
        try (ManagedNode node = new ManagedNode(
                data,
                "sinks.ann.type=republish",
                "sinks.ann.topics=a/#",
                "sinks.ann.topic=b",
                "groups.ann.filter=a/#",
                "groups.ann.history=1h")) {

            for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
                for (Endpoint<?, ?> endpoint : RestApi.endpoints()) {
                    if (endpoint.path().contains("{clientId}")) {
                        reconnect(node);
                    }
                    String failure = send(
                            node,
                            endpoint,
                            new GeneratedRequests(new SplittableRandom(seed).nextLong()
                                    + endpoint.toString().hashCode()));
                    if (!failure.isEmpty()) {
                        failures.putIfAbsent(endpoint.toString(), "seed " + seed + ": " + failure);
                    }
                }
            }
            assertThat(failures).isEmpty();
            assertThat(succeeded)
                    .as("routes whose handler was reached")
                    .hasSizeGreaterThan(RestApi.endpoints().size() * 2 / 3);
            assertThat(node.isReady()).isTrue();
        }
    }

    /** Gives the requests a client to act on, which earlier ones may have removed or locked out. */
    private static void reconnect(ManagedNode node) throws IOException, InterruptedException {
        for (String obstacle :
                List.of("bans?type=client&value=ann", "bans?type=user&value=ann", "configuration?key=access.rules")) {
            node.send("DELETE", "/api/v1/" + obstacle, "");
        }
        node.tryConnectWithWill("ann");
    }

    /** Returns the request and its response if that is an internal error, and otherwise the empty string. */
    private String send(ManagedNode node, Endpoint<?, ?> endpoint, GeneratedRequests requests)
            throws InterruptedException {
        String uri = requests.uri(endpoint);
        String body = requests.body(endpoint);
        String request = String.format("%.200s %.300s", uri, body);
        try {
            ManagedNode.Response response = node.send(endpoint.method(), uri, body);
            if (response.status() < 300) {
                succeeded.add(endpoint.toString());
            }
            return response.status() < 500 ? "" : request + " -> " + response;
        } catch (IOException unanswered) {
            return request + " -> " + unanswered;
        }
    }

    @Test
    void aRejectedPublishIsAnErrorAtEveryQos(@TempDir Path data) throws Exception {
        try (ManagedNode node = new ManagedNode(data, "mqtt.max-packet-size=1KB")) {
            for (int qos = 0; qos <= 2; qos++) {
                JsonObject valid = JsonObject.of("topic", "a", "payload", "x", "retain", true, "qos", qos);
                for (String reserved : List.of("$SYS/a", "$events/a", "$bridge/a/b", "$delayed/1/$SYS/a")) {
                    assertRejected(node, valid.copy().put("topic", reserved), 409, "reserved");
                }
                assertRejected(node, valid.copy().put("topic", "$delayed/x"), 400, "$delayed/SECONDS/TOPIC");
                assertRejected(node, valid.copy().put("payload", "x".repeat(2_000)), 400, "mqtt.max-packet-size");
                assertRejected(
                        node,
                        valid.copy().put("properties", JsonObject.of("contentType", "v".repeat(65_536))),
                        400,
                        "65535 bytes");
                assertRejected(node, valid.copy().put("properties", JsonObject.of("contentType", "\0")), 400, "U+0000");
                node.api("POST", "publish", valid);
                node.api(
                        "POST",
                        "publish",
                        valid.copy().put("topic", "$bridge/a/b").put("payload", ""));
            }
        }
    }

    private static void assertRejected(ManagedNode node, JsonObject message, int status, String reason)
            throws Exception {
        ManagedNode.Response response = node.send("POST", "/api/v1/publish", message);
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains(reason);
    }

    @Test
    void aBridgeIsTestedWithoutStoringAnything(@TempDir Path data) throws Exception {
        try (ManagedNode node = new ManagedNode(data);
                Socket notListening = new Socket()) {
            JsonObject bridge = JsonObject.of(
                    "bridges.hub.address",
                    "127.0.0.1:" + node.port(),
                    "bridges.hub.topics",
                    "a out 1",
                    "bridges.hub.client-id",
                    "site");
            assertThat(node.api("POST", "bridges/hub/test", bridge).getBoolean("ok"))
                    .isTrue();
            for (String section : List.of("bridges", "sinks")) {
                assertThat(node.send("POST", "/api/v1/" + section + "/hub/test", "{\"dryRun\": true}")
                                .status())
                        .isEqualTo(400);
            }
            assertThat(node.send("POST", "/api/v1/bridges/hub/test", "").status())
                    .isEqualTo(404);
            node.await("/api/v1/clients/site-test", "no session");

            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            node.api(
                    "PATCH",
                    "configuration",
                    bridge.put("bridges.hub.address", "127.0.0.1:" + notListening.getLocalPort()));
            assertThat(node.api("POST", "bridges/hub/test", "").encode())
                    .contains("\"ok\":false", "port: Connection refused; check the address");
            assertThat(node.await("/api/v1/bridges", "not connected to")).doesNotContain("error(");
            assertThat(node.await("/api/v1/explain?client=$bridge/hub", "advice_bridge_down"))
                    .doesNotContain("is connected");
            assertThat(node.await("/api/v1/explain?client=$bridge/hub&topic=a", "advice_bridge_down"))
                    .doesNotContain("No Local");
            node.api("POST", "publish", "{\"topic\": \"a\", \"qos\": 1, \"payload\": \"queued\"}");
            assertThat(node.await("/api/v1/clients/$bridge%2Fhub/queue", "queued"))
                    .contains("\"waiting\"")
                    .doesNotContain("\"sent\"");
            assertThat(node.api("GET", "bridges", "")
                            .getJsonArray("bridges")
                            .getJsonObject(0)
                            .getBoolean("connected"))
                    .isFalse();
        }
    }
}
