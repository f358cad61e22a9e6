package io.covey.bucket.queue;

import io.covey.bucket.model.QueueName;

/** The queue of a session or of a Shared Subscription, as far as a recall needs it. */
public interface RecallableQueue extends SpillableQueue {
    QueueName name();

    /** Records the outcome of a waiting entry that a recall removes. */
    void recordRecalled(QueuedMessage entry);

    /** Logs and traces that a recall has removed this many messages. */
    void reportRecalled(long count);
}
