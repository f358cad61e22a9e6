package io.covey.broker;

import io.covey.protocol.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a client from getting an old retained message after a newer one. While the broker reads retained messages for a SUBSCRIBE, new ones may reach
 * the client at once; this class remembers their topics, so that older values that were read before are not sent. Owned by the shard's loop.
 */
final class StaleRetainedFilter {
    private static final int SIFT_AT_MIN = 1_024;

    /** Topics beyond this number are not remembered; an old value may then come after a newer one. */
    private static final int TOPICS_MAX = 65_536;

    private final Map<String, Long> publishedAtMillis = new HashMap<>();
    private int siftAt = SIFT_AT_MIN;

    /**
     * The client was sent a message that is newer than the retained ones that were read.
     *
     * @param flows the SUBSCRIBEs for which retained messages were or are being read
     */
    void add(Message message, List<SubscribeFlow> flows) {
        if (publishedAtMillis.size() >= siftAt) {
            sift(flows);
        }
        if (publishedAtMillis.size() < TOPICS_MAX) {
            publishedAtMillis.merge(message.topic(), message.publishedAtMillis(), Math::max);
        }
    }

    /** Forgets topics of which no older value waits to be sent. */
    private void sift(List<SubscribeFlow> flows) {
        Set<String> waiting = new HashSet<>();
        for (SubscribeFlow flow : flows) {
            if (flow.isReading()) {
                return; // the answer may hold older values of any topic
            }
            flow.addWaitingTopics(waiting);
        }
        publishedAtMillis.keySet().retainAll(waiting);
        siftAt = Math.max(SIFT_AT_MIN, 2 * publishedAtMillis.size());
    }

    /** Whether the client has got a newer value than this retained message. */
    boolean isOutdated(Message retained) {
        Long live = publishedAtMillis.get(retained.topic());
        return live != null && live > retained.publishedAtMillis();
    }
}
