package io.covey.bucket.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.CommandType;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Subscriptions that get their own copy of a message. {@link TestBucket} compares the replicas after each batch. */
class SeparateCopiesTest {
    private final TestBucket bucket = new TestBucket();
    private final long epoch = bucket.connect("c").epoch();

    private static Subscription separate(String filter, QoS qos, int id) {
        return new Subscription(filter, qos, false, false, 0, id, true);
    }

    @Test
    void theOtherSubscriptionsOfTheSessionStillShareOneCopy() { // [MQTT-3.3.4-5]
        bucket.subscribe(
                "c",
                epoch,
                separate("a/b", QoS.AT_LEAST_ONCE, 1),
                separate("a/#", QoS.EXACTLY_ONCE, 2),
                separate("#", QoS.AT_MOST_ONCE, 3),
                separate("+/b", QoS.AT_LEAST_ONCE, 4).withoutBrokerOptions(),
                separate("+/+", QoS.AT_LEAST_ONCE, 5).withoutBrokerOptions());
        bucket.restart();

        Result.Appended appended = bucket.publish(bucket.message("a/b", "m", QoS.EXACTLY_ONCE));

        assertThat(appended.recipients())
                .extracting(to -> to.sequence() + " " + Arrays.toString(to.subscriptionIds()) + " " + to.qos())
                .containsExactly("1 [4, 5] AT_LEAST_ONCE", "2 [2] EXACTLY_ONCE", "3 [1] AT_LEAST_ONCE");
    }

    @Test
    void withRefuseAllCopiesMustFit() {
        bucket.subscribe(
                "c",
                epoch,
                separate("a/b", QoS.AT_LEAST_ONCE, 1),
                separate("a/#", QoS.AT_LEAST_ONCE, 2),
                separate("#", QoS.AT_LEAST_ONCE, 3).withoutBrokerOptions());
        bucket.active = BucketLimits.DEFAULT.withQueues(5, 1 << 20, QueueOverflow.REFUSE);

        assertThat(bucket.publish("a/b", "three copies").refused()).isNull();
        assertThat(bucket.publish("a/b", "three more").refused()).isEqualTo(QuotaReason.QUEUE);
        assertThat(bucket.publish("a/c", "two more").refused()).isNull();

        assertThat(bucket.describe("c").queue().messages()).isEqualTo(5);
        assertThat(bucket.describe("c").queue().droppedByLimit()).isZero();
    }

    @Test
    void theCommandTagWithCopiesIsUsedOnlyForSuchSubscriptions() {
        Subscription subscription = separate("a", QoS.AT_LEAST_ONCE, 1);

        bucket.subscribe("c", epoch, subscription);
        assertThat(tagOf(subscription)).isEqualTo(CommandType.SUBSCRIBE_WITH_COPIES_TAG);

        bucket.subscribe("c", epoch, subscription.withoutBrokerOptions());
        assertThat(tagOf(subscription.withoutBrokerOptions())).isEqualTo(CommandType.SUBSCRIBE.tag());
    }

    private int tagOf(Subscription subscription) {
        ByteWriter out = new ByteWriter(64);
        CommandType.write(out, new Command.Subscribe("c", epoch, List.of(subscription)));
        return out.array()[0];
    }
}
