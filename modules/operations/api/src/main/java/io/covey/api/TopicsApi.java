package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.MessagesApi.DecodedPayload;
import io.covey.api.MessagesApi.MessageProperties;
import io.covey.api.MessagesApi.SparkplugView;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.PayloadData;
import io.covey.api.binding.Range;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes for live topics and their traffic. */
public final class TopicsApi {
    public static final Endpoint<LevelQuery, TopicLevel> LEVEL = Endpoint.get("/api/v1/topics")
            .id("getTopics")
            .summary("List one level of the topics that are being published")
            .description("Starts the topic statistics on all nodes. They are discarded a minute after the last "
                    + "request.")
            .build(LevelQuery.class, TopicLevel.class);

    public static final Endpoint<TopicSearch, TopicMatches> SEARCH = Endpoint.get("/api/v1/topics/search")
            .id("searchTopics")
            .summary("Search the topics that are being published")
            .description("Starts the topic statistics on all nodes. They are discarded a minute after the last "
                    + "request.")
            .build(TopicSearch.class, TopicMatches.class);

    public static final Endpoint<TopicQuery, TopicValues> VALUES = Endpoint.get("/api/v1/topics/values")
            .id("getTopicValues")
            .summary("Show the recent messages of a topic")
            .description("Starts the topic statistics on all nodes. They are discarded a minute after the last "
                    + "request.")
            .build(TopicQuery.class, TopicValues.class);

    public static final Endpoint<TrafficQuery, TrafficRanking> TRAFFIC = Endpoint.get("/api/v1/traffic")
            .id("getTraffic")
            .summary("Rank the topics and publishers of the last hour")
            .description("The values are estimates from a sample. A node that restarts loses its part.")
            .build(TrafficQuery.class, TrafficRanking.class);

    private TopicsApi() {}

    /** The request of {@link #LEVEL}. */
    public record LevelQuery(
            @Doc("the preceding topic levels, each followed by /; empty for the first level") @Default("")
            String prefix,

            @Doc("the first name to list: `next` from the previous page") @Default("")
            String from,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit) {}

    /** The response of {@link #LEVEL}. */
    public record TopicLevel(
            List<TopicBranch> topics,

            @Doc("the name to pass as `from` for the next page; null on the last page") @Nullable
            String next,

            @Doc("the time from which all nodes have counted")
            Instant since,

            @Doc("the messages that were not counted because the statistics are full")
            long skipped,

            Missing missing) {}

    /** An element of {@link TopicLevel#topics}. */
    public record TopicBranch(
            String name,

            @Doc("the topics in deeper levels; a topic counts once for each event loop on which it is " + "published")
            long below,

            @Doc("including deeper levels") long messages,

            @Doc("over the last 10 seconds, including deeper levels")
            double messagesPerSecond,

            @Doc("the first 80 bytes of the last message of this topic; absent if there is none") @OmitIfNull @Nullable
            LiveValue last) {}

    /** The request of {@link #SEARCH}. */
    public record TopicSearch(
            @Doc("a substring of the topic; case is ignored") @Default("")
            String contains,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit) {}

    /** The response of {@link #SEARCH}. */
    public record TopicMatches(
            @Doc("each with its whole Topic Name, and without deeper levels; $SYS comes last")
            List<TopicBranch> topics,

            @Doc("whether more topics match") boolean more,

            @Doc("the time from which all nodes have counted")
            Instant since,

            @Doc("the messages that were not counted because the statistics are full")
            long skipped,

            Missing missing) {}

    /** The request of {@link #VALUES}. */
    public record TopicQuery(
            @Doc("a Topic Name") String topic,

            @Doc("the maximum number of results") @Range(min = 1, max = 20) @Default("2")
            int limit) {}

    /** The response of {@link #VALUES}. */
    public record TopicValues(
            @Doc("the oldest first, truncated to 4,096 bytes")
            List<LiveValue> values,

            @Doc("whether the last value is a retained message that was deleted, has expired or was not stored")
            boolean retainedDeleted,

            Missing missing) {}

    /** The value of {@link TopicBranch#last}. */
    public record LiveValue(@JsonUnwrapped ValueSample sample, Instant publishedAt) {}

    /** A message on a live topic, as a node has recorded it. */
    public record ValueSample(
            @PayloadData String payload,
            @OneOf({"text", "base64"}) String encoding,
            @Doc("the size of the whole payload") long bytes,
            boolean truncated,
            int qos,
            boolean retain,

            @Doc("the publisher; empty for the REST API, $SYS for the broker's statistics, and $retained"
                    + " for a value that only the retained store has")
            String clientId,

            @Doc("the publish time on the cluster clock, which is the same in every response")
            long clusterMillis,

            @Doc("the MQTT 5 properties; absent in a listing") @OmitIfNull @Nullable
            MessageProperties properties,

            @PayloadData @OmitIfNull @Nullable SparkplugView sparkplug,
            @PayloadData @OmitIfNull @Nullable DecodedPayload decoded) {
        /** Returns a copy with the decoded payload. */
        public ValueSample with(@Nullable SparkplugView metrics, @Nullable DecodedPayload bySchema) {
            return new ValueSample(
                    payload,
                    encoding,
                    bytes,
                    truncated,
                    qos,
                    retain,
                    clientId,
                    clusterMillis,
                    properties,
                    metrics,
                    bySchema);
        }
    }

    /** The request of {@link #TRAFFIC}. */
    public record TrafficQuery(
            @Doc("the length of the period") @Range(min = 3, max = 60) @Default("60")
            int minutes,

            @Doc("rate is endRate; growth is endRate minus startRate")
            @OneOf({"messages", "bytes", "rate", "growth"})
            @Default("messages")
            String order,

            @Doc("the maximum number of results") @Range(min = 1, max = 100) @Default("20")
            int limit) {}

    /** The response of {@link #TRAFFIC}. */
    public record TrafficRanking(List<Traffic> topics, List<Traffic> clients, Missing missing) {}

    /** An element of {@link TrafficRanking#topics}. */
    public record Traffic(
            @Doc("a topic or client id, truncated to 256 characters")
            String name,

            long messages,
            long bytes,

            @Doc("messages per second in the first sixth of the period")
            double startRate,

            @Doc("messages per second in the current and the previous minute")
            double endRate) {}
}
