package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.AnyJson;
import io.covey.api.binding.Body;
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

/** The routes that publish and subscribe, and the representation of a message. */
public final class MessagesApi {
    /** The number of payload bytes that listings include by default. */
    public static final int LISTED_PAYLOAD_BYTES = 1_024;

    /** The number of payload bytes that {@link #SUBSCRIBE} includes by default. */
    public static final int STREAMED_PAYLOAD_BYTES = 65_536;

    public static final Endpoint<PublishRequest, PublishResult> PUBLISH = Endpoint.post("/api/v1/publish")
            .id("postPublish")
            .summary("Publish a message, optionally retained")
            .build(PublishRequest.class, PublishResult.class);

    public static final Endpoint<PublishBatch, BatchResult> PUBLISH_BATCH = Endpoint.post("/api/v1/publish/batch")
            .id("postPublishBatch")
            .summary("Publish up to 10,000 messages in order")
            .description("If a message is malformed or not allowed, none is published. A batch is not atomic: a"
                    + " validation or a quota can reject single messages. The status is then 409, or 503 if a retry"
                    + " may succeed, with results beside error.")
            .error(409, "The broker has rejected some of the messages")
            .build(PublishBatch.class, BatchResult.class);

    public static final Endpoint<WaitRequest, WaitResult> PUBLISH_AND_WAIT = Endpoint.post("/api/v1/publish/wait")
            .id("postPublishWait")
            .summary("Publish a message, and wait for its acknowledgement or response")
            .description("The timeout is also the message's expiry. After it, the outcome is unknown: the receiver may"
                    + " have the message. Waiting for a response needs the role operate.")
            .error(409, "The broker has rejected the message, or its outcome could be mistaken for another")
            .error(429, "Too many requests are waiting on this node")
            .build(WaitRequest.class, WaitResult.class);

    public static final Endpoint<SubscribeQuery, MessageView> SUBSCRIBE = Endpoint.get("/api/v1/subscribe")
            .id("getSubscribe")
            .summary("Stream the messages that match a Topic Filter as server-sent events")
            .streams(
                    "text/event-stream",
                    "each event is a Message; a `lost` event reports how many messages were dropped because the client"
                            + " read too slowly")
            .build(SubscribeQuery.class, MessageView.class);

    private MessagesApi() {}

    /** The request of {@link #PUBLISH}. */
    @Body
    public record PublishRequest(
            @JsonUnwrapped MessageInput message,

            @Range(min = 0, max = 4_294_967_295L) @Default("0")
            long expirySeconds) {}

    /** A message in a request. */
    public record MessageInput(
            String topic,

            @Doc("a string, or any other JSON value, which is published as it is written") @AnyJson @Default("")
            String payload,

            @OneOf({"text", "base64"}) @Default("text") String encoding,
            @Range(min = 0, max = 2) @Default("1") int qos,
            @Default("false") boolean retain,

            @Doc("the message's MQTT 5 properties") @OmitIfNull @Nullable
            MessageProperties properties) {}

    /** The response of {@link #PUBLISH}. */
    public record PublishResult(
            @Doc("the reason code of PUBACK: success, or no_matching_subscribers")
            String reason,

            @Doc("whether any subscription or sink matches; null for a duplicate, and at QoS 0") @Nullable
            Boolean receivers,

            @Doc("the User Property message-id, which Covey adds to a message that gets delivery receipts")
            @OmitIfNull
            @Nullable
            String id,

            @Doc("true if an earlier request had the same topic and id; receivers get the message once")
            @OmitIfNull
            @Nullable
            Boolean duplicate) {}

    /** The request of {@link #PUBLISH_AND_WAIT}. */
    @Body
    public record WaitRequest(
            @JsonUnwrapped MessageInput message,

            @Doc("for the response of an MQTT 3 client, name its topic in properties.responseTopic")
            @OneOf({"ack", "response"})
            @Default("ack")
            String until,

            @Range(min = 1, max = 3_600) @Default("30") int timeoutSeconds,

            @Doc("the receiver whose outcome or response counts; needed if the topic has several") @OmitIfNull @Nullable
            String clientId) {}

    /** The response of {@link #PUBLISH_AND_WAIT}. */
    public record WaitResult(
            @Doc("the message's id, as in delivery receipts")
            String id,

            @OneOf({"acknowledged", "responded", "rejected", "dropped", "unknown"})
            String outcome,

            @Doc("why the message was dropped, or why the outcome is unknown") @Nullable
            String reason,

            @Doc("the receiver or the client that has responded, if it is known") @Nullable
            String clientId,

            @OmitIfNull @Nullable MessageView response,

            @Doc("true if an earlier request had the same topic and id; receivers get the message once")
            @OmitIfNull
            @Nullable
            Boolean duplicate) {}

    /** The request of {@link #PUBLISH_BATCH}. */
    @Body
    public record PublishBatch(List<PublishRequest> messages) {}

    /** The response of {@link #PUBLISH_BATCH}. */
    public record BatchResult(
            @Doc("the number of messages that the broker has accepted")
            long accepted,

            @Doc("one per message, in the order of the request")
            List<BatchItem> results) {}

    /** An element of {@link BatchResult#results}. */
    public record BatchItem(
            @Doc("the reason code of PUBACK, or unknown if the message may or may not have been published")
            String reason,

            @Doc("why the message was not accepted") @OmitIfNull @Nullable
            String error,

            @Doc("the User Property message-id, which Covey adds to a message that gets delivery receipts")
            @OmitIfNull
            @Nullable
            String id,

            @Doc("true if an earlier request had the same topic and id; receivers get the message once")
            @OmitIfNull
            @Nullable
            Boolean duplicate) {}

    /** The request of {@link #SUBSCRIBE}. */
    public record SubscribeQuery(
            @Doc(
                    "a Topic Filter; for a Shared Subscription, the stream has copies of the new messages, and the group keeps its own")
            String filter,

            @Doc("the duration of the stream in seconds") @Range(min = 1, max = 3_600) @Default("3600")
            int seconds,

            @Range(min = 0, max = 1_048_576) @Default("65536")
            int payloadBytes) {}

    /** A message in a response. */
    @JsonTypeName("Message")
    public record MessageView(
            @Doc("the Topic Name") String topic,

            @Doc("the payload, possibly truncated") @PayloadData
            String payload,

            @Doc("text for a UTF-8 payload, or base64 for a binary payload") @OneOf({"text", "base64"})
            String encoding,

            @Doc("the size of the complete payload in bytes")
            long bytes,

            @Doc("whether the payload is cut at payloadBytes")
            boolean truncated,

            @Doc("0, 1 or 2") @Range(min = 0, max = 2) int qos,
            @Doc("the RETAIN flag") boolean retain,
            @Doc("the publish time (RFC 3339)") @Nullable Instant publishedAt,

            @Doc("the expiry time; null if the message never expires (RFC 3339)") @Nullable
            Instant expiresAt,

            @Doc("the message's MQTT 5 properties") MessageProperties properties,
            @PayloadData @OmitIfNull @Nullable SparkplugView sparkplug,
            @PayloadData @OmitIfNull @Nullable DecodedPayload decoded) {
        /** Returns a copy with the decoded payload. */
        public MessageView with(@Nullable SparkplugView metrics, @Nullable DecodedPayload bySchema) {
            return new MessageView(
                    topic,
                    payload,
                    encoding,
                    bytes,
                    truncated,
                    qos,
                    retain,
                    publishedAt,
                    expiresAt,
                    properties,
                    metrics,
                    bySchema);
        }
    }

    /** The value of {@link MessageView#decoded}. */
    @Doc("present if a configured schema has the topic, and the payload is not truncated")
    public record DecodedPayload(
            @Doc("the schema's name") String schema,

            @Doc("the payload as text or JSON text; null if it is malformed") @Nullable
            String text,

            @OmitIfNull @Nullable String error) {}

    /** The value of {@link MessageInput#properties}. */
    public record MessageProperties(
            @OmitIfNull @Nullable String contentType,
            @OmitIfNull @Nullable String responseTopic,

            @Doc("base64") @PayloadData @OmitIfNull @Nullable
            String correlationData,

            @PayloadData @OmitIfNull @Nullable List<NamedValue> userProperties) {}

    /** An MQTT 5 User Property. */
    public record NamedValue(String name, String value) {}

    /** The value of {@link MessageView#sparkplug}. */
    @Doc("the decoded payload; present for a valid Sparkplug B message that is not truncated")
    @JsonTypeName("SparkplugPayload")
    public record SparkplugView(
            @Nullable String timestamp, @Nullable Long seq, List<SparkplugMetric> metrics) {}

    /** An element of {@link SparkplugView#metrics}. */
    public record SparkplugMetric(
            @Nullable String name,
            @Nullable Long alias,
            @Nullable String timestamp,
            String type,

            @Doc("Base64 for bytes and arrays, a string for an integer beyond 2^53, columns and rows for a"
                    + " DataSet, metrics for a Template")
            @Nullable
            Object value) {}

    /** The event {@code lost} of {@link #SUBSCRIBE}: the client has read too slowly. */
    public record LostMessages(int messages) {}

    /** The value of a {@link SparkplugMetric} of the type Template. */
    public record SparkplugTemplate(List<SparkplugMetric> metrics) {}

    /** The value of a {@link SparkplugMetric} of the type DataSet. */
    public record SparkplugDataSet(List<String> columns, List<List<@Nullable Object>> rows) {}
}
