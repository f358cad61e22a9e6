package io.covey.connection.spi;

/**
 * Receives the outcome of a Shared Subscription message that bypasses the session's queue. At most one of its methods
 * is called, once, on the shard's event loop.
 */
public interface SharedDeliveryCallback {
    /**
     * Reports that the client acknowledged the message, or that it was sent and must not go to another
     * member [MQTT-4.8.2-4..6].
     */
    void completed();

    /** Reports that the delivery has ended without an acknowledgement, with the reason of its outcome. */
    default void unacknowledged(String reason) {
        completed();
    }

    /** Reports that the client responded with an error, so that no other member may get the message [MQTT-4.8.2-6]. */
    default void rejected() {
        completed();
    }

    /**
     * Reports that the session ended during a QoS 2 delivery, so that no other member may get it [MQTT-4.8.2-5]. Returns
     * whether the group takes it as a dead letter, and reports its loss if it cannot.
     */
    default boolean interrupted() {
        completed();
        return false;
    }

    /**
     * Reports that the session ended without completing the message, so another member may receive it
     * [MQTT 5.0, 4.8.2].
     */
    void returned();
}
