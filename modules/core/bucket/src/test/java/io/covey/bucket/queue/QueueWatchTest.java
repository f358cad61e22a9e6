package io.covey.bucket.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whoever follows messages hears from the owner's bucket, and from no backup, into whose queues they come and why they are dropped. */
class QueueWatchTest {
    private static final BucketLimits TWO_EACH =
            new BucketLimits(2, 1 << 20, 1 << 20, 2).withQueueOverflow(QueueOverflow.DROP_OLDEST);

    private final TestBucket bucket = new TestBucket(TWO_EACH);
    private final List<String> told = new ArrayList<>();

    private void watch() {
        bucket.watch = new QueueObserver() {
            @Override
            public void queued(String clientId, Message message, boolean handed) {
                told.add(text(message) + (handed ? " to " : " waits for ") + clientId);
            }

            @Override
            public void shared(String filter, Message message) {
                told.add(text(message) + " for " + filter);
            }

            @Override
            public void droppedFromQueue(String receiver, Message message, DropReason reason) {
                told.add(text(message) + " lost by " + receiver + " " + reason);
            }
        };
    }

    private static String text(Message message) {
        return new String(message.payload(), StandardCharsets.UTF_8);
    }

    @Test
    void queuesOfConnectedAndAbsentClients() {
        long away = bucket.connect("away").epoch();
        bucket.subscribe("away", away, "a", QoS.AT_LEAST_ONCE);
        bucket.close("away", away);
        bucket.subscribe("here", bucket.connect("here").epoch(), "a", QoS.AT_LEAST_ONCE);
        watch();

        bucket.publish("a", "1");

        assertThat(told).containsExactlyInAnyOrder("1 waits for away", "1 to here");
    }

    @Test
    void fullQueueNamesTheOlderMessageThatItDrops() {
        long away = bucket.connect("away").epoch();
        bucket.subscribe("away", away, "a", QoS.AT_LEAST_ONCE);
        bucket.close("away", away);
        bucket.publish("a", "1");
        bucket.publish("a", "2");
        watch();

        bucket.publish("a", "3");

        assertThat(told).containsExactly("1 lost by away QUEUE_FULL", "3 waits for away");
    }

    @Test
    void nobodyHearsOfWhatCameBefore() {
        bucket.subscribe("here", bucket.connect("here").epoch(), "a", QoS.AT_LEAST_ONCE);
        bucket.publish("a", "1");
        watch();

        assertThat(told).isEmpty();
    }
}
