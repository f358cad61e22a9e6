package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.control.ZonePlacement.Node;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZonePlacementTest {
    /** Creates one node per letter, in the zone of that name. A hyphen is a node without a zone. */
    private static List<Node<Integer>> nodes(String zones) {
        return IntStream.range(0, zones.length())
                .mapToObj(id -> new Node<>(id, zones.substring(id, id + 1).replace("-", ""), new BitSet()))
                .toList();
    }

    /** Adds the nodes one by one, as when a cluster forms. */
    private static List<List<Integer>> grow(List<Node<Integer>> nodes, int partitions, int replicas) {
        List<List<Integer>> table = Collections.nCopies(partitions, List.of());
        for (int count = 1; count <= nodes.size(); count++) {
            table = ZonePlacement.place(nodes.subList(0, count), table, replicas);
        }
        return table;
    }

    private static BitSet heldBy(int node, List<List<Integer>> table) {
        BitSet held = new BitSet();
        IntStream.range(0, table.size())
                .filter(p -> table.get(p).contains(node))
                .forEach(held::set);
        return held;
    }

    private static int ownedBy(int node, List<List<Integer>> table) {
        return (int) table.stream().filter(row -> row.get(0) == node).count();
    }

    private static int range(List<Node<Integer>> nodes, ToIntFunction<Integer> load) {
        IntSummaryStatistics loads = nodes.stream().map(Node::id).mapToInt(load).summaryStatistics();
        return loads.getMax() - loads.getMin();
    }

    private static int copies(List<List<Integer>> before, List<List<Integer>> after) {
        return IntStream.range(0, before.size())
                .map(p -> (int) after.get(p).stream()
                        .filter(node -> !before.get(p).contains(node))
                        .count())
                .sum();
    }

    private static long inZoneOf(Node<Integer> node, List<Integer> row, List<Node<Integer>> nodes) {
        return nodes.stream()
                .filter(other -> row.contains(other.id()))
                .filter(other -> other.equals(node)
                        || !node.zone().isEmpty() && other.zone().equals(node.zone()))
                .count();
    }

    /** Checks that no partition could spread its replicas more evenly by moving one. */
    private static void assertSpread(List<List<Integer>> table, List<Node<Integer>> nodes, int replicas) {
        for (List<Integer> row : table) {
            assertThat(row).doesNotHaveDuplicates().hasSize(Math.min(replicas, nodes.size()));
            assertThat(row).isSubsetOf(nodes.stream().map(Node::id).toList());
            long most = nodes.stream()
                    .mapToLong(node -> inZoneOf(node, row, nodes))
                    .max()
                    .orElseThrow();
            assertThat(nodes)
                    .as("%s", row)
                    .allMatch(node -> row.contains(node.id()) || inZoneOf(node, row, nodes) + 1 >= most);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "aabbc,2,31",
        "abcab,2,31",
        "aabbcc,3,31",
        "aabb,3,31",
        "aab--,2,31",
        "abcabcabcabcabc,2,271",
        "abcabca,2,4096"
    })
    @Tag("slow")
    void spreadsReplicasAndBalancesNodes(String zones, int replicas, int partitions) {
        List<Node<Integer>> nodes = nodes(zones);

        List<List<Integer>> table = grow(nodes, partitions, replicas);

        assertSpread(table, nodes, replicas);
        assertThat(range(nodes, node -> heldBy(node, table).cardinality())).isLessThanOrEqualTo(2);
        assertThat(range(nodes, node -> ownedBy(node, table))).isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"6,10,11", "7,8,9", "8,7,8", "9,6,7"})
    void nodesWithoutZonesDifferByOneReplicaWithTheDefaultPartitions(int count, int least, int most) {
        List<Node<Integer>> nodes = nodes("-".repeat(count));

        List<List<Integer>> table = grow(nodes, 31, 2);

        assertThat(nodes)
                .allSatisfy(node ->
                        assertThat(heldBy(node.id(), table).cardinality()).isBetween(least, most));
        assertThat(range(nodes, node -> ownedBy(node, table))).isLessThanOrEqualTo(1);
    }

    @Test
    void separationTakesPrecedenceOverBalance() {
        List<Node<Integer>> nodes = nodes("aaab");

        List<List<Integer>> table = grow(nodes, 31, 2);

        assertThat(heldBy(3, table).cardinality()).isEqualTo(31);
        assertThat(range(nodes.subList(0, 3), node -> heldBy(node, table).cardinality()))
                .isLessThanOrEqualTo(2);
        assertThat(range(nodes, node -> ownedBy(node, table))).isLessThanOrEqualTo(2);
    }

    @Test
    void aNewNodeReceivesItsShareAndLittleElseMoves() {
        List<List<Integer>> before = grow(nodes("abcab"), 271, 2);

        List<List<Integer>> after = ZonePlacement.place(nodes("abcabc"), before, 2);

        assertThat(copies(before, after)).isBetween(2 * 271 / 6 - 1, 2 * 271 / 6 + 5);
    }

    @Test
    void theRemainingZoneTakesAllReplicasUntilAnotherReturns() {
        List<Node<Integer>> nodes = nodes("aaabb");

        List<List<Integer>> alone = ZonePlacement.place(nodes.subList(0, 3), grow(nodes, 31, 2), 2);

        assertSpread(alone, nodes.subList(0, 3), 2);
        assertSpread(ZonePlacement.place(nodes, alone, 2), nodes, 2);
    }

    @Test
    void aRestartedNodeGetsThePartitionsThatItHasOnDiskWithoutBreakingTheSeparation() {
        List<List<Integer>> before = grow(nodes("abcab"), 31, 2);
        for (int restarted = 0; restarted < 5; restarted++) {
            List<Node<Integer>> nodes = new ArrayList<>(nodes("abcab"));
            Node<Integer> stopped = nodes.remove(restarted);
            List<List<Integer>> without = ZonePlacement.place(nodes, before, 2);
            nodes.add(new Node<>(stopped.id(), stopped.zone(), heldBy(restarted, before)));

            List<List<Integer>> after = ZonePlacement.place(nodes, without, 2);

            assertSpread(after, nodes, 2);
            BitSet copied = heldBy(restarted, after);
            copied.andNot(heldBy(restarted, before));
            assertThat(copied.cardinality()).isLessThanOrEqualTo(1);
        }
    }

    @Test
    void zonesConstrainOnlyIfThereAreSeveralAndOneHasSeveralNodes() {
        assertThat(List.of("aab", "aa-", "aabb")).allMatch(zones -> ZonePlacement.isConstrained(nodes(zones)));
        assertThat(List.of("", "---", "aaa", "abc", "ab-"))
                .noneMatch(zones -> ZonePlacement.isConstrained(nodes(zones)));
    }

    @Test
    @Tag("slow")
    void randomMembershipChangesKeepTheSpreadAndConverge() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            int replicas = 1 + random.nextInt(4);
            List<Node<Integer>> nodes = new ArrayList<>();
            List<List<Integer>> table = Collections.nCopies(1 + random.nextInt(40), List.of());
            for (int id = 0; id < 15; id++) {
                if (nodes.size() > 1 && random.nextInt(3) == 0) {
                    nodes.remove(random.nextInt(nodes.size()));
                } else {
                    String zone = List.of("a", "b", "c", "").get(random.nextInt(4));
                    nodes.add(new Node<>(id, zone, BitSet.valueOf(new long[] {random.nextLong()})));
                }
                List<List<Integer>> next = ZonePlacement.place(nodes, table, replicas);
                assertSpread(next, nodes, replicas);
                assertNoOwnerTradesPlaces(table, next);
                table = next;
            }
            for (int round = 0; round < 3; round++) {
                table = ZonePlacement.place(nodes, table, replicas);
            }
            assertThat(ZonePlacement.place(nodes, table, replicas))
                    .as("seed %d", seed)
                    .isEqualTo(table);
        }
    }

    private static void assertNoOwnerTradesPlaces(List<List<Integer>> before, List<List<Integer>> after) {
        for (int partition = 0; partition < before.size(); partition++) {
            List<Integer> previous = before.get(partition);
            List<Integer> next = after.get(partition);
            if (previous.indexOf(next.get(0)) > 0 && previous.size() <= next.size()) {
                assertThat(next).doesNotContain(previous.get(0));
            }
        }
    }
}
