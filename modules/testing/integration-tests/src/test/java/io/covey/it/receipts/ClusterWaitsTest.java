package io.covey.it.receipts;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Callers on different nodes ask one MQTT 3 device, also through the failure of a caller's node. */
@NullMarked
@Timeout(300)
@Tag("faults")
class ClusterWaitsTest {
    private static CompletableFuture<String> ask(NodeProcess node, String question) {
        return ReceiptNode.await(
                node,
                ("{'topic': 'meter', 'payload': '%s', 'until': 'response', 'clientId': 'meter', 'timeoutSeconds': 100,"
                                + " 'properties': {'responseTopic': 'answers',"
                                + " 'userProperties': [{'name': 'message-id', 'value': '%s'}]}}")
                        .formatted(question, question));
    }

    private static void respond(Wire meter) throws Exception {
        Packet question = meter.next(Packet.PUBLISH);
        meter.accept(question);
        meter.quiet().publish("answers", "re " + question.text(), 1);
    }

    private static void publishResponse(Wire meter, String payload) {
        try {
            meter.publish("answers", payload, 1);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void eachCallerGetsItsOwnResponse() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(3, List.of());
                Wire meter = GroupClients.connect(
                        cluster.node(0),
                        Mqtt.V311,
                        new ConnectBytes(Mqtt.V311, "meter").persistent().keepAlive(0))) {
            meter.subscribe("meter", 1);
            var results = IntStream.range(0, 3)
                    .mapToObj(i -> ask(cluster.node(i), "q" + i))
                    .toList();
            for (int i = 0; i < results.size(); i++) {
                respond(meter);
            }
            for (int i = 0; i < results.size(); i++) {
                assertThat(results.get(i).get()).contains("'payload':'re q" + i + "'");
            }

            var lost = ask(cluster.node(2), "volts");
            meter.receive("meter", "volts");
            cluster.node(2).kill();
            assertThat(lost).failsWithin(Duration.ofSeconds(60));
            Waiting.until(
                    "the other caller gets 409",
                    () -> ask(cluster.node(0), "amps").join().startsWith("409"));
            var retry = ask(cluster.node(1), "volts");
            Waiting.until("the retry has the response", () -> {
                publishResponse(meter, "re volts");
                return retry.isDone();
            });
            assertThat(retry.get()).contains("'payload':'re volts'");
            meter.quiet();
        }
    }
}
