package io.covey.broker.shared;

import static io.covey.broker.shared.DeclaredGroupFixture.jobs;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to the backlog of an undeclared group when its members change [MQTT 5.0, 4.8.2]. */
@NullMarked
class AbandonedBacklogTest implements DeadLetterBudget {
    private static final String FILTER = GroupFixture.filter("jobs");
    private static final String QUEUE = GroupDeclaration.backlogQueue(FILTER);

    private GroupFixture groups = new GroupFixture(0);
    private boolean keeps = true;

    @Override
    public boolean keepsBacklog(String filter) {
        return keeps;
    }

    private TestClient worker(String id, int expirySeconds, QoS qos) {
        TestClient worker = groups.connect(id, 10, expirySeconds);
        worker.subscribe(FILTER, qos);
        groups.cluster.time.pass(50);
        return worker;
    }

    /** Returns a member that has acknowledged none of this many jobs. */
    private TestClient hungWorker(int jobs, int expirySeconds) {
        groups.node().node.state().setDeadLetterBudget(this);
        TestClient worker = worker("hung", expirySeconds, QoS.AT_LEAST_ONCE);
        worker.acknowledges = false;
        TestClient device = groups.connect("device");
        for (String job : jobs(0, jobs)) {
            device.publish("t/" + job, job, QoS.AT_LEAST_ONCE);
            groups.cluster.time.pass(1);
        }
        groups.passSeconds(2);
        return worker;
    }

    private Result run(String clientId, Command command) {
        List<Result> results = new ArrayList<>();
        groups.node().node.command(clientId, command, results::add);
        groups.cluster.time.pass(50);
        return results.get(0);
    }

    private List<GroupDeadLetter> letters() {
        Result.QueueContents queue =
                (Result.QueueContents) run(QUEUE, new MaintenanceCommand.ReadQueue(QUEUE, false, 1_000));
        return queue.first().stream()
                .map(entry -> GroupDeadLetter.ofStored(entry.message()))
                .toList();
    }

    private static String payload(GroupDeadLetter letter) {
        return new String(letter.message().payload(), UTF_8);
    }

    @Test
    void theBacklogBecomesDeadLettersInOrderAndCanBeReplayedToANewMember() {
        hungWorker(100, 0).breakConnection();
        TestClient next = worker("next", 0, QoS.AT_LEAST_ONCE);
        groups.passSeconds(2);

        assertThat(next.payloads()).isEmpty();
        List<GroupDeadLetter> letters = letters();
        assertThat(letters).map(AbandonedBacklogTest::payload).isEqualTo(jobs(0, 100));
        assertThat(groups.node().events.lost).isEmpty();

        groups.node()
                .node
                .sinkPorts()
                .get(0)
                .replayToGroup(new DeclarationCommand.ReplayDeadLetters(FILTER, "q:test", 1, letters), result -> {});
        groups.passSeconds(2);
        assertThat(next.payloads()).isEqualTo(jobs(0, 100));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50})
    void aLargeBacklogMovesCompletelyAlsoFromTheSpreadParts(int spreadAfter) {
        groups = new GroupFixture(spreadAfter);
        hungWorker(2_500, 0).breakConnection();
        groups.passSeconds(3);

        assertThat(groups.spreadGroups()).isEqualTo(spreadAfter > 0 ? 1 : 0);
        assertThat(((Result.QueueContents) run(QUEUE, new MaintenanceCommand.ReadQueue(QUEUE, false, 1))).messages())
                .isEqualTo(2_500);
        assertThat(groups.totals().queues()).extracting("messages").isEqualTo(2_500L);
        assertThat(groups.buckets()).allMatch(bucket -> bucket.tickDueMillis() > 0, "has no group left");
        assertThat(groups.cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void whatALeavingMemberAcknowledgesIsNoDeadLetter() {
        TestClient worker = hungWorker(15, 0);
        worker.unsubscribe(FILTER);
        groups.passSeconds(1);
        worker.acknowledgeAll();
        groups.passSeconds(2);

        assertThat(letters()).map(AbandonedBacklogTest::payload).containsExactlyInAnyOrderElementsOf(jobs(10, 15));
    }

    @Test
    void theBacklogIsDroppedAndReportedAtTheLimit() {
        keeps = false;
        hungWorker(20, 0).breakConnection();
        groups.passSeconds(2);

        groups.assertDrained();
        assertThat(groups.cluster.buckets.commands(DeclarationCommand.StoreDeadLetter.class))
                .hasSize(20);
    }

    @Test
    void aQos0MemberLeavesTheBacklogToAnOfflineMember() {
        hungWorker(30, GroupFixture.PERSISTENT).breakConnection();
        TestClient observer = worker("observer", 0, QoS.AT_MOST_ONCE);
        groups.passSeconds(3);
        assertThat(observer.payloads()).isEmpty();

        TestClient back = groups.connect("hung");
        groups.passSeconds(2);
        assertThat(back.payloads()).isEqualTo(jobs(0, 30));

        back.breakConnection();
        groups.passSeconds(1);
        groups.connect("device").publish("t/1", "new", QoS.AT_LEAST_ONCE);
        groups.passSeconds(1);
        assertThat(observer.payloads()).containsExactly("new");
    }

    @ParameterizedTest(name = "session survived: {0}")
    @ValueSource(booleans = {false, true})
    void aClientReplacesItsMemberWhoseHigherEpochWasLost(boolean sessionSurvived) {
        worker(sessionSurvived ? "member" : "other", GroupFixture.PERSISTENT, QoS.AT_LEAST_ONCE)
                .breakConnection();
        groups.passSeconds(1);
        SharedCommand.Join seen =
                groups.cluster.buckets.commands(SharedCommand.Join.class).get(0);
        Command lost = new SharedCommand.Join(
                FILTER,
                "member",
                sessionSurvived ? seen.incarnation() : 1L << 60,
                1L << 60,
                seen.shard(),
                true,
                seen.qos(),
                10,
                -1,
                seen.policy(),
                seen.packetBytesMax(),
                seen.claim());
        int partition = Partitions.ofShared(FILTER, TestCluster.PARTITIONS);
        run(
                Stream.iterate("c", id -> id + "c")
                        .filter(id -> Partitions.ofClient(id, TestCluster.PARTITIONS) == partition)
                        .findFirst()
                        .orElseThrow(),
                lost);

        TestClient member = worker("member", GroupFixture.PERSISTENT, QoS.AT_LEAST_ONCE);
        groups.connect("device").publish("t/1", "job", QoS.AT_LEAST_ONCE);
        groups.passSeconds(10);

        assertThat(member.payloads()).containsExactly("job");
    }
}
