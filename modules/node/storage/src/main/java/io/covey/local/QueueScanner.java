package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.share.SizeCensus;
import io.covey.bucket.spill.SpillPlanner.Summary;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the queues of this node's replicas in slices, and keeps a census of their sizes. Confined to one thread. */
final class QueueScanner {
    private static final long TIMEOUT_SECONDS = 5;

    /** A million queues are listed about once a minute, and a few in every round. */
    private static final long NANOS_PER_QUEUE = 50_000;

    private static final Logger LOG = LoggerFactory.getLogger(QueueScanner.class);

    private final SpillHost host;
    private final QueueSpaces spaces;
    private final int partitions;
    private final Map<Integer, SizeCensus> censuses = new HashMap<>();
    private long nextScanNanos = System.nanoTime();

    private record Slice(List<Summary> summaries, int slices, long nowMillis) {}

    QueueScanner(SpillHost host, QueueSpaces spaces, int partitions) {
        this.host = host;
        this.spaces = spaces;
        this.partitions = partitions;
    }

    boolean isDue() {
        return System.nanoTime() - nextScanNanos >= 0;
    }

    /** Lists all queues, and returns those that are the largest or the next victims. */
    List<EvictionOrder.Queue> scan() throws InterruptedException {
        List<EvictionOrder.Queue> shortlist = new ArrayList<>();
        long count = 0;
        for (int partition = 0; partition < partitions; partition++) {
            List<EvictionOrder.Queue> found = new ArrayList<>();
            SizeCensus census = new SizeCensus();
            Slice slice = read(partition, 0);
            for (int next = 1; slice != null; next++) {
                for (Summary summary : slice.summaries) {
                    found.add(new EvictionOrder.Queue(partition, summary));
                    census.add(summary.size(slice.nowMillis));
                }
                if (next >= slice.slices) {
                    censuses.put(partition, census); // a partition that does not respond keeps its last one
                    break;
                }
                slice = read(partition, next);
            }
            count += found.size();
            shortlist.addAll(EvictionOrder.shortlist(found));
        }
        nextScanNanos = System.nanoTime() + NANOS_PER_QUEUE * count;
        return shortlist;
    }

    /** Returns the queues of the first slice of each bucket, which has all that cannot be evicted. */
    List<EvictionOrder.Queue> firstSlices() throws InterruptedException {
        List<EvictionOrder.Queue> found = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            Slice slice = read(partition, 0);
            for (Summary summary : slice == null ? List.<Summary>of() : slice.summaries) {
                found.add(new EvictionOrder.Queue(partition, summary));
            }
        }
        return found;
    }

    /** Returns the sizes of the queues in these partitions at the last {@link #scan}. */
    SizeCensus censusOf(BitSet selected) {
        SizeCensus sum = new SizeCensus();
        censuses.forEach((partition, census) -> {
            if (selected.get(partition)) {
                sum.addAll(census);
            }
        });
        return sum;
    }

    private @Nullable Slice read(int partition, int slice) throws InterruptedException {
        boolean inMemory = spaces.isInMemory();
        return ofBucket(
                partition,
                new Slice(List.of(), 0, 0),
                bucket -> inMemory
                        ? new Slice(
                                bucket.spilled().inventory().inMemory(slice),
                                bucket.spilled().inventory().slicesInMemory(),
                                bucket.timeMillis())
                        : new Slice(
                                bucket.spilled().summaries(slice),
                                bucket.spilled().summarySlices(),
                                bucket.timeMillis()));
    }

    /** Reads a bucket on its partition's thread. Returns null if the partition is unavailable. */
    <T> @Nullable T ofBucket(int partition, T withoutReplica, Function<Bucket, T> reader) throws InterruptedException {
        return await(host.onReplica(
                partition, replica -> replica == null ? withoutReplica : reader.apply(replica.bucket())));
    }

    /** Returns null if the partition is unavailable. The next round tries again. */
    static <T> @Nullable T await(CompletableFuture<T> result) throws InterruptedException {
        try {
            return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException busy) {
            LOG.debug("a partition did not respond in time to the maintenance of its queues");
            return null;
        } catch (ExecutionException failure) {
            LOG.warn("the maintenance of a partition's queues failed, retrying", failure.getCause());
            return null;
        }
    }
}
