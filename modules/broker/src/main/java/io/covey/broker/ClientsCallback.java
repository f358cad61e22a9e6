package io.covey.broker;

import io.covey.bucket.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the result of {@link Node#findClients}: exactly one call, on one of the node's event loops, within seconds.
 */
public interface ClientsCallback {
    /**
     * Receives a page of sessions, sorted by client id.
     *
     * @param next the cursor for the next page, or null on the last page
     * @param partitionsMissing how many partitions timed out; their sessions are missing
     */
    void found(List<Result.SessionSummary> page, @Nullable String next, int partitionsMissing);

    /** Reports that the query cannot be served now. */
    void unavailable(String reason);
}
