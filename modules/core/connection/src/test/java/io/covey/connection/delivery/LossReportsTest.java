package io.covey.connection.delivery;

import static io.covey.connection.TestClient.disconnect;
import static io.covey.connection.TestClient.pubAck;
import static io.covey.connection.TestClient.pubRec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.TestClient;
import io.covey.connection.TestSettings;
import io.covey.protocol.Delivery;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A connection reports each message that it drops, unless it was published at QoS 0. */
class LossReportsTest {
    private final TestSettings settings = new TestSettings();

    private static void assertLosses(TestClient client, Tuple... expected) {
        assertThat(client.effects.losses)
                .extracting(DropReport::cause, DropReport::limit, DropReport::count)
                .containsExactly(expected);
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP_NEWEST", "DROP_OLDEST"})
    void aFullTransientQueueNamesTheLimitThatWasReached(QueueOverflow rule) {
        settings.queueOverflow = rule;
        settings.transientQueueMessagesMax = 2;
        settings.transientQueueBytesMax = 1_000;
        TestClient client = new TestClient(settings).connected().writable(false);

        client.deliver(1, "x".repeat(1_000)).deliver(1, "a").deliver(2, "b").deliver(1, "c");

        assertLosses(
                client, tuple(Cause.TRANSIENT_QUEUE_BYTES, 1_000L, 1L), tuple(Cause.TRANSIENT_QUEUE_MESSAGES, 2L, 1L));
    }

    @Test
    void aTooLargeMessageNamesTheClientsLimit() {
        TestClient client =
                new TestClient().with(Property.MAXIMUM_PACKET_SIZE, 40).connected();

        client.deliver(0, "x".repeat(50)).deliver(1, "x".repeat(50));

        assertLosses(client, tuple(Cause.TOO_LARGE, 40L, 1L));
    }

    @Test
    void anExpiredMessageNamesItsLifetime() {
        TestClient client = new TestClient().persistent().connected().writable(false);
        client.connection.hinted(
                1, new Delivery(client.expiring(1, "a", 2_000), QoS.AT_LEAST_ONCE, false), client.nowMillis);

        client.passMillis(2_000).writable(true);

        assertLosses(client, tuple(Cause.MESSAGE_EXPIRED, 2L, 1L));
    }

    @Test
    void aSlowConsumerAtQos0LosesAMessageThatWasAcknowledged() {
        settings.unreadBytesMax = 10;
        TestClient client = new TestClient(settings).connected().writable(false).deliver(0, "a");

        client.connection.deliver(new Delivery(client.message(1, "b"), QoS.AT_MOST_ONCE, false), client.nowMillis);

        assertLosses(client, tuple(Cause.UNREAD_BYTES, 10L, 1L));
    }

    @Test
    void aTransientSessionEndsWithWhatItsClientHasNotAcknowledged() {
        TestClient client = new TestClient().connected();
        client.deliver(1, "done")
                .deliver(2, "received")
                .deliver(1, "sent")
                .send(pubAck(1))
                .send(pubRec(2));
        client.writable(false).deliver(1, "waits");

        client.send(disconnect(ReasonCode.SUCCESS));

        assertLosses(client, tuple(Cause.SESSION_CLOSED, 0L, 2L));
    }

    @Test
    void aPersistentSessionLosesNothingWithItsConnection() {
        TestClient client = new TestClient().persistent().connected().hint(1, 1);

        client.send(disconnect(ReasonCode.SUCCESS));

        assertLosses(client);
    }
}
