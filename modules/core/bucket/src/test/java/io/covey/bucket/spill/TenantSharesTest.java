package io.covey.bucket.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.TestMember;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each tenant is charged for its messages in shared queues, and the largest is rejected first [tenant isolation]. */
@NullMarked
class TenantSharesTest {
    private static final String GROUP = "$share/g/$tenants/+/t";
    private static final List<String> TENANTS = List.of("acme", "beta", "gamma");

    private static long backend(TestBucket bucket) {
        long epoch =
                bucket.open("backend", false, TestBucket.NEVER_EXPIRES, 2, null).epoch();
        bucket.subscribe("backend", epoch, "$tenants/+/t", QoS.AT_LEAST_ONCE);
        return epoch;
    }

    private static TenantSizes charged(TestBucket bucket, String consumer) {
        return bucket.<Result.TenantUsages>runQuietly(new MaintenanceCommand.ReadTenants(0)).shared().stream()
                .filter(each -> each.consumer().equals(consumer))
                .map(SharedBacklog::tenants)
                .findAny()
                .orElse(TenantSizes.NONE);
    }

    /** Messages leave only at the front, so the queue's length shows which of the published ones it has. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    @Tag("slow")
    void theChargesFollowSpillsLoadsEvictionsAndRestarts(int seed) {
        Random random = new Random(seed);
        TestBucket bucket = new TestBucket(new BucketLimits(1 << 20, 1 << 30, 1L << 40, 2)).varyingDormancy(seed);
        RandomSpills spills = new RandomSpills(random, bucket);
        bucket.close("backend", backend(bucket));
        TestMember member = TestMember.join(bucket, GROUP, "m", 3);
        List<Message> published = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            spills.disturb();
            Message message = bucket.message(
                    Namespace.of(TENANTS.get(random.nextInt(3))).topic("t"),
                    "x".repeat(random.nextInt(99)),
                    QoS.AT_LEAST_ONCE);
            published.add(message);
            bucket.answer(new Command.Append(message, "p", null, List.of(GROUP)));
            if (random.nextInt(5) == 0) {
                spills.submitLater(
                        bucket
                                .backup
                                .spilled()
                                .planEviction(new QueueName("backend", false), random.nextInt(2_000), 1)
                                .stream()
                                .limit(1)
                                .toList());
                member.fetch();
                member.complete();
            }
            int inSession = bucket.describe("backend").queue().messages();
            assertThat(charged(bucket, "backend")).isEqualTo(newest(published, inSession, 0));
            assertThat(charged(bucket, GROUP))
                    .isEqualTo(
                            newest(published, bucket.owner.statistics().queues().messages() - inSession, 1));
        }
        bucket.open("backend", true, 0);
        assertThat(charged(bucket, "backend")).isEqualTo(TenantSizes.NONE);
    }

    /** @param ids 1 for a group, whose entries store their key in place of a Subscription Identifier */
    private static TenantSizes newest(List<Message> published, long count, int ids) {
        TenantSizes sizes = new TenantSizes();
        published.stream()
                .skip(published.size() - count)
                .forEach(each -> sizes.add(Namespace.tenantOf(each.topic()), 1, QueueEntry.queueBytes(each, ids)));
        return sizes;
    }

    @Test
    void anEarlierFormatStoresAndReportsNoCharges() {
        TestBucket bucket = new TestBucket();
        bucket.format = ReplayedFormat.FAIR_TENANTS - 1;
        bucket.close("backend", backend(bucket));
        bucket.publish("$tenants/acme/t", "x");
        assertThat(charged(bucket, "backend")).isEqualTo(TenantSizes.NONE);
        bucket.spillAll(100);
        bucket.format = ReplayedFormat.FAIR_TENANTS;
        assertThat(charged(bucket, "backend")).isEqualTo(TenantSizes.NONE);
    }

    @ParameterizedTest
    @EnumSource
    void twoFloodsLeaveSpaceInASharedQueue(QueueOverflow overflow) {
        TestBucket bucket = new TestBucket(new BucketLimits(100, 1 << 30, 1L << 40, 2).withQueueOverflow(overflow));
        bucket.close("backend", backend(bucket));
        bucket.publish("$tenants/beta/t", "first");
        for (int i = 0; i < 400; i++) {
            bucket.publishQuietly(i < 200 ? "$tenants/acme/t" : "$tenants/gamma/t", "flood");
        }

        assertThat(bucket.publish("$tenants/acme/t", "flood").refused()).isEqualTo(QuotaReason.TENANT);
        assertThat(bucket.publish("$tenants/beta/t", "second").refused()).isNull();
        assertThat(bucket.describe("backend").queue().droppedByLimit()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"RETAINED,true", "RETAINED,false", "DELAYED,true", "DELAYED,false", "SESSIONS,true", "SESSIONS,false"})
    void theLargestTenantIsRejectedFirst(MemoryShare kind, boolean byMemory) {
        int ceiling = byMemory ? 1_000 : 40;
        TestBucket bucket = new TestBucket(BucketLimits.DEFAULT.withCounts(ceiling, ceiling, Long.MAX_VALUE));
        for (int i = 0; i < 40; i++) {
            assertThat(adds(bucket, kind, "$tenants/acme/" + i, ceiling)).isTrue();
        }
        bucket.active = bucket.limits.withExhaustedShares(byMemory ? kind.bit() : 0);

        assertThat(adds(bucket, kind, "$tenants/acme/more", ceiling)).isFalse();
        assertThat(IntStream.range(0, 40)
                        .filter(i -> adds(bucket, kind, "$tenants/beta/" + i, ceiling))
                        .count())
                .isBetween(10L, 15L);
    }

    private static boolean adds(TestBucket bucket, MemoryShare kind, String name, int ceiling) {
        Message message = bucket.message(name, "x".repeat(1_000), QoS.AT_LEAST_ONCE, true, Message.NEVER);
        Result result = bucket.runQuietly(
                switch (kind) {
                    case RETAINED -> new Command.StoreRetained(message, null, false);
                    case DELAYED ->
                        new DelayedCommand.Store(new DelayedMessage("p", "", "", message), 60, ceiling, null);
                    default ->
                        new Command.OpenSession(name, bucket.sender, false, 60, 1, null, Command.OpenSession.IMMEDIATE);
                });
        return result instanceof Result.RetainedStored stored
                ? stored.refused() == null
                : !(result instanceof Result.QuotaExceeded);
    }
}
