package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Carries the offline devices and declared groups of one namespace through an upgrade. Each round adds broadcasts,
 * commands and jobs. Most of them stay queued until the end, so one backlog has messages from both builds.
 */
final class UpgradeFleet {
    private static final int DEFAULT_PARTITIONS = 31;
    private static final int USED_PARTITIONS = 3;

    /** Enough to share a broadcast log. */
    private static final int DEVICES_PER_PARTITION = BucketLimits.AUDIENCE_MIN + 4;

    private static final int BURST = 5;
    private static final int MAX_PACKET_ID = 65_535;
    private static final long EXPIRY_SECONDS = 86_400;

    private final String tenant;
    private final List<Integer> ports;

    /** The messages that each device and each group has yet to deliver, in order. */
    private final Map<String, List<Sent>> devices = new LinkedHashMap<>();

    private final Map<String, List<Sent>> groups = Map.of("active", new ArrayList<>(), "idle", new ArrayList<>());

    private int round;
    private int published;
    private int received;

    private record Sent(String topic, String payload, int qos) {}

    /** Takes the tenant, which is empty for the global namespace, and its MQTT port on each node. */
    UpgradeFleet(String tenant, List<Integer> ports) {
        this.tenant = tenant;
        this.ports = ports;
    }

    /** Declares the groups, registers the devices and queues the first messages. */
    void start(NodeProcess node) throws IOException {
        for (String group : groups.keySet()) {
            JsonObject settings = JsonObject.of("filter", "jobs/#", "share", group, "max-deliveries", "3");
            if (!tenant.isEmpty()) {
                settings.put("tenant", tenant);
            }
            assertThat(node.put("/api/v1/groups/" + tenant + group, settings.encode()))
                    .doesNotContain("\"error\"");
        }
        try (Probe probe = probe(0)) {
            for (String device : clientIds()) {
                probe.accepted(durable(device), false)
                        .subscribe("fleet/all", 2)
                        .subscribe("commands/" + device, 2)
                        .disconnect();
                devices.put(device, new ArrayList<>());
            }
        }
        publishRound();
    }

    private List<String> clientIds() {
        String prefix = tenant.isEmpty() ? "" : "$tenants/" + tenant + "/";
        return IntStream.range(0, USED_PARTITIONS)
                .boxed()
                .flatMap(partition -> IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> "device-" + i)
                        .filter(id -> Partitions.ofClient(prefix + id, DEFAULT_PARTITIONS) == partition)
                        .limit(DEVICES_PER_PARTITION))
                .toList();
    }

    /** Drains one group and one device of each partition through the next node, and queues more messages. */
    void afterRound() throws IOException {
        round++;
        List<String> ids = List.copyOf(devices.keySet());
        for (int i = round % DEVICES_PER_PARTITION; i < ids.size(); i += DEVICES_PER_PARTITION) {
            drainDevice(ids.get(i));
        }
        drainGroup("active");
        publishRound();
    }

    /** Drains all devices and groups, and returns a summary. */
    String finish() throws IOException {
        for (String device : devices.keySet()) {
            drainDevice(device);
        }
        for (String group : groups.keySet()) {
            drainGroup(group);
        }
        return "%s: %d offline devices and %d declared groups received %d messages, once and in order"
                .formatted(
                        tenant.isEmpty() ? "no tenant" : "tenant " + tenant, devices.size(), groups.size(), received);
    }

    private void publishRound() throws IOException {
        try (Probe probe = probe(round + 1)) {
            Wire backend = probe.accepted(durable("fleet-backend"));
            for (int i = 0; i < BURST; i++) {
                publish(backend, "fleet/all", 1 + i % 2, devices.values());
                publish(backend, "jobs/1", 1, groups.values());
            }
            for (Map.Entry<String, List<Sent>> device : devices.entrySet()) {
                publish(backend, "commands/" + device.getKey(), 1 + round % 2, List.of(device.getValue()));
            }
            awaitAcknowledgements(backend, 2 * BURST + devices.size());
            backend.disconnect();
        }
    }

    private void publish(Wire backend, String topic, int qos, Iterable<List<Sent>> queues) throws IOException {
        Sent message = new Sent(topic, tenant + " " + published++, qos);
        backend.send(backend.make.publish(topic, message.payload(), qos, 1 + published % MAX_PACKET_ID));
        queues.forEach(queue -> queue.add(message));
    }

    /** Completes the handshakes concurrently, because each round trip is slow on the saturated cluster. */
    private static void awaitAcknowledgements(Wire backend, int count) throws IOException {
        int pending = count;
        while (pending > 0) {
            Packet response = backend.next();
            assertThat(response.type()).isIn(Packet.PUBACK, Packet.PUBREC, Packet.PUBCOMP);
            assertThat(response.code()).as("reason code of %s", response).isZero();
            if (response.type() == Packet.PUBREC) {
                backend.send(backend.make.acknowledge(Packet.PUBREL, response.id()));
            } else {
                pending--;
            }
        }
    }

    private void drainDevice(String device) throws IOException {
        try (Probe probe = probe(round)) {
            drain(probe.accepted(durable(device), true), devices.get(device));
        }
    }

    private void drainGroup(String group) throws IOException {
        try (Probe probe = probe(round)) {
            drain(probe.client("worker").subscribe("$share/" + group + "/jobs/#", 1), groups.get(group));
        }
    }

    private void drain(Wire client, List<Sent> queue) throws IOException {
        int arrived = 0;
        int unreleased = 0;
        while (arrived < queue.size() || unreleased > 0) {
            Packet packet = client.next();
            if (packet.type() == Packet.PUBREL) {
                unreleased--;
                client.send(client.make.acknowledge(Packet.PUBCOMP, packet.id()));
            } else {
                assertThat(packet.type()).as("type of %s", packet).isEqualTo(Packet.PUBLISH);
                assertThat(queue).element(arrived++).isEqualTo(new Sent(packet.topic(), packet.text(), packet.qos()));
                unreleased += packet.qos() == 2 ? 1 : 0;
                client.send(client.make.acknowledge(packet.qos() == 2 ? Packet.PUBREC : Packet.PUBACK, packet.id()));
            }
        }
        received += arrived;
        queue.clear();
        client.quiet().disconnect();
    }

    private Probe probe(int node) {
        InetSocketAddress address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(node % ports.size()));
        return new Probe(new ProbeTarget(address, address, false), Mqtt.V5);
    }

    private static ConnectBytes durable(String clientId) {
        return new ConnectBytes(Mqtt.V5, clientId).resume().with(Prop.sessionExpiry(EXPIRY_SECONDS));
    }
}
