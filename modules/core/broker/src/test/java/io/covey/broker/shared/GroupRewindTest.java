package io.covey.broker.shared;

import static io.covey.broker.shared.DeclaredGroupFixture.FILTER;
import static io.covey.broker.shared.DeclaredGroupFixture.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.declared.GroupRewinds;
import io.covey.broker.declared.GroupRewinds.Outcome;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.rewind.Rewind;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rewinds of declared groups, with real shards and spread groups. */
@NullMarked
class GroupRewindTest {
    private static final HistoryRange ALL = new HistoryRange(0, HistoryRange.OPEN_END, "");

    private DeclaredGroupFixture fixture = new DeclaredGroupFixture(0);
    private long lastId;

    @ParameterizedTest
    @CsvSource({"0, false, 1", "20, false, 2", "0, true, 2", "20, true, 1"})
    void eachKeyIsDeliveredAgainInOrderAndBeforeItsBacklog(int spreadAfter, boolean spills, int qos) {
        fixture = new DeclaredGroupFixture(spreadAfter);
        fixture.groups.cluster.buckets.spill = spills ? new Spill(0, 512) : null;
        declare(SharedStrategy.HASH_CLIENT_ID, QueueLimits.BUCKET_DEFAULTS, 1 << 30);
        List<TestClient> devices = fixture.groups.devices(5);
        publish(devices, 0, 30, qos);
        TestClient buggy = fixture.worker("buggy", 10, 0, QoS.of(qos));
        publish(devices, 30, 60, qos);
        assertThat(buggy.payloads()).hasSize(300);
        buggy.disconnect();
        publish(devices, 60, 70, qos);

        for (int round = 0; round < 2; round++) {
            assertThat(count(ALL)).isEqualTo(round == 0 ? 300 : 350);
            assertThat(start(ALL)).isEqualTo(Outcome.DONE);
            TestClient fixed = fixture.worker("fixed" + round, 10, 0, QoS.of(qos));
            fixture.groups.passSeconds(8);

            for (int device = 0; device < devices.size(); device++) {
                String key = device + ":";
                assertThat(fixed.payloads().stream()
                                .filter(each -> each.startsWith(key))
                                .map(each -> each.substring(2)))
                        .containsExactlyElementsOf(jobs(0, 70));
            }
            assertThat(status().isUnfinished()).isFalse();
            assertThat(status().requeued()).isEqualTo(round == 0 ? 300 : 350);
            fixed.disconnect();
        }
        assertThat(fixture.groups.spreadGroups()).isEqualTo(spreadAfter == 0 ? 0 : 1);
        fixture.groups.assertDrained();
        fixture.undeclare(true);
        fixture.groups.passSeconds(3);
        assertThat(fixture.groups
                        .buckets()
                        .mapToLong(each ->
                                each.spilled().messages() + each.spilled().spillableBytes()))
                .containsOnly(0L);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "20, true"})
    void aStartedRewindCountsWhatItDelivers(int spreadAfter, boolean spills) {
        fixture = new DeclaredGroupFixture(spreadAfter);
        fixture.groups.cluster.buckets.spill = spills ? new Spill(0, 512) : null;
        declare(SharedStrategy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, 1 << 30);
        List<TestClient> devices = fixture.groups.devices(5);
        publish(devices, 0, 20, 1);
        TestClient worker = fixture.worker("worker", 10);
        fixture.groups.passSeconds(3);
        assertThat(count(ALL)).isEqualTo(100);
        publish(devices, 20, 25, 1);
        worker.got.clear();

        assertThat(start(ALL)).isEqualTo(Outcome.DONE);
        List<GroupRewinds.Count> counts = new ArrayList<>();
        fixture.port().rewinds().countStarted(FILTER, new Rewind(lastId, ALL, 100), () -> false, counts::add);
        fixture.groups.passSeconds(8);
        assertThat(worker.payloads()).hasSize(125);

        publish(devices, 25, 30, 1);
        fixture.port().rewinds().countStarted(FILTER, new Rewind(lastId, ALL, 100), () -> false, counts::add);
        fixture.groups.passSeconds(2);
        assertThat(counts).extracting(GroupRewinds.Count::messages).containsExactly(125L, 125L);
    }

    @Test
    void aRewindNeitherFillsTheGroupNorLosesMessagesToItsLimit() {
        declare(SharedStrategy.ROUND_ROBIN, new QueueLimits(5, 0, 10), 1 << 30);
        consume(jobs(0, 50));
        fixture.groups.passSeconds(20);

        assertThat(start(ALL)).isEqualTo(Outcome.DONE);
        fixture.publish(jobs(50, 55));

        assertThat(fixture.worker("fixed", 10).payloads()).isEqualTo(jobs(0, 55));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20_000})
    void aCancelledRewindLeavesTheBacklog(int payloadBytes) {
        declare(SharedStrategy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, 1 << 30);
        consume(Collections.nCopies(20, "x".repeat(payloadBytes)));
        assertThat(start(ALL)).isEqualTo(Outcome.DONE);
        fixture.publish(jobs(0, 3));
        assertThat(status().isUnfinished()).isTrue();
        assertThat(start(ALL)).isEqualTo(payloadBytes > 10 ? Outcome.REJECTED : Outcome.DONE);

        assertThat(start(HistoryRange.EMPTY)).isEqualTo(Outcome.DONE);

        assertThat(fixture.worker("worker", 10).payloads()).isEqualTo(jobs(0, 3));
    }

    @Test
    void theSizeLimitAppliesToAllQueuesOfASpreadGroupTogether() {
        fixture = new DeclaredGroupFixture(20);
        declare(SharedStrategy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, 60_000);
        List<TestClient> devices = fixture.groups.devices(5);
        publish(devices, 0, 30, 1);
        fixture.worker("worker", 10);
        for (int i = 30; i < 300; i += 30) {
            publish(devices, i, i + 30, 1);
        }

        assertThat(fixture.groups.spreadGroups()).isEqualTo(1);
        assertThat(status().size().bytes()).isBetween(30_000L, 60_000L);
    }

    @Test
    void aNodeThatStartsWithoutTheHistoryKeepsItUntilItIsSetToZero() {
        declare(SharedStrategy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, 1 << 30);
        consume(jobs(0, 5));
        assertThat(start(ALL)).isEqualTo(Outcome.DONE);
        GroupDeclaration older = fixture.list().get(0).declaration().withHistory(null);
        List<String> warnings = new ArrayList<>();
        fixture.port().warnWith(warnings::add);

        fixture.groups.node().node.declareGroups(Map.of()); // as at a start
        fixture.declareAs(older);

        assertThat(status().size().messages()).isEqualTo(5);
        assertThat(status().isUnfinished()).isTrue();

        fixture.groups.node().node.declareGroups(Map.of(FILTER, older), Set.of(FILTER));
        fixture.groups.passSeconds(1);

        assertThat(status()).isEqualTo(HistoryStatus.NONE);
        assertThat(warnings).singleElement().asString().contains("keeps its history", "groups.jobs.history");
    }

    @Test
    void aReloadThatRemovesTheHistoryDeletesIt() {
        declare(SharedStrategy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, 1 << 30);
        consume(jobs(0, 5));

        fixture.declareAs(fixture.list().get(0).declaration().withHistory(null));

        assertThat(status()).isEqualTo(HistoryStatus.NONE);
    }

    /** With a topic for each message, the queue learns of each denial only when the loan returns. */
    @ParameterizedTest
    @CsvSource({
        "ROUND_ROBIN, REFUSE, 1, 1, 0",
        "ROUND_ROBIN, DROP_NEWEST, 60, 2, 0",
        "HASH_TOPIC, DROP_OLDEST, 60, 1, 0",
        "HASH_CLIENT_ID, REFUSE, 60, 1, 20"
    })
    void rewoundMessagesThatNoMemberAcceptsAreSkippedAndLeaveTheLimitsToNewOnes(
            SharedStrategy strategy, QueueOverflow overflow, int topics, int qos, int spreadAfter) {
        fixture = new DeclaredGroupFixture(spreadAfter);
        declare(strategy, new QueueLimits(40, 0, 0), overflow, 1 << 30);
        TestClient device = fixture.groups.connect("device");
        TestClient buggy = fixture.worker("buggy", 10);
        for (int i = 0; i < 60; i++) {
            device.publish("t/old/" + i % topics, "old", QoS.of(qos));
            fixture.groups.cluster.time.pass(5);
        }
        device.publish("t/1", "allowed", QoS.of(qos));
        fixture.groups.passSeconds(4);
        assertThat(buggy.payloads()).hasSize(61);
        buggy.disconnect();
        for (int i = 0; i < topics; i++) {
            fixture.groups.denied.add("t/old/" + i);
        }

        assertThat(start(ALL)).isEqualTo(Outcome.DONE);
        TestClient restricted = fixture.worker("restricted", 10, qos == 2 ? 3_600 : 0, QoS.of(qos));
        fixture.groups.passSeconds(8);

        assertThat(fixture.list().get(0).backlog()).isZero();
        assertThat(status().isUnfinished()).isFalse();
        assertThat(status().skipped()).isEqualTo(60);
        assertThat(status().sent()).isEqualTo(1);
        assertThat(restricted.payloads()).containsExactly("allowed");
        fixture.publish(jobs(0, 5));
        fixture.groups.passSeconds(2);
        assertThat(restricted.payloads()).endsWith(jobs(0, 5).toArray(String[]::new));
        fixture.groups.assertDrained();

        assertThat(start(new HistoryRange(0, HistoryRange.OPEN_END, "t/1"))).isEqualTo(Outcome.DONE);
        assertThat(status().skipped()).isZero();
    }

    @Test
    void aFirstDeliveryThatReturnsDuringARewindIsNotSkipped() {
        declare(SharedStrategy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, 1 << 30);
        TestClient stuck = fixture.worker("stuck", 1);
        fixture.publish(List.of("bad"));
        assertThat(start(ALL)).isEqualTo(Outcome.DONE);
        stuck.disconnect();
        fixture.groups.denied.add("t/1");

        fixture.worker("restricted", 10);
        fixture.groups.passSeconds(3);

        assertThat(status().skipped()).isEqualTo(1);
        assertThat(fixture.list().get(0).backlog()).isEqualTo(1);
    }

    @Test
    void anOrderedGroupReviewsItsSetAsideMessagesOnDiskDuringARewind() {
        fixture.groups.cluster.buckets.spill = new Spill(0, 512);
        declare(SharedStrategy.HASH_TOPIC, QueueLimits.BUCKET_DEFAULTS, 1 << 30);
        fixture.groups.denied.add("t/2");
        TestClient restricted = fixture.worker("restricted", 10);
        fixture.publish(jobs(0, 20));
        TestClient device = fixture.groups.connect("device");
        for (String job : jobs(20, 60)) {
            device.publish("t/2", job, QoS.AT_LEAST_ONCE);
            fixture.groups.cluster.time.pass(5);
        }
        fixture.groups.passSeconds(3);
        restricted.disconnect();
        fixture.groups.denied.clear();

        assertThat(start(new HistoryRange(0, HistoryRange.OPEN_END, "t/1"))).isEqualTo(Outcome.DONE);
        TestClient fixed = fixture.worker("fixed", 10);
        fixture.groups.passSeconds(8);

        assertThat(fixed.payloads()).containsExactlyInAnyOrderElementsOf(jobs(0, 60));
    }

    private void declare(SharedStrategy strategy, QueueLimits limits, long historyBytes) {
        declare(strategy, limits, null, historyBytes);
    }

    private void declare(
            SharedStrategy strategy, QueueLimits limits, @Nullable QueueOverflow overflow, long historyBytes) {
        fixture.declareAs(new GroupDeclaration(
                "jobs",
                new SharedPolicy(strategy, 30_000),
                limits,
                overflow,
                null,
                new GroupDeclaration.History(3_600, historyBytes)));
    }

    private void consume(List<String> payloads) {
        TestClient buggy = fixture.worker("buggy", 10);
        fixture.publish(payloads);
        assertThat(buggy.payloads()).isEqualTo(payloads);
        buggy.disconnect();
    }

    private void publish(List<TestClient> devices, int from, int to, int qos) {
        for (String job : jobs(from, to)) {
            for (int i = 0; i < devices.size(); i++) {
                devices.get(i).publish("t/1", i + ":" + job, QoS.of(qos));
            }
            fixture.groups.cluster.time.pass(5);
        }
        fixture.groups.passSeconds(4);
    }

    private long count(HistoryRange range) {
        List<GroupRewinds.Count> counts = new ArrayList<>();
        fixture.port().rewinds().count(FILTER, range, () -> false, counts::add);
        fixture.groups.passSeconds(2);
        assertThat(counts).extracting(GroupRewinds.Count::outcome).containsExactly(Outcome.DONE);
        return counts.get(0).messages();
    }

    private Outcome start(HistoryRange range) {
        List<Outcome> outcomes = new ArrayList<>();
        fixture.port().rewinds().start(FILTER, new Rewind(++lastId, range, 0), outcomes::add);
        fixture.groups.cluster.time.pass(50);
        return outcomes.get(0);
    }

    private HistoryStatus status() {
        return fixture.list().get(0).measured().history();
    }
}
