package io.covey.sink;

import io.covey.deadletter.DeadLetter;
import io.covey.protocol.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks whether the dead letters of a sink exceed their limit, and which publishers have caused that. Only those get
 * back-pressure, so that one faulty device does not stop the others. Thread-safe.
 */
final class DeadLetterLimit {

    /** A publisher with fewer dead letters has only had a glitch. */
    private static final int LETTERS_MIN = 10;

    private static final int PUBLISHERS_MAX = 10_000;

    /** The dead letters of each publisher that this node has added since the last replay or purge. */
    private final Map<String, Integer> added = new ConcurrentHashMap<>();

    private volatile Set<String> sampled = Set.of();
    private volatile long lastBytes;
    private volatile boolean exceeded;
    private volatile boolean dropping;

    void configure(SinkSettings.Overflow overflow) {
        dropping = overflow != SinkSettings.Overflow.REJECT;
    }

    void update(long bytes, boolean now) {
        exceeded = now;
        if (bytes < lastBytes) {
            added.clear();
        }
        lastBytes = bytes;
        if (!now) {
            sampled = Set.of();
        }
    }

    /** Takes the publishers from the oldest letters, on which all nodes agree. */
    void sample(List<DeadLetter> oldest) {
        Map<String, Integer> counts = new HashMap<>();
        oldest.forEach(letter -> count(letter, counts));
        int threshold = Math.min(LETTERS_MIN, oldest.size() / 2 + 1); // a listing has only a few large letters
        counts.values().removeIf(count -> count < threshold);
        sampled = Set.copyOf(counts.keySet());
    }

    /** Records an entry of the sink's queue that has become a dead letter. */
    void add(Message entry) {
        if (added.size() < PUBLISHERS_MAX) {
            count(SinkLetters.ofEntry(0, "", entry), added);
        }
    }

    private static void count(DeadLetter letter, Map<String, Integer> counts) {
        DeadLetter.Content content = letter.content();
        if (content != null) {
            counts.merge(content.clientId(), 1, Integer::sum);
        }
    }

    boolean isExceeded() {
        return exceeded;
    }

    /** Returns whether new dead letters are dropped. */
    boolean drops() {
        return exceeded && dropping;
    }

    /** Returns whether a publisher's messages are rejected. */
    boolean rejects(String clientId) {
        return exceeded && !dropping && (sampled.contains(clientId) || added.getOrDefault(clientId, 0) >= LETTERS_MIN);
    }
}
