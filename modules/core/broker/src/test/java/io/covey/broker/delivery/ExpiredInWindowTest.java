package io.covey.broker.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A message expires after the bucket has dispatched it, while it waits for the client's socket. */
class ExpiredInWindowTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode first = cluster.start(1, 1);
    private final TestCluster.TestNode second = cluster.start(2, 1);

    private TestClient blockedBehindAnExpiredMessage(QoS qos) {
        TestClient subscriber = first.client(0).connect("subscriber", false, 600);
        subscriber.subscribe("t", qos);
        subscriber.writable(false);
        TestClient publisher = second.client(0).connect("publisher", true, 0);
        Properties expiring =
                Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 1).build();
        publisher.packet(new Publish(false, qos, false, "t", 100, expiring, "expired".getBytes(UTF_8)));
        publisher.publish("t", "later", qos);
        cluster.time.pass(2_000);
        return subscriber;
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void theNextMessageIsDelivered(QoS qos) { // [MQTT-3.3.2-5]
        TestClient subscriber = blockedBehindAnExpiredMessage(qos);

        subscriber.writable(true);
        cluster.time.pass(5);

        assertThat(subscriber.payloads()).containsExactly("later");
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void itNeverFollowsALaterOneAfterAFailover(QoS qos) { // [message ordering]
        TestClient subscriber = blockedBehindAnExpiredMessage(qos);
        cluster.buckets.inject(Command.Acknowledge.class, TestBuckets.Fault.REQUEST_LOST);
        subscriber.writable(true);
        cluster.time.pass(100);

        cluster.kill(first);
        cluster.buckets.inject(Command.Acknowledge.class, TestBuckets.Fault.NONE);
        TestClient again = second.client(0).connect("subscriber", false, 600);
        cluster.time.pass(5_000);

        assertThat(Stream.concat(subscriber.payloads().stream(), again.payloads().stream())
                        .distinct())
                .endsWith("later");
    }
}
