package io.covey.bucket.recall;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.PartitionedBuckets;
import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.Recalled.State;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost, the limits and the special cases of a recall. {@code RecallModelTest} checks what it leaves in the queues. */
class RecallsTest {
    private static final RecallSelector FIRMWARE = new RecallSelector("", "all/firmware", "", Long.MAX_VALUE);

    private final TestBucket bucket = new TestBucket();

    private void addDevice(String id, String filter) {
        long epoch = bucket.openQuietly(id, TestBucket.NEVER_EXPIRES).epoch();
        bucket.runQuietly(
                new Command.Subscribe(id, epoch, List.of(TestBucket.subscription(filter, QoS.AT_LEAST_ONCE))));
        bucket.closeQuietly(id, epoch);
    }

    private static MaintenanceCommand.Recall recall(long id) {
        return new MaintenanceCommand.Recall(id, FIRMWARE, SessionSelection.ALL, false, false, RecallScope.UNSENT);
    }

    private static MaintenanceCommand.Recall recall(long id, RecallScope scope) {
        return new MaintenanceCommand.Recall(id, FIRMWARE, SessionSelection.ALL, false, false, scope);
    }

    /** Returns the first command of a recall, which visits no session. */
    private static MaintenanceCommand.Recall confirmation(long id) {
        return new MaintenanceCommand.Recall(id, FIRMWARE, SessionSelection.ALL, true, false, RecallScope.UNSENT);
    }

    private void publishAlternately(int messages) {
        IntStream.range(0, messages)
                .forEach(i -> bucket.publishQuietly(i % 2 == 0 ? "all/firmware" : "all/other", "m" + i));
    }

    private RecallCounts finish(MaintenanceCommand.Recall command) {
        RecallCounts counts = RecallCounts.NONE;
        Result.Recalled result;
        do {
            result = bucket.runQuietly(command);
            counts = counts.plus(result.counts());
            assertThat(result.counts().queued()).as("one slice").isLessThanOrEqualTo(SessionSweep.STEPS_MAX);
            assertThat(result.state()).isIn(State.DONE, State.RUNNING, State.READING);
            bucket.loadAll();
        } while (result.state() != State.DONE);
        return counts;
    }

    private List<String> receive(String id) {
        long epoch = bucket.connect(id).epoch();
        bucket.loadAll();
        return TestBucket.texts(bucket.fetch(id, epoch, 0).entries());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aFleetLosesABroadcastInSlicesWithoutCopiesOfTheOthers(RecallScope scope) { // [broadcast cost]
        int devices = 5_000;
        IntStream.range(0, devices).forEach(i -> addDevice("d" + i, "all/+"));
        List.of("before", "firmware", "after").forEach(name -> bucket.publishQuietly("all/" + name, name.repeat(200)));
        bucket.spillAll(1 << 16);
        long written = bucket.disk.writtenBytes;
        long bytes = bucket.owner.statistics().bytes();

        assertThat(finish(recall(1, scope))).isEqualTo(RecallCounts.of(RecallSelector.Verdict.RECALLED, devices));

        assertThat(bucket.disk.writtenBytes).isEqualTo(written);
        assertThat(bucket.owner.statistics().bytes() - bytes).isLessThan(128L * devices);
        assertThat(bucket.owner.statistics().queues().messages()).isEqualTo(2L * devices);
        assertThat(receive("d4999")).containsExactly("before".repeat(200), "after".repeat(200));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scatteredBroadcastsTakeNoMemoryPerGap(boolean onDisk) { // [bounded resources]
        int devices = 200;
        IntStream.range(0, devices).forEach(i -> addDevice("d" + i, "all/+"));
        publishAlternately(400);
        if (onDisk) {
            bucket.spillAll(1 << 16);
        }
        long bytes = bucket.owner.statistics().bytes() + bucket.owner.savedBytes();

        assertThat(total(recall(1)).queued()).isEqualTo(200L * devices);

        assertThat(bucket.owner.statistics().bytes() + bucket.owner.savedBytes() - bytes)
                .isLessThan(1_000);
        assertThat(total(recall(2))).as("a repeated recall").isEqualTo(RecallCounts.NONE);
        assertThat(receive("d7")).startsWith("m1", "m3", "m5").noneMatch(text -> text.matches(".*[02468]"));
    }

    private RecallCounts total(MaintenanceCommand.Recall command) {
        Result.Recalled result = bucket.runQuietly(command);
        bucket.loadAll();
        return result.state() == State.DONE ? result.counts() : result.counts().plus(total(command));
    }

    @Test
    void scatteredMessagesOnDiskLeaveTheirRunWhole() {
        addDevice("d", "all/+");
        publishAlternately(600);
        bucket.spillAll(1 << 10);
        long bytes = bucket.owner.statistics().bytes();

        bucket.run(recall(1));
        bucket.batch(new MaintenanceCommand.LoadSpilled(
                bucket.disk.execute(bucket.owner.spilled().plan(TestBucket.BUDGET))));

        assertThat(bucket.<Result.Recalled>runQuietly(recall(1)).counts().queued())
                .isEqualTo(300);
        assertThat(bucket.owner.statistics().bytes() - bytes).isLessThan(500);
        bucket.loadAll();
        assertThat(bucket.describe("d").queue().messages())
                .as("after the compaction")
                .isEqualTo(300);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void aDeviceThatConnectsBeforeTheRecallReachesItGetsNothing(int devices) {
        IntStream.range(0, devices).forEach(i -> addDevice("d" + i, "all/+"));
        publishAlternately(4);

        bucket.run(confirmation(1));

        assertThat(receive("d0")).containsExactly("m1", "m3");
        assertThat(finish(recall(1))).isEqualTo(RecallCounts.of(RecallSelector.Verdict.RECALLED, 2L * devices));
    }

    @Test
    void aRecallWhoseSenderHasFailedCompletesByItself() {
        addDevice("d", "all/+");
        long bytes = bucket.owner.statistics().bytes();
        bucket.publish("all/firmware", "wrong");
        bucket.run(confirmation(1));

        bucket.advanceSeconds(360);
        bucket.tick();

        assertThat(bucket.describe("d").queue().messages()).isZero();
        assertThat(bucket.owner.statistics().bytes()).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"UNSENT, 0, 1", "WITH_SENT, 0, 0", "WITH_SENT, 1, 0"})
    void aDeviceThatMayHaveTheMessageIsListed(RecallScope scope, int spills, int redelivered) {
        addDevice("asleep", "all/+");
        long epoch = bucket.connect("in-tunnel").epoch();
        bucket.subscribe("in-tunnel", epoch, "all/+", QoS.AT_LEAST_ONCE);
        bucket.publish("all/firmware", "wrong".repeat(100));
        bucket.close("in-tunnel", epoch);
        IntStream.range(0, spills).forEach(_ -> bucket.spillAll(1 << 10));

        Result.Recalled result = bucket.run(recall(1, scope));
        bucket.loadAll();
        result = result.state() == State.DONE ? result : bucket.run(recall(1, scope));

        assertThat(result.sentTo()).containsExactly("in-tunnel");
        assertThat(receive("in-tunnel")).filteredOn(text -> !text.isEmpty()).hasSize(redelivered);
    }

    @Test
    void aMessageThatItsConnectionReturnsUnsentIsDropped() {
        long epoch = bucket.connect("d").epoch();
        bucket.subscribe("d", epoch, "all/+", QoS.AT_LEAST_ONCE);
        publishAlternately(2);

        assertThat(bucket.<Result.Recalled>run(recall(1)).withdrawn())
                .singleElement()
                .extracting(Result.Recalled.Withdrawn::sequences)
                .isEqualTo(List.of(1L));
        bucket.close("d", epoch, false, 0);

        assertThat(receive("d")).containsExactly("m1");
    }

    @ParameterizedTest
    @EnumSource
    void aLongQueueWithAlternatingMessagesIsMergedAgain(RecallScope scope) {
        addDevice("d", "all/+");
        publishAlternately(600);
        bucket.spillAll(1 << 10);

        assertThat(finish(recall(1, scope)).queued()).isEqualTo(300);

        bucket.loadAll();
        assertThat(bucket.owner.statistics().bytes()).isLessThan(4_000);
        assertThat(receive("d")).startsWith("m1", "m3", "m5");
    }

    @Test
    void splitRunsSurviveAChangeOfThePartitionCount() {
        PartitionedBuckets before = new PartitionedBuckets(1, TestBucket.NODE_A);
        TestBucket only = before.ofClient("d");
        long epoch = only.connect("d").epoch();
        only.subscribe("d", epoch, "all/+", QoS.AT_LEAST_ONCE);
        only.close("d", epoch);
        List.of("before", "firmware", "after").forEach(name -> only.publish("all/" + name, name));
        only.spillAll(1 << 10);
        only.run(recall(1));
        only.loadAll();

        TestBucket restored = before.restore(3).ofClient("d");
        epoch = restored.connect("d").epoch();
        restored.loadAll();
        assertThat(TestBucket.texts(restored.fetch("d", epoch, 0).entries())).containsExactly("before", "after");
    }

    @Test
    void aDelayedMessageIsCancelledOnlyForAllSessions() {
        for (String topic : List.of("all/firmware", "all/other")) {
            bucket.run(new DelayedCommand.Store(
                    new DelayedMessage("p", "", "", bucket.message(topic, "x", QoS.AT_LEAST_ONCE)), 60, 10, null));
        }
        SessionSelection one = new SessionSelection("d", false, SessionSelection.ALSO_CONNECTED);

        assertThat(finish(new MaintenanceCommand.Recall(1, FIRMWARE, one, true, false, RecallScope.UNSENT)))
                .isEqualTo(RecallCounts.ofDelayed(0, 1));
        for (boolean dryRun : List.of(true, false)) {
            assertThat(finish(new MaintenanceCommand.Recall(
                            2, FIRMWARE, SessionSelection.ALL, true, dryRun, RecallScope.UNSENT)))
                    .isEqualTo(RecallCounts.ofDelayed(1, 0));
        }
        assertThat(finish(new MaintenanceCommand.Recall(
                        3, FIRMWARE, SessionSelection.ALL, true, true, RecallScope.UNSENT)))
                .isEqualTo(RecallCounts.NONE);
    }

    @Test
    void anIdSelectsOnlyTheMessagesOfOneTenant() { // [tenant isolation]
        Properties id = Properties.builder()
                .addUserProperty(Message.ID_PROPERTY, "order-1")
                .build();
        Message scoped = bucket.message("x", "x", QoS.AT_LEAST_ONCE)
                .withTopic(Namespace.of("acme").topic("x"), id);

        assertThat(List.of("", "acme", "other"))
                .filteredOn(tenant -> new RecallSelector("order-1", "", tenant, 0).matches(scoped))
                .containsExactly("acme");
    }

    @Test
    void deferredMessagesOfATenantAreReportedAsSkipped() {
        String queue = SharedBacklog.deferredQueue("acme");
        for (String topic : List.of("firmware/1", "firmware/2", "other")) {
            Message entry = bucket.message("$tenants/acme/" + topic, "x".repeat(500), QoS.AT_LEAST_ONCE);
            bucket.run(new Command.AppendToSinks(List.of(new Command.AppendToSinks.Row(queue, entry)), null));
        }

        assertThat(skipped("", "$tenants/acme/firmware/#", "acme")).isEqualTo(2);
        assertThat(skipped("", "$tenants/+/firmware/1", "")).isEqualTo(1);
        assertThat(skipped("order-1", "", "acme")).as("the id is unreadable").isEqualTo(3);
        bucket.spillAll(1 << 10);
        assertThat(skipped("", "$tenants/acme/firmware/#", "acme")).isEqualTo(3);
        assertThat(skipped("", "$tenants/beta/#", "beta")).isZero(); // [tenant isolation]
        assertThat(skipped("order-1", "", "")).isZero();
        assertThat(skipped("", "#", "")).isZero();
    }

    private long skipped(String id, String filter, String tenant) {
        RecallSelector selector = new RecallSelector(id, filter, tenant, Long.MAX_VALUE);
        return finish(new MaintenanceCommand.Recall(1, selector, SessionSelection.ALL, true, true, RecallScope.UNSENT))
                .skipped();
    }

    @Test
    void withheldMessagesAreRecalledToo() {
        addDevice("d", "all/+");
        bucket.publish("all/firmware", "denied");
        long epoch = bucket.connect("d").epoch();
        bucket.run(new Command.Withhold("d", epoch, 2, new long[] {1}, 0, 0, false, 7));

        assertThat(finish(recall(1))).isEqualTo(RecallCounts.of(RecallSelector.Verdict.RECALLED, 1));
        assertThat(bucket.describe("d").queue().messages()).isZero();
    }

    @Test
    void formatVersion15ReportsMessagesThatStayForLackOfMemory() {
        IntStream.range(0, 40).forEach(i -> addDevice("d" + i, "all/+"));
        List.of("before", "firmware").forEach(name -> bucket.publish("all/" + name, name));
        bucket.room = MemoryPressure.NOTHING;
        RecallCounts first = finish(recall(1, RecallScope.SWEPT));
        bucket.room = MemoryPressure.ALL;

        assertThat(first.skipped()).isPositive().isEqualTo(40 - first.queued());
        assertThat(finish(recall(2)).queued()).isEqualTo(first.skipped());
    }

    @Test
    void aFullNodeRecallsEverything() {
        IntStream.range(0, 40).forEach(i -> addDevice("d" + i, "all/+"));
        List.of("before", "firmware").forEach(name -> bucket.publish("all/" + name, name));

        bucket.room = MemoryPressure.NOTHING;
        assertThat(finish(recall(1))).isEqualTo(RecallCounts.of(RecallSelector.Verdict.RECALLED, 40));
        bucket.room = MemoryPressure.ALL;

        assertThat(receive("d39")).containsExactly("before");
    }

    @Test
    void unfinishedRecallsAreLimitedAndEnd() { // [bounded resources]
        addDevice("d", "all/+");
        bucket.publish("all/firmware", "x".repeat(500));
        bucket.spillAll(1 << 10);
        long bytes = bucket.owner.statistics().bytes();
        IntStream.range(0, Recalls.JOBS_MAX)
                .forEach(id -> assertThat(stateOf(id)).isEqualTo(State.READING));
        assertThat(stateOf(-1)).isEqualTo(State.REJECTED);

        List<State> states = new ArrayList<>();
        for (int i = 0; i < 4; i++) { // the disk returns nothing
            bucket.advanceSeconds(10);
            states.add(stateOf(0));
        }
        assertThat(states).containsExactly(State.READING, State.READING, State.READING, State.STALLED);

        for (int seconds : List.of(360, 31)) { // the others continue by themselves, until they stall too
            bucket.advanceSeconds(seconds);
            bucket.tick();
        }
        assertThat(bucket.owner.statistics().bytes()).isEqualTo(bytes);
    }

    private State stateOf(long id) {
        return bucket.<Result.Recalled>runQuietly(recall(id)).state();
    }
}
