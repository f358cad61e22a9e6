package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.SubscriptionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator changes about clients' sessions. */
class OperatorChangesTest {
    private static final long WEEK_SECONDS = 604_800;

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestCluster.TestNode other = cluster.start(2, 2);

    private static SubscriptionChange add(String filter) {
        return new SubscriptionChange(new SubscriptionRequest(filter, QoS.AT_LEAST_ONCE, false, false, 0), false);
    }

    private long epochOf(String clientId) {
        List<Long> epochs = new ArrayList<>();
        node.node.describe(clientId, new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                epochs.add(report.session().epoch());
            }

            @Override
            public void unknown() {
                throw new AssertionError("no session");
            }

            @Override
            public void unavailable(String reason) {
                throw new AssertionError(reason);
            }
        });
        cluster.time.pass(1_000);
        return epochs.get(0);
    }

    private ReasonCode away(String clientId, long epoch, SubscriptionChange change) {
        List<ReasonCode> answers = new ArrayList<>();
        node.node.changeOfflineSubscription(clientId, epoch, change, answers::add);
        cluster.time.pass(500);
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    private QueueMove.Outcome move(String from, String to) {
        List<QueueMove.Outcome> outcomes = new ArrayList<>();
        node.node.moveQueue(from, to, outcomes::add);
        cluster.time.pass(5_000);
        assertThat(outcomes).hasSize(1);
        return outcomes.get(0);
    }

    @Test
    void aConnectedClientIsSubscribedLikeByItselfButHearsNoSubAck() {
        TestClient writer = node.client().connect("writer", true, 0);
        writer.publish("a/1", "retained", QoS.AT_LEAST_ONCE, true);
        cluster.time.pass(50);
        for (long expiry : new long[] {0, WEEK_SECONDS}) {
            TestClient client = other.client(1).connect("client" + expiry, true, expiry);
            List<ReasonCode> answers = new ArrayList<>();
            other.node.changeSubscription(1, "client" + expiry, add("a/+"), answers::add);
            other.node.changeSubscription(1, "client" + expiry, add("a/#/b"), answers::add);
            other.node.changeSubscription(0, "client" + expiry, add("a/+"), answers::add);
            cluster.time.pass(50);
            writer.publish("a/2", "live", QoS.AT_LEAST_ONCE);
            cluster.time.pass(50);
            assertThat(answers)
                    .containsExactlyInAnyOrder(ReasonCode.GRANTED_QOS_1, ReasonCode.TOPIC_FILTER_INVALID, null);
            assertThat(client.payloads()).containsExactly("retained", "live");

            other.node.changeSubscription(1, "client" + expiry, SubscriptionChange.remove("a/+"), answers::add);
            cluster.time.pass(50);
            writer.publish("a/2", "too late", QoS.AT_LEAST_ONCE);
            cluster.time.pass(50);
            assertThat(answers).last().isEqualTo(ReasonCode.SUCCESS);
            assertThat(client.payloads()).hasSize(2);
            assertThat(client.all(SubAck.class)).isEmpty();
        }
    }

    @Test
    void anAbsentClientFindsWhatItWasSubscribedTo() {
        TestClient writer = node.client().connect("writer", true, 0);
        writer.publish("a/1", "retained", QoS.AT_LEAST_ONCE, true);
        other.client().connect("absent", false, WEEK_SECONDS).disconnect();
        cluster.time.pass(50);
        long epoch = epochOf("absent");

        assertThat(away("absent", epoch, add("a/+"))).isEqualTo(ReasonCode.GRANTED_QOS_1);
        writer.publish("a/2", "live", QoS.AT_LEAST_ONCE);
        cluster.time.pass(50);
        TestClient back = other.client().connect("absent", false, WEEK_SECONDS);
        assertThat(back.payloads()).containsExactly("retained", "live");
        assertThat(away("absent", epoch, add("b"))).as("it has come back").isNull();

        back.disconnect();
        cluster.time.pass(50);
        epoch = epochOf("absent");
        assertThat(away("absent", epoch, SubscriptionChange.remove("a/+"))).isEqualTo(ReasonCode.SUCCESS);
        assertThat(away("absent", epoch, SubscriptionChange.remove("a/+")))
                .isEqualTo(ReasonCode.NO_SUBSCRIPTION_EXISTED);
    }

    @Test
    void aQueueMovesInOrderToAClientThatIsAwayOrConnected() {
        List<String> all = IntStream.range(0, 500).mapToObj(i -> "m" + i).toList();
        TestClient old = node.client().connect("old", false, WEEK_SECONDS);
        old.subscribe("a", QoS.EXACTLY_ONCE);
        old.disconnect();
        TestClient writer = node.client().connect("writer", true, 0);
        all.forEach(payload -> {
            writer.publish("a", payload, QoS.EXACTLY_ONCE);
            cluster.time.pass(1);
        });
        cluster.time.pass(500);
        other.client().connect("away", false, WEEK_SECONDS).disconnect();
        TestClient next = other.client().connect("next", false, WEEK_SECONDS);
        other.client().connect("transient", true, 0);

        assertThat(move("old", "nobody").failure()).contains("no session");
        assertThat(move("old", "transient").failure()).contains("has no queue");
        assertThat(move("old", "away")).isEqualTo(new QueueMove.Outcome(500, ""));
        assertThat(move("old", "away")).isEqualTo(new QueueMove.Outcome(0, ""));
        assertThat(move("away", "next")).isEqualTo(new QueueMove.Outcome(500, ""));
        assertThat(next.payloads()).isEqualTo(all);
        assertThat(other.client().connect("away", false, WEEK_SECONDS).payloads())
                .isEmpty();
    }

    @Test
    @Tag("slow")
    void aFullQueueTakesNoMoreAndNothingIsLost() {
        int max = NodeSettings.SINGLE.queue().messagesMax();
        TestClient writer = node.client().connect("writer", true, 0);
        for (String clientId : List.of("one", "two")) {
            TestClient client = node.client().connect(clientId, false, WEEK_SECONDS);
            client.subscribe("a", QoS.AT_LEAST_ONCE);
            client.disconnect();
        }
        cluster.time.pass(50);
        for (int i = 0; i < max - 10; i++) {
            writer.publish("a", "m" + i, QoS.AT_LEAST_ONCE);
            cluster.time.pass(i % 100 == 0 ? 50 : 0);
        }
        cluster.time.pass(500);

        assertThat(move("one", "two")).isEqualTo(new QueueMove.Outcome(10, "the queue of 'two' is full"));
        assertThat(node.client().connect("one", false, WEEK_SECONDS).payloads()).startsWith("m10");
    }

    @Test
    void nothingIsLostWhenTheNodeThatMovesAQueueDies() {
        for (int millis = 1; millis < 60; millis += 3) {
            String from = "from" + millis;
            String to = "to" + millis;
            for (String clientId : List.of(from, to)) {
                TestClient client = other.client().connect(clientId, false, WEEK_SECONDS);
                if (clientId.equals(from)) {
                    client.subscribe(from, QoS.AT_LEAST_ONCE);
                }
                client.disconnect();
            }
            TestClient writer = other.client().connect("writer", true, 0);
            List<String> all = IntStream.range(0, 450).mapToObj(i -> "m" + i).toList();
            all.forEach(payload -> {
                writer.publish(from, payload, QoS.AT_LEAST_ONCE);
                cluster.time.pass(1);
            });
            cluster.time.pass(500);

            TestCluster.TestNode dying = cluster.start(100 + millis, 1);
            dying.node.moveQueue(from, to, outcome -> {});
            cluster.time.pass(millis);
            dying.loseLease();
            cluster.time.pass(5_000);
            cluster.deliverOutboxes();

            List<String> kept = new ArrayList<>();
            kept.addAll(other.client().connect(from, false, WEEK_SECONDS).payloads());
            kept.addAll(other.client().connect(to, false, WEEK_SECONDS).payloads());
            cluster.time.pass(100);
            assertThat(kept).as("after %s ms", millis).containsExactlyInAnyOrderElementsOf(all);
        }
    }
}
