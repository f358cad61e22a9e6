package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.DeadLettersApi.DeadLetterView;
import io.covey.api.MessagesApi.MessageInput;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.PayloadData;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes for sinks and the rule tester. */
public final class SinksApi {
    public static final Endpoint<Void, SinkList> LIST = Endpoint.get("/api/v1/sinks")
            .id("getSinks")
            .summary("List the sinks and their status")
            .build(Void.class, SinkList.class);

    public static final Endpoint<SinkPath, SinkDetails> SHOW = Endpoint.get("/api/v1/sinks/{name}")
            .id("getSinksName")
            .summary("Get a sink with each node's status and the last message on which its rule failed")
            .error(404, "The sink does not exist")
            .build(SinkPath.class, SinkDetails.class);

    public static final Endpoint<SinkPath, SettingsChanged> PAUSE = Endpoint.post("/api/v1/sinks/{name}/pause")
            .id("postSinksNamePause")
            .summary("Pause a sink on every node")
            .error(404, "The sink does not exist")
            .build(SinkPath.class, SettingsChanged.class);

    public static final Endpoint<SinkPath, SettingsChanged> RESUME = Endpoint.post("/api/v1/sinks/{name}/resume")
            .id("postSinksNameResume")
            .summary("Resume a sink on every node")
            .error(404, "The sink does not exist")
            .build(SinkPath.class, SettingsChanged.class);

    public static final Endpoint<TestRequest, TestResult> TEST = Endpoint.post("/api/v1/sinks/{name}/test")
            .id("postSinksNameTest")
            .summary("Test the connection and the statement of a sink from this node, without writing")
            .error(404, "The sink does not exist")
            .build(TestRequest.class, TestResult.class);

    public static final Endpoint<SkipRequest, Skipping> SKIP = Endpoint.post("/api/v1/sinks/{name}/skip")
            .id("postSinksNameSkip")
            .summary("Move a row that blocks its queue to the dead letters")
            .description("If a write of the row is in flight, the row is moved when that has failed.")
            .error(404, "The row blocks no queue")
            .build(SkipRequest.class, Skipping.class);

    public static final Endpoint<RuleTrial, RuleOutcome> TEST_RULE = Endpoint.post("/api/v1/rules/test")
            .id("postRulesTest")
            .summary("Test a SQL rule on a message, without publishing it")
            .build(RuleTrial.class, RuleOutcome.class);

    private SinksApi() {}

    /** The response of {@link #LIST}. */
    public record SinkList(
            List<SinkSummary> sinks,
            @Doc("the queues that removed sinks have left") List<SinkQueue> removed,
            Missing missing) {}

    /** An element of {@link SinkList#sinks}. */
    @Doc("A sink. Its counters are the sums over the nodes that responded, each since its start.")
    @JsonTypeName("Sink")
    public record SinkSummary(
            @JsonUnwrapped SinkQueue backlog,
            String type,
            @Doc("the Topic Filters") List<String> topics,

            @Doc("the rule, or empty if the sink has only topics")
            String sql,

            @OneOf({"connecting", "running", "retrying", "paused", "partly_paused", "full", "disabled"})
            String state,

            boolean enabled,

            @Doc("whether every node that responded has paused the sink")
            boolean paused,

            @Doc("whether the sink accepts no new rows") boolean full,

            @Doc("why a worker cannot deliver now, or empty") @PayloadData(PayloadData.HIDDEN)
            String problem,

            @JsonUnwrapped SinkCounts counts,
            Map<String, Long> failedByReason,

            @Doc("the nodes that lack this sink, so that it misses the messages published there")
            List<String> notConfiguredOn,

            @Doc("whether the dead letters exceed dead-letter-bytes")
            boolean deadLettersFull,

            @Doc("placeholders that never have a value, and Topic Filters that never match")
            List<String> warnings) {}

    /** An element of {@link SinkDetails#blocked}. */
    public record BlockedRow(
            @Doc("identifies the row in a request to skip it")
            String row,

            int attempts,
            @JsonUnwrapped DeadLetterView failure) {}

    /** The request of {@link #SKIP}. */
    public record SkipRequest(
            String name, @Doc("the id of a blocked row") String row) {}

    /** The response of {@link #SKIP}. */
    public record Skipping(
            @Doc("the node whose worker moves the row") String node) {}

    /** The backlog of a sink. */
    public record SinkQueue(
            String name,
            @Doc("rows that are not delivered yet") long queued,

            @Doc("the size of the queued rows and the dead letters")
            long bytes,

            @Doc("the age of the oldest queued row") double lagSeconds,
            long deadLetters) {}

    /** The counters of a sink, on one node or on all. */
    public record SinkCounts(
            @Doc("the queues that have a worker") long workers,
            @Doc("messages whose topic the sink selects") long matched,
            @Doc("messages on which the rule failed") long failed,
            @Doc("rows that the rule produced") long rows,

            @Doc("messages that had rows while the sink was full")
            long overLimit,

            @Doc("rows that the target accepted") long delivered,
            @Doc("writes that failed temporarily") long retried,
            @Doc("rows moved to the dead-letter queue") long deadLettered,

            @Doc("messages for which the rule had no output")
            long filtered,

            @Doc("rows and failed messages whose publish was rejected")
            long rejected,

            @Doc("rows and failed messages dropped above a limit")
            long dropped) {
        public SinkCounts plus(SinkCounts other) {
            return new SinkCounts(
                    workers + other.workers,
                    matched + other.matched,
                    failed + other.failed,
                    rows + other.rows,
                    overLimit + other.overLimit,
                    delivered + other.delivered,
                    retried + other.retried,
                    deadLettered + other.deadLettered,
                    filtered + other.filtered,
                    rejected + other.rejected,
                    dropped + other.dropped);
        }
    }

    /** The request of {@link #SHOW}. */
    public record SinkPath(String name) {}

    /** The response of {@link #SHOW}. */
    public record SinkDetails(
            @JsonUnwrapped SinkSummary summary,
            List<SinkNode> nodes,
            @Nullable RuleError lastRuleFailure,

            @Doc("the rows that keep failing at the head of their queues")
            List<BlockedRow> blocked,

            Missing missing) {}

    /** An element of {@link SinkDetails#nodes}. */
    public record SinkNode(
            String node,
            boolean paused,
            @PayloadData(PayloadData.HIDDEN) String problem,
            @JsonUnwrapped SinkCounts counts) {}

    /** The value of {@link SinkDetails#lastRuleFailure}. */
    public record RuleError(
            @Doc("the time of the message (RFC 3339)") Instant at,
            String clientId,
            String topic,

            @Doc("the first 1,024 bytes, decoded as UTF-8") @PayloadData
            String payload,

            @PayloadData(PayloadData.HIDDEN) String error) {}

    /** The request of {@link #TEST_RULE}. */
    @Body
    public record RuleTrial(
            @Doc("the SELECT or FOREACH statement") String sql,
            @JsonUnwrapped MessageInput message,

            @Doc("the publisher's client id") @Default("test")
            String clientId,

            @Doc("the publisher's user name") @Default("") String user,

            @Doc("the publisher's attributes, for the column client_attrs") @Default("{}")
            Map<String, String> attributes) {}

    /** The response of {@link #TEST_RULE}. */
    public record RuleOutcome(
            @Doc("no_output: a condition is false; failed: the rule failed on this message; invalid: the "
                    + "rule cannot be loaded")
            @OneOf({"output", "no_output", "topic_mismatch", "failed", "invalid"})
            String result,

            @Doc("the JSON text of each output row") List<String> rows,

            @Doc("the error, if the result is failed or invalid") @OmitIfNull @Nullable
            String message,

            @Doc("the metric label of a failure") @OmitIfNull @Nullable
            String reason,

            @OmitIfNull @Nullable Integer line,
            @OmitIfNull @Nullable Integer column) {}
}
