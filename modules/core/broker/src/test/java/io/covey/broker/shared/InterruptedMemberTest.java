package io.covey.broker.shared;

import static io.covey.broker.shared.DeclaredGroupFixture.FILTER;
import static io.covey.broker.shared.DeclaredGroupFixture.jobs;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The transient session of a member ends before it has acknowledged QoS 2 messages [MQTT-4.8.2-5]. */
@NullMarked
class InterruptedMemberTest implements DeadLetterBudget {
    private static final String QUEUE = GroupDeclaration.backlogQueue(FILTER);

    private DeclaredGroupFixture fixture = new DeclaredGroupFixture(0);
    private final List<DropReport> bucketDrops = new ArrayList<>();
    private boolean keeps = true;

    @Override
    public boolean keepsBacklog(String filter) {
        return keeps;
    }

    private TestCluster.TestNode start(long incarnation) {
        TestCluster.TestNode node = fixture.groups.cluster.start(incarnation, 1);
        fixture.groups.cluster.nodes.values().forEach(each -> each.node.state().setDeadLetterBudget(this));
        fixture.groups.cluster.buckets.drops = bucketDrops;
        return node;
    }

    private TestClient join(TestCluster.TestNode node, String id) {
        TestClient member = node.client().connect(id, true, 0);
        member.subscribe(FILTER, QoS.EXACTLY_ONCE);
        fixture.groups.passSeconds(1);
        return member;
    }

    private TestClient hungWorker(TestCluster.TestNode node, int jobs) {
        TestClient worker = join(node, "worker");
        worker.acknowledges = false;
        fixture.publish(jobs(0, jobs), QoS.EXACTLY_ONCE);
        fixture.groups.passSeconds(1);
        assertThat(worker.payloads()).isEqualTo(jobs(0, jobs));
        return worker;
    }

    private List<GroupDeadLetter> letters() {
        List<Result> results = new ArrayList<>();
        fixture.groups.node().node.command(QUEUE, new MaintenanceCommand.ReadQueue(QUEUE, false, 100), results::add);
        fixture.groups.cluster.time.pass(50);
        return ((Result.QueueContents) results.getFirst())
                .first().stream()
                        .map(entry -> GroupDeadLetter.ofStored(entry.message()))
                        .toList();
    }

    private List<DropReport> drops() {
        TestCluster cluster = fixture.groups.cluster;
        return Stream.concat(
                        cluster.nodes.values().stream().flatMap(node -> node.events.lost.stream()),
                        bucketDrops.stream())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "disconnect, false, false", "disconnect, false, true", "disconnect, true, false", "disconnect, true, true",
        "crash, false, false", "crash, false, true", "crash, true, false", "crash, true, true",
        "unsubscribe, false, false", "unsubscribe, false, true", "takeover, false, false", "takeover, true, true"
    })
    void theJobsBecomeDeadLettersThatOnlyAReplayDelivers(String end, boolean declared, boolean hasColleague) {
        TestCluster.TestNode remote = start(2);
        if (declared) {
            fixture.declare(null);
        }
        TestClient worker = hungWorker(remote, 3);
        TestClient colleague = hasColleague ? join(fixture.groups.node(), "colleague") : null;

        switch (end) {
            case "disconnect" -> worker.breakConnection();
            case "crash" -> fixture.groups.cluster.kill(remote);
            case "unsubscribe" -> worker.unsubscribe(FILTER);
            default -> join(fixture.groups.node(), "worker").breakConnection();
        }
        fixture.groups.passSeconds(1);
        TestClient next = colleague != null ? colleague : join(fixture.groups.node(), "next");
        if (end.equals("unsubscribe")) {
            worker.breakConnection();
        }
        fixture.groups.passSeconds(3);

        assertThat(next.payloads()).isEmpty();
        assertThat(drops()).isEmpty();
        List<GroupDeadLetter> letters = letters();
        assertThat(letters)
                .allMatch(
                        each -> each.member().equals("worker") && each.reason().contains("a replay can duplicate"))
                .map(each -> new String(each.message().payload(), UTF_8))
                .isEqualTo(jobs(0, 3));
        fixture.groups
                .node()
                .node
                .sinkPorts()
                .getFirst()
                .replayToGroup(new DeclarationCommand.ReplayDeadLetters(FILTER, "q:test", 1, letters), result -> {});
        fixture.groups.passSeconds(2);
        assertThat(next.payloads()).isEqualTo(jobs(0, 3));
        assertThat(fixture.groups.cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aJobIsDroppedAndReportedOnceAtTheLimit() {
        keeps = false;
        TestClient worker = hungWorker(start(2), 1);
        TestClient colleague = join(fixture.groups.node(), "colleague");

        worker.breakConnection();
        fixture.groups.passSeconds(3);

        assertThat(colleague.payloads()).isEmpty();
        assertThat(drops()).map(DropReport::cause).containsExactly(DropReport.Cause.MEMBER_LOST);
        fixture.groups.assertDrained();
    }

    @Test
    void theReceiptReportsTheDeadLetter() {
        fixture.groups.cluster.with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(
                new SessionSettings.Extensions(false, false, DelayedSettings.DEFAULT, List.of("cmd"), List.of()))));
        TestCluster.TestNode node = start(2);
        TestClient reader = node.client().connect("reader", true, 3_600);
        reader.subscribe(EventKind.ACKED.topic(), QoS.EXACTLY_ONCE);
        reader.subscribe("$events/delivery_dropped", QoS.EXACTLY_ONCE);
        TestClient worker = node.client().connect("worker", true, 0);
        worker.subscribe("$share/g/cmd", QoS.EXACTLY_ONCE);
        fixture.groups.passSeconds(1);
        worker.acknowledges = false;
        node.client().connect("backend", true, 0).publish("cmd", "job", QoS.EXACTLY_ONCE);
        fixture.groups.passSeconds(1);
        assertThat(worker.payloads()).containsExactly("job");

        worker.breakConnection();
        fixture.groups.passSeconds(3);

        assertThat(reader.payloads()).singleElement().asString().contains("\"outcome\":\"dropped\"", "dead_letter");
    }
}
