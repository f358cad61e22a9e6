package io.covey.bucket.session;

import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.Arrays;

/**
 * Merges the subscriptions of one session that match a topic: the highest QoS [MQTT-3.3.4-2], all Subscription
 * Identifiers [MQTT-3.3.4-3..4], and Retain As Published if any of them has it. A session borrows such an object from the
 * {@link SubscriptionIndex} for one search, which saves garbage.
 */
public final class SubscriptionMatch {
    private static final int[] NO_IDS = {};

    private long matchNumber;

    /** The incarnation of the session that has borrowed this object last. */
    private long borrower;

    private QoS qos = QoS.AT_MOST_ONCE;
    private boolean retainAsPublished;
    private boolean queuesQos0;
    private int[] ids = NO_IDS;

    /**
     * Merges a subscription that matches the topic.
     *
     * @param number the id of the current search; a new id resets the merged state
     */
    public void add(Subscription subscription, long number) {
        if (matchNumber != number) {
            matchNumber = number;
            qos = subscription.qos();
            retainAsPublished = subscription.retainAsPublished();
            queuesQos0 = subscription.queuesQos0();
            ids = Subscriber.idsOf(subscription);
            return;
        }
        if (subscription.qos().value() > qos.value()) {
            qos = subscription.qos();
        }
        retainAsPublished |= subscription.retainAsPublished();
        queuesQos0 |= subscription.queuesQos0();
        ids = merge(ids, Subscriber.idsOf(subscription));
    }

    void lendTo(DurableState session) {
        borrower = session.incarnation();
        session.setMatch(this);
    }

    /** Returns whether this state belongs to the session in the search with the given id. */
    boolean isOf(DurableState session, long number) {
        return matchNumber == number && borrower == session.incarnation();
    }

    /** Returns whether the session gets a message of this QoS through its queue. */
    public boolean queues(QoS published) {
        return queuesQos0 || published.min(qos) != QoS.AT_MOST_ONCE;
    }

    /** Returns the queue entry of a message for the merged subscriptions. */
    public QueuedMessage entryFor(RefCountedMessage held) {
        return QueuedMessage.of(held, qos, retainAsPublished, ids);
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
