package io.covey.bucket.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.Will;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemoryShareTest {
    private final TestBucket bucket = new TestBucket();

    private void exhaust(MemoryShare share) {
        bucket.active = BucketLimits.DEFAULT.withExhaustedShares(share.bit());
    }

    private QuotaReason retain(String topic, String payload) {
        Message message = bucket.message(topic, payload, QoS.AT_LEAST_ONCE, true, Message.NEVER);
        return bucket.<Result.RetainedStored>run(new Command.StoreRetained(message, null))
                .refused();
    }

    @Test
    void retainedTopicsCanStillBeUpdatedAndDeleted() {
        retain("status", "on");
        exhaust(MemoryShare.RETAINED);

        assertThat(retain("new", "x")).isEqualTo(QuotaReason.RETAINED_BYTES);
        assertThat(retain("status", "x".repeat(2_000))).isEqualTo(QuotaReason.RETAINED_BYTES);
        assertThat(retain("status", "offline")).isNull();
        assertThat(retain("status", "")).isNull();
        assertThat(bucket.owner.bytesOf(MemoryShare.RETAINED)).isZero();
    }

    @Test
    void aNewSessionWithARetainedWillIsRejectedLast() {
        Will will = new Will(bucket.message("status", "off", QoS.AT_LEAST_ONCE, true, Message.NEVER), 0, -1);
        exhaust(MemoryShare.RETAINED);
        bucket.open("known", false, 600, 10, will);
        bucket.active = BucketLimits.DEFAULT.withExhaustedShares((1 << MemoryShare.values().length) - 1);

        assertThat(bucket.answer(new Command.OpenSession(
                        "new", bucket.sender, true, 0, 10, will, Command.OpenSession.IMMEDIATE)))
                .isEqualTo(new Result.QuotaExceeded(QuotaReason.RETAINED_BYTES));
        assertThat(bucket.open("known", false, 600, 10, will).epoch()).isPositive();
        assertThat(bucket.open("plain", true, 0).epoch()).isPositive();
    }

    @Test
    void aDelayedRetainedMessageIsRejectedOnArrival() {
        retain("status", "on");
        assertThat(delay("x", true)).isInstanceOf(Result.Done.class);

        exhaust(MemoryShare.RETAINED);
        assertThat(delay("x", true)).isEqualTo(new Result.QuotaExceeded(QuotaReason.RETAINED_BYTES));
        bucket.active = BucketLimits.DEFAULT.withCounts(100, 1, 1 << 20);
        assertThat(delay("x", true)).isEqualTo(new Result.QuotaExceeded(QuotaReason.RETAINED_MESSAGES));
        assertThat(delay("x", false)).isInstanceOf(Result.Done.class);
        assertThat(delay("", true)).isInstanceOf(Result.Done.class);
    }

    private Result delay(String payload, boolean retain) {
        Message message = bucket.message("t", payload, QoS.AT_LEAST_ONCE, retain, Message.NEVER);
        return bucket.answer(new DelayedCommand.Store(new DelayedMessage("p", "", "", message), 60, 10, null));
    }

    @Test
    void willsAddTopicsOnlyUpToASecondLimit() {
        bucket.active = BucketLimits.DEFAULT.withCounts(100, 10, 1 << 20);
        assertThat(IntStream.rangeClosed(1, 20).mapToObj(i -> retainWill("t" + i, i)))
                .containsOnlyNulls();
        assertThat(retainWill("more", 21)).isEqualTo(QuotaReason.RETAINED_MESSAGES);

        bucket.active = BucketLimits.DEFAULT.withExhaustedShares(0b1111);
        assertThat(retainWill("t1", 22)).isNull();
        assertThat(retainWill("more", 23)).isEqualTo(QuotaReason.RETAINED_BYTES);
    }

    private QuotaReason retainWill(String topic, int number) {
        Message will = bucket.message(topic, "x".repeat(10 * number), QoS.AT_LEAST_ONCE, true, Message.NEVER);
        return bucket.<Result.RetainedStored>run(
                        new Command.StoreRetained(will, DeduplicationId.ofOutbox(0, number, number)))
                .refused();
    }

    @Test
    void onlySessionsWithManySubscriptionsAreRejected() {
        long leaking = bucket.connect("leaking").epoch();
        IntStream.range(0, 100).forEach(i -> bucket.subscribe("leaking", leaking, "t/" + i, QoS.AT_LEAST_ONCE));
        long used = bucket.owner.bytesOf(MemoryShare.SUBSCRIPTIONS);
        bucket.restart();
        exhaust(MemoryShare.SUBSCRIPTIONS);

        assertThat(bucket.subscribe("leaking", leaking, "more", QoS.AT_LEAST_ONCE))
                .isInstanceOf(Result.QuotaExceeded.class);
        assertThat(bucket.subscribe("leaking", leaking, "t/1", QoS.EXACTLY_ONCE))
                .isInstanceOf(Result.SubscriptionsChanged.class);
        assertThat(bucket.subscribe("device", bucket.connect("device").epoch(), "own", QoS.AT_LEAST_ONCE))
                .isInstanceOf(Result.SubscriptionsChanged.class);
        assertThat(bucket.owner.bytesOf(MemoryShare.SUBSCRIPTIONS)).isPositive().isEqualTo(used);
        bucket.open("leaking", true, 0);
        assertThat(bucket.owner.bytesOf(MemoryShare.SUBSCRIPTIONS)).isZero();
    }

    @Test
    void aBucketAcceptsItsFirstGroupsWhateverTheShare() {
        exhaust(MemoryShare.SUBSCRIPTIONS);

        assertThat(IntStream.rangeClosed(0, MemoryShare.BUCKET_GROUPS)
                        .filter(i -> bucket.<Result>runQuietly(new SharedCommand.Join(
                                        "$share/g/" + i, "m", 1, 1, bucket.sender, false, QoS.AT_LEAST_ONCE, 1, -1))
                                instanceof Result.QuotaExceeded))
                .containsExactly(MemoryShare.BUCKET_GROUPS);
    }

    @Test
    void onlyNewPersistentSessionsAreRejected() {
        bucket.connect("established");
        exhaust(MemoryShare.SESSIONS);

        assertThat(open("abandoned", 60)).isEqualTo(new Result.QuotaExceeded(QuotaReason.NODE));
        assertThat(open("established", 60)).isInstanceOf(Result.SessionOpened.class);
        assertThat(open("transient", 0)).isInstanceOf(Result.SessionOpened.class);
    }

    @Test
    void smallAdditionsAreRejectedWithTheLastShare() {
        retain("status", "on");
        long epoch = bucket.connect("device").epoch();
        bucket.subscribe("device", epoch, "own", QoS.AT_LEAST_ONCE);
        bucket.active = BucketLimits.DEFAULT.withExhaustedShares(0b1111);

        assertThat(retain("status", "offline")).isEqualTo(QuotaReason.RETAINED_BYTES);
        assertThat(retain("status", "no")).isNull();
        assertThat(bucket.subscribe("device", epoch, "more", QoS.AT_LEAST_ONCE))
                .isInstanceOf(Result.QuotaExceeded.class);
        assertThat(bucket.subscribe("device", epoch, "own", QoS.AT_LEAST_ONCE))
                .isInstanceOf(Result.SubscriptionsChanged.class);
    }

    private Result open(String clientId, long expirySeconds) {
        return bucket.runQuietly(new Command.OpenSession(
                clientId, bucket.sender, false, expirySeconds, 10, null, Command.OpenSession.IMMEDIATE));
    }
}
