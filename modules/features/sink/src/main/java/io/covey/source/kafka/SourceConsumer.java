package io.covey.source.kafka;

import io.covey.source.log.Checkpoint;
import io.covey.source.log.PartitionFeed;
import io.covey.source.log.RecordLog;
import io.covey.source.log.SourceRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One consumer in the group of a source. It claims each assigned partition by committing its checkpoint, feeds the
 * records to the partition's worker, and commits what has finished. Kafka rejects the commits of a member that has lost
 * its partitions, so all that read a partition use the same generation. Confined to the source's thread.
 */
final class SourceConsumer implements ConsumerRebalanceListener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.source.SourceConsumer");
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration POLL_WHILE_FULL = Duration.ofMillis(5);

    /** While records flow and no partition is full, this many of the small polls share one check of all partitions. */
    private static final int POLLS_PER_CHECK = 128;

    private static final long COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The limit for each step of a handover: the writes in flight, the commit, and leaving the group. */
    private static final Duration HANDOVER = Duration.ofSeconds(1);

    /** Records that flow without a gap are published if their topic had its id this recently. */
    private static final int TOPIC_AGE_MILLIS = 250;

    /** After such a gap, the id is checked first. No topic is recreated and refilled faster. */
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Unchanged offsets are committed this often, so that they do not expire and show that this cluster is live. */
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long CLAIM_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final KafkaLog log;
    private final KafkaMetadata metadata;
    private final GroupOwnership ownership;
    private final TopicWatch topics;
    private final StartOffsets offsets;
    private final RecordLog.Listener listener;
    private final Consumer<byte[], byte[]> consumer;
    private final Set<TopicPartition> unclaimed = new HashSet<>();
    private final Map<TopicPartition, PartitionFeed> feeds = new HashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();

    private long committedNanos = System.nanoTime();
    private long heartbeatNanos = System.nanoTime();
    private long claimDueNanos = System.nanoTime();
    private long offeredNanos = System.nanoTime();
    private String signature;
    /** The query for the next claim. The claimed partitions are read meanwhile. */
    private @Nullable CompletableFuture<Map<TopicPartition, KafkaMetadata.Range>> ranges;

    private boolean committing;
    private boolean joined;
    private @Nullable KafkaException commitFailure;

    SourceConsumer(
            KafkaLog log,
            KafkaMetadata metadata,
            TopicWatch topics,
            StartOffsets offsets,
            GroupOwnership ownership,
            RecordLog.Listener listener) {
        this.log = log;
        this.metadata = metadata;
        this.ownership = ownership;
        this.signature = ownership.signature();
        this.topics = topics;
        this.offsets = offsets;
        this.listener = listener;
        this.consumer = log.consumer(topics.partitionCount());
    }

    /** Ends the current request with a {@link WakeupException}. Thread-safe. */
    void wakeUp() {
        consumer.wakeup();
    }

    /** Reads until the future completes, or until a new member has to start. */
    void readUntil(CompletableFuture<Void> closing) {
        consumer.subscribe(topics.existing().keySet(), this);
        try {
            boolean flowing = false;
            for (long polls = 0; !closing.isDone(); polls++) {
                boolean unchecked = flowing && polls % POLLS_PER_CHECK != 0;
                ConsumerRecords<byte[], byte[]> records =
                        consumer.poll(unchecked || pauseFullPartitions() ? POLL_WHILE_FULL : POLL);

                if (!topics.areUnchanged(topicAgeMillisMax(records)) || !heartbeat()) {
                    return;
                }
                flowing = offer(records);
                offeredNanos = records.nextOffsets().isEmpty() ? offeredNanos : System.nanoTime();
                claim();
                commitPeriodically();
            }
        } catch (OffsetOutOfRangeException outside) {
            if (topics.areUnchanged(0)) {
                restartGenerations(outside);
            }
        }
    }

    private int topicAgeMillisMax(ConsumerRecords<byte[], byte[]> records) {
        if (records.nextOffsets().isEmpty()) {
            return unclaimed.isEmpty() ? TopicWatch.IDLE_MILLIS : TOPIC_AGE_MILLIS;
        }
        return System.nanoTime() - offeredNanos > GAP_NANOS ? 0 : TOPIC_AGE_MILLIS;
    }

    /** Applies back-pressure, and returns whether a partition waits for its worker. */
    private boolean pauseFullPartitions() {
        Map<Boolean, List<TopicPartition>> byFullness = feeds.entrySet().stream()
                .collect(Collectors.partitioningBy(
                        feed -> feed.getValue().isFull(), Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
        List<TopicPartition> full = byFullness.getOrDefault(true, List.of());
        consumer.pause(full);
        consumer.resume(byFullness.getOrDefault(false, List.of()));
        return !full.isEmpty();
    }

    /** Passes records to their workers. Returns whether there were any, and those workers take more. */
    private boolean offer(ConsumerRecords<byte[], byte[]> records) {
        boolean takesMore = !records.isEmpty();
        for (Map.Entry<TopicPartition, OffsetAndMetadata> next :
                records.nextOffsets().entrySet()) {
            PartitionFeed feed = Objects.requireNonNull(feeds.get(next.getKey()));
            offer(feed, records.records(next.getKey()), next.getValue().offset());
            takesMore &= !feed.isFull();
        }
        return takesMore;
    }

    /** Leaves the records in Kafka for which the worker has no capacity. */
    private void offer(PartitionFeed feed, List<ConsumerRecord<byte[], byte[]>> records, long nextOffset) {
        List<SourceRecord> kept = new ArrayList<>(records.size());
        long capacity = feed.capacityBytes();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (capacity < 0 && !kept.isEmpty()) {
                consumer.seek(
                        new TopicPartition(record.topic(), record.partition()),
                        new OffsetAndMetadata(record.offset(), record.leaderEpoch(), ""));
                feed.offer(kept, record.offset());
                return;
            }
            SourceRecord converted = convert(record);
            capacity -= converted.sizeBytes();
            kept.add(converted);
        }
        feed.offer(kept, nextOffset);
    }

    private static SourceRecord convert(ConsumerRecord<byte[], byte[]> record) {
        List<SourceRecord.Header> headers = List.of();
        for (Header header : record.headers()) {
            headers = headers.isEmpty() ? new ArrayList<>(4) : headers;
            headers.add(new SourceRecord.Header(header.key(), header.value() == null ? new byte[0] : header.value()));
        }
        return new SourceRecord(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.key(),
                record.value(),
                headers);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        consumer.pause(partitions);
        partitions.forEach(partition -> consumer.seek(partition, 0)); // a poll needs a position, even while paused
        unclaimed.addAll(partitions);
        ranges = null; // their previous reader may have committed beyond these ends
        claimDueNanos = System.nanoTime();
        joined = true;
    }

    /** Returns false if the source must leave the group to another cluster. */
    private boolean heartbeat() {
        if (System.nanoTime() - heartbeatNanos < HEARTBEAT_NANOS) {
            return true;
        }
        heartbeatNanos = System.nanoTime();
        signature = ownership.signature();
        committed.clear();
        offsets.register(topics.described(), false);
        return ownership.mayStay();
    }

    private void claim() {
        if (ranges != null && ranges.isDone()) {
            Map<TopicPartition, KafkaMetadata.Range> reachable = metadata.await(ranges);
            ranges = null;
            claimDueNanos = System.nanoTime() + CLAIM_RETRY_NANOS;
            reachable.keySet().retainAll(unclaimed);
            if (ownership.mayStay()) {
                claim(offsets.plan(reachable, consumer.committed(reachable.keySet()), topics.described()));
            }
        } else if (ranges == null && !unclaimed.isEmpty() && System.nanoTime() - claimDueNanos >= 0) {
            ranges = metadata.ranges(topics.described());
        }
        if (joined && ranges == null) {
            joined = false;
            topics.reportHealthy();
            if (unclaimed.isEmpty()) {
                listener.stopped("");
            }
        }
    }

    private void claim(StartOffsets.Plan plan) {
        listener.stopped(plan.stopped());
        Map<TopicPartition, StartOffsets.Start> starts = new HashMap<>(plan.starts());
        starts.replaceAll(
                (partition, start) -> new StartOffsets.Start(listener.claim(start.checkpoint()), start.lost()));
        Map<TopicPartition, OffsetAndMetadata> claims = new HashMap<>();
        starts.forEach((partition, start) -> claims.put(partition, toCommit(start.checkpoint())));
        try {
            consumer.commitSync(claims);
        } catch (RebalanceInProgressException notYet) {
            LOG.debug("a rebalance delays the start of partitions; source={}", log.name, notYet);
            return;
        }
        offsets.claimed(claims.keySet(), topics.described());
        committed.putAll(claims);
        starts.forEach(this::start);
        unclaimed.removeAll(claims.keySet());
    }

    private void start(TopicPartition partition, StartOffsets.Start start) {
        if (start.lost() > 0) {
            listener.lost(partition.topic(), partition.partition(), start.lost());
        }
        consumer.seek(partition, start.checkpoint().offset());
        feeds.put(partition, listener.assigned(partition.topic(), partition.partition(), start.checkpoint()));
    }

    private OffsetAndMetadata toCommit(Checkpoint checkpoint) {
        return new OffsetAndMetadata(checkpoint.offset(), checkpoint.metadata(signature));
    }

    private Map<TopicPartition, OffsetAndMetadata> uncommitted(Map<TopicPartition, PartitionFeed> some) {
        Map<TopicPartition, OffsetAndMetadata> finished = new HashMap<>();
        some.forEach((partition, feed) -> finished.put(partition, toCommit(feed.finished())));
        finished.entrySet().removeIf(entry -> entry.getValue().equals(committed.get(entry.getKey())));
        return finished;
    }

    private void commitPeriodically() {
        if (commitFailure != null) {
            throw commitFailure;
        }
        if (committing || System.nanoTime() - committedNanos < COMMIT_NANOS) {
            return;
        }
        committedNanos = System.nanoTime();
        Map<TopicPartition, OffsetAndMetadata> finished = uncommitted(feeds);
        if (!finished.isEmpty()) {
            committing = true;
            consumer.commitAsync(finished, (sent, failure) -> {
                committing = false;
                if (failure == null) {
                    committed.putAll(finished);
                } else if (!passes(failure)) {
                    commitFailure = new KafkaException("cannot commit offsets", failure);
                }
            });
        }
    }

    /** Returns whether a later poll or commit resolves the failure of a commit. */
    private static boolean passes(Exception failure) {
        return failure instanceof RetriableException
                || failure instanceof RebalanceInProgressException
                || failure instanceof CommitFailedException;
    }

    /**
     * Handles positions that no longer exist, because records were deleted or the log was truncated. Truncated offsets
     * will be used again, so the commit has no checkpoint, like a rewind.
     */
    private void restartGenerations(OffsetOutOfRangeException outside) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(outside.partitions());
        Map<TopicPartition, OffsetAndMetadata> resets = new HashMap<>();
        stop(outside.partitions()).forEach((partition, feed) -> {
            long offset = Math.min(feed.finished().offset(), ends.getOrDefault(partition, 0L));
            if (outside instanceof LogTruncationException truncated) {
                OffsetAndMetadata divergent = truncated.divergentOffsets().get(partition);
                offset = divergent == null ? offset : Math.min(offset, divergent.offset());
            }
            resets.put(partition, new OffsetAndMetadata(offset));
        });
        consumer.commitSync(resets);
    }

    /** Stops the workers of partitions, waits briefly for their writes, and returns them. */
    private Map<TopicPartition, PartitionFeed> stop(Collection<TopicPartition> partitions) {
        Map<TopicPartition, PartitionFeed> stopped = new HashMap<>(feeds);
        stopped.keySet().retainAll(partitions);
        feeds.keySet().removeAll(stopped.keySet());
        joined |= unclaimed.removeAll(partitions); // the status may be about these

        CompletableFuture.allOf(
                        stopped.values().stream().map(PartitionFeed::stop).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, HANDOVER.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return stopped;
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        Map<TopicPartition, OffsetAndMetadata> finished = uncommitted(stop(partitions));
        committed.keySet().removeAll(partitions);
        try {
            commitFinally(finished);
        } catch (WakeupException closing) {
            commitFinally(finished);
        }
    }

    /** If this fails, the next reader starts at an earlier offset, and the receivers drop the duplicates. */
    private void commitFinally(Map<TopicPartition, OffsetAndMetadata> finished) {
        try {
            if (!finished.isEmpty()) {
                consumer.commitSync(finished, HANDOVER);
            }
        } catch (WakeupException closing) {
            throw closing;
        } catch (KafkaException failed) {
            LOG.info(
                    "cannot commit the last offsets of a source, so they are read again; source={} reason={}",
                    log.name,
                    log.connection.reason(failed));
        }
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        stop(partitions);
        committed.keySet().removeAll(partitions);
    }

    @Override
    public void close() {
        try {
            onPartitionsRevoked(Set.copyOf(feeds.keySet()));
        } finally {
            consumer.close(CloseOptions.timeout(HANDOVER));
        }
    }
}
