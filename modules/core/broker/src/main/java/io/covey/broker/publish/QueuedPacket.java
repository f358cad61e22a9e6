package io.covey.broker.publish;

/** A PUBLISH, SUBSCRIBE or UNSUBSCRIBE in a connection's {@link PublishPipeline}. */
sealed interface QueuedPacket permits Publication, QueuedPacket.Request {
    /** A SUBSCRIBE or UNSUBSCRIBE that is queued behind publishes. */
    record Request(Runnable begin) implements QueuedPacket {}
}
