package io.covey.routing;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scratch space for {@link RouteTable#match}. Each event loop reuses one instance, so that matching does not allocate.
 */
public final class MatchScratch {
    final LevelKey probe = new LevelKey();

    private @Nullable Destinations[] found = new Destinations[8];
    private int foundCount;

    /** Whether {@link #addPartition} was called since the last report. */
    private boolean hasPartitions;

    private long[] partitionBits = new long[1];
    private long[] shardBits = new long[1];

    void clear() {
        foundCount = 0;
    }

    void add(Destinations destinations) {
        if (foundCount == found.length) {
            found = Arrays.copyOf(found, 2 * foundCount);
        }
        found[foundCount++] = destinations;
    }

    void addPartition(int partition) {
        hasPartitions = true;
        partitionBits = set(partitionBits, partition);
    }

    /** Passes all destinations to the sink, each once. Returns false if there are none. */
    boolean report(boolean qosAbove0, @Nullable ShardAddress[] shards, RouteSink sink) {
        if (foundCount == 0 && !hasPartitions) {
            return false;
        }
        hasPartitions = false;
        int flag = qosAbove0 ? ShardRoute.WANTS_QOS_ABOVE_0 : ShardRoute.WANTS_QOS_0;
        for (int i = 0; i < foundCount; i++) {
            mark(found[i], qosAbove0, flag);
        }
        boolean any = false;
        for (int word = 0; word < partitionBits.length; word++) {
            for (long bits = partitionBits[word]; bits != 0; bits &= bits - 1) {
                sink.partition(word << 6 | Long.numberOfTrailingZeros(bits));
                any = true;
            }
            partitionBits[word] = 0;
        }
        for (int word = 0; word < shardBits.length; word++) {
            for (long bits = shardBits[word]; bits != 0; bits &= bits - 1) {
                ShardAddress shard = shards[word << 6 | Long.numberOfTrailingZeros(bits)];
                if (shard != null) {
                    sink.shard(shard);
                    any = true;
                }
            }
            shardBits[word] = 0;
        }
        for (int i = 0; i < foundCount; i++) {
            any |= reportShared(Objects.requireNonNull(found[i]), flag, shards, sink);
            found[i] = null; // otherwise this would keep an old route table in memory
        }
        foundCount = 0;
        return any;
    }

    /**
     * Passes the matching Shared Subscriptions to the sink. Each belongs to exactly one filter, so no deduplication is
     * needed.
     */
    private static boolean reportShared(
            Destinations destinations, int flag, @Nullable ShardAddress[] shards, RouteSink sink) {
        if (destinations.shared().isEmpty()) {
            return false;
        }
        boolean[] any = {false};
        destinations.shared().forEach((filter, group) -> {
            SharedRoute route = group.route(flag, shards);
            if (route != null) {
                sink.shared(route);
                any[0] = true;
            }
        });
        return any[0];
    }

    private void mark(@Nullable Destinations destinations, boolean qosAbove0, int flag) {
        if (destinations == null) {
            return;
        }
        if (qosAbove0) {
            for (int i = 0; i < destinations.partitionCount(); i++) {
                partitionBits = set(partitionBits, destinations.partition(i));
            }
        }
        for (int i = 0; i < destinations.shardCount(); i++) {
            if ((destinations.flags(i) & flag) != 0) {
                shardBits = set(shardBits, destinations.shard(i));
            }
        }
    }

    private static long[] set(long[] bits, int index) {
        int word = index >>> 6;
        long[] room = word < bits.length ? bits : Arrays.copyOf(bits, word + 1);
        room[word] |= 1L << index;
        return room;
    }
}
