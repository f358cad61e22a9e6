package io.covey.routing;

import java.util.HashMap;
import java.util.Map;

/** A bounded cache that deduplicates equal immutable objects. */
final class Interner<T> {
    private static final int CACHED_MAX = 10_000;

    private final Map<T, T> cache = new HashMap<>();

    /** Returns the cached object that equals the given one, or caches and returns the given one. */
    T intern(T object) {
        if (cache.size() >= CACHED_MAX) {
            cache.clear(); // many of them may no longer be in use
        }
        T present = cache.putIfAbsent(object, object);
        return present == null ? object : present;
    }
}
