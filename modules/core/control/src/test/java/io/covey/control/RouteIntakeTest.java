package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.control.ControlMessage.RouteBatch;
import io.covey.control.ControlMessage.RouteBatch.PartitionDelta;
import io.covey.control.ControlMessage.RouteBatch.ShardDelta;
import io.covey.control.ControlMessage.RouteDigest;
import io.covey.routing.RouteHashing;
import io.covey.routing.RoutePage;
import io.covey.routing.RouteRequest;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Tests the receiver with origins that respond in one page. {@link RouteLoadingTest} covers several. */
class RouteIntakeTest {
    private static final int PARTITIONS = 4;
    private static final ShardAddress SHARD = new ShardAddress(2, 0);

    private final List<String> out = new ArrayList<>();
    private final RouteTableWriter writer = new RouteTableWriter(new RouteHashing(1, 1, 48));
    private final Recorded output = new Recorded();
    private final RouteLoader loader = new RouteLoader(PARTITIONS, writer, 1_000, output);
    private final RouteUpdateReceiver intake = new RouteUpdateReceiver(writer, loader, output);
    private long now = 1_000;

    private final class Recorded implements RouteLoader.Output, RouteUpdateReceiver.Output {
        @Override
        public void confirm(long to, long number) {
            out.add("confirm " + number + " to " + to);
        }

        @Override
        public void applied(ShardDelta delta) {}

        @Override
        public long requestId() {
            return 1;
        }

        @Override
        public void readPage(int partition, RouteRequest request) {
            out.add("read " + partition);
        }

        @Override
        public void requestPage(ShardAddress shard, RouteRequest request) {
            out.add("pull " + shard.node());
        }

        @Override
        public void resumeSoon() {
            throw new AssertionError("the routes fit into one slice");
        }
    }

    @BeforeEach
    void serve(TestInfo test) {
        if (!test.getTags().contains("joining")) {
            intake.catchUp(List.of(), now);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                read(partition, 0);
            }
            assertThat(intake.isCaughtUp()).isTrue();
            out.clear();
        }
    }

    private void read(int partition, long version, String... filters) {
        loader.partitionPage(partition, listing(version, ShardRoute.ofPartition(List.of(filters))), now);
        intake.settle();
    }

    private static RoutePage listing(long version, List<ShardRoute> routes) {
        return new RoutePage(RoutePage.Kind.LISTING_END, version, version, 0, 0, routes);
    }

    private void set(ShardAddress shard, int shards, long version, ShardRoute... routes) {
        loader.shardPage(
                new ControlMessage.RoutePageResponse(shard, shards, 1, listing(version, List.of(routes))), now);
        intake.settle();
    }

    private void delta(long from, long number, int partition, long version, String... added) {
        PartitionDelta delta = new PartitionDelta(partition, version, List.of(added), List.of());
        intake.batch(new RouteBatch(from, number, List.of(delta), List.of()), now);
    }

    private void shardDelta(long number, long version, String... filters) {
        List<ShardRoute> routes = List.of(filters).stream()
                .map(filter -> new ShardRoute(filter, 3))
                .toList();
        intake.batch(new RouteBatch(2, number, List.of(), List.of(new ShardDelta(SHARD, version, routes))), now);
    }

    private void later(int millis) {
        for (int i = 0; i < millis; i += 20) {
            now += 20;
            loader.tick(now);
        }
    }

    @Test
    @Tag("slow")
    void changesOfOnePartitionThatOvertakeEachOtherAreTakenInOrder() {
        delta(2, 1, 0, 2, "b");
        delta(3, 1, 0, 4, "d");
        assertThat(out).isEmpty();
        delta(3, 2, 0, 1, "a");
        assertThat(out).containsExactly("confirm 1 to 2", "confirm 2 to 3");
        delta(2, 2, 0, 3, "c");

        assertThat(writer.version(0)).isEqualTo(4);
        assertThat(writer.current().filters()).isEqualTo(4);
        assertThat(out).contains("confirm 1 to 3", "confirm 2 to 2");
        later(500);
        assertThat(out).hasSize(4);
    }

    @Test
    void whatStaysMissingIsReadFromTheBucket() {
        delta(2, 1, 0, 3, "c");
        later(RouteLoader.GAP_WAIT_MILLIS - 20);
        assertThat(out).isEmpty();
        later(400);
        assertThat(out).containsExactly("read 0");

        read(0, 2, "a", "b");

        assertThat(writer.version(0)).isEqualTo(3);
        assertThat(writer.current().filters()).isEqualTo(3);
        assertThat(out).containsExactly("read 0", "confirm 1 to 2");
    }

    @Test
    void aListingThatChangesHaveOvertakenIsIgnored() {
        delta(2, 1, 0, 2, "b");
        later(RouteLoader.GAP_WAIT_MILLIS);
        delta(3, 1, 0, 1, "a");

        read(0, 1, "a");

        assertThat(writer.version(0)).isEqualTo(2);
        assertThat(writer.current().filters()).isEqualTo(2);
    }

    @Test
    @Tag("joining")
    void aJoiningNodeServesOnlyWithTheVersionsThatItHasConfirmed() {
        intake.catchUp(List.of(), now);
        delta(2, 1, 0, 3, "c");
        assertThat(out).endsWith("confirm 1 to 2");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            read(partition, 1, "a");
        }
        assertThat(intake.isCaughtUp()).isFalse();

        delta(3, 1, 0, 2, "b");

        assertThat(intake.isCaughtUp()).isTrue();
    }

    @Test
    @Tag("joining")
    void aVersionThatASalvagedPartitionHasLostIsNotAwaited() {
        delta(2, 1, 0, 9);
        intake.catchUp(List.of(), now);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            read(partition, 0);
        }

        assertThat(intake.isCaughtUp()).isTrue();
    }

    @Test
    void aDeltaWithoutChangesDemandsItsVersion() {
        delta(2, 1, 0, 1, "a");
        delta(2, 2, 0, 1);
        delta(2, 3, 0, 2);
        assertThat(out).containsExactly("confirm 1 to 2", "confirm 2 to 2");
        later(200);
        assertThat(out).contains("read 0");

        read(0, 2, "a", "b");

        assertThat(out).contains("confirm 3 to 2");
    }

    @Test
    void aBatchThatIsResentIsConfirmedAgain() {
        delta(2, 1, 0, 1, "a");
        delta(2, 1, 0, 1, "a");

        assertThat(out).containsExactly("confirm 1 to 2", "confirm 1 to 2");
    }

    @Test
    @Tag("joining")
    void withoutTheLeaseABatchIsConfirmedAsItIs() {
        PartitionDelta delta = new PartitionDelta(0, 3, List.of("c"), List.of());
        intake.batch(new RouteBatch(2, 7, List.of(delta), List.of()), now);

        assertThat(out).containsExactly("confirm 7 to 2");
    }

    @Test
    @Tag("joining")
    void catchingUpTakesAllPartitionsAndAllShardsOfAllNodes() {
        intake.catchUp(List.of(2L, 3L), now);
        assertThat(out).containsExactly("read 0", "read 1", "read 2", "read 3", "pull 2", "pull 3");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(intake.isCaughtUp()).isFalse();
            read(partition, 0);
        }
        set(SHARD, 2, 5, new ShardRoute("a", 3), new ShardRoute("b", 3));
        intake.departed(3, now);
        assertThat(intake.isCaughtUp()).as("a shard is missing").isFalse();

        later(RouteLoader.RESEND_MILLIS);
        assertThat(out).endsWith("pull 2");
        set(new ShardAddress(2, 1), 2, 0);

        assertThat(intake.isCaughtUp()).isTrue();
        assertThat(writer.version(SHARD)).isEqualTo(5);
        assertThat(writer.current().filters()).isEqualTo(2);
    }

    @Test
    void whatStaysMissingOfAShardIsAskedOfItsNode() {
        shardDelta(1, 2, "b");
        later(RouteLoader.GAP_WAIT_MILLIS);
        assertThat(out).containsExactly("pull 2");
        set(SHARD, 1, 1, new ShardRoute("a", 3));

        assertThat(writer.version(SHARD)).isEqualTo(2);
        assertThat(out).containsExactly("pull 2", "confirm 1 to 2");
    }

    @Test
    void aDepartedNodesRoutesAndDemandsAreForgotten() {
        shardDelta(1, 1, "a");
        shardDelta(2, 3, "c");
        out.clear();
        intake.departed(2, now);
        later(1_000);

        assertThat(out).isEmpty();
        assertThat(writer.current().filters()).isZero();
    }

    @Test
    void digestsFindWhatWasLost() {
        delta(2, 1, 0, 1, "a");
        delta(2, 2, 1, 1, "b");
        shardDelta(3, 1, "s");
        out.clear();
        RouteDigest same = new RouteDigest(
                2,
                List.of(new RouteDigest.PartitionDigest(0, 1, writer.digest(0))),
                List.of(new RouteDigest.ShardDigest(SHARD, 1, writer.digest(SHARD))),
                List.of());
        assertThat(intake.digest(same, now)).isZero();
        assertThat(out).isEmpty();

        RouteDigest other = new RouteDigest(
                2,
                List.of(
                        new RouteDigest.PartitionDigest(0, 1, writer.digest(0) + 1),
                        new RouteDigest.PartitionDigest(1, 4, 0),
                        new RouteDigest.PartitionDigest(2, 0, 0)),
                List.of(new RouteDigest.ShardDigest(SHARD, 1, writer.digest(SHARD) + 1)),
                List.of());
        assertThat(intake.digest(other, now)).isEqualTo(2);
        later(200);

        assertThat(out).containsExactly("read 0", "pull 2", "read 1");
    }
}
