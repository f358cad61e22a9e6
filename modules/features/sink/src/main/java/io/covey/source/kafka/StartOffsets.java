package io.covey.source.kafka;

import io.covey.source.kafka.KafkaMetadata.Range;
import io.covey.source.log.Checkpoint;
import io.covey.source.log.RecordLog.ContinueFrom;
import io.covey.source.log.SourceStore;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where newly assigned partitions start, and in which generation. Where that would be a guess, the operator
 * decides (ADR 0041). Confined to one thread; all methods block.
 */
final class StartOffsets {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.source.StartOffsets");

    private final KafkaLog log;
    private final KafkaMetadata metadata;
    private final SourceStore store;
    private final String kafkaId;
    private final LongSupplier random = new SecureRandom()::nextLong;

    /** @param lost the offsets before the checkpoint that Kafka has deleted unread */
    record Start(Checkpoint checkpoint, long lost) {}

    /** @param stopped why some partitions have no start, with the remedy, or the empty string */
    record Plan(Map<TopicPartition, Start> starts, String stopped) {}

    private enum Ambiguity {
        MISSING("Kafka has no offset, because it has expired, was deleted, or is in another Kafka cluster"),
        BEYOND_END("the committed offset is beyond the end"),
        OTHER_TOPIC("the offset was committed for a topic with another id, which this one may mirror");

        private final String description;

        Ambiguity(String description) {
            this.description = description;
        }
    }

    StartOffsets(KafkaLog log, KafkaMetadata metadata, SourceStore store) {
        this.log = log;
        this.metadata = metadata;
        this.store = store;
        this.kafkaId = metadata.kafkaId();
    }

    private String keyOf(String topic) {
        return log.storeKey() + "/" + topic;
    }

    private TopicHistory observed(@Nullable TopicDescription topic) {
        return topic == null
                ? new TopicHistory(kafkaId, "", 0, Map.of())
                : new TopicHistory(
                        kafkaId,
                        String.valueOf(topic.topicId()),
                        topic.partitions().size(),
                        Map.of());
    }

    /** Records new topics and partitions. A paused source does not fix the start of a topic that it has never read. */
    void register(Map<String, TopicDescription> topics, boolean paused) {
        for (String topic : log.topics) {
            TopicHistory seen = observed(topics.get(topic));
            TopicHistory known = TopicHistory.parse(store.cached(keyOf(topic)));
            if (known != null && (paused || known.covers(seen))) {
                continue;
            }
            Map<Integer, Long> ends =
                    log.startsAtLatest ? ofTopic(topic, metadata.await(metadata.ranges(topics)), Range::end) : null;
            Map<Integer, String> committed = ofTopic(topic, metadata.committed(), OffsetAndMetadata::metadata);
            if (!paused || !committed.isEmpty()) {
                metadata.await(store.update(
                        keyOf(topic),
                        before -> seen.after(TopicHistory.parse(before), committed, ends)
                                .format()));
            }
        }
    }

    private static <T, R> Map<Integer, R> ofTopic(String topic, Map<TopicPartition, T> all, Function<T, R> field) {
        return all.entrySet().stream()
                .filter(each -> each.getKey().topic().equals(topic))
                .collect(Collectors.toMap(each -> each.getKey().partition(), each -> field.apply(each.getValue())));
    }

    /** Returns the stored starts that apply to these topics. */
    private Map<TopicPartition, Long> decided(Map<String, TopicDescription> topics) {
        Map<TopicPartition, Long> starts = new HashMap<>();
        topics.forEach((name, topic) -> {
            TopicHistory history = TopicHistory.parse(store.cached(keyOf(name)));
            if (history != null && history.isSameTopic(observed(topic))) {
                history.starts()
                        .forEach((partition, offset) -> starts.put(new TopicPartition(name, partition), offset));
            }
        });
        return starts;
    }

    private Map<TopicPartition, Ambiguity> ambiguities(
            Map<TopicPartition, Range> ranges,
            Map<TopicPartition, OffsetAndMetadata> committed,
            Map<String, TopicDescription> topics) {
        Map<TopicPartition, Ambiguity> found = new HashMap<>();
        ranges.forEach((partition, range) -> {
            OffsetAndMetadata commit = committed.get(partition);
            Checkpoint stored = commit == null ? null : Checkpoint.parse(commit.metadata());
            if (commit == null) {
                found.put(partition, Ambiguity.MISSING);
            } else if (commit.offset() > range.end()) {
                found.put(partition, Ambiguity.BEYOND_END);
            } else if (stored != null
                    && !stored.topicId()
                            .equals(observed(topics.get(partition.topic())).topicId())) {
                found.put(partition, Ambiguity.OTHER_TOPIC);
            }
        });
        return found;
    }

    /** Plans the start of the partitions that have a range. Call {@link #claimed} after committing them. */
    Plan plan(
            Map<TopicPartition, Range> ranges,
            Map<TopicPartition, OffsetAndMetadata> committed,
            Map<String, TopicDescription> topics) {
        Map<TopicPartition, Ambiguity> ambiguous = ambiguities(ranges, committed, topics);
        if (!ambiguous.isEmpty()) {
            metadata.await(store.refresh());
            register(topics, false);
        }
        Map<TopicPartition, Long> decided = decided(topics);
        Map<TopicPartition, Start> starts = new HashMap<>();
        ranges.forEach((partition, range) -> {
            String topicId = observed(topics.get(partition.topic())).topicId();
            Long offset = decided.get(partition);
            if (!ambiguous.containsKey(partition)) {
                starts.put(
                        partition,
                        within(range, resume(partition, Objects.requireNonNull(committed.get(partition)), topicId)));
            } else if (offset != null && offset <= range.end()) {
                long start = offset >= 0 ? offset : offset == TopicHistory.END ? range.end() : range.beginning();
                starts.put(partition, within(range, new Checkpoint(start, topicId, random.getAsLong())));
            }
        });
        ambiguous.keySet().removeAll(starts.keySet());
        return new Plan(starts, ambiguous.isEmpty() ? "" : describe(ambiguous));
    }

    private static Start within(Range range, Checkpoint checkpoint) {
        long lost = Math.max(0, range.beginning() - checkpoint.offset());
        return new Start(checkpoint.at(checkpoint.offset() + lost), lost);
    }

    private String describe(Map<TopicPartition, Ambiguity> ambiguous) {
        Ambiguity first = Collections.max(ambiguous.values());
        return "the position in partition "
                + KafkaMetadata.nameOf(ambiguous.keySet().stream()
                        .filter(each -> ambiguous.get(each) == first)
                        .toList())
                + " is ambiguous: " + first.description + "; run covey sources " + log.name + " --continue-from "
                + (first == Ambiguity.OTHER_TOPIC ? "committed, " : "") + "earliest (may resend) or latest (may skip)";
    }

    private Checkpoint resume(TopicPartition partition, OffsetAndMetadata stored, String topicId) {
        Checkpoint checkpoint = Checkpoint.resume(stored.offset(), stored.metadata(), topicId, random);
        if (!checkpoint.equals(Checkpoint.parse(stored.metadata()))) {
            LOG.info(
                    "the offset of a source was reset, publishing all records from there; source={} partition={} offset={}",
                    log.name,
                    partition,
                    checkpoint.offset());
        }
        return checkpoint;
    }

    /** Removes the stored starts of partitions that now have a commit, so that none applies twice. */
    void claimed(Set<TopicPartition> partitions, Map<String, TopicDescription> topics) {
        Map<TopicPartition, Long> used = decided(topics);
        used.keySet().retainAll(partitions);
        changeStarts(used, (starts, changed) -> starts.keySet().removeAll(changed.keySet()));
    }

    private void changeStarts(
            Map<TopicPartition, Long> changes, BiConsumer<Map<Integer, Long>, Map<Integer, Long>> apply) {
        for (String topic : log.topics) {
            Map<Integer, Long> changed = ofTopic(topic, changes, Function.identity());
            if (!changed.isEmpty()) {
                metadata.await(store.update(
                        keyOf(topic),
                        before -> Objects.requireNonNull(TopicHistory.parse(before))
                                .withStarts(starts -> apply.accept(starts, changed))
                                .format()));
            }
        }
    }

    /** Stores the operator's choice for the ambiguous partitions to which it applies, and returns them. */
    Set<TopicPartition> choose(ContinueFrom choice, Map<String, TopicDescription> topics) {
        register(topics, false);
        // In this order, a partition that another node starts or reads meanwhile cannot look ambiguous.
        Map<TopicPartition, Long> decided = decided(topics);
        Map<TopicPartition, OffsetAndMetadata> committed = metadata.committed();
        Map<TopicPartition, Range> ranges = metadata.await(metadata.ranges(topics));
        Map<TopicPartition, Ambiguity> ambiguous = ambiguities(ranges, committed, topics);
        ambiguous
                .keySet()
                .removeIf(each -> decided.getOrDefault(each, Long.MAX_VALUE)
                        <= Objects.requireNonNull(ranges.get(each)).end());
        Map<TopicPartition, Long> chosen = new HashMap<>();
        ambiguous.forEach((partition, why) -> {
            Range range = Objects.requireNonNull(ranges.get(partition));
            if (choice != ContinueFrom.COMMITTED) {
                chosen.put(partition, choice == ContinueFrom.LATEST ? range.end() : range.beginning());
            } else if (why == Ambiguity.OTHER_TOPIC) {
                chosen.put(
                        partition,
                        Objects.requireNonNull(committed.get(partition)).offset());
            }
        });
        if (chosen.isEmpty()) {
            throw new IllegalArgumentException(
                    ambiguous.isEmpty()
                            ? "no partition waits for a decision; to move offsets, pause the source and reset them in Kafka"
                            : describe(ambiguous));
        }
        changeStarts(chosen, Map::putAll);
        return chosen.keySet();
    }
}
