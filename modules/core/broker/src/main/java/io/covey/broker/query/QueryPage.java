package io.covey.broker.query;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of an operator's query to the buckets.
 *
 * @param total the number of matches, including those that are not listed. A query with a cursor counts only its page
 * @param next the cursor for the next page; null on the last page, and for a query without a cursor
 * @param missing the partitions that did not respond in time, in ascending order; some or all of their items are missing
 */
public record QueryPage<T>(
        List<T> first, int total, @Nullable String next, List<Integer> missing) {

    /** Returns how many partitions did not respond in time. */
    public int partitionsMissing() {
        return missing.size();
    }
}
