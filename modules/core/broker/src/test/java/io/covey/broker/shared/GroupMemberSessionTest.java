package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.SharedCommand;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How lent messages interact with the persistent session of their member. */
@NullMarked
class GroupMemberSessionTest {
    private static final int PACKET_IDS = 65_535;

    private final GroupFixture groups = new GroupFixture(0);
    private final TestCluster cluster = groups.cluster;
    private final TestClient member = groups.connect("a", 200, GroupFixture.PERSISTENT);
    private final TestClient device = groups.connect("device");

    @BeforeEach
    void subscribe() {
        member.subscribe(GroupFixture.filter("any"), QoS.EXACTLY_ONCE);
        member.subscribe("plain", QoS.EXACTLY_ONCE);
    }

    @ParameterizedTest
    @CsvSource({"t/x,plain", "plain,t/x", "t/x,t/y"})
    @Tag("slow")
    void anUnacknowledgedPacketIdentifierIsNotReusedAfterAWrapAround(String held, String flowing) { // [MQTT-2.2.1-4]
        member.acknowledges = false;
        device.publish(held, "held", QoS.AT_LEAST_ONCE);
        cluster.time.pass(20);
        int heldId = member.all(TestClient.Got.class).get(0).packetId();
        member.acknowledges = true;

        for (int i = 0; i <= PACKET_IDS; i++) {
            device.publish(flowing, "m", QoS.AT_LEAST_ONCE, false, 1 + i % PACKET_IDS, false);
            cluster.time.pass(i % 50 == 0 ? 2 : 0);
        }
        groups.passSeconds(1);
        assertThat(member.all(TestClient.Got.class))
                .filteredOn(got -> got.packetId() == heldId)
                .hasSize(1);
        member.packet(new PubAck(heldId, ReasonCode.SUCCESS, Properties.EMPTY));
        groups.passSeconds(3);

        assertThat(member.deliveries.size()).isEqualTo(PACKET_IDS + 2);
        groups.assertDrained();
    }

    @Test
    void aMemberCountsAsStuckWhileItsLoansDoNotArrive() {
        cluster.buckets.losesLoans = true;
        device.publish("t/x", "m", QoS.AT_LEAST_ONCE);
        groups.passSeconds(1);
        assertThat(groups.node().events.stuck).isZero();
        groups.passSeconds(40);
        assertThat(groups.node().events.stuck).isOne();

        cluster.buckets.losesLoans = false;
        groups.passSeconds(1);

        assertThat(member.payloads()).containsExactly("m");
        assertThat(groups.node().events.stuck).isZero();
    }

    @Test
    void anOperatorEndsTheMembershipOfAnOfflineSession() {
        long epoch = cluster.buckets.commands(SharedCommand.Join.class).get(0).epoch();
        member.disconnect();
        device.publish("t/x", "before", QoS.AT_LEAST_ONCE);
        groups.passSeconds(1);
        assertThat(groups.totals().queues().messages()).isOne();
        List<ReasonCode> results = new ArrayList<>();

        groups.node()
                .node
                .changeOfflineSubscription(
                        "a", epoch, SubscriptionChange.remove(GroupFixture.filter("any")), results::add);
        groups.passSeconds(1);
        device.publish("t/x", "after", QoS.AT_LEAST_ONCE);
        groups.passSeconds(1);

        assertThat(results).containsExactly(ReasonCode.SUCCESS);
        assertThat(device.all(PubAck.class).get(1).reason()).isEqualTo(ReasonCode.NO_MATCHING_SUBSCRIBERS);
        groups.assertDrained();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aResumedSessionWithholdsAQos2MessageUntilItsClientMayReadIt(int reconnects) { // [MQTT-4.8.2-4]
        member.acknowledges = false;
        device.publish("t/x", "withheld", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);
        int packetId = member.all(TestClient.Got.class).get(0).packetId();
        groups.denied.add("t/x");
        TestClient back = member;
        for (int i = 0; i < reconnects; i++) {
            back.breakConnection();
            back = groups.connect("a", 1, GroupFixture.PERSISTENT);
            List.of("t/y", "plain", "t/y").forEach(topic -> device.publish(topic, topic, QoS.EXACTLY_ONCE));
            groups.passSeconds(2);
            assertThat(back.payloads()).containsExactlyInAnyOrder("t/y", "plain", "t/y");
        }

        groups.denied.clear();
        groups.passSeconds(1);

        assertThat(back.all(TestClient.Got.class))
                .hasSize(4)
                .endsWith(new TestClient.Got("t/x", "withheld", packetId, QoS.EXACTLY_ONCE, true, false));
        groups.assertDrained();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResumedSessionAlsoWithholdsAMessageThatIsDeniedAfterConnack(boolean leaves) { // [MQTT-4.8.2-4]
        int older = 150;
        member.acknowledges = false;
        for (int i = 0; i < older; i++) {
            device.publish("plain", "older", QoS.EXACTLY_ONCE);
        }
        groups.passSeconds(1);
        device.publish("t/x", "withheld", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);
        if (leaves) {
            member.unsubscribe(GroupFixture.filter("any"));
        }
        member.breakConnection();
        TestClient back = groups.connect("a", 1, GroupFixture.PERSISTENT);
        assertThat(back.payloads()).doesNotContain("withheld");
        groups.denied.add("t/x");
        groups.passSeconds(5);
        assertThat(back.payloads()).hasSize(older).containsOnly("older");

        groups.denied.clear();
        groups.passSeconds(1);

        assertThat(back.payloads()).hasSize(older + 1).endsWith("withheld");
        groups.assertDrained();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWithheldMessageOutlivesItsSubscription(boolean unsubscribesFirst) { // [MQTT-4.8.2-4] [MQTT-3.10.4-3]
        member.acknowledges = false;
        device.publish("t/x", "withheld", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);
        groups.denied.add("t/x");
        if (unsubscribesFirst) {
            member.unsubscribe(GroupFixture.filter("any"));
        }
        member.breakConnection();
        TestClient back = groups.connect("a");
        if (!unsubscribesFirst) {
            back.unsubscribe(GroupFixture.filter("any"));
        }
        groups.passSeconds(2);
        assertThat(back.payloads()).isEmpty();

        groups.denied.clear();
        groups.passSeconds(1);

        assertThat(back.payloads()).containsExactly("withheld");
        groups.assertDrained();
    }
}
