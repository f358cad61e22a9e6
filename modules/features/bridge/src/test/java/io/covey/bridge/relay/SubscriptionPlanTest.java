package io.covey.bridge.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.settings.TopicRule;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
class SubscriptionPlanTest {
    private static final List<String> LEVELS = List.of("a", "b", "", "+", "$s", "#");

    private static TopicRule rule(String filter, int qos) {
        return new TopicRule(filter, TopicRule.Direction.IN, QoS.of(qos), "", "");
    }

    @Test
    void agreesWithAComparisonOfAllPairs() {
        Random random = new Random(1);
        for (int round = 0; round < 3_000; round++) {
            List<TopicRule> rules = Stream.generate(() -> random.ints(1 + random.nextInt(3), 0, LEVELS.size())
                            .mapToObj(LEVELS::get)
                            .collect(Collectors.joining("/")))
                    .filter(TopicFilters::isValid)
                    .limit(1 + random.nextInt(8))
                    .map(filter -> rule(filter, random.nextInt(3)))
                    .toList();
            Set<String> rejected =
                    random.nextBoolean() ? Set.of() : Set.of(rules.get(0).filter());

            assertThat(SubscriptionPlan.of(rules, rejected))
                    .as("%s without %s", rules, rejected)
                    .isEqualTo(byPairs(rules.stream()
                            .filter(rule -> !rejected.contains(rule.filter()))
                            .toList()));
        }
    }

    private static SubscriptionPlan byPairs(List<TopicRule> rules) {
        List<String> wanted = rules.stream().map(TopicRule::filter).distinct().toList();
        List<String> covered = wanted.stream()
                .filter(filter -> wanted.stream()
                        .anyMatch(other -> SubscriptionPlan.covers(other, filter)
                                && (!SubscriptionPlan.covers(filter, other)
                                        || wanted.indexOf(other) < wanted.indexOf(filter))))
                .toList();
        List<String> needed =
                wanted.stream().filter(filter -> !covered.contains(filter)).toList();
        return new SubscriptionPlan(
                needed.stream()
                        .map(filter -> new SubscriptionPlan.Planned(
                                filter,
                                rules.stream()
                                        .filter(rule -> TopicFilters.overlap(filter, rule.filter()))
                                        .map(TopicRule::qos)
                                        .max(Comparator.naturalOrder())
                                        .orElseThrow(),
                                needed.stream()
                                        .anyMatch(
                                                other -> !other.equals(filter) && TopicFilters.overlap(other, filter))))
                        .toList(),
                covered);
    }

    @Test
    @Timeout(60)
    void plansFiftyThousandRules() {
        List<TopicRule> rules = IntStream.range(0, 50_000)
                .mapToObj(i -> rule("site/" + i + "/+/#", 1))
                .toList();

        assertThat(SubscriptionPlan.of(rules, Set.of()).subscriptions())
                .hasSize(rules.size())
                .noneMatch(SubscriptionPlan.Planned::overlaps);
    }
}
