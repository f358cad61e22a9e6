package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.sink.Webhook;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A sink and a subscriber get the events of clients whose node is killed [ordered events]. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ClientEventsKilledTest {
    private static final int DEVICES = 20;

    @Test
    void theClientsOfAKilledNodeAreReportedOnceAndInOrder() throws Exception {
        try (Webhook webhook = new Webhook()) {
            webhook.start();
            List<String> settings = List.of(
                    "sinks.presence.sql=SELECT * FROM \"$events/client_connected\", \"$events/client_disconnected\"",
                    "sinks.presence.url=" + webhook.url(),
                    "sinks.presence.format=ndjson");
            try (ClusterProcesses cluster = ClusterProcesses.start(3, settings);
                    NamedClient watcher = NamedClient.connect(cluster.node(2).mqttPort(), "watcher", null, true)) {
                assertThat(watcher.subscribe("$SYS/brokers/+/clients/device-0/+"))
                        .isTrue();
                assertThat(watcher.publish("$events/client_connected", false)).isFalse();
                connectDevices(cluster.node(0));

                cluster.node(0).kill();
                awaitEvents(webhook, "client.connected null", "client.disconnected node_lost");
                connectDevices(cluster.node(1)).forEach(NamedClient::close);
                awaitEvents(
                        webhook,
                        "client.connected null",
                        "client.disconnected node_lost",
                        "client.connected null",
                        "client.disconnected normal");

                List<JsonObject> first = eventsOf(webhook, "device-0");
                assertThat(first.get(1).getString("sockname"))
                        .isEqualTo("127.0.0.1:" + cluster.node(0).mqttPort());
                assertThat(first.get(1).getString("username")).isEqualTo("ann");
                String killed = "$SYS/brokers/" + first.get(0).getString("node") + "/clients/device-0/";
                String next = "$SYS/brokers/" + first.get(2).getString("node") + "/clients/device-0/";
                assertThat(watcher.topicsUntil(next + "disconnected"))
                        .containsExactly(killed + "connected", killed + "disconnected", next + "connected");
            }
        }
    }

    private static List<NamedClient> connectDevices(NodeProcess node) {
        List<NamedClient> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(NamedClient.connect(node.mqttPort(), "device-" + i, "ann", i % 2 == 0));
        }
        return devices;
    }

    private static void awaitEvents(Webhook webhook, String... expected) throws InterruptedException {
        Waiting.untilDone("the webhook has the events", () -> {
            for (int i = 0; i < DEVICES; i++) {
                assertThat(eventsOf(webhook, "device-" + i))
                        .extracting(event -> event.getString("event") + " " + event.getString("reason"))
                        .containsExactly(expected);
            }
        });
    }

    /** Ignores identical lines, because a webhook can get a row again when its worker fails over. */
    private static List<JsonObject> eventsOf(Webhook webhook, String clientId) {
        return webhook.lines().stream()
                .distinct()
                .map(JsonObject::new)
                .filter(event -> clientId.equals(event.getString("clientid")))
                .toList();
    }
}
