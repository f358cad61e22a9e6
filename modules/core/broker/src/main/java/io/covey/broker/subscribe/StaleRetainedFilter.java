package io.covey.broker.subscribe;

import io.covey.protocol.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Prevents a client from receiving an old retained message after a newer one. While retained messages are read for a
 * SUBSCRIBE, new ones may reach the client live. This class tracks their topics, so that older values from the read are
 * not sent. Confined to the shard's event loop.
 */
final class StaleRetainedFilter {
    private static final int PRUNE_AT_MIN = 1_024;

    /** The maximum number of tracked topics. Beyond it, an old value may follow a newer one. */
    private static final int TOPICS_MAX = 65_536;

    private final Map<String, Long> publishedAtMillis = new HashMap<>();
    private int pruneAt = PRUNE_AT_MIN;

    /**
     * Records that the client was sent a message that is newer than the retained ones that were read.
     *
     * @param flows the SUBSCRIBEs whose retained messages have been or are being read
     */
    void add(Message message, List<SubscribeFlow> flows) {
        if (publishedAtMillis.size() >= pruneAt) {
            prune(flows);
        }
        if (publishedAtMillis.size() < TOPICS_MAX) {
            publishedAtMillis.merge(message.topic(), message.publishedAtMillis(), Math::max);
        }
    }

    /** Removes the topics for which no older value is waiting to be sent. */
    private void prune(List<SubscribeFlow> flows) {
        Set<String> waiting = new HashSet<>();
        for (SubscribeFlow flow : flows) {
            if (flow.isReading()) {
                return; // the response may hold older values of any topic
            }
            flow.addWaitingTopics(waiting);
        }
        publishedAtMillis.keySet().retainAll(waiting);
        pruneAt = Math.max(PRUNE_AT_MIN, 2 * publishedAtMillis.size());
    }

    /** Returns whether the client has received a newer value than this retained message. */
    boolean isOutdated(Message retained) {
        Long live = publishedAtMillis.get(retained.topic());
        return live != null && live > retained.publishedAtMillis();
    }
}
