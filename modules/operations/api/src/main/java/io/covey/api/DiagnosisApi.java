package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that find out why a client cannot connect or misses messages. */
public final class DiagnosisApi {
    public static final Endpoint<RefusalQuery, RefusalList> REFUSALS = Endpoint.get("/api/v1/refusals")
            .id("getRefusals")
            .summary("List refused connections, protocol violations and repeated takeovers, newest first")
            .build(RefusalQuery.class, RefusalList.class);

    public static final Endpoint<ExplainQuery, Explanation> EXPLAIN = Endpoint.get("/api/v1/explain")
            .id("getExplain")
            .summary("Diagnose why a client cannot connect, or receives messages late or not at all")
            .build(ExplainQuery.class, Explanation.class);

    public static final Endpoint<PayloadTrial, Explanation> EXPLAIN_PAYLOAD = Endpoint.post("/api/v1/explain")
            .id("postExplain")
            .summary(
                    "Diagnose a publisher: its ACL, the validations of a payload, and the receivers; publishes nothing")
            .build(PayloadTrial.class, Explanation.class);

    public static final Endpoint<TraceQuery, TraceEvent> TRACE = Endpoint.get("/api/v1/trace")
            .id("getTrace")
            .summary("Stream a live trace of messages and connections from all nodes")
            .streams("text/event-stream", "the data of each event is a TraceEvent; comments keep the connection open")
            .streams(
                    "application/x-ndjson",
                    "with format=lines, each line is a TraceEvent; leading spaces are heartbeats")
            .build(TraceQuery.class, TraceEvent.class);

    private DiagnosisApi() {}

    /** The request of {@link #REFUSALS}. */
    public record RefusalQuery(
            @Doc("a substring of the client id") @Nullable String clientId,
            @Doc("a substring of the User Name") @Nullable String user,

            @Doc("a prefix of the client's address") @Nullable
            String address,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit) {}

    /** The response of {@link #REFUSALS}. */
    public record RefusalList(List<HistoryEvent> refusals, Missing missing) {}

    /** An event in the connection history of a client. */
    @JsonTypeName("ConnectionEvent")
    public record HistoryEvent(
            @Doc("the time of the latest occurrence (RFC 3339)")
            Instant at,

            @Doc("the node on which the event occurred") String node,
            @JsonUnwrapped EventDetails details) {}

    /** What happened to a connection, and why. */
    public record EventDetails(
            @Doc("connected, disconnected, refused, violation, takenOver or subscriptionRefused")
            String event,

            @Doc("the MQTT 5 reason code in snake case, such as bad_user_name_or_password")
            String reason,

            @Doc("the cause, in English") String why,

            @Doc("the suggested fix, in English; may be empty")
            String remedy,

            @Doc("the stable id of the texts in `why` and `remedy`, for translation; empty if they have " + "none")
            String messageId,

            @Doc("the values of the placeholders in these texts, by name")
            Map<String, String> messageValues,

            @Doc("may be empty") String clientId,

            @Doc("the authenticated user, or the name that a refused client has tried; may be empty")
            String user,

            @Doc("the User Name in CONNECT; may be empty") String claimedUser,

            @Doc("the authentication method that accepted or refused the client; empty if none did")
            String authMethod,

            @Doc("address and port") String address,
            @Doc("the listener") String listener,
            @Doc("the MQTT version") @Nullable String protocol,

            @Doc("the number of occurrences for this client; `at` is the latest")
            long times) {}

    /** The request of {@link #EXPLAIN}. */
    public record ExplainQuery(
            @Doc("the client id") String client,

            @Doc("a Topic Name that the client should receive") @Nullable
            String topic,

            @Doc("the tenant, whose prefix is added to client and topic") @Nullable
            String tenant) {}

    /** The request of {@link #EXPLAIN_PAYLOAD}. */
    @Body
    public record PayloadTrial(
            @Doc("the client id, which conditions see as the publisher")
            String client,

            @Doc("a Topic Name") String topic,

            @Doc("the payload as text; it is validated as a QoS 1 message without properties")
            String payload,

            @Doc("the tenant, whose prefix is added to client and topic") @Nullable
            String tenant) {}

    /** The response of {@link #EXPLAIN}. */
    public record Explanation(
            String client,
            @Nullable String topic,
            Step verdict,
            Step advice,
            @Doc("the findings of all checks, in order") List<Step> steps,
            Missing missing) {}

    /** One finding of a diagnosis. */
    public record Step(
            @Doc("the stable id of the finding, such as filter_case")
            String code,

            @OneOf({"ok", "problem", "unknown", "info"}) String result,
            @Doc("the finding, in English") String text,

            @Doc("the values in the text, such as filter or node; messageId and message.* identify the "
                    + "cause and remedy of a connection event")
            Map<String, String> values) {}

    /** The request of {@link #TRACE}. */
    public record TraceQuery(
            @Doc("only this client id, as publisher or subscriber") @Nullable
            String client,

            @Doc("only topics that match this Topic Filter") @Nullable
            String topic,

            @Doc("only clients whose address has this prefix") @Nullable
            String address,

            @Doc("only this tenant, whose prefix is added to client and topic") @Nullable
            String tenant,

            @Doc("the duration of the stream in seconds") @Range(min = 1, max = 3_600) @Default("60")
            int seconds,

            @Doc("events for server-sent events, or lines to download newline-delimited JSON")
            @OneOf({"events", "lines"})
            @Default("events")
            String format) {}

    /** The response of {@link #TRACE}. */
    public record TraceEvent(
            @Doc("the time of the step, with microseconds (RFC 3339)")
            Instant at,

            String node,

            @Doc("for connections: connected, disconnected, subscribed, unsubscribed, refused; for "
                    + "messages: received, refused, stored, matched (a rule), failed (a rule or validation), queued, "
                    + "sent, acknowledged, dropped; for the trace itself: lost (steps were dropped), missing (a"
                    + " node did not respond), ended")
            String step,

            @Doc("the affected client; empty if there is none")
            String clientId,

            @Doc("the client's address and port, if known") @OmitIfNull @Nullable
            String address,

            @Doc("the Topic Name, or the Topic Filter of a subscription") @OmitIfNull @Nullable
            String topic,

            @OmitIfNull @Nullable Integer qos,

            @Doc("a number shared by all steps of one message, if known") @OmitIfNull @Nullable
            String message,

            @Doc("a stable, machine-readable reason, such as queue_full or not_authorized, if there is one")
            @OmitIfNull
            @Nullable
            String reason,

            @Doc("the affected sink, if there is one") @OmitIfNull @Nullable
            String sink,

            @Doc("for the step lost: the number of dropped steps") @OmitIfNull @Nullable
            Long lost,

            @Doc("the finding, in English") String text) {}
}
