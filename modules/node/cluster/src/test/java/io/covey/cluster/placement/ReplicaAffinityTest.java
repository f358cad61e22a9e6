package io.covey.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaAffinityTest {
    private static final int PARTITIONS = 31;
    private static final UUID A = new UUID(0, 1);
    private static final UUID B = new UUID(0, 2);
    private static final UUID C = new UUID(0, 3);

    private final ReplicaAffinity affinity = new ReplicaAffinity(1);
    private final List<List<UUID>> withoutC = table(List.of(A, B), 1);

    @Test
    void aRestartedMemberGetsThePartitionsThatItHasOnDisk() {
        for (int seed = 0; seed < 100; seed++) {
            BitSet onDisk = heldBy(C, table(List.of(A, B, C), seed));
            List<List<UUID>> proposed = table(List.of(A, B, C), seed + 1_000);

            int[] assigned = affinity.assign(Map.of(C, onDisk), withoutC, proposed);

            assertThat(assigned).containsExactlyInAnyOrder(unchanged());
            assertThat(heldBy(C, IntStream.of(assigned).mapToObj(proposed::get).toList()))
                    .isEqualTo(onDisk);
        }
    }

    @Test
    void aMemberWithAnEmptyDiskChangesNothing() {
        Map<UUID, BitSet> onDisk = Map.of(A, heldBy(A, table(List.of(A, B, C), 2)), C, new BitSet());

        assertThat(affinity.assign(onDisk, withoutC, table(List.of(A, B, C), 3)))
                .isEqualTo(unchanged());
    }

    @Test
    void theStartupDiskContentOfAMemberWithReplicasIsNotTrusted() {
        List<List<UUID>> current = table(List.of(A, B, C), 4);
        Map<UUID, BitSet> onDisk = Map.of(C, heldBy(C, table(List.of(A, B, C), 5)));

        assertThat(affinity.assign(onDisk, current, current)).isEqualTo(unchanged());
    }

    private static int[] unchanged() {
        return IntStream.range(0, PARTITIONS).toArray();
    }

    /** Returns a balanced table in a random order of partitions. Like Hazelcast's, it lists every member in each row. */
    private static List<List<UUID>> table(List<UUID> members, long seed) {
        List<List<UUID>> table = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            List<UUID> replicas = new ArrayList<>(members);
            Collections.rotate(replicas, partition);
            table.add(replicas);
        }
        Collections.shuffle(table, new Random(seed));
        return table;
    }

    private static BitSet heldBy(UUID member, List<List<UUID>> table) {
        BitSet held = new BitSet();
        IntStream.range(0, PARTITIONS)
                .filter(partition -> table.get(partition).subList(0, 2).contains(member))
                .forEach(held::set);
        return held;
    }
}
