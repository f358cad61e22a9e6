package io.covey.it.receipts;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A wait returns only the response of its own receiver to its own request. */
@NullMarked
@Timeout(120)
@BesideOthers
class ResponseWaitsTest {
    private static final int RESPONSE_TOPIC = 0x08;

    private static ReceiptNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new ReceiptNode(List.of());
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop();
    }

    private static CompletableFuture<String> ask(String meter, String question, int seconds) {
        return node.await(("{'topic': '%s', 'payload': '%s', 'until': 'response', 'timeoutSeconds': %d,"
                        + " 'properties': {'responseTopic': 'answers'}}")
                .formatted(meter, question, seconds));
    }

    private static Wire meter(String name) throws IOException {
        return node.connect("device", Mqtt.V311, new ConnectBytes(Mqtt.V311, name).persistent())
                .subscribe(name, 1);
    }

    @Test
    void callersOfOneMqtt3DeviceTakeTurns() throws Exception {
        Wire meter = meter("meter");
        Wire neighbour = meter("neighbour");
        var results = Stream.of("volts", "amps", "watts")
                .collect(Collectors.toMap(each -> each, each -> ask("meter", each, 60)));
        for (int i = 0; i < results.size(); i++) {
            Packet question = meter.next(Packet.PUBLISH);
            meter.accept(question);
            neighbour.publish("answers", "foreign", 1);
            meter.quiet().publish("answers", "re " + question.text(), 1);
        }
        for (var each : results.entrySet()) {
            assertThat(each.getValue().get()).contains("'payload':'re " + each.getKey() + "'", "'clientId':'meter'");
        }
    }

    @Test
    void aLateResponseIsNotTheNextCallers() throws Exception {
        Wire meter = meter("slow");
        var first = ask("slow", "volts", 1);
        meter.receive("slow", "volts");
        assertThat(first.get()).contains("'outcome':'unknown'");
        assertThat(ask("slow", "ohms", 1).get()).startsWith("409");
        var second = ask("slow", "amps", 60);
        meter.quiet().publish("answers", "re volts", 0);
        meter.receive("slow", "amps");
        meter.publish("answers", "re amps", 0);
        assertThat(second.get()).contains("'payload':'re amps'");

        meter.disconnect();
        node.connect("backend", "asker").publish("slow", "hertz", 1, Prop.responseTopic("answers"));
        assertThat(ask("slow", "volts", 60).get()).as("behind a queued request").startsWith("409");
    }

    @Test
    void aResponseMayOvertakeTheAcknowledgement() throws Exception {
        Wire meter = meter("eager");
        var first = ask("eager", "volts", 60);
        Packet question = meter.next(Packet.PUBLISH);
        meter.publish("answers", "re volts", 0);
        var second = ask("eager", "amps", 60);
        meter.quiet().accept(question);
        assertThat(first.get()).contains("'payload':'re volts'");
        meter.receive("eager", "amps");
        meter.publish("answers", "re amps", 0);
        assertThat(second.get()).contains("'payload':'re amps'");
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 1", "true, 2", "false, 2"})
    void theResponseToARedeliveryIsNotTheNextCallers(boolean respondsFirst, int qos) throws Exception {
        String name = "flaky-" + respondsFirst + qos;
        Wire meter = meter(name).subscribe(name, qos);
        var first = node.await(("{'topic': '%s', 'payload': 'volts', 'qos': %d, 'until': 'response',"
                        + " 'properties': {'responseTopic': 'answers'}}")
                .formatted(name, qos));
        meter.next(Packet.PUBLISH);
        if (respondsFirst) {
            meter.publish("answers", "re volts", 1);
        }
        meter.drop();
        meter = node.connect("device", Mqtt.V311, new ConnectBytes(Mqtt.V311, name).persistent());
        meter.receive(name, "volts");
        if (!respondsFirst) { // the response from before the failure
            meter.publish("answers", "re volts", 1);
        }
        assertThat(first.get()).contains("'payload':'re volts'");

        var second = ask(name, "amps", 2);
        meter.quiet().publish("answers", "re volts", 1);
        assertThat(second.get()).startsWith("409");
        meter.quiet();
    }

    @Test
    void aRetryAfterTheResponseTakesNoTurn() throws Exception {
        Wire meter = meter("retried");
        String request = "{'topic': 'retried', 'until': 'response', 'timeoutSeconds': 100, 'properties':"
                + " {'responseTopic': 'answers', 'userProperties': [{'name': 'message-id', 'value': 'same'}]}}";
        var first = node.await(request);
        meter.receive("retried", "");
        meter.publish("answers", "once", 0);
        assertThat(first.get()).contains("'payload':'once'");
        assertThat(node.await(request).get()).contains("'outcome':'unknown'", "turn is over", "'duplicate':true");
        var next = ask("retried", "amps", 60);
        meter.receive("retried", "amps");
        meter.publish("answers", "re amps", 0);
        assertThat(next.get()).contains("'payload':'re amps'");
    }

    @Test
    void aRejectedRequestEndsItsTurn() throws Exception {
        Wire meter = meter("picky");
        String request = "{'topic': 'picky', 'until': 'response', 'properties': {'responseTopic': 'answers',"
                + " 'userProperties': [{'name': 'message-id', 'value': '%s'}]}}";
        assertThat(node.await(request.formatted("x".repeat(200))).get()).startsWith("400");
        var next = node.await(request.formatted("short"));
        meter.receive("picky", "");
        meter.publish("answers", "yes", 0);
        assertThat(next.get()).contains("'payload':'yes'");
    }

    @Test
    void aBatchAndARetainedMessageAreDeduplicated() throws Exception {
        Wire device = node.connect("device", "batched").subscribe("batched", 1);
        String message = "{'topic': 'batched', 'payload': '%1$s', 'retain': true,"
                + " 'properties': {'userProperties': [{'name': 'message-id', 'value': '%1$s'}]}}";
        String batch = "{'messages': [" + message.formatted("old") + ", " + message.formatted("new") + "]}";
        for (int attempt = 0; attempt < 2; attempt++) {
            node.process.post("/api/v1/publish/batch", batch.replace('\'', '"'));
        }
        node.process.post("/api/v1/publish", message.formatted("old").replace('\'', '"'));
        device.receive("batched", "old");
        device.receive("batched", "new");
        device.quiet();
        node.connect("device", "later").subscribe("batched", 1).receive("batched", "new");
    }

    @Test
    void aBystanderDecidesNoWait() throws Exception {
        Wire left = node.connect("device", "left").subscribe("doors", 1);
        Wire right = node.connect("device", "right").subscribe("doors", 1);
        assertThat(node.await("{'topic': 'doors'}").get()).startsWith("409").contains("left, right");
        for (String named : List.of(", 'clientId': 'right'", "")) {
            var result = node.await("{'topic': 'doors', 'until': 'response'" + named + "}");
            Packet question = left.next(Packet.PUBLISH);
            String topic = (String) question.all(RESPONSE_TOPIC).get(0);
            left.send(left.make.acknowledge(Packet.PUBACK, question.id(), 0x80));
            if (!named.isEmpty()) {
                left.publish(topic, "left", 1);
            }
            right.receive("doors", "");
            right.quiet().publish(topic, "right", 1);
            assertThat(result.get()).contains("'payload':'right'", "'clientId':'right'");
        }
    }

    @Test
    void aLiveStreamDecidesNoWait() throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + node.process.managementPort() + "/api/v1/subscribe?filter=watched");
        URLConnection connection = uri.toURL().openConnection();
        connection.setRequestProperty("Authorization", "Bearer " + node.process.token());
        try (InputStream stream = connection.getInputStream()) {
            assertThat(stream.read()).isPositive();
            assertThat(node.await("{'topic': 'watched'}").get()).contains("no_subscribers");
        }
    }
}
