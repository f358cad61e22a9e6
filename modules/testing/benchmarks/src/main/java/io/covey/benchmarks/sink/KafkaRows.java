package io.covey.benchmarks.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.benchmarks.report.DriverFailure;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Both ends of the Kafka target of the sinks benchmark. The broker creates the topic on demand. */
final class KafkaRows {
    private static final String TOPIC = "readings";

    private KafkaRows() {}

    /** Counts records by the end offsets of the partitions, which is exact without transactions. */
    static final class Offsets implements BenchTarget.Counter {
        private final Consumer<byte[], byte[]> consumer;

        Offsets(String servers) {
            consumer = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", servers), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }

        @Override
        public long rows() {
            List<TopicPartition> partitions = consumer.partitionsFor(TOPIC).stream()
                    .map(partition -> new TopicPartition(TOPIC, partition.partition()))
                    .toList();
            return consumer.endOffsets(partitions).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
        }

        @Override
        public void close() {
            consumer.close();
        }
    }

    /** An idempotent producer with the batch size of Covey's. It does not wait for acknowledgements. */
    static final class Sender implements BenchTarget.Writer {
        private final Producer<byte[], byte[]> producer;
        private volatile @Nullable Exception failure;

        Sender(String servers) {
            producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", servers, "batch.size", 64 << 10, "linger.ms", 20),
                    new ByteArraySerializer(),
                    new ByteArraySerializer());
        }

        @Override
        public void write(List<BenchTarget.Reading> batch) {
            if (failure != null) {
                throw new DriverFailure("Kafka: " + failure);
            }
            Callback callback = (metadata, error) -> {
                if (error != null) {
                    failure = error;
                }
            };
            for (BenchTarget.Reading reading : batch) {
                byte[] key = reading.device().getBytes(UTF_8);
                var unused = producer.send(new ProducerRecord<>(TOPIC, key, reading.payload()), callback);
            }
        }
    }
}
