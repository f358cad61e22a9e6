package io.covey.bucket.eviction;

import static io.covey.bucket.SpilledQueues.names;
import static io.covey.bucket.TestBucket.NEVER_EXPIRES;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.SpilledQueues;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The owner's active limits replace those that its replicas were created with. */
class RuntimeLimitsTest {
    private static final BucketLimits IN_FILE =
            new BucketLimits(5, 1 << 20, 1 << 30, 3).withQueueOverflow(QueueOverflow.DROP_OLDEST);

    private final TestBucket bucket = new TestBucket(IN_FILE);
    private final SpilledQueues queues = new SpilledQueues(bucket);

    private void limit(int messages, QueueOverflow overflow) {
        bucket.active = IN_FILE.withQueues(messages, 1 << 20, overflow);
    }

    private int enforceLimits() {
        Result.MessagesDropped dropped = bucket.run(new MaintenanceCommand.EnforceLimits(NEVER_EXPIRES));
        return dropped.messages();
    }

    @Test
    void aRestoredBucketPlansNoDropsFromDiskByTheLimitInTheFile() {
        limit(100, QueueOverflow.DROP_OLDEST);
        queues.offline("c");
        queues.publishAndSpill(20);

        bucket.restart();
        bucket.loadAll();

        assertThat(bucket.owner.exceedsLimits(bucket.active, NEVER_EXPIRES)).isFalse();
        assertThat(queues.drain("c")).isEqualTo(names(0, 20));
    }

    @ParameterizedTest
    @CsvSource({"DROP_NEWEST, 0", "DROP_OLDEST, 12"})
    void aLoweredLimitCutsAQueueAndReportsTheCause(QueueOverflow overflow, int firstKept) {
        limit(100, overflow);
        queues.offline("c");
        queues.publish(20);
        limit(8, overflow);

        assertThat(bucket.owner.exceedsLimits(bucket.active, NEVER_EXPIRES)).isTrue();
        assertThat(enforceLimits()).isEqualTo(12);

        assertThat(bucket.owner.takeDrops())
                .extracting(DropReport::cause)
                .containsOnly(DropReport.Cause.QUEUE_MESSAGES);
        assertThat(bucket.describe("c").queue().droppedByLimit()).isEqualTo(12);
        assertThat(queues.drain("c")).isEqualTo(names(firstKept, firstKept + 8));
    }

    @Test
    void withRefuseALoweredLimitRejectsPublishesAndDropsNothing() {
        limit(100, QueueOverflow.REFUSE);
        queues.offline("c");
        queues.publish(20);
        limit(8, QueueOverflow.REFUSE);

        assertThat(bucket.owner.exceedsLimits(bucket.active, NEVER_EXPIRES)).isFalse();
        assertThat(enforceLimits()).as("when submitted for another reason").isZero();

        assertThat(queues.publishUntil(Message.NEVER).refused()).isEqualTo(QuotaReason.QUEUE);
        assertThat(queues.drain("c")).isEqualTo(names(0, 20));
    }

    @Test
    void whileLimitsAreUnknownAQueueWithItsOwnLimitRejectsInsteadOfDropping() {
        bucket.active = IN_FILE.withoutDrops();
        queues.offline("bridge", new QueueLimits(7, 0, 0));
        queues.publish(7);

        assertThat(queues.publishUntil(Message.NEVER).refused()).isEqualTo(QuotaReason.QUEUE);
        assertThat(bucket.describe("bridge").queue().droppedByLimit()).isZero();
    }
}
