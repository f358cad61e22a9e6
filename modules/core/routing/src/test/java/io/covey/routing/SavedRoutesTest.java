package io.covey.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SavedRoutesTest {
    private static final int PARTITIONS = 5;

    private static RouteTableWriter reopen(SavedRoutes saved) {
        ByteWriter bytes = new ByteWriter(64);
        saved.write(bytes);
        return SavedRoutes.read(new ByteReader(bytes.toByteArray()));
    }

    private static String filter(Random random) {
        int device = random.nextInt(1_500);
        return switch (random.nextInt(20)) {
            case 0 -> "$share/g" + device % 5 + "/jobs";
            case 1 -> RouteTable.RETAINED_SHAPES_PREFIX + device % 3;
            default ->
                List.of("cmd/%d", "cmd/%d/#", "+/%d").get(random.nextInt(3)).formatted(device);
        };
    }

    private static Set<Integer> partitions(RouteTableWriter writer, String topic) {
        Set<Integer> found = new TreeSet<>();
        writer.current().match(topic, true, new MatchScratch(), new RouteSink() {
            @Override
            public void partition(int partition) {
                found.add(partition);
            }

            @Override
            public void shard(ShardAddress shard) {}

            @Override
            public void shared(SharedRoute route) {}
        });
        return found;
    }

    @Test
    void aRestoredTableMatchesAndChangesLikeTheOriginal() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            RouteTableWriter original = new RouteTableWriter(new RouteHashing(seed, 8, 48));
            RouteTableWriter restored = new RouteTableWriter(new RouteHashing(seed, 8, 48));
            List<Set<String>> routes =
                    Stream.<Set<String>>generate(TreeSet::new).limit(PARTITIONS).toList();
            for (int step = 0; step < 6_000; step++) {
                String filter = filter(random);
                int partition = filter.startsWith("$share") ? 0 : random.nextInt(PARTITIONS);
                boolean added = routes.get(partition).add(filter)
                        || !routes.get(partition).remove(filter);
                for (RouteTableWriter writer : List.of(original, restored)) {
                    writer.applyDelta(
                            partition,
                            writer.version(partition) + 1,
                            added ? List.of(filter) : List.of(),
                            added ? List.of() : List.of(filter));
                }
                restored = step % 1_500 == 1_499 - seed ? reopen(restored.save()) : restored;
            }

            assertThat(restored.digest()).isEqualTo(original.digest());
            assertThat(restored.current().filters())
                    .isEqualTo(original.current().filters());
            assertThat(restored.current().retainedShapes())
                    .isEqualTo(original.current().retainedShapes());
            for (int device = 0; device < 1_500; device++) {
                assertThat(partitions(restored, "cmd/" + device)).isEqualTo(partitions(original, "cmd/" + device));
            }
        }
    }

    @Test
    void staleRoutesAndUnfinishedReloadsAreNotSaved() {
        RouteTableWriter writer = new RouteTableWriter(new RouteHashing(1, 0, 48));
        writer.applyDelta(0, 1, List.of("kept", "stale"), List.of());
        writer.applyDelta(1, 1, List.of("reloading"), List.of());
        writer.beginReload(writer.source(0));
        writer.put(writer.source(0), ShardRoute.ofPartition(List.of("kept")));
        writer.endReload(writer.source(0), 2);
        writer.beginReload(writer.source(1));

        RouteTableWriter restored = reopen(writer.save());

        assertThat(partitions(restored, "kept")).containsExactly(0);
        assertThat(restored.current().filters()).isEqualTo(1);
        assertThat(restored.digest(0)).isEqualTo(writer.digest(0));
        assertThat(restored.version(1)).isZero();
    }

    @Test
    void routesWithOtherHashesAreRejected() {
        ByteWriter bytes = new ByteWriter(64);
        new RouteTableWriter().save().write(bytes);
        bytes.array()[Integer.BYTES] ^= 1; // the key, which changes every hash

        assertThat(SavedRoutes.read(new ByteReader(bytes.toByteArray()))).isNull();
    }
}
