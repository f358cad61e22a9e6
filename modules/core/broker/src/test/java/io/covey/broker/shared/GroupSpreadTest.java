package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.QoS;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which groups are spread, and the limits of those that are. */
@NullMarked
class GroupSpreadTest {
    private static final long BYTES_MAX = 64L << 20;
    private static final String PADDING = " ".repeat(32_000);

    private static GroupFixture limited(int messages, long bytes, QueueOverflow overflow, int spreadAfter) {
        return new GroupFixture(
                new TestCluster(
                        BucketLimits.DEFAULT.withExtraBucketBytes(1L << 30).withQueues(messages, bytes, overflow)),
                spreadAfter);
    }

    private static void publish(GroupFixture groups, List<TestClient> devices, int count, String payload) {
        for (int i = 0; i < count; i++) {
            devices.get(i % devices.size()).publish("t/x", payload, QoS.AT_LEAST_ONCE);
            groups.cluster.time.pass(1);
        }
        groups.passSeconds(1);
    }

    @ParameterizedTest
    @CsvSource({
        "any,100000,64,20,1",
        "sticky,100000,64,20,0",
        "any,99999,64,20,0",
        "any,100000,63,20,0",
        "any,100000,64,0,0",
        "any,100000,64,601,0"
    })
    void spreadingDependsOnStrategyLimitsAndThreshold(
            String group, int messages, long mebibytes, int threshold, int spread) {
        GroupFixture groups = limited(messages, mebibytes << 20, QueueOverflow.DROP_NEWEST, threshold);
        groups.member("a", group).disconnect();

        publish(groups, groups.devices(5), 600, "m");

        assertThat(groups.spreadGroups()).isEqualTo(spread);
        assertThat(groups.totals().queues().messages()).isEqualTo(600);
    }

    @Test
    void aPartitionSpreadsEightGroupsForTheirBacklogAndSixteenInAll() {
        GroupFixture groups = new GroupFixture(20);
        List<String> names = IntStream.range(0, 1_000)
                .mapToObj(i -> "g" + i)
                .filter(name -> Partitions.ofShared(GroupFixture.filter(name), TestCluster.PARTITIONS) == 0)
                .limit(18)
                .toList();
        names.forEach(name -> groups.member(name, name).disconnect());
        List<TestClient> devices = groups.devices(5);

        IntStream.range(0, 3).forEach(second -> publish(groups, devices, 10, "m"));
        assertThat(groups.spreadGroups()).isEqualTo(8);
        publish(groups, devices, 30, "m");
        assertThat(groups.spreadGroups()).isEqualTo(16);

        List<TestClient> members = names.stream().map(groups::connect).toList();
        groups.passSeconds(2);
        assertThat(members).allSatisfy(member -> assertThat(member.payloads()).hasSize(60));
        groups.assertDrained();
    }

    /** Spreads a group whose home queue has messages on a denied topic, and whose parts have later ones. */
    private static GroupFixture spreadWithDeniedBacklog(String group, String laterTopic) {
        GroupFixture groups = new GroupFixture(20);
        groups.member("a", group).disconnect();
        List<TestClient> devices = groups.devices(1);
        publish(groups, devices, 20, "earlier");
        groups.passSeconds(3);
        assertThat(groups.spreadGroups()).isOne();
        IntStream.range(0, 20).forEach(i -> devices.get(0).publish(laterTopic, "later", QoS.AT_LEAST_ONCE));
        groups.denied.add("t/x");
        return groups;
    }

    private static List<String> consume(GroupFixture groups, int ticks) {
        TestClient member = groups.connect("a", 1, GroupFixture.PERSISTENT);
        groups.passSeconds(ticks); // the fixture sends one Tick a second, and a node two
        member.disconnect();
        return member.payloads();
    }

    @ParameterizedTest
    @ValueSource(strings = {"any", "client"})
    void deniedMessagesKeepTheirOrderWhileAllMembersAreOffline(String group) { // [MQTT-4.6.0-6]
        GroupFixture groups = spreadWithDeniedBacklog(group, "t/x");
        assertThat(consume(groups, 3)).isEmpty();

        groups.passSeconds(60);
        groups.denied.clear();

        assertThat(consume(groups, 5)).hasSize(40).isSorted();
        groups.assertDrained();
    }

    @ParameterizedTest
    @ValueSource(strings = {"any", "client"})
    void deniedMessagesDelayOtherTopicsForSixtyTicksWithAConnectedMember(String group) {
        GroupFixture groups = spreadWithDeniedBacklog(group, "t/y");
        assertThat(consume(groups, 50)).isEmpty();
        groups.passSeconds(60);
        assertThat(consume(groups, 5)).isEmpty();

        assertThat(consume(groups, 10)).hasSize(20).containsOnly("later");
    }

    @Test
    @Tag("slow")
    void theEndedSessionsThatWaitForAnUnlockAreBounded() {
        GroupFixture groups = new GroupFixture(20);
        groups.member("a", "client");
        publish(groups, groups.devices(1), 40, "m");
        groups.passSeconds(3);
        List<String> ids =
                IntStream.range(0, 1_000).mapToObj("%0224d"::formatted).toList(); // 512 bytes each

        for (String id : ids) {
            groups.member(id, "client").disconnect();
            groups.node().client(0).connect(id, true, 0).disconnect();
        }
        groups.passSeconds(5);

        assertThat(groups.cluster.buckets.commands(GroupCommand.Update.class).stream()
                        .mapToInt(command -> command.update() instanceof GroupUpdate.Unlock unlock
                                ? unlock.sessions().size()
                                : 0)
                        .max())
                .hasValue(512);
        groups.assertDrained();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void theByteLimitAppliesToTheWholeGroup(QueueOverflow overflow) {
        GroupFixture groups = limited(100_000, BYTES_MAX, overflow, 20);
        groups.member("a", "any").disconnect();
        List<TestClient> devices = groups.devices(50);

        for (int second = 0; second < 35; second++) {
            publish(groups, devices, 100, second + PADDING);
            assertThat(groups.totals().queues().bytes()).isLessThan(BYTES_MAX + 300L * PADDING.length());
        }

        BucketStatistics full = groups.totals();
        assertThat(groups.spreadGroups()).isOne();
        assertThat(full.queues().bytes()).isGreaterThan(BYTES_MAX * 95 / 100);
        assertThat(
                        overflow == QueueOverflow.REFUSE
                                ? full.losses().refusals()
                                : full.losses().byQueueLimit())
                .isEqualTo(3_500 - full.queues().messages());
        TestClient member = groups.connect("a");
        groups.passSeconds(4);
        publish(groups, devices, 100, "later");
        List<String> seconds = member.payloads().stream().map(String::trim).toList();
        assertThat(Collections.frequency(seconds, "5")).isEqualTo(overflow == QueueOverflow.DROP_OLDEST ? 0 : 100);
        assertThat(Collections.frequency(seconds, "34")).isEqualTo(overflow == QueueOverflow.DROP_OLDEST ? 100 : 0);
        assertThat(Collections.frequency(seconds, "later")).isEqualTo(100);
        groups.assertDrained();
    }

    @Test
    void dropOldestKeepsTheNewMessagesOfAnotherPublisher() {
        GroupFixture groups = limited(100_000, BYTES_MAX, QueueOverflow.DROP_OLDEST, 20);
        groups.member("a", "any").disconnect();
        publish(groups, groups.devices(1), 2_200, PADDING);
        groups.passSeconds(3);

        List<TestClient> other = List.of(groups.connect("other"));
        IntStream.range(0, 10).forEach(second -> publish(groups, other, 10, "new" + PADDING));
        groups.passSeconds(3);
        assertThat(groups.totals().queues().bytes()).isLessThan(BYTES_MAX + 30L * PADDING.length());
        TestClient member = groups.connect("a");
        groups.passSeconds(3);

        assertThat(member.payloads().stream()
                        .filter(payload -> payload.startsWith("new"))
                        .count())
                .isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"any,0", "any,16", "client,0", "client,16"})
    @Tag("slow")
    void aStalledMemberWithLargeMessagesDoesNotStopTheOthers(String group, long usedMebibytes) {
        GroupFixture groups = new GroupFixture(20);
        groups.cluster.buckets.delivery = new DeliveryBudget(16 << 20, usedMebibytes << 20);
        TestClient stalled = groups.member("stalled", group);
        TestClient quick = groups.member("quick", group);
        List<TestClient> devices = groups.devices(50);
        publish(groups, devices, 100, "m");
        assertThat(groups.spreadGroups()).isOne();
        int share = quick.deliveries.size();
        stalled.acknowledges = false;

        publish(groups, devices, 400, "x".repeat(100_000));
        groups.passSeconds(2);

        assertThat(quick.deliveries.size() - share)
                .isEqualTo(group.equals("any") ? 400 - stalled.receiveMaximum : 4 * share);
        assertThat(groups.buckets().mapToLong(Bucket::inFlightBytes).sum())
                .isLessThan(DeliveryBudget.SESSION_BYTES_MAX);
        stalled.acknowledgeAll();
        groups.passSeconds(2);
        groups.assertDrained();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void theMessageLimitAppliesToTheWholeGroup(QueueOverflow overflow) {
        GroupFixture groups = limited(100_000, BYTES_MAX, overflow, 20);
        groups.member("a", "any").disconnect();
        List<TestClient> devices = groups.devices(50);
        for (int i = 0; i < 1_990; i++) {
            devices.forEach(device -> device.publish("t/x", "m", QoS.AT_LEAST_ONCE));
            groups.cluster.time.pass(1);
        }
        groups.passSeconds(3);
        assertThat(groups.totals().queues().messages()).isEqualTo(99_500);

        IntStream.range(0, 15).forEach(second -> publish(groups, devices, 200, "m"));

        assertThat(groups.totals().queues().messages()).isBetween(100_000L - GroupLayout.PARTS, 100_600L);
    }

    @Test
    void aBacklogOfLargeMessagesIsSpreadByItsSize() {
        GroupFixture groups = limited(100_000, BYTES_MAX, QueueOverflow.DROP_NEWEST, 10_000);
        groups.member("a", "any").disconnect();
        List<TestClient> devices = groups.devices(5);
        publish(groups, devices, 300, PADDING);
        assertThat(groups.spreadGroups()).isZero();
        publish(groups, devices, 30, PADDING);
        assertThat(groups.spreadGroups()).isEqualTo(1);
    }

    @Test
    void byDefaultAnOrderedGroupIsSpreadBeforeItsBacklogFillsTheLookahead() {
        GroupFixture groups = new GroupFixture(GroupLayout.DEFAULT_SPREAD_AFTER);
        groups.member("a", "any").disconnect();
        groups.member("b", "topic").disconnect();
        publish(groups, groups.devices(5), 600, "");
        assertThat(groups.spreadGroups()).isEqualTo(1);
    }
}
