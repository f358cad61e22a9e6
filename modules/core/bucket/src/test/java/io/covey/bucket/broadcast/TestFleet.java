package io.covey.bucket.broadcast;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Creates offline devices in a {@link TestBucket}, and publishes to them. */
record TestFleet(TestBucket bucket) {
    /** Creates sessions whose client ids are the prefix and a number from 0. */
    void prepare(String prefix, int count, String... filters) {
        List<Subscription> subscriptions = Arrays.stream(filters)
                .map(filter -> TestBucket.subscription(filter, QoS.AT_LEAST_ONCE))
                .toList();
        IntStream.range(0, count).forEach(i -> prepare(prefix + i, subscriptions));
    }

    void prepare(String clientId, List<Subscription> subscriptions) {
        bucket.runQuietly(new Command.PrepareSession(
                clientId, TestBucket.NEVER_EXPIRES, Command.OpenSession.ANONYMOUS, subscriptions));
    }

    void connect(String prefix, int count) {
        IntStream.range(0, count).forEach(i -> bucket.openQuietly(prefix + i, TestBucket.NEVER_EXPIRES));
    }

    void publish(String topic, int count) {
        IntStream.range(0, count).forEach(i -> bucket.publishQuietly(topic, "m" + i));
    }

    void publishTracked(String topic, int count, long expiresAtMillis) {
        for (int i = 0; i < count; i++) {
            Message message = bucket.message(topic, "m" + i, QoS.AT_LEAST_ONCE, false, expiresAtMillis)
                    .withTopic(
                            topic,
                            Properties.builder()
                                    .addUserProperty(Message.ID_PROPERTY, topic + i)
                                    .build());
            bucket.runQuietly(new Command.Append(message.withTracking(true), "publisher", null));
        }
    }

    long queued(String clientId) {
        return bucket.describe(clientId).queue().messages();
    }
}
