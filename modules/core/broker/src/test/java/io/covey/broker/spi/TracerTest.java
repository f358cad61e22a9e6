package io.covey.broker.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Whoever follows messages and connections hears each of their steps, and nobody does else. */
public class TracerTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final Steps steps = new Steps();

    /** Each step as a line. */
    public static final class Steps implements Tracer {
        public final List<String> all = new ArrayList<>();

        @Override
        public void invalid(String publisher, String address, Message message, String detail, boolean enforced) {
            all.add(publisher + " invalid " + detail);
        }

        @Override
        public void connection(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {
            all.add(client.clientId() + " " + event + " " + reason);
        }

        @Override
        public void packetReceived(ClientName client, ControlPacket packet) {
            all.add(client.clientId() + " says " + packet.type());
        }

        @Override
        public void packetSent(ClientName client, ControlPacket packet) {
            all.add(client.clientId() + " is told " + packet.type());
        }

        @Override
        public void received(ClientName client, Message message) {
            all.add(client.clientId() + " published " + message.topic());
        }

        @Override
        public void refused(ClientName client, String topic, QoS qos, ConnectionEvent event, ReasonCode reason) {
            all.add(client.clientId() + " may not publish " + topic + " " + reason);
        }

        @Override
        public void done(ClientName client, Message message, ReasonCode reason) {
            all.add(message.topic() + " done " + reason);
        }

        @Override
        public void published(MessageSource source, String clientId, Message message) {
            all.add(clientId + " has " + (source == MessageSource.WILL ? "Will" : source) + " " + message.topic());
        }

        @Override
        public void retained(String publisher, Message message, @Nullable QuotaReason refused) {
            all.add(message.topic() + " retained " + refused);
        }

        @Override
        public void stored(String publisher, Message message, int receivers, @Nullable QuotaReason refused) {
            all.add(message.topic() + " stored for " + receivers + " " + refused);
        }

        @Override
        public void dropped(String publisher, Message message, DropReason reason) {
            all.add(message.topic() + " dropped " + reason);
        }

        @Override
        public void sent(ClientName client, Delivery delivery, int packetId, boolean dup) {
            all.add(delivery.message().topic() + " sent to " + client.clientId());
        }

        @Override
        public void dropped(ClientName client, Message message, DropReason reason) {
            all.add(message.topic() + " dropped for " + client.clientId() + " " + reason);
        }

        @Override
        public void sinkStep(String publisher, Message message, String sink, Outcome outcome, String reason) {
            all.add(publisher + " " + sink + " " + outcome + " " + reason);
        }

        @Override
        public void queued(String clientId, Message message, boolean handed) {}

        @Override
        public void shared(String filter, Message message) {}

        @Override
        public void droppedFromQueue(String receiver, Message message, DropReason reason) {}

        @Override
        public void deleted(String clientId, long count) {
            all.add(count + " deleted for " + clientId);
        }

        @Override
        public void notRetained(String publisher, Message message, DropReason reason) {
            all.add(message.topic() + " not retained " + reason);
        }
    }

    private void trace(@Nullable Tracer tracer) {
        node.node.setTracer(tracer);
        cluster.time.pass(1);
    }

    @Test
    void messageAndConnectionsFromBeginningToEnd() {
        trace(steps);
        TestClient subscriber = node.client(1).connect("s", true, 60);
        subscriber.subscribe("a/#", QoS.AT_LEAST_ONCE);
        TestClient publisher = node.client(0).connect("p", true, 0);
        publisher.publish("a/b", "1", QoS.AT_LEAST_ONCE, true);
        cluster.time.pass(20);
        publisher.disconnect();
        cluster.time.pass(20);

        assertThat(steps.all)
                .containsSubsequence(
                        "s CONNECTED SUCCESS", "s says SUBSCRIBE", "s is told SUBACK", "p CONNECTED SUCCESS")
                .containsSubsequence(
                        "p published a/b",
                        "a/b retained null",
                        "a/b stored for 1 null",
                        "a/b sent to s",
                        "s says PUBACK")
                .containsSubsequence("a/b stored for 1 null", "a/b done SUCCESS", "p is told PUBACK")
                .endsWith("p DISCONNECTED SUCCESS");
    }

    @Test
    void willOfALostClient() {
        TestClient subscriber = node.client().connect("s", true, 0);
        subscriber.subscribe("gone", QoS.AT_MOST_ONCE);
        Connect.Will will = new Connect.Will(
                "gone", "x".getBytes(StandardCharsets.UTF_8), QoS.AT_MOST_ONCE, false, Properties.EMPTY);
        TestClient lost = node.client().connect("p", true, 0, will);
        trace(steps);

        lost.breakConnection();
        cluster.time.pass(50);
        cluster.deliverOutboxes();

        assertThat(steps.all).containsSubsequence("p has Will gone", "gone sent to s");
    }

    @Test
    void messageThatAConnectionDrops() {
        TestClient subscriber = node.client().connect("s", true, 0);
        subscriber.subscribe("a", QoS.AT_MOST_ONCE);
        subscriber.writable(false);
        trace(steps);
        TestClient publisher = node.client().connect("p", true, 0);
        String large = "x".repeat((int) NodeSettings.SINGLE.session().queue().unreadBytesMax() + 1);

        publisher.publish("a", large, QoS.AT_MOST_ONCE);
        cluster.time.pass(20);

        assertThat(steps.all).contains("a dropped for s SLOW_READER");
    }

    @Test
    void messagesOfADeletedTransientSessionAreCountedLoggedAndTracedAsDeleted() {
        for (String clientId : List.of("deleted", "kicked")) {
            TestClient subscriber = node.client().connect(clientId, true, 0);
            subscriber.subscribe("a", QoS.AT_LEAST_ONCE);
            subscriber.writable(false);
        }
        TestClient publisher = node.client().connect("p", true, 0);
        publisher.publish("a", "1", QoS.AT_LEAST_ONCE);
        publisher.publish("a", "2", QoS.AT_LEAST_ONCE);
        cluster.time.pass(20);
        trace(steps);

        node.node.disconnectForDeletion("deleted");
        node.node.disconnectClient("kicked");
        cluster.time.pass(20);

        assertThat(node.events.dropped).isEqualTo(Map.of(DropReason.DELETED, 2));
        assertThat(node.events.lost)
                .containsExactlyInAnyOrder(
                        new DropReport("deleted", DropReport.Cause.DELETED, 0, "", 2),
                        new DropReport("kicked", DropReport.Cause.SESSION_CLOSED, 0, "", 2));
        assertThat(steps.all).filteredOn(step -> step.contains("deleted for")).containsExactly("2 deleted for deleted");
    }

    @Test
    void nothingIsToldAfterTheEnd() {
        trace(steps);
        trace(null);

        node.client().connect("s", true, 0).subscribe("a", QoS.AT_MOST_ONCE);

        assertThat(steps.all).isEmpty();
    }
}
