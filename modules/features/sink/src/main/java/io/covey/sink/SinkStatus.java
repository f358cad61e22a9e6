package io.covey.sink;

import io.covey.deadletter.DeadLetter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of one sink as one node sees it.
 *
 * @param sql the rule, or empty if the sink has only Topic Filters
 * @param full whether this node rejects publishes for the sink
 * @param workers the number of queues that this node delivers
 * @param problem why a worker of this node cannot deliver now, or empty
 * @param lastRuleFailure null if the rule has not failed on this node
 */
public record SinkStatus(
        String name,
        String type,
        List<String> topicFilters,
        String sql,
        boolean enabled,
        boolean paused,
        boolean full,
        int workers,
        String problem,
        Counters counters,
        Backlog backlog,
        @Nullable RuleFailure lastRuleFailure,
        Findings findings) {

    /**
     * What may need an operator's attention.
     *
     * @param connecting whether the first check of the target is still in flight
     * @param warnings the {@link SinkSettings#warnings}
     */
    public record Findings(
            boolean connecting, boolean deadLettersFull, List<String> warnings, List<BlockedRow> blocked) {}

    /**
     * The first row of a queue, which keeps failing on its own.
     *
     * @param id names the row for {@link Sinks#skip}
     * @param failure the row with its latest error, and the time of the queue's first
     */
    public record BlockedRow(String id, int attempts, DeadLetter failure) {}

    /**
     * What has happened on this node since it started, or since the sink was added. Sum them over the nodes.
     *
     * @param matched messages whose topic the rule selects from
     * @param failed messages on which the rule has failed, by the label of the reason; only reasons that occurred
     * @param rows rows that the rule has produced, including those of publishes that were then rejected
     * @param overLimit messages that had rows while the sink was full
     * @param delivered rows that the target has accepted
     * @param retried writes that failed temporarily
     * @param deadLettered rows that were moved to the dead-letter queue
     * @param filtered messages for which the rule had no output
     * @param rejected rows and failed messages whose publish a quota has rejected
     * @param dropped rows and failed messages that the sink has dropped above a limit
     */
    public record Counters(
            long matched,
            Map<String, Long> failed,
            long rows,
            long overLimit,
            long delivered,
            long retried,
            long deadLettered,
            long filtered,
            long rejected,
            long dropped) {}

    /**
     * The queues of the sink in the whole cluster, about a second old. Every node reports the same, so do not sum them.
     *
     * @param bytes the size of the queued rows and the dead letters
     * @param lagMillis the age of the oldest queued row, or 0
     */
    public record Backlog(long queued, long bytes, long lagMillis, long deadLetters) {
        static final Backlog EMPTY = new Backlog(0, 0, 0, 0);

        Backlog plus(Backlog other) {
            return new Backlog(
                    queued + other.queued,
                    bytes + other.bytes,
                    Math.max(lagMillis, other.lagMillis),
                    deadLetters + other.deadLetters);
        }
    }

    /**
     * A message on which the rule failed.
     *
     * @param payload the start of the payload, decoded as UTF-8
     */
    public record RuleFailure(long atMillis, String clientId, String topic, String payload, String error) {}
}
