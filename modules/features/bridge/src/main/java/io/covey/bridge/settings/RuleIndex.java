package io.covey.bridge.settings;

import io.covey.routing.FilterEntry;
import io.covey.routing.TopicTrie;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the rules of a bridge whose filter on one side matches a topic, in a time independent of their number. */
final class RuleIndex {
    private static final Comparator<Entry> BY_POSITION = Comparator.comparingInt(Entry::position);

    private final TopicTrie<Entry> entries = new TopicTrie<>();

    private record Entry(String filter, int position, TopicRule rule) implements FilterEntry {}

    RuleIndex(List<TopicRule> rules, Function<TopicRule, String> filter) {
        for (int i = 0; i < rules.size(); i++) {
            entries.add(new Entry(filter.apply(rules.get(i)), i, rules.get(i)));
        }
    }

    /** Applies a function to the matching rules in their order, and returns its first result that is not null. */
    <T> @Nullable T first(String topic, Mapping<T> function) {
        List<Entry> matching = new ArrayList<>(1);
        entries.match(topic, matching::add);
        matching.sort(BY_POSITION);
        for (Entry entry : matching) {
            T result = function.of(entry.rule);
            if (result != null) {
                return result;
            }
        }
        return null;
    }

    /** Derives a result from a rule, or null to try the next one. */
    interface Mapping<T> {
        @Nullable
        T of(TopicRule rule);
    }
}
