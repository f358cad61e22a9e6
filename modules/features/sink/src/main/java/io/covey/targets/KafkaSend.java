package io.covey.targets;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/** The state of one record in a producer: pending, acknowledged or failed. Thread-safe. */
final class KafkaSend implements Callback {
    final String topic;

    /** Completes normally, also after a failure. */
    final CompletableFuture<Boolean> done = new CompletableFuture<>();

    private final Producer<byte[], byte[]> producer;
    private volatile @Nullable Exception error;

    private KafkaSend(Producer<byte[], byte[]> producer, String topic) {
        this.producer = producer;
        this.topic = topic;
    }

    /** Hands a record to the producer. Blocks while the topic is unknown or the buffer is full. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback gets the same result
    static KafkaSend start(Producer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record) {
        KafkaSend send = new KafkaSend(producer, record.topic());
        producer.send(record, send);
        return send;
    }

    /** Returns the first error that a record has caused, or null if there is none. */
    static @Nullable Exception firstRecordError(List<KafkaSend> sends, KafkaEncoder encoder) {
        for (KafkaSend send : sends) {
            Exception error = send.error;
            if (error != null && encoder.isCausedByRecord(error)) {
                return error;
            }
        }
        return null;
    }

    @Override
    public void onCompletion(@Nullable RecordMetadata metadata, @Nullable Exception failure) {
        error = failure;
        done.complete(failure == null);
    }

    boolean isAcknowledged() {
        return done.getNow(false);
    }

    /** Returns whether the record has failed, or is still pending in a producer that this one has replaced. */
    boolean needsResend(Producer<byte[], byte[]> current) {
        return error != null || (!isAcknowledged() && !producer.equals(current));
    }

    /** Returns null while the record is pending, and after it was acknowledged. */
    @Nullable
    Exception error() {
        return error;
    }
}
