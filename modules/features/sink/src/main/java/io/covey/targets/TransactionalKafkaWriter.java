package io.covey.targets;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of one queue to Kafka exactly once. Each transaction also commits the queue's position and the
 * worker's epoch, as the metadata of a consumer offset.
 *
 * <p>Kafka fences producers in the order in which they start, not by the worker's epoch. So after any error, including
 * Kafka's fencing, the writer starts a new producer, which settles the open transaction. It then reads what was
 * committed, and only a higher epoch there stops it.
 */
final class TransactionalKafkaWriter implements SinkWriter {
    /** The stored format: its version, the epoch and the position. */
    private static final Pattern METADATA = Pattern.compile("1 epoch=(-?\\d{1,19}) position=(-?\\d{1,19})");

    private final KafkaTargetSettings settings;
    private final TargetThreads threads;
    private final QueueIdentity queue;

    /** The transactional id, which is also the name of the consumer group. */
    private final String id;

    private final TopicPartition positionPartition;

    private @Nullable Session session;
    private volatile boolean closed;

    TransactionalKafkaWriter(KafkaTargetSettings settings, TargetThreads threads, QueueIdentity queue) {
        this.settings = settings;
        this.threads = threads;
        this.queue = queue;
        this.id = settings.transactionPrefix + queue.sink() + "-" + queue.id() + "-" + queue.index();
        this.positionPartition = new TopicPartition(settings.positionTopic, 0);
    }

    @Override
    public CompletionStage<WriteResult> write(List<SinkRecord> records) {
        return threads.write(() -> connectAndWrite(records));
    }

    private synchronized WriteResult connectAndWrite(List<SinkRecord> records) {
        if (closed) {
            return new WriteResult.Retry(0, Reasons.CLOSED);
        }
        settings.clients.security.reload();
        try {
            Session current = session;
            if (current == null) {
                current = new Session(settings.clients.transactionalProducer(id));
                session = current;
                current.recover();
            }
            return current.write(records);
        } catch (KafkaException | IllegalStateException failed) {
            disconnect();
            return new WriteResult.Retry(0, settings.clients.reason(failed));
        } catch (RuntimeException | Error bug) {
            disconnect(); // the session may lack its position, or have an open transaction
            throw bug;
        }
    }

    private synchronized void disconnect() {
        if (session != null) {
            session.producer.close(Duration.ZERO);
            session = null;
        }
    }

    @Override
    public void close() {
        closed = true;
        TargetThreads.daemon(settings.sink, this::disconnect).start();
    }

    /** One producer, and what it has committed. No other producer can commit without making this one fail. */
    private final class Session {
        private final Producer<byte[], byte[]> producer;
        private @Nullable ConsumerGroupMetadata group;
        private long epoch = Long.MIN_VALUE;
        private long position = -1;

        Session(Producer<byte[], byte[]> producer) {
            this.producer = producer;
        }

        void recover() {
            producer.partitionsFor(settings.positionTopic); // reports a missing topic by its name
            producer.initTransactions();
            try (Consumer<byte[], byte[]> reader = settings.clients.offsetReader(id)) {
                group = reader.groupMetadata();
                OffsetAndMetadata stored = committedOffset(reader);
                if (stored == null) {
                    return;
                }
                Matcher metadata = METADATA.matcher(stored.metadata());
                if (!metadata.matches()) {
                    throw new KafkaException("the offset of the consumer group " + id + " was changed by another"
                            + " program; delete the group to continue, which may duplicate one batch");
                }
                epoch = Long.parseLong(metadata.group(1));
                position = Long.parseLong(metadata.group(2));
            }
        }

        /** Waits while a transaction with an offset is undecided: guessing its outcome could lose or duplicate it. */
        private @Nullable OffsetAndMetadata committedOffset(Consumer<byte[], byte[]> reader) {
            try {
                return reader.committed(Set.of(positionPartition), Duration.ofMillis(settings.timeoutMillis))
                        .get(positionPartition);
            } catch (TimeoutException undecided) {
                throw new KafkaException("timed out reading the position of the group " + id
                        + "; if this persists, see hanging transactions in docs/guides/integrate/sink-kafka.md");
            }
        }

        WriteResult write(List<SinkRecord> records) {
            if (epoch > queue.epoch()) {
                return new WriteResult.Fenced("a worker with the epoch " + epoch + " has taken over the queue");
            }
            int from = 0;
            while (from < records.size() && records.get(from).position() <= position) {
                from++;
            }
            List<KafkaSend> sends = new ArrayList<>();
            try {
                return transact(records, from, sends);
            } catch (KafkaException failed) {
                Exception cause = KafkaSend.firstRecordError(sends, settings.encoder);
                if (cause == null) {
                    throw failed;
                }
                producer.abortTransaction();
                return new WriteResult.Rejected(from, from == records.size() - 1, settings.clients.reason(cause));
            }
        }

        private WriteResult transact(List<SinkRecord> records, int from, List<KafkaSend> sends) {
            WriteResult result = WriteResult.DELIVERED;
            long last = position;
            producer.beginTransaction();
            try {
                for (SinkRecord record : records.subList(from, records.size())) {
                    KafkaSend send = KafkaSend.start(producer, settings.encoder.encode(record));
                    sends.add(send);
                    if (send.error() != null) {
                        throw new KafkaException("cannot write to the topic " + send.topic, send.error());
                    }
                    last = record.position();
                }
            } catch (UnwritableRecordException unwritable) {
                result = unwritable.at(from + sends.size());
            }
            // The position is in the metadata, because an offset cannot be negative and tools may reset it.
            OffsetAndMetadata offset = new OffsetAndMetadata(0, "1 epoch=" + queue.epoch() + " position=" + last);
            producer.sendOffsetsToTransaction(Map.of(positionPartition, offset), group);
            producer.commitTransaction();
            epoch = queue.epoch();
            position = last;
            return result;
        }
    }
}
