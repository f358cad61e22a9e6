package io.covey.bucket.session;

import io.covey.routing.FilterEntry;
import io.covey.routing.Subscription;

/** One session's subscription to one filter, as stored in the subscription trie. */
public final class Subscriber implements FilterEntry {
    /** An estimate of the bytes that a subscription takes in the session's map and in the trie, without its filter. */
    private static final int SUBSCRIPTION_BYTES = 192;

    /**
     * Preallocated arrays for the most common Subscription Identifiers, shared by all deliveries. Index 0 is the empty
     * array.
     */
    private static final int[][] COMMON_IDS = new int[128][];

    static {
        COMMON_IDS[0] = new int[0];
        for (int id = 1; id < COMMON_IDS.length; id++) {
            COMMON_IDS[id] = new int[] {id};
        }
    }

    private final DurableState session;
    private final int filterHash;
    private Subscription subscription;

    Subscriber(DurableState session, Subscription subscription) {
        this.session = session;
        this.subscription = subscription;
        this.filterHash = subscription.filter().hashCode();
    }

    public DurableState session() {
        return session;
    }

    @Override
    public String filter() {
        return subscription.filter();
    }

    @Override
    public int filterHash() {
        return filterHash;
    }

    @Override
    public int wants() {
        return subscription.queueWants();
    }

    public Subscription subscription() {
        return subscription;
    }

    /**
     * Returns the Subscription Identifier as an array of length 0 or 1. The array is shared and must not be modified.
     */
    public int[] ids() {
        return idsOf(subscription);
    }

    static int[] idsOf(Subscription subscription) {
        int id = subscription.subscriptionId();
        return id < COMMON_IDS.length ? COMMON_IDS[id] : new int[] {id};
    }

    /** Replaces the options after a new SUBSCRIBE to the same filter [MQTT-3.8.4-3]. */
    void replace(Subscription other) {
        subscription = other;
    }

    /** Returns an estimate of the bytes that a subscription takes. */
    static long bytesOf(Subscription subscription) {
        return SUBSCRIPTION_BYTES + 2L * subscription.filter().length() + subscription.scopeBytes();
    }
}
