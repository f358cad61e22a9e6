package io.covey.it.failover;

import io.covey.it.Waiting;
import io.covey.it.sink.KafkaServer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Kafka and then a node are killed under load. Both topics must get every acknowledged message in order, and the transactional one each QoS 2 message once. */
@NullMarked
final class KafkaSinkFailover implements FailoverCheck {
    private static final String IDEMPOTENT = "idempotent";
    static final String TRANSACTIONAL = "transactional";

    private final FailoverSite site;
    private final KafkaServer kafka;
    private final SinkLoad load;

    KafkaSinkFailover(FailoverSite site, KafkaServer kafka) {
        this.site = site;
        this.kafka = kafka;
        load = new SinkLoad(site, "kafka");
    }

    @Override
    public void prepare() throws Exception {
        String topics = "topics=" + load.filter();
        String servers = "servers=" + kafka.address();
        site.addSink(IDEMPOTENT, "type=kafka", topics, servers, "topic=" + IDEMPOTENT, "retry-max=1s");
        site.addSink(
                TRANSACTIONAL,
                "type=kafka",
                topics,
                servers,
                "topic=" + TRANSACTIONAL,
                "retry-max=1s",
                "transactions=true",
                "paused=true");
        load.start(1, 2, 2, 2, 2, 2);
        awaitNewRecords(IDEMPOTENT);

        // The transactional sink is still paused: a single broker that is killed in a commit can leave it hanging.
        kafka.kill();
        load.traffic.awaitProgress(100);
        kafka.start();
        awaitNewRecords(IDEMPOTENT);
        site.node(0).post("/api/v1/sinks/" + TRANSACTIONAL + "/resume");
        awaitNewRecords(TRANSACTIONAL);
    }

    @Override
    public void afterKill(int victim) throws Exception {
        load.traffic.awaitProgress(200);
        load.traffic.finishAndVerify(500);
    }

    @Override
    public void verify(int victim) throws Exception {
        Waiting.untilDone("both topics have everything", () -> {
            load.verifyAtLeastOnce(kafka.read(IDEMPOTENT));
            load.verifyExactlyOnce(kafka.read(TRANSACTIONAL));
        });
    }

    /** Waits until the topic has, of every publisher, a message that was not sent before this call. */
    private void awaitNewRecords(String topic) throws InterruptedException {
        List<String> wanted = load.nextPayloads();
        Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .alias("new records arrive in " + topic)
                .pollInterval(Duration.ofMillis(500)) // each poll reads the whole topic
                .until(() -> kafka.read(topic).containsAll(wanted));
    }
}
