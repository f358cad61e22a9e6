package io.covey.protocol.packet;

import io.covey.protocol.QoS;

/**
 * One Topic Filter of a SUBSCRIBE with its Subscription Options [MQTT 5.0, 3.8.3.1].
 *
 * @param filter the filter as sent, including any {@code $share} prefix; validated only as UTF-8
 * @param qos the requested maximum QoS
 * @param retainHandling 0 to always send retained messages, 1 only for a new subscription, 2 never
 */
public record SubscriptionRequest(
        String filter, QoS qos, boolean noLocal, boolean retainAsPublished, int retainHandling) {}
