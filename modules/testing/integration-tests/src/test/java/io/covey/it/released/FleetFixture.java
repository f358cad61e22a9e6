package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.Partitions;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Stores and checks a broadcast log, tracked messages, deferred messages and users that are spread over the partitions.
 * The constants describe the data of published releases, so they must not change.
 */
final class FleetFixture {
    static final String ARCHIVE = "fleet.tar.xz";

    private static final int BROADCASTS = 20;
    private static final int DEFERRED = 5;

    /** More than a node stores without spreading them. */
    private static final int USERS = 10_050;

    /** The password "example", in Mosquitto's SHA-512 format. */
    static final String HASH =
            "$6$Y292ZXlmaXh0dXJl$Qo7IXrvuxMlos0RKWbODA2YPvTD6BblIVNeoXpho3KWfl5LqRvrsYnJwKpseX3JKsz8RxgEYVoNqmUGEtDvrDw==";

    /** Larger than the tenant's quota. */
    private static final String LARGE_PAYLOAD = "x".repeat(150_000);

    /** Enough devices in one of the 31 partitions to share a log. */
    private static final List<String> DEVICES = IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "device-" + i)
            .filter(id -> Partitions.ofClient(id, 31) == 0)
            .limit(40)
            .toList();

    private final FixtureNodes nodes;
    private final Probe tenant;
    private final Probe global;

    /** Starts a node on the directory. */
    FleetFixture(FixtureNodes nodes, Path directory) throws IOException, InterruptedException {
        this.nodes = nodes;
        tenant = nodes.startWithTenant(
                directory,
                "auth.allow-anonymous=true",
                "access.rules=allow subscribe $events/#; allow all",
                "mqtt.receipt-topics=tracked/#",
                "tenancy.backends=user-0",
                "tenants.acme.queued-bytes=100KB");
        global = nodes.probe(0);
    }

    void store() throws IOException, InterruptedException {
        String users = IntStream.range(0, USERS)
                .mapToObj(i -> "user-" + i + ":" + HASH)
                .collect(Collectors.joining("\n"));
        FixtureRecorder.assertAccepted(nodes.get(0)
                .post(
                        "/api/v1/users/import",
                        JsonObject.of("passwordFile", users).encode()));
        storeBroadcasts();
        storeTracked();
        storeDeferred();
    }

    void check() throws IOException {
        for (int i = 0; i < USERS; i += 50) {
            global.accepted(user(i, "example")).disconnect();
        }
        Packet refusal = global.send(user(USERS - 1, "wrong")).next(Packet.CONNACK);
        assertThat(refusal.code()).as("Bad user name or password").isEqualTo(4);
        checkBroadcasts();
        checkTracked();
        checkDeferred();
    }

    private void storeBroadcasts() throws IOException {
        for (String device : DEVICES) {
            connect(global, device, false)
                    .subscribe("fleet/all", 2)
                    .subscribe("cmd/" + device, 1)
                    .disconnect();
        }
        Wire publisher = global.client("publisher");
        for (int n = 0; n < BROADCASTS; n++) {
            publisher.publish("fleet/all", "notice " + n, 1 + n % 2).publish("cmd/" + DEVICES.get(n), "command", 1);
        }
    }

    private void checkBroadcasts() throws IOException {
        global.client("publisher").publish("fleet/all", "new", 1);
        for (String device : DEVICES) {
            Wire client = connect(global, device, true);
            for (int n = 0; n < BROADCASTS; n++) {
                client.receive("fleet/all", "notice " + n, 1 + n % 2);
                if (device.equals(DEVICES.get(n))) {
                    client.receive("cmd/" + device, "command", 1);
                }
            }
            client.receive("fleet/all", "new", 1);
            client.quiet().disconnect();
        }
    }

    /** Leaves the receipt of one message queued, and another message without an outcome. */
    private void storeTracked() throws IOException {
        connect(global, "observer", false).subscribe("$events/message_acked", 2).disconnect();
        Wire pump = connect(global, "pump", false).subscribe("tracked/#", 1);
        Wire publisher = global.client("tracker").publish("tracked/1", "start", 1, Prop.user("message-id", "first"));
        pump.receive("tracked/1", "start");
        pump.disconnect();
        publisher.publish("tracked/1", "stop", 1, Prop.user("message-id", "second"));
    }

    private void checkTracked() throws IOException {
        Wire observer = connect(global, "observer", true);
        assertReceipt(observer, "first");
        connect(global, "pump", true).receive("tracked/1", "stop");
        assertReceipt(observer, "second");
        observer.quiet();
    }

    private static void assertReceipt(Wire observer, String id) throws IOException {
        Packet receipt = observer.next(Packet.PUBLISH);
        observer.accept(receipt);
        assertThat(new JsonObject(receipt.text()).getMap())
                .containsEntry("id", id)
                .containsEntry("outcome", "acknowledged");
    }

    /** Fills the tenant's quota, so that the messages of an MQTT 3 backend are deferred. */
    private void storeDeferred() throws IOException, InterruptedException {
        connect(tenant, "meter", false).subscribe("data/#", 1).disconnect();
        Wire publisher = tenant.client("publisher").publish("data/1", LARGE_PAYLOAD, 1);
        Waiting.untilDone("the quota is enforced", () -> {
            publisher.send(publisher.make.publish("unused", "", 1, publisher.nextId()));
            assertThat(publisher.next(Packet.PUBACK).code())
                    .as("Quota exceeded")
                    .isEqualTo(0x97);
        });
        Wire backend = global.accepted(user(0, "example"));
        for (int n = 0; n < DEFERRED; n++) {
            backend.publish("$tenants/acme/data/1", "deferred " + n, 1);
        }
        Waiting.until(
                "the messages are deferred",
                () -> NodeMetrics.of(nodes.get(0)).sum("covey_tenant_deferred_messages") == DEFERRED);
    }

    private void checkDeferred() throws IOException {
        Wire meter = connect(tenant, "meter", true);
        meter.receive("data/1", LARGE_PAYLOAD);
        for (int n = 0; n < DEFERRED; n++) {
            meter.receive("data/1", "deferred " + n);
        }
        meter.quiet();
    }

    private static Wire connect(Probe probe, String clientId, boolean sessionPresent) throws IOException {
        return probe.accepted(FixtureRecorder.durable(clientId), sessionPresent);
    }

    private static ConnectBytes user(int number, String password) {
        return new ConnectBytes(Mqtt.V311, "user-" + number)
                .userName(Bytes.utf8("user-" + number))
                .password(Bytes.utf8(password));
    }
}
