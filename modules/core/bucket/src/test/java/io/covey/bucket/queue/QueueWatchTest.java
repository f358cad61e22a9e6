package io.covey.bucket.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SessionSelection;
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
    private final List<String> reported = new ArrayList<>();

    private void watch() {
        bucket.watch = new QueueObserver() {
            @Override
            public void queued(String clientId, Message message, boolean handed) {
                reported.add(text(message) + (handed ? " to " : " waits for ") + clientId);
            }

            @Override
            public void shared(String filter, Message message) {
                reported.add(text(message) + " for " + filter);
            }

            @Override
            public void droppedFromQueue(String receiver, Message message, DropReason reason) {
                reported.add(text(message) + " lost by " + receiver + " " + reason);
            }

            @Override
            public void deleted(String clientId, long count) {
                reported.add(count + " deleted for " + clientId);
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

        assertThat(reported).containsExactlyInAnyOrder("1 waits for away", "1 to here");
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

        assertThat(reported).containsExactly("1 lost by away QUEUE_FULL", "3 waits for away");
    }

    @Test
    void anOperatorsDeletionIsOneEventWithItsCount() {
        for (String clientId : List.of("purged", "deleted")) {
            long epoch = bucket.connect(clientId).epoch();
            bucket.subscribe(clientId, epoch, "a", QoS.AT_LEAST_ONCE);
            bucket.close(clientId, epoch);
        }
        bucket.publish("a", "1");
        bucket.publish("a", "2");
        watch();

        bucket.answer(new MaintenanceCommand.PurgeQueue("purged", List.of()));
        bucket.run(new MaintenanceCommand.DeleteSessions(SessionSelection.OFFLINE));

        assertThat(reported).containsExactly("2 deleted for purged", "2 deleted for deleted");
    }

    @Test
    void aRejectedUpdateReportsThatItHasDeletedTheRetainedMessage() {
        Message old = bucket.message("a", "old", QoS.AT_LEAST_ONCE, true, Message.NEVER);
        Message update = bucket.message("a", "x".repeat(5_000), QoS.AT_LEAST_ONCE, true, Message.NEVER);
        bucket.run(new Command.StoreRetained(old, null));
        watch();

        bucket.run(new Command.StoreRetained(update, null, true, OnRejection.KEEP_OLD));
        assertThat(reported).isEmpty();
        bucket.run(new Command.StoreRetained(update, null, true, OnRejection.DELETE_OLD));

        assertThat(reported).containsExactly(text(update) + " lost by $retained RETAINED_DELETED");
    }

    @Test
    void nobodyHearsOfWhatCameBefore() {
        bucket.subscribe("here", bucket.connect("here").epoch(), "a", QoS.AT_LEAST_ONCE);
        bucket.publish("a", "1");
        watch();

        assertThat(reported).isEmpty();
    }
}
