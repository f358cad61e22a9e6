package io.covey.broker.shared;

import static io.covey.broker.shared.DeclaredGroupFixture.counts;
import static io.covey.broker.shared.DeclaredGroupFixture.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.GroupDeclaration.Retries;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubRec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The acknowledgement timeout and the maximum deliveries of a declared group. */
class GroupRetriesTest {

    private static final Retries THREE_IN_FIVE_SECONDS = new Retries(5_000, 3, 1 << 20);
    private static final String TIMED_OUT =
            "bad: delivery 3 failed: the member did not acknowledge it within ack-timeout";

    private DeclaredGroupFixture fixture = new DeclaredGroupFixture(0);

    private static void acknowledge(TestClient worker, TestClient.Got job, ReasonCode reason) {
        worker.packet(new PubAck(job.packetId(), reason, Properties.EMPTY));
    }

    @ParameterizedTest
    @CsvSource({"ROUND_ROBIN, 0, 0", "ROUND_ROBIN, 20, 3600", "HASH_TOPIC, 20, 0", "STICKY, 0, 3600"})
    void aSkippedJobBecomesADeadLetterWhileItsWorkerContinues(SharedStrategy strategy, int spreadAfter, int expiry) {
        fixture = new DeclaredGroupFixture(spreadAfter);
        fixture.declare(strategy, QueueLimits.BUCKET_DEFAULTS, null, THREE_IN_FIVE_SECONDS);
        TestClient worker = fixture.worker("worker", 20, expiry, QoS.AT_LEAST_ONCE);
        fixture.publish(jobs(0, 100));
        fixture.groups.passSeconds(2);

        fixture.publish(List.of("bad"));
        fixture.publish(jobs(100, 110));
        fixture.groups.passSeconds(20);

        assertThat(counts("bad", worker))
                .containsExactly("covey-delivery-count=1", "covey-delivery-count=2", "covey-delivery-count=3");
        assertThat(fixture.describeDeadLetters()).containsExactly(TIMED_OUT);
        assertThat(fixture.deadLetters()).map(GroupDeadLetter::member).containsExactly("worker");
        assertThat(worker.payloads()).containsOnlyOnceElementsOf(jobs(0, 110));
        assertThat(worker.closed).isFalse();
        assertThat(fixture.list().get(0).backlog()).isZero();
        assertThat(fixture.groups.cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aJobThatCrashesItsWorkersDoesNotTakeTheOthersWithIt() {
        fixture.declare(new Retries(0, 3, 1 << 20));
        fixture.publish(List.of("job0", "job1", "bad", "job2", "job3"));
        List<String> done = new ArrayList<>();

        // Like a client whose acknowledgements are still in its buffer when it crashes.
        for (int restart = 0; restart < 6; restart++) { // two crashes isolate the job, and three count

            TestClient worker = fixture.groups.connect("worker", 20, 0);
            worker.acknowledges = false;
            worker.subscribe(DeclaredGroupFixture.FILTER, QoS.AT_LEAST_ONCE);
            for (int seen = 0;
                    seen < worker.payloads().size() && !worker.payloads().contains("bad");
                    seen++) {
                TestClient.Got job = worker.all(TestClient.Got.class).get(seen);
                done.add(job.payload());
                acknowledge(worker, job, ReasonCode.SUCCESS);
                fixture.groups.cluster.time.pass(20);
            }
            worker.breakConnection();
            fixture.groups.passSeconds(1);
        }

        assertThat(done).isEqualTo(jobs(0, 4));
        assertThat(fixture.describeDeadLetters())
                .containsExactly("bad: delivery 3 failed: the member disconnected before it acknowledged the message");
    }

    @Test
    @Tag("slow")
    void aSlowWorkerHasTheWholeTimeoutForEachJob() {
        fixture.declare(THREE_IN_FIVE_SECONDS);
        TestClient worker = fixture.worker("worker", 20);
        worker.acknowledges = false;
        fixture.publish(jobs(0, 6));

        for (TestClient.Got job : worker.all(TestClient.Got.class)) {
            fixture.groups.passSeconds(4);
            acknowledge(worker, job, ReasonCode.SUCCESS);
        }

        assertThat(worker.payloads()).isEqualTo(jobs(0, 6));
        assertThat(worker.closed).isFalse();
    }

    @Test
    void aHungWorkerIsDisconnectedAndItsJobsGoToAnother() {
        fixture.declare(THREE_IN_FIVE_SECONDS);
        TestClient hung = fixture.worker("hung", 20);
        hung.acknowledges = false;
        fixture.publish(jobs(0, 10));
        TestClient healthy = fixture.worker("healthy", 20);

        fixture.groups.passSeconds(7);

        assertThat(hung.disconnected().reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
        assertThat(healthy.payloads()).isEqualTo(jobs(0, 10));
        assertThat(counts("job9", healthy)).containsExactly("covey-delivery-count=1");
        fixture.groups.assertDrained();
    }

    @Test
    void aWorkerThatHangsInSparseTrafficIsDisconnectedAtItsSecondJob() {
        fixture.declare(THREE_IN_FIVE_SECONDS);
        TestClient hung = fixture.worker("hung", 20);
        hung.acknowledges = false;

        fixture.publish(jobs(0, 1));
        fixture.groups.passSeconds(20);
        fixture.publish(jobs(1, 2));
        fixture.groups.passSeconds(7);

        assertThat(hung.closed).isTrue();
        assertThat(fixture.worker("healthy", 20).payloads()).isEqualTo(jobs(1, 2));
    }

    @Test
    void aTimeoutFreesTheOnlyPlaceOfAWorkersWindow() {
        fixture.declare(THREE_IN_FIVE_SECONDS);
        fixture.publish(List.of("bad", "job0"));

        for (int i = 0; i < 3; i++) {
            TestClient worker = fixture.worker("worker", 1);
            fixture.groups.passSeconds(7);
            assertThat(worker.payloads()).containsExactly("bad");
            assertThat(worker.closed).isTrue();
        }

        assertThat(fixture.worker("worker", 1).payloads()).containsExactly("job0");
        assertThat(fixture.describeDeadLetters()).containsExactly(TIMED_OUT);
    }

    @Test
    void aLateAcknowledgementDoesNotCompleteTheNextDelivery() {
        fixture.declare(THREE_IN_FIVE_SECONDS);
        TestClient worker = fixture.worker("worker", 20);
        fixture.publish(List.of("bad"));
        fixture.groups.passSeconds(7);

        acknowledge(worker, worker.all(TestClient.Got.class).get(0), ReasonCode.SUCCESS);
        assertThat(fixture.list().get(0).backlog()).isEqualTo(1);
        acknowledge(worker, worker.all(TestClient.Got.class).get(1), ReasonCode.SUCCESS);

        fixture.groups.passSeconds(20);
        assertThat(worker.payloads()).hasSize(2);
        fixture.groups.assertDrained();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_600})
    void aRejectedJobGoesToNoOtherMember(int expirySeconds) { // [MQTT-4.8.2-6]
        fixture.declare(THREE_IN_FIVE_SECONDS);
        TestClient worker = fixture.worker("worker", 20, expirySeconds, QoS.AT_LEAST_ONCE);
        fixture.publish(List.of("bad"));
        TestClient other = fixture.worker("other", 20);

        acknowledge(worker, worker.all(TestClient.Got.class).get(0), ReasonCode.UNSPECIFIED_ERROR);
        fixture.groups.passSeconds(10);

        assertThat(other.payloads()).isEmpty();
        assertThat(fixture.describeDeadLetters())
                .containsExactly("bad: delivery 1 failed: the member rejected it with a reason code");
    }

    @ParameterizedTest
    @ValueSource(strings = {"timeout", "disconnect", "rejection"})
    void aFailedQos2DeliveryIsNeverRepeated(String failure) { // [MQTT-4.8.2-5]
        fixture.declare(THREE_IN_FIVE_SECONDS);
        TestClient worker = fixture.worker("worker", 20, 0, QoS.EXACTLY_ONCE);
        fixture.publish(List.of("bad"), QoS.EXACTLY_ONCE);
        TestClient other = fixture.worker("other", 20, 0, QoS.EXACTLY_ONCE);

        if (failure.equals("disconnect")) {
            worker.breakConnection();
        } else if (failure.equals("rejection")) {
            int packetId = worker.all(TestClient.Got.class).get(0).packetId();
            worker.packet(new PubRec(packetId, ReasonCode.UNSPECIFIED_ERROR, Properties.EMPTY));
        }
        fixture.groups.passSeconds(20);

        assertThat(worker.payloads()).containsExactly("bad");
        assertThat(other.payloads()).isEmpty();
        assertThat(fixture.describeDeadLetters()).singleElement().asString().startsWith("bad: delivery 1 failed");
    }

    @Test
    void aJobStaysInTheGroupWhileTheDeadLettersAreFull() {
        fixture.declare(new Retries(1_000, 1, 1));
        TestClient worker = fixture.worker("worker", 100);
        fixture.publish(List.of("bad1"));
        fixture.groups.passSeconds(2);
        fixture.publish(List.of("job1", "bad2", "job0"));

        fixture.groups.passSeconds(5);

        DeclaredGroup group = fixture.list().get(0);
        assertThat(group.areDeadLettersFull()).isTrue();
        assertThat(group.measured().deadLetters()).isEqualTo(1);
        assertThat(group.backlog()).isEqualTo(1);
        assertThat(counts("bad2", worker)).hasSizeGreaterThan(2);
    }

    @Test
    void theCountIsOmittedIfItWouldExceedTheMaximumPacketSize() { // [MQTT-3.1.2-24]
        fixture.declare(THREE_IN_FIVE_SECONDS);
        TestClient worker = fixture.groups.node().client();
        worker.packetBytesMax = 120;
        worker.connect("worker", true, 0).subscribe(DeclaredGroupFixture.FILTER, QoS.AT_LEAST_ONCE);
        String large = "x".repeat(100);

        fixture.publish(List.of(large));

        assertThat(worker.payloads()).containsExactly(large);
        assertThat(counts(large, worker)).isEmpty();
    }

    @Test
    void aReplayThatIsRetriedQueuesEachLetterOnceWithANewCount() {
        fixture.declare(new Retries(0, 1, 1 << 20));
        fixture.publish(List.of("bad1", "bad2"));
        fixture.worker("first", 1).breakConnection();
        fixture.groups.passSeconds(1);
        fixture.worker("first", 1).breakConnection();
        fixture.groups.passSeconds(1);
        List<Result> results = new ArrayList<>();

        for (int count = 1; count <= 2; count++) {
            DeclarationCommand.ReplayDeadLetters replay = new DeclarationCommand.ReplayDeadLetters(
                    DeclaredGroupFixture.FILTER, "q", 1, fixture.deadLetters().subList(0, count));
            fixture.groups.cluster.time.turn(
                    () -> fixture.groups.node().node.sinkPorts().get(0).replayToGroup(replay, results::add));
            fixture.groups.passSeconds(1);
        }

        TestClient worker = fixture.worker("second", 20);
        assertThat(results)
                .extracting(each -> ((Result.Appended) each).matched())
                .containsExactly(1, 2);
        assertThat(worker.payloads()).containsExactly("bad1", "bad2");
        assertThat(counts("bad1", worker)).containsExactly("covey-delivery-count=1");
    }

    @Test
    void aReplayReportsExpiredMessages() {
        fixture.declare(THREE_IN_FIVE_SECONDS);
        List<GroupDeadLetter> letters = Stream.of(1L, Message.NEVER)
                .map(expiry -> new Message("t/1", new byte[1], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, expiry))
                .map(message -> new GroupDeadLetter(0, GroupDeadLetter.Cause.TIMEOUT, message))
                .toList();
        List<Result> results = new ArrayList<>();

        fixture.groups.cluster.time.turn(() -> fixture.groups
                .node()
                .node
                .sinkPorts()
                .get(0)
                .replayToGroup(
                        new DeclarationCommand.ReplayDeadLetters(DeclaredGroupFixture.FILTER, "q", 1, letters),
                        results::add));

        assertThat(fixture.list().get(0).backlog()).isEqualTo(1);
        assertThat(results).containsExactly(new Result.Appended(List.of(), 2, 1, null));
    }

    @ParameterizedTest
    @CsvSource({"ROUND_ROBIN, 300", "HASH_TOPIC, 0"})
    void aRetryBacksOffAndDelaysOnlyAnOrderedKey(SharedStrategy strategy, int passing) {
        fixture.declare(strategy, QueueLimits.BUCKET_DEFAULTS, null, new Retries(0, 4, 1 << 20, 10_000, 25_000));
        fixture.publish(List.of("bad"));
        fixture.worker("worker", 1).breakConnection();
        fixture.groups.cluster.buckets.spill = new Spill(0, 200);
        fixture.publish(jobs(0, 300));
        fixture.groups.cluster.buckets.spill = null;
        List<String> received = new ArrayList<>();

        for (int seconds : List.of(10, 20, 25)) {
            TestClient worker = fixture.worker("worker", 1);
            fixture.groups.passSeconds(seconds - 2);
            received.addAll(worker.payloads());
            assertThat(received).isEqualTo(jobs(0, passing));
            fixture.groups.passSeconds(4);
            assertThat(worker.payloads()).endsWith("bad");
            worker.breakConnection();
        }

        fixture.groups.passSeconds(1);
        assertThat(fixture.deadLetters()).hasSize(1);
        assertThat(fixture.groups.node().events.stuckReports).isEmpty();
        assertThat(fixture.groups.cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aNewStrategyWarnsOnlyOfABacklog() {
        List<String> warnings = new ArrayList<>();
        fixture.port().warnWith(warnings::add);
        fixture.declare(null);
        fixture.declare(SharedStrategy.HASH_CLIENT_ID, QueueLimits.BUCKET_DEFAULTS, null, null);
        fixture.publish(jobs(0, 3));

        fixture.declare(SharedStrategy.HASH_TOPIC, QueueLimits.BUCKET_DEFAULTS, null, null);

        assertThat(warnings).singleElement().asString().contains("had 3 messages", "out of order");
    }
}
