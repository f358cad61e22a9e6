package io.covey.broker;

import io.covey.protocol.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Receives a page of retained messages. Exactly one method is called, on one of the node's event loops. */
public interface RetainedCallback {
    /**
     * @param messages sorted by topic, level by level
     * @param next the cursor for the next page, or null on the last page
     * @param partitionsMissing how many partitions timed out; their messages are missing
     */
    void found(List<Message> messages, @Nullable String next, int partitionsMissing);

    /** Reports that the query cannot be served now. */
    void unavailable(String reason);
}
