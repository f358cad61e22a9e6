package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.TopicsApi.LevelQuery;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that list and delete retained messages. */
public final class RetainedApi {
    public static final Endpoint<RetainedQuery, RetainedList> LIST = Endpoint.get("/api/v1/retained")
            .id("getRetained")
            .summary("List retained messages")
            .build(RetainedQuery.class, RetainedList.class);

    public static final Endpoint<RetainedDeletion, RetainedDeleted> DELETE = Endpoint.delete("/api/v1/retained")
            .id("deleteRetained")
            .summary("Delete retained messages")
            .description(
                    "Each message is deleted by publishing an empty retained message, which subscribers " + "receive.")
            .error(412, Confirmation.OUTDATED)
            .build(RetainedDeletion.class, RetainedDeleted.class);

    public static final Endpoint<LevelQuery, RetainedTree> TREE = Endpoint.get("/api/v1/retained/tree")
            .id("getRetainedTree")
            .summary("List one level of the retained topics")
            .build(LevelQuery.class, RetainedTree.class);

    private RetainedApi() {}

    /** The request of {@link #LIST}. */
    public record RetainedQuery(
            @Doc("a Topic Filter") @Default("#") String filter,
            @Doc("a substring of the topic") @Nullable String contains,

            @Doc("only messages published at least this many seconds ago")
            @Range(min = 0, max = 3_162_240_000L)
            @Default("0")
            long olderSeconds,

            @Doc("with oldest, there is only one page") @OneOf({"topic", "oldest"}) @Default("topic")
            String order,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit,

            @Doc("the pagination cursor: `next` from the previous page") @Nullable
            String after,

            @Doc("payloads are truncated to this many bytes") @Range(min = 0, max = 65_536) @Default("1024")
            int payloadBytes) {}

    /** The response of {@link #LIST}. */
    public record RetainedList(
            List<MessageView> messages,

            @Doc("the cursor to pass as `after` for the next page; null on the last page") @Nullable
            String next,

            Missing missing) {}

    /** The request of {@link #DELETE}. */
    public record RetainedDeletion(
            @Doc("a Topic Filter") String filter,
            @Doc("a substring of the topic") @Nullable String contains,

            @Doc("only messages published at least this many seconds ago")
            @Range(min = 0, max = 3_162_240_000L)
            @Default("0")
            long olderSeconds,

            @JsonUnwrapped Confirmation confirmation) {}

    /** The response of {@link #DELETE}. */
    public record RetainedDeleted(
            long selected,
            long deleted,
            @Doc("the first 100 matching topics") List<String> topics,

            @Doc("whether more messages match; a request without confirm deletes at most 10,000")
            boolean more,

            boolean dryRun,
            Missing missing,
            Effect effect) {}

    /** The response of {@link #TREE}. */
    public record RetainedTree(
            List<RetainedBranch> topics,

            @Doc("the name to pass as `from` for the next page; null on the last page") @Nullable
            String next,

            Missing missing) {}

    /** An element of {@link RetainedTree#topics}. */
    public record RetainedBranch(
            String name,
            @Doc("the retained messages in deeper levels") long below,

            @Doc("the first 80 bytes of the retained message of this topic; absent if there is none")
            @OmitIfNull
            @Nullable
            MessageView message) {}
}
