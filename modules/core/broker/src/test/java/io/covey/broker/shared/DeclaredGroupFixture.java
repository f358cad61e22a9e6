package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.broker.declared.DeclaredGroups;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.QoS;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A cluster with the declared group "jobs". Its workers have clean sessions, and fail on payloads that start with "bad". */
final class DeclaredGroupFixture {

    static final String FILTER = GroupFixture.filter("jobs");

    final GroupFixture groups;
    private int devices;

    DeclaredGroupFixture(int spreadAfter) {
        this(new TestCluster(), spreadAfter);
    }

    DeclaredGroupFixture(TestCluster empty, int spreadAfter) {
        groups = new GroupFixture(empty, spreadAfter);
    }

    static List<String> jobs(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "job" + i).toList();
    }

    void declare(
            SharedStrategy strategy, QueueLimits limits, QueueOverflow overflow, GroupDeclaration.Retries retries) {
        declareAs(new GroupDeclaration("jobs", new SharedPolicy(strategy, 30_000), limits, overflow, retries));
    }

    void declareAs(GroupDeclaration declaration) {
        groups.node().node.declareGroups(Map.of(FILTER, declaration));
        List<List<String>> missing = new ArrayList<>();
        port().whenStored(1_000, missing::add);
        groups.cluster.time.pass(100);
        assertThat(missing).containsExactly(List.of());
    }

    void declare(GroupDeclaration.Retries retries) {
        declare(SharedStrategy.ROUND_ROBIN, QueueLimits.BUCKET_DEFAULTS, null, retries);
    }

    DeclaredGroups port() {
        return groups.node().node.declaredGroups();
    }

    TestClient worker(String id, int receiveMaximum) {
        return worker(id, receiveMaximum, 0, QoS.AT_LEAST_ONCE);
    }

    TestClient worker(String id, int receiveMaximum, int expirySeconds, QoS qos) {
        TestClient worker = groups.connect(id, receiveMaximum, expirySeconds);
        worker.fails = payload -> payload.startsWith("bad");
        worker.subscribe(FILTER, qos);
        return worker;
    }

    TestClient publish(List<String> payloads, QoS qos) {
        TestClient device = groups.connect("device" + devices++);
        for (String payload : payloads) {
            device.publish("t/1", payload, qos);
            groups.cluster.time.pass(2);
        }
        groups.cluster.time.pass(20);
        return device;
    }

    TestClient publish(List<String> payloads) {
        return publish(payloads, QoS.AT_LEAST_ONCE);
    }

    List<DeclaredGroup> list() {
        List<DeclaredGroup> found = new ArrayList<>();
        port().list(page -> found.addAll(page.first()));
        groups.cluster.time.pass(50);
        return found;
    }

    DeclaredGroups.Removal undeclare(boolean force) {
        List<DeclaredGroups.Removal> outcome = new ArrayList<>();
        groups.node().node.declareGroups(Map.of());
        port().undeclare(FILTER, force, outcome::add);
        groups.cluster.time.pass(50);
        return outcome.get(0);
    }

    List<GroupDeadLetter> deadLetters() {
        String queue = GroupDeclaration.deadLetterQueue(FILTER);
        List<GroupDeadLetter> letters = new ArrayList<>();
        groups.node()
                .node
                .command(
                        queue,
                        new MaintenanceCommand.ReadQueue(queue, false, 1_000),
                        result -> ((Result.QueueContents) result)
                                .first()
                                .forEach(entry -> letters.add(GroupDeadLetter.ofStored(entry.message()))));
        groups.cluster.time.pass(50);
        return letters;
    }

    /** Returns the dead letters as payload and reason. */
    List<String> describeDeadLetters() {
        return deadLetters().stream()
                .map(each -> new String(each.message().payload(), StandardCharsets.UTF_8) + ": " + each.reason())
                .toList();
    }

    /** Returns the delivery counts with which the workers have received a payload. */
    static List<String> counts(String payload, TestClient... workers) {
        return List.of(workers).stream()
                .flatMap(worker -> worker.deliveries.stream())
                .filter(each -> new String(each.message().payload(), StandardCharsets.UTF_8).equals(payload))
                .flatMap(each -> each.message().properties().userProperties().stream())
                .map(each -> each.name() + "=" + each.value())
                .sorted()
                .toList();
    }
}
