package io.covey.bucket.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.BucketStatistics;
import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.rewind.Rewind;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares what one member gets with a list of the group's messages, while the history spills, merges and restarts. */
@NullMarked
class GroupHistoryModelTest {
    private static final String FILTER = "$share/g/#";
    private static final QueueName HOME = QueueName.ofGroup(FILTER, QueueName.HOME);
    private static final GroupDeclaration PLAIN =
            new GroupDeclaration("g", SharedPolicy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, null, null);
    private static final int WINDOW = 16;

    private TestBucket bucket = new TestBucket();
    private final List<Message> published = new ArrayList<>();
    private final List<String> received = new ArrayList<>();
    private long nextSequence = 1;
    private long acknowledged = 1;
    private long lastId;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("covey.group.seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void aRewindDeliversItsCountInOrderBeforeTheBacklog(int seed) {
        Random random = new Random(seed);
        RandomSpills spills = new RandomSpills(random, bucket);
        Runnable disturb = seed % 3 == 0 ? () -> {} : spills::disturb;
        declare(3_600, 1 << 30);
        join();
        int delivered = 0;
        for (int round = 0; round < 5; round++) {
            for (int i = random.nextInt(40); i >= 0; i--) {
                bucket.nowMillis += random.nextInt(3);
                publish("t/" + random.nextInt(3), random.nextInt(8) == 0 ? 40_000 : 10);
                disturb.run();
                if (random.nextInt(3) == 0) {
                    settle(WINDOW);
                }
            }
            settle(0);
            List<String> firstDeliveries = takeReceived();
            assertThat(firstDeliveries)
                    .isEqualTo(names(published.subList(delivered, delivered + firstDeliveries.size())));
            delivered += firstDeliveries.size();

            long from = published.get(random.nextInt(published.size())).publishedAtMillis();
            HistoryRange range = new HistoryRange(
                    from,
                    random.nextBoolean() ? HistoryRange.OPEN_END : from + random.nextInt(60),
                    random.nextBoolean() ? "" : "+/1");
            List<String> expected = new ArrayList<>(names(published.subList(0, delivered).stream()
                    .filter(each -> each.publishedAtMillis() >= from && each.publishedAtMillis() <= range.untilMillis())
                    .filter(each -> range.filter().isEmpty() || each.topic().equals("t/1"))
                    .toList()));
            assertThat(count(range, disturb)).isEqualTo(expected.size());
            DeclarationCommand.StartRewind start = rewind(range);
            publish("t/1", 10);
            expected.addAll(names(published.subList(delivered, published.size())));
            delivered = published.size();
            for (int step = 0; step < 5_000 && received.size() < expected.size(); step++) {
                disturb.run();
                if (step % 50 == 49) {
                    bucket.loadAll(); // the delayed loads are mostly outdated by now
                }
                if (step % 7 == 0) {
                    assertThat(run(start)).isInstanceOf(Result.Done.class);
                }
                settle(random.nextInt(WINDOW));
            }
            assertThat(takeReceived()).as("round %d", round).isEqualTo(expected);
            settle(WINDOW);
        }
        assertThat(bucket.owner.statistics().queues().messages()).isZero();
        run(new DeclarationCommand.Undeclare(FILTER, true));
        assertThat(bucket.owner.spilled().messages()).isZero();
        assertThat(bucket.owner.spilled().spillableBytes()).isZero();
    }

    @ParameterizedTest
    @MethodSource("onDisk")
    void theOldestMessagesAreTrimmedBySizeAndAgeWithoutBeingReportedAsLost(boolean onDisk) {
        declare(60, 20_000);
        join();
        for (int i = 0; i < 100; i++) {
            bucket.nowMillis += 100;
            publish("t/1", 800);
            settle(WINDOW);
            if (onDisk) {
                bucket.spillAll(2_000);
                bucket.loadAll();
            }
        }
        GroupSize size = status().size();
        assertThat(size.bytes()).isBetween(15_000L, 20_000L);
        assertThat(size.oldestAtMillis())
                .isEqualTo(published.get(100 - (int) size.messages()).publishedAtMillis());

        bucket.nowMillis = published.get(95).publishedAtMillis() + 60_000;
        assertThat(bucket.owner.tickDueMillis()).isLessThanOrEqualTo(bucket.nowMillis);
        run(new Command.Tick());
        bucket.loadAll();

        assertThat(status().size().messages()).isEqualTo(4);
        assertThat(bucket.owner.statistics().losses()).isEqualTo(BucketStatistics.NONE.losses());
    }

    static Stream<Boolean> onDisk() {
        return Stream.of(false, true);
    }

    @Test
    void aFullBucketTrimsItsHistoryInsteadOfRejectingAMessage() {
        bucket = new TestBucket(
                BucketLimits.DEFAULT.withExtraBucketBytes(100_000 - BucketLimits.DEFAULT.bucketBytesMax()));
        declare(3_600, 1 << 30);
        join();
        for (int i = 0; i < 60; i++) {
            publish("t/1", 5_000);
            settle(WINDOW);
        }

        assertThat(received).hasSize(60);
        assertThat(status().size().messages()).isBetween(10L, 20L);
    }

    @ParameterizedTest
    @MethodSource("onDisk")
    void deletingATenantPurgesItFromAHistoryThatServesAllTenants(boolean onDisk) {
        declare(3_600, 1 << 30);
        join();
        for (int i = 0; i < 6; i++) {
            publish(Namespace.of(i % 2 == 0 ? "gone" : "kept").topic("t"), 10);
        }
        settle(WINDOW);
        if (onDisk) {
            bucket.spillAll(2_000);
        }
        takeReceived();

        assertThat(run(new MaintenanceCommand.DeleteTenant("gone"))).isEqualTo(new Result.SessionsDeleted(3, false));
        rewind(new HistoryRange(0, HistoryRange.OPEN_END, ""));
        for (int i = 0; i < 3; i++) {
            run(new Command.Tick());
            bucket.loadAll();
            settle(WINDOW);
        }

        assertThat(received).containsExactly("1", "3", "5");
        assertThat(status().size().messages()).isEqualTo(3);
    }

    @Test
    void aNodeThatHasNotLearntOfTheUpgradeLeavesTheHistory() {
        declare(3_600, 1 << 30);
        publish("t/1", 10);

        run(new DeclarationCommand.Declare(FILTER, PLAIN, 0));
        assertThat(status().size().messages()).isEqualTo(1);

        run(new DeclarationCommand.Declare(FILTER, PLAIN, 0, true));
        assertThat(status()).isEqualTo(HistoryStatus.NONE);
    }

    @Test
    void countsAreLimitedAndAbandonedOnesEnd() {
        declare(3_600, 1 << 30);
        join();
        publish("t/1", 10);
        bucket.spillAll(2_000);
        HistoryRange all = new HistoryRange(0, HistoryRange.OPEN_END, "");
        for (int i = 1; i <= GroupHistory.COUNTS_MAX; i++) {
            assertThat(run(new DeclarationCommand.CountHistory(HOME, -i, all)))
                    .isEqualTo(new Result.HistoryCounted(0, false));
        }
        assertThat(run(new DeclarationCommand.CountHistory(HOME, -100, all))).isInstanceOf(Result.Fenced.class);

        bucket.advanceSeconds(10);
        run(new Command.Tick());

        assertThat(count(all, bucket::loadAll)).isEqualTo(1);
    }

    private void declare(long seconds, long bytesMax) {

        run(new DeclarationCommand.Declare(
                FILTER, PLAIN.withHistory(new GroupDeclaration.History(seconds, bytesMax)), 0));
    }

    private void join() {
        run(new SharedCommand.Join(
                FILTER,
                "w",
                1,
                1,
                bucket.sender,
                false,
                QoS.AT_LEAST_ONCE,
                WINDOW,
                -1,
                SharedPolicy.ROUND_ROBIN,
                SharedCommand.Join.ANY_SIZE));
        run(new GroupCommand.Attach(HOME, new GroupCommand.Attachment(bucket.sender, 1, "w", 1, 1, false), WINDOW, 0));
    }

    private void publish(String topic, int bytes) {
        Message message = bucket.message(topic, published.size() + " ".repeat(bytes), QoS.AT_LEAST_ONCE);
        published.add(message);
        assertThat(((Result.Appended) run(new Command.Append(message, "p", null, List.of(FILTER)))).refused())
                .isNull();
    }

    /** Fetches the loans of batches that this test has not seen, and acknowledges all. */
    private void settle(int window) {
        report(window, LoanReport.FETCH, new long[0]);
        long[] completed = LongStream.range(acknowledged, nextSequence).toArray();
        acknowledged = nextSequence;
        report(window, 0, completed);
    }

    private void report(int window, int flags, long[] completed) {
        long[] none = {};
        run(new GroupCommand.Settle(
                HOME,
                bucket.sender,
                List.of(new LoanReport(1, window, flags, nextSequence, completed, none, none, none, null))));
    }

    private Result run(Command command) {
        BatchResult result = bucket.batch(command);
        for (LoanGrant grant : result.loans()) {
            for (int i = 0; i < grant.messages().size(); i++) {
                if (grant.firstSequence() + i == nextSequence) {
                    received.add(TestBucket.text(grant.messages().get(i)).strip());
                    nextSequence++;
                }
            }
        }
        return result.results().get(0);
    }

    private long count(HistoryRange range, Runnable meanwhile) {
        long id = -1_000 - ++lastId;
        for (int step = 0; step < 5_000; step++) {
            if (run(new DeclarationCommand.CountHistory(HOME, id, range)) instanceof Result.HistoryCounted counted
                    && counted.complete()) {
                return counted.messages();
            }
            meanwhile.run();
        }
        throw new AssertionError("the count never ends");
    }

    private DeclarationCommand.StartRewind rewind(HistoryRange range) {
        DeclarationCommand.StartRewind start =
                new DeclarationCommand.StartRewind(FILTER, new Rewind(++lastId, range, 0));
        assertThat(run(start)).isInstanceOf(Result.Done.class);
        return start;
    }

    private HistoryStatus status() {
        Result.Ranked listed = (Result.Ranked) run(new MaintenanceCommand.Rank(new DeclaredGroupsQuery(), 1));
        return ((DeclaredGroupsQuery.Item) listed.first().get(0)).history();
    }

    private List<String> takeReceived() {
        List<String> taken = List.copyOf(received);
        received.clear();
        return taken;
    }

    private static List<String> names(List<Message> messages) {
        return messages.stream().map(each -> TestBucket.text(each).strip()).toList();
    }
}
