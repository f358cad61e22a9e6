package io.covey.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.grid.OwnerSwap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OwnerBalancerTest {
    @Test
    void anyTableBecomesEvenWithoutANeedlessSwap() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<UUID> nodes = IntStream.range(0, 2 + seed % 3)
                    .mapToObj(node -> new UUID(0, node))
                    .toList();
            List<List<UUID>> table = new ArrayList<>();
            for (int partition = random.nextInt(40); partition >= 0; partition--) {
                List<UUID> row = new ArrayList<>(nodes);
                Collections.shuffle(row.subList(0, row.size() - seed % 2), random);
                table.add(row);
            }
            Set<Integer> swapped = new HashSet<>();
            for (OwnerSwap swap = OwnerBalancer.choose(table); swap != null; swap = OwnerBalancer.choose(table)) {
                assertThat(swapped.add(swap.partition())).as("seed %d", seed).isTrue();
                Collections.swap(table.get(swap.partition()), 0, swap.backup());
            }

            for (UUID node : nodes) {
                long even = table.size() / nodes.size();
                assertThat(table.stream().filter(row -> row.get(0).equals(node)).count())
                        .as("seed %d", seed)
                        .isBetween(even, even + 1);
            }
        }
    }
}
