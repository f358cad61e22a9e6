package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.control.ControlMessage.RouteBatch;
import io.covey.control.ControlMessage.RouteBatch.PartitionDelta;
import io.covey.control.ControlMessage.RouteBatch.ShardDelta;
import io.covey.routing.RouteFeed;
import io.covey.routing.RouteHashing;
import io.covey.routing.RouteRequest;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node that keeps serving while a partition loses its replicas and resumes from an older disk. */
class SalvagedRoutesTest {
    private final List<Long> confirmed = new ArrayList<>();
    private final ArrayDeque<RouteRequest> requests = new ArrayDeque<>();
    private final RouteTableWriter writer = new RouteTableWriter(new RouteHashing(1, 1, 48));
    private final Paged output = new Paged();
    private final RouteLoader loader = new RouteLoader(1, writer, 2, output);
    private final RouteUpdateReceiver receiver = new RouteUpdateReceiver(writer, loader, output);
    private Partition partition = new Partition("a", "b", "c", "d");
    private long ids;

    /** A partition in which each filter has raised the version by one. */
    private static final class Partition implements RouteFeed.Origin {
        private final List<String> filters;
        private final RouteFeed feed = new RouteFeed(this);

        Partition(String... initial) {
            filters = new ArrayList<>(List.of(initial));
        }

        @Override
        public long version() {
            return filters.size();
        }

        @Override
        public int size() {
            return filters.size();
        }

        @Override
        public long digest() {
            return list().stream()
                    .mapToLong(route -> ShardRoute.digest(route.filter(), route.flags()))
                    .sum();
        }

        @Override
        public List<ShardRoute> list() {
            return ShardRoute.ofPartition(List.copyOf(filters));
        }
    }

    private final class Paged implements RouteLoader.Output, RouteUpdateReceiver.Output {
        @Override
        public void confirm(long to, long number) {
            confirmed.add(number);
        }

        @Override
        public void applied(ShardDelta delta) {}

        @Override
        public long requestId() {
            return ++ids;
        }

        @Override
        public void readPage(int index, RouteRequest request) {
            requests.add(request);
        }

        @Override
        public void requestPage(ShardAddress shard, RouteRequest request) {
            throw new AssertionError("there are no other nodes");
        }

        @Override
        public void resumeSoon() {}
    }

    @BeforeEach
    void serve() {
        receiver.catchUp(List.of(), 0);
        respond();
        assertThat(receiver.isCaughtUp()).isTrue();
    }

    /** Responds to requests until there are none, and returns their number. */
    private int respond() {
        int responses = 0;
        for (; !requests.isEmpty(); responses++) {
            loader.partitionPage(0, partition.feed.read(requests.remove(), 0), 0);
            loader.resume(0);
            loader.resume(0);
            receiver.settle();
        }
        return responses;
    }

    private void subscribe(long batch, String filter) {
        partition.filters.add(filter);
        partition.feed.changed(ShardRoute.ofPartition(List.of(filter)));
        PartitionDelta delta = new PartitionDelta(0, partition.version(), List.of(filter), List.of());
        receiver.batch(new RouteBatch(2, batch, List.of(delta), List.of()), 0);
    }

    /** The salvaged partition ends below, at and above the version that the node has. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 6})
    void aSubscriptionWithAReusedVersionIsConfirmedOnlyWithItsRoute(int subscriptions) {
        receiver.viewShrank(0);
        partition = new Partition("a");
        for (int batch = 1; batch <= subscriptions; batch++) {
            subscribe(batch, "new/" + batch);
        }
        assertThat(confirmed).as("batches 1 to 3 reuse versions 2 to 4").allMatch(batch -> batch > 3);

        respond();

        assertThat(confirmed).hasSize(subscriptions);
        assertThat(writer.version(0)).isEqualTo(partition.version());
        assertThat(writer.digest(0)).isEqualTo(partition.digest());
    }

    @Test
    void anUnavailablePartitionDelaysNeitherASummaryNorALateChange() {
        receiver.viewShrank(0);

        receiver.batch(new RouteBatch(2, 1, List.of(new PartitionDelta(0, 4, List.of(), List.of())), List.of()), 0);
        subscribe(2, "e");

        assertThat(confirmed).containsExactly(1L, 2L);
    }

    @Test
    void anIntactPartitionCostsOneRequest() {
        receiver.viewShrank(0);
        subscribe(1, "e");

        assertThat(respond()).isEqualTo(1);

        assertThat(confirmed).containsExactly(1L);
        assertThat(writer.digest(0)).isEqualTo(partition.digest());
    }
}
