package io.covey.targets;

import static io.covey.targets.TestSink.numbered;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import io.covey.source.MemoryStore;
import io.covey.source.kafka.KafkaLog;
import io.covey.source.log.Checkpoint;
import io.covey.source.log.PartitionFeed;
import io.covey.source.log.RecordLog;
import io.covey.source.log.SourceRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An {@link Error} in Kafka's client, as from a missing native library, is reported until the client works again. */
@NullMarked
@Tag("integrations")
class KafkaErrorsTest {
    private static final AtomicInteger ERRORS_LEFT = new AtomicInteger();

    private static TestKafka kafka;

    private final String topic = "t" + UUID.randomUUID();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        kafka = new TestKafka(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        if (kafka != null) {
            kafka.close();
        }
    }

    @BeforeEach
    void createTopic() throws Exception {
        kafka.createTopic(topic, 1, Map.of());
    }

    private TestSink sink(String... keys) {
        return new TestSink("kafka", TestSink.concat(List.of("servers=" + kafka.plain, "topic=" + topic), keys));
    }

    private RecordLog.Reader source(Events events) {
        List<String> keys = List.of(
                "sources.test.servers=" + kafka.plain,
                "sources.test.start=earliest",
                "sources.test.properties=interceptor.classes=" + FailingPoll.class.getName());
        return KafkaLog.read(ConfigurationLoader.load(null, Map.of(), keys), "test", List.of(topic), topic)
                .open(events, new MemoryStore(), false);
    }

    @Test
    void aSourceIsNotHealthyBetweenTwoErrors() throws Exception {
        try (TestSink sink = sink()) {
            assertThat(TestSink.deliver(sink.writer, numbered(1, 1))).isEmpty();
        }
        ERRORS_LEFT.set(3);
        Events events = new Events();
        RecordLog.Reader reader = source(events);
        try {
            Programs.eventually(() -> assertThat(events.seen).contains("record"));

            assertThat(events.seen.stream().dropWhile(String::isEmpty).takeWhile(each -> !each.equals("record")))
                    .hasSizeGreaterThanOrEqualTo(3)
                    .allMatch(problem -> problem.contains("UnsatisfiedLinkError: no codec"));
            Programs.eventually(() -> assertThat(events.seen).endsWith(""));
        } finally {
            reader.close().join();
        }
    }

    @Test
    void aFailingSourceReportsItsLag() throws Exception {
        try (TestSink sink = sink()) {
            assertThat(TestSink.deliver(sink.writer, numbered(1, 3))).isEmpty();
        }
        ERRORS_LEFT.set(Integer.MAX_VALUE);
        Events events = new Events();
        RecordLog.Reader reader = source(events);
        try {
            Programs.eventually(() -> assertThat(events.seen).anyMatch(problem -> problem.contains("no codec")));
            events.lags = List.of();

            Programs.eventually(() -> assertThat(events.lags)
                    .extracting(RecordLog.PartitionLag::lag)
                    .containsExactly(3L));
            assertThat(events.seen).doesNotContain("record");
        } finally {
            reader.close().join();
        }
    }

    @Test
    void aSourceWhoseThreadHasDiedIsStopped() throws Exception {
        ERRORS_LEFT.set(0);
        Events events = new Events() {
            @Override
            public void checked(String problem) {
                throw new StackOverflowError();
            }
        };
        RecordLog.Reader reader = source(events);
        try {
            Programs.eventually(() -> assertThat(events.stopped).contains("thread", "restart the node"));
        } finally {
            reader.close().join();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSinkReplacesAProducerWhoseThreadHasDied(boolean transactions) throws Exception {
        try (TestSink warmUp = sink("transactions=" + transactions)) { // so that no other timeout comes first
            assertThat(TestSink.deliver(warmUp.writer, numbered(1, 1))).isEmpty();
        }
        ERRORS_LEFT.set(1);
        try (TestSink sink = sink(
                "transactions=" + transactions,
                "timeout=3s",
                "properties=interceptor.classes=" + FailingAcknowledgement.class.getName())) {
            assertThat(sink.write(numbered(2, 3))).isInstanceOf(WriteResult.Retry.class);

            assertThat(TestSink.deliver(sink.writer, numbered(2, 4))).isEmpty();
        }
        assertThat(ERRORS_LEFT).hasValueLessThan(0);
        assertThat(kafka.read(topic).stream()
                        .map(record -> new String(record.value(), UTF_8))
                        .distinct())
                .containsExactly("{\"n\":1}", "{\"n\":2}", "{\"n\":3}", "{\"n\":4}");
    }

    private static void failIfDue() {
        if (ERRORS_LEFT.getAndDecrement() > 0) {
            throw new UnsatisfiedLinkError("no codec");
        }
    }

    /** Fails on the source's thread. */
    public static final class FailingPoll implements ConsumerInterceptor<byte[], byte[]> {
        @Override
        public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
            failIfDue();
            return records;
        }

        @Override
        public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

        @Override
        public void configure(Map<String, ?> properties) {}

        @Override
        public void close() {}
    }

    /** Fails on the producer's network thread. */
    public static final class FailingAcknowledgement implements ProducerInterceptor<byte[], byte[]> {
        @Override
        public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
            return record;
        }

        @Override
        public void onAcknowledgement(RecordMetadata metadata, Exception failure) {
            failIfDue();
        }

        @Override
        public void configure(Map<String, ?> properties) {}

        @Override
        public void close() {}
    }

    /** Records each reported problem, and the word {@code record} for each record. */
    private static class Events implements RecordLog.Listener {
        final List<String> seen = new CopyOnWriteArrayList<>();
        volatile String stopped = "";
        volatile List<RecordLog.PartitionLag> lags = List.of();

        @Override
        public PartitionFeed assigned(String topic, int partition, Checkpoint start) {
            return new PartitionFeed() {
                @Override
                public void offer(List<SourceRecord> records, long nextOffset) {
                    records.forEach(record -> seen.add("record"));
                }

                @Override
                public boolean isFull() {
                    return false;
                }

                @Override
                public long capacityBytes() {
                    return Long.MAX_VALUE;
                }

                @Override
                public Checkpoint finished() {
                    return start;
                }

                @Override
                public CompletableFuture<Void> stop() {
                    return CompletableFuture.completedFuture(null);
                }
            };
        }

        @Override
        public void checked(String problem) {
            seen.add(problem);
        }

        @Override
        public void stopped(String reason) {
            stopped = reason;
        }

        @Override
        public void waiting(String reason) {}

        @Override
        public void measured(List<RecordLog.PartitionLag> partitions) {
            lags = partitions;
        }

        @Override
        public void lost(String topic, int partition, long offsets) {}
    }
}
