package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.Origin;

/**
 * Tells buckets when they may forget the publish numbers of a QoS 2 publisher. Each publish says so to the buckets that it goes to; this class remembers the
 * others and tells them now and then. After a takeover nobody remembers them, and the buckets forget the numbers after an hour. Owned by the shard's
 * loop.
 */
final class DeduplicationWatermarks {
    private final Lanes lanes;
    private final String source;
    private final long incarnation;
    /** By partition, the highest number that its bucket may still remember; 0 for none. */
    private final long[] highest;

    private long floor;

    DeduplicationWatermarks(Lanes lanes, String clientId, long incarnation) {
        this.lanes = lanes;
        this.source = Origin.ofClient(clientId, incarnation, 1, 1).source();
        this.incarnation = incarnation;
        this.highest = new long[lanes.count()];
    }

    void sent(long number, int[] partitions) {
        for (int partition : partitions) {
            sent(number, partition);
        }
    }

    void sent(long number, int partition) {
        highest[partition] = Math.max(highest[partition], number);
    }

    void raise(long newFloor) {
        floor = Math.max(floor, newFloor);
    }

    /** Tells the buckets that may forget all their numbers. */
    void flush() {
        for (int partition = 0; partition < highest.length; partition++) {
            if (highest[partition] > 0 && highest[partition] < floor) {
                highest[partition] = 0;
                lanes.lane(partition).submit(new Command.RaiseFloor(source, incarnation, floor), false, result -> {});
            }
        }
    }
}
