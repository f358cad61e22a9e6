package io.covey.broker;

import io.covey.bucket.Result;
import java.util.List;

/** Takes the answer to {@link Node#listSessions} and {@link Node#endSessions}: exactly one call, on a loop of the node, within seconds. */
public interface SessionsCallback {
    /**
     * What the buckets have answered.
     *
     * @param selected how many sessions were meant, or have ended
     * @param first the first of them, where they were to be listed
     * @param partitionsMissing how many partitions did not answer in time, whose sessions are not among these
     */
    void found(int selected, List<Result.SessionLine> first, int partitionsMissing);

    /** Nobody can tell at the moment. */
    void unavailable(String reason);
}
