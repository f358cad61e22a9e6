package io.covey.broker.rejection;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.rejection.Row.Retain;
import io.covey.broker.rejection.Row.Tenancy;
import io.covey.broker.spi.TracerTest;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.protocol.QoS;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks what the trace, the log and the admission metric say about a rejected message that the broker publishes. */
@NullMarked
class RejectionReportsTest {
    private final TracerTest.Steps trace = new TracerTest.Steps();

    @ParameterizedTest
    @CsvSource({
        "WILL, RETAINED_BYTES, NONE, 2, RETAINED_FULL",
        "WILL, TENANT_RETAINED, MEMBER, 2, TENANT_NOT_RETAINED",
        "DELAYED, RETAINED_BYTES, NONE, 80, DELAYED_NOT_RETAINED"
    })
    void aMessageThatIsOnlyNotRetainedIsReportedAsDelivered(
            Sender sender, Obstacle obstacle, Tenancy tenancy, int seconds, Cause cause) {
        Bench bench = new Bench(new Row(sender, obstacle, Retain.UPDATE, tenancy));
        bench.observer("filler").publish(bench.scopedTopic(), "old", QoS.AT_LEAST_ONCE, true);
        TestClient subscriber = subscribe(bench);

        publish(bench, seconds);

        assertThat(subscriber.payloads()).contains(Row.payloadOf("2"), Row.payloadOf("4"));
        assertThat(logged(bench)).containsOnly(cause, Cause.RETAINED_DELETED);
        assertThat(trace.all).contains(bench.scopedTopic() + " not retained " + cause.label());
        assertThat(dropSteps()).isEmpty();
    }

    @Test
    void eachOfTwoRejectedWillsIsDroppedOnce() {
        Bench bench = new Bench(new Row(Sender.WILL, Obstacle.QUEUE, Retain.OFF, Tenancy.NONE));
        subscribe(bench);

        publish(bench, 2);

        assertThat(dropSteps()).containsExactly("state dropped QUEUE_FULL", "state dropped QUEUE_FULL");
    }

    @ParameterizedTest
    @EnumSource(names = {"REPUBLISH", "KAFKA", "DELAYED"})
    void aRetriedMessageIsAdmittedOnceAndNotDropped(Sender sender) {
        Bench bench = new Bench(new Row(sender, Obstacle.RETAINED_BYTES, Retain.UPDATE, Tenancy.NONE));
        TestClient subscriber = subscribe(bench);

        Publishing publishing = publish(bench, 3);
        bench.obstruct(Obstacle.NONE);
        run(bench, publishing, 3);

        assertThat(trace.all).contains("state retained RETAINED_BYTES");
        assertThat(subscriber.payloads()).hasSize(4);
        assertThat(dropSteps()).isEmpty();
        assertThat(bench.cluster.nodes.values().stream().flatMap(node -> node.events.admitted.stream()))
                .filteredOn(each -> each.equals(sender + " state"))
                .hasSize(4);
    }

    private static TestClient subscribe(Bench bench) {
        TestClient subscriber = bench.second.client().connect(Bench.SUBSCRIBER, false, 3_600);
        subscriber.subscribe(bench.topic(), QoS.EXACTLY_ONCE, 2);
        bench.cluster.time.pass(100);
        return subscriber;
    }

    private Publishing publish(Bench bench, int seconds) {
        Publishing publishing = new Publishing(bench);
        publishing.prepare();
        bench.cluster.nodes.values().forEach(node -> node.node.setTracer(trace));
        bench.obstruct(bench.row.obstacle());
        bench.pass(3); // until the tenant's usage is measured
        publishing.publish();
        run(bench, publishing, seconds);
        return publishing;
    }

    private static void run(Bench bench, Publishing publishing, int seconds) {
        for (int i = 0; i < seconds; i++) {
            bench.pass(1);
            publishing.collectResponses();
            publishing.retry();
        }
    }

    private List<String> dropSteps() {
        return trace.all.stream().filter(step -> step.contains(" dropped ")).toList();
    }

    private static List<Cause> logged(Bench bench) {
        return bench.cluster.nodes.values().stream()
                .flatMap(node -> node.events.lost.stream())
                .map(DropReport::cause)
                .toList();
    }
}
