package io.covey.source;

import io.covey.source.log.RecordLog;
import java.util.List;
import java.util.Map;

/**
 * The state of one source as one node sees it.
 *
 * @param sql the rule, or empty if the source has only topics
 */
public record SourceStatus(
        String name,
        List<String> topics,
        String sql,
        String group,
        boolean enabled,
        boolean paused,
        Reading reading,
        Counters counters,
        DeadLetters deadLetters) {

    /** The lower-case names are those of the REST API. */
    public enum State {
        /** The operator must decide where or whether to read. */
        STOPPED,
        RETRYING,
        /** Records wait, for example behind an open transaction. */
        WAITING,
        CONNECTING,
        RUNNING
    }

    /**
     * What this node reads now.
     *
     * @param problem why this node cannot read or publish, or empty
     * @param assigned this node's partitions, as {@code TOPIC-PARTITION}
     * @param lagMillis the age of the oldest record that this node has fetched and not finished, or 0
     * @param partitions the latest offsets of all partitions; every node reports the same
     */
    public record Reading(
            State state,
            String problem,
            List<String> assigned,
            long bufferedBytes,
            long lagMillis,
            List<RecordLog.PartitionLag> partitions) {

        static final Reading NONE = new Reading(State.RUNNING, "", List.of(), 0, 0, List.of());

        /** Returns the offsets that the group has not committed yet, in all partitions. */
        public long lag() {
            return partitions.stream().mapToLong(RecordLog.PartitionLag::lag).sum();
        }
    }

    /**
     * What has happened on this node since it started, or since the source was added. A record that is read again after
     * a failure counts again.
     *
     * @param unmatched published messages that no subscription or sink has taken
     * @param dropped dead letters that were dropped above their limit
     * @param lost offsets that Kafka deleted before they were read
     */
    public record Counters(
            long received,
            long published,
            long unmatched,
            Map<SkipReason, Long> skipped,
            long retried,
            long deadLettered,
            long dropped,
            long lost) {}

    /** The dead-letter queue, about a second old. Every node reports the same. */
    public record DeadLetters(long count, long bytes, boolean full) {

        static final DeadLetters NONE = new DeadLetters(0, 0, false);
    }
}
