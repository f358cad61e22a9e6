package io.covey.bucket.slot;

import io.covey.routing.FilterPattern;
import io.covey.routing.RouteHashing;

/**
 * Hashes client ids, topics and filters for {@link HashedSlots}. The key affects only where a table stores an entry, and
 * so no state or result of a bucket.
 */
public final class KeyHash {
    private static volatile KeyHash current = new KeyHash(0);

    private final RouteHashing hashing;

    private KeyHash(long key) {
        hashing = RouteHashing.withKey(key);
    }

    /** Sets the key of the buckets that are created from now on, so that clients cannot choose names that collide. */
    public static void setKey(long random) {
        current = new KeyHash(random);
    }

    /** Returns the hash function for a new table, which must keep it. */
    public static KeyHash current() {
        return current;
    }

    public int of(String name) {
        return of(name, FilterPattern.EXACT);
    }

    /** Hashes a name in UTF-8. The result differs from that for its text. */
    public int of(byte[] name) {
        return (int) (hashing.hash(name) >>> Integer.SIZE);
    }

    /** Returns a hash that is equal for a filter with this pattern and for the topics that match it. */
    public int of(String filterOrTopic, FilterPattern pattern) {
        return (int) (pattern.hash(filterOrTopic, hashing) >>> Integer.SIZE)
                + 31 * pattern.plusLevels()
                + pattern.levels();
    }
}
