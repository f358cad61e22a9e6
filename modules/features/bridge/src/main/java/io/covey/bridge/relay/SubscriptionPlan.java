package io.covey.bridge.relay;

import io.covey.bridge.settings.TopicRule;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.FilterEntry;
import io.covey.routing.TopicTrie;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * The subscriptions that a bridge needs at the remote broker. Brokers may send a message once for each matching
 * subscription, so a filter that another one covers is left out, and filters that overlap in part are marked.
 *
 * @param covered filters of rules that need no subscription of their own
 */
record SubscriptionPlan(List<Planned> subscriptions, List<String> covered) {
    /** @param overlaps whether another subscription of the plan matches some of the same topics */
    record Planned(String filter, QoS qos, boolean overlaps) {}

    /** One of the distinct filters of the rules. */
    private static final class Wanted implements FilterEntry {
        private final String filter;
        private final int position;
        private final List<Wanted> overlapping = new ArrayList<>(0);
        private QoS qos = QoS.AT_MOST_ONCE;
        private boolean isCovered;

        Wanted(String filter, int position) {
            this.filter = filter;
            this.position = position;
        }

        @Override
        public String filter() {
            return filter;
        }

        void overlaps(Wanted other) {
            overlapping.add(other);
            isCovered = isCovered
                    || (covers(other.filter, filter) && (other.position < position || !covers(filter, other.filter)));
        }

        Planned planned() {
            // Overlapping filters get equal QoS, because only the first copy of a message is kept.
            QoS highest = overlapping.stream().map(other -> other.qos).reduce(qos, HIGHER);
            return new Planned(filter, highest, overlapping.stream().anyMatch(other -> !other.isCovered));
        }
    }

    private static final BinaryOperator<QoS> HIGHER = BinaryOperator.maxBy(Comparator.<QoS>naturalOrder());

    /** @param rejected filters that the remote broker does not grant; the filters that they cover are used instead */
    static SubscriptionPlan of(List<TopicRule> rules, Set<String> rejected) {
        Map<String, Wanted> wanted = new LinkedHashMap<>();
        for (TopicRule rule : rules) {
            if (!rejected.contains(rule.remoteFilter())) {
                Wanted each = wanted.computeIfAbsent(rule.remoteFilter(), filter -> new Wanted(filter, wanted.size()));
                each.qos = HIGHER.apply(each.qos, rule.qos());
            }
        }
        TopicTrie<Wanted> trie = new TopicTrie<>();
        wanted.values().forEach(trie::add);
        for (Wanted each : wanted.values()) {
            trie.overlappingWildcards(each.filter, other -> {
                if (!other.equals(each)) {
                    each.overlaps(other);
                }
                if (!TopicFilters.hasWildcard(each.filter)) {
                    other.overlaps(each); // its own search finds only wildcards
                }
            });
        }
        return new SubscriptionPlan(
                wanted.values().stream()
                        .filter(each -> !each.isCovered)
                        .map(Wanted::planned)
                        .toList(),
                wanted.values().stream()
                        .filter(each -> each.isCovered)
                        .map(Wanted::filter)
                        .toList());
    }

    /** Returns whether {@code wide} matches every topic that {@code narrow} matches. */
    static boolean covers(String wide, String narrow) {
        String[] outer = wide.split("/", -1);
        String[] inner = (narrow.equals("#") ? "+/#" : narrow).split("/", -1); // every topic has a first level
        if (TopicFilters.excludes(outer[0], inner[0])) {
            return false;
        }
        for (int i = 0; i < outer.length; i++) {
            if (outer[i].equals("#")) {
                return true;
            }
            if (i == inner.length || inner[i].equals("#") || !(outer[i].equals("+") || outer[i].equals(inner[i]))) {
                return false;
            }
        }
        return outer.length == inner.length;
    }
}
