package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PubAck;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose handlers fail or hang. The stall timeout is 30 s. */
class UnacknowledgedLoansTest {
    private GroupFixture groups = new GroupFixture(0);

    private TestClient member(String id, String group, int receiveMaximum) {
        TestClient member = groups.connect(id, receiveMaximum, GroupFixture.PERSISTENT);
        member.fails = payload -> payload.startsWith("fails");
        member.subscribe(GroupFixture.filter(group), QoS.EXACTLY_ONCE);
        return member;
    }

    private void publish(TestClient device, String payload, int count, QoS qos) {
        for (int i = 0; i < count; i++) {
            device.publish("t/" + i % 64, payload, qos);
            groups.cluster.time.pass(1);
        }
    }

    /** Passes time, in which every key gets a message each second. */
    private void keepPublishing(TestClient device, int seconds, QoS qos) {
        for (int i = 0; i < seconds; i++) {
            publish(device, "steady", 64, qos);
            groups.passSeconds(1);
        }
    }

    private static long count(String payload, TestClient... members) {
        return List.of(members).stream()
                .flatMap(member -> member.payloads().stream())
                .filter(payload::equals)
                .count();
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void aSkippedMessageLocksItsKeyOnlyForTheStallTimeout(QoS qos) {
        TestClient old = member("old", "topic", 1_000);
        TestClient device = groups.connect("device");
        publish(device, "fails", 64, qos);
        publish(device, "later", 64, qos);
        TestClient newcomer = member("new", "topic", 1_000);

        keepPublishing(device, 20, qos);
        assertThat(newcomer.payloads()).isEmpty();
        assertThat(groups.node().events.stuckReports)
                .containsExactly(
                        "new: the acknowledgement of an earlier message with the same key (held by client 'old')");

        keepPublishing(device, 20, qos);
        assertThat(count("steady", old, newcomer)).isEqualTo(40 * 64);
        assertThat(newcomer.payloads()).isNotEmpty();
        assertThat(groups.node().events.stuck).isZero();
    }

    @Test
    void aSkippedMessageDelaysTheSpreadingOnlyForTheStallTimeout() {
        groups = new GroupFixture(20);
        TestClient member = member("member", "topic", 1_000);
        TestClient device = groups.connect("device");
        publish(device, "fails", 1, QoS.AT_LEAST_ONCE);

        keepPublishing(device, 40, QoS.AT_LEAST_ONCE);

        assertThat(groups.spreadGroups()).isEqualTo(1);
        assertThat(count("steady", member)).isEqualTo(40 * 64);
    }

    @Test
    void aSlowMemberThatAcknowledgesInOrderKeepsItsKeys() {
        TestClient slow = member("slow", "topic", 1_000);
        slow.acknowledges = false;
        TestClient device = groups.connect("device");
        IntStream.range(0, 10).forEach(i -> publish(device, "job", 64, QoS.AT_LEAST_ONCE));
        TestClient newcomer = member("new", "topic", 1_000);

        for (TestClient.Got each : slow.all(TestClient.Got.class).subList(0, 5)) {
            groups.passSeconds(20);
            slow.packet(new PubAck(each.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        }

        assertThat(newcomer.payloads()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "topic"})
    void skippedMessagesDoNotUseUpTheMembersLimit(String group) {
        TestClient member = member("member", group, 1_000);
        TestClient device = groups.connect("device");

        for (int round = 0; round < 3; round++) {
            publish(device, "fails", 200, QoS.AT_LEAST_ONCE);
            keepPublishing(device, 35, QoS.AT_LEAST_ONCE);
        }

        assertThat(count("fails", member)).isEqualTo(600);
        assertThat(count("steady", member)).isEqualTo(3 * 35 * 64);
    }

    @ParameterizedTest
    @CsvSource({"plain, 600", "topic, 600", "topic, 64"})
    void aMemberWhoseHandlerWorksAgainGetsMessagesAgain(String group, int failures) {
        TestClient failing = member("failing", group, 1_000);
        TestClient healthy = member("healthy", group, 1_000);
        healthy.fails = payload -> false;
        TestClient device = groups.connect("device");
        publish(device, "fails", failures, QoS.AT_LEAST_ONCE);
        groups.passSeconds(40);

        keepPublishing(device, 40, QoS.AT_LEAST_ONCE);

        assertThat(count("steady", failing)).isGreaterThan(100);
        assertThat(count("steady", failing, healthy)).isEqualTo(40 * 64);
    }

    @Test
    void aHungMemberKeepsOnlyOneMessageOfEachTrial() {
        TestClient hung = member("hung", "topic", 1_000);
        hung.acknowledges = false;
        TestClient healthy = member("healthy", "topic", 1_000);
        TestClient device = groups.connect("device");
        keepPublishing(device, 40, QoS.AT_LEAST_ONCE);
        int kept = hung.payloads().size();

        for (int i = 0; i < 3; i++) {
            hung.packet(new PingReq());
            keepPublishing(device, 40, QoS.AT_LEAST_ONCE);
        }

        assertThat(hung.payloads()).hasSize(kept + 2);
        assertThat(count("steady", hung, healthy)).isEqualTo(160 * 64);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "topic"})
    void messagesThatOnlyAHungMemberCouldTakeAreSetAside(String group) {
        TestClient small = groups.node().client();
        small.packetBytesMax = 300;
        small.connect("small", false, GroupFixture.PERSISTENT).subscribe(GroupFixture.filter(group), QoS.AT_LEAST_ONCE);
        TestClient hung = member("hung", group, 5);
        hung.acknowledges = false;
        TestClient device = groups.connect("device");
        publish(device, "L".repeat(400), 1_500, QoS.AT_LEAST_ONCE);
        publish(device, "small", 100, QoS.AT_LEAST_ONCE);

        groups.passSeconds(40);
        assertThat(count("small", small)).isEqualTo(100);

        hung.acknowledgeAll();
        groups.passSeconds(10);
        assertThat(hung.payloads()).hasSize(1_500);
    }

    @Test
    void aSpreadGroupGivesLargeJobsToEveryIdleMember() {
        groups = new GroupFixture(20);
        List<TestClient> workers = IntStream.range(0, 40)
                .mapToObj(i -> member("worker" + i, "plain", 1))
                .toList();
        TestClient device = groups.connect("device");
        keepPublishing(device, 5, QoS.AT_LEAST_ONCE);
        assertThat(groups.spreadGroups()).isEqualTo(1);
        groups.cluster.buckets.delivery = new DeliveryBudget(1 << 20, 1 << 20);
        String job = "fails" + "x".repeat(50_000);

        IntStream.range(0, 60).forEach(i -> device.publish("t/0", job, QoS.AT_LEAST_ONCE));
        groups.passSeconds(3);

        assertThat(workers).allSatisfy(worker -> assertThat(count(job, worker)).isEqualTo(1));
        assertThat(groups.buckets().mapToLong(Bucket::inFlightBytes).sum()).isLessThan(45 * 50_000);
    }

    @Test
    void aSkippedLoanDoesNotStopTheSessionsOwnMessages() {
        TestClient member = member("member", "plain", 1_000);
        member.subscribe("own", QoS.AT_LEAST_ONCE);
        TestClient device = groups.connect("device");
        publish(device, "fails", 1, QoS.AT_LEAST_ONCE);
        for (int i = 0; i < 66_000; i++) {
            device.publish("own", "own", QoS.AT_LEAST_ONCE);
            groups.cluster.time.pass(i % 20 == 0 ? 1 : 0);
        }
        groups.passSeconds(35);
        assertThat(member.closed).isTrue();

        TestClient again = groups.connect("member", 1_000, GroupFixture.PERSISTENT);
        groups.passSeconds(10);

        assertThat(count("own", member, again)).isEqualTo(66_000);
        assertThat(count("fails", again)).isEqualTo(1);
    }
}
