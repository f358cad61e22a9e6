package io.covey.broker.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.spi.SinkTracer;
import io.covey.broker.spi.TracerTest;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One node appends each publish on the topic "t" to a sink's queue, and another node reads it. */
@NullMarked
class SinkAppendsTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);
    private final SinkPort other = cluster.start(2, 1).node.sinkPorts().get(0);
    private final TestClient publisher = node.client().connect("publisher", true, 0);
    private final List<String> received = new ArrayList<>();
    private @Nullable QuotaReason full;

    @BeforeEach
    void installTheRule() {
        node.node.sinkPorts().get(0).setRouter(new SinkRouter() {
            @Override
            public boolean matches(String topic) {
                return topic.equals("t") || topic.startsWith("$events/");
            }

            @Override
            public @Nullable QuotaReason evaluate(
                    SinkInput input, List<Command.AppendToSinks.Row> rows, @Nullable SinkTracer tracer) {
                rows.add(new Command.AppendToSinks.Row("$sink/a/0", input.message()));
                return full;
            }
        });
    }

    private void publish(String payload, QoS qos) {
        publisher.publish("t", payload, qos);
        cluster.time.pass(100);
    }

    private List<Result.SinkQueueList.Queue> queues() {
        List<Result.SinkQueueList.Queue> queues = new ArrayList<>();
        cluster.time.turn(() -> IntStream.range(0, other.partitions())
                .forEach(partition -> other.listQueues(partition, queues::addAll)));
        cluster.time.pass(100);
        return queues;
    }

    private SinkQueueReader open() {
        Result.SinkQueueList.Queue queue = queues().get(0);
        List<SinkQueueReader> readers = new ArrayList<>();
        cluster.time.turn(() -> readers.add(other.open(queue, 10, new SinkQueueReader.Listener() {
            @Override
            public void opened(long incarnation, long epoch) {}

            @Override
            public void received(long sequence, Message message) {
                received.add(new String(message.payload(), StandardCharsets.UTF_8));
            }

            @Override
            public void fenced() {
                received.add("fenced");
            }
        })));
        cluster.time.pass(100);
        return readers.get(0);
    }

    @Test
    void aSinkCountsAsASubscriberAndGetsQos0() {
        publish("one", QoS.AT_LEAST_ONCE);
        publish("zero", QoS.AT_MOST_ONCE);
        open();
        assertThat(received).containsExactly("one", "zero");
        assertThat(publisher.all(PubAck.class)).extracting(PubAck::reason).containsExactly(ReasonCode.SUCCESS);
    }

    @Test
    void aFullSinkRejectsQos1ForAllReceiversButQos0OnlyForSinks() {
        TestClient subscriber = node.client().connect("subscriber", true, 0);
        subscriber.subscribe("t", QoS.AT_LEAST_ONCE);
        full = QuotaReason.QUEUE;
        publish("one", QoS.AT_LEAST_ONCE);
        publish("zero", QoS.AT_MOST_ONCE);
        assertThat(publisher.all(PubAck.class)).extracting(PubAck::reason).containsExactly(ReasonCode.QUOTA_EXCEEDED);
        assertThat(subscriber.payloads()).containsExactly("zero");
        assertThat(node.events.dropped).containsEntry(DropReason.QUEUE_FULL, 1);
        assertThat(queues()).isEmpty();
    }

    @Test
    void eventsAreQueuedForAFullSinkAndWaitWhileTheStorageIsFullToo() {
        TestClient subscriber = node.client().connect("subscriber", true, 0);
        subscriber.subscribe("$events/client_connected", QoS.AT_MOST_ONCE);
        full = QuotaReason.QUEUE;
        node.client().connect("first", true, 0);
        cluster.time.pass(500);
        node.node.storageFull(true);
        cluster.time.pass(1);
        node.client().connect("second", true, 0);
        cluster.time.pass(500);
        node.client().connect("second", true, 0);
        cluster.time.pass(2_000);
        assertThat(subscriber.payloads()).hasSize(2);

        node.node.storageFull(false);
        cluster.time.pass(1_000);
        open();

        assertThat(subscriber.payloads()).hasSize(3);
        assertThat(received).filteredOn(row -> row.contains("second")).hasSize(2);
        assertThat(node.events.dropped).isEmpty();
    }

    @Test
    void aTraceShowsWhetherTheRowsWereQueuedBeforeTheAcknowledgement() {
        TracerTest.Steps steps = new TracerTest.Steps();
        node.node.setTracer(steps);
        cluster.time.pass(1);
        publish("one", QoS.AT_LEAST_ONCE);
        full = QuotaReason.QUEUE;
        publish("two", QoS.AT_LEAST_ONCE);
        assertThat(steps.all)
                .containsSubsequence(
                        "publisher a QUEUED ", "t done SUCCESS", "publisher a REJECTED queue", "t done QUOTA_EXCEEDED");
    }

    @Test
    void aReaderFetchesWhatLostHintsCarried() {
        publish("first", QoS.AT_LEAST_ONCE);
        SinkQueueReader reader = open();
        cluster.lost = ShardMessage.Hints.class::isInstance;
        publish("gap", QoS.AT_LEAST_ONCE);
        cluster.lost = message -> false;
        publish("next", QoS.AT_LEAST_ONCE);
        assertThat(received).containsExactly("first", "gap", "next");

        cluster.lost = ShardMessage.Hints.class::isInstance;
        publish("last", QoS.AT_LEAST_ONCE);
        Result.SinkQueueList.Queue listed = queues().get(0);
        cluster.time.turn(() -> reader.reconcile(listed));
        cluster.time.pass(100);
        assertThat(received).containsExactly("first", "gap", "next", "last");
    }
}
