package io.covey.routing;

import io.covey.protocol.topic.EventTopics;

/** Counts the routes that can match each topic of client events, so that no event is recorded without a subscriber. */
final class EventRouteCounts {
    private final int[] counts = new int[Integer.SIZE];
    private int interest;

    /** Adds 1 or -1 for a route with this Topic Filter. */
    void count(String topicFilter, int by) {
        for (int bits = EventTopics.interestOf(topicFilter); bits != 0; bits &= bits - 1) {
            int index = Integer.numberOfTrailingZeros(bits);
            counts[index] += by;
            interest = counts[index] == 0 ? interest & ~(1 << index) : interest | 1 << index;
        }
    }

    /** Returns the union of the routes' {@linkplain EventTopics#interestOf interests}. */
    int interest() {
        return interest;
    }
}
