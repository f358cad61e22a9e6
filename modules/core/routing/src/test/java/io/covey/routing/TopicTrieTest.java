package io.covey.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TopicTrieTest {
    private final TopicTrie<Wish> trie = new TopicTrie<>();

    /** What the tests subscribe. An even number wants messages of QoS 0 only. */
    private record Wish(String filter, int number) implements FilterEntry {
        @Override
        public int wants() {
            return number % 2 == 0 ? ShardRoute.WANTS_QOS_0 : ShardRoute.WANTS_QOS_0 | ShardRoute.WANTS_QOS_ABOVE_0;
        }
    }

    private boolean add(String filter, int number) {
        return trie.add(new Wish(filter, number));
    }

    private boolean remove(String filter, int number) {
        return trie.remove(new Wish(filter, number));
    }

    private Set<String> filters() {
        Set<String> filters = new LinkedHashSet<>();
        trie.forEachFilter((filter, wants) -> assertThat(filters.add(filter)).isTrue());
        return filters;
    }

    private List<Integer> matched(String topic) {
        List<Integer> values = new ArrayList<>();
        trie.match(topic, wish -> values.add(wish.number));
        return values;
    }

    @Test
    @Tag("slow")
    void matchingAgreesWithAListOfFiltersThroughAddsAndRemoves() {
        long seed = 7_041;
        Random random = new Random(seed);
        Map<String, Set<Integer>> naive = new LinkedHashMap<>();
        int hits = 0;
        for (int step = 0; step < 20_000; step++) {
            String filter = RandomTopics.filter(random);
            int value = random.nextInt(20);
            if (random.nextInt(step / 5_000 % 2 == 0 ? 3 : 6) > 1) {
                assertThat(remove(filter, value))
                        .as("seed %d step %d: remove %s", seed, step, filter)
                        .isEqualTo(naive.getOrDefault(filter, new LinkedHashSet<>())
                                .remove(value));
                naive.values().removeIf(Set::isEmpty);
            } else {
                assertThat(add(filter, value))
                        .as("seed %d step %d: add %s", seed, step, filter)
                        .isEqualTo(naive.computeIfAbsent(filter, f -> new LinkedHashSet<>())
                                .add(value));
            }
            String topic = RandomTopics.name(random);
            List<Integer> expected = new ArrayList<>();
            naive.forEach((f, values) -> {
                if (TopicFilters.matches(f, topic)) {
                    expected.addAll(values);
                }
            });
            hits += expected.size();
            List<Integer> matched = matched(topic);
            Collections.sort(matched);
            Collections.sort(expected);
            assertThat(matched).as("seed %d step %d: %s", seed, step, topic).isEqualTo(expected);
            assertThat(trie.wants(filter)).isEqualTo(wants(naive.getOrDefault(filter, Set.of())));
        }
        assertThat(hits).isGreaterThan(50_000);
        assertThat(filters()).isEqualTo(naive.keySet());
        assertThat(trie.size())
                .isEqualTo(naive.values().stream().mapToInt(Set::size).sum());
        naive.forEach((filter, values) -> List.copyOf(values).forEach(value -> remove(filter, value)));
        assertThat(trie.isEmpty()).isTrue();
        assertThat(filters()).isEmpty();
    }

    private static int wants(Set<Integer> numbers) {
        int wants = 0;
        for (int number : numbers) {
            wants |= new Wish("", number).wants();
        }
        return wants;
    }

    @Test // [MQTT-4.7.2-1]
    void leadingWildcardsDoNotMatchNamesThatStartWithDollar() {
        add("#", 1);
        add("+/x", 2);
        add("$SYS/#", 3);
        add("$SYS/+", 4);

        assertThat(matched("$SYS/x")).containsExactly(3, 4);
        assertThat(matched("$SYS")).containsExactly(3);
        assertThat(matched("SYS/x")).containsExactly(1, 2);
    }

    @Test
    void theMultiLevelWildcardMatchesItsParentLevel() {
        add("sport/#", 1);
        add("sport/+/#", 2);

        assertThat(matched("sport")).containsExactly(1);
        assertThat(matched("sport/")).containsExactly(1, 2);
        assertThat(matched("sports")).isEmpty();
    }

    @Test
    void filtersPartAtAnyLevelAndComeTogetherAgain() {
        String longLevel = "x".repeat(200); // such a filter is not kept for the sake of a level
        add("device/1/+/set", 1);
        add("device/1/+/" + longLevel + "/#", 2);
        add("device/1/+/" + longLevel + "/+/get", 3);
        add("device/1", 4);
        add("device/+", 5);

        assertThat(matched("device/1/a/set")).containsExactly(1);
        assertThat(matched("device/1/a/" + longLevel + "/b/get")).containsExactlyInAnyOrder(2, 3);
        assertThat(matched("device/1")).containsExactlyInAnyOrder(4, 5);

        remove("device/1/+/set", 1);
        remove("device/1/+/" + longLevel + "/#", 2);

        assertThat(matched("device/1/a/set")).isEmpty();
        assertThat(matched("device/1/a/" + longLevel)).isEmpty();
        assertThat(matched("device/1/a/" + longLevel + "/b/get")).containsExactly(3);
        assertThat(filters()).containsExactlyInAnyOrder("device/1", "device/+", "device/1/+/" + longLevel + "/+/get");
    }

    @Test // [MQTT-4.7.3-4]
    void topicsAreComparedAsTheyAre() {
        String composed = "caf\u00E9";
        String decomposed = "cafe\u0301";
        add(composed, 1);
        add("A", 2);
        add("a//b", 3);
        add("\uFEFFa", 4);
        add(" a", 5);

        assertThat(matched(composed)).containsExactly(1);
        for (String other : new String[] {decomposed, "a", "a/b", "a ", "\u00C1", "a///b", "caf\u00C9"}) {
            assertThat(matched(other)).as(other).isEmpty();
        }
    }

    @Test
    void emptyLevelsAreLevels() {
        add("+/+", 1);
        add("/", 2);
        add("//+", 3);

        assertThat(matched("/")).containsExactly(2, 1);
        assertThat(matched("//")).containsExactly(3);
    }

    @Test
    void valuesOfAFilterComeInTheOrderInWhichTheyWereAdded() {
        List<Integer> expected = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            add("a/+", 97 * i % 101);
            expected.add(97 * i % 101);
            assertThat(matched("a/b")).isEqualTo(expected);
        }
        for (int i = 0; i < 99; i++) {
            expected.remove((Integer) (97 * i % 101));
            remove("a/+", 97 * i % 101);
            assertThat(matched("a/b")).isEqualTo(expected);
        }
    }

    @Test
    void tenThousandValuesUnderOneFilterAreAddedAndRemovedWithoutASearch() {
        int count = 10_000;
        int[] comparisons = {0};
        TopicTrie<Counting> counting = new TopicTrie<>();
        List<Counting> values = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            values.add(new Counting(i, comparisons));
        }

        values.forEach(counting::add);
        values.forEach(counting::remove);

        assertThat(counting.isEmpty()).isTrue();
        assertThat(comparisons[0]).isLessThan(10 * count);
    }

    private record Counting(int number, int[] comparisons) implements FilterEntry {
        @Override
        public String filter() {
            return "a";
        }

        @Override
        public int wants() {
            return ShardRoute.WANTS_QOS_0;
        }

        @Override
        public boolean equals(Object other) {
            comparisons[0]++;
            return other instanceof Counting that && number == that.number;
        }

        @Override
        public int hashCode() {
            return number;
        }
    }
}
