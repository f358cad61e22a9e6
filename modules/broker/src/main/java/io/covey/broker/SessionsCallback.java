package io.covey.broker;

import io.covey.bucket.Result;
import java.util.List;

/**
 * Receives the result of {@link Node#listSessions} or {@link Node#endSessions}: exactly one call, on one of the node's
 * event loops, within seconds.
 */
public interface SessionsCallback {
    /**
     * Receives the combined result of the buckets.
     *
     * @param selected how many sessions matched, or were deleted
     * @param first the first of them, for a listing
     * @param partitionsMissing how many partitions timed out; their sessions are missing
     */
    void found(int selected, List<Result.SessionSummary> first, int partitionsMissing);

    /** Reports that the query cannot be served now. */
    void unavailable(String reason);
}
