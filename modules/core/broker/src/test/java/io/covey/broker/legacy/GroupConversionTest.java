package io.covey.broker.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.shared.GroupFixture;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubRec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Groups of format version 8 that have messages in flight when the version rises. */
@NullMarked
class GroupConversionTest {
    private final GroupFixture groups = new GroupFixture(new TestCluster().atFormat(FormatVersion.GROUP_LOANS - 1), 50);
    private final List<TestClient> devices = groups.devices(4);
    private int rounds;

    static Stream<Arguments> members() {
        return Stream.of("any", "client", "sticky").flatMap(group -> Stream.of(QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE)
                .flatMap(qos ->
                        Stream.of(Arguments.of(group, qos, 0), Arguments.of(group, qos, GroupFixture.PERSISTENT))));
    }

    private TestClient member(String group, int expiry) {
        TestClient member = groups.connect("a", 2, expiry);
        member.subscribe(GroupFixture.filter(group), QoS.EXACTLY_ONCE);
        return member;
    }

    private void publish(QoS qos) {
        for (int end = rounds + 30; rounds < end; rounds++) {
            for (int i = 0; i < devices.size(); i++) {
                devices.get(i).publish("t/" + i, String.valueOf(rounds), qos);
            }
            groups.cluster.time.pass(1);
        }
    }

    private void raiseFormatWhilePublishing(QoS qos) {
        publish(qos);
        groups.cluster.atFormat(FormatVersion.GROUP_LOANS);
        publish(qos);
    }

    private void assertCompleteAndOrdered(TestClient member) {
        Map<String, List<Integer>> numbers = member.all(TestClient.Got.class).stream()
                .collect(Collectors.groupingBy(
                        TestClient.Got::topic,
                        Collectors.mapping(got -> Integer.valueOf(got.payload()), Collectors.toList())));
        assertThat(numbers.values())
                .hasSameSizeAs(devices)
                .containsOnly(IntStream.range(0, rounds).boxed().toList());
        assertThat(groups.cluster.buckets.commands(GroupCommand.Settle.class)).isNotEmpty();
        groups.assertDrained();
    }

    @ParameterizedTest
    @MethodSource("members")
    void aWorkingMemberGetsEachMessageOnceAndInOrder(String group, QoS qos, int expiry) {
        TestClient member = member(group, expiry);

        raiseFormatWhilePublishing(qos);
        groups.passSeconds(1);
        publish(qos);
        groups.passSeconds(2);

        assertCompleteAndOrdered(member);
    }

    @ParameterizedTest
    @CsvSource({"other,1", "other,2", "client,1", "client,2", "sticky,1", "sticky,2"})
    void aTransferThatOvertakesTheSubscribeDoesNotRemoveTheMember(String group, int qos) {
        TestBuckets buckets = groups.cluster.buckets;
        buckets.inject(Command.Subscribe.class, TestBuckets.Fault.REQUEST_LOST);
        TestClient member = member(group, GroupFixture.PERSISTENT);
        devices.get(1).publish("t/early", "0", QoS.of(qos));
        groups.cluster.time.pass(100);
        assertThat(buckets.commands(SharedCommand.DeclineTransfer.class)).isNotEmpty();

        buckets.script = batch -> TestBuckets.Fault.NONE;
        groups.passSeconds(2);
        devices.get(1).publish("t/late", "1", QoS.of(qos));
        groups.passSeconds(2);

        assertThat(member.payloads()).containsExactly("0", "1");
    }

    @ParameterizedTest
    @MethodSource("members")
    void aMemberThatPausesGetsEachMessageOnceAndInOrder(String group, QoS qos, int expiry) {
        TestClient member = member(group, expiry);
        member.writable(false);

        raiseFormatWhilePublishing(qos);
        groups.passSeconds(5);
        publish(qos);
        member.writable(true);
        groups.passSeconds(3);

        assertCompleteAndOrdered(member);
    }

    @ParameterizedTest
    @CsvSource({"any,1", "any,2", "client,1", "client,2", "sticky,1", "sticky,2"})
    void anOfflineMemberGetsItsUnacknowledgedMessagesBeforeTheBacklogOnDisk(String group, int qos) {
        TestClient first = member(group, GroupFixture.PERSISTENT);
        first.acknowledges = false;
        publish(QoS.of(qos));
        first.breakConnection();
        groups.passSeconds(1);
        groups.cluster.buckets.spill = new Spill(0, 500);

        raiseFormatWhilePublishing(QoS.of(qos));
        groups.passSeconds(5);
        publish(QoS.of(qos));
        groups.cluster.buckets.spill = null;
        TestClient back = groups.connect("a");
        groups.passSeconds(5);

        assertCompleteAndOrdered(back);
    }

    @ParameterizedTest
    @MethodSource("members")
    void aMemberThatStallsBeyondTheTimeoutGetsEverythingAndQos2Once(String group, QoS qos, int expiry) {
        TestClient member = member(group, expiry);
        member.writable(false);

        raiseFormatWhilePublishing(qos);
        groups.passSeconds(40);
        member.writable(true);
        groups.passSeconds(3);

        List<String> received = member.all(TestClient.Got.class).stream()
                .map(got -> got.topic() + ":" + got.payload())
                .toList();
        assertThat(Set.copyOf(received)).hasSize(rounds * devices.size());
        if (qos == QoS.EXACTLY_ONCE) {
            assertThat(received).doesNotHaveDuplicates();
        }
        groups.assertDrained();
    }

    @ParameterizedTest
    @CsvSource({"client,true", "client,false", "sticky,true", "sticky,false"})
    void messagesThatAFailedNodeDidNotReturnGoFirst(String group, boolean reconnectsBeforeRaise) {
        TestCluster.TestNode failing = groups.cluster.start(2, 1);
        TestClient first = failing.client().connect("a", false, GroupFixture.PERSISTENT);
        first.subscribe(GroupFixture.filter(group), QoS.AT_LEAST_ONCE);
        first.acknowledges = false;
        publish(QoS.AT_LEAST_ONCE);
        groups.cluster.buckets.script = submission -> submission.has(SharedCommand.ReturnToGroup.class)
                ? TestBuckets.Fault.REQUEST_LOST
                : TestBuckets.Fault.NONE;
        first.breakConnection();
        groups.cluster.time.pass(100);
        groups.cluster.kill(failing);
        groups.cluster.buckets.script = submission -> TestBuckets.Fault.NONE;

        TestClient early = reconnectsBeforeRaise ? groups.connect("a") : null;
        groups.cluster.atFormat(FormatVersion.GROUP_LOANS);
        for (int i = 0; i < 5; i++) {
            groups.cluster.tick(); // without redelivering the outboxes
        }
        TestClient back = early != null ? early : groups.connect("a");
        groups.cluster.time.pass(2_000);
        groups.passSeconds(3);
        publish(QoS.AT_LEAST_ONCE);
        groups.passSeconds(3);

        assertCompleteAndOrdered(back);
    }

    @Test
    void aKeyStaysLockedWhileTheSessionsOwnerHasTheOldFormat() {
        TestBuckets buckets = groups.cluster.buckets;
        TestClient first = groups.connect("b");
        buckets.outdated.add(
                buckets.submissions.get(buckets.submissions.size() - 1).partition());
        groups.cluster.atFormat(FormatVersion.GROUP_LOANS);
        first.subscribe(GroupFixture.filter("sticky"), QoS.EXACTLY_ONCE);
        first.acknowledges = false;
        groups.passSeconds(1);
        TestClient second = groups.member("c", "sticky");

        devices.get(0).publish("t/0", "1", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);
        assertThat(first.payloads()).containsExactly("1");
        first.unsubscribe(GroupFixture.filter("sticky"));
        devices.get(0).publish("t/0", "2", QoS.EXACTLY_ONCE);
        buckets.outdated.clear();
        groups.passSeconds(1);
        assertThat(second.payloads()).isEmpty();

        first.acknowledges = true;
        first.packet(
                new PubRec(first.all(TestClient.Got.class).get(0).packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        groups.passSeconds(1);
        assertThat(first.payloads()).containsExactly("1");
        assertThat(second.payloads()).containsExactly("2");
    }
}
