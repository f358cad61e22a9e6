package io.covey.it.receipts;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A node with receipts for {@code cmd/#}, the tenants acme and beta, and the users backend and device. */
@NullMarked
final class ReceiptNode {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final NodeProcess process;
    private final List<Wire> wires = new ArrayList<>();

    ReceiptNode(List<String> more) throws Exception {
        List<String> settings = new ArrayList<>(List.of(
                "mqtt.receipt-topics=cmd/#",
                "tenancy.attribute=org",
                "tenancy.required=false",
                "tenancy.backends=backend"));
        settings.addAll(more);
        int[] ports = LoopbackPorts.free(2);
        process = NodeProcess.start("receipts", ports[0], ports[1], settings);
        process.awaitReady();
        for (String user : List.of("acme", "beta", "backend", "device")) {
            JsonObject attributes =
                    user.equals("acme") || user.equals("beta") ? JsonObject.of("org", user) : JsonObject.of();
            assertThat(process.put(
                            "/api/v1/users/" + user,
                            JsonObject.of("password", "secret", "attributes", attributes)
                                    .encode()))
                    .contains("\"stored\" : true");
        }
    }

    /** Connects with MQTT 5 and a persistent session. */
    Wire connect(String user, String clientId) throws IOException {
        return connect(user, Mqtt.V5, new ConnectBytes(Mqtt.V5, clientId).persistent());
    }

    Wire connect(String user, Mqtt mqtt, ConnectBytes connect) throws IOException {
        Wire wire = GroupClients.connect(
                process, mqtt, connect.keepAlive(0).userName(Bytes.utf8(user)).password(Bytes.utf8("secret")));
        wires.add(wire);
        return wire;
    }

    /** Connects a transient subscriber of the receipts. */
    Wire observe(String user) throws IOException {
        return connect(user, Mqtt.V5, new ConnectBytes(Mqtt.V5, "observer"))
                .subscribe("$events/message_acked", 0)
                .subscribe("$events/delivery_dropped", 0);
    }

    /** Returns the next receipt as its id, client id, outcome and reason. */
    static String nextReceipt(Wire observer) throws IOException {
        JsonObject receipt = new JsonObject(observer.next(Packet.PUBLISH).text());
        return Stream.of("id", "clientid", "outcome", "reason")
                .map(receipt::getString)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
    }

    /** Sends a waiting publish, whose JSON has single quotes. The result is the status and the compact body. */
    CompletableFuture<String> await(String json, String... headers) {
        return await(process, json, headers);
    }

    /** Like {@link #await(String, String...)}, on any node. */
    static CompletableFuture<String> await(NodeProcess process, String json, String... headers) {
        HttpRequest.Builder request = process.authorized(HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + process.managementPort() + "/api/v1/publish/wait")))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " "
                        + new JsonObject(response.body()).encode().replace('"', '\''));
    }

    void stop() throws Exception {
        process.kill();
        for (Wire wire : wires) {
            wire.close();
        }
    }
}
