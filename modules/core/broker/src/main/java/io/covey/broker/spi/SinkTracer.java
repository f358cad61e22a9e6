package io.covey.broker.spi;

import io.covey.protocol.Message;

/** The part of a {@link Tracer} that follows a message into the queues of sinks. Called on the shards' event loops. */
public interface SinkTracer {
    /** What has happened to a message at one sink that selects from its topic. */
    enum Outcome {
        /** The rule has output. */
        MATCHED,
        /** The rule has output, but the sink has reached its limit. */
        FULL,
        /** The rule's condition is false. */
        NO_OUTPUT,
        /** The sink has republished the message before, and skips it. */
        LOOP,
        /** The rule has failed, and the message becomes a dead letter. */
        RULE_FAILED,
        /** The sink's queue and its backups have the rows. */
        QUEUED,
        /** A quota has rejected the rows. */
        REJECTED
    }

    /**
     * Reports a step of a message at one sink.
     *
     * @param reason the label of the rule's error or of the quota, or the empty string; never a part of the payload
     */
    void sinkStep(String publisher, Message message, String sink, Outcome outcome, String reason);
}
