package io.covey.broker.receipt;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.topic.EventKind;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each copy of a retained message has a true delivery receipt [one outcome]. */
@NullMarked
class RetainedReceiptsTest {
    private static final String WAITS = "null unconfirmed retained";
    private static final String ACKNOWLEDGED = "device acknowledged null";
    private static final SubscriptionChange ADD =
            new SubscriptionChange(new SubscriptionRequest("cmd/#", QoS.AT_LEAST_ONCE, false, false, 0), false);

    private final Fixture fixture = new Fixture();
    private final TestCluster.TestNode node = fixture.node;

    /** Two nodes with a publisher and a reader of receipts. */
    private static final class Fixture {
        final TestCluster cluster;
        final TestCluster.TestNode node;
        final TestClient backend;
        final TestClient reader;

        Fixture() {
            cluster = new TestCluster()
                    .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(new SessionSettings.Extensions(
                            false, false, DelayedSettings.DEFAULT, List.of("cmd/#"), List.of()))));
            TestCluster.TestNode first = cluster.start(1, 1);
            node = cluster.start(2, 1);
            backend = first.client().connect("backend", true, 0);
            reader = first.client().connect("reader", false, 3_600);
            reader.subscribe(EventKind.ACKED.topic(), QoS.AT_LEAST_ONCE);
            reader.subscribe(EventKind.DELIVERY_DROPPED.topic(), QoS.AT_LEAST_ONCE);
            settle();
        }

        void settle() {
            cluster.time.pass(900);
            cluster.deliverOutboxes();
        }

        void retain(String payload) {
            backend.publish("cmd/1", payload, QoS.AT_LEAST_ONCE, true);
            settle();
        }

        List<String> receipts(String... fields) {
            settle();
            return reader.payloads().stream()
                    .map(json ->
                            Stream.of(fields).map(name -> field(json, name)).collect(Collectors.joining(" ")))
                    .toList();
        }

        List<String> outcomes() {
            return receipts("clientid", "outcome", "reason");
        }

        private static String field(String json, String name) {
            return Pattern.compile('"' + name + "\":\"?([^\",}]*)")
                    .matcher(json)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "3600, AT_LEAST_ONCE, acknowledged null",
        "3600, EXACTLY_ONCE, acknowledged null",
        "3600, AT_MOST_ONCE, unconfirmed qos0",
        "0, AT_LEAST_ONCE, acknowledged null",
        "0, AT_MOST_ONCE, unconfirmed qos0"
    })
    void aLateSubscriberHasAnOutcomeWithTheSameIdAndSender(long expirySeconds, QoS qos, String outcome) {
        fixture.retain("stop");

        node.client().connect("device", true, expirySeconds).subscribe("cmd/#", qos);

        assertThat(fixture.outcomes()).containsExactly(WAITS, "device " + outcome);
        List<String> identities = fixture.receipts("id", "from_clientid");
        assertThat(identities.get(1)).isEqualTo(identities.get(0)).endsWith(" backend");
        assertThat(fixture.cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aSubscriptionThatAnOperatorAddsHasAnOutcome() {
        fixture.retain("stop");
        node.client().connect("device", false, 3_600);

        node.node.changeSubscription(0, "device", ADD, reason -> {});

        assertThat(fixture.outcomes()).containsExactly(WAITS, ACKNOWLEDGED);
    }

    @Test
    void anOfflineSessionHasItsOutcomeWhenItReturns() {
        fixture.retain("stop");
        node.client().connect("device", false, 3_600).disconnect();
        fixture.settle();

        node.node.changeOfflineSubscription("device", 1, ADD, reason -> {});
        assertThat(fixture.outcomes()).containsExactly(WAITS);
        node.client().connect("device", false, 3_600);

        assertThat(fixture.outcomes()).containsExactly(WAITS, ACKNOWLEDGED);
    }

    @Test
    void aDeviceThatLosesItsQueueAndSubscribesAgainHasASecondOutcome() {
        TestClient device = node.client().connect("device", false, 3_600);
        device.subscribe("cmd/#", QoS.AT_LEAST_ONCE);
        device.disconnect();
        fixture.settle();
        fixture.retain("stop");

        node.client().connect("device", true, 3_600).subscribe("cmd/#", QoS.AT_LEAST_ONCE);

        assertThat(fixture.outcomes()).containsExactly("device dropped clean_start", ACKNOWLEDGED);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_600})
    void aMessageThatIsPublishedDuringTheSubscribeIsAcknowledgedOnce(long expirySeconds) {
        TestClient device = node.client().connect("device", true, expirySeconds);
        fixture.cluster.shardsLiveAfterMicros = 200_000;

        device.subscribe("cmd/#", QoS.AT_LEAST_ONCE);
        fixture.retain("stop");

        assertThat(device.payloads()).containsExactly("stop");
        assertThat(fixture.outcomes()).containsOnlyOnce(ACKNOWLEDGED).noneMatch(each -> each.contains("dropped"));
    }

    @Test
    void aRestoredMessageStillHasOutcomes() {
        fixture.retain("stop");
        TestCluster restored = fixture.cluster.restoredTo(3);
        TestCluster.TestNode only = restored.nodes.values().iterator().next();
        TestClient reader = only.client().connect("reader", false, 3_600);

        only.client().connect("device", true, 3_600).subscribe("cmd/#", QoS.AT_LEAST_ONCE);
        restored.time.pass(900);
        restored.deliverOutboxes();

        assertThat(reader.payloads()).singleElement().asString().contains("\"device\"", "\"acknowledged\"");
    }

    @Test
    void aDeletionWithoutSubscribersIsDropped() {
        fixture.retain("");

        assertThat(fixture.outcomes()).containsExactly("null dropped no_subscribers");
    }
}
