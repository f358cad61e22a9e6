package io.covey.bucket.retained;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TopicShapesTest {
    private final TopicShapes shapes = new TopicShapes();

    /** Returns the possible topics, or a single wildcard if they cannot be listed. */
    private static Set<String> topics(TopicShapes of, String filter) {
        Set<String> topics = new HashSet<>();
        return of.listTopics(filter.split("/", -1), topics::add) ? topics : Set.of("#");
    }

    @Test
    void aFleetHasOneShapeForEachKindOfTopic() {
        int changes = 0;
        for (int i = 0; i < 10_000; i++) {
            for (String topic :
                    List.of("site/" + i % 100 + "/meter/" + i + "/status", "device/" + i, "device/" + i + "/a/b")) {
                changes += shapes.add(topic) ? 1 : 0;
            }
        }

        assertThat(shapes.text().split("\u0000", -1))
                .containsExactly("device/+", "device/+/a/b", "site/+/meter/+/status");
        assertThat(changes).isLessThanOrEqualTo(3 * (TopicShapes.NAMES_MAX + 1));
        assertThat(topics(shapes, "device/7/#")).containsExactlyInAnyOrder("device/7", "device/7/a/b");
        assertThat(topics(shapes, "+/7/+/b")).containsExactly("device/7/a/b");
        assertThat(topics(shapes, "site/1/meter/7/command/#")).isEmpty();
        assertThat(topics(shapes, "site/1/#")).containsExactly("#");
    }

    @Test
    void longNamesAndDeepTopicsBecomeWildcards() {
        String deep = "d/".repeat(TopicShapes.LEVELS_MAX);
        shapes.add("a/" + "x".repeat(TopicShapes.NAME_CHARS_MAX + 1));
        shapes.add(deep + "e/f");

        assertThat(shapes.text().split("\u0000", -1)).containsExactly("a/+", deep + "#");
    }

    @Test
    @Tag("slow")
    void noMatchingTopicIsMissedAndTheShapesStaySmall() {
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            TopicShapes growing = new TopicShapes();
            List<String> added = new ArrayList<>();
            int names = 2 + random.nextInt(25);
            int levels = 1 + random.nextInt(TopicShapes.LEVELS_MAX + 3);
            for (int i = 0; i < 300; i++) {
                String topic = topic(random, names, levels);
                TopicShapes restored = TopicShapes.parse(growing.text());
                assertThat(restored.add(topic)).isEqualTo(growing.add(topic));
                assertThat(restored.text()).isEqualTo(growing.text());
                assertThat(growing.text().length()).isLessThanOrEqualTo(TopicShapes.TEXT_CHARS_MAX);
                added.add(topic);

                String earlier = added.get(random.nextInt(added.size()));
                assertThat(topics(growing, filterFor(earlier, random)))
                        .as("seed %d", seed)
                        .containsAnyOf(earlier, "#");
            }
        }
    }

    private static String topic(Random random, int names, int levels) {
        String topic = random.ints(1 + random.nextInt(levels), 0, names)
                .mapToObj(name -> "n".repeat(name * 3))
                .collect(Collectors.joining("/"));
        return topic.isEmpty() ? "/" : topic;
    }

    private static String filterFor(String topic, Random random) {
        List<String> levels = new ArrayList<>(List.of(topic.split("/", -1)));
        levels.replaceAll(level -> random.nextInt(6) == 0 ? "+" : level);
        if (random.nextBoolean()) {
            levels.subList(random.nextInt(levels.size() + 1), levels.size()).clear();
            levels.add("#");
        }
        return String.join("/", levels);
    }
}
