package io.covey.broker;

import io.covey.bucket.Result;
import java.util.List;

/** Receives the subscribers of a topic. Exactly one method is called, on one of the node's event loops. */
public interface ReceiversCallback {
    /**
     * @param selected how many subscriptions match the topic
     * @param first a sample of them
     * @param partitionsMissing how many partitions timed out
     */
    void found(int selected, List<Result.MatchingSubscription> first, int partitionsMissing);

    /** Reports that the query cannot be served now. */
    void unavailable(String reason);
}
