package io.covey.it.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.ReleasedDataTest;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The life cycle of sinks on one node. */
@NullMarked
@BesideOthers
class SinksTest {
    private static final String SETTINGS = "/api/v1/configuration";
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int CLIENT_ID_NOT_VALID = 0x85;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Wire> wires = new ArrayList<>();
    private final Webhook webhook = new Webhook();

    @AfterEach
    void stop() throws Exception {
        for (Wire wire : wires) {
            wire.close();
        }
        for (NodeProcess node : nodes) {
            node.kill();
        }
        webhook.close();
    }

    private NodeProcess start(Path data, String... settings) throws IOException, InterruptedException {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start("sinks", ports[0], ports[1], data, List.of(settings));
        nodes.add(node);
        node.awaitReady();
        return node;
    }

    private Wire open(NodeProcess node, ConnectBytes connect, int code) throws IOException {
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V5, "client", false);
        wires.add(wire);
        assertThat(wire.send(connect.bytes()).next(Packet.CONNACK).code()).isEqualTo(code);
        return wire;
    }

    private Wire connect(NodeProcess node, String clientId) throws IOException {
        return open(node, new ConnectBytes(Mqtt.V5, clientId).keepAlive(0), 0);
    }

    private static void awaitLog(NodeProcess node, String text) throws InterruptedException {
        Waiting.untilDone(text, () -> assertThat(node.log()).contains(text));
    }

    @Test
    void republishingUsesTemplatesAndDoesNotLoop() throws Exception {
        NodeProcess node = start(
                NodeProcess.newData("sinks"),
                "sinks.ping.type=republish",
                "sinks.ping.topics=in/#",
                "sinks.ping.topic=out/${clientid}",
                "sinks.pong.type=republish",
                "sinks.pong.sql=SELECT payload.to AS to, payload.t AS t FROM \"out/#\", \"in/again\" WHERE t > 80",
                "sinks.pong.topic=in/${to}",
                "sinks.pong.payload={\"to\":\"${to}\",\"t\":[${t}]}",
                "sinks.pong.retain=true");
        Wire subscriber = connect(node, "subscriber").subscribe("out/#", 1).subscribe("in/again", 1);
        Wire pump = connect(node, "pump");

        pump.publish("in/first", "{\"to\":\"again\",\"t\":81}", 0);
        subscriber.receive("out/pump", "{\"to\":\"again\",\"t\":81}");
        subscriber.receive("in/again", "{\"to\":\"again\",\"t\":[81]}");

        // Both sinks would have queued a looping message ahead of these.
        pump.publish("in/first", "{\"to\":\"#\",\"t\":82}", 1).publish("in/first", "not JSON", 2);
        subscriber.receive("out/pump", "{\"to\":\"#\",\"t\":82}");
        subscriber.receive("out/pump", "not JSON");
        awaitLog(node, "sink moved a row to its dead-letter queue; sink=pong");
        assertThat(node.get("/api/v1/sinks/pong/dead-letters")).contains("cannot publish to 'in/#'");
        awaitLog(node, "rule failed on a message, which becomes a dead letter; sink=pong");
        connect(node, "late").subscribe("in/#", 1).receive("in/again", "{\"to\":\"again\",\"t\":[81]}");

        connect(node, "pump/commands").publish("in/first", "{\"t\":0}", 1);
        awaitLog(node, "dead-letter queue; sink=ping");
        assertThat(node.get("/api/v1/sinks/ping/dead-letters")).contains("the value of ${clientid} contains /");

        open(node, new ConnectBytes(Mqtt.V5, "mortal").will("in/will", "{\"t\":0}", 0, false), 0)
                .drop();
        subscriber.receive("out/mortal", "{\"t\":0}");
        subscriber.quiet();
        open(node, new ConnectBytes(Mqtt.V5, "$sink/ping/0"), CLIENT_ID_NOT_VALID);
    }

    @Test
    void aSinkIsAddedAndPausedAtRuntimeAndRejectsPublishesWhenFull() throws Exception {
        webhook.start();
        NodeProcess node = start(NodeProcess.newData("sinks"));
        node.patch(SETTINGS, """
                {"sinks.hook.topics": "t", "sinks.hook.url": "%s", "sinks.hook.paused": "true",
                 "sinks.hook.queue-bytes": "1KB"}""".formatted(webhook.url()));
        Wire publisher = connect(node, "publisher");
        String large = "x".repeat(2_000);
        publisher.publish("t", "poison", 1).publish("t", large, 1);
        awaitLog(node, "sink is full");
        Wire subscriber = connect(node, "subscriber").subscribe("t", 1);
        publisher.send(publisher.make.publish("t", "rejected", 1, publisher.nextId()));
        assertThat(publisher.next(Packet.PUBACK).code()).isEqualTo(QUOTA_EXCEEDED);
        assertThat(webhook.lines()).isEmpty();

        node.patch(SETTINGS, "{\"sinks.hook.paused\": \"false\"}");
        awaitLog(node, "sink accepts publishes again");
        publisher.publish("t", "last", 1);
        subscriber.receive("t", "last");
        Waiting.untilDone("the rows arrive", () -> assertThat(webhook.lines()).containsExactly(large, "last"));
        assertThat(node.log()).contains("sink moved a row to its dead-letter queue; sink=hook");
    }

    @Test
    void aBacklogOnDiskSurvivesAKillTheRemovalOfItsSinkAndARestore() throws Exception {
        String[] sink = {"mqtt.memory-limit=8MB", "sinks.hook.topics=t", "sinks.hook.url=" + webhook.url()};
        List<String> payloads = IntStream.range(0, 200)
                .mapToObj(number -> number + "x".repeat(60_000))
                .toList();
        Path data = NodeProcess.newData("sinks");
        NodeProcess node = start(data, sink);
        Wire publisher = connect(node, "publisher");
        for (String payload : payloads) {
            publisher.publish("t", payload, 1);
        }
        awaitLog(node, "sink cannot deliver, retrying; sink=hook");
        Path file = NodeProcess.newData("backup").resolve("covey.backup");
        ReleasedDataTest.covey(
                "backup", "--management", "http://127.0.0.1:" + node.managementPort(), "--to", file.toString());
        node.kill();

        node = start(data, sink[0], "mqtt.session.expiry.max=1");
        awaitLog(node, "keeping the queues of a sink that is not configured on this node; sink=hook queued=200");
        webhook.start();
        node.patch(SETTINGS, "{\"sinks.hook.topics\": \"t\", \"sinks.hook.url\": \"" + webhook.url() + "\"}");
        Waiting.until("the backlog arrives", () -> webhook.lines().equals(payloads));
        node.kill();

        Path restored = NodeProcess.newData("restored");
        ReleasedDataTest.covey("restore", "--from", file.toString(), "--data", restored.toString(), "--node", "sinks");
        start(restored, sink);
        Waiting.until("the restored backlog arrives", () -> webhook.lines().size() == 2 * payloads.size());
        assertThat(webhook.ids()).as("a restored queue has another identity").doesNotHaveDuplicates();
    }
}
