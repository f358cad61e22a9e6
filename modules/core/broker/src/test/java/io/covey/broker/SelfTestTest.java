package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.BucketStatistics;
import io.covey.bucket.command.Command;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.ReasonCode;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SelfTestTest {
    private static final int TURNS = 3 * TestCluster.PARTITIONS;

    private final TestCluster cluster = new TestCluster();

    private void assertNothingIsLeft(TestCluster.TestNode node) {
        assertThat(node.events.connections).as("events of connections").isEmpty();
        assertThat(node.events.acknowledged + node.events.refused).isZero();
        for (int partition = 0; partition < TestCluster.PARTITIONS; partition++) {
            BucketStatistics figures = cluster.buckets.figures(partition);
            assertThat(figures.sessions().all()
                            + figures.sessions().connected()
                            + figures.retained().messages())
                    .isZero();
        }
    }

    @Test
    void itIsAnsweredAtEachLoopForEachPartitionAndNobodySeesIt() {
        cluster.with((connect, address, answer) ->
                answer.accept(AuthenticationStep.of(ReasonCode.BAD_USER_NAME_OR_PASSWORD)));
        TestCluster.TestNode node = cluster.start(1, 2);

        for (int number = 0; number < TURNS; number++) {
            SelfTest test = node.node.test(number);
            cluster.time.pass(1);
            assertNothingIsLeft(node); // also in the midst of it
            cluster.time.pass(1_000);
            assertThat(test.isAnswered()).as("%s", test).isTrue();
        }
        assertNothingIsLeft(node);
        Set<Integer> opened = new HashSet<>();
        Set<Integer> retained = new HashSet<>();
        cluster.buckets.submissions.forEach(submission -> {
            if (submission.has(Command.OpenSession.class)) {
                opened.add(submission.partition());
            }
            if (submission.has(Command.StoreRetained.class)) {
                retained.add(submission.partition());
            }
        });
        assertThat(opened).hasSize(TestCluster.PARTITIONS);
        assertThat(retained).hasSize(TestCluster.PARTITIONS);
    }

    @Test
    void whatIsNotAnsweredIsNamed() {
        TestCluster.TestNode node = cluster.start(1, 1);
        cluster.buckets.script = submission -> TestBuckets.Fault.REQUEST_LOST;
        SelfTest connects = node.node.test(2);
        cluster.time.pass(5_000);
        assertThat(connects.isOver()).isFalse();
        assertThat(connects).hasToString("a CONNECT at event loop 0 for partition 2");

        cluster.buckets.script = submission ->
                submission.has(Command.StoreRetained.class) ? TestBuckets.Fault.REQUEST_LOST : TestBuckets.Fault.NONE;
        cluster.time.pass(5_000);
        assertThat(connects.isOver()).isFalse();
        assertThat(connects).hasToString("a PUBLISH at event loop 0 for partition 5");

        cluster.buckets.script = submission -> TestBuckets.Fault.NONE;
        cluster.time.pass(5_000);
        assertThat(connects.isAnswered()).isTrue();
        assertNothingIsLeft(node);
    }

    @Test
    void aNodeWithoutItsLeaseDoesNotAnswerItself() {
        TestCluster.TestNode node = cluster.start(1, 1);
        node.loseLease();
        SelfTest test = node.node.test(0);
        cluster.time.pass(30_000);

        assertThat(test.isAnswered()).isFalse();
    }

    @Test
    void oneThatIsGivenUpLeavesNothingOnceItsBucketAnswers() {
        TestCluster.TestNode node = cluster.start(1, 1);
        cluster.buckets.script = submission -> TestBuckets.Fault.REQUEST_LOST;
        SelfTest test = node.node.test(0);
        cluster.time.pass(1_000);
        test.abort();
        cluster.time.pass(1_000);
        cluster.buckets.script = submission -> TestBuckets.Fault.NONE;
        cluster.time.pass(5_000);

        assertThat(test.isAnswered()).isFalse();
        assertNothingIsLeft(node);
    }
}
