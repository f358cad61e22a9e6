package io.covey.broker;

import io.covey.bucket.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes the answer to {@link Node#findClients}: exactly one call, on a loop of the node, within seconds. */
public interface ClientsCallback {
    /**
     * A page of sessions, sorted by client id.
     *
     * @param next the client id after which the next page begins, or null if this is the last page
     * @param partitionsMissing how many partitions did not answer in time, whose sessions are not among these
     */
    void found(List<Result.SessionLine> page, @Nullable String next, int partitionsMissing);

    /** Nobody can tell at the moment. */
    void unavailable(String reason);
}
