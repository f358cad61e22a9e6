package io.covey.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares a table that hashes routes with one that keeps all of them in the trie. */
class HashedRoutesTest {
    private static final ShardAddress SHARD = new ShardAddress(1, 0);

    private final RouteTableWriter oracle = new RouteTableWriter(new RouteHashing(0, Integer.MAX_VALUE, 48));
    private final Map<Integer, TreeSet<String>> stored = new HashMap<>();

    private static List<Integer> partitions(RouteTable table, String topic) {
        List<Integer> found = new ArrayList<>();
        table.match(topic, true, new MatchScratch(), new RouteSink() {
            @Override
            public void partition(int partition) {
                found.add(partition);
            }

            @Override
            public void shard(ShardAddress shard) {}
        });
        return found;
    }

    @ParameterizedTest
    @CsvSource({"0, 48", "3, 48", "0, 2", "3, 5"})
    @Tag("slow")
    void noRouteIsLostAndOnlyCollisionsAddAny(int routesMin, int bits) {
        Random random = new Random(routesMin + 100L * bits);
        RouteTableWriter writer = new RouteTableWriter(new RouteHashing(random.nextLong(), routesMin, bits));
        for (int step = 0; step < 6_000; step++) {
            change(random, List.of(writer, oracle));
            oracle.sweep(Integer.MAX_VALUE);
            writer.sweep(random.nextInt(30));
            String topic = RandomTopics.name(random);
            List<Integer> found = partitions(writer.current(), topic);
            stored.forEach((partition, filters) -> assertThat(found.contains(partition)
                            || filters.stream().noneMatch(filter -> TopicFilters.matches(filter, topic)))
                    .as(topic)
                    .isTrue());
            assertThat(writer.digest()).isEqualTo(oracle.digest());
            if (bits == 48
                    && writer.isSwept()
                    && stored.keySet().stream()
                            .noneMatch(each -> writer.source(each).isReloading())) {
                assertThat(found).as(topic).isEqualTo(partitions(oracle.current(), topic));
                assertThat(writer.current().filters())
                        .isEqualTo(oracle.current().filters());
            }
        }
        assertThat(writer.current().hashedBytes()).isPositive();
    }

    private void change(Random random, List<RouteTableWriter> writers) {
        int partition = random.nextInt(4) * 1_365;
        TreeSet<String> filters = stored.computeIfAbsent(partition, added -> new TreeSet<>());
        String filter = RandomTopics.filter(random);
        long version = oracle.version(partition) + 1;
        if (oracle.source(partition).isReloading() || random.nextInt(40) == 0) {
            filters.removeIf(each -> random.nextInt(4) == 0);
            boolean isComplete = random.nextBoolean();
            List<String> listed = filters.stream()
                    .filter(each -> isComplete || random.nextBoolean())
                    .toList();
            for (RouteTableWriter writer : writers) {
                writer.beginReload(writer.source(partition));
                writer.put(writer.source(partition), ShardRoute.ofPartition(listed));
                if (isComplete) {
                    writer.endReload(writer.source(partition), version);
                }
            }
        } else if (random.nextInt(4) == 0) {
            List<ShardRoute> routes = List.of(new ShardRoute(filter, random.nextInt(2)));
            writers.forEach(writer -> writer.applyDelta(SHARD, writer.version(SHARD) + 1, routes));
        } else if (filters.add(filter)) {
            writers.forEach(writer -> writer.applyDelta(partition, version, List.of(filter), List.of()));
        } else {
            filters.remove(filter);
            writers.forEach(writer -> writer.applyDelta(partition, version, List.of(), List.of(filter)));
        }
    }

    @Test
    void aFleetTakesFewBytesAndLeavesNothing() {
        RouteTableWriter writer = new RouteTableWriter();
        int devices = 50_000;
        int partitions = 200;
        for (int i = 0; i < devices; i++) {
            writer.put(writer.source(i % partitions), ShardRoute.ofPartition(List.of("cmd/" + i + "/#")));
        }
        for (int i = 0; i < partitions; i++) {
            writer.put(writer.source(i), ShardRoute.ofPartition(List.of("cmd/all/#")));
        }
        RouteTable full = writer.current();
        for (int i = 0; i < partitions; i++) {
            writer.beginReload(writer.source(i));
            writer.endReload(writer.source(i), 1);
        }
        while (!writer.isSwept()) {
            assertThat(writer.sweep(100)).isLessThan(400);
        }

        assertThat(writer.current().filters()).isZero();
        assertThat(writer.current().hashedBytes()).isZero();
        assertThat(full.hashedBytes()).isBetween(10L * devices, 12L * devices);
        assertThat(full.filters()).isEqualTo(devices + 1);
        assertThat(partitions(full, "cmd/all")).hasSize(partitions);
        for (int i = 0; i < devices; i++) {
            assertThat(partitions(full, "cmd/" + i + "/x")).isEqualTo(List.of(i % partitions));
        }
    }
}
