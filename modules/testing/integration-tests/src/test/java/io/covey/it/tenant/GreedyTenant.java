package io.covey.it.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A tenant that exceeds every quota, and still gets all that was acknowledged. The nodes need tenancy.attribute. */
public final class GreedyTenant implements AutoCloseable {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int ATTEMPTS_MAX = 2_000;
    private static final String PATH = "/api/v1/tenants/greedy";
    private static final String PADDING = " ".repeat(5_000);
    private static final Map<String, Object> SETTINGS = Map.of(
            "tenants.greedy.suspended", "false",
            "tenants.greedy.connections", "6",
            "tenants.greedy.sessions", "4",
            "tenants.greedy.subscriptions", "10",
            "tenants.greedy.retained-bytes", "50KB",
            "tenants.greedy.queued-bytes", "300KB",
            "tenants.greedy.message-rate", "200",
            "tenants.greedy.byte-rate", "400KB");

    private final List<Wire> wires = new ArrayList<>();
    private NodeProcess node;
    private int queued;

    private interface Attempt {
        int reasonCode(int number) throws IOException;
    }

    /** Creates the tenant's user and quotas. */
    public GreedyTenant(NodeProcess node) {
        this.node = node;
        assertThat(node.put("/api/v1/users/%24tenants%2Fgreedy%2Fdevice", "{\"password\": \"secret\"}"))
                .contains("\"stored\" : true");
        assertThat(node.patch("/api/v1/configuration", new JsonObject(SETTINGS).encode()))
                .contains("\"stored\" : true");
    }

    /** Makes further connections and requests go to this node. */
    public void use(NodeProcess other) {
        node = other;
    }

    private Wire send(String clientId, boolean persistent) throws IOException {
        ConnectBytes connect = new ConnectBytes(Mqtt.V5, clientId)
                .keepAlive(0)
                .userName(Bytes.utf8("$tenants/greedy/device"))
                .password(Bytes.utf8("secret"));
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V5, clientId, false);
        wires.add(wire);
        return wire.send((persistent ? connect.persistent() : connect).bytes());
    }

    private Wire connect(String clientId) throws IOException {
        Wire wire = send(clientId, true);
        assertThat(wire.next(Packet.CONNACK).code())
                .as("CONNACK of %s", clientId)
                .isZero();
        return wire;
    }

    /** Returns how many attempts have succeeded before the quota rejected one. */
    private static int untilRejected(String what, Attempt attempt) throws IOException {
        for (int number = 0; number < ATTEMPTS_MAX; number++) {
            int code = attempt.reasonCode(number);
            if (code == QUOTA_EXCEEDED) {
                return number;
            }
            assertThat(code).as(what).isLessThan(0x80);
        }
        throw new AssertionError("no quota has limited the " + what);
    }

    private static int publish(Wire wire, String topic, String payload, boolean retain) throws IOException {
        int id = wire.nextId();
        wire.send(wire.make.publish(retain ? 3 : 2, Bytes.text(topic), id, Bytes.utf8(payload)));
        return wire.next(Packet.PUBACK, id).code();
    }

    /** Uses up all quotas. */
    public void exceedQuotas() throws IOException {
        Wire store = connect("store").subscribe("data/#", 1);
        connect("timer").subscribe("due/#", 1).disconnect();
        Wire source = connect("source");
        assertThat(untilRejected("subscriptions", i -> store.subscribeFor("leak/" + i, 1)))
                .isBetween(5, 20);
        store.disconnect();
        assertThat(untilRejected(
                        "sessions",
                        i -> send("session" + i, true).next(Packet.CONNACK).code()))
                .isLessThan(4);
        assertThat(untilRejected(
                        "connections",
                        i -> send("connection" + i, false).next(Packet.CONNACK).code()))
                .isLessThan(10);
        assertThat(untilRejected("retained bytes", i -> publish(source, "state/" + i, PADDING, true)))
                .isGreaterThan(5);
        assertThat(publish(source, "$delayed/8/due/x", "deferred", false)).isLessThan(0x80);
        queued = untilRejected("queued bytes", i -> publish(source, "data/x", i + PADDING, false));
        assertThat(queued).isGreaterThan(40);
        assertThat(publish(source, "$delayed/60/data/x", "later", false)).isEqualTo(QUOTA_EXCEEDED);
        assertThat(flood(source, 1_000, "")).as("1,000 messages at 200/s").isGreaterThan(Duration.ofSeconds(2));
        assertThat(flood(source, 30, "x".repeat(50_000)))
                .as("1.5 MB at 400 KB/s")
                .isGreaterThan(Duration.ofSeconds(1));
    }

    private static Duration flood(Wire source, int messages, String payload) throws IOException {
        long start = System.nanoTime();
        for (int i = 0; i < messages; i++) {
            source.send(source.make.publish("noise", payload, 0, 0));
        }
        assertThat(publish(source, "state/0", "", true))
                .as("deleting always works")
                .isLessThan(0x80);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** Checks that the stored data still counts, and that resuming and consuming work at the quotas. */
    public void recover() throws IOException, InterruptedException {
        Waiting.untilDone(
                "the node has measured the tenant",
                () -> assertThat(used("queued-bytes")).isGreaterThan(250_000));
        Wire source = connect("source");
        assertThat(publish(source, "data/x", "too much", false)).isEqualTo(QUOTA_EXCEEDED);
        assertThat(send("another", true).next(Packet.CONNACK).code()).isEqualTo(QUOTA_EXCEEDED);
        Wire store = connect("store");
        for (int i = 0; i < queued; i++) {
            store.receive("data/x", i + PADDING);
        }
        Waiting.untilDone(
                "the quota is free",
                () -> assertThat(publish(source, "data/x", "fits", false)).isZero());
        store.receive("data/x", "fits");
        connect("timer").receive("due/x", "deferred"); // it was due while the quota was used up
    }

    private long used(String quota) {
        String response = node.get(PATH);
        assertThat(response).contains("\"quotas\"");
        return new JsonObject(response)
                .getJsonArray("quotas").stream()
                        .map(JsonObject.class::cast)
                        .filter(each -> each.getString("quota").equals(quota))
                        .mapToLong(each -> each.getLong("used"))
                        .sum();
    }

    /** Suspends the tenant, and deletes its data. */
    public void delete() throws IOException, InterruptedException {
        assertThat(node.delete(PATH)).contains("suspend the tenant");
        assertThat(node.post(PATH + "/suspend")).contains("\"stored\" : true");
        assertThat(send("store", true).next(Packet.CONNACK).code()).as("Banned").isEqualTo(0x8A);
        Waiting.untilDone("all is deleted", () -> assertThat(node.delete(PATH)).contains("\"complete\" : true"));
        for (String quota : List.of("connections", "sessions", "subscriptions", "retained-bytes", "queued-bytes")) {
            Waiting.untilDone(
                    "no " + quota + " are left", () -> assertThat(used(quota)).isZero());
        }
    }

    @Override
    public void close() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
    }
}
