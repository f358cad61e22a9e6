package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that list, declare, rewind and delete the groups that exist without members. */
public final class GroupsApi {

    private static final String NOT_FOUND = "The group is not declared";

    public static final Endpoint<Void, DeclaredGroupList> LIST = Endpoint.get("/api/v1/groups")
            .id("getGroups")
            .summary("List the declared groups with their backlogs and dead letters")
            .build(Void.class, DeclaredGroupList.class);

    public static final Endpoint<GroupPath, DeclaredGroupView> SHOW = Endpoint.get("/api/v1/groups/{name}")
            .id("getGroupsName")
            .summary("Show a declared group, with the ETag of the overrides")
            .returnsEntityTag()
            .error(404, NOT_FOUND)
            .build(GroupPath.class, DeclaredGroupView.class);

    public static final Endpoint<DeclareRequest, GroupDeclared> DECLARE = Endpoint.put("/api/v1/groups/{name}")
            .id("putGroupsName")
            .summary("Declare a group, or change its settings")
            .description("The settings become runtime overrides of groups.NAME; omitted ones keep their values. The"
                    + " group collects every message that is published after the response. With the header"
                    + " If-None-Match: *, a configured group is not changed.")
            .error(409, ChangeConfirmation.REQUIRED + "; or it changes the filter, share or tenant of a group")
            .error(412, ChangeConfirmation.OUTDATED + ", or the group is configured despite If-None-Match")
            .build(DeclareRequest.class, GroupDeclared.class);

    public static final Endpoint<GroupDeletion, GroupDeleted> DELETE = Endpoint.delete("/api/v1/groups/{name}")
            .id("deleteGroupsName")
            .summary("Delete the declaration, the dead letters and the history of a group")
            .description("Its messages are deleted as soon as it has no member.")
            .error(404, NOT_FOUND)
            .error(
                    409,
                    "The group has messages, dead letters or a history and neither confirm nor force is given, or a node's file has the group")
            .error(412, Confirmation.OUTDATED)
            .build(GroupDeletion.class, GroupDeleted.class);

    public static final Endpoint<RewindRequest, GroupRewound> REWIND = Endpoint.post("/api/v1/groups/{name}/rewind")
            .id("postGroupsNameRewind")
            .summary("Deliver messages from the history of a group again")
            .description(
                    "The messages go to the members in their original order, before the group's backlog. The rewind continues after the response, and the group shows its progress. Repeating a confirmed request has no further effect.")
            .error(404, NOT_FOUND)
            .error(409, "The group has no history, or another rewind is running")
            .error(412, Confirmation.OUTDATED)
            .error(429, "Too many dry runs are counting this history")
            .build(RewindRequest.class, GroupRewound.class);

    public static final Endpoint<GroupPath, RewindCancelled> CANCEL_REWIND = Endpoint.delete(
                    "/api/v1/groups/{name}/rewind")
            .id("deleteGroupsNameRewind")
            .summary("Cancel the running rewind of a group")
            .error(404, NOT_FOUND)
            .error(409, "No rewind is running")
            .build(GroupPath.class, RewindCancelled.class);

    private static final String NO_OWNER = "The group has no member or declaration, and no recorded owner";

    public static final Endpoint<OwnerPath, GroupOwner> OWNER = Endpoint.get("/api/v1/groups/{name}/owner")
            .id("getGroupsNameOwner")
            .summary("Show who owns a group, declared or not")
            .error(404, NO_OWNER)
            .error(409, "The format version is below 16")
            .build(OwnerPath.class, GroupOwner.class);

    public static final Endpoint<OwnerChange, GroupOwner> BIND = Endpoint.put("/api/v1/groups/{name}/owner")
            .id("putGroupsNameOwner")
            .summary("Give a group to another user")
            .description("The user can then join without a rule for the group, and gets its backlog and replayed dead"
                    + " letters. The current members stay.")
            .error(404, NO_OWNER)
            .error(409, "The format version is below 16")
            .build(OwnerChange.class, GroupOwner.class);

    private GroupsApi() {}

    /** The request of {@link #SHOW} and {@link #CANCEL_REWIND}. */
    public record GroupPath(String name) {}

    /** The response of {@link #LIST}. */
    public record DeclaredGroupList(
            List<DeclaredGroupView> groups,

            @Doc("the names of this node's configured groups that the cluster has not stored yet")
            List<String> pending,

            Missing missing) {}

    /** An element of {@link DeclaredGroupList#groups}. */
    public record DeclaredGroupView(
            String name,
            @Doc("what members subscribe to") String subscription,
            @Doc("the tenant of the members") @Nullable String tenant,

            @Doc("false if this node's configuration lacks the group, which still collects messages")
            boolean configured,

            GroupSettings settings,
            int members,
            int connected,
            @Doc("the messages that wait for a member") long queued,
            @Doc("their size") long queuedBytes,

            @Doc("the messages that members have and have not acknowledged")
            long leased,

            @Doc("the age of the oldest waiting message") long lagSeconds,
            long deadLetters,

            @Doc("whether the dead letters are at their limit, so that failed messages stay in the group")
            boolean deadLettersFull,

            @Doc("absent if the group keeps none") @OmitIfNull @Nullable
            HistoryView history) {}

    /** What a group could deliver again. */
    public record HistoryView(
            long messages,
            long bytes,

            @Doc("when the oldest message was published") @Nullable
            Instant oldest,

            @Doc("the last rewind") @Nullable RewindView rewind) {}

    /** The progress of a rewind. */
    public record RewindView(
            @OneOf({"running", "complete", "cancelled"}) String state,
            Instant requestedAt,

            @Doc("the messages that were counted before it started, or those that it has found so far if they are more")
            long expected,

            @Doc(
                    "the messages that members have got; if a complete rewind has fewer than expected, the others were skipped, had expired or were trimmed")
            long sent,

            @Doc("the messages that no connected member could receive, because of the ACL or its Maximum Packet Size")
            long skipped) {}

    /** The request of {@link #REWIND}. */
    public record RewindRequest(
            String name,

            @Doc("where to start: an age such as 90s, 15m, 1h or 7d, or a time such as 2030-01-31T12:00:00Z")
            String from,

            @Doc("where to end, in the same form; default: at the last message that the group has delivered") @Nullable
            String until,

            @Doc("a Topic Filter that selects the messages; default: all") @Nullable
            String filter,

            @JsonUnwrapped Confirmation confirmation) {}

    /** The response of {@link #REWIND}. Its effect counts the messages that are delivered again. */
    public record GroupRewound(
            Instant from,
            @Nullable Instant until,

            @Doc("when the oldest message of the history was published; earlier ones cannot be delivered") @Nullable
            Instant oldest,

            @Doc("the messages that wait for their first delivery; they are not counted, and follow the rewind")
            long queued,

            @Doc("the connected members; without one, the rewind waits")
            int connected,

            @Doc("whether an earlier request with this confirm has already started the rewind")
            boolean repeated,

            Effect effect) {}

    /** The response of {@link #CANCEL_REWIND}. */
    public record RewindCancelled(
            @Doc("about how many messages members had got") long sent) {}

    /** The stored settings of a group. */
    public record GroupSettings(
            @OneOf({"round-robin", "sticky", "hash-client-id", "hash-topic"})
            String strategy,

            @Doc("0: mqtt.queue.messages") int maxMessages,
            @Doc("0: mqtt.queue.bytes") long maxBytes,

            @OneOf({"default", "drop-newest", "drop-oldest", "refuse"})
            String overflow,

            @Doc("0: no limit") long maxAgeSeconds,
            @JsonUnwrapped HistoryLimits history,
            @JsonUnwrapped GroupRetries retries) {}

    /** How much history a group keeps. */
    public record HistoryLimits(
            @Doc("0: no history") long historySeconds,
            @Doc("0: no history") long historyBytes) {}

    /** When a group gives up a delivery, and when a message. */
    public record GroupRetries(
            @Doc("0: no limit") long ackTimeoutSeconds,
            @Doc("0: no limit") int maxDeliveries,
            long retryDelaySeconds,
            long maxRetryDelaySeconds) {}

    /** The request of {@link #DECLARE}. */
    public record DeclareRequest(
            String name,

            @Doc("the keys below groups.NAME and their values, such as filter: jobs/# and max-age: 7d") @Body
            Map<String, String> values,

            @JsonUnwrapped ChangeConfirmation confirmation) {}

    /** The response of {@link #DECLARE}. */
    public record GroupDeclared(
            @Doc("what members subscribe to") String subscription,
            @JsonUnwrapped ChangeStatus status) {}

    /** The request of {@link #DELETE}. */
    public record GroupDeletion(
            String name,

            @Doc(
                    "deletes all messages and dead letters; with confirm, it allows only more messages than in the dry run")
            @Default("false")
            boolean force,

            @JsonUnwrapped Confirmation confirmation) {}

    /** The response of {@link #DELETE}. */
    public record GroupDeleted(
            @Doc("the messages that the group had") long messages,

            @Doc("the members that keep the group and its messages until they leave")
            int members,

            @Doc("the deleted dead letters") long deadLetters,

            @Doc("these nodes declare the group again if their files have it")
            Missing missing,

            Effect effect) {}

    static final String NAME_OR_FILTER = "the name of a declared group, or $share/NAME/FILTER, percent-encoded";

    /** The request of {@link #OWNER}. */
    public record OwnerPath(@Doc(NAME_OR_FILTER) String name) {}

    /** The request of {@link #BIND}. */
    public record OwnerChange(
            @Doc(NAME_OR_FILTER) String name, @Body NewOwner owner) {}

    /** The value of {@link OwnerChange#owner}. */
    public record NewOwner(
            @Doc("the user name, within the group's tenant") String user) {}

    /** The response of {@link #OWNER} and {@link #BIND}. */
    public record GroupOwner(
            String subscription,

            @Doc("operator: members need a rule for the group; none: it belongs to the next member")
            @OneOf({"user", "anonymous", "operator", "none"})
            String kind,

            @Doc("the owner, if kind is user") @Nullable String user,
            @Doc("the roles whose users may join too") List<String> roles) {}
}
