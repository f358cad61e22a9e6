package io.covey.control;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import java.util.function.Consumer;

/** Gives the node's control access to buckets through the lanes of shard 0. Both run on that shard's event loop. */
public interface BucketCommands {
    /** Returns the number of partitions. */
    int partitionCount();

    /**
     * Submits a command to the partition's lane. The callback runs on the event loop once the batch is confirmed; there
     * is no timeout.
     */
    void submit(int partition, Command command, boolean urgent, Consumer<Result> confirmed);

    /** Returns whether a session in the bucket exceeds limits that have been lowered. */
    boolean exceedsLimits(int partition);

    /** Returns the cluster time at which the bucket next needs a {@link Command.Tick}; 0 if immediately or unknown. */
    long tickDueMillis(int partition);

    /** Returns the latest {@code Bucket.lastWorkMillis} of this node's buckets, or the maximum if it is unknown. */
    default long lastWorkMillis() {
        return Long.MAX_VALUE;
    }

    /**
     * Delivers an outbox entry to all its targets, which ignore duplicates. {@code done} runs once the bucket has
     * removed the entry.
     */
    void publish(int partition, OutboxEntry entry, Runnable done);

    /**
     * Publishes the wills in the bucket's outbox that did not fit in a batch's result, or were created before the given
     * cluster time, as fast as their receivers take them.
     */
    void publishWills(int partition, long createdBeforeMillis);
}
