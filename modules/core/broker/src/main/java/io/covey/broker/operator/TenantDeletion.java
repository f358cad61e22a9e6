package io.covey.broker.operator;

import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.CountingQuery;
import io.covey.broker.query.PagedQuery;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.tenant.SharedBacklog;
import java.util.List;
import java.util.function.Consumer;

/** Deletes a tenant's offline sessions, delayed messages and retained messages from all buckets. Thread-safe. */
public final class TenantDeletion {
    private final BucketQueries queries;
    private final Lanes lanes;

    public TenantDeletion(BucketQueries queries, Lanes lanes) {
        this.queries = queries;
        this.lanes = lanes;
    }

    /**
     * Starts the deletion. After a few seconds it reports its progress, and continues in the background.
     *
     * @param done receives the number of deletions, and the partitions in which the tenant still has something
     */
    public void run(String tenant, Consumer<QueryPage<Integer>> done) {
        PagedQuery.Reader<Integer> reader = (partition, after, found) ->
                lanes.ask(partition, new MaintenanceCommand.DeleteTenant(tenant), result -> {
                    Result.SessionsDeleted deleted = (Result.SessionsDeleted) result;
                    boolean isStuck = deleted.more() && deleted.sessions() == 0;
                    found.accept(new PagedQuery.Slice<>(
                            isStuck ? List.of(partition) : List.of(),
                            deleted.sessions(),
                            deleted.more() && !isStuck,
                            ""));
                });
        queries.submit(
                new CountingQuery<>(queries.unlessFull(reader), all -> all),
                queries.allPartitions(),
                SessionSearch.DELETE_MILLIS_MAX,
                done);
    }

    /** Counts a tenant's messages in the histories of groups, once per partition. Needs a format version with histories. */
    public void countHistory(String tenant, Consumer<QueryPage<Long>> done) {
        PagedQuery.Reader<Long> reader = (partition, after, found) -> lanes.ask(
                partition,
                new MaintenanceCommand.CountTenantHistory(tenant),
                result -> found.accept(new PagedQuery.Slice<>(
                        List.of((long) ((Result.MessagesDropped) result).messages()), 1, false, "")));
        queries.submit(
                new CountingQuery<>(queries.unlessFull(reader), all -> all),
                queries.allPartitions(),
                BucketQueries.MILLIS_MAX,
                done);
    }

    /** Lists the backends, groups, bridges and sinks that still have messages of a tenant, once per partition. */
    public void findHolders(String tenant, Consumer<QueryPage<String>> done) {
        PagedQuery.Reader<String> reader =
                (partition, after, found) -> lanes.ask(partition, new MaintenanceCommand.ReadTenants(0), result -> {
                    List<String> holders = ((Result.TenantUsages) result)
                            .shared().stream()
                                    .filter(each -> each.tenants().messages(tenant) > 0)
                                    .map(SharedBacklog::consumer)
                                    .toList();
                    found.accept(new PagedQuery.Slice<>(holders, holders.size(), false, ""));
                });
        queries.submit(
                new CountingQuery<>(queries.unlessFull(reader), all -> all),
                queries.allPartitions(),
                BucketQueries.MILLIS_MAX,
                done);
    }
}
