package io.covey.bridge.relay;

import io.covey.bridge.runtime.Digests;
import io.covey.protocol.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a poison message: one that makes the remote broker close the connection, or that it never acknowledges. Before
 * MQTT 5.0 that is the only way to reject a message.
 *
 * <p>The oldest messages that were unacknowledged when a connection ended are suspects. The next connection sends each
 * suspect alone, in a {@link RejectionTrial}. Owned by the event loop.
 */
final class PoisonMessageDetector {
    /**
     * The maximum number of suspects. A poison message further back in the queue is suspected after the next failure.
     */
    static final int SUSPECTS_MAX = 16;

    private static final int POISON_MAX = 10_000;

    private Map<String, Map<Long, Suspect>> byTopic = new HashMap<>();

    /** Retained poison messages, which reconciliation must not send again. */
    private final Set<Long> retainedPoison = new HashSet<>();

    boolean isEmpty() {
        return byTopic.isEmpty();
    }

    /** Returns the evidence against the message, or null if it is no suspect. */
    @Nullable
    Suspect find(Message message) {
        Map<Long, Suspect> ofTopic = byTopic.isEmpty() ? null : byTopic.get(message.topic());
        return ofTopic == null ? null : ofTopic.get(Digests.of(message.payload()));
    }

    /** Replaces the suspects. Messages that were suspects before keep their evidence. */
    void suspect(List<Message> unacknowledged) {
        Map<String, Map<Long, Suspect>> next = new HashMap<>();
        for (Message message : unacknowledged) {
            next.computeIfAbsent(message.topic(), topic -> new HashMap<>())
                    .put(Digests.of(message.payload()), Objects.requireNonNullElseGet(find(message), Suspect::new));
        }
        byTopic = next;
    }

    /** Notes that a connection has closed while the message was sent alone. */
    void interrupted(Message message) {
        Suspect suspect = find(message);
        if (suspect != null) {
            suspect.interruptions++;
        }
    }

    /** Returns whether the message has failed alone repeatedly, which blocks the queue behind it. */
    boolean isStalled(Message message) {
        Suspect suspect = find(message);
        return suspect != null && suspect.interruptions > 1;
    }

    void foundPoison(Message message) {
        if (message.retain() && retainedPoison.size() < POISON_MAX) {
            retainedPoison.add(Digests.of(message.topic(), message.payload()));
        }
    }

    void clear(Message message) {
        Map<Long, Suspect> ofTopic = byTopic.get(message.topic());
        if (ofTopic != null) {
            ofTopic.remove(Digests.of(message.payload()));
            if (ofTopic.isEmpty()) {
                byTopic.remove(message.topic());
            }
        }
    }

    boolean isRetainedPoison(Message message) {
        return !retainedPoison.isEmpty() && retainedPoison.contains(Digests.of(message.topic(), message.payload()));
    }
}
