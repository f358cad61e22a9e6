package io.covey.broker.operator;

import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.CountingQuery;
import io.covey.broker.query.MergedListing;
import io.covey.broker.query.PagedQuery;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.retained.RetainedReads;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.retained.TopicOrder;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Runs an operator's topic queries against the cluster's buckets. Confined to the event loop of the node's last shard.
 */
public final class TopicSearch {
    /** After this timeout, the results so far are returned. */
    static final int MILLIS_MAX = BucketQueries.MILLIS_MAX;

    private final BucketQueries queries;
    private final Lanes lanes;
    private final RetainedReads retainedReads;

    public TopicSearch(BucketQueries queries, Lanes lanes, RetainedReads retainedReads) {
        this.queries = queries;
        this.lanes = lanes;
        this.retainedReads = retainedReads;
    }

    /** Finds the durable sessions that match a topic, at most {@code max} per partition. */
    public void receivers(String topic, int max, QueryCallback<Result.MatchingSubscription> answer) {
        PagedQuery.Reader<Result.MatchingSubscription> reader =
                queries.reader(new MaintenanceCommand.FindSubscriptions(topic, max), result -> {
                    Result.SubscriptionList found = (Result.SubscriptionList) result;
                    return PagedQuery.Slice.only(found.first(), found.selected());
                });
        queries.run(new CountingQuery<>(reader, all -> all), queries.allPartitions(), MILLIS_MAX, answer);
    }

    /**
     * Lists retained messages in topic order.
     *
     * @param wanted selects among the messages that match the filter
     * @param kept returns what the page keeps of a message
     * @param after the topic after which the page begins, or the empty string
     * @param max the page size, at least 1
     */
    public void retained(
            String filter,
            Predicate<Message> wanted,
            UnaryOperator<Message> kept,
            String after,
            int max,
            QueryCallback<Message> answer) {
        int[] partitions =
                TopicFilters.hasWildcard(filter) ? queries.allPartitions() : new int[] {lanes.partitionOfTopic(filter)};
        PagedQuery.Reader<Message> reader = (partition, from, found) -> retainedReads.read(
                partition,
                filter,
                from,
                page -> found.accept(PagedQuery.Slice.upTo(
                        page.after(),
                        page.messages().stream().filter(wanted).map(kept).toList(),
                        page.more())));
        queries.run(
                new MergedListing<>(reader, TopicOrder.LEVEL_BY_LEVEL, Message::topic, after, max),
                partitions,
                MILLIS_MAX,
                answer);
    }
}
