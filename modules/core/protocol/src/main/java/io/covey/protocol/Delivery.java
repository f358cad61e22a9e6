package io.covey.protocol;

/**
 * A message with the delivery options for one client.
 *
 * @param qos the QoS of this delivery
 * @param retain the RETAIN flag to send
 * @param subscriptionIds the Subscription Identifiers of all matching subscriptions; must not be modified
 */
public record Delivery(Message message, QoS qos, boolean retain, int[] subscriptionIds) {
    private static final int[] NO_IDS = {};

    /** Creates a delivery without Subscription Identifiers. */
    public Delivery(Message message, QoS qos, boolean retain) {
        this(message, qos, retain, NO_IDS);
    }
}
