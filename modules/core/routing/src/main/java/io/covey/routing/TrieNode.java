package io.covey.routing;

import io.covey.protocol.topic.TopicFilters;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link TopicTrie}: a level at which wildcard filters branch. Its name is a range of the filter that
 * created it, which avoids a separate string.
 *
 * <p>A filter's <em>entry</em> is one value or a {@link ValueSet}. Paths are compressed, because most clients have
 * filters that no other client has: if only one filter continues at some level, its entry is stored there directly. So
 * a <em>slot</em> for a next level holds null, a node, or an entry.
 *
 * <p>All filters that pass through a node share the same prefix. The parameter {@code at} is the offset in those
 * filters at which the level after this node starts.
 */
final class TrieNode {
    private final String text;
    private final char from;
    private final char to;
    private final int hash;

    /** The entry of the filter that ends at this node. */
    private @Nullable Object own;
    /** The entry of the filter that ends with {@code #} after this node. */
    private @Nullable Object rest;
    /** The slot for {@code +} as the next level. */
    private @Nullable Object plus;
    /** The slots for literal next levels: null, a single slot, or {@link Children}. */
    private @Nullable Object children;

    /** A hash table of the literal next levels of a node that has several. */
    private static final class Children extends CompactTable {
        private final int at;

        private Children(int at) {
            this.at = at;
        }

        @Override
        int hashOf(Object slot) {
            if (slot instanceof TrieNode node) {
                return node.hash;
            }
            String filter = FilterTable.filterOf(slot);
            return LevelKey.hash(filter, at, LevelKey.endOfLevel(filter, at));
        }

        @Override
        int compare(Object slot, String text, int from, int to) {
            if (slot instanceof TrieNode node) {
                return compare(node.text, node.from, node.to, text, from, to);
            }
            String filter = FilterTable.filterOf(slot);
            return compare(filter, at, LevelKey.endOfLevel(filter, at), text, from, to);
        }

        private static int compare(String text, int from, int to, String other, int otherFrom, int otherTo) {
            int length = to - from;
            int otherLength = otherTo - otherFrom;
            int common = Math.min(length, otherLength);
            for (int i = 0; i < common; i++) {
                int difference = text.charAt(from + i) - other.charAt(otherFrom + i);
                if (difference != 0) {
                    return difference;
                }
            }
            return length - otherLength;
        }

        @Override
        boolean hasKey(Object slot, String text, int from, int to, int hash) {
            return isAt(slot, at, text, from, to); // faster than hashing the filter's level
        }

        private void add(Object slot) {
            if (slot instanceof TrieNode node) {
                putIfAbsent(slot, node.text, node.from, node.to, node.hash);
            } else {
                String filter = FilterTable.filterOf(slot);
                putIfAbsent(slot, filter, at, LevelKey.endOfLevel(filter, at), hashOf(slot));
            }
        }
    }

    private TrieNode(String filter, int from, int to) {
        boolean keeps = filter.length() <= LevelKey.KEPT_FILTER_MAX;
        this.text = keeps ? filter : filter.substring(from, to);
        this.from = (char) (keeps ? from : 0);
        this.to = (char) (keeps ? to : to - from);
        this.hash = LevelKey.hash(filter, from, to);
    }

    static TrieNode root() {
        return new TrieNode("", 0, 0);
    }

    private static boolean isLevel(String filter, int from, int end, char wildcard) {
        return end == from + 1 && filter.charAt(from) == wildcard;
    }

    /** Returns whether the slot belongs to the given level of a topic or filter. */
    private static boolean isAt(Object slot, int at, String topic, int start, int end) {
        int length = end - start;
        if (slot instanceof TrieNode node) {
            return node.to - node.from == length && node.text.regionMatches(node.from, topic, start, length);
        }
        String filter = FilterTable.filterOf(slot);
        return filter.regionMatches(at, topic, start, length)
                && (at + length == filter.length() || filter.charAt(at + length) == '/');
    }

    /** Returns the slot for a literal next level, or null. */
    private @Nullable Object child(String topic, int start, int end, int at) {
        if (children instanceof Children several) {
            return several.find(topic, start, end, LevelKey.hash(topic, start, end));
        }
        return children != null && isAt(children, at, topic, start, end) ? children : null;
    }

    /** Returns the entry of this filter, or null. */
    @Nullable
    Object find(String filter) {
        TrieNode node = this;
        for (int at = 0; at <= filter.length(); ) {
            int end = LevelKey.endOfLevel(filter, at);
            if (isLevel(filter, at, end, '#')) {
                return node.rest;
            }
            Object slot = isLevel(filter, at, end, '+') ? node.plus : node.child(filter, at, end, at);
            if (!(slot instanceof TrieNode next)) {
                return slot != null && FilterTable.filterOf(slot).equals(filter) ? slot : null;
            }
            node = next;
            at = end + 1;
        }
        return node.own;
    }

    /** Stores the entry of a filter, replacing any previous entry. */
    void put(String filter, int at, Object entry) {
        if (at > filter.length()) {
            own = entry;
            return;
        }
        int end = LevelKey.endOfLevel(filter, at);
        if (isLevel(filter, at, end, '#')) {
            rest = entry;
        } else if (isLevel(filter, at, end, '+')) {
            plus = joined(plus, filter, at, end, entry);
        } else {
            Object before = child(filter, at, end, at);
            Object after = joined(before, filter, at, end, entry);
            if (before != after) {
                setChild(before, after, filter, at, end);
            }
        }
    }

    /** Adds a filter's entry to a slot, and returns the slot's new content. */
    private static Object joined(@Nullable Object slot, String filter, int at, int end, Object entry) {
        if (slot instanceof TrieNode node) {
            node.put(filter, end + 1, entry);
            return node;
        }
        String present = slot == null ? filter : FilterTable.filterOf(slot);
        if (slot == null || present.equals(filter)) {
            return entry;
        }
        TrieNode node = new TrieNode(filter, at, end);
        node.put(present, end + 1, slot);
        node.put(filter, end + 1, entry);
        return node;
    }

    private void setChild(@Nullable Object before, Object after, String filter, int at, int end) {
        if (children instanceof Children several) {
            if (before == null) {
                several.add(after);
            } else {
                several.replace(after, filter, at, end, LevelKey.hash(filter, at, end));
            }
        } else if (children == null || children == before) {
            children = after;
        } else {
            Children both = new Children(at);
            both.add(children);
            both.add(after);
            children = both;
        }
    }

    private void removeChild(String filter, int at, int end) {
        if (children instanceof Children several) {
            several.remove(filter, at, end, LevelKey.hash(filter, at, end));
            children = several.size() > 1 ? several : several.first();
        } else {
            children = null;
        }
    }

    /** Removes a filter, which must be in the trie. */
    void remove(String filter, int at) {
        if (at > filter.length()) {
            own = null;
            return;
        }
        int end = LevelKey.endOfLevel(filter, at);
        if (isLevel(filter, at, end, '#')) {
            rest = null;
        } else if (isLevel(filter, at, end, '+')) {
            plus = without(plus, filter, end);
        } else {
            Object before = child(filter, at, end, at);
            Object after = without(before, filter, end);
            if (after == null) {
                removeChild(filter, at, end);
            } else if (before != after) {
                setChild(before, after, filter, at, end);
            }
        }
    }

    /** Removes a filter from a slot, and returns the slot's new content. */
    private static @Nullable Object without(@Nullable Object slot, String filter, int end) {
        if (!(slot instanceof TrieNode node)) {
            return null;
        }
        node.remove(filter, end + 1);
        return node.reduced();
    }

    /** Compresses the path: returns the node's only remaining entry, or the node itself if it still branches. */
    private Object reduced() {
        Object only = null;
        for (Object each : new @Nullable Object[] {own, rest, plus, children}) {
            if (each instanceof TrieNode || each instanceof Children || each != null && only != null) {
                return this;
            }
            only = only == null ? each : only;
        }
        return Objects.requireNonNull(only);
    }

    /**
     * Passes the values of all matching filters to the sink.
     *
     * @param from where in the topic the level after this node begins
     * @param literalOnly whether wildcards must not match that level
     */
    <V extends FilterEntry> void match(String topic, int from, int at, boolean literalOnly, Consumer<? super V> sink) {
        if (!literalOnly) {
            // Before the end of the topic is checked: "sport/#" matches "sport" [MQTT 5.0, 4.7.1.2].
            ValueSet.pass(rest, sink);
        }
        if (from > topic.length()) {
            ValueSet.pass(own, sink);
            return;
        }
        if (plus == null && children == null) {
            return;
        }
        int end = LevelKey.endOfLevel(topic, from);
        if (plus != null && !literalOnly) {
            match(plus, topic, end, at + 1, sink);
        }
        Object child = child(topic, from, end, at);
        if (child != null) {
            match(child, topic, end, at + end - from, sink);
        }
    }

    /**
     * Continues matching in a slot. {@code end} and {@code filterEnd} are the end offsets of the slot's level in the
     * topic and in the filters.
     */
    private static <V extends FilterEntry> void match(
            Object slot, String topic, int end, int filterEnd, Consumer<? super V> sink) {
        if (slot instanceof TrieNode node) {
            node.match(topic, end + 1, filterEnd + 1, false, sink);
        } else if (TopicFilters.matchesRest(FilterTable.filterOf(slot), filterEnd, topic, end)) {
            ValueSet.pass(slot, sink);
        }
    }

    /**
     * Passes the entries of all filters that may overlap with another filter to the sink, and a few more.
     *
     * @param from where in the other filter the level after this node begins
     */
    void candidates(String other, int from, int at, Consumer<Object> sink) {
        if (from > other.length()) {
            each(rest, sink);
            each(own, sink);
            return;
        }
        int end = LevelKey.endOfLevel(other, from);
        if (isLevel(other, from, end, '#')) {
            each(sink);
            return;
        }
        each(rest, sink);
        Consumer<@Nullable Object> descend = slot -> {
            if (slot instanceof TrieNode node) {
                node.candidates(other, end + 1, at + node.to - node.from + 1, sink);
            } else {
                each(slot, sink);
            }
        };
        descend.accept(plus);
        if (!isLevel(other, from, end, '+')) {
            descend.accept(child(other, from, end, at));
        } else if (children instanceof Children several) {
            several.each(child -> descend.accept(child));
        } else {
            descend.accept(children);
        }
    }

    /** Passes the entry of each filter to the sink. */
    void each(Consumer<Object> sink) {
        for (Object slot : new @Nullable Object[] {own, rest, plus}) {
            each(slot, sink);
        }
        if (children instanceof Children several) {
            several.each(child -> each(child, sink));
        } else {
            each(children, sink);
        }
    }

    private static void each(@Nullable Object slot, Consumer<Object> sink) {
        if (slot instanceof TrieNode node) {
            node.each(sink);
        } else if (slot != null) {
            sink.accept(slot);
        }
    }
}
