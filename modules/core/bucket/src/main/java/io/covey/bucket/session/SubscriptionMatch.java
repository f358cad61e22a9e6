package io.covey.bucket.session;

import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.Arrays;

/**
 * Merges the subscriptions of one session that match a topic: the highest QoS [MQTT-3.3.4-2], all Subscription
 * Identifiers [MQTT-3.3.4-3..4], and Retain As Published if any of them has it. Each session has one such object and
 * uses it for all messages, which saves garbage.
 */
public final class SubscriptionMatch {
    private static final int[] NO_IDS = {};

    private long matchNumber;
    private QoS qos = QoS.AT_MOST_ONCE;
    private boolean retainAsPublished;
    private boolean queuesQos0;
    private int[] ids = NO_IDS;

    /**
     * Merges a subscription that matches the topic.
     *
     * @param number the id of the current search; a new id resets the merged state
     * @return whether this is the session's first match in this search
     */
    boolean add(Subscriber subscriber, long number) {
        Subscription subscription = subscriber.subscription();
        if (matchNumber != number) {
            matchNumber = number;
            qos = subscription.qos();
            retainAsPublished = subscription.retainAsPublished();
            queuesQos0 = subscription.queuesQos0();
            ids = subscriber.ids();
            return true;
        }
        if (subscription.qos().value() > qos.value()) {
            qos = subscription.qos();
        }
        retainAsPublished |= subscription.retainAsPublished();
        queuesQos0 |= subscription.queuesQos0();
        ids = merge(ids, subscriber.ids());
        return false;
    }

    /** Returns whether this state belongs to the search with the given id. */
    boolean isOf(long number) {
        return matchNumber == number;
    }

    /** Returns the highest QoS of the subscriptions. */
    /** Returns whether the session gets a message of this QoS through its queue. */
    boolean queues(QoS published) {
        return queuesQos0 || published.min(qos) != QoS.AT_MOST_ONCE;
    }

    public QoS qos() {
        return qos;
    }

    /** Returns whether RETAIN is forwarded as published [MQTT-3.3.1-12..13]. */
    public boolean retainAsPublished() {
        return retainAsPublished;
    }

    /**
     * Returns all Subscription Identifiers in ascending order, including duplicates. The array must not be modified.
     */
    public int[] ids() {
        return ids;
    }

    private static int[] merge(int[] left, int[] right) {
        if (left.length == 0 || right.length == 0) {
            return left.length == 0 ? right : left;
        }
        int[] merged = Arrays.copyOf(left, left.length + right.length);
        System.arraycopy(right, 0, merged, left.length, right.length);
        // Sort, because all replicas must queue identical entries although their tries may iterate differently.
        Arrays.sort(merged);
        return merged;
    }
}
