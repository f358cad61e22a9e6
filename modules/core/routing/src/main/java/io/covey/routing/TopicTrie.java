package io.covey.routing;

import io.covey.protocol.topic.TopicFilters;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores subscriptions by Topic Filter, and finds all that match a Topic Name [MQTT 5.0, 4.7]. Not thread-safe, and the
 * sink of {@link #match} must not modify the trie.
 *
 * <p>Filters without wildcards are in a hash table; only wildcard filters are in the trie. Matching does not allocate.
 * Methods recurse once per filter level, so callers must limit the number of levels.
 *
 * <p>Most filters have one subscription, which is stored directly. Several are wrapped in a {@link ValueSet}.
 */
public final class TopicTrie<V extends FilterEntry> {
    /** The values of all filters without wildcards. */
    private final FilterTable exact = new FilterTable();

    private final TrieNode root = TrieNode.root();
    private int wildcardFilters;
    private int size;

    /**
     * Adds a value under its filter, which must be valid and have no share prefix.
     *
     * @return false if the value was already present
     */
    public boolean add(V value) {
        String filter = value.filter();
        boolean wildcard = TopicFilters.hasWildcard(filter);
        Object present = wildcard ? root.find(filter) : exact.putIfAbsent(value);
        if (present instanceof ValueSet<?> values) {
            boolean added = ValueSet.<V>of(values).add(value);
            size += added ? 1 : 0;
            return added;
        }
        if (value.equals(present)) {
            return false;
        }
        Object next = present == null ? value : new ValueSet<>(value(present), value);
        if (wildcard) {
            wildcardFilters += present == null ? 1 : 0;
            root.put(filter, 0, next);
        } else if (present != null) {
            exact.replace(next);
        }
        size++;
        return true;
    }

    /** Returns the entry for this filter: null, a single value or a {@link ValueSet}. */
    private @Nullable Object find(String filter) {
        return TopicFilters.hasWildcard(filter) ? root.find(filter) : exact.get(filter);
    }

    /**
     * Removes a value from its filter.
     *
     * @return false if the value was not present
     */
    public boolean remove(V value) {
        String filter = value.filter();
        Object present = find(filter);
        if (present instanceof ValueSet<?> values) {
            ValueSet<V> several = ValueSet.of(values);
            if (!several.remove(value)) {
                return false;
            }
            size--;
            if (!several.isEmpty()) {
                return true;
            }
        } else if (!value.equals(present)) {
            return false;
        } else {
            size--;
        }
        if (TopicFilters.hasWildcard(filter)) {
            wildcardFilters--;
            root.remove(filter, 0);
        } else {
            exact.remove(filter);
        }
        return true;
    }

    /**
     * Passes the values of all matching filters to the sink. The values of one filter are passed in insertion order.
     *
     * @param topic a valid Topic Name
     */
    public void match(String topic, Consumer<? super V> sink) {
        ValueSet.pass(exact.get(topic), sink);
        if (wildcardFilters > 0) {
            root.match(topic, 0, 0, topic.startsWith("$"), sink); // [MQTT-4.7.2-1]: skips wildcards at the first level
        }
    }

    /** Passes the values of all wildcard filters that match some of the same topics as this filter to the sink. */
    public void overlappingWildcards(String filter, Consumer<? super V> sink) {
        root.candidates(filter, 0, 0, entry -> {
            if (TopicFilters.overlap(filter, FilterTable.filterOf(entry))) {
                ValueSet.pass(entry, sink);
            }
        });
    }

    @SuppressWarnings("unchecked") // an entry that is not a ValueSet is a V
    private V value(Object entry) {
        return (V) entry;
    }

    /** Returns whether the trie has no values. */
    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the number of values. */
    public int size() {
        return size;
    }

    /** Returns the number of values stored under exactly this filter. */
    public int count(String filter) {
        Object entry = find(filter);
        return entry instanceof ValueSet<?> values ? values.size() : entry == null ? 0 : 1;
    }

    /** Returns the combined {@link ShardRoute} flags of the values stored under exactly this filter. */
    public int wants(String filter) {
        return wantsOf(find(filter));
    }

    private int wantsOf(@Nullable Object entry) {
        if (entry instanceof ValueSet<?> values) {
            return values.wants();
        }
        return entry == null ? 0 : value(entry).wants();
    }

    /** Passes each filter with values to the sink, with its {@link #wants}, in no particular order. */
    public void forEachFilter(ObjIntConsumer<String> sink) {
        Consumer<Object> each = entry -> sink.accept(FilterTable.filterOf(entry), wantsOf(entry));
        exact.each(each);
        root.each(each);
    }
}
