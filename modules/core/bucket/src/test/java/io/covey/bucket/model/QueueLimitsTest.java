package io.covey.bucket.model;

import static io.covey.bucket.TestBucket.NEVER_EXPIRES;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.protocol.QoS;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions whose queues have limits of their own. */
class QueueLimitsTest {
    private final TestBucket bucket = new TestBucket(new BucketLimits(3, 64L << 20, 64L << 20, 128));

    /** Leaves a session that is subscribed to "a" and has these limits. */
    private void subscribed(String clientId, QueueLimits queue) {
        long epoch = connect(clientId, queue);
        bucket.subscribe(clientId, epoch, "a", QoS.AT_LEAST_ONCE);
        bucket.close(clientId, epoch);
    }

    private long connect(String clientId, QueueLimits queue) {
        Result.SessionOpened opened = bucket.run(new Command.OpenSession(
                clientId, bucket.sender, false, NEVER_EXPIRES, 10, null, Command.OpenSession.IMMEDIATE, queue));
        return opened.epoch();
    }

    private int queued(String clientId) {
        return bucket.describe(clientId).queue().messages();
    }

    private void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            bucket.publish("a", "m" + i);
        }
    }

    @Test
    @Tag("slow")
    void theSessionsOwnNumberOfMessagesHolds() {
        subscribed("bridge", new QueueLimits(5, 0, 0));
        subscribed("client", QueueLimits.BUCKET_DEFAULTS);
        bucket.restart();

        publish(7);

        assertThat(queued("bridge")).isEqualTo(5);
        assertThat(queued("client")).isEqualTo(3);
    }

    @Test
    void theSessionsOwnNumberOfBytesHolds() {
        subscribed("bridge", new QueueLimits(1_000, 2_000, 0));

        publish(100);

        assertThat(queued("bridge")).isBetween(5, 20);
    }

    @Test
    void messagesThatWaitForTooLongAreDropped() {
        subscribed("bridge", new QueueLimits(0, 0, 60));
        subscribed("client", QueueLimits.BUCKET_DEFAULTS);
        publish(2);
        bucket.advanceSeconds(30);
        publish(1);

        bucket.advanceSeconds(31);
        bucket.run(new Command.Tick());

        assertThat(queued("bridge")).isEqualTo(1);
        assertThat(bucket.describe("bridge").queue().droppedByExpiry()).isEqualTo(2);
        assertThat(queued("client")).isEqualTo(3);
    }

    @Test
    void changedLimitsHoldForWhatWaitsAlready() {
        subscribed("bridge", QueueLimits.BUCKET_DEFAULTS);
        publish(2);
        bucket.advanceSeconds(100);

        long epoch = connect("bridge", new QueueLimits(0, 0, 60));
        bucket.close("bridge", epoch);
        publish(1);
        bucket.run(new Command.Tick());

        assertThat(queued("bridge")).isEqualTo(1);
    }
}
