package io.covey.bucket.deduplication;

import static io.covey.bucket.TestBucket.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The publisher's bucket numbers incoming QoS 2 messages, and other buckets recognise repeats by these numbers [exactly once]. */
class ExactlyOnceTest {
    private final TestBucket bucket = new TestBucket();
    private final long publisher = bucket.connect("publisher").epoch();
    private final long subscriber = bucket.connect("subscriber").epoch();

    private Result receive(int packetId) {
        return bucket.answer(new Command.ReceiveQos2("publisher", publisher, packetId));
    }

    private Result release(int packetId) {
        return bucket.answer(new Command.ReleaseQos2("publisher", publisher, packetId));
    }

    private static DeduplicationId origin(long incarnation, long number, long floor) {
        return DeduplicationId.ofClient("publisher", incarnation, number, floor);
    }

    private boolean appended(DeduplicationId origin) {
        Result.Appended appended =
                bucket.run(new Command.Append(bucket.message("a", "m", QoS.EXACTLY_ONCE), "publisher", origin));
        return appended.matched() == 1;
    }

    private void subscribe() {
        bucket.subscribe("subscriber", subscriber, "a", QoS.EXACTLY_ONCE);
    }

    private int queued() {
        return bucket.describe("subscriber").queue().messages();
    }

    @Test
    void aPacketIdentifierGetsANumberAndARepeatGetsTheSame() { // [MQTT-4.3.3-10]
        assertThat(receive(7)).isEqualTo(new Result.Qos2Received(number(1), number(1), false));
        assertThat(receive(9)).isEqualTo(new Result.Qos2Received(number(2), number(1), false));
        assertThat(receive(7)).isEqualTo(new Result.Qos2Received(number(1), number(1), true));
    }

    @Test
    void releasingForgetsThePacketIdentifierAndRaisesTheFloor() { // [MQTT-4.3.3-12]
        receive(7);
        receive(8);
        receive(9);

        assertThat(release(8)).isEqualTo(new Result.Qos2Released(true, number(2), number(1)));
        assertThat(release(7)).isEqualTo(new Result.Qos2Released(true, number(1), number(3)));
        assertThat(release(7)).isEqualTo(new Result.Qos2Released(false, 0, number(3)));
        assertThat(receive(7)).isEqualTo(new Result.Qos2Received(number(4), number(3), false));
        release(9);
        assertThat(release(7)).isEqualTo(new Result.Qos2Released(true, number(4), number(5)));
    }

    @Test
    void receiptsOutliveTheConnectionAndTheReplica() {
        receive(7);
        receive(8);
        release(7);
        bucket.close("publisher", publisher);
        bucket.restart();

        Result.SessionOpened opened = bucket.connect("publisher");

        assertThat(opened.received()).containsExactly(new Result.PendingPubrel(8, number(2)));
        assertThat(bucket.answer(new Command.ReceiveQos2("publisher", opened.epoch(), 8)))
                .isEqualTo(new Result.Qos2Received(number(2), number(2), true));
        assertThat(bucket.answer(new Command.ReceiveQos2("publisher", opened.epoch(), 9)))
                .isEqualTo(new Result.Qos2Received(number(3), number(2), false));
    }

    @Test
    void anAppendOfTheSameOriginIsSkipped() {
        subscribe();

        assertThat(appended(origin(1, 5, 4))).isTrue();
        assertThat(appended(origin(1, 5, 4))).isFalse();
        assertThat(appended(origin(1, 5, 5))).isFalse();
        bucket.restart();
        assertThat(appended(origin(1, 5, 4))).isFalse();
        assertThat(queued()).isEqualTo(1);
    }

    @Test
    void numbersMayComeInAnyOrderAboveTheFloor() {
        subscribe();

        assertThat(appended(origin(1, 9, 3))).isTrue();
        assertThat(appended(origin(1, 4, 3))).isTrue();
        assertThat(appended(origin(1, 7, 3))).isTrue();
        assertThat(appended(origin(1, 3, 3))).isTrue();
        assertThat(appended(origin(1, 7, 3))).isFalse();
        assertThat(appended(origin(1, 9, 8))).isFalse();
        assertThat(queued()).isEqualTo(4);
    }

    @Test
    void numbersBelowTheFloorAreSkippedForGood() {
        subscribe();
        appended(origin(1, 5, 4));
        bucket.run(new Command.AdvanceWatermark("c:publisher", 1, 6));

        assertThat(appended(origin(1, 5, 4))).isFalse();
        assertThat(appended(origin(1, 4, 4))).isFalse();
        assertThat(appended(origin(1, 6, 6))).isTrue();
        assertThat(appended(origin(1, 8, 8))).isTrue();
        assertThat(appended(origin(1, 7, 6))).isFalse();
    }

    @Test
    void aNewIncarnationStartsAnewAndAnOlderOneIsSkipped() {
        subscribe();
        appended(origin(3, 5, 4));

        assertThat(appended(origin(4, 1, 1))).isTrue();
        assertThat(appended(origin(3, 6, 4))).isFalse();
        bucket.run(new Command.AdvanceWatermark("c:publisher", 3, 100));
        assertThat(appended(origin(4, 2, 1))).isTrue();
    }

    @Test
    void sourcesDoNotMeet() {
        subscribe();
        OutboxEntry entry = new OutboxEntry(
                5, 5, new OutboxEffect.PublishWill("x", bucket.message("a", "will", QoS.AT_LEAST_ONCE)));

        assertThat(appended(origin(0, 5, 5))).isTrue();
        assertThat(appended(DeduplicationId.ofOutbox(3, entry))).isTrue();
        assertThat(appended(DeduplicationId.ofOutbox(4, entry))).isTrue();
        assertThat(appended(DeduplicationId.ofOutbox(3, entry))).isFalse();
    }

    @Test
    void whatMatchedNothingIsNotRemembered() {
        assertThat(appended(origin(1, 5, 5))).isFalse();
        subscribe();

        assertThat(appended(origin(1, 5, 5))).isTrue();
    }

    @Test
    void aRetainedWriteAndAnAppendOfTheSameNumberAreBothDone() {
        subscribe();
        Message message = bucket.message("a", "m", QoS.EXACTLY_ONCE, true, Message.NEVER);
        Message overwritten = bucket.message("a", "other", QoS.EXACTLY_ONCE, true, Message.NEVER);

        assertThat(bucket.answer(new Command.StoreRetained(message, origin(1, 5, 5))))
                .isEqualTo(new Result.RetainedStored(1, null));
        assertThat(appended(origin(1, 5, 5))).isTrue();
        assertThat(bucket.answer(new Command.StoreRetained(overwritten, null)))
                .isEqualTo(new Result.RetainedStored(2, null));
        // The repeat must not bring back the older value.
        assertThat(bucket.answer(new Command.StoreRetained(message, origin(1, 5, 5))))
                .isEqualTo(new Result.RetainedStored(2, null));
        Result.RetainedPage page = bucket.run(new Command.ReadRetained("a", ""));
        assertThat(page.messages()).extracting(TestBucket::text).isEqualTo(List.of("other"));
    }

    @Test
    void recordsWithoutNumbersAreDroppedAnHourAfterTheirLastUse() {
        subscribe();
        appended(origin(1, 5, 5));
        bucket.advanceSeconds(7200);
        bucket.tick();
        // A record with an unfinished number never expires.
        assertThat(appended(origin(1, 5, 5))).isFalse();

        bucket.run(new Command.AdvanceWatermark("c:publisher", 1, 6));
        bucket.advanceSeconds(3599);
        bucket.restart();
        bucket.tick();
        assertThat(appended(origin(1, 5, 5))).isFalse();
        bucket.advanceSeconds(1);
        bucket.tick();
        assertThat(appended(origin(1, 5, 5))).isTrue();
    }

    @Test
    void aFullTableKeepsItsRecordsAndRejectsTheClientThatHoldsTheMost() { // [MQTT-4.3.3-10]
        TestBucket small = new TestBucket(new BucketLimits(100, 1 << 20, 64 << 10, 2));
        small.subscribe("c", small.connect("c").epoch(), "a", QoS.EXACTLY_ONCE);
        Function<DeduplicationId, Result.Appended> append =
                id -> small.runQuietly(new Command.Append(small.message("a", "m", QoS.EXACTLY_ONCE), "p", id));
        for (int i = 0; i < 40; i++) {
            assertThat(append.apply(DeduplicationId.ofClient("p" + i, 1, 1, 1)).refused())
                    .isNull();
        }
        for (int number = 2; number < 2 + DeduplicationTable.NUMBERS_MIN; number++) {
            assertThat(append.apply(DeduplicationId.ofClient("stuck", 1, number, 1))
                            .refused())
                    .isNull();
        }
        small.advanceSeconds(DeduplicationTable.UNUSED_MILLIS / 1_000);
        assertThat(small.tick()).hasSize(1);
        small.restart();

        assertThat(append.apply(DeduplicationId.ofClient("p0", 1, 1, 1)).matched())
                .isZero();
        assertThat(append.apply(DeduplicationId.ofClient("stuck", 1, 100, 1)).refused())
                .isEqualTo(QuotaReason.QOS2);
        assertThat(append.apply(DeduplicationId.ofClient("new", 1, 1, 1)).refused())
                .isNull();
        assertThat(append.apply(DeduplicationId.ofClient("stuck", 1, 1, 1)).refused())
                .isNull();
        assertThat(append.apply(DeduplicationId.ofClient("stuck", 1, 100, 100)).refused())
                .isNull();
    }

    @Test
    void atFormat14AFullTableEvictsTheLeastRecentlyUsedRecords() {
        TestBucket small = new TestBucket(new BucketLimits(100, 1 << 20, 64 << 10, 2));
        small.format = ReplayedFormat.KEPT_IDS - 1;
        long epoch = small.connect("c").epoch();
        small.subscribe("c", epoch, "a", QoS.EXACTLY_ONCE);
        for (int i = 0; i < 40; i++) {
            small.runQuietly(new Command.Append(
                    small.message("a", "m", QoS.EXACTLY_ONCE), "p", DeduplicationId.ofClient("p" + i, 1, 1, 1)));
        }
        small.tick();

        long forgotten = small.owner.statistics().losses().forgottenOrigins();
        assertThat(forgotten).isBetween(10L, 30L);
        Command oldest = new Command.Append(
                small.message("a", "m", QoS.EXACTLY_ONCE), "p", DeduplicationId.ofClient("p0", 1, 1, 1));
        Command newest = new Command.Append(
                small.message("a", "m", QoS.EXACTLY_ONCE), "p", DeduplicationId.ofClient("p39", 1, 1, 1));
        assertThat(((Result.Appended) small.answer(newest)).matched()).isZero();
        assertThat(((Result.Appended) small.answer(oldest)).matched()).isEqualTo(1);
        small.tick();
        small.restart();
        assertThat(small.owner.statistics().losses().forgottenOrigins()).isEqualTo(forgotten + 1);
    }
}
