package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.OnlyWith;
import io.covey.api.binding.PayloadData;
import io.covey.api.binding.Range;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that list, purge and replay dead letters. */
public final class DeadLettersApi {
    public static final Endpoint<Void, DeadLetterQueueList> LIST = Endpoint.get("/api/v1/dead-letters")
            .id("getDeadLetters")
            .summary("List the queues that have dead letters")
            .build(Void.class, DeadLetterQueueList.class);

    public static final DeadLetterEndpoints OF_QUEUES =
            declare("queue", "/api/v1/dead-letters/{name}", "DeadLettersName");

    public static final DeadLetterEndpoints OF_SINKS = declare("sink", "Sinks");
    public static final DeadLetterEndpoints OF_SOURCES = declare("source", "Sources");
    public static final DeadLetterEndpoints OF_BRIDGES = declare("bridge", "Bridges");

    public static final DeadLetterEndpoints OF_GROUPS = declare("group", "Groups");

    private DeadLettersApi() {}

    /**
     * The routes of one dead-letter queue.
     *
     * @param owner what the path names: a {@code queue}, or the {@code sink}, {@code source}, {@code bridge} or {@code
     *     group} that has it
     */
    public record DeadLetterEndpoints(
            String owner,
            Endpoint<DeadLetterQuery, DeadLetterList> list,
            Endpoint<PurgeRequest, Purged> purge,
            Endpoint<ReplayRequest, Replayed> replay) {}

    private static DeadLetterEndpoints declare(String owner, String idPart) {
        return declare(owner, "/api/v1/" + owner + "s/{name}/dead-letters", idPart + "NameDeadLetters");
    }

    private static DeadLetterEndpoints declare(String owner, String path, String id) {
        String notFound = "The " + owner + " does not exist";
        return new DeadLetterEndpoints(
                owner,
                Endpoint.get(path)
                        .id("get" + id)
                        .summary("List the oldest dead letters of a " + owner)
                        .error(404, notFound)
                        .build(DeadLetterQuery.class, DeadLetterList.class),
                Endpoint.delete(path)
                        .id("delete" + id)
                        .summary("Delete all dead letters of a " + owner)
                        .description(
                                owner.equals("source")
                                        ? "They are Kafka records, which have no tenant."
                                        : "With tenant, one request runs for about 8 seconds. If remaining is above 0, repeat"
                                                + " it with that number as limit.")
                        .error(404, notFound)
                        .error(412, Confirmation.OUTDATED)
                        .build(PurgeRequest.class, Purged.class),
                Endpoint.post(path + "/replay")
                        .id("post" + id + "Replay")
                        .summary("Send the dead letters of a " + owner + " to their receivers again")
                        .description("One request replays for about 8 seconds. If remaining is above 0, repeat it"
                                + " with that number as limit. A failure has status 503, with replayed and remaining"
                                + " beside error.")
                        .error(404, notFound)
                        .build(ReplayRequest.class, Replayed.class));
    }

    /** The response of {@link #LIST}. */
    public record DeadLetterQueueList(
            @Doc("sorted by name") List<DeadLetterQueueView> queues,

            @Doc("whether there are more queues than one response lists")
            boolean truncated,

            Missing missing) {}

    /** An element of {@link DeadLetterQueueList#queues}. */
    public record DeadLetterQueueView(
            @Doc("such as sinks.archive or groups.jobs") String name, long deadLetters, long bytes) {}

    /** The request of {@link DeadLetterEndpoints#list}. */
    public record DeadLetterQuery(
            String name,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit,

            @Doc("payloads are truncated to this size") @Range(min = 0, max = 1_048_576) @Default("1024")
            int payloadBytes) {}

    /** The response of {@link DeadLetterEndpoints#list}. */
    public record DeadLetterList(
            @Doc("a row that this release cannot read has only failedAt, reason and receivers")
            List<DeadLetterView> deadLetters,

            @Doc("the number of all dead letters, listed or not")
            long total,

            @Doc("whether their size has ended the list before limit: about 8 MiB, or 1 MiB from disk or of a bridge")
            boolean truncated) {}

    /** An element of {@link DeadLetterList#deadLetters}. */
    public record DeadLetterView(
            @Doc("when it became a dead letter (RFC 3339); absent for a letter that a bridge of 0.5 has stored")
            @OmitIfNull
            @Nullable
            Instant failedAt,

            @PayloadData(PayloadData.HIDDEN) String reason,

            @Doc("the tenant of the topic") @OmitIfNull @Nullable
            String tenant,

            @Doc("where a replay sends it") @OmitIfNull @Nullable
            String receivers,

            @Doc("the publisher or, for a group, the member of the last delivery; empty if it is unknown")
            @OmitIfNull
            @Nullable
            String clientId,

            @OmitIfNull @Nullable String topic,

            @Doc("the time of the source message (RFC 3339)") @OmitIfNull @Nullable
            Instant publishedAt,

            @Doc("the full size of the row") @OmitIfNull @Nullable
            Integer bytes,

            @Doc("the rule's output as JSON, or the original payload if there is no rule or it failed")
            @OmitIfNull
            @Nullable
            @PayloadData
            String payload,

            @OneOf({"text", "base64"}) @OmitIfNull @Nullable String encoding,

            @Doc("a message passes the sink's current rule in a replay; a row is a rule's output and stays as it is")
            @OneOf({"message", "row"})
            @OmitIfNull
            @Nullable
            String kind,

            @Doc("whether the payload is cut at payloadBytes") @OmitIfNull @Nullable
            Boolean truncated) {}

    /** The request of {@link DeadLetterEndpoints#purge}. */
    public record PurgeRequest(
            String name,

            @Doc("delete only the dead letters on this tenant's topics") @Nullable
            String tenant,

            @Doc("with tenant: the value of remaining in the previous response")
            @OnlyWith(field = "tenant")
            @Range(min = 1)
            @Nullable
            Long limit,

            @JsonUnwrapped Confirmation confirmation) {}

    /** The response of {@link DeadLetterEndpoints#purge}. */
    public record Purged(
            long purged,

            @Doc("with tenant: the dead letters that a further request must examine") @OmitIfNull @Nullable
            Long remaining,

            @Doc("with tenant: its dead letters that the queue still has, including new ones") @OmitIfNull @Nullable
            Long left,

            Effect effect) {}

    /** The request of {@link DeadLetterEndpoints#replay}. */
    public record ReplayRequest(
            String name,

            @Doc("replay only this many of the oldest dead letters") @Range(min = 1) @Nullable
            Long limit) {}

    /** The response of {@link DeadLetterEndpoints#replay}. */
    public record Replayed(
            @Doc("all but the failed and filtered ones are only queued; the target can still reject them")
            long replayed,

            @Doc("the replayed dead letters that failed again in the sink's rule, and remain dead letters")
            long failed,

            @Doc("the replayed dead letters for which the sink's rule has no output")
            long filtered,

            @Doc("the dead letters that were dropped instead, because their messages had expired")
            long expired,

            @Doc("the requested dead letters that this request has not replayed")
            long remaining) {}
}
