package io.covey.broker;

import io.covey.protocol.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes a page of retained messages. Exactly one method is called, on a loop of the node. */
public interface RetainedCallback {
    /**
     * @param messages sorted by topic, level by level
     * @param next the topic after which the next page begins, or null if there is none
     * @param partitionsMissing how many partitions have not answered in time; their messages are missing
     */
    void found(List<Message> messages, @Nullable String next, int partitionsMissing);

    /** Nobody can tell at the moment. */
    void unavailable(String reason);
}
