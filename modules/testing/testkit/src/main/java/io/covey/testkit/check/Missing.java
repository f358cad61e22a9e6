package io.covey.testkit.check;

import io.covey.bucket.model.Partitions;
import io.covey.testkit.check.History.PublishKey;
import java.util.function.IntUnaryOperator;

/**
 * A message that a client or group should have received but has not.
 *
 * @param partition given the partition count, returns the partition of the message's queue, which may have been full; {@link #NOT_QUEUED} if it has no
 *     queue
 * @param text describes the receiver and the message
 */
public record Missing(IntUnaryOperator partition, String text) {
    public static final int NOT_QUEUED = -1;

    /** The partition of a message for a group, whose queue may be spread over all partitions. */
    public static final int ANY_PARTITION = -2;

    /** Describes a message that a client has not received. */
    static Missing of(String client, boolean queued, PublishKey key) {
        IntUnaryOperator partition = count -> queued ? Partitions.ofClient(client, count) : NOT_QUEUED;
        return new Missing(partition, client + " lacks " + key);
    }

    /** Describes a message that no member of a group has received. */
    static Missing ofGroup(String filter, String message) {
        return new Missing(count -> ANY_PARTITION, filter + " lacks " + message);
    }

    @Override
    public String toString() {
        return text;
    }
}
