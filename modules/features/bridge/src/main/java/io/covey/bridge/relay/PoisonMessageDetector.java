package io.covey.bridge.relay;

import io.covey.bridge.runtime.Digests;
import io.covey.protocol.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds a poison message: one that makes the remote broker close the connection, or that it never acknowledges. Before
 * MQTT 5.0 that is the only way to reject a message.
 *
 * <p>The oldest messages that were unacknowledged when a connection ended are suspects. The next connection sends each
 * suspect alone, so that another failure can be attributed to it. Owned by the event loop.
 */
final class PoisonMessageDetector {
    /**
     * The maximum number of suspects. A poison message further back in the queue is suspected after the next failure.
     */
    static final int SUSPECTS_MAX = 16;

    /** How often a message that is sent alone may fail. */
    static final int FAILURES_MAX = 3;

    private static final int POISON_MAX = 10_000;

    private final Map<String, Map<Long, Integer>> failuresByTopic = new HashMap<>();

    /** Retained poison messages, which reconciliation must not send again. */
    private final Set<Long> retainedPoison = new HashSet<>();

    boolean isEmpty() {
        return failuresByTopic.isEmpty();
    }

    /** Returns how often the message has failed alone, or -1 if it is no suspect. */
    int failures(Message message) {
        Map<Long, Integer> ofTopic = failuresByTopic.isEmpty() ? null : failuresByTopic.get(message.topic());
        return ofTopic == null ? -1 : ofTopic.getOrDefault(Digests.of(message.payload()), -1);
    }

    /** Replaces the suspects. Messages that were suspects before keep their failures. */
    void suspect(List<Message> unacknowledged) {
        List<Integer> before = unacknowledged.stream().map(this::failures).toList();
        failuresByTopic.clear();
        for (int i = 0; i < unacknowledged.size(); i++) {
            put(unacknowledged.get(i), Math.max(0, before.get(i)));
        }
    }

    /**
     * @param certain whether the remote broker's reason code blames the message, so that no further attempt is needed
     */
    void failedAlone(Message message, boolean certain) {
        put(message, certain ? FAILURES_MAX : failures(message) + 1);
        if (message.retain() && failures(message) >= FAILURES_MAX && retainedPoison.size() < POISON_MAX) {
            retainedPoison.add(Digests.of(message.topic(), message.payload()));
        }
    }

    private void put(Message message, int failures) {
        failuresByTopic
                .computeIfAbsent(message.topic(), topic -> new HashMap<>())
                .put(Digests.of(message.payload()), failures);
    }

    void clear(Message message) {
        Map<Long, Integer> ofTopic = failuresByTopic.get(message.topic());
        if (ofTopic != null) {
            ofTopic.remove(Digests.of(message.payload()));
            if (ofTopic.isEmpty()) {
                failuresByTopic.remove(message.topic());
            }
        }
    }

    boolean isRetainedPoison(Message message) {
        return !retainedPoison.isEmpty() && retainedPoison.contains(Digests.of(message.topic(), message.payload()));
    }
}
