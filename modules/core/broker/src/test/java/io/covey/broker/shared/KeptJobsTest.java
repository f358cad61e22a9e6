package io.covey.broker.shared;

import static io.covey.broker.shared.DeclaredGroupFixture.FILTER;
import static io.covey.broker.shared.DeclaredGroupFixture.jobs;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.share.QueueSize;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubRec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that cannot acknowledge jobs, or that rejects them, destroys none. */
class KeptJobsTest implements DeadLetterBudget {
    private static final String LETTERS = GroupDeclaration.backlogQueue(FILTER);

    private DeclaredGroupFixture fixture = new DeclaredGroupFixture(0);

    @Override
    public boolean keepsBacklog(String filter) {
        return true;
    }

    private Result run(Command command) {
        List<Result> results = new ArrayList<>();
        fixture.groups.node().node.command(LETTERS, command, results::add);
        fixture.groups.cluster.time.pass(50);
        return results.getFirst();
    }

    private List<String> letters() {
        return ((Result.QueueContents) run(new MaintenanceCommand.ReadQueue(LETTERS, false, 100)))
                .first().stream()
                        .map(entry -> GroupDeadLetter.ofStored(entry.message()))
                        .map(letter -> letter.member() + " "
                                + new String(letter.message().payload(), UTF_8))
                        .toList();
    }

    private TestClient rejectAll(int expirySeconds, QoS qos, int count) {
        fixture.groups.node().node.state().setDeadLetterBudget(this);
        TestClient worker = fixture.worker("worker", 100, expirySeconds, qos);
        worker.acknowledges = false;
        fixture.groups.passSeconds(1);
        fixture.publish(jobs(0, count), qos);
        fixture.groups.passSeconds(1);
        for (TestClient.Got job : worker.all(TestClient.Got.class)) {
            worker.packet(
                    qos == QoS.EXACTLY_ONCE
                            ? new PubRec(job.packetId(), ReasonCode.QUOTA_EXCEEDED, Properties.EMPTY)
                            : new PubAck(job.packetId(), ReasonCode.QUOTA_EXCEEDED, Properties.EMPTY));
            fixture.groups.cluster.time.pass(50);
        }
        fixture.groups.passSeconds(2);
        return worker;
    }

    @ParameterizedTest
    @EnumSource(SharedStrategy.class)
    void aMemberAtQos0TakesNoJobOfADeclaredGroup(SharedStrategy strategy) {
        fixture.declare(strategy, QueueLimits.BUCKET_DEFAULTS, null, null);
        fixture.publish(jobs(0, 20));
        TestClient visitor = fixture.worker("visitor", 10, 0, QoS.AT_MOST_ONCE);
        fixture.groups.passSeconds(2);
        fixture.publish(List.of("live"), QoS.AT_MOST_ONCE);
        TestClient worker = fixture.worker("worker", 10);
        fixture.groups.passSeconds(2);
        fixture.publish(jobs(20, 40));
        fixture.groups.passSeconds(2);

        assertThat(visitor.payloads()).containsExactly("live");
        assertThat(worker.payloads()).containsExactlyInAnyOrderElementsOf(jobs(0, 40));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void aMemberThatLowersItsQosReturnsTheUnsentJobsUntilItRaisesItAgain(int spreadAfter) {
        fixture = new DeclaredGroupFixture(spreadAfter);
        fixture.declare(null);
        TestClient worker = fixture.worker("worker", 2);
        worker.acknowledges = false;
        fixture.publish(jobs(0, 50));
        fixture.groups.passSeconds(2);

        worker.subscribe(FILTER, QoS.AT_MOST_ONCE);
        worker.acknowledgeAll();
        fixture.publish(jobs(50, 100));
        fixture.groups.passSeconds(2);
        assertThat(worker.payloads()).hasSize(2);

        worker.subscribe(FILTER, QoS.AT_LEAST_ONCE);
        fixture.groups.passSeconds(5);
        assertThat(worker.payloads()).containsExactlyInAnyOrderElementsOf(jobs(0, 100));
        assertThat(fixture.groups.spreadGroups()).isEqualTo(spreadAfter > 0 ? 1 : 0);
    }

    @Test
    void aDeclarationAlsoAppliesToAConnectedMemberAtQos0() {
        TestClient visitor = fixture.worker("visitor", 10, 0, QoS.AT_MOST_ONCE);
        fixture.groups.passSeconds(1);
        fixture.declare(null);
        fixture.publish(jobs(0, 20));
        TestClient worker = fixture.worker("worker", 10);
        fixture.groups.passSeconds(2);

        assertThat(visitor.payloads()).isEmpty();
        assertThat(worker.payloads()).isEqualTo(jobs(0, 20));
    }

    @ParameterizedTest
    @CsvSource({
        "false, 0, AT_LEAST_ONCE", "false, 60, AT_LEAST_ONCE", "false, 0, EXACTLY_ONCE", "false, 60, EXACTLY_ONCE",
        "true, 0, AT_LEAST_ONCE", "true, 60, AT_LEAST_ONCE", "true, 0, EXACTLY_ONCE", "true, 60, EXACTLY_ONCE"
    })
    void aRejectedJobIsADeadLetter(boolean declared, int expirySeconds, QoS qos) { // [MQTT-4.8.2-6]
        if (declared) {
            fixture.declare(null);
        }
        TestClient worker = rejectAll(expirySeconds, qos, 3);

        assertThat(worker.payloads()).isEqualTo(jobs(0, 3));
        assertThat(letters()).containsExactly("worker job0", "worker job1", "worker job2");
        assertThat(fixture.groups.node().events.lost).isEmpty();
        assertThat(fixture.groups.cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aRejectedJobIsKeptBeyondTheLimitOfTheGroupsOwnDeadLetters() {
        fixture.declare(new GroupDeclaration.Retries(0, 3, 1, 0, 0));
        rejectAll(0, QoS.AT_LEAST_ONCE, 3);

        assertThat(fixture.deadLetters()).hasSize(1);
        assertThat(letters()).containsExactly("worker job1", "worker job2");
    }

    @Test
    void theDeadLettersCountWhenThePublishesOfTheirGroupAreMeasured() {
        rejectAll(0, QoS.AT_LEAST_ONCE, 3);

        assertThat(((Result.QueueSizes) run(new SpaceCommand.MeasureGroup(FILTER))).queues())
                .filteredOn(size -> size.queue().name().equals(LETTERS))
                .singleElement()
                .extracting(QueueSize::bytes)
                .matches(bytes -> bytes > 0);
    }
}
