package io.covey.bucket.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A partition resumes from an earlier state, while another keeps its deduplication records [exactly once]. */
@NullMarked
class LostBatchesTest {
    private static final String PUBLISHER = "publisher";

    private final TestBucket target = new TestBucket();
    private TestBucket source = new TestBucket();

    enum Loss {
        WILL_AFTER_EMPTY,
        WILL_AFTER_OLDER,
        QOS_2_AFTER_EMPTY,
        QOS_2_AFTER_OLDER
    }

    LostBatchesTest() {
        target.subscribe("subscriber", target.connect("subscriber").epoch(), "t", QoS.EXACTLY_ONCE);
    }

    @ParameterizedTest
    @EnumSource
    void theEarlierStateItselfReusesIds(Loss loss) {
        resume(loseBatches(loss));

        assertThat(publish(loss)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void newMessagesAreNoDuplicates(Loss loss) {
        for (int format : new int[] {FormatVersion.OUTBOX_MOVES - 1, FormatVersion.NEWEST}) {
            source.format = format;
            resume(loseBatches(loss).copyAfterLoss(source.nowMillis));

            assertThat(publish(loss)).as("format %d", format).isTrue();
        }
    }

    @Test
    void unfinishedPublishesKeepTheirIds() {
        DeduplicationId will = addWill();
        DeduplicationId received = receive(source.connect(PUBLISHER));

        resume(source.owner.copyAfterLoss(source.nowMillis));

        assertThat(DeduplicationId.ofOutbox(0, source.tick().get(0))).isEqualTo(will);
        assertThat(receive(source.connect(PUBLISHER))).isEqualTo(received);
    }

    @Test
    void theCopyHasTheVersionButNoLogContinuesIt() {
        source.close(PUBLISHER, source.connect(PUBLISHER).epoch());
        long digest = source.backup.digest();

        Bucket copy = source.backup.copyAfterLoss(source.nowMillis);

        assertThat(source.backup.digest()).isEqualTo(digest);
        assertThat(copy.version()).isEqualTo(source.backup.version());
        assertThat(copy.replicaVersion()).isNotEqualTo(source.backup.replicaVersion());
    }

    @Test
    void dormantSessionsSkipNumbersToo() {
        int sessions = 500; // more than a replica keeps decoded
        for (int i = 0; i < sessions; i++) {
            source.closeQuietly("c" + i, source.openQuietly("c" + i, 600).epoch());
        }

        resume(source.owner.copyAfterLoss(source.nowMillis));

        assertThat(source.owner.savedBytes()).isPositive();
        for (String clientId : new String[] {"c0", "c" + (sessions - 1)}) {
            long epoch = source.openQuietly(clientId, 600).epoch();
            Result.Qos2Received received = source.run(new Command.ReceiveQos2(clientId, epoch, 1));
            assertThat(received.number()).isGreaterThan(source.nowMillis);
        }
    }

    /** Publishes a few messages, and returns the state that is left of the source. */
    private Bucket loseBatches(Loss loss) {
        assertThat(publish(loss)).isTrue();
        Bucket older = TestBucket.copy(source.owner, source.limits);
        for (int i = 0; i < 3; i++) {
            assertThat(publish(loss)).isTrue();
        }
        source.advanceSeconds(1);
        return loss == Loss.WILL_AFTER_OLDER || loss == Loss.QOS_2_AFTER_OLDER
                ? older
                : new Bucket(BucketLimits.DEFAULT);
    }

    private void resume(Bucket state) {
        TestBucket resumed = new TestBucket();
        resumed.owner = state;
        resumed.backup = TestBucket.copy(state, resumed.limits);
        resumed.sender = new ShardAddress(source.sender.node() + 1, 0);
        resumed.nowMillis = source.nowMillis;
        resumed.format = source.format;
        source = resumed;
    }

    /** Completes a publish of the source, and returns whether the target has queued it. */
    private boolean publish(Loss loss) {
        DeduplicationId origin;
        if (loss == Loss.WILL_AFTER_EMPTY || loss == Loss.WILL_AFTER_OLDER) {
            origin = addWill();
            source.run(new Command.FinishOutbox(new long[] {origin.number()}));
        } else {
            Result.SessionOpened opened = source.connect(PUBLISHER);
            origin = receive(opened);
            source.run(new Command.ReleaseQos2(PUBLISHER, opened.epoch(), 1));
            source.close(PUBLISHER, opened.epoch());
        }
        Result.Appended appended =
                target.run(new Command.Append(target.message("t", "m", QoS.EXACTLY_ONCE), PUBLISHER, origin));
        return appended.matched() == 1;
    }

    private DeduplicationId addWill() {
        source.close(
                "device",
                source.open("device", true, 0, 10, source.will("t", 0)).epoch(),
                true,
                -1);
        OutboxEntry entry = source.outbox.get(source.outbox.size() - 1);
        return DeduplicationId.ofOutbox(0, entry);
    }

    private DeduplicationId receive(Result.SessionOpened opened) {
        Result.Qos2Received received = source.run(new Command.ReceiveQos2(PUBLISHER, opened.epoch(), 1));
        return DeduplicationId.ofClient(PUBLISHER, opened.incarnation(), received.number(), received.floor());
    }
}
