package io.covey.broker;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cache by topic or filter. Clients choose these names, so the cache bounds their number and their characters; when it is full, it forgets
 * everything and starts anew. Owned by the shard's loop.
 */
final class TopicCache<V> {
    /** Characters of all names together, of which a name has up to 65,535. */
    static final int CHARACTERS_MAX = 4 << 20;

    private final int namesMax;
    private final Map<String, V> values = new HashMap<>();
    private int characters;

    TopicCache(int namesMax) {
        this.namesMax = namesMax;
    }

    /** The value of a name, or null. */
    @Nullable
    V get(String name) {
        return values.get(name);
    }

    /** Adds a value for a name that has none. */
    void put(String name, V value) {
        if (values.size() >= namesMax || characters + name.length() > CHARACTERS_MAX) {
            clear();
        }
        values.put(name, value);
        characters += name.length();
    }

    /** Forgets everything. */
    void clear() {
        values.clear();
        characters = 0;
    }

    /** The names that are remembered. */
    Set<String> names() {
        return values.keySet();
    }

    /** How many names are remembered. */
    int size() {
        return values.size();
    }
}
