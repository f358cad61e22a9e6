package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Result;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.share.BlockForecast;
import io.covey.protocol.QoS;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShortageMonitorTest {
    private static final long LIMIT = 2_000_000;
    private static final long UNLIMITED = 1L << 30;

    @TempDir
    Path directory;

    private final Deque<Runnable> closing = new ArrayDeque<>();

    @AfterEach
    void stop() {
        closing.forEach(Runnable::run);
    }

    private SpillingNode start(boolean spills) {
        SpillSettings settings = new SpillSettings(spills, 512 << 10, 128 << 10, LIMIT, UNLIMITED, false, 20);
        return SpillingNode.start(directory, 2, settings, spills ? 1 << 20 : LIMIT, false, closing);
    }

    private static boolean isBlocked(SpillingNode node, int partition, String topic) {
        Result.QueueSizes sizes = (Result.QueueSizes)
                node.confirm(partition, new SpaceCommand.MeasureReceivers(topic, QoS.AT_LEAST_ONCE, "publisher"));
        return node.shortages.stream()
                .filter(shortage -> shortage.partitions().get(partition))
                .anyMatch(shortage ->
                        sizes.queues().stream().anyMatch(size -> shortage.blocks(size, SpillingNode.MESSAGE_BYTES)));
    }

    private static List<BlockForecast> forecasts(SpillingNode node) {
        return node.spill.statistics().forecasts();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLargeQueueIsForecastThenBlockedAndLosesNothing(boolean spills) {
        SpillingNode node = start(spills);
        int home = Partitions.ofClient("abandoned", 2);
        node.subscribe(home, "abandoned");
        node.subscribe(home, "small");
        node.publish(home, "small", 0, 50);
        node.publish(home, "abandoned", 0, 200);

        int[] sent = {200};
        node.await(() -> {
            node.publish(home, "abandoned", sent[0], sent[0] + 50);
            sent[0] += 50;
            Thread.sleep(50);
            return !forecasts(node).isEmpty();
        });
        assertThat(forecasts(node)).singleElement().satisfies(forecast -> {
            assertThat(forecast.queue().name()).isEqualTo("abandoned");
            assertThat(forecast.filters()).containsExactlyInAnyOrder("abandoned", "all");
            assertThat(forecast.limit()).isEqualTo(spills ? "storage.max-size" : "mqtt.memory-limit");
            assertThat(forecast.seconds()).isPositive();
        });
        assertThat(node.shortages).isEmpty();

        int total = spills ? 1_700 : 1_400;
        node.publish(home, "abandoned", sent[0], total);
        node.await(() ->
                isBlocked(node, home, "abandoned") && forecasts(node).get(0).blocks());

        assertThat(isBlocked(node, home, "small")).isFalse();
        assertThat(node.spill.rejectionReason()).isEmpty();
        assertThat(node.drain(home, "abandoned", total - 1))
                .isEqualTo(IntStream.range(0, total).boxed().toList());
        node.await(() -> node.shortages.isEmpty() && forecasts(node).isEmpty());
    }

    @Test
    void aNodeAboveItsLimitDoesNotRejectAllPublishes() {
        SpillingNode node = start(true);
        node.subscribe(0, "a");

        node.publish(0, "a", 0, 2_500);
        node.await(() -> isBlocked(node, 0, "a") && node.spill.rejectionReason().isEmpty());

        assertThat(node.drops).isEmpty();
        assertThat(node.spill.statistics().bytes()).isGreaterThan(LIMIT);
        node.await(() -> node.spill.clusterDiskLimit() == LIMIT / 32);
    }

    @Test
    void aQueueAtItsOwnLimitIsNamed() {
        SpillingNode node = start(true);
        node.load.setLimits(BucketLimits.DEFAULT.withQueues(50, UNLIMITED, QueueOverflow.REFUSE), false);
        node.subscribe(1, "a");

        node.publish(1, "a", 0, 50);

        node.await(() -> !forecasts(node).isEmpty());
        assertThat(forecasts(node).get(0).limit()).isEqualTo("its own limit of 50 messages");
        assertThat(forecasts(node).get(0).blocks()).isTrue();
        node.await(() -> node.shortages.stream()
                .anyMatch(shortage -> shortage.partitions().get(1)));
    }
}
