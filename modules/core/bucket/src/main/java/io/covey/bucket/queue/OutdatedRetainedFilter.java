package io.covey.bucket.queue;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Completes the check of {@code Command.EnqueueRetained.Item.unlessOutdated} for a queue with messages on disk. Those
 * cannot be searched when the retained message is queued, so they are compared with it as they return to memory.
 */
public final class OutdatedRetainedFilter {
    private static final int TOPIC_BYTES = 96;

    private final MemoryAccount memoryAccount;
    private final Map<String, Pending> topics = new LinkedHashMap<>();

    /** The unchecked entries of a topic, and the publish time of the newest retained message ahead of them. */
    private record Pending(int entries, long newestMillis) {}

    OutdatedRetainedFilter(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    /** Marks an entry that is about to be queued behind messages on disk. */
    public void watch(QueuedMessage entry) {
        entry.setUnlessOutdated(true);
        String topic = entry.held().message().topic();
        Pending pending = topics.getOrDefault(topic, new Pending(0, 0));
        put(topic, new Pending(pending.entries + 1, pending.newestMillis));
    }

    /** Returns whether to keep an entry. Call it for each entry that moves to the head of the queue, in order. */
    boolean admits(QueuedMessage entry) {
        Message message = entry.held().message();
        Pending pending = topics.isEmpty() ? null : topics.get(message.topic());
        boolean watched = entry.unlessOutdated();
        entry.setUnlessOutdated(false);
        if (pending == null || !watched && !message.retain()) {
            return true;
        }
        long newestMillis = Math.max(pending.newestMillis, message.publishedAtMillis());
        put(message.topic(), new Pending(pending.entries - (watched ? 1 : 0), newestMillis));
        return !watched || newestMillis == message.publishedAtMillis();
    }

    private void put(String topic, Pending pending) {
        if (pending.entries == 0) {
            topics.remove(topic);
            memoryAccount.add(-bytesOf(topic));
        } else if (topics.put(topic, pending) == null) {
            memoryAccount.add(bytesOf(topic));
        }
    }

    boolean isEmpty() {
        return topics.isEmpty();
    }

    void clear() {
        topics.keySet().forEach(topic -> memoryAccount.add(-bytesOf(topic)));
        topics.clear();
    }

    private static long bytesOf(String topic) {
        return TOPIC_BYTES + 2L * topic.length();
    }

    void write(ByteWriter out) {
        out.varInt(topics.size());
        topics.forEach(
                (topic, pending) -> out.string(topic).varInt(pending.entries).varLong(pending.newestMillis));
    }

    void read(int count, ByteReader in) {
        for (int i = count; i > 0; i--) {
            put(in.string(), new Pending(in.varInt(), in.varLong()));
        }
    }
}
