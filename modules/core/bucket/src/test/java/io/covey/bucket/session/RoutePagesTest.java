package io.covey.bucket.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.protocol.QoS;
import io.covey.routing.RoutePage;
import io.covey.routing.RouteRequest;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoutePagesTest {
    private final TestBucket bucket = new TestBucket();
    private final long epoch = bucket.connect("c").epoch();

    private static Command read(long version, boolean full) {
        return new MaintenanceCommand.ReadRoutePage(new RouteRequest(1, version, full, 0, 0, 10));
    }

    private RoutePage page(long version, boolean full) {
        return bucket.<Result.RoutesRead>runQuietly(read(version, full)).page();
    }

    private Command subscribe(String filter) {
        return new Command.Subscribe("c", epoch, List.of(TestBucket.subscription(filter, QoS.AT_LEAST_ONCE)));
    }

    @Test
    void changesLeadToTheDigestOfTheRoutes() {
        bucket.batch(subscribe("a"), subscribe("b/#"));
        assertThat(page(0, false).digest()).isEqualTo(ShardRoute.digest("a", 1) + ShardRoute.digest("b/#", 1));

        bucket.batch(new Command.Unsubscribe("c", epoch, List.of("a")), subscribe("d"));

        assertThat(page(1, false).routes()).containsExactly(new ShardRoute("a", 0), new ShardRoute("d", 1));
        assertThat(page(1, false).digest()).isEqualTo(ShardRoute.digest("d", 1) + ShardRoute.digest("b/#", 1));
    }

    @Test
    void aListingOmitsTheChangesOfItsOwnBatch() {
        bucket.batch(subscribe("a"));

        List<Result> results = bucket.batch(
                        subscribe("b"), new Command.Unsubscribe("c", epoch, List.of("a")), read(0, true))
                .results();

        RoutePage page = ((Result.RoutesRead) results.get(2)).page();
        assertThat(page.version()).isEqualTo(1);
        assertThat(page.routes()).containsExactly(new ShardRoute("a", 1));
    }

    @Test
    void aRestoredBucketHasNoHistory() {
        bucket.batch(subscribe("a"));
        bucket.restart();

        assertThat(page(0, false).kind()).isEqualTo(RoutePage.Kind.LISTING_END);
        assertThat(page(1, false).digest()).isEqualTo(ShardRoute.digest("a", 1));
    }

    @Test
    void aRetriedReadDoesNotShowRoutesThatMayBeUnconfirmed() {
        Batch batch = new Batch(new ShardAddress(TestBucket.NODE_B, 7), 1, bucket.nowMillis, List.of(read(0, false)));
        bucket.owner.apply(batch, bucket.applyContext());
        bucket.owner.apply(
                new Batch(new ShardAddress(TestBucket.NODE_B, 8), 1, bucket.nowMillis, List.of(subscribe("a"))),
                bucket.applyContext());

        BatchOutcome.Applied retried = (BatchOutcome.Applied) bucket.owner.apply(batch, bucket.applyContext());

        assertThat(retried.result().results()).containsExactly(new Result.RoutesRead(RoutePage.RETRY));
    }
}
