package io.covey.targets;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes records to Kafka, either through one idempotent producer or through a transactional one for each queue. */
final class KafkaTarget implements SinkTarget {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaTarget.class);

    /** These threads only encode and enqueue, unless a topic is missing or the buffer is full. */
    private static final int SHARED_THREADS = 4;

    /** These threads wait for each commit. */
    private static final int TRANSACTION_THREADS = 8;

    private static final int CHECK_MILLIS_MAX = 10_000;

    private final KafkaTargetSettings settings;
    private final TargetThreads threads;

    /** The sends that the last writer of each queue has left in the shared producer, by the queue's id. */
    private final Map<String, Map<Long, KafkaSend>> unfinished = new ConcurrentHashMap<>();

    private @Nullable SharedProducer shared;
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
                : new IdempotentKafkaWriter(
                        settings,
                        threads,
                        this,
                        unfinished.computeIfAbsent(queue.id() + "/" + queue.index(), id -> new ConcurrentHashMap<>()));
    }

    @Override
    public CompletionStage<WriteResult> check() {
        // During an outage, the writers occupy all pooled threads.
        return CompletableFuture.supplyAsync(
                this::readMetadata,
                task -> TargetThreads.daemon(settings.sink, task).start());
    }

    private WriteResult readMetadata() {
        int millis = Math.min(settings.timeoutMillis, CHECK_MILLIS_MAX);
        String topic = settings.encoder.constantTopic();
        settings.clients.security.reload();
        try (Admin admin = settings.clients.admin()) {
            KafkaFuture<?> metadata = topic == null
                    ? admin.describeCluster(new DescribeClusterOptions().timeoutMs(millis))
                            .nodes()
                    : admin.describeTopics(List.of(topic), new DescribeTopicsOptions().timeoutMs(millis))
                            .allTopicNames();
            metadata.toCompletionStage().toCompletableFuture().join();
            return WriteResult.DELIVERED;
        } catch (CompletionException | KafkaException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            if (cause instanceof UnknownTopicOrPartitionException) {
                return new WriteResult.Retry(0, "the topic " + topic + " does not exist yet");
            }
            Throwable shown = cause instanceof TimeoutException
                    ? new TimeoutException("no broker responded within " + millis + " ms")
                    : cause;
            return new WriteResult.Retry(0, settings.clients.reason(shown), WriteResult.Cause.UNREACHABLE);
        }
    }

    /** Returns the shared producer. Creates it if there is none, it has died, or the password has changed. May block. */
    synchronized Producer<byte[], byte[]> sharedProducer() {
        if (closed) {
            throw new KafkaException(Reasons.CLOSED);
        }
        String password = settings.clients.security.reload();
        if (shared != null && shared.hasDied()) {
            LOG.error(
                    "the network thread of a Kafka producer has died, replacing the producer; sink={}", settings.sink);
            discard();
        }
        if (!password.equals(sharedPassword)) {
            discard();
            sharedPassword = password;
        }
        if (shared == null) {
            shared = settings.clients.sharedProducer();
        }
        return shared.producer();
    }

    /** Closes the shared producer unless it has already been replaced. Its pending records fail. May block. */
    synchronized void discard(Producer<byte[], byte[]> producer) {
        if (shared != null && producer.equals(shared.producer())) {
            discard();
        }
    }

    /** Closes the shared producer if a bootstrap server that it has skipped resolves by now. May block. */
    synchronized void discardIfMissingServer() {
        if (shared != null && shared.missesServer()) {
            LOG.info("the host name of a Kafka server resolves now, replacing the producer; sink={}", settings.sink);
            discard();
        }
    }

    private synchronized void discard() {
        SharedProducer discarded = shared;
        shared = null;
        if (discarded != null) {
            discarded.producer().close(Duration.ZERO);
        }
    }

    @Override
    public void close() {
        threads.close();
        TargetThreads.daemon(settings.sink, this::closeProducer).start();
    }

    private synchronized void closeProducer() {
        closed = true;
        discard();
    }
}
