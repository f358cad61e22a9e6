package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.covey.bucket.model.QueueName;
import io.covey.bucket.spill.SpillPlanner.Summary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskBudgetTest {
    private final DiskBudget budget =
            new DiskBudget(new DiskLimit(10_000, space(100_000, 100_000), 0), ClusterLayout::standalone);
    private final EvictionOrder order = new EvictionOrder(10_000);

    private static QueueVolume.Space space(long total, long usable) {
        return new QueueVolume.Space(total, usable, 0);
    }

    private static EvictionOrder.Queue queue(String name, long offlineSinceMillis, long bytes) {
        return new EvictionOrder.Queue(0, new Summary(new QueueName(name, false), offlineSinceMillis, 1, bytes, bytes));
    }

    @ParameterizedTest
    @CsvSource({
        "an empty volume,                  10000,    0, 5000",
        "a volume with other data,          2000,    0, 1200",
        "the same volume after a restart,   1000, 1000, 1200",
        "a volume that others have filled,     0, 1000,  600",
        "queues beyond half of the volume,  1000, 9000, 5000"
    })
    void theDefaultIsHalfOfTheVolumeUnlessOtherDataHasTakenIt(String volume, long usable, long queues, long limit) {
        assertThat(new DiskLimit(0, space(10_000, usable), queues).bytesMax())
                .as(volume)
                .isEqualTo(limit);
    }

    @Test
    void compactFilesLeaveTheFreeSpaceOfTheVolumeToNewMessages() {
        DiskLimit limit = new DiskLimit(0, space(12_000, 1_800), 6_000);

        assertThat(limit.volumeBytes(6_000)).as("without garbage").isEqualTo(7_000);
        assertThat(limit.volumeBytes(3_000)).as("half of it garbage").isEqualTo(6_000);
    }

    @Test
    void theDefaultGrowsWithTheVolumeAndOtherFilesDoNotLowerIt() {
        DiskLimit limit = new DiskLimit(0, space(10_000, 10_000), 0);
        limit.measured(space(20_000, 20_000), 0);
        limit.measured(space(20_000, 0), 1_000);
        assertThat(limit.bytesMax()).isEqualTo(10_000);
        assertThat(limit.capacityBytes()).isLessThan(1_000);
    }

    @ParameterizedTest
    @CsvSource({"3, 3, 2, 6000", "3, 2, 2, 9000", "3, 3, 3, 6300", "5, 5, 2, 6300"})
    void theWarningLeavesCapacityForTheLossOfANode(int nodes, int present, int replicas, long threshold) {
        DiskLimit limit = new DiskLimit(9_000, space(100_000, 100_000), 0);
        assertThat(limit.warningBytes(new ClusterLayout(nodes, present, replicas, 0)))
                .isEqualTo(threshold);
    }

    @ParameterizedTest
    @CsvSource({"1500, 6000", "3000, 4000", "6000, 1500"})
    void theDefaultLeavesSpaceForLargeSnapshotsAndTheirLog(long snapshotBytes, long bytesMax) {
        DiskLimit limit = new DiskLimit(0, space(12_000, 12_000), 0);

        limit.leaveSpaceFor(snapshotBytes);
        limit.leaveSpaceFor(snapshotBytes + 50);
        assertThat(limit.bytesMax()).isEqualTo(bytesMax);

        limit.leaveSpaceFor(0);
        assertThat(limit.bytesMax()).isEqualTo(6_000);
    }

    @ParameterizedTest
    @CsvSource({"0, 128", "5000, 128", "1024, 32", "40, 8"})
    void littleOfABacklogWaitsInMemoryWhereEvictionCannotReachIt(long configuredMebibytes, long waitingMebibytes) {
        DiskLimit limit = new DiskLimit(configuredMebibytes << 20, space(8L << 30, 8L << 30), 0);

        assertThat(limit.waitingBytesMax()).isEqualTo(waitingMebibytes << 20);
    }

    @Test
    void theAdviceIsALimitThatFitsTheVolume() {
        DiskLimit limit = new DiskLimit(0, space(2L << 30, 1L << 30), 1L << 30);
        assertThat(limit.advice()).contains("covey configuration storage.max-size=1297MiB");
        limit.configure(1297L << 20);
        assertThat(limit.advice()).startsWith("Enlarge the volume");
    }

    @Test
    void aQueueAboveHalfOfTheLimitIsEvictedFirstButOnlyDownToHalf() {
        List<EvictionOrder.Queue> queues = List.of(queue("old", 1, 4_900), queue("huge", Summary.CONNECTED, 5_200));

        assertThat(order.victims(10_100, Long.MAX_VALUE, queues))
                .containsExactly(new EvictionOrder.Victim(0, new QueueName("huge", false), 200));
    }

    @Test
    void onlyTenantsAboveTheirFairShareAreEvicted() { // [tenant isolation]
        List<EvictionOrder.Queue> queues = List.of(
                queue("oldest", 1, 1_000),
                queue("$tenants/modest/old", 2, 2_000),
                queue("$tenants/greedy/a", 3, 3_600),
                queue("$tenants/greedy/b", 4, 3_600));

        assertThat(order.victims(10_200, Long.MAX_VALUE, queues))
                .extracting(victim -> victim.queue().name())
                .containsExactly("$tenants/greedy/a");
    }

    @Test
    void theQueueOfASinkIsNeverEvicted() {
        List<EvictionOrder.Queue> queues = List.of(queue("$sink/a/0", 1, 9_000), queue("session", 2, 1_100));

        assertThat(order.victims(10_100, Long.MAX_VALUE, queues))
                .extracting(victim -> victim.queue().name())
                .containsExactly("session");
    }

    @Test
    void hugeQueuesThatShareTheirMessagesAreTrimmedTogetherAndByNoMoreThanTheExcess() {
        List<EvictionOrder.Queue> queues = List.of(queue("old", 1, 1_000), sharing("a"), sharing("b"));

        assertThat(order.victims(10_100, Long.MAX_VALUE, queues))
                .hasSize(2)
                .allSatisfy(victim -> assertThat(victim.queueBytes()).isBetween(600L, 700L));
    }

    @Test
    void theAudiencesOfOneFilterDoNotAddUpToAHugeQueue() { // [eviction order]
        List<EvictionOrder.Queue> queues = List.of(queue("old", 1, 4_000), log(false), log(true), log(true));

        assertThat(order.victims(10_100, Long.MAX_VALUE, queues))
                .extracting(victim -> victim.queue().name())
                .containsExactly("old");
    }

    private static EvictionOrder.Queue log(boolean duplicate) {
        return new EvictionOrder.Queue(
                0, new Summary(QueueName.ofBroadcastLog("firmware"), 2, 1, 4_000, 10, true, false, duplicate));
    }

    private static EvictionOrder.Queue sharing(String name) {
        return new EvictionOrder.Queue(0, new Summary(new QueueName(name, false), 2, 9, 10_300, 45));
    }

    @Test
    void sessionsAreEvictedByTimeOfflineThenGroupsThenTheLargestConnectedQueues() {
        List<EvictionOrder.Queue> queues = List.of(
                queue("small", Summary.CONNECTED, 4_000),
                queue("large", Summary.CONNECTED, 5_000),
                queue("group", Summary.GROUP_OFFLINE, 300),
                queue("recent", 2, 200),
                queue("old", 1, 100));

        assertThat(order.victims(10_500, Long.MAX_VALUE, queues))
                .extracting(victim -> victim.queue().name(), EvictionOrder.Victim::queueBytes)
                .containsExactly(
                        tuple("old", 1_000L), tuple("recent", 900L), tuple("group", 700L), tuple("large", 400L));
    }

    @Test
    void theTimeUntilFullFollowsTheRecentGrowth() {
        budget.sample(0, 0);
        assertThat(budget.secondsUntilFull()).isEqualTo(-1);

        for (int second = 1; second <= 10; second++) {
            budget.sample(100L * second, TimeUnit.SECONDS.toNanos(second));
        }
        assertThat(budget.secondsUntilFull()).isBetween(89L, 90L);

        budget.sample(0, TimeUnit.SECONDS.toNanos(11));
        assertThat(budget.secondsUntilFull()).isEqualTo(-1);
    }

    @Test
    void theLargestQueuesAreListedFromSeventyPercent() {
        assertThat(budget.isNearlyFull(6_999)).isFalse();
        assertThat(budget.isNearlyFull(7_000)).isTrue();

        budget.warn(
                7_000, List.of(queue("d", 1, 500), queue("a", 1, 3_000), queue("c", 1, 1_500), queue("b", 1, 2_000)));
        assertThat(budget.largest()).extracting(each -> each.queue().name()).containsExactly("a", "b", "c");

        budget.sample(6_999, 0);
        assertThat(budget.largest()).isEmpty();
    }

    @Test
    void thePartsOfAGroupCountAsOneQueue() {
        List<EvictionOrder.Queue> queues = new ArrayList<>(List.of(queue("offline", 1, 2_500)));
        for (int part = 1; part <= 4; part++) {
            queues.add(new EvictionOrder.Queue(
                    part, new Summary(QueueName.ofGroup("$share/g/t", part), Summary.CONNECTED, 1, 2_000, 2_000)));
        }

        budget.warn(10_500, queues);

        assertThat(budget.largest()).extracting(Summary::queueBytes).containsExactly(8_000L, 2_500L);
        assertThat(order.victims(10_500, Long.MAX_VALUE, queues))
                .hasSize(4)
                .allMatch(victim -> victim.queue().group() && victim.queueBytes() == 250);
    }

    @Test
    void aRestartWithALongLogDoesNotLowerTheDefault(@TempDir Path data) throws IOException {
        for (String name : List.of("log-01.seg", "p00001-01.snap", "p00001-02.new", "other")) {
            Files.write(data.resolve(name), new byte[1_000]);
        }
        long logBytes = QueueVolume.of(data, 0).measure().logBytes();

        assertThat(logBytes).isEqualTo(3_000);
        assertThat(new DiskLimit(0, new QueueVolume.Space(10_000, 2_000, 0, logBytes, 2_000), 4_000).bytesMax())
                .isEqualTo(5_000);
    }

    @Test
    void aShortlistOfAFleetHasTheSameVictims() {
        Random random = new Random(1);
        List<EvictionOrder.Queue> all = IntStream.range(0, 9_000)
                .mapToObj(i -> queue((i % 3 == 0 ? "$tenants/acme/d" : "d") + i, random.nextLong(1L << 40), 1 + i % 2))
                .toList();
        List<EvictionOrder.Queue> shortlist = EvictionOrder.shortlist(all);

        assertThat(shortlist.size()).isLessThan(all.size() / 2);
        assertThat(order.victims(13_500, Long.MAX_VALUE, shortlist))
                .isNotEmpty()
                .isEqualTo(order.victims(13_500, Long.MAX_VALUE, all));
    }
}
