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
import org.junit.jupiter.params.provider.EnumSource;

/** Checks what the trace, the log and the admission metric say about a rejected message that the broker publishes. */
@NullMarked
class RejectionReportsTest {
    private final TracerTest.Steps trace = new TracerTest.Steps();

    @Test
    void aWillThatIsOnlyNotRetainedIsReportedAsDelivered() {
        Cause cause = Cause.TENANT_NOT_RETAINED;
        Bench bench = new Bench(new Row(Sender.WILL, Obstacle.TENANT_RETAINED, Retain.UPDATE, Tenancy.MEMBER));
        bench.observer("filler").publish(bench.scopedTopic(), "old", QoS.AT_LEAST_ONCE, true);
        TestClient subscriber = subscribe(bench);

        publish(bench, 2);

        assertThat(subscriber.payloads()).contains(Row.payloadOf("2"), Row.payloadOf("4"));
        assertThat(logged(bench)).containsOnly(cause, Cause.RETAINED_DELETED);
        assertThat(trace.all).contains(bench.scopedTopic() + " not retained " + cause.label());
        assertThat(dropSteps()).isEmpty();
    }

    @Test
    void eachOfTwoRejectedCertificatesIsDroppedOnce() {
        Bench bench = new Bench(new Row(Sender.CERTIFICATE, Obstacle.QUEUE, Retain.UPDATE, Tenancy.NONE));
        subscribe(bench);

        publish(bench, 2);

        assertThat(dropSteps()).hasSize(2).containsOnly(bench.scopedTopic() + " dropped QUEUE_FULL");
    }

    @ParameterizedTest
    @EnumSource(names = {"REPUBLISH", "KAFKA"})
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
