package io.covey.broker.query;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Runs every operator request that goes to many buckets, with a timeout. Confined to the shard's event loop. */
public final class BucketQueries {
    /** The timeout of a read. It leaves time to query the nodes afterwards and still respond within 2 s. */
    public static final int MILLIS_MAX = 1_300;

    /** A scan without a cursor outlasts its timeout while it advances in each period of this length. */
    static final int PROGRESS_MILLIS = 300;

    /** The timeout of a scan that keeps advancing. Below the response timeout of the command line. */
    static final int SCAN_MILLIS_MAX = 3_500;

    /** The number of items that a bulk change reads and changes at a time in one bucket. */
    private static final int CHANGES_MAX = 256;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final SliceThrottle throttle;

    public BucketQueries(EventLoop loop, ShardStatus status, Lanes lanes) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.throttle = new SliceThrottle(loop);
    }

    /** Returns all partitions. Thread-safe. */
    public int[] allPartitions() {
        return IntStream.range(0, lanes.count()).toArray();
    }

    /** Returns a reader that sends the same query to each bucket. Thread-safe. */
    public <T> PagedQuery.Reader<T> reader(MaintenanceCommand query, Function<Result, PagedQuery.Slice<T>> slice) {
        return unlessFull(
                (partition, after, found) -> lanes.ask(partition, query, result -> found.accept(slice.apply(result))));
    }

    /** Returns a query for the first {@code max} items of the cluster, and the number of all matches. Thread-safe. */
    public <T> PagedQuery<T> ranking(RankedQuery<T> query, int max) {
        if (query.scans()) {
            SlicedRanking<T> slices = new SlicedRanking<>(lanes, throttle, query, max, false);
            return new CountingQuery<>(unlessFull(slices), slices::select);
        }
        PagedQuery.Reader<T> reader = reader(new MaintenanceCommand.Rank(query, max), result -> {
            Result.Ranked found = (Result.Ranked) result;
            return PagedQuery.Slice.only(
                    found.first().stream().map(query.itemType()::cast).toList(), found.total());
        });
        return new CountingQuery<>(reader, all -> query.merge(all, max));
    }

    /** Returns a reader of all matches in the order of the scan, {@code max} at a time.  */
    public <T> PagedQuery.Reader<T> pages(RankedQuery<T> query, int max) {
        return new SlicedRanking<>(lanes, throttle, query, max, true);
    }

    /** Starts a slice of a scan when few others are in flight. It gets a callback to run after its response. */
    public void throttle(Consumer<Runnable> slice) {
        throttle.submit(slice);
    }

    /** Changes one item in its bucket. */
    public interface Change<T> {
        /** @param done receives the number of changed items, which is 0 if the item no longer qualifies */
        void apply(int partition, T item, IntConsumer done);
    }

    /**
     * Returns a reader that changes each match with a command of its own, and counts the changes. Only the owner
     * searches, so backups and recovery do not scan.
     */
    public <T> PagedQuery.Reader<T> changing(RankedQuery<T> query, Change<T> change) {
        PagedQuery.Reader<T> pages = pages(query, CHANGES_MAX);
        return (partition, after, found) -> pages.read(partition, after, slice -> {
            int[] pending = {slice.items().size() + 1};
            int[] changed = {0};
            IntConsumer done = count -> {
                changed[0] += count;
                if (--pending[0] == 0) {
                    found.accept(new PagedQuery.Slice<>(List.of(), changed[0], slice.more(), slice.after()));
                }
            };
            slice.items().forEach(item -> change.apply(partition, item, done));
            done.accept(0);
        });
    }

    /** Makes a reader skip full lanes: a page that polls must not pile up requests for an unavailable partition. */
    public <T> PagedQuery.Reader<T> unlessFull(PagedQuery.Reader<T> reader) {
        return (partition, after, found) -> {
            if (!lanes.lane(partition).isFull()) {
                reader.read(partition, after, found);
            }
        };
    }

    /** Runs a query, and reports the results so far after {@code millisMax}. */
    public <T> void run(PagedQuery<T> query, int[] partitions, int millisMax, QueryCallback<T> answer) {
        if (status.takesClients()) {
            start(query, partitions, millisMax, answer::found);
        } else {
            answer.unavailable("this node is not serving clients");
        }
    }

    /** Runs a query from any thread. If the node is not serving, all partitions are reported as missing. */
    public <T> void submit(PagedQuery<T> query, int[] partitions, int millisMax, Consumer<QueryPage<T>> done) {
        loop.submit(() -> {
            if (status.takesClients()) {
                start(query, partitions, millisMax, done);
            } else {
                done.accept(new QueryPage<>(
                        List.of(),
                        0,
                        null,
                        Arrays.stream(partitions).sorted().boxed().toList()));
            }
        });
    }

    private <T> void start(PagedQuery<T> query, int[] partitions, int millisMax, Consumer<QueryPage<T>> done) {
        if (query.hasCursor()) {
            loop.schedule(1_000L * millisMax, query::report);
        } else {
            long startMillis = loop.monotonicMillis();
            loop.schedule(1_000L * Math.max(0, millisMax - PROGRESS_MILLIS), () -> {
                query.takeAdvanced();
                reportWhenStalled(query, startMillis + SCAN_MILLIS_MAX);
            });
        }
        query.start(partitions, done);
    }

    private void reportWhenStalled(PagedQuery<?> query, long untilMillis) {
        if (query.isReported()) {
            return;
        }
        loop.schedule(1_000L * PROGRESS_MILLIS, () -> {
            if (query.takeAdvanced() && loop.monotonicMillis() + PROGRESS_MILLIS <= untilMillis) {
                reportWhenStalled(query, untilMillis);
            } else {
                query.report();
            }
        });
    }
}
