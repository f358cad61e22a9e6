package io.covey.broker.delayed;

import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.CountingQuery;
import io.covey.broker.query.PagedQuery;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DelayedKey;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** Cancels delayed messages for the management API. Callbacks run once, within seconds, on an event loop. Thread-safe. */
public final class DelayedPort {
    /** After this timeout, a cancellation reports its progress. */
    private static final int MILLIS_MAX = 2_000;

    private final BucketQueries queries;
    private final Lanes lanes;

    /**
     * The outcome of a cancellation.
     *
     * @param missing the partitions that did not confirm; they may still apply the cancellation later
     */
    public record Cancelled(int messages, List<Integer> missing) {}

    public DelayedPort(BucketQueries queries, Lanes lanes) {
        this.queries = queries;
        this.lanes = lanes;
    }

    /** Returns the partition that stores the delayed messages of a publisher. */
    public int partitionOf(String clientId) {
        return lanes.partitionOfClient(clientId);
    }

    /** Cancels one message. A partition that does not exist has no messages. */
    public void cancel(int partition, DelayedKey key, Consumer<Cancelled> done) {
        int[] partitions = Arrays.stream(queries.allPartitions())
                .filter(each -> each == partition)
                .toArray();
        run(partitions, sending(new DelayedCommand.Cancel(key)), done);
    }

    /** Cancels all messages that a query selects. */
    public void cancel(DelayedQuery query, Consumer<Cancelled> done) {
        int[] partitions =
                query.clientId().isEmpty() ? queries.allPartitions() : new int[] {partitionOf(query.clientId())};
        PagedQuery.Reader<DelayedQuery.Item> reader = queries.hasSlices()
                ? queries.changing(
                        query,
                        (partition, item, counted) -> send(partition, new DelayedCommand.Cancel(item.key()), counted))
                : sending(new DelayedCommand.CancelMatching(query));
        run(partitions, reader, done);
    }

    private PagedQuery.Reader<DelayedQuery.Item> sending(DelayedCommand command) {
        return (partition, after, found) ->
                send(partition, command, messages -> found.accept(PagedQuery.Slice.only(List.of(), messages)));
    }

    private void send(int partition, DelayedCommand command, IntConsumer done) {
        lanes.lane(partition)
                .submit(command, true, result -> done.accept(((Result.DelayedCancelled) result).messages()));
    }

    private void run(int[] partitions, PagedQuery.Reader<DelayedQuery.Item> reader, Consumer<Cancelled> done) {
        queries.submit(
                CountingQuery.ofChanges(queries.unlessFull(reader)),
                partitions,
                MILLIS_MAX,
                page -> done.accept(new Cancelled(page.total(), page.missing())));
    }
}
