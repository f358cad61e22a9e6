package io.covey.source.kafka;

import io.covey.source.log.Checkpoint;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster stores about a topic of a source, to distinguish a new partition from one whose offset is lost.
 *
 * @param kafkaId the id of the Kafka cluster
 * @param partitions 0 if the topic has not existed yet
 * @param starts where partitions start that have no usable offset. An entry is removed with its first commit
 */
record TopicHistory(String kafkaId, String topicId, int partitions, Map<Integer, Long> starts) {
    static final long BEGINNING = -1;
    static final long END = -2;
    private static final int FIXED_FIELDS = 3;

    /** Returns null for the empty string. */
    static @Nullable TopicHistory parse(String stored) {
        if (stored.isEmpty()) {
            return null;
        }
        String[] fields = stored.split("\n", -1);
        Map<Integer, Long> starts = new TreeMap<>();
        for (int i = FIXED_FIELDS; i < fields.length; i += 2) {
            starts.put(Integer.valueOf(fields[i]), Long.valueOf(fields[i + 1]));
        }
        return new TopicHistory(fields[0], fields[1], Integer.parseInt(fields[2]), starts);
    }

    String format() {
        StringBuilder out = new StringBuilder(kafkaId + "\n" + topicId + "\n" + partitions);
        starts.forEach((partition, offset) ->
                out.append('\n').append(partition).append('\n').append(offset));
        return out.toString();
    }

    boolean isSameTopic(TopicHistory other) {
        return kafkaId.equals(other.kafkaId) && topicId.equals(other.topicId);
    }

    /** Returns whether an observation adds nothing to this history. */
    boolean covers(TopicHistory seen) {
        return seen.partitions == 0 || (isSameTopic(seen) && partitions >= seen.partitions);
    }

    TopicHistory withStarts(Consumer<Map<Integer, Long>> change) {
        Map<Integer, Long> changed = new TreeMap<>(starts);
        change.accept(changed);
        return new TopicHistory(kafkaId, topicId, partitions, changed);
    }

    /**
     * Returns the history after this observation. Only a partition that the source is known not to have read gets a start.
     *
     * @param committed the metadata of the group's offsets, by partition
     * @param ends the known ends of the partitions for {@code start: latest}, otherwise null
     */
    TopicHistory after(
            @Nullable TopicHistory before, Map<Integer, String> committed, @Nullable Map<Integer, Long> ends) {
        if (before != null && before.covers(this)) {
            return before;
        }
        if (before == null || (before.partitions == 0 && !before.kafkaId.equals(kafkaId))) {
            boolean hasRun = committed.values().stream().anyMatch(each -> Checkpoint.parse(each) != null);
            return ends != null && hasRun
                    ? this
                    : starting(
                            each -> !committed.containsKey(each),
                            each -> ends == null ? BEGINNING : ends.getOrDefault(each, END));
        }
        if (!before.kafkaId.equals(kafkaId)) {
            return this; // it may be a mirror
        }
        if (before.topicId.equals(topicId)) {
            return starting(each -> each >= before.partitions && !committed.containsKey(each), each -> BEGINNING)
                    .withStarts(all -> all.putAll(before.starts));
        }
        // The topic was recreated. A commit for the deleted one may have arrived late.
        return starting(
                each -> {
                    Checkpoint stored = Checkpoint.parse(committed.getOrDefault(each, ""));
                    return stored == null
                            ? !committed.containsKey(each)
                            : stored.topicId().equals(before.topicId);
                },
                each -> BEGINNING);
    }

    private TopicHistory starting(IntPredicate unread, IntToLongFunction offset) {
        return withStarts(all ->
                IntStream.range(0, partitions).filter(unread).forEach(each -> all.put(each, offset.applyAsLong(each))));
    }
}
