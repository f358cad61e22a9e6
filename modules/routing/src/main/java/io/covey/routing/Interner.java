package io.covey.routing;

import java.util.HashMap;
import java.util.Map;

/** Remembers some immutable objects, so that equal ones can be one object. */
final class Interner<T> {
    private static final int REMEMBERED_MAX = 10_000;

    private final Map<T, T> remembered = new HashMap<>();

    /** An equal object from before, or this one. */
    T one(T object) {
        if (remembered.size() >= REMEMBERED_MAX) {
            remembered.clear(); // many of them may be in no table any more
        }
        T present = remembered.putIfAbsent(object, object);
        return present == null ? object : present;
    }
}
