package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestClient.Got;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A retained message that is published at about the time of a SUBSCRIBE comes once, by whichever way. */
class RetainedCopiesTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestCluster.TestNode other = cluster.start(2, 1);

    private void pass(long millis) {
        cluster.time.pass(millis);
    }

    static Stream<Arguments> subscribers() {
        return Stream.of(QoS.values()).flatMap(qos -> Stream.of(Arguments.of(qos, 0L), Arguments.of(qos, 600L)));
    }

    private static Publish publish(String topic, String payload, QoS qos) {
        return new Publish(
                false,
                qos,
                true,
                topic,
                qos == QoS.AT_MOST_ONCE ? 0 : 77,
                Properties.EMPTY,
                payload.getBytes(StandardCharsets.UTF_8));
    }

    private static Subscribe subscribe(String filter, QoS qos, int retainHandling) {
        return new Subscribe(
                78, Properties.EMPTY, List.of(new SubscriptionRequest(filter, qos, false, true, retainHandling)));
    }

    /** Another subscriber beside the one in question, so that messages are on their way to its shard in any case. */
    private TestClient neighbour() {
        TestClient neighbour = other.client().connect("neighbour", true, 0);
        neighbour.subscribe("a/#", QoS.AT_MOST_ONCE);
        return neighbour;
    }

    @ParameterizedTest
    @MethodSource("subscribers") // [MQTT-3.3.1-9]
    void aMessageOfAnotherClientComesOnceWheneverTheSubscribeComes(QoS qos, long expirySeconds) {
        neighbour();
        TestClient publisher = node.client().connect("publisher", true, 0);
        for (int delayMicros = 0; delayMicros < 4_000; delayMicros += 100) {
            String topic = "a/" + delayMicros;
            TestClient subscriber = other.client().connect("c" + delayMicros, true, expirySeconds);
            publisher.packet(publish(topic, "v", qos));
            cluster.time.after(delayMicros, () -> subscriber.packets(subscribe(topic, qos, 0)));
            pass(100);
            assertThat(subscriber.payloads()).as("after %d us", delayMicros).containsExactly("v");
        }
    }

    @ParameterizedTest
    @MethodSource("subscribers") // [MQTT-3.3.1-11]
    void anAcknowledgedMessageDoesNotComeToWhoeverWantsNoRetainedOnes(QoS qos, long expirySeconds) {
        neighbour();
        cluster.linkMicros = 1_500; // what is acknowledged is still on its way to the other node
        TestClient publisher = node.client().connect("publisher", true, 0);
        TestClient subscriber = other.client().connect("c", true, expirySeconds);
        publisher.packet(publish("a/b", "before", QoS.AT_LEAST_ONCE));
        while (publisher.pubAcks().isEmpty()) {
            cluster.time.pass(1);
        }

        subscriber.packets(subscribe("a/b", qos, 2), publish("a/b", "behind", qos));
        pass(100);

        assertThat(subscriber.payloads()).containsExactly("behind");
    }

    @ParameterizedTest
    @MethodSource("subscribers")
    void oneWriteWithPublishAndSubscribeBringsOneCopyOrNone(QoS qos, long expirySeconds) {
        for (int retainHandling = 0; retainHandling <= 2; retainHandling++) {
            String topic = "a/" + retainHandling;
            TestClient client = node.client(1).connect("c" + retainHandling, true, expirySeconds);

            client.packets(publish(topic, "v", qos), subscribe(topic, qos, retainHandling));
            pass(100);

            assertThat(client.payloads()).isEqualTo(retainHandling == 2 ? List.of() : List.of("v"));
            assertThat(client.all(Got.class)).allMatch(Got::retain);
        }
    }

    @Test
    void everySubscriptionGetsItsCopyAndOlderOnesKeepTheirs() {
        TestClient publisher = node.client().connect("publisher", true, 0);
        TestClient client = node.client(1).connect("c", true, 0);
        client.subscribe("a/#", QoS.AT_LEAST_ONCE);
        publisher.publish("a/b", "v", QoS.AT_LEAST_ONCE, true);
        pass(20);

        client.subscribe("a/b", QoS.AT_LEAST_ONCE);
        client.subscribe("a/b", QoS.AT_LEAST_ONCE);
        client.packets(new Subscribe(
                90,
                Properties.EMPTY,
                List.of(
                        new SubscriptionRequest("a/+", QoS.AT_LEAST_ONCE, false, false, 0),
                        new SubscriptionRequest("+/b", QoS.AT_LEAST_ONCE, false, false, 0))));
        pass(50);

        assertThat(client.all(Got.class)).extracting(Got::retain).containsExactly(false, true, true, true, true);
    }

    @Test
    void aValueThatIsReadAgainAndAgainComesEachTimeHoweverOldItIs() {
        TestClient client = node.client(1).connect("c", true, 0);
        client.publish("a", "v", QoS.AT_LEAST_ONCE, true);
        pass(20);

        for (int i = 1; i <= 15; i++) {
            client.subscribe("a", QoS.AT_LEAST_ONCE);
            client.unsubscribe("a");
            pass(RetainedDeduplicator.DELAYED_MILLIS / 10);
            assertThat(client.payloads()).hasSize(i);
        }
    }

    /** The link between the nodes is slower than the buckets: older values are still on their way when the newest is read. */
    @ParameterizedTest
    @MethodSource("subscribers")
    void theNewestValueComesLastWheneverTheSubscribeComes(QoS qos, long expirySeconds) {
        neighbour();
        cluster.linkMicros = 30_000;
        TestClient publisher = node.client().connect("publisher", true, 0);
        for (int delayMicros = 0; delayMicros < 20_000; delayMicros += 400) {
            String topic = "a/" + delayMicros;
            TestClient subscriber = other.client().connect("c" + delayMicros, true, expirySeconds);
            List.of("1", "2", "3").forEach(value -> publisher.publish(topic, value, qos, true));
            cluster.time.after(delayMicros, () -> subscriber.packets(subscribe(topic, qos, 0)));
            pass(200);

            assertThat(subscriber.payloads()).as("after %d us", delayMicros).endsWith("3");
            assertThat(subscriber.all(Got.class))
                    .filteredOn(got -> !got.retain())
                    .extracting(Got::payload)
                    .isSorted();
        }
    }

    @Test
    void theSameValuePublishedAgainComesAgain() {
        TestClient publisher = node.client().connect("publisher", true, 0);
        TestClient client = node.client(1).connect("c", true, 600);
        publisher.publish("a", "v", QoS.AT_LEAST_ONCE, true);
        pass(20);
        client.subscribe("a", QoS.AT_LEAST_ONCE);

        publisher.publish("a", "v", QoS.AT_LEAST_ONCE, true);
        pass(20);

        assertThat(client.payloads()).containsExactly("v", "v");
        assertThat(cluster.buckets.commands(Command.EnqueueRetained.class)).hasSize(1);
    }

    /** How a client gives up the subscription that has queued its backlog, before it subscribes again. */
    enum Renewal {
        SUBSCRIBE_AGAIN,
        UNSUBSCRIBE_FIRST,
        RESUME,
        UNSUBSCRIBE_AND_RESUME
    }

    static Stream<Arguments> renewals() {
        return Stream.of(Renewal.values())
                .flatMap(renewal -> Stream.of(QoS.values())
                        .flatMap(qos ->
                                Stream.of(0, 2).map(retainHandling -> Arguments.of(renewal, qos, retainHandling))));
    }

    @ParameterizedTest
    @MethodSource("renewals") // [MQTT-3.8.4-4]
    void aBacklogKeepsItsCopyAndTheSubscribeGetsItsOwn(Renewal renewal, QoS qos, int retainHandling) {
        TestClient client = slowClient();
        client.subscribe("a/b", QoS.AT_LEAST_ONCE);
        TestClient publisher = node.client().connect("publisher", true, 0);
        publisher.publish("a/b", "in flight", QoS.AT_LEAST_ONCE);
        publisher.publish("a/b", "v", QoS.AT_LEAST_ONCE, true);
        pass(15_000);
        if (renewal == Renewal.UNSUBSCRIBE_FIRST || renewal == Renewal.UNSUBSCRIBE_AND_RESUME) {
            client.unsubscribe("a/b");
        }
        if (renewal == Renewal.RESUME || renewal == Renewal.UNSUBSCRIBE_AND_RESUME) {
            client.breakConnection();
            pass(5_000);
            client = slowClient();
        }

        client.subscribe("a/b", qos, retainHandling);
        client.acknowledges = true;
        client.acknowledgeAll();
        pass(100);

        List<Got> copies = client.all(Got.class).stream()
                .filter(got -> got.payload().equals("v"))
                .toList();
        assertThat(copies).filteredOn(got -> !got.retain()).extracting(Got::qos).containsExactly(QoS.AT_LEAST_ONCE);
        assertThat(copies).filteredOn(Got::retain).hasSize(retainHandling == 0 ? 1 : 0);
    }

    private TestClient slowClient() {
        TestClient client = other.client();
        client.receiveMaximum = 1;
        client.acknowledges = false;
        return client.connect("c", false, 600);
    }

    @Test
    void aMessageThatSeveralFaultsHaveDelayedComesOnce() {
        TestClient neighbour = neighbour();
        TestClient publisher = node.client().connect("publisher", true, 0);
        TestClient client = other.client().connect("c", true, 0);
        cluster.linkMicros = 50_000_000;
        publisher.publish("a/b", "v", QoS.AT_LEAST_ONCE, true);
        pass(49_000);

        client.subscribe("a/b", QoS.AT_MOST_ONCE);
        assertThat(neighbour.payloads()).isEmpty();
        pass(2_000);

        assertThat(neighbour.payloads()).containsExactly("v");
        assertThat(client.payloads()).containsExactly("v");
    }

    @Test
    void aValueThatFollowsAnOlderOneDuringASlowSubscribeIsNotAlsoSentAsRetained() {
        TestClient client = resubscribeWhileInFlight("old", "new");

        assertThat(client.payloads()).containsExactly("new", "old", "new");
        assertThat(client.all(Got.class)).extracting(Got::retain).containsExactly(true, false, false);
    }

    @Test
    void aSuppressedLiveDuplicateDoesNotReplaceTheRetainedMessageOfASlowSubscribe() {
        TestClient client = resubscribeWhileInFlight("new");

        assertThat(client.payloads()).containsExactly("new", "new");
        assertThat(client.all(Got.class)).allMatch(Got::retain);
    }

    /** Reads the last value, and subscribes again so slowly that the live messages arrive, wait and overtake the read. */
    private TestClient resubscribeWhileInFlight(String... values) {
        neighbour();
        TestClient publisher = node.client().connect("publisher", true, 0);
        TestClient client = other.client().connect("c", true, 0);
        cluster.linkMicros = 300_000;
        for (String value : values) {
            publisher.publish("a/b", value, QoS.AT_LEAST_ONCE, true);
            pass(5);
        }
        client.subscribe("a/b", QoS.AT_MOST_ONCE);
        client.unsubscribe("a/b");
        assertThat(client.payloads()).containsExactly(values[values.length - 1]);

        cluster.shardsLiveAfterMicros = 3_000_000;
        client.subscribe("a/b", QoS.AT_MOST_ONCE);
        pass(1_000);
        client.unsubscribe("other"); // releases the live messages that wait
        pass(3_000);
        return client;
    }
}
