package io.covey.connection.publish;

import static io.covey.connection.TestClient.V3_1_1;
import static io.covey.connection.TestClient.bytes;
import static io.covey.connection.TestClient.pubAck;
import static io.covey.connection.TestClient.pubComp;
import static io.covey.connection.TestClient.pubRec;
import static io.covey.connection.TestClient.pubRel;
import static io.covey.connection.TestClient.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.connection.RecordingEffects;
import io.covey.connection.TestClient;
import io.covey.connection.TestSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Publish;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class PublishQuotaTest {
    private final TestSettings settings = new TestSettings();

    private TestClient client(int messagesPerSecond, int bytesPerSecond) {
        settings.refusedBeyond = new SessionSettings.RateLimit(messagesPerSecond, bytesPerSecond);
        return new TestClient(settings).connected();
    }

    private static Publish repeated(int qos, int packetId) {
        return new Publish(true, QoS.of(qos), false, "a", packetId, Properties.EMPTY, bytes("x"));
    }

    @Test
    @DisplayName("[MQTT 5.0, 3.4.2.1] what comes beyond the rate is refused in its acknowledgement, in order")
    void singleMessagesBeyondTheRateAreRefused() {
        TestClient client = client(2, 0);

        client.send(publish(1, 1, "a")).send(publish(2, 2, "a"));
        client.send(publish(1, 3, "a")).send(publish(2, 4, "a")).send(publish(0, 0, "a"));

        assertThat(client.wire()).isEmpty();
        client.published(1).published(2);
        assertThat(client.wire())
                .containsExactly(
                        pubAck(1),
                        pubRec(2),
                        pubAck(3, ReasonCode.QUOTA_EXCEEDED),
                        pubRec(4, ReasonCode.QUOTA_EXCEEDED));
        assertThat(client.effects.publishes).hasSize(2);
        assertThat(client.effects.reports)
                .extracting(RecordingEffects.Report::event)
                .containsSubsequence(
                        ConnectionEvent.RATE_REFUSED, ConnectionEvent.RATE_REFUSED, ConnectionEvent.RATE_DROPPED);
    }

    @Test
    void aClientThatGoesOnTooFastStillPublishesAtItsRate() {
        TestClient client = client(10, 0);

        for (int i = 0; i < 3_000; i++) {
            client.send(publish(0, 0, "a"));
            client.nowMillis++;
        }

        assertThat(client.effects.publishes).hasSize(10 + 3 * 10);
    }

    @Test
    void bytesCountAndOneMessageMayBeLargerThanTheRate() {
        TestClient client = client(0, 1);

        client.send(publish(0, 0, "a")).send(publish(0, 0, "a"));
        assertThat(client.effects.publishes).hasSize(1);

        client.nowMillis += 1_001;
        client.send(publish(0, 0, "a"));
        assertThat(client.effects.publishes).hasSize(2);
    }

    @Test
    void aTopicAliasOfARefusedMessageHolds() {
        TestClient client = client(1, 0);
        Properties alias = Properties.builder().add(Property.TOPIC_ALIAS, 1).build();

        client.send(publish(1, 1, "a")).send(publish(1, 2, "b", alias));
        client.nowMillis += 1_000;
        client.send(publish(1, 3, "", alias));

        assertThat(client.effects.publishes)
                .extracting(publish -> publish.message().topic())
                .containsExactly("a", "b");
    }

    @Test
    @DisplayName("[MQTT-4.3.3-10] a message of QoS 2 that the broker has is never refused afterwards")
    void whatWasReceivedIsNotRefusedWhenItComesAgain() {
        TestClient client = client(1, 0).send(publish(2, 1, "a")).published(1);
        client.wire();
        client.effects.wire.clear();

        client.send(repeated(2, 1)).send(pubRel(1));

        assertThat(client.wire()).containsExactly(pubRec(1), pubComp(1));
    }

    @Test
    void whatAnEarlierConnectionMayHavePublishedIsNotRefusedUpToTheReceiveMaximum() {
        settings.receiveMaximum = 2;
        TestClient client = client(1, 0).send(publish(0, 0, "a")).published(1);

        client.send(repeated(2, 1)).send(repeated(1, 2)).published(2).published(3);
        assertThat(client.wire()).containsExactly(pubRec(1), pubAck(2));

        client.effects.wire.clear();
        client.send(repeated(1, 3));
        assertThat(client.wire()).containsExactly(pubAck(3, ReasonCode.QUOTA_EXCEEDED));
    }

    @Test
    void earlierClientsCannotBeToldAndAreNotRefused() {
        settings.refusedBeyond = new SessionSettings.RateLimit(1, 0);
        TestClient client = new TestClient(settings).version(V3_1_1).connected();

        client.send(publish(1, 1, "a")).send(publish(1, 2, "a")).send(publish(0, 0, "a"));

        assertThat(client.effects.publishes).hasSize(3);
    }
}
