package io.covey.broker.delivery;

import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends the broker's own {@code $SYS} messages to this shard's clients at QoS 0. The latest message of each topic is
 * kept here for new subscriptions; none reaches a bucket, a disk or another node. Bounded by the node's set of topics.
 * Confined to the shard's event loop.
 */
public final class SystemTopics {
    private static final String ROOT = "$SYS";
    private static final String BELOW = "$SYS/";

    private final LocalDelivery local;
    private final Map<String, Message> retained = new LinkedHashMap<>();

    public SystemTopics(LocalDelivery local) {
        this.local = local;
    }

    /** Returns whether a topic is under {@code $SYS}. */
    public static boolean isOne(String topic) {
        return topic.startsWith(BELOW);
    }

    /** Returns whether this filter matches only topics under {@code $SYS} [MQTT-4.7.2-1]. */
    public static boolean areAllOf(String filter) {
        return filter.startsWith(BELOW) || filter.equals(ROOT);
    }

    /** Returns whether this node publishes the topic. Its message then hides one that a client has retained. */
    public boolean publishes(String topic) {
        return isOne(topic) && retained.containsKey(topic);
    }

    /** Stores the latest messages of all topics, and sends those that have changed. */
    public void report(List<Message> all, long nowMillis) {
        for (Message message : all) {
            if (message.qos() != QoS.AT_MOST_ONCE || !isOne(message.topic())) {
                throw new IllegalArgumentException("a system message must have QoS 0 and a topic under $SYS");
            }
            Message before = retained.get(message.topic());
            if (before == null || !Arrays.equals(before.payload(), message.payload())) {
                retained.put(message.topic(), message);
                local.deliverOwn(message, nowMillis);
            }
        }
    }

    /** Returns the retained messages for a new subscription. */
    public List<Message> matching(String filter) {
        List<Message> matching = new ArrayList<>();
        retained.forEach((topic, message) -> {
            if (TopicFilters.matches(filter, topic)) {
                matching.add(message);
            }
        });
        return matching;
    }
}
