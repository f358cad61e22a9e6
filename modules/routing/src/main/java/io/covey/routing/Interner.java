package io.covey.routing;

import java.util.HashMap;
import java.util.Map;

/** A bounded cache that deduplicates equal immutable objects. */
final class Interner<T> {
    private static final int REMEMBERED_MAX = 10_000;

    private final Map<T, T> remembered = new HashMap<>();

    /** Returns the cached object that equals the given one, or caches and returns the given one. */
    T one(T object) {
        if (remembered.size() >= REMEMBERED_MAX) {
            remembered.clear(); // many of them may no longer be in use
        }
        T present = remembered.putIfAbsent(object, object);
        return present == null ? object : present;
    }
}
