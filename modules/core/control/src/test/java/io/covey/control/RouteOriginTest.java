package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.routing.RouteHashing;
import io.covey.routing.RoutePage;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardRoute;
import java.util.List;
import org.junit.jupiter.api.Test;

class RouteOriginTest {
    @Test
    void aChangeThatIsBothAnnouncedAndReadCountsOnce() {
        RouteTableWriter writer = new RouteTableWriter(new RouteHashing(1, 0, 48));
        RouteOrigin origin = new RouteOrigin(0, null, writer);
        origin.newRequest(1, 10, 0);
        origin.offer(1, () -> writer.applyDelta(0, 1, List.of("a"), List.of()), 0);
        origin.request = null;
        origin.pages.add(new RoutePage(RoutePage.Kind.CHANGES, 2, 3, 0, 0, ShardRoute.ofPartition(List.of("a", "b"))));
        origin.applyPage(0);

        assertThat(origin.source.size()).isOne();
        assertThat(origin.needsPage(0, RouteLoader.GAP_WAIT_MILLIS)).isTrue();
        assertThat(origin.newRequest(2, 10, 0).version()).isOne();
    }
}
