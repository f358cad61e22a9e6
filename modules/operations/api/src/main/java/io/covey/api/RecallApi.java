package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import org.jspecify.annotations.Nullable;

/** The route that recalls queued messages. */
public final class RecallApi {
    public static final Endpoint<RecallRequest, RecallResult> RECALL = Endpoint.post("/api/v1/recall")
            .id("postRecall")
            .summary("Recall queued and delayed messages by their message id or a Topic Filter")
            .description(
                    "Removes the selected messages that persistent sessions have not been sent yet. The other messages keep their order. id or filter is required.")
            .error(409, "The format version is below 15, or match may be meant as a client id")
            .error(412, Confirmation.OUTDATED)
            .error(429, "A partition has too many unfinished recalls")
            .build(RecallRequest.class, RecallResult.class);

    private RecallApi() {}

    /** Selects the messages and the sessions of a recall. Null matches all. */
    public record RecallTarget(
            @Doc("the User Property `message-id`") @Nullable String id,
            @Doc("a Topic Filter") @Nullable String filter,
            @Doc("only the queue of this client") @Nullable String clientId,

            @Doc("only the queues of the clients that match this pattern, in which `*` matches any characters")
            @Nullable
            String match,

            @Doc("the tenant of the messages and clients, whose names then need no prefix") @Nullable
            String tenant) {}

    /** The request of {@link #RECALL}. */
    public record RecallRequest(
            @JsonUnwrapped RecallTarget target,
            @JsonUnwrapped Confirmation confirmation,

            @Doc("also recall the selected messages that were published after the dry run") @Default("false")
            boolean withNewMessages) {}

    /** The response of {@link #RECALL}. A message counts once for each session that has it. */
    public record RecallResult(
            @Doc("the queued and delayed messages that this request has removed; 0 in a dry run")
            long recalled,

            @Doc("the selected messages that were already sent and are not acknowledged yet; they stay")
            long sent,

            @Doc("the selected messages that stay, because they were published after the dry run")
            long newer,

            @Doc("the selected delayed messages that stay, because clientId or match is given")
            long delayedKept,

            @Doc(
                    "the selected messages that stay, because they are just being published or moved, or the memory is full; repeat the recall")
            long skipped,

            Missing missing,
            Effect effect) {}
}
