package io.covey.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FilterListTest {
    private record Item(String filter, int number) implements FilterEntry {
        @Override
        public int wants() {
            return 0;
        }
    }

    private static List<Item> contents(FilterList<Item> list) {
        List<Item> all = new ArrayList<>();
        list.forEach(all::add);
        return all;
    }

    /** A name of which many have the same hash: "Aa" and "BB" have. */
    private static String colliding(int number) {
        StringBuilder name = new StringBuilder();
        for (int bit = 0; bit < 12; bit++) {
            name.append((number >> bit & 1) == 0 ? "Aa" : "BB");
        }
        return name.toString();
    }

    @Test
    void itAgreesWithALinkedMapWhetherItIsLongOrShort() {
        for (int names : new int[] {5, 12, 3_000}) {
            long seed = 77 + names;
            Random random = new Random(seed);
            FilterList<Item> list = new FilterList<>();
            Map<String, Item> model = new LinkedHashMap<>();
            for (int step = 0; step < 30_000; step++) {
                int number = random.nextInt(names);
                String filter = number % 2 == 0 ? "device/" + number : colliding(number);
                if (random.nextInt(4) > (step / 10_000 == 1 ? 2 : 0)) {
                    if (list.get(filter) == null) {
                        list.add(new Item(filter, step));
                        model.put(filter, new Item(filter, step));
                    }
                } else {
                    assertThat(list.remove(filter))
                            .as("seed %d step %d", seed, step)
                            .isEqualTo(model.remove(filter));
                }
                String asked = "device/" + random.nextInt(names);
                assertThat(list.get(asked)).as("seed %d step %d", seed, step).isEqualTo(model.get(asked));
                assertThat(list.size()).isEqualTo(model.size());
                if (step % 500 == 0) {
                    assertThat(contents(list))
                            .as("seed %d step %d", seed, step)
                            .containsExactlyElementsOf(model.values());
                }
            }
            for (String filter : List.copyOf(model.keySet())) {
                list.remove(filter);
            }
            assertThat(list.isEmpty()).isTrue();
            assertThat(contents(list)).isEmpty();
        }
    }
}
