package io.covey.bucket.tenant;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Max-min fairness: when something has to shrink, the largest parts shrink first, to a common size. */
public final class FairShare {
    /** The largest tenants or queues cannot use this fraction of a limit. */
    public static final int RESERVE_DIVISOR = 4;

    private FairShare() {}

    /** Returns whether only the reserve of a limit is left. */
    public static boolean isShort(long used, long limit) {
        return used > limit - limit / RESERVE_DIVISOR;
    }

    /**
     * Returns the tenants that must stop using a common limit. The largest stops where the reserve begins. The shares
     * shrink with the free space, so that a second flood leaves some of it too.
     *
     * @param used includes what belongs to no tenant, which counts as one more tenant
     */
    public static Set<String> exceeding(Set<String> tenants, ToLongFunction<String> size, long used, long limit) {
        if (!isShort(used, limit)) {
            return Set.of();
        }
        long rest = Math.max(0, used - tenants.stream().mapToLong(size).sum());
        long share = of(
                LongStream.concat(tenants.stream().mapToLong(size), LongStream.of(rest)),
                Math.max(limit / RESERVE_DIVISOR, (RESERVE_DIVISOR - 1) * (limit - used)));
        return tenants.stream().filter(each -> size.applyAsLong(each) > share).collect(Collectors.toSet());
    }

    /** Returns how much of this use counts against a ceiling. A small tenant may exceed a ceiling by a quarter. */
    public static long charged(long used, boolean smallTenant) {
        return smallTenant ? used * RESERVE_DIVISOR / (RESERVE_DIVISOR + 1) : used;
    }

    /** Returns the size to which the larger parts must be cut, so that all together have at most {@code total}. */
    public static long of(LongStream sizes, long total) {
        SortedMap<Long, Long> counts = new TreeMap<>();
        sizes.forEach(size -> counts.merge(size, 1L, Long::sum));
        return of(counts, total);
    }

    /** Like {@link #of(LongStream, long)}, for the number of parts of each size. */
    public static long of(SortedMap<Long, Long> counts, long total) {
        long parts = counts.values().stream().mapToLong(count -> count).sum();
        long left = Math.max(0, total);
        for (Map.Entry<Long, Long> size : counts.entrySet()) {
            long share = left / parts;
            if (size.getKey() > share) {
                return share;
            }
            left -= size.getKey() * size.getValue();
            parts -= size.getValue();
        }
        return Long.MAX_VALUE;
    }
}
