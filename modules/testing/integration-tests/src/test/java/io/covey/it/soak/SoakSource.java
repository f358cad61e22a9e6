package io.covey.it.soak;

import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import io.covey.it.sink.KafkaServer;
import io.covey.it.source.SourceTopic;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The Kafka broker of a soak run, and the backend that produces commands for the cluster's source. */
@NullMarked
final class SoakSource {

    /** The name of the source and its Kafka topic, the first level of its MQTT topics, and its row in the ledger. */
    static final String NAME = "commands";

    private static final int PARTITIONS = 4;

    final KafkaServer kafka;

    private final SourceTopic topic;
    private final MessageLedger ledger;

    private boolean paused;

    /** Starts Kafka, which keeps running through all actions. */
    SoakSource(Path directory, MessageLedger ledger, SoakCleanup cleanup) throws Exception {
        this.ledger = ledger;
        kafka = new KafkaServer(directory);
        cleanup.add(kafka::close);
        topic = new SourceTopic(kafka, NAME, PARTITIONS);
        cleanup.add(topic::close);
    }

    /** Uses QoS 2, so that the ledger accepts no duplicate. */
    List<String> settings() {
        return topic.settings("topic=${key/#}", "qos=2");
    }

    /** Produces one record per stream. It counts as acknowledged as soon as Kafka has it. */
    synchronized void produce(List<MessageStream> streams) throws Exception {
        for (MessageStream stream : paused ? List.<MessageStream>of() : streams) {
            int number = ledger.nextNumber(stream);
            topic.sendLater(stream.topic(number), stream.payload(number)).get();
            ledger.acknowledged(stream, number);
        }
    }

    /** Pauses or resumes the backend, after the records in flight. */
    synchronized void setPaused(boolean paused) {
        this.paused = paused;
    }

    /** Returns whether the source has committed all records. */
    boolean isIdle() {
        return topic.isCommitted();
    }
}
