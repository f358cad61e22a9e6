package io.covey.broker.receipt;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkRouter;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SinkTracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A full reader loses no receipt, and holds up only the messages that cause further ones [one outcome]. */
@NullMarked
class ReceiptReadersTest {
    private static final String ACKED = EventKind.ACKED.topic();
    private static final String GROUP = "$share/readers/" + ACKED;
    private static final int QUEUE_MAX = 10;

    private final TestCluster cluster = new TestCluster()
            .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(
                    new SessionSettings.Extensions(false, false, DelayedSettings.DEFAULT, List.of("cmd"), List.of()))));
    private final TestCluster.TestNode first = cluster.start(1, 1);
    private final TestCluster.TestNode second = cluster.start(2, 1);
    private final TestClient backend = first.client().connect("backend", true, 0);
    private final TestClient device = second.client().connect("device", false, 3_600);

    static Stream<Arguments> readers() {
        return Stream.of(QueueOverflow.values())
                .flatMap(policy -> Stream.of(Arguments.of(policy, ACKED), Arguments.of(policy, GROUP)));
    }

    @ParameterizedTest
    @MethodSource("readers")
    void aForgottenReaderGetsEveryReceiptUnderEveryPolicy(QueueOverflow policy, String filter) {
        limitQueues(policy);
        leaveReader(filter, "other");
        int accepted = sendUntilRejected("cmd", filter.equals(GROUP) ? GROUP : "reader");

        IntStream.range(0, 3 * QUEUE_MAX).forEach(i -> backend.publish("other", "", QoS.AT_LEAST_ONCE));
        cluster.time.turn(() -> IntStream.range(0, TestCluster.PARTITIONS)
                .forEach(partition -> first.commands.submit(
                        partition, new MaintenanceCommand.EnforceLimits(3_600), true, result -> {})));
        accepted += checkUnrelatedTraffic();

        TestClient reader = second.client().connect("reader", false, 3_600);
        pass(3);
        assertThat(reader.payloads().stream().filter(text -> !text.isEmpty()))
                .hasSize(accepted)
                .doesNotHaveDuplicates();
        assertThat(send(backend, "cmd")).isEqualTo(ReasonCode.SUCCESS);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aFullReaderOfAllTenantsRejectsOnlyTheTenantThatHasFilledIt() {
        limitQueues(QueueOverflow.DROP_OLDEST);
        String topic = Namespace.of("acme").topic("cmd");
        leaveReader(Namespace.inAllTenants(EventKind.DELIVERY_DROPPED.topic()));
        for (int i = 0; i < 45 && !send(backend, topic).isError(); i++) {
            pass(1);
        }
        assertThat(send(backend, topic)).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
        assertThat(fullReaders(topic)).containsExactly("reader");
        String other = Namespace.of("beta").topic("cmd");
        assertThat(send(backend, other).isError()).isFalse();
        assertThat(fullReaders(other)).isEmpty();
    }

    @Test
    void aFullSinkGetsEveryReceipt() {
        FullSink sink = install(new FullSink(QuotaReason.QUEUE));
        int accepted = sendUntilRejected("cmd", "$sink/outcomes") + checkUnrelatedTraffic();
        assertThat(cluster.buckets.commands(Command.AppendToSinks.class)).hasSize(accepted);
        sink.full = null;
        pass(2);
        assertThat(send(backend, "cmd")).isEqualTo(ReasonCode.SUCCESS);
    }

    @ParameterizedTest
    @EnumSource(names = {"QUEUE", "TENANT"})
    void receiptsForAFullSinkWaitWhileTheDiskIsFull(QuotaReason reason) {
        install(new FullSink(reason));
        device.acknowledges = false;
        device.subscribe("cmd", QoS.AT_LEAST_ONCE);
        pass(1);
        send(backend, "cmd");
        cluster.nodes.values().forEach(node -> node.node.storageFull(true));
        device.acknowledgeAll();
        pass(3);
        assertThat(cluster.buckets.commands(Command.AppendToSinks.class)).isEmpty();
        cluster.nodes.values().forEach(node -> node.node.storageFull(false));
        pass(3);
        assertThat(cluster.buckets.commands(Command.AppendToSinks.class)).isNotEmpty();
    }

    private void limitQueues(QueueOverflow policy) {
        cluster.buckets.limits = BucketLimits.DEFAULT.withQueues(QUEUE_MAX, 1 << 20, policy);
    }

    private void leaveReader(String... filters) {
        TestClient reader = second.client().connect("reader", false, 3_600);
        Stream.of(filters).forEach(filter -> reader.subscribe(filter, QoS.EXACTLY_ONCE));
        pass(1);
        reader.disconnect();
    }

    /** Returns the number of accepted commands. */
    private int sendUntilRejected(String topic, String reader) {
        device.subscribe(topic, QoS.AT_LEAST_ONCE);
        pass(1);
        int accepted = 0;
        while (accepted < 100 && send(backend, topic) == ReasonCode.SUCCESS) {
            accepted++;
        }
        assertThat(accepted).isBetween(2 * QUEUE_MAX, 99);
        assertThat(fullReaders(topic)).containsExactly(reader);
        return accepted;
    }

    /** Returns the number of further receipts. */
    private int checkUnrelatedTraffic() {
        TestClient observer = first.client().connect("observer", true, 0);
        observer.subscribe(ACKED, QoS.AT_MOST_ONCE);
        observer.subscribe(EventKind.SUBSCRIBED.topic(), QoS.AT_MOST_ONCE);
        pass(1);
        observer.got.clear();
        device.subscribe("unrelated", QoS.AT_LEAST_ONCE);
        TestClient waiting = first.client();
        waiting.source = MessageSource.REST;
        waiting.awaitsOutcomes = true;
        assertThat(send(waiting.connect("waiting", true, 0), "cmd")).isEqualTo(ReasonCode.SUCCESS);
        assertThat(observer.payloads())
                .anyMatch(json -> json.contains("unrelated"))
                .anyMatch(json -> json.contains("acknowledged"));
        return 1;
    }

    private List<String> fullReaders(String topic) {
        List<String> readers = new ArrayList<>();
        first.node.findWaits(topic, waits -> readers.addAll(waits.fullReaders()));
        cluster.time.pass(10);
        return readers;
    }

    private ReasonCode send(TestClient publisher, String topic) {
        publisher.got.clear();
        publisher.publish(topic, "", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
        pass(1);
        return publisher.all(PubAck.class).get(0).reason();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.time.pass(900);
            cluster.deliverOutboxes();
        }
    }

    private FullSink install(FullSink sink) {
        cluster.nodes.values().forEach(node -> node.node.sinkPorts().get(0).setRouter(sink));
        return sink;
    }

    private static final class FullSink implements SinkRouter {
        @Nullable
        QuotaReason full;

        FullSink(QuotaReason full) {
            this.full = full;
        }

        @Override
        public boolean matches(String topic) {
            return topic.equals(ACKED);
        }

        @Override
        public int eventInterest() {
            return EventTopics.interestOf(ACKED);
        }

        @Override
        public @Nullable String fullSink(String topic) {
            return full == QuotaReason.QUEUE && matches(topic) ? "outcomes" : null;
        }

        @Override
        public @Nullable QuotaReason evaluate(
                SinkInput input, List<Command.AppendToSinks.Row> rows, @Nullable SinkTracer tracer) {
            rows.add(new Command.AppendToSinks.Row("$sink/outcomes/0", input.message()));
            return full;
        }
    }
}
