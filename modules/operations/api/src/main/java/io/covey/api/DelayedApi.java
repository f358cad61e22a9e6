package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.Range;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that list and cancel delayed messages. */
public final class DelayedApi {
    public static final Endpoint<DelayedSearch, DelayedList> LIST = Endpoint.get("/api/v1/delayed")
            .id("getDelayed")
            .summary("List delayed messages, the earliest due first")
            .build(DelayedSearch.class, DelayedList.class);

    public static final Endpoint<DelayedSelector, Cancellation> CANCEL_MATCHING = Endpoint.delete("/api/v1/delayed")
            .id("deleteDelayed")
            .summary("Cancel the delayed messages that match; filter or clientId is required")
            .build(DelayedSelector.class, Cancellation.class);

    public static final Endpoint<DelayedPath, Cancellation> CANCEL = Endpoint.delete("/api/v1/delayed/{id}")
            .id("deleteDelayedId")
            .summary("Cancel a delayed message")
            .error(404, "There is no such message, or it is already being published")
            .build(DelayedPath.class, Cancellation.class);

    private DelayedApi() {}

    /** The request of {@link #CANCEL_MATCHING}. */
    public record DelayedSelector(
            @Doc("a Topic Filter for the target topic") @Nullable String filter,
            @Doc("the publisher's client id") @Nullable String clientId) {}

    /** The request of {@link #LIST}. */
    public record DelayedSearch(
            @JsonUnwrapped DelayedSelector selector,
            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100") int limit) {}

    /** The response of {@link #LIST}. */
    public record DelayedList(List<DelayedEntry> messages, long total, Missing missing) {}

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
    public record DelayedPath(String id) {}

    /** The response of {@link #CANCEL_MATCHING}. */
    public record Cancellation(long cancelled, Missing missing) {}
}
