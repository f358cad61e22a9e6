package io.covey.broker.lane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@NullMarked
class StuckLaneTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);
    private long probes;

    private List<String> stuckAfter(int seconds) {
        for (int i = 0; i < seconds; i++) {
            node.node.test(probes++);
            cluster.time.pass(1_000);
        }
        return node.node.stuckLanes();
    }

    private void failPartition(TestBuckets.Fault fault) {
        cluster.buckets.script = batch -> batch.partition() == 0 ? fault : TestBuckets.Fault.NONE;
    }

    @Test
    void aLaneWithoutAnOutcomeIsStuckUntilItGetsOne() {
        failPartition(TestBuckets.Fault.ANSWER_HELD);
        assertThat(stuckAfter(Lane.STUCK_SECONDS - 1)).isEmpty();
        assertThat(stuckAfter(5)).singleElement().asString().contains("event loop 0", "partition 0");

        failPartition(TestBuckets.Fault.NONE);
        cluster.buckets.release();
        assertThat(stuckAfter(2)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSED", "REQUEST_LOST"})
    void anUnavailablePartitionIsNoFaultOfThisNode(TestBuckets.Fault fault) {
        failPartition(fault);

        assertThat(stuckAfter(2 * Lane.STUCK_SECONDS)).isEmpty();
    }

    @Test
    void aHandlerThatThrowsFailsAlone() {
        List<Result> results = new ArrayList<>();
        cluster.time.turn(() -> {
            node.commands.submit(0, new Command.Tick(), true, result -> {
                throw new IllegalStateException("bug");
            });
            node.commands.submit(0, new Command.Tick(), true, results::add);
        });
        assertThatThrownBy(() -> cluster.time.pass(100)).hasMessage("bug");
        cluster.time.turn(() -> node.commands.submit(0, new Command.Tick(), true, results::add));
        cluster.time.pass(100);

        assertThat(results).hasSize(2);
    }

    @Test
    void aPropertyThatCannotBeEncodedFailsBeforeItReachesALane() {
        assertThat(Properties.builder()
                        .addUserProperty("n", "v".repeat(65_535))
                        .build()
                        .entries())
                .hasSize(1);
        for (Properties.Builder oversized : List.of(
                Properties.builder().addUserProperty("n", "v".repeat(65_536)),
                Properties.builder().add(Property.CONTENT_TYPE, "温".repeat(22_000)),
                Properties.builder().add(Property.CORRELATION_DATA, new byte[65_536]))) {
            assertThatThrownBy(oversized::build).hasMessageEndingWith("exceeds 65535 bytes");
        }
    }
}
