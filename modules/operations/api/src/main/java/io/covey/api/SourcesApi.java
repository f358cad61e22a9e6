package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.PayloadData;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The routes for sources. */
public final class SourcesApi {

    private static final String NOT_FOUND = "The source does not exist";

    public static final Endpoint<Void, SourceList> LIST = Endpoint.get("/api/v1/sources")
            .id("getSources")
            .summary("List the sources and their status")
            .build(Void.class, SourceList.class);

    public static final Endpoint<SourcePath, SourceDetails> SHOW = Endpoint.get("/api/v1/sources/{name}")
            .id("getSourcesName")
            .summary("Get a source with each node's status and each partition's lag")
            .error(404, NOT_FOUND)
            .build(SourcePath.class, SourceDetails.class);

    public static final Endpoint<SourcePath, SettingsChanged> PAUSE = Endpoint.post("/api/v1/sources/{name}/pause")
            .id("postSourcesNamePause")
            .summary("Pause a source on every node")
            .description("The nodes then leave the consumer group, so that its offsets can be reset.")
            .error(404, NOT_FOUND)
            .build(SourcePath.class, SettingsChanged.class);

    public static final Endpoint<SourcePath, SettingsChanged> RESUME = Endpoint.post("/api/v1/sources/{name}/resume")
            .id("postSourcesNameResume")
            .summary("Resume a source on every node")
            .error(404, NOT_FOUND)
            .build(SourcePath.class, SettingsChanged.class);

    public static final Endpoint<ContinueRequest, SourceContinued> CONTINUE = Endpoint.post(
                    "/api/v1/sources/{name}/continue")
            .id("postSourcesNameContinue")
            .summary("Choose where a stopped source continues")
            .description("Only partitions whose position is ambiguous move.")
            .error(404, NOT_FOUND)
            .error(409, "The source is not stopped, or the choice does not apply")
            .build(ContinueRequest.class, SourceContinued.class);

    public static final Endpoint<TestRequest, TestResult> TEST = Endpoint.post("/api/v1/sources/{name}/test")
            .id("postSourcesNameTest")
            .summary(
                    "Test the connection, the topics and the group of a source from this node, without reading records")
            .error(404, NOT_FOUND)
            .build(TestRequest.class, TestResult.class);

    private SourcesApi() {}

    /** The response of {@link #LIST}. */
    public record SourceList(
            List<SourceSummary> sources,

            @Doc("the dead letters that removed sources have left")
            List<RemovedSource> removed,

            Missing missing) {}

    /** An element of {@link SourceList#removed}. */
    public record RemovedSource(String name, long deadLetters) {}

    /** An element of {@link SourceList#sources}. */
    @Doc("A source. Its counters are the sums over the nodes that responded, each since its start.")
    @JsonTypeName("Source")
    public record SourceSummary(
            String name,
            @OneOf("kafka") String type,
            @Doc("the Kafka topics") List<String> topics,

            @Doc("the rule, or empty if the source has only topics")
            String sql,

            @Doc("the consumer group") String group,

            @OneOf({"connecting", "running", "waiting", "retrying", "stopped", "paused", "partly_paused", "disabled"})
            String state,

            boolean enabled,

            @Doc("whether every node that responded has paused the source")
            boolean paused,

            @Doc("why a node cannot read or publish now, or empty") @PayloadData(PayloadData.HIDDEN)
            String problem,

            @Doc("offsets that are not committed yet; null until a node has measured them") @Nullable
            Long lag,

            @Doc("the age of the oldest record that is fetched and not yet published")
            double lagSeconds,

            long deadLetters,

            @Doc("whether the dead letters exceed dead-letter-bytes")
            boolean deadLettersFull,

            @JsonUnwrapped SourceCounts counts,

            @Doc("the nodes that lack this source, and so read none of its partitions")
            List<String> notConfiguredOn) {}

    /** The counters of a source, on one node or on all. */
    public record SourceCounts(
            @Doc("records read, including those read again after a failure")
            long received,

            @Doc("messages published") long published,

            @Doc("published messages that no subscription or sink took")
            long unmatched,

            @Doc("records without a message, by reason: filtered, expired, tombstone or loop")
            Map<String, Long> skipped,

            @Doc("attempts that failed temporarily") long retried,
            @Doc("records moved to the dead-letter queue") long deadLettered,

            @Doc("failed records dropped above dead-letter-bytes")
            long dropped,

            @Doc("offsets that Kafka deleted before they were read")
            long lost) {

        public SourceCounts plus(SourceCounts other) {
            Map<String, Long> reasons = new TreeMap<>(skipped);
            other.skipped.forEach((reason, count) -> reasons.merge(reason, count, Long::sum));
            return new SourceCounts(
                    received + other.received,
                    published + other.published,
                    unmatched + other.unmatched,
                    reasons,
                    retried + other.retried,
                    deadLettered + other.deadLettered,
                    dropped + other.dropped,
                    lost + other.lost);
        }
    }

    /** The request of {@link #CONTINUE}. */
    public record ContinueRequest(
            String name,

            @Doc("the group's offsets, the oldest records, or the current ends")
            @OneOf({"committed", "earliest", "latest"})
            String from) {}

    /** The response of {@link #CONTINUE}. */
    public record SourceContinued(@Doc("as TOPIC-PARTITION") List<String> partitions) {}

    /** The request of {@link #SHOW}. */
    public record SourcePath(String name) {}

    /** The response of {@link #SHOW}. */
    public record SourceDetails(
            @JsonUnwrapped SourceSummary summary,
            List<SourceNode> nodes,
            List<SourcePartition> partitions,
            Missing missing) {}

    /** An element of {@link SourceDetails#nodes}. */
    public record SourceNode(
            String node,
            boolean paused,
            @PayloadData(PayloadData.HIDDEN) String problem,

            @Doc("the partitions that the node reads, as TOPIC-PARTITION")
            List<String> assigned,

            @JsonUnwrapped SourceCounts counts) {}

    /** An element of {@link SourceDetails#partitions}. */
    public record SourcePartition(
            String topic,
            int partition,

            @Doc("the node that reads the partition") @Nullable
            String node,

            @Doc("the group's committed offset") @Nullable Long committed,

            @Doc("the offset after the last readable record")
            long end,

            long lag) {}
}
