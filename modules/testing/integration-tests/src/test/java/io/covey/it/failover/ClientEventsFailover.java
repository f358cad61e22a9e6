package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.sink.Webhook;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A sink and a subscriber get the events of clients whose node is killed [ordered events]. */
@NullMarked
final class ClientEventsFailover implements FailoverCheck {
    private static final int DEVICES = 20;

    private final FailoverSite site;
    private final Webhook webhook;
    private @Nullable NamedClient watcher;

    ClientEventsFailover(FailoverSite site) {
        this.site = site;
        webhook = site.keep(new Webhook());
    }

    @Override
    public void prepare() throws Exception {
        webhook.start();
        site.addSink(
                "presence",
                "sql=SELECT * FROM \"$events/client_connected\", \"$events/client_disconnected\"",
                "url=" + webhook.url(),
                "format=ndjson");
    }

    @Override
    public void beforeKill(int victim) throws Exception {
        watcher = site.keep(NamedClient.connect(site.node(victim + 2).mqttPort(), "watcher", null, true));
        assertThat(watcher.subscribe("$SYS/brokers/+/clients/sensor-0/+")).isTrue();
        assertThat(watcher.publish("$events/client_connected", false)).isFalse();
        connectDevices(site.node(victim));
    }

    @Override
    public void afterKill(int victim) throws Exception {
        awaitEvents("client.connected null", "client.disconnected node_lost");
        connectDevices(site.node(victim + 1)).forEach(NamedClient::close);
        awaitEvents(
                "client.connected null",
                "client.disconnected node_lost",
                "client.connected null",
                "client.disconnected normal");

        List<JsonObject> first = eventsOf("sensor-0");
        assertThat(first.get(1).getString("sockname"))
                .isEqualTo("127.0.0.1:" + site.node(victim).mqttPort());
        assertThat(first.get(1).getString("username")).isEqualTo("ann");
        String killed = "$SYS/brokers/" + first.get(0).getString("node") + "/clients/sensor-0/";
        String next = "$SYS/brokers/" + first.get(2).getString("node") + "/clients/sensor-0/";
        assertThat(Objects.requireNonNull(watcher).topicsUntil(next + "disconnected"))
                .containsExactly(killed + "connected", killed + "disconnected", next + "connected");
    }

    private static List<NamedClient> connectDevices(NodeProcess node) {
        List<NamedClient> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(NamedClient.connect(node.mqttPort(), "sensor-" + i, "ann", i % 2 == 0));
        }
        return devices;
    }

    private void awaitEvents(String... expected) throws InterruptedException {
        Waiting.untilDone("the webhook has the events", () -> {
            for (int i = 0; i < DEVICES; i++) {
                assertThat(eventsOf("sensor-" + i))
                        .extracting(event -> event.getString("event") + " " + event.getString("reason"))
                        .containsExactly(expected);
            }
        });
    }

    /** Ignores identical lines, because a webhook can get a row again when its worker fails over. */
    private List<JsonObject> eventsOf(String clientId) {
        return webhook.lines().stream()
                .distinct()
                .map(JsonObject::new)
                .filter(event -> clientId.equals(event.getString("clientid")))
                .toList();
    }
}
