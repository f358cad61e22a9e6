package io.covey.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Caches the responses of an external service, so that a reconnect storm does not overload it. Thread-safe.
 *
 * @param <K> the key that identifies a client
 * @param <V> the response
 */
public final class ResponseCache<K, V> {
    /** The maximum number of entries. When the cache is full, the oldest entry is evicted. */
    private static final int CLIENTS_MAX = 100_000;

    private final long ttlNanos;
    private final Map<K, CacheEntry<V>> entries = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<K, CacheEntry<V>> eldest) {
            return size() > CLIENTS_MAX;
        }
    };

    private record CacheEntry<V>(V answer, long untilNanos) {}

    /** @param ttlSeconds the time to live of an entry; 0 disables the cache */
    public ResponseCache(long ttlSeconds) {
        ttlNanos = TimeUnit.SECONDS.toNanos(ttlSeconds);
    }

    /** Returns whether caching is enabled. */
    public boolean isEnabled() {
        return ttlNanos > 0;
    }

    /** Returns the cached response for a client, or null if it is missing or has expired. */
    public synchronized @Nullable V find(K client, long nowNanos) {
        CacheEntry<V> present = entries.get(client);
        return present == null || nowNanos - present.untilNanos >= 0 ? null : present.answer;
    }

    public synchronized void add(K client, V answer, long nowNanos) {
        if (isEnabled()) {
            entries.remove(client); // so that the entry is reinserted as the newest
            entries.put(client, new CacheEntry<>(answer, nowNanos + ttlNanos));
        }
    }
}
