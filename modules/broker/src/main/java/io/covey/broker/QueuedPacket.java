package io.covey.broker;

/** A packet in the line of one connection's packets: a PUBLISH, SUBSCRIBE or UNSUBSCRIBE. */
sealed interface QueuedPacket permits Publication, QueuedPacket.Request {
    /** A SUBSCRIBE or UNSUBSCRIBE that came behind publishes. */
    record Request(Runnable begin) implements QueuedPacket {}
}
