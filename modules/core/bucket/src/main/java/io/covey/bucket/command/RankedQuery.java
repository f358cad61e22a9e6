package io.covey.bucket.command;

import io.covey.bucket.model.SelfTestClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A read-only query that each bucket answers with its first items in some order, and with the number of all matches.
 * Merging the buckets' results gives the first items of the cluster.
 *
 * @param <T> the type of the items
 */
public sealed interface RankedQuery<T>
        permits RankedQuery.Sessions,
                RankedQuery.Selected,
                RankedQuery.Subscriptions,
                RankedQuery.Groups,
                RankedQuery.OldestRetained,
                RankedQuery.RetainedLevel,
                GroupQueuesQuery,
                DeclaredGroupsQuery,
                DelayedQuery,
                UserDataQuery {
    /** Returns the type of the items. */
    Class<T> itemType();

    /** Returns the total order of the items. */
    Comparator<T> order();

    /** Merges the items of several buckets into the first {@code max} of all. */
    default List<T> merge(List<T> items, int max) {
        return items.stream().sorted(order()).limit(max).toList();
    }

    /** Returns whether the query's work grows with the bucket, so that it must run as {@code RankSlice}s. */
    default boolean scans() {
        return false;
    }

    /** A sort key of sessions. The ordinals are serialized, so do not reorder the constants. */
    enum SessionKey {
        CLIENT_ID,
        QUEUE_MESSAGES,
        DROPPED,
        /** Connected sessions sort as if they had disconnected last. */
        DISCONNECTED_AT;

        private long of(Result.SessionSummary session) {
            return switch (this) {
                case CLIENT_ID -> 0;
                case QUEUE_MESSAGES -> session.queueMessages();
                case DROPPED -> session.droppedByQueueLimit();
                case DISCONNECTED_AT -> session.connected() ? Long.MAX_VALUE : session.disconnectedAtMillis();
            };
        }
    }

    /** Sorts the sessions that match a filter. Ties are sorted by client id. */
    record Sessions(SessionFilter filter, SessionKey key, boolean descending)
            implements RankedQuery<Result.SessionSummary> {
        @Override
        public Class<Result.SessionSummary> itemType() {
            return Result.SessionSummary.class;
        }

        @Override
        public Comparator<Result.SessionSummary> order() {
            Comparator<Result.SessionSummary> byId = Comparator.comparing(Result.SessionSummary::clientId);
            Comparator<Result.SessionSummary> byKey =
                    key == SessionKey.CLIENT_ID ? byId : Comparator.comparingLong(key::of);
            return (descending ? byKey.reversed() : byKey).thenComparing(byId);
        }

        @Override
        public boolean scans() {
            return filter.only().isEmpty();
        }
    }

    /** Sorts the sessions of a selection. */
    record Selected(SessionSelection selection, MaintenanceCommand.SortOrder sortOrder)
            implements RankedQuery<Result.SessionSummary> {
        @Override
        public Class<Result.SessionSummary> itemType() {
            return Result.SessionSummary.class;
        }

        @Override
        public Comparator<Result.SessionSummary> order() {
            return sortOrder.comparator();
        }

        @Override
        public boolean scans() {
            return selection.pattern();
        }
    }

    /** Lists the subscriptions whose Topic Filter and client id contain these strings, sorted by filter. */
    record Subscriptions(String filterPart, String clientIdPart) implements RankedQuery<Result.MatchingSubscription> {
        @Override
        public Class<Result.MatchingSubscription> itemType() {
            return Result.MatchingSubscription.class;
        }

        @Override
        public Comparator<Result.MatchingSubscription> order() {
            return Comparator.comparing(Result.MatchingSubscription::filter)
                    .thenComparing(Result.MatchingSubscription::clientId);
        }

        @Override
        public boolean scans() {
            return true;
        }

        /** Returns whether the query selects a subscription. */
        public boolean includes(String clientId, String filter) {
            return filter.contains(filterPart) && clientId.contains(clientIdPart) && !SelfTestClient.matches(clientId);
        }
    }

    /** Lists the Shared Subscription groups whose filter contains a string, the longest queue first. */
    record Groups(String filterPart) implements RankedQuery<GroupSummary> {
        @Override
        public Class<GroupSummary> itemType() {
            return GroupSummary.class;
        }

        @Override
        public Comparator<GroupSummary> order() {
            return Comparator.comparingInt(GroupSummary::messages).reversed().thenComparing(GroupSummary::filter);
        }
    }

    /**
     * A Shared Subscription group.
     *
     * @param messages the messages that wait for a member
     * @param assigned the messages that members have been given and have not acknowledged yet
     * @param oldestAtMillis the publish time of the oldest waiting message, or -1 if there is none
     */
    record GroupSummary(
            String filter, int members, int connected, int messages, long bytes, long assigned, long oldestAtMillis) {}

    /**
     * Lists the retained messages that match a Topic Filter, oldest first.
     *
     * @param topicPart a lower-case string that the topic must contain, ignoring case
     * @param untilMillis the latest publish time
     */
    record OldestRetained(String filter, String topicPart, long untilMillis) implements RankedQuery<RetainedTopic> {
        @Override
        public Class<RetainedTopic> itemType() {
            return RetainedTopic.class;
        }

        @Override
        public Comparator<RetainedTopic> order() {
            return Comparator.comparingLong(RetainedTopic::publishedAtMillis).thenComparing(RetainedTopic::topic);
        }

        @Override
        public boolean scans() {
            return true;
        }
    }

    /** The topic and publish time of a retained message. */
    record RetainedTopic(String topic, long publishedAtMillis) {}

    /**
     * Lists one level of the tree of retained topics, sorted by name. The count is of the listed names only.
     *
     * @param prefix the preceding levels, each followed by a slash
     * @param from the first name to list
     */
    record RetainedLevel(String prefix, String from) implements RankedQuery<Branch> {
        @Override
        public Class<Branch> itemType() {
            return Branch.class;
        }

        @Override
        public Comparator<Branch> order() {
            return Comparator.comparing(Branch::name);
        }

        @Override
        public List<Branch> merge(List<Branch> items, int max) {
            Map<String, Branch> byName = new TreeMap<>();
            items.forEach(branch -> byName.merge(branch.name(), branch, Branch::plus));
            return byName.values().stream().limit(max).toList();
        }
    }

    /**
     * A name in the tree of retained topics.
     *
     * @param retained whether the topic that ends with this name has a retained message
     * @param below the number of retained messages in deeper levels
     */
    record Branch(String name, boolean retained, int below) {
        private Branch plus(Branch other) {
            return new Branch(name, retained || other.retained, below + other.below);
        }
    }
}
