package io.covey.connection.spi;

/**
 * Receives the outcome of a Shared Subscription message that bypasses the session's queue. At most one of its methods
 * is called, once, on the shard's event loop.
 */
public interface SharedDeliveryCallback {
    /**
     * Reports that the client acknowledged or rejected the message, or that it was sent and must not go to another
     * member [MQTT-4.8.2-4..6].
     */
    void completed();

    /**
     * Reports that the session ended without completing the message, so another member may receive it
     * [MQTT 5.0, 4.8.2].
     */
    void returned();
}
