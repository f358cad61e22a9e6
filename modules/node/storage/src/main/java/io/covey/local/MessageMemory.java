package io.covey.local;

import io.covey.bucket.share.SpaceUse;
import io.covey.bucket.tenant.FairShare;
import java.util.BitSet;

/** The size of the queued messages under a memory limit, and what the other data leaves to them. */
record MessageMemory(long bytes, long bytesMax) {
    SpaceUse as(String limit, BitSet partitions) {
        return new SpaceUse(limit, partitions, bytes, bytesMax, FairShare.RESERVE_DIVISOR);
    }
}
