package io.covey.targets;

import java.time.Duration;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Writes records to Kafka, either through one idempotent producer or through a transactional one for each queue. */
final class KafkaTarget implements SinkTarget {
    /** These threads only encode and enqueue, unless a topic is missing or the buffer is full. */
    private static final int SHARED_THREADS = 4;

    /** These threads wait for each commit. */
    private static final int TRANSACTION_THREADS = 8;

    private final KafkaTargetSettings settings;
    private final TargetThreads threads;

    private @Nullable Producer<byte[], byte[]> shared;
    private String sharedPassword = "";
    private boolean closed;

    KafkaTarget(KafkaTargetSettings settings) {
        this.settings = settings;
        this.threads = new TargetThreads(settings.sink, settings.transactions ? TRANSACTION_THREADS : SHARED_THREADS);
    }

    @Override
    public int maxBatchRecords() {
        return settings.batchRecords;
    }

    @Override
    public int maxBatchBytes() {
        return settings.batchBytes;
    }

    @Override
    public SinkWriter open(QueueIdentity queue) {
        return settings.transactions
                ? new TransactionalKafkaWriter(settings, threads, queue)
                : new IdempotentKafkaWriter(settings, threads, this);
    }

    /** Returns the shared producer. Creates it if there is none, or if the password has changed. May block. */
    synchronized Producer<byte[], byte[]> sharedProducer() {
        if (closed) {
            throw new KafkaException(Reasons.CLOSED);
        }
        String password = settings.clients.security.reload();
        if (!password.equals(sharedPassword)) {
            discard(shared);
            sharedPassword = password;
        }
        if (shared == null) {
            shared = settings.clients.sharedProducer();
        }
        return shared;
    }

    /** Closes the shared producer unless it has already been replaced. Its pending records fail. May block. */
    synchronized void discard(@Nullable Producer<byte[], byte[]> producer) {
        if (producer != null && producer.equals(shared)) {
            shared = null;
            producer.close(Duration.ZERO);
        }
    }

    @Override
    public void close() {
        threads.close();
        TargetThreads.daemon(settings.sink, this::closeProducer).start();
    }

    private synchronized void closeProducer() {
        closed = true;
        discard(shared);
    }
}
