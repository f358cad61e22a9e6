package io.covey.bucket.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.AdminRecords;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.RouteTable;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShapeRouteTest {
    private static final String PREFIX = RouteTable.RETAINED_SHAPES_PREFIX;
    private static final Command INDEX = new MaintenanceCommand.IndexRetained();

    private final TestBucket bucket = new TestBucket();

    private Command retain(String topic, String payload) {
        return new Command.StoreRetained(bucket.message(topic, payload, QoS.AT_LEAST_ONCE, true, Message.NEVER), null);
    }

    private BatchResult retainAll(int count, String payload) {
        return bucket.batch(IntStream.range(0, count)
                .mapToObj(i -> retain("d/" + i + "/s", payload))
                .toArray(Command[]::new));
    }

    private List<String> routes() {
        return bucket.<Result.RouteList>run(new Command.ReadRoutes()).filters();
    }

    @Test
    void storedTopicsAreExaminedInSlicesThatSurviveASnapshot() {
        retainAll(ShapeRoute.SLICE_TOPICS_MAX + 1, "v");
        bucket.batch(retain("z", "v"), retain(AdminRecords.PREFIX + "user", "v"));
        assertThat(bucket.batch(INDEX).routes().changed()).isFalse();

        bucket.batch(retain("a", "behind the slice"));
        bucket.restart();
        assertThat(bucket.batch(INDEX).routes().added()).containsExactly(PREFIX + "a\u0000d/+/s\u0000z");

        bucket.restart();
        assertThat(bucket.batch(INDEX).routes().changed()).isFalse();
        assertThat(routes()).containsExactly(PREFIX + "a\u0000d/+/s\u0000z");
    }

    @Test
    void onlyATopicOfANewShapeChangesTheRoute() {
        retainAll(100, "v");
        bucket.batch(INDEX);

        assertThat(bucket.<Result.RetainedStored>run(retain("d/new/s", "v")).shapesVersion())
                .isEqualTo(1);
        assertThat(bucket.<Result.RetainedStored>run(retain("d/new/t", "v")).shapesVersion())
                .isEqualTo(2);
        assertThat(bucket.lastResult.routes().removed()).containsExactly(PREFIX + "d/+/s");
        assertThat(bucket.lastResult.routes().added()).containsExactly(PREFIX + "d/+/s\u0000d/+/t");
    }

    @Test
    void theShapesOfDeletedTopicsAreDiscarded() {
        retainAll(ShapeRoute.REMOVALS_MAX + 1, "v");
        bucket.batch(INDEX, INDEX, INDEX);

        assertThat(retainAll(ShapeRoute.REMOVALS_MAX + 1, "").routes().removed())
                .containsExactly(PREFIX + "d/+/s");
        bucket.restart();
        assertThat(bucket.<Result.RetainedStored>run(retain("a", "v")).shapesVersion())
                .isEqualTo(2);
        assertThat(bucket.batch(INDEX).routes().added()).containsExactly(PREFIX + "a");
    }
}
