package io.covey.it.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedPublisher;
import io.covey.it.NumberedTraffic;
import io.covey.it.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka and then a node are killed under load. Both topics must get every acknowledged message in order, and the
 * transactional one each QoS 2 message once [durable before ack, exactly once, message ordering].
 */
@NullMarked
@BesideOthers
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class KafkaSinkKilledTest {
    private static final String IDEMPOTENT = "idempotent";
    private static final String TRANSACTIONAL = "transactional";

    @Test
    void nothingIsLostAndTransactionsWriteNothingTwice(@TempDir Path directory) throws Exception {
        try (KafkaServer kafka = new KafkaServer(directory);
                ClusterProcesses cluster = ClusterProcesses.start(3, settings(kafka));
                NumberedTraffic traffic = new NumberedTraffic()) {
            for (int i = 0; i < 6; i++) {
                traffic.publish("writer-" + i, i == 0 ? 1 : 2, cluster.portsFrom(i % 3));
            }
            awaitNewRecords(traffic, kafka, IDEMPOTENT);

            // The transactional sink is still paused: a single broker that is killed in a commit can leave it hanging.
            kafka.kill();
            traffic.awaitProgress(100);
            kafka.start();
            awaitNewRecords(traffic, kafka, IDEMPOTENT);
            cluster.node(0).post("/api/v1/sinks/" + TRANSACTIONAL + "/resume");
            awaitNewRecords(traffic, kafka, TRANSACTIONAL);

            busiestNode(cluster).kill();
            traffic.awaitProgress(200);
            traffic.finishAndVerify(500);

            Waiting.untilDone("both topics have everything", () -> verify(traffic, kafka));
        }
    }

    private static List<String> settings(KafkaServer kafka) {
        return List.of(
                "sinks.idempotent.type=kafka",
                "sinks.idempotent.topics=" + NumberedTraffic.TOPICS + "/#",
                "sinks.idempotent.servers=" + kafka.address(),
                "sinks.idempotent.topic=" + IDEMPOTENT,
                "sinks.idempotent.retry-max=1s",
                "sinks.transactional.type=kafka",
                "sinks.transactional.topics=" + NumberedTraffic.TOPICS + "/#",
                "sinks.transactional.servers=" + kafka.address(),
                "sinks.transactional.topic=" + TRANSACTIONAL,
                "sinks.transactional.retry-max=1s",
                "sinks.transactional.transactions=true",
                "sinks.transactional.paused=true");
    }

    /** Returns the node that has committed the most records, so that its death interrupts transactions. */
    private static NodeProcess busiestNode(ClusterProcesses cluster) {
        NodeProcess busiest = cluster.node(0);
        for (int i = 1; i < cluster.size(); i++) {
            busiest = committedBy(cluster.node(i)) > committedBy(busiest) ? cluster.node(i) : busiest;
        }
        assertThat(committedBy(busiest)).isPositive();
        return busiest;
    }

    private static double committedBy(NodeProcess node) {
        String series = "covey_sink_delivered_total{sink=\"" + TRANSACTIONAL + "\"} ";
        return node.get("/metrics")
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    /** Waits until the topic has, of every publisher, a message that was not sent before this call. */
    private static void awaitNewRecords(NumberedTraffic traffic, KafkaServer kafka, String topic)
            throws InterruptedException {
        List<String> wanted = traffic.publishers().stream()
                .map(each -> each.clientId + " " + (each.acknowledged().length() + NumberedPublisher.WINDOW))
                .toList();
        Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .alias("new records arrive in " + topic)
                .pollInterval(Duration.ofMillis(500)) // each poll reads the whole topic
                .until(() -> kafka.read(topic).containsAll(wanted));
    }

    private static void verify(NumberedTraffic traffic, KafkaServer kafka) {
        List<String> idempotent = kafka.read(IDEMPOTENT);
        List<String> transactional = kafka.read(TRANSACTIONAL);
        for (NumberedPublisher publisher : traffic.publishers()) {
            SinkKilledTest.verify(publisher, idempotent, false);
            SinkKilledTest.verify(publisher, transactional, publisher.qos == 2);
        }
        System.out.printf(
                "%d acknowledged, %d records without transactions, %d with%n",
                traffic.acknowledged(), idempotent.size(), transactional.size());
    }
}
