package io.covey.testkit.check;

import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.History.PublishKey;
import io.covey.testkit.time.EventQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks reads of retained messages. A read must reflect every write acknowledged before it
 * [routes active before SUBACK], so it must not return an overwritten value. Concurrent writes may take effect in
 * either order, but all final reads must agree.
 */
public final class RetainedHistory {
    private final EventQueue events;
    private final Map<String, List<Write>> writes = new LinkedHashMap<>();
    private final Map<String, String> last = new LinkedHashMap<>();

    /** A write or deletion of a retained message. */
    private static final class Write {
        final PublishKey key;
        final boolean deletes;
        final long firstSentMicros;
        long acknowledgedMicros = History.NEVER;

        Write(PublishKey key, boolean deletes, long firstSentMicros) {
            this.key = key;
            this.deletes = deletes;
            this.firstSentMicros = firstSentMicros;
        }

        @Override
        public String toString() {
            return (deletes ? "deletion " : "") + key;
        }
    }

    RetainedHistory(EventQueue events) {
        this.events = events;
    }

    /** Records the first transmission of a retained PUBLISH. */
    public void sent(PublishKey key, boolean deletes) {
        writes.computeIfAbsent(key.topic(), t -> new ArrayList<>()).add(new Write(key, deletes, events.nowMicros()));
    }

    /** Records the acknowledgement of a retained PUBLISH. */
    public void acknowledged(PublishKey key) {
        for (Write write : writes.getOrDefault(key.topic(), List.of())) {
            if (write.key.equals(key)) {
                write.acknowledgedMicros = Math.min(write.acknowledgedMicros, events.nowMicros());
            }
        }
    }

    /** Returns the topics written so far. */
    public List<String> topics() {
        return List.copyOf(writes.keySet());
    }

    /**
     * Checks a client's read of a topic, made by a SUBSCRIBE sent at the given time.
     *
     * @param seen the retained or live values received for the topic
     * @param absent whether no retained message was received
     */
    public void read(String reader, String topic, long sentMicros, Set<PublishKey> seen, boolean absent) {
        List<Write> ofTopic = writes.getOrDefault(topic, List.of());
        Write replacing = newestReplacing(ofTopic, null, sentMicros);
        if (replacing == null) {
            return;
        }
        for (Write write : ofTopic) {
            boolean seenOrAbsent = write.deletes ? absent : seen.contains(write.key);
            if (seenOrAbsent && newestReplacing(ofTopic, write, sentMicros) == null) {
                return;
            }
        }
        throw new InvariantViolated("retained: " + reader + " read " + (seen.isEmpty() ? "nothing" : seen) + " of "
                + topic + " although " + replacing + " was acknowledged earlier and never overwritten");
    }

    /** Checks a read made after all writes. All such reads must return the same value. */
    public void lastRead(String reader, String topic, @Nullable PublishKey value) {
        String text = value == null ? "nothing" : value.toString();
        String other = last.putIfAbsent(topic, text);
        if (other != null && !other.equals(text)) {
            throw new InvariantViolated("retained: final reads differ: " + reader + " read " + text + " from " + topic
                    + ", another client read " + other);
        }
    }

    /**
     * Returns a write that overwrote the given one (or any write, for null) and was acknowledged before this time, or
     * null.
     */
    private static @Nullable Write newestReplacing(List<Write> ofTopic, @Nullable Write write, long beforeMicros) {
        for (Write other : ofTopic) {
            boolean after = write == null || write.acknowledgedMicros < other.firstSentMicros;
            if (after && other.acknowledgedMicros < beforeMicros) {
                return other;
            }
        }
        return null;
    }
}
