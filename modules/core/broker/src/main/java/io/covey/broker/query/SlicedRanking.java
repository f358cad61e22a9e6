package io.covey.broker.query;

import io.covey.broker.lane.Lanes;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a query that scans, slice by slice. Once it has a full page, it sends the page's last item along, so that the
 * buckets list only better ones. Confined to the shard's event loop.
 */
final class SlicedRanking<T> implements PagedQuery.Reader<T> {

    private final Lanes lanes;
    private final SliceThrottle throttle;
    private final RankedQuery<T> query;
    private final int max;
    private final boolean paged;
    private @Nullable T bound;

    /** @param paged see {@link MaintenanceCommand.RankSlice} */
    SlicedRanking(Lanes lanes, SliceThrottle throttle, RankedQuery<T> query, int max, boolean paged) {
        this.lanes = lanes;
        this.throttle = throttle;
        this.query = query;
        this.max = max;
        this.paged = paged;
    }

    @Override
    public void read(int partition, String after, Consumer<PagedQuery.Slice<T>> found) {
        MaintenanceCommand.Rank rank = new MaintenanceCommand.Rank(query, max);
        throttle.submit(responded ->
                lanes.ask(partition, new MaintenanceCommand.RankSlice(rank, paged, after, bound), result -> {
                    responded.run();
                    Result.RankedSlice slice = (Result.RankedSlice) result;
                    List<T> items =
                            slice.first().stream().map(query.itemType()::cast).toList();
                    found.accept(new PagedQuery.Slice<>(items, slice.total(), slice.more(), slice.after()));
                }));
    }

    /** Returns the first of these items, and makes the last of a full page the bound of later reads. */
    List<T> select(List<T> items) {
        List<T> first = query.merge(items, max);
        if (first.size() == max) {
            bound = first.get(max - 1);
        }
        return first;
    }
}
