package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.routing.ShardAddress;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node of three has 20 of 30 partitions, so a replica of 950 bytes each fills 95 % of its limit. */
class FailoverReserveTest {
    private static final int PARTITIONS = 30;
    private static final int OWN = 20;
    private static final long LIMIT = 20_000;
    private static final ClusterLayout COMPLETE = new ClusterLayout(3, 3, 2, 0);
    private static final ClusterLayout DEGRADED = new ClusterLayout(3, 2, 2, 0);

    private final long[] sizes = new long[PARTITIONS];
    private boolean spills = true;
    private FailoverReserve reserve = withCeiling(30_000);

    private FailoverReserve withCeiling(long bytes) {
        return new FailoverReserve(PARTITIONS, LIMIT, bytes, this::total, () -> spills);
    }

    private long total() {
        return Arrays.stream(sizes).sum();
    }

    private long counted() {
        return total() - reserve.bytes();
    }

    private void hold(int replicas, long sessionBytes, long messageBytes) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (partition < replicas) {
                reserve.track(partition, sessionBytes + messageBytes, messageBytes);
            } else {
                reserve.forget(partition);
            }
            sizes[partition] = partition < replicas ? sessionBytes + messageBytes : 0;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {70, 85, 95})
    void aFailoverDoesNotChangeThePressure(int percent) {
        ShardAddress shard = new ShardAddress(1, 0);
        Bucket bucket = new Bucket(BucketLimits.DEFAULT);
        Command open = new Command.OpenSession("c", shard, false, 60, 1, null, Command.OpenSession.IMMEDIATE);
        bucket.apply(
                new Batch(shard, 1, 1, List.of(open)),
                new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 1));
        long limit = bucket.statistics().bytes() * OWN * 100 / percent;
        BucketMemoryTracker load = new BucketMemoryTracker(PARTITIONS, limit, (reason, count) -> {});
        IntStream.range(0, OWN).forEach(partition -> load.replicated(partition, bucket));
        load.reserve().balanced(OWN);

        for (int partition = OWN; partition < PARTITIONS; partition++) {
            load.replicated(partition, bucket);
            assertThat(load.pressure()).isEqualTo(MemoryPressure.ALL);
            assertThat(load.isShort(0)).isEqualTo(percent > 90);
        }
        assertThat(load.bytes()).isGreaterThan(limit);

        IntStream.range(OWN, PARTITIONS).forEach(load::removed);
        assertThat(load.reserve().bytes()).isZero();
    }

    @Test
    void whatIsAcceptedDuringAFailoverFitsAfterIt() {
        reserve.balanced(OWN);
        hold(PARTITIONS, 700, 0);
        hold(PARTITIONS, 1_000, 0);
        assertThat(counted()).isEqualTo(LIMIT);
        hold(OWN, 1_000, 0);
        assertThat(total()).isEqualTo(LIMIT);
    }

    @Test
    void aNodeThatStartsWhileAnotherIsMissingAssumesAnEvenShare() {
        hold(PARTITIONS, 950, 0);
        assertThat(reserve.bytes()).as("a standalone node").isZero();
        reserve.review(DEGRADED);
        assertThat(counted()).isEqualTo(19_000);
    }

    @Test
    void replicasBeyondTheReserveLeaveABoundedWorkingSpace() {
        reserve = withCeiling(21_000);
        reserve.balanced(OWN);
        hold(PARTITIONS, 800, 0);
        reserve.review(DEGRADED);
        assertThat(reserve.bytesMax()).isEqualTo(1_000);
        assertThat(counted()).isEqualTo(LIMIT - LIMIT / 16);

        hold(PARTITIONS, 850, 0);
        reserve.review(DEGRADED);
        assertThat(counted()).isGreaterThan(LIMIT);
        assertThat(reserve.isExhausted(total())).isFalse();
        hold(PARTITIONS, 890, 0);
        assertThat(reserve.isExhausted(total())).isTrue();
    }

    @Test
    void aSmallerClusterKeepsTheReserveUntilItsReplicasFit() {
        reserve.balanced(OWN);
        hold(PARTITIONS, 800, 0);
        reserve.balanced(PARTITIONS);
        assertThat(counted()).isEqualTo(16_000);
        hold(PARTITIONS, 600, 0);
        reserve.balanced(PARTITIONS);
        assertThat(reserve.bytes()).isZero();
    }

    @Test
    void queuesThatCannotSpillUseTheReserve() {
        spills = false;
        reserve.balanced(OWN);
        hold(PARTITIONS, 600, 100);

        assertThat(reserve.bytes()).isEqualTo(7_000);
    }

    @ParameterizedTest
    @CsvSource({"660, 0, true, false", "670, 0, true, true", "300, 500, true, false", "300, 500, false, true"})
    void threeNodesWarnFromTwoThirdsOfWhatCannotSpill(long sessions, long messages, boolean spilling, boolean warns) {
        spills = spilling;
        reserve.balanced(OWN);
        reserve.review(COMPLETE);
        hold(OWN, sessions, messages);
        long before = reserve.failoverBytes();
        assertThat(before > LIMIT).isEqualTo(warns);
        hold(PARTITIONS, sessions, messages);
        assertThat(reserve.failoverBytes()).isEqualTo(before);
    }

    @Test
    void aNodeWithEveryPartitionNeedsNothingForAFailover() {
        hold(PARTITIONS, 650, 0);
        reserve.balanced(PARTITIONS);
        reserve.review(COMPLETE);
        assertThat(reserve.failoverBytes()).isZero();
        assertThat(reserve.bytes()).isZero();
    }

    @Test
    void aRestartedNodeWithALargerShareThanFitsKeepsTheReserve() {
        reserve.review(DEGRADED);
        hold(OWN - 5, 960, 0);
        reserve.balanced(OWN + 1);
        hold(OWN + 1, 960, 0);
        reserve.balanced(OWN + 1);
        assertThat(counted()).isEqualTo(19_200);
    }

    @Test
    void theStateOfEveryLayoutFitsTheHeapAfterTheLossOfItsBackupsOrOfAZone() {
        for (int nodes = 1; nodes <= 30; nodes++) {
            for (int replicas = 2; replicas <= Math.min(nodes, 7); replicas++) {
                for (long zone = 1; zone <= nodes; zone++) {
                    ClusterLayout layout = new ClusterLayout(nodes, nodes, replicas, 0);
                    reserve.expectGrowth(layout.largestGrowth(List.of(zone)));
                    long largest = reserve.stateBytesMax();
                    for (int lost = 1; 2 * lost < nodes; lost++) {
                        if (lost < replicas || lost == zone) {
                            largest = Math.max(
                                    largest, reserve.stateBytesMax() * nodes / Math.max(nodes - lost, replicas));
                        }
                    }
                    assertThat(largest).as("%s, zone of %d", layout, zone).isLessThanOrEqualTo(30_000);
                    assertThat(reserve.stateBytesMax() == LIMIT || largest > 29_990)
                            .as("%s gives up no more than it must", layout)
                            .isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"30000, 18000", "21000, 18000", "40000, 20000"})
    void fiveNodesLimitTheirStateUnlessTheReserveIsLargeEnough(long ceiling, long stateBytesMax) {
        reserve = withCeiling(ceiling);
        reserve.expectGrowth(new ClusterLayout(5, 5, 3, 0).largestGrowth(List.of()));
        assertThat(reserve.stateBytesMax()).isBetween(stateBytesMax - 1, stateBytesMax);
        reserve.expectGrowth(new ClusterLayout(6, 6, 3, 0).largestGrowth(List.of()));
        assertThat(reserve.stateBytesMax()).isEqualTo(LIMIT);
    }

    @Test
    void replicasMayTakeThreeQuartersOfAHeapThatIsNotTiny() {
        assertThat(FailoverReserve.ceilingOf(4L << 30)).isEqualTo(3L << 30);
        assertThat(FailoverReserve.ceilingOf(108 << 20)).isEqualTo(60 << 20);
    }
}
