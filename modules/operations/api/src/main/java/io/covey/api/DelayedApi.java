package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.Range;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that list and cancel delayed messages. */
public final class DelayedApi {
    public static final Endpoint<DelayedSearch, DelayedList> LIST = Endpoint.get("/api/v1/delayed")
            .id("getDelayed")
            .summary("List delayed messages, the earliest due first")
            .build(DelayedSearch.class, DelayedList.class);

    public static final Endpoint<DelayedCancellation, Cancellation> CANCEL_MATCHING = Endpoint.delete("/api/v1/delayed")
            .id("deleteDelayed")
            .summary("Cancel the delayed messages that match; filter, clientId or contains is required")
            .error(412, Confirmation.OUTDATED)
            .build(DelayedCancellation.class, Cancellation.class);

    public static final Endpoint<DelayedRead, DelayedContent> SHOW = Endpoint.get("/api/v1/delayed/{id}")
            .id("getDelayedId")
            .summary("Get a delayed message with its payload")
            .error(404, "There is no such message, or it is already being published")
            .build(DelayedRead.class, DelayedContent.class);

    public static final Endpoint<SingleCancellation, Cancellation> CANCEL = Endpoint.delete("/api/v1/delayed/{id}")
            .id("deleteDelayedId")
            .summary("Cancel a delayed message")
            .error(404, "There is no such message, or it is already being published")
            .error(412, Confirmation.OUTDATED)
            .build(SingleCancellation.class, Cancellation.class);

    private DelayedApi() {}

    /** The conditions that select delayed messages. Null matches every message. */
    public record DelayedSelector(
            @Doc("a Topic Filter for the target topic") @Nullable
            String filter,

            @Doc("the publisher's client id") @Nullable String clientId,

            @Doc("a substring of the target topic or of the publisher's client id, in any letter case") @Nullable
            String contains) {}

    /** The request of {@link #CANCEL_MATCHING}. */
    public record DelayedCancellation(
            @JsonUnwrapped DelayedSelector selector,
            @JsonUnwrapped Confirmation confirmation) {}

    /** The request of {@link #SHOW}. */
    public record DelayedRead(
            String id,

            @Doc("the payload is truncated to this many bytes") @Range(min = 0, max = 268_435_455) @Default("65536")
            int payloadBytes) {}

    /** The response of {@link #SHOW}. */
    public record DelayedContent(String id, Instant dueAt, MessageView message) {}

    /** The request of {@link #LIST}. */
    public record DelayedSearch(
            @JsonUnwrapped DelayedSelector selector,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit,

            @Doc("the pagination cursor: `next` from the previous page") @Nullable
            String after) {}

    /** The response of {@link #LIST}. */
    public record DelayedList(
            List<DelayedEntry> messages,
            long total,

            @Doc("the cursor to pass as `after` for the next page; null on the last page") @Nullable
            String next,

            Missing missing) {}

    /** An element of {@link DelayedList#messages}. */
    public record DelayedEntry(
            String id,
            @Doc("the target topic") String topic,
            @Doc("the publisher") String clientId,
            int qos,
            boolean retain,
            long payloadBytes,
            Instant receivedAt,
            Instant dueAt) {}

    /** The request of {@link #CANCEL}. */
    public record SingleCancellation(
            String id, @JsonUnwrapped Confirmation confirmation) {}

    /** The response of {@link #CANCEL_MATCHING}. */
    public record Cancellation(long cancelled, Missing missing, Effect effect) {}
}
