package io.covey.bridge.relay;

import io.covey.bridge.settings.TopicRule;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The subscriptions that a bridge needs at the remote broker. Brokers may send a message once for each matching
 * subscription, so a filter that another one covers is left out, and filters that overlap in part are marked.
 *
 * @param covered filters of rules that need no subscription of their own
 */
record SubscriptionPlan(List<Planned> subscriptions, List<String> covered) {
    /** @param overlaps whether another subscription of the plan matches some of the same topics */
    record Planned(String filter, QoS qos, boolean overlaps) {}

    /** @param rejected filters that the remote broker does not grant; the filters that they cover are used instead */
    static SubscriptionPlan of(List<TopicRule> rules, Set<String> rejected) {
        List<String> wanted = rules.stream()
                .map(TopicRule::remoteFilter)
                .distinct()
                .filter(filter -> !rejected.contains(filter))
                .toList();
        Map<Boolean, List<String>> byCovered = wanted.stream()
                .collect(Collectors.partitioningBy(filter -> wanted.stream()
                        .anyMatch(other -> covers(other, filter)
                                && (!covers(filter, other) || wanted.indexOf(other) < wanted.indexOf(filter)))));
        List<String> needed = byCovered.getOrDefault(false, List.of());
        List<Planned> planned = new ArrayList<>();
        for (String filter : needed) {
            // Overlapping filters get equal QoS, because only the first copy of a message is kept.
            QoS qos = rules.stream()
                    .filter(rule -> !rejected.contains(rule.remoteFilter())
                            && TopicFilters.overlap(filter, rule.remoteFilter()))
                    .map(TopicRule::qos)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            boolean overlaps =
                    needed.stream().anyMatch(other -> !other.equals(filter) && TopicFilters.overlap(other, filter));
            planned.add(new Planned(filter, qos, overlaps));
        }
        return new SubscriptionPlan(planned, byCovered.getOrDefault(true, List.of()));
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
