package io.covey.testkit.check;

import io.covey.bucket.model.SharedStrategy;
import io.covey.testkit.check.History.Published;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks that one sequence of a group's deliveries keeps each publisher's order [message ordering]. */
final class GroupOrder {
    private final boolean acrossTopics;

    /** The most recently published message so far, by publisher, QoS and possibly topic. */
    private final Map<String, Published> newest = new HashMap<>();

    GroupOrder(SharedStrategy strategy) {
        acrossTopics = strategy != SharedStrategy.HASH_TOPIC;
    }

    /** Adds a delivery, and returns the later message that has overtaken it, or null. */
    @Nullable
    Published add(Published message) {
        String source = acrossTopics ? message.key.publisher() : message.key.orderingKey();
        Published last = newest.merge(source + " " + message.qos, message, (a, b) -> a.index > b.index ? a : b);
        return last.index > message.index ? last : null;
    }
}
