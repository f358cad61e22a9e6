package io.covey.routing;

import java.util.HashMap;
import java.util.Map;

/** A bounded cache that deduplicates equal immutable objects. */
final class Interner<T> {
    private static final int CACHED_MAX = 10_000;

    private static final int STALE_CHARS_MAX = 1 << 19;

    private final Map<T, T> cache = new HashMap<>();
    private long staleChars;

    /** Returns the cached object that equals the given one, or caches and returns the given one. */
    T intern(T object) {
        if (cache.size() >= CACHED_MAX) {
            clear(); // many of them may no longer be in use
        }
        T present = cache.putIfAbsent(object, object);
        return present == null ? object : present;
    }

    /** Reports that a text is no longer in use. Cached objects may still refer to it, so too much of it clears them. */
    void released(String text) {
        staleChars += text.length();
        if (staleChars > STALE_CHARS_MAX) {
            clear();
        }
    }

    private void clear() {
        cache.clear();
        staleChars = 0;
    }
}
