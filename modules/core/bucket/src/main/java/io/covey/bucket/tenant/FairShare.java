package io.covey.bucket.tenant;

import java.util.stream.LongStream;

/** Max-min fairness: when something has to shrink, the largest parts shrink first, to a common size. */
public final class FairShare {
    private FairShare() {}

    /** Returns the size to which the larger parts must be cut, so that all together have at most {@code total}. */
    public static long of(LongStream sizes, long total) {
        long[] sorted = sizes.sorted().toArray();
        long left = Math.max(0, total);
        for (int i = 0; i < sorted.length; i++) {
            long share = left / (sorted.length - i);
            if (sorted[i] > share) {
                return share;
            }
            left -= sorted[i];
        }
        return Long.MAX_VALUE;
    }
}
