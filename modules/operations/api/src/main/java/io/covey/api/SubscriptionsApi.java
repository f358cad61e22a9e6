package io.covey.api;

import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that list subscriptions and Shared Subscription groups. */
public final class SubscriptionsApi {
    public static final Endpoint<ReceiverQuery, ReceiverList> RECEIVERS = Endpoint.get("/api/v1/subscriptions")
            .id("getSubscriptions")
            .summary("List the subscriptions that match a topic")
            .build(ReceiverQuery.class, ReceiverList.class);

    public static final Endpoint<SubscriptionQuery, SubscriptionList> LIST = Endpoint.get("/api/v1/subscriptions/all")
            .id("getAllSubscriptions")
            .summary("List subscriptions, ordered by Topic Filter")
            .build(SubscriptionQuery.class, SubscriptionList.class);

    public static final Endpoint<GroupQuery, GroupList> GROUPS = Endpoint.get("/api/v1/subscriptions/groups")
            .id("getSharedGroups")
            .summary("List Shared Subscription groups, the longest queue first")
            .build(GroupQuery.class, GroupList.class);

    public static final Endpoint<GroupKey, GroupDetails> GROUP = Endpoint.get("/api/v1/subscriptions/group")
            .id("getSharedGroup")
            .summary("Measure a Shared Subscription group for one second, and list its members, lagging ones first")
            .error(404, "The group does not exist")
            .build(GroupKey.class, GroupDetails.class);

    public static final Endpoint<Void, GroupDropList> GROUP_DROPS = Endpoint.get("/api/v1/subscriptions/drops")
            .id("getSharedGroupDrops")
            .summary("List the Shared Subscription groups that have dropped messages")
            .description("Each node counts since its start, for the 10,000 groups with the latest drops.")
            .build(Void.class, GroupDropList.class);

    private SubscriptionsApi() {}

    /** The response of {@link #GROUP_DROPS}. */
    public record GroupDropList(List<GroupDrops> groups, Missing missing) {}

    /** An element of {@link GroupDropList#groups}. */
    public record GroupDrops(
            @Doc("$share/NAME/FILTER, with the prefix of its tenant")
            String group,

            @Doc("what members subscribe to") String subscription,
            @Doc("the tenant of the members") @Nullable String tenant,

            @Doc("the messages that did not fit in the group, expired or were evicted")
            long dropped) {}

    /** The request of {@link #RECEIVERS}. */
    public record ReceiverQuery(
            @Doc("a Topic Name") String topic,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit) {}

    /** The response of {@link #RECEIVERS}. */
    public record ReceiverList(List<Subscriber> receivers, long total, Missing missing) {}

    /** An element of {@link ReceiverList#receivers}. */
    public record Subscriber(
            String clientId,
            @OneOf({"connected", "away"}) String state,
            String filter,
            int qos,

            @Doc("the Shared Subscription group; each message goes to one of its members") @Nullable
            String share) {}

    /** The request of {@link #LIST}. */
    public record SubscriptionQuery(
            @Doc("a substring of the Topic Filter") @Default("")
            String contains,

            @Doc("a substring of the client id") @Default("")
            String clientId,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit) {}

    /** The response of {@link #LIST}. */
    public record SubscriptionList(List<Subscriber> subscriptions, long total, Missing missing) {}

    /** The request of {@link #GROUPS}. */
    public record GroupQuery(
            @Doc("a substring of $share/GROUP/FILTER") @Default("")
            String contains,

            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit) {}

    /** The response of {@link #GROUPS}. */
    public record GroupList(List<GroupStatus> groups, long total, Missing missing) {}

    /** An element of {@link GroupList#groups}. */
    public record GroupStatus(
            String share,
            String filter,
            long members,
            long connected,
            @Doc("the messages that wait for a member") long queueMessages,
            long queueBytes,

            @Doc("the queued messages that members have been given")
            long unacknowledged,

            @Doc("the publish time of the oldest waiting message") @Nullable
            Instant oldestAt) {}

    /** The request of {@link #GROUP}. */
    public record GroupKey(
            @Doc("the NAME of $share/NAME/FILTER") String share,
            @Doc("the FILTER of $share/NAME/FILTER") String filter,

            @Doc("the maximum number of members") @Range(min = 1, max = 1_000) @Default("100")
            int limit) {}

    /** The response of {@link #GROUP}. */
    public record GroupDetails(
            String share,
            String filter,

            @OneOf({"round-robin", "sticky", "hash-client-id", "hash-topic"})
            String strategy,

            GroupQueues queues,

            @Doc("the messages that wait for a member, without those set aside")
            long waiting,

            @Doc("the messages that members hold") long leased,

            @Doc("the messages that no connected member may or can receive")
            long setAside,

            List<GroupMemberStatus> members,
            @Doc("the number of members") long total,
            Missing missing) {}

    /** The value of {@link GroupDetails#queues}. */
    public record GroupQueues(
            int count,

            @Doc("publisher or topic; null if the group is not spread") @Nullable
            String spreadBy,

            @Doc("whether spreadBy no longer keeps the order of the strategy")
            boolean keyMismatch,

            @Doc("spread, or why the group is not")
            @OneOf({"spread", "below-threshold", "disabled", "sticky", "low-limits", "partition-limit", "set-aside"})
            String state) {}

    /** An element of {@link GroupDetails#members}. */
    public record GroupMemberStatus(
            String clientId,
            boolean connected,

            @Doc("whether it is overdue, or much slower than the median member")
            boolean lagging,

            @Doc("any of busy, overdue, denied-topics, size-limit and skipped")
            List<String> conditions,

            @Doc("its unacknowledged and prefetched messages")
            long held,

            @Doc("the publish time of the oldest one, except QoS 2 messages in its session") @Nullable
            Instant oldestAt,

            @Doc("the messages that its connection has completed")
            long completed,

            long completedPerSecond,

            @Doc("an estimate of the waiting messages of its keys; null for round-robin") @Nullable
            Long waitingEstimate) {}
}
