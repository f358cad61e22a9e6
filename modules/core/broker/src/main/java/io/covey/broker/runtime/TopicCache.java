package io.covey.broker.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cache keyed by topic or filter. Clients choose the keys, so both their number and their total length are bounded.
 * When either limit is reached, the cache is cleared. Confined to the shard's event loop.
 */
public final class TopicCache<V> {
    /** The maximum total length of the keys. One key can have up to 65,535 characters. */
    static final int CHARACTERS_MAX = 4 << 20;

    private final int namesMax;
    private final Map<String, V> values = new HashMap<>();
    private int characters;

    public TopicCache(int namesMax) {
        this.namesMax = namesMax;
    }

    /** Returns the value for a key, or null. */
    public @Nullable V get(String name) {
        return values.get(name);
    }

    /** Adds a value for a key that has none. */
    public void put(String name, V value) {
        if (values.size() >= namesMax || characters + name.length() > CHARACTERS_MAX) {
            clear();
        }
        values.put(name, value);
        characters += name.length();
    }

    /** Removes all entries. */
    public void clear() {
        values.clear();
        characters = 0;
    }

    /** Returns the cached keys. */
    public Set<String> names() {
        return values.keySet();
    }

    /** Returns the number of entries. */
    int size() {
        return values.size();
    }
}
