package io.covey.broker;

import io.covey.bucket.Result;
import java.util.List;

/** Takes the answer to the question who receives a topic. Exactly one method is called, on a loop of the node. */
public interface ReceiversCallback {
    /**
     * @param selected how many subscriptions match the topic
     * @param first some of them
     * @param partitionsMissing how many partitions have not answered in time
     */
    void found(int selected, List<Result.Receiver> first, int partitionsMissing);

    /** Nobody can tell at the moment. */
    void unavailable(String reason);
}
