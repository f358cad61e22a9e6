package io.covey.broker.operator;

import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.CountingQuery;
import io.covey.broker.query.PagedQuery;
import io.covey.broker.query.QueryCallback;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists or deletes sessions in every bucket of the cluster at an operator's request. Confined to the event loop of the
 * node's last shard.
 */
public final class SessionSearch {
    /** After this timeout, a deletion reports its progress. */
    static final int DELETE_MILLIS_MAX = 3_000;

    private final BucketQueries queries;
    private final Lanes lanes;

    public SessionSearch(BucketQueries queries, Lanes lanes) {
        this.queries = queries;
        this.lanes = lanes;
    }

    /** Lists at most {@code max} sessions, the first ones in this order. */
    public void list(
            SessionSelection selection,
            MaintenanceCommand.SortOrder order,
            int max,
            QueryCallback<Result.SessionSummary> answer) {
        PagedQuery<Result.SessionSummary> query = queries.ranking(new RankedQuery.Selected(selection, order), max);
        queries.run(query, partitionsOf(selection), BucketQueries.MILLIS_MAX, answer);
    }

    /** Deletes offline sessions. After {@link #DELETE_MILLIS_MAX} it reports its progress and continues in the background. */
    public void end(SessionSelection selection, QueryCallback<Result.SessionSummary> answer) {
        PagedQuery.Reader<Result.SessionSummary> reader;
        if (selection.pattern()) {
            // The deletion checks the offline time again, because the client may have reconnected since the search.
            reader = queries.changing(
                    new RankedQuery.Selected(selection, MaintenanceCommand.SortOrder.ABSENT),
                    (partition, session, done) -> delete(
                            partition,
                            new SessionSelection(session.clientId(), false, selection.offlineMillisMin()),
                            deleted -> done.accept(deleted.sessions())));
        } else {
            reader = (partition, after, found) -> delete(
                    partition,
                    selection,
                    deleted -> found.accept(new PagedQuery.Slice<>(List.of(), deleted.sessions(), deleted.more(), "")));
        }
        queries.run(CountingQuery.ofChanges(reader), partitionsOf(selection), DELETE_MILLIS_MAX, answer);
    }

    private void delete(int partition, SessionSelection selection, Consumer<Result.SessionsDeleted> done) {
        lanes.ask(
                partition,
                new MaintenanceCommand.DeleteSessions(selection),
                result -> done.accept((Result.SessionsDeleted) result));
    }

    private int[] partitionsOf(SessionSelection selection) {
        return selection.pattern()
                ? queries.allPartitions()
                : new int[] {lanes.partitionOfClient(selection.clientIds())};
    }
}
