package io.covey.management.confirm;

import io.covey.api.confirm.Effect;
import io.covey.auth.hash.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Numbers by kind, as in {@link Effect#counts}, and optionally a digest of the names that were counted. */
public final class Counts {

    private final Map<String, Long> byKind = new LinkedHashMap<>();
    private long names;
    private long queues;

    /** Creates counts that list these kinds, even if they stay 0. */
    public Counts(List<String> kinds) {
        kinds.forEach(kind -> byKind.put(kind, 0L));
    }

    public void add(String kind, long count) {
        byKind.merge(kind, count, Long::sum);
    }

    public long get(String kind) {
        return byKind.getOrDefault(kind, 0L);
    }

    /** Adds a name to the digest, so that a confirmation holds only for exactly the same names, in any order. */
    public void bind(String name) {
        names += hash(name);
    }

    /**
     * Counts the messages of a queue, and adds their number to a digest, so that a queue that has shrunk or is no longer
     * selected cannot hide the growth of another.
     *
     * @param dropped the queue's drops, which show new messages in a full queue
     */
    public void addQueue(String clientId, long messages, long dropped) {
        add(Effect.MESSAGES, messages);
        if (messages > 0) {
            queues += hash(messages + "/" + dropped + "/" + clientId);
        }
    }

    long queues() {
        return queues;
    }

    long names() {
        return names;
    }

    public Map<String, Long> toMap() {
        return new LinkedHashMap<>(byKind);
    }

    /** Returns a hash that is the same on every node. */
    public static long hash(String text) {
        return ByteBuffer.wrap(Digest.of("SHA-256", text.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }
}
