package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.SharedStrategy;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups as their clients see them, before and after they are spread. */
class GroupLoanTest {
    private static final int SPREAD_AFTER = 100;
    private static final int PERSISTENT = 3_600;

    /** The topic prefix that each client may not read. */
    private final Map<String, String> denied = new HashMap<>();

    private final TestCluster cluster = new TestCluster()
            .with(NodeSettings.SINGLE.with(new SharedPolicies(
                    SharedStrategy.ROUND_ROBIN,
                    Map.of("client", SharedStrategy.HASH_CLIENT_ID, "topic", SharedStrategy.HASH_TOPIC),
                    30_000,
                    SPREAD_AFTER)))
            .with((connect, peer, answer) ->
                    answer.accept(AuthenticationStep.success(new ReadRight(connect.clientId()))));
    private final List<TestCluster.TestNode> nodes = List.of(cluster.start(1, 2), cluster.start(2, 2));
    private final List<TestClient> devices = new ArrayList<>();
    private int clients;
    private int rounds;

    private final class ReadRight implements Permissions {
        private final String clientId;

        ReadRight(String clientId) {
            this.clientId = clientId;
        }

        @Override
        public boolean mayPublish(String topic, QoS qos, boolean retain) {
            return true;
        }

        @Override
        public boolean maySubscribe(String filter, QoS qos, boolean shared) {
            return true;
        }

        @Override
        public boolean mayReceive(String topic) {
            return !topic.startsWith(denied.getOrDefault(clientId, "none"));
        }
    }

    @AfterEach
    void replicasAgree() {
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    private TestClient client() {
        clients++;
        return nodes.get(clients % 2).client(clients / 2 % 2);
    }

    private TestClient member(String id, String group, int receiveMaximum, int expiry) {
        TestClient client = client();
        client.receiveMaximum = receiveMaximum;
        client.connect(id, false, expiry).subscribe("$share/" + group + "/t/#", QoS.EXACTLY_ONCE);
        return client;
    }

    private void connectDevices(int count) {
        IntStream.range(0, count).forEach(i -> devices.add(client().connect("device" + i, false, PERSISTENT)));
    }

    /** Makes each device publish this many messages, with the payloads {@code device:number}. */
    private void publish(int count, QoS qos) {
        for (int end = rounds + count; rounds < end; rounds++) {
            for (int i = 0; i < devices.size(); i++) {
                devices.get(i).publish("t/" + i, i + ":" + rounds, qos);
            }
            cluster.time.pass(2);
        }
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.tick();
            cluster.time.pass(1_000);
        }
    }

    private static Map<String, List<Integer>> byDevice(TestClient... members) {
        Map<String, List<Integer>> numbers = new HashMap<>();
        Stream.of(members)
                .flatMap(member -> member.payloads().stream())
                .map(payload -> payload.split(":", 2))
                .forEach(parts -> numbers.computeIfAbsent(parts[0], key -> new ArrayList<>())
                        .add(Integer.valueOf(parts[1])));
        return numbers;
    }

    private void assertCompleteAndOrdered(TestClient... members) {
        assertThat(byDevice(members).values())
                .hasSize(devices.size())
                .containsOnly(IntStream.range(0, rounds).boxed().toList());
        assertThat(queued().sum()).isZero();
    }

    private LongStream queued() {
        return IntStream.range(0, TestCluster.PARTITIONS)
                .mapToLong(partition ->
                        cluster.buckets.owner(partition).statistics().queues().messages());
    }

    @ParameterizedTest
    @ValueSource(strings = {"any", "client", "topic"})
    void aBacklogSpreadsOverAllPartitionsAndKeepsEachPublishersOrder(String group) {
        member("a", group, 10, PERSISTENT).disconnect();
        connectDevices(60);
        for (int i = 0; i < 10; i++) {
            publish(2, QoS.AT_LEAST_ONCE);
            publish(1, QoS.EXACTLY_ONCE);
        }
        cluster.time.pass(100);
        assertThat(queued()).allMatch(messages -> messages > 0 && messages < 900);

        TestClient back = member("a", group, 10, PERSISTENT);
        passSeconds(3);

        assertCompleteAndOrdered(back);
    }

    @Test
    void aQos1MessageIsStoredOnceAndNoDeliveryWaitsForATimer() {
        TestClient member = member("a", "any", 1, PERSISTENT);
        connectDevices(20);

        publish(10, QoS.AT_LEAST_ONCE);
        cluster.time.pass(70);

        assertThat(member.payloads()).hasSize(200);
        assertThat(cluster.buckets.commands(SharedCommand.TransferToSession.class))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, PERSISTENT})
    void aStalledMemberHoldsAtMost256(int expiry) {
        TestClient stalled = member("stalled", "any", 65_535, expiry);
        stalled.acknowledges = false;
        TestClient quick = member("quick", "any", 65_535, expiry);
        connectDevices(100);

        publish(30, QoS.AT_LEAST_ONCE);
        cluster.time.pass(500);

        assertThat(stalled.payloads()).hasSizeBetween(1, 256);
        assertThat(quick.payloads()).hasSize(3_000 - stalled.payloads().size());
    }

    @Test
    void aStalledMemberOfAHashedGroupDelaysOnlyItsOwnQueues() {
        member("a", "client", 1, PERSISTENT).acknowledges = false;
        TestClient quick = member("b", "client", 10, PERSISTENT);
        connectDevices(40);

        publish(300, QoS.AT_LEAST_ONCE);
        passSeconds(1);

        assertThat(queued().sum()).isGreaterThan(3_000);
        assertThat(byDevice(quick).values()).hasSizeGreaterThan(10).allMatch(numbers -> numbers.size() == 300);
    }

    @ParameterizedTest
    @CsvSource({"any,1", "any,2", "client,1", "client,2"})
    void whatAMemberMayNotReadGoesToAnother(String group, int qos) {
        TestClient revoked = member("revoked", group, 10, PERSISTENT);
        TestClient other = member("other", group, 10, PERSISTENT);
        denied.put("revoked", "t/");
        connectDevices(20);

        publish(20, QoS.of(qos));
        passSeconds(1);

        assertThat(revoked.payloads()).isEmpty();
        assertThat(other.payloads()).hasSize(400).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"any", "client"})
    void whatNoMemberMayReadWaitsInOrder(String group) {
        TestClient member = member("a", group, 10, 0);
        denied.put("a", "t/");
        connectDevices(20);
        publish(100, QoS.AT_LEAST_ONCE);
        passSeconds(40);
        assertThat(member.payloads()).isEmpty();

        denied.clear();
        publish(5, QoS.AT_LEAST_ONCE);
        passSeconds(2);

        assertCompleteAndOrdered(member);
    }

    @ParameterizedTest
    @ValueSource(strings = {"any", "client"})
    void aDeniedTopicDoesNotStopItsPublishersOtherTopics(String group) {
        TestClient member = member("a", group, 10, PERSISTENT);
        denied.put("a", "t/secret");
        connectDevices(1);

        for (int i = 0; i < 3_000; i++) {
            devices.get(0).publish("t/secret", "secret", QoS.AT_LEAST_ONCE);
            publish(i % 2, QoS.AT_LEAST_ONCE);
        }
        passSeconds(1);

        assertThat(member.payloads()).hasSize(1_500);
        assertThat(queued().sum()).isEqualTo(3_000);
    }

    @Test
    void moreDeniedTopicsThanAQueueRecordsLoseNothing() {
        TestClient member = member("a", "any", 10, PERSISTENT);
        denied.put("a", "t/");
        connectDevices(1);
        int topics = LoanReport.DENIED_TOPICS_MAX + 1_000;
        for (int i = 0; i < topics; i++) {
            devices.get(0).publish("t/" + i, "0:" + rounds++, QoS.AT_LEAST_ONCE);
            cluster.time.pass(1);
        }
        passSeconds(1);
        int batches = cluster.buckets.submissions.size();
        cluster.time.pass(1_000);
        assertThat(cluster.buckets.submissions).as("no busy loop").hasSizeLessThan(batches + 20);

        denied.clear();
        passSeconds(3);

        assertCompleteAndOrdered(member);
    }

    @Test
    void aMessageThatIsTooLargeForAllWaitsForAMemberThatTakesIt() { // [MQTT-3.1.2-25]
        TestClient small = client();
        small.packetBytesMax = 200;
        small.connect("small", true, 0).subscribe("$share/any/t/#", QoS.AT_LEAST_ONCE);
        connectDevices(1);
        devices.get(0).publish("t/0", "x".repeat(500), QoS.AT_LEAST_ONCE);
        publish(1, QoS.AT_LEAST_ONCE);
        cluster.time.pass(50);
        assertThat(small.payloads()).containsExactly("0:0");

        TestClient large = member("large", "any", 10, 0);
        cluster.time.pass(50);

        assertThat(large.payloads()).containsExactly("x".repeat(500));
    }

    @ParameterizedTest
    @CsvSource({"0,1", "0,2", "3600,1", "3600,2"})
    void groupsAndAPlainSubscriptionShareAReceiveMaximumOfOne(int expiry, int qos) { // [MQTT-3.3.4-9]
        TestClient member = member("a", "any", 1, expiry);
        member.subscribe("$share/other/u", QoS.EXACTLY_ONCE);
        member.subscribe("plain", QoS.AT_LEAST_ONCE);
        member.writable(false);
        connectDevices(1);
        for (String topic : List.of("plain", "t/0", "u")) {
            IntStream.range(0, 30).forEach(i -> devices.get(0).publish(topic, topic, QoS.of(qos)));
            cluster.time.pass(20);
        }

        member.writable(true);
        passSeconds(1);

        assertThat(member.payloads()).hasSize(90);
        assertThat(member.payloads().subList(0, 45)).contains("plain", "t/0", "u");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQos2RetryIsDeliveredOnceWhereverItsFirstAttemptWent(boolean spreadFirst) { // [MQTT-4.3.3-10]
        TestClient member = member("a", "any", 10, PERSISTENT);
        connectDevices(20);
        publish(spreadFirst ? 30 : 0, QoS.AT_LEAST_ONCE);
        TestClient first = client().connect("retrying", false, PERSISTENT);
        first.acknowledges = false;
        first.publish("t/x", "once", QoS.EXACTLY_ONCE, false, 7, false);
        cluster.time.pass(50);
        first.breakConnection();
        publish(30, QoS.AT_LEAST_ONCE);
        assertThat(cluster.buckets.commands(GroupCommand.Append.class)).isNotEmpty();

        client().connect("retrying", false, PERSISTENT).publish("t/x", "once", QoS.EXACTLY_ONCE, false, 7, true);
        passSeconds(1);

        assertThat(member.payloads()).containsOnlyOnce("once");
    }

    @Test
    void aGroupThatIsCreatedAgainGetsOnlyTheNewMessages() {
        TestClient old = member("a", "any", 1, PERSISTENT);
        old.acknowledges = false;
        connectDevices(20);
        publish(20, QoS.AT_LEAST_ONCE);
        cluster.time.pass(50);

        old.unsubscribe("$share/any/t/#");
        TestClient next = member("b", "any", 10, PERSISTENT);
        rounds = 0;
        publish(10, QoS.AT_LEAST_ONCE);
        passSeconds(1);

        assertCompleteAndOrdered(next);
    }

    @Test
    void aLostNotificationDelaysAMessageUntilTheNextTick() {
        TestClient member = member("a", "any", 1, PERSISTENT);
        connectDevices(1);
        cluster.lost = ShardMessage.Loans.class::isInstance;
        publish(1, QoS.AT_LEAST_ONCE);
        cluster.time.pass(500);
        assertThat(member.payloads()).isEmpty();

        cluster.lost = message -> false;
        passSeconds(1);

        assertCompleteAndOrdered(member);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "topic"})
    void eventsAreHashedByTheirClient(String group) {
        List<TestClient> members = List.of(client().connect("a", true, 0), client().connect("b", true, 0));
        members.forEach(member -> member.subscribe("$share/" + group + "/$events/#", QoS.AT_LEAST_ONCE));

        connectDevices(20);
        devices.forEach(TestClient::disconnect);
        passSeconds(1);

        for (int i = 0; i < 20; i++) {
            String id = "\"device" + i + "\"";
            assertThat(members.stream()
                            .filter(member -> member.payloads().toString().contains(id)))
                    .hasSize(1);
        }
        assertThat(members).allMatch(member -> member.payloads().toString().contains("device"));
    }

    @Test
    void thePartsBeginTheirTurnsWithDifferentMembers() {
        List<TestClient> members = IntStream.range(0, 100)
                .mapToObj(i -> member("m" + i, "any", 10, 0))
                .toList();
        connectDevices(SPREAD_AFTER);
        publish(1, QoS.AT_LEAST_ONCE);
        passSeconds(1);

        publish(1, QoS.AT_LEAST_ONCE);
        passSeconds(1);

        assertThat(members).allMatch(member -> member.payloads().size() <= 15);
        assertThat(members.stream().mapToInt(member -> member.payloads().size()).sum())
                .isEqualTo(200);
    }

    @Test
    void aMessageTakesTheQueueEvenBeforeTheGroupsRouteHasArrived() {
        GroupFixture groups = new GroupFixture(0);
        TestClient member = groups.connect("a", 10, 0);
        TestClient device = groups.connect("device");
        TestBuckets buckets = groups.cluster.buckets;
        buckets.inject(SharedCommand.Join.class, TestBuckets.Fault.ANSWER_HELD);
        member.subscribe(GroupFixture.filter("any"), QoS.AT_LEAST_ONCE);

        device.publish("t/0", "1", QoS.AT_LEAST_ONCE);

        buckets.release();
        groups.passSeconds(1);

        assertThat(buckets.commands(Command.Append.class)).hasSize(1);
        assertThat(member.payloads()).containsExactly("1");
    }

    @Test
    void nothingIsTransferredBeforeTheSessionHasStoredItsSubscription() {
        GroupFixture groups = new GroupFixture(0);
        TestClient device = groups.connect("device");
        TestBuckets buckets = groups.cluster.buckets;
        buckets.inject(Command.Subscribe.class, TestBuckets.Fault.REQUEST_LOST);
        TestClient member = groups.member("a", "sticky");

        device.publish("t/0", "1", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);
        assertThat(buckets.commands(GroupCommand.Settle.class))
                .isNotEmpty()
                .flatMap(GroupCommand.Settle::reports)
                .allMatch(report -> report.boundCount() == 0);

        buckets.script = batch -> TestBuckets.Fault.NONE;
        groups.passSeconds(5);
        assertThat(member.payloads()).containsExactly("1");
    }

    @Test
    void aNewSessionDoesNotUnlockTheKeysThatItsPredecessorReturns() {
        GroupFixture groups = new GroupFixture(0);
        TestClient device = groups.connect("device");
        TestClient first = groups.member("a", "sticky");
        TestClient second = groups.node().client(1).connect("b", false, PERSISTENT);
        second.subscribe(GroupFixture.filter("sticky"), QoS.EXACTLY_ONCE);
        TestBuckets buckets = groups.cluster.buckets;
        first.acknowledges = false;
        device.publish("t/0", "1", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);
        assertThat(first.payloads()).containsExactly("1");
        first.breakConnection();
        device.publish("t/0", "2", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);

        buckets.inject(SharedCommand.ReturnToGroup.class, TestBuckets.Fault.REQUEST_LOST);
        groups.node().client(0).connect("a", true, 0).disconnect();
        groups.node()
                .client(1)
                .connect("a", false, PERSISTENT)
                .subscribe(GroupFixture.filter("sticky"), QoS.EXACTLY_ONCE);
        groups.cluster.time.pass(500);
        assertThat(second.payloads()).isEmpty();

        buckets.script = batch -> TestBuckets.Fault.NONE;
        groups.passSeconds(5);
        assertThat(second.payloads()).containsExactly("2");
    }

    @Test
    void aResumedSessionKeepsItsKeysUntilItHasCompletedAllTransferredMessages() {
        GroupFixture groups = new GroupFixture(0);
        TestClient device = groups.connect("device");
        TestClient first = groups.member("a", "sticky");
        groups.passSeconds(1);
        TestClient second = groups.member("b", "sticky");
        first.acknowledges = false;
        TestBuckets buckets = groups.cluster.buckets;
        buckets.inject(SharedCommand.TransferToSession.class, TestBuckets.Fault.ANSWER_HELD);
        device.publish("t/0", "1", QoS.EXACTLY_ONCE);
        device.publish("t/0", "2", QoS.EXACTLY_ONCE);
        groups.cluster.time.pass(20);
        first.breakConnection();
        buckets.script = batch -> TestBuckets.Fault.NONE;
        buckets.release();
        device.publish("t/0", "3", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);

        TestClient resumed = groups.node().client();
        resumed.acknowledges = false;
        resumed.receiveMaximum = 1;
        resumed.connect("a", false, PERSISTENT);
        groups.passSeconds(1);
        for (int i = 0; i < 2; i++) {
            assertThat(second.payloads()).isEmpty();
            int packetId = resumed.all(TestClient.Got.class).get(i).packetId();
            resumed.packet(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
            groups.passSeconds(1);
            resumed.packet(new PubComp(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
            groups.passSeconds(1);
        }

        assertThat(resumed.payloads()).containsExactly("1", "2");
        assertThat(second.payloads()).containsExactly("3");
    }

    @Test
    void aRaisedQosDoesNotReorderRedeliveries() { // [MQTT-4.6.0-6]
        TestClient first = member("a", "client", 10, PERSISTENT);
        first.subscribe("$share/client/t/#", QoS.AT_LEAST_ONCE);
        first.acknowledges = false;
        connectDevices(1);
        publish(2, QoS.EXACTLY_ONCE);
        passSeconds(1);
        first.subscribe("$share/client/t/#", QoS.EXACTLY_ONCE);
        publish(2, QoS.EXACTLY_ONCE);
        passSeconds(1);
        first.breakConnection();

        TestClient resumed = member("a", "client", 10, PERSISTENT);
        passSeconds(3);

        assertCompleteAndOrdered(resumed);
    }

    @Test
    void deliveriesContinueAfterARaisedQos() {
        TestClient member = member("a", "client", 10, PERSISTENT);
        member.subscribe("$share/client/t/#", QoS.AT_LEAST_ONCE);
        connectDevices(20);
        publish(2, QoS.EXACTLY_ONCE);
        member.subscribe("$share/client/t/#", QoS.EXACTLY_ONCE);
        publish(2, QoS.EXACTLY_ONCE);
        passSeconds(1);

        assertCompleteAndOrdered(member);
    }

    @Test
    void aSpreadGroupUnlocksKeysSoonAfterAnEndedSessionHasReturnedItsMessages() { // [MQTT-4.6.0-6]
        GroupFixture groups = new GroupFixture(2);
        TestClient device = groups.connect("device");
        groups.member("offline", "client").disconnect();
        IntStream.range(0, 5).forEach(i -> device.publish("t/0", "backlog", QoS.AT_LEAST_ONCE));
        groups.passSeconds(3);
        assertThat(groups.spreadGroups()).isOne();
        TestClient first = groups.member("a", "client");
        groups.passSeconds(2);
        TestBuckets buckets = groups.cluster.buckets;
        buckets.inject(SharedCommand.TransferToSession.class, TestBuckets.Fault.ANSWER_HELD);
        device.publish("t/0", "1", QoS.EXACTLY_ONCE);
        groups.cluster.time.pass(50);
        first.breakConnection();
        buckets.script = batch -> TestBuckets.Fault.NONE;
        buckets.release();
        device.publish("t/0", "2", QoS.EXACTLY_ONCE);
        groups.passSeconds(1);
        assertThat(first.payloads()).containsOnly("backlog");

        buckets.inject(SharedCommand.ReturnToGroup.class, TestBuckets.Fault.REQUEST_LOST);
        groups.node().client(0).connect("a", true, 0).disconnect();
        TestClient second = groups.node().client(1).connect("a", false, PERSISTENT);
        second.subscribe(GroupFixture.filter("client"), QoS.EXACTLY_ONCE);
        groups.cluster.time.pass(500);
        assertThat(second.payloads()).isEmpty();

        buckets.script = batch -> TestBuckets.Fault.NONE;
        groups.passSeconds(6);
        assertThat(second.payloads()).containsExactly("1", "2");
        groups.assertDrained();
    }
}
