package io.covey.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a service has said of clients lately, so that thousands that reconnect at once do not all ask it again. Any thread may use it.
 *
 * @param <K> what tells clients apart
 * @param <V> the answer
 */
public final class ResponseCache<K, V> {
    /** How many clients are remembered; the oldest gives way. */
    private static final int CLIENTS_MAX = 100_000;

    private final long keptNanos;
    private final Map<K, Known<V>> known = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<K, Known<V>> eldest) {
            return size() > CLIENTS_MAX;
        }
    };

    private record Known<V>(V answer, long untilNanos) {}

    /** @param keptSeconds how long an answer is used again; 0: never */
    public ResponseCache(long keptSeconds) {
        keptNanos = TimeUnit.SECONDS.toNanos(keptSeconds);
    }

    /** Whether answers are used again at all. */
    public boolean areKept() {
        return keptNanos > 0;
    }

    /** The answer for a client, or null. */
    public synchronized @Nullable V find(K client, long nowNanos) {
        Known<V> present = known.get(client);
        return present == null || nowNanos - present.untilNanos >= 0 ? null : present.answer;
    }

    public synchronized void add(K client, V answer, long nowNanos) {
        if (areKept()) {
            known.remove(client); // so that it becomes the youngest
            known.put(client, new Known<>(answer, nowNanos + keptNanos));
        }
    }
}
