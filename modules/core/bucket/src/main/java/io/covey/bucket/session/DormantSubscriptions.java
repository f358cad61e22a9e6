package io.covey.bucket.session;

import io.covey.bucket.slot.HashedSlots;
import io.covey.bucket.slot.KeyHash;
import io.covey.bucket.slot.SlotSet;
import io.covey.bucket.slot.SlotTable;
import io.covey.routing.FilterEntry;
import io.covey.routing.FilterPattern;
import io.covey.routing.Subscription;
import io.covey.routing.TopicTrie;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds dormant sessions by the filters for which no audience stands. Most filters belong to one device, and only their
 * hashes are stored. A topic is looked up once for each wildcard pattern in use.
 */
final class DormantSubscriptions {
    /** Further sessions with one filter share an entry in the trie, because equal hashes make a table slow. */
    private static final int HASHED_PER_FILTER_MAX = 4;
    /** Filters with further patterns go to the trie, because each pattern costs every publish a lookup. */
    private static final int PATTERNS_MAX = 8;

    private static final int TRIE_ENTRY_BYTES = 256;
    private static final int[] NO_SLOTS = {};

    private final KeyHash keyHash = KeyHash.current();
    private final HashedSlots hashed = new HashedSlots();
    private final List<Pattern> patterns = new ArrayList<>();
    private final Map<String, Entry> entries = new HashMap<>();
    private final TopicTrie<Entry> trie = new TopicTrie<>();
    private final List<Entry> matched = new ArrayList<>();
    private final Consumer<Entry> collect = matched::add;
    private @Nullable SessionStore store;
    private int size;

    private static final class Pattern {
        private final FilterPattern wildcards;
        private int filters;

        Pattern(FilterPattern wildcards) {
            this.wildcards = wildcards;
        }
    }

    /** The sessions of one filter that are not hashed. */
    private static final class Entry implements FilterEntry {
        private final String filter;
        private final SlotSet slots = new SlotSet();
        private int routes;

        Entry(String filter) {
            this.filter = filter;
        }

        @Override
        public String filter() {
            return filter;
        }

        @Override
        public int wants() {
            return 0; // it must not change, so the routes are counted instead
        }
    }

    void readFrom(SessionStore sessions) {
        store = sessions;
    }

    SessionStore store() {
        return Objects.requireNonNull(store);
    }

    int size() {
        return size;
    }

    long trieBytes() {
        return (long) TRIE_ENTRY_BYTES * entries.size();
    }

    void add(Subscription subscription, int slot) {
        size++;
        String filter = subscription.filter();
        int hash = hash(filter);
        if (hashed.find(hash).length < HASHED_PER_FILTER_MAX && countPattern(filter, 1)) {
            hashed.add(hash, slot);
            return;
        }
        Entry entry = entries.computeIfAbsent(filter, Entry::new);
        if (entry.slots.size() == 0) {
            trie.add(entry);
        }
        entry.slots.add(slot);
        entry.routes += isRoute(subscription) ? 1 : 0;
    }

    void remove(Subscription subscription, int slot) {
        size--;
        String filter = subscription.filter();
        Entry entry = entries.get(filter);
        if (entry == null || !entry.slots.remove(slot)) {
            hashed.remove(hash(filter), slot);
            countPattern(filter, -1);
            return;
        }
        entry.routes -= isRoute(subscription) ? 1 : 0;
        if (entry.slots.size() == 0) {
            entries.remove(filter);
            trie.remove(entry);
        }
    }

    /** Adjusts the number of hashed filters with this filter's pattern. Returns false if it cannot be hashed. */
    private boolean countPattern(String filter, int added) {
        FilterPattern wildcards = FilterPattern.of(filter);
        int index = 0;
        while (index < patterns.size() && !patterns.get(index).wildcards.equals(wildcards)) {
            index++;
        }
        if (wildcards == null || index == PATTERNS_MAX) {
            return false;
        }
        if (index == patterns.size()) {
            patterns.add(new Pattern(wildcards));
        }
        patterns.get(index).filters += added;
        if (patterns.get(index).filters == 0) {
            patterns.remove(index);
        }
        return true;
    }

    /** Returns the slots of all sessions that match a topic, and rarely of others, sorted. A slot may repeat. */
    int[] candidates(String topic) {
        int[] found = NO_SLOTS;
        for (int i = 0; i < patterns.size(); i++) {
            found = concat(found, hashed.find(keyHash.of(topic, patterns.get(i).wildcards)));
        }
        trie.match(topic, collect);
        for (int i = 0; i < matched.size(); i++) {
            found = concat(found, matched.get(i).slots.stream().toArray());
        }
        matched.clear();
        Arrays.sort(found);
        return found;
    }

    private static int[] concat(int[] left, int[] right) {
        return left.length == 0
                ? right
                : right.length == 0
                        ? left
                        : IntStream.concat(Arrays.stream(left), Arrays.stream(right))
                                .toArray();
    }

    /** Returns the number of subscriptions to a filter that has no audience. */
    int count(String filter) {
        Entry entry = entries.get(filter);
        return (entry == null ? 0 : entry.slots.size()) + countHashed(filter, subscription -> true);
    }

    /** Returns whether a subscription makes this filter one of the bucket's routes. */
    boolean hasRoute(String filter) {
        Entry entry = entries.get(filter);
        return (entry != null && entry.routes > 0) || countHashed(filter, DormantSubscriptions::isRoute) > 0;
    }

    /** Replicas must agree on the count, so it excludes a slot that is found only for another filter's equal hash. */
    private int countHashed(String filter, Predicate<Subscription> wanted) {
        if (size == 0) {
            return 0;
        }
        Entry entry = entries.get(filter);
        int count = 0;
        int previous = SlotTable.NONE;
        for (int slot : hashed.find(hash(filter))) {
            if (slot != previous && (entry == null || !entry.slots.contains(slot))) {
                for (Subscription each : store().subscriptionsAt(slot)) {
                    count += each.filter().equals(filter) && wanted.test(each) ? 1 : 0;
                }
            }
            previous = slot;
        }
        return count;
    }

    /** Passes the filters that are routes to the action, once each. */
    void forEachRoute(Consumer<String> action) {
        if (size == 0) {
            return;
        }
        Set<String> passed = new HashSet<>(2 * size);
        store().byAge().after(0).filter(store()::isDormant).forEach(slot -> {
            for (Subscription each : store().subscriptionsAt(slot)) {
                if (isRoute(each) && passed.add(each.filter())) {
                    action.accept(each.filter());
                }
            }
        });
    }

    private static boolean isRoute(Subscription subscription) {
        return subscription.queueWants() != 0;
    }

    private int hash(String filter) {
        return keyHash.of(filter, Objects.requireNonNullElse(FilterPattern.of(filter), FilterPattern.EXACT));
    }
}
