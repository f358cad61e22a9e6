package io.covey.it.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator sees and can do when a sink gets invalid rows or an invalid configuration. */
@BesideOthers
class SinkFailuresTest {
    private static final String SINKS = "/api/v1/sinks/";
    private static final int QUOTA_EXCEEDED = 0x97;

    private static NodeProcess node;

    private final Webhook webhook = new Webhook();
    private final List<Wire> wires = new ArrayList<>();

    @BeforeAll
    static void startNode() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        List<String> typo = List.of("sinks.old.type=republish", "sinks.old.topics=old", "sinks.old.topic=${tmep}");
        node = NodeProcess.start("sink-failures", ports[0], ports[1], NodeProcess.newData("sink-failures"), typo);
        node.awaitReady();
    }

    @AfterAll
    static void stopNode() throws Exception {
        node.kill();
    }

    @BeforeEach
    void start() throws IOException {
        webhook.start();
    }

    @AfterEach
    void stop() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
        webhook.close();
    }

    private String settings(String sink, String... keys) {
        JsonObject values = JsonObject.of("sinks." + sink + ".url", webhook.url(), "sinks." + sink + ".queues", "1");
        Stream.of(keys)
                .map(key -> key.split("=", 2))
                .forEach(pair -> values.put("sinks." + sink + "." + pair[0], pair[1]));
        return values.encode();
    }

    private String configure(String sink, String... keys) {
        return node.patch("/api/v1/configuration", settings(sink, keys));
    }

    private Wire connect(String clientId) throws IOException {
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V5, clientId, false);
        wires.add(wire);
        wire.send(new ConnectBytes(Mqtt.V5, clientId).keepAlive(0).bytes()).next(Packet.CONNACK);
        return wire;
    }

    private static JsonObject status(String sink) {
        return new JsonObject(node.get(SINKS + sink));
    }

    private static void await(String sink, Map<String, Object> fields) throws InterruptedException {
        Waiting.untilDone(
                fields.toString(), () -> assertThat(status(sink).getMap()).containsAllEntriesOf(fields));
    }

    private static String covey(int status, String... arguments) throws IOException, InterruptedException {
        Stream<String> command = Stream.of("sinks", "--management", "http://127.0.0.1:" + node.managementPort());
        return CoveyCommand.run(
                status, "", Stream.concat(command, Stream.of(arguments)).toList());
    }

    @Test
    void aConfigurationErrorShowsBeforeTheFirstMessage() throws Exception {
        assertThat(status("old").getJsonArray("warnings").encode()).contains("'${tmep}'");
        assertThat(node.log()).contains("'${tmep}'");
        assertThat(configure("new", "topics=new", "body=${temp}")).contains("'${temp}'", "never has a value");
        assertThat(new JsonObject(node.post(SINKS + "new/test", settings("new", "topics=new"))).getBoolean("ok"))
                .isTrue();
        assertThat(node.post(SINKS + "new/test", settings("new"))).contains("selects no messages");
        assertThat(node.post(SINKS + "new/test")).contains("no sink named 'new'");

        webhook.stop();
        configure("new", "topics=new");
        assertThat(status("new").getString("state")).isIn("connecting", "retrying");
        await("new", Map.of("state", "retrying"));
        assertThat(covey(1, "new", "--test")).contains("Connection refused").doesNotContain("(..)");
    }

    @Test
    void deadLettersOfAFailingOrEditedRuleAreReplayedAfterAFix() throws Exception {
        configure("edit", "sql=SELECT payload.t AS temp FROM \"edit\" WHERE temp > 0", "body=${temp}", "paused=true");
        connect("pump")
                .publish("edit", "{\"t\":0}", 1)
                .publish("edit", "{\"t\":1}", 1)
                .publish("edit", "{\"t\":2,\"h\":NaN}", 2)
                .publish("edit", "{", 1);
        String repaired = "sql=SELECT json_decode(replace(payload, 'NaN', 'null')) AS p, p.t AS celsius FROM \"edit\"";
        configure("edit", repaired, "body=${celsius}", "paused=false");
        await("edit", Map.of("matched", 4, "filtered", 1, "delivered", 0, "queued", 0, "deadLetters", 3));

        configure("edit", "body=${celsius|temp}");
        node.post(SINKS + "edit/dead-letters/replay");
        await("edit", Map.of("delivered", 2, "deadLetters", 1));
        assertThat(webhook.lines()).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void aRowThatKeepsFailingIsIsolatedAndCanBeSkipped() throws Exception {
        configure("stuck", "topics=stuck", "format=ndjson", "body=${payload}", "retry-min=5");
        publishWithCrash("stuck");
        Waiting.until(
                "a row is blocked",
                () -> !status("stuck").getJsonArray("blocked").isEmpty());
        String row = status("stuck").getJsonArray("blocked").getJsonObject(0).getString("row");
        assertThat(covey(0, "stuck")).containsPattern(row + " .* crash .*status 500");
        assertThat(node.post(SINKS + "stuck/skip?row=0-1")).contains("blocks no queue");

        covey(0, "stuck", "--skip", row);
        await("stuck", Map.of("delivered", 99, "deadLetters", 1, "state", "running"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "ndjson"})
    void maxAttemptsGivesUpOnlyOnTheFailingRow(String format) throws Exception {
        configure(format, "topics=" + format, "format=" + format, "retry-min=5", "max-attempts=2");
        publishWithCrash(format);
        await(format, Map.of("delivered", 99, "deadLetters", 1));
        assertThat(webhook.lines()).hasSize(99);
    }

    private void publishWithCrash(String topic) throws IOException {
        Wire pump = connect("pump");
        for (int i = 0; i < 100; i++) {
            pump.publish(topic, i == 7 ? "crash" : "fine", 1);
        }
    }

    @Test
    void fullDeadLettersAffectOnlyTheirPublisher() throws Exception {
        configure("full", "topics=full", "dead-letter-bytes=1KB");
        Wire faulty = connect("faulty");
        for (int i = 0; i < 20; i++) {
            faulty.publish("full", "poison", 1);
        }
        await("full", Map.of("deadLetters", 20, "deadLettersFull", true));
        configure("full", "queue-bytes=2KB");
        connect("healthy").publish("full", "fine", 1);
        await("full", Map.of("delivered", 1));
        faulty.send(faulty.make.publish("full", "poison", 1, faulty.nextId()));
        assertThat(faulty.next(Packet.PUBACK).code()).isEqualTo(QUOTA_EXCEEDED);

        configure("full", "overflow=drop-dead-letters");
        faulty.publish("full", "poison", 1);
        await("full", Map.of("matched", 23, "deadLetters", 20, "rejected", 1, "dropped", 1, "full", false));
    }

    @Test
    void aFullSinkMayDropInsteadOfRejecting() throws Exception {
        configure("lossy", "topics=lossy", "queue-bytes=1", "overflow=drop", "paused=true");
        Wire pump = connect("pump").publish("lossy", "kept", 1);
        await("lossy", Map.of("full", true));
        pump.publish("lossy", "dropped", 1);
        assertThat(status("lossy").getMap()).containsAllEntriesOf(Map.of("matched", 2, "queued", 1, "dropped", 1));
    }
}
