package io.covey.broker.operator;

import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.QueryPage;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueName;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs {@link RankedQuery}s for the management API. Callbacks run on an event loop. Thread-safe. */
public final class RankingPort {
    private final List<LocalClients> shards;
    private final BucketQueries queries;
    private final ShardStatus status;

    public RankingPort(List<LocalClients> shards, BucketQueries queries, ShardStatus status) {
        this.shards = shards;
        this.queries = queries;
        this.status = status;
    }

    /** Returns whether the node is serving clients. If not, no partition responds. */
    public boolean isServing() {
        return status.isServing();
    }

    /** Queries all buckets that may have results. Calls {@code done} once, within seconds. */
    public <T> void rank(RankedQuery<T> query, int max, Consumer<QueryPage<T>> done) {
        queries.submit(queries.ranking(query, max), partitionsOf(query), BucketQueries.MILLIS_MAX, done);
    }

    private int[] partitionsOf(RankedQuery<?> query) {
        int[] all = queries.allPartitions();
        if (query instanceof RankedQuery.Sessions sessions && !sessions.scans()) {
            return sessions.filter().only().stream()
                    .mapToInt(clientId -> Partitions.ofClient(clientId, all.length))
                    .distinct()
                    .toArray();
        }
        return query instanceof GroupQueuesQuery group
                ? IntStream.range(0, GroupQueuesQuery.QUEUES_MAX)
                        .map(part -> QueueName.ofGroup(group.filter(), part).partition(all.length))
                        .distinct()
                        .toArray()
                : all;
    }

    /**
     * Lists the subscriptions of this node's transient sessions, which buckets do not store.
     *
     * @param done called once per shard
     */
    public void rankTransient(
            RankedQuery.Subscriptions query, int max, Consumer<QueryPage<Result.MatchingSubscription>> done) {
        shards.forEach(each -> each.rankTransient(query, max, done));
    }
}
