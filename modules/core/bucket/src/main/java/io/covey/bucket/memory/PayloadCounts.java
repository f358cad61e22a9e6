package io.covey.bucket.memory;

import java.util.IdentityHashMap;
import java.util.function.Consumer;

/** Reference counts of large payloads, by identity. Not thread-safe. */
public final class PayloadCounts {
    private final IdentityHashMap<byte[], Integer> counts = new IdentityHashMap<>(0);
    private long distinctBytes;
    private long totalBytes;

    /** Adds a reference. Returns true if it is the first one to this payload. */
    public boolean add(byte[] payload) {
        boolean first = counts.merge(payload, 1, Integer::sum) == 1;
        totalBytes += payload.length;
        distinctBytes += first ? payload.length : 0;
        return first;
    }

    /** Removes a reference that was added before. Returns true if it was the last one to this payload. */
    public boolean remove(byte[] payload) {
        boolean last = counts.merge(payload, -1, (before, less) -> before == 1 ? null : before + less) == null;
        totalBytes -= payload.length;
        distinctBytes -= last ? payload.length : 0;
        return last;
    }

    public boolean contains(byte[] payload) {
        return counts.containsKey(payload);
    }

    /** Passes each payload to the action once, in no defined order. */
    public void forEach(Consumer<byte[]> action) {
        counts.keySet().forEach(action);
    }

    /** Returns the total length of the payloads, each counted once. */
    public long distinctBytes() {
        return distinctBytes;
    }

    /** Returns the total length of the payloads, each counted once per reference. */
    public long totalBytes() {
        return totalBytes;
    }
}
