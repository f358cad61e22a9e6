package io.covey.broker.publish;

import io.covey.broker.retained.RetainedWrites;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The publisher of publications: keeps them in order until they are dispatched, and receives their outcomes. */
public interface PublicationOwner {
    /** Runs the stage order for the first queued publication. Returns what it waits for, or null. */
    @Nullable
    PublishWait order(Publication publication);

    /** Returns what happens to the topic's old retained value if a limit rejects this one. */
    OnRejection onRetainedRejection(Publication publication);

    /** Returns the partition that stores a topic's retained message. An owner may cache it. */
    default int retainedPartition(String topic, RetainedWrites writes) {
        return writes.partitionOf(topic);
    }

    /** Returns which retained message a REST request deletes; see {@link ClientConnection#selectedRetainedMillis}. */
    default long selectedRetainedMillis(String topic) {
        return ClientConnection.ANY_RETAINED;
    }

    /** Returns the client id under which all messages of a REST request are published. The first proposal decides. */
    default String requestPublisher(String proposal) {
        return proposal;
    }

    /** Continues after the topic's bucket has stored the retained message, or rejected it for this reason. */
    void retained(Publication publication, @Nullable QuotaReason rejection);

    /** Returns what the first queued publication waits for although its destinations have capacity, or null. */
    @Nullable
    PublishWait beforeDispatch(Publication publication);

    /** Stops publishing until a full channel has capacity. */
    void pause(BackPressureSource full);

    /** Advances the queue again, because a suspended publication may continue. */
    void resume();

    /** Removes the first queued publication, which waits no longer. */
    void dequeue(Publication publication);

    /**
     * Records that a publication has been sent to its destinations. It may have finished already.
     *
     * @param congested a lane or channel that is now overloaded, or null
     */
    void dispatched(Publication publication, @Nullable BackPressureSource congested);

    /** Passes on the hints of a bucket that has queued the message. */
    void appended(Publication publication, Result.Appended appended);

    /** Handles the outcome, after all buckets and their backups have responded. */
    void finished(Publication publication);

    /** Returns whether the owner sends PUBACK or PUBREC, for which it needs {@link #shardsConfirmed}. */
    default boolean acknowledges() {
        return false;
    }

    /** Handles a finished publication whose last confirmation from another node's shard has now arrived. */
    default void shardsConfirmed(Publication publication) {}

    /** Returns the queued publications in order, starting with the one that is advancing. */
    Stream<Publication> queued();

    /** Describes the message and its publisher for rules and validations. */
    SinkInput sinkInput(Publication publication);

    /** Returns whether the publisher waits for delivery receipts, whatever the topic. */
    default boolean awaitsOutcomes() {
        return false;
    }

    /** Returns whether this rejection is final, and no publisher learns of it. */
    default boolean dropsRejected(Publication publication, QuotaReason rejection) {
        return false;
    }

    /** Returns whether a full sink may reject the message. */
    default boolean isRejectable() {
        return true;
    }

    /** Returns whether a message that is not rejectable omits the partitions of queues above their fair share. */
    default boolean skipsBlockedQueues(Publication publication) {
        return false;
    }

    /** Reports that a message has {@linkplain #skipsBlockedQueues omitted} a queue. */
    default void skipped(Publication publication) {}

    /** Returns whether a full sink rejects a message that is otherwise not rejectable, because it is retried. */
    default boolean waitsForFullSink(Publication publication) {
        return false;
    }

    /** Records that the message is sent to a partition without a route for it: for a sink, or for a part of a group. */
    default void sentTo(Publication publication, int partition) {}
}
