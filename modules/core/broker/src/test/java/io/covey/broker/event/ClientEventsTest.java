package io.covey.broker.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A subscriber on one node receives the events of clients on another [ordered events]. */
class ClientEventsTest {
    private TestCluster cluster;
    private TestCluster.TestNode first;
    private TestCluster.TestNode second;

    ClientEventsTest() {
        start(BucketLimits.DEFAULT);
    }

    private void start(BucketLimits limits) {
        cluster = new TestCluster(limits);
        first = cluster.start(1, 1);
        second = cluster.start(2, 1);
        first.node.setName("one");
        second.node.setName("two");
    }

    private TestClient listen(String filter) {
        TestClient listener = first.client().connect("listener", true, 0);
        listener.subscribe(filter, QoS.EXACTLY_ONCE);
        cluster.time.pass(100);
        return listener;
    }

    private TestClient connectAs(String clientId, String user) {
        TestClient client = second.client();
        client.packet(
                new Connect(ProtocolVersion.V3_1_1, false, true, 60, Properties.EMPTY, clientId, null, user, null));
        cluster.time.pass(100);
        return client;
    }

    /** Returns these fields of each event about the client, separated by spaces. */
    private List<String> events(TestClient listener, String clientId, String... fields) {
        cluster.time.pass(200);
        return listener.payloads().stream()
                .filter(json -> json.contains("\"clientid\":\"" + clientId + "\""))
                .map(json -> String.join(
                                " ",
                                List.of(fields).stream()
                                        .map(name -> field(json, name))
                                        .toList())
                        .strip())
                .toList();
    }

    private static String field(String json, String name) {
        Matcher value = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(json);
        return value.find() ? value.group(1) : "";
    }

    @Test
    void aTransientSessionRaisesItsEventsInOrder() {
        TestClient listener = listen("$events/#");
        TestClient client = connectAs("c", "ann");
        client.subscribe("a/+", QoS.AT_LEAST_ONCE);
        client.unsubscribe("never");
        client.unsubscribe("a/+");
        client.disconnect();
        assertThat(events(listener, "c", "event", "username", "node", "topic", "qos", "reason"))
                .containsExactly(
                        "client.connected ann two",
                        "session.subscribed ann two a/+ 1",
                        "session.unsubscribed ann two a/+ 1",
                        "client.disconnected ann two   normal");
    }

    @Test
    void aPersistentSessionRaisesItsEventsInOrderUntilItExpires() {
        TestClient listener = listen("$events/#");
        TestClient client = second.client().connect("c", false, 5);
        client.subscribe("a", QoS.EXACTLY_ONCE);
        client.subscribe("b", QoS.AT_MOST_ONCE);
        client.unsubscribe("b");
        client.breakConnection();
        listener.publish("a", "queued", QoS.AT_LEAST_ONCE);
        cluster.time.pass(6_000);
        cluster.tick();
        assertThat(events(listener, "c", "event", "reason", "topic", "count"))
                .containsExactly(
                        "client.connected",
                        "session.subscribed  a",
                        "session.subscribed  b",
                        "session.unsubscribed  b",
                        "client.disconnected tcp_closed",
                        "session.expired",
                        "message.dropped session_expired a 1");
    }

    @Test
    void aTakeoverEndsTheOldEpochBeforeTheNewOneBegins() {
        TestClient listener = listen("$events/#");
        second.client().connect("c", false, 60);
        second.client().connect("c", false, 60);
        first.client().connect("c", false, 60);
        assertThat(events(listener, "c", "event", "node", "reason", "session_present"))
                .containsExactly(
                        "client.connected two  false",
                        "client.disconnected two takenover",
                        "client.connected two  true",
                        "client.disconnected two takenover",
                        "client.connected one  true");
        assertThat(events(listener, "c", "epoch").stream().map(Long::valueOf).distinct())
                .hasSize(3)
                .isSorted();
    }

    @Test
    void aTakeoverThatBeganBeforeTheSubscriptionDoesNotLeaveTheClientOffline() {
        first.client().connect("c", false, 60);
        cluster.lost = ShardMessage.TakeoverRequest.class::isInstance;
        second.client().connect("c", false, 60);
        TestClient listener = listen("$events/#");
        cluster.lost = message -> false;
        cluster.time.pass(200);
        assertThat(events(listener, "c", "event", "node"))
                .containsExactly("client.disconnected one", "client.connected two");
    }

    @Test
    void theReasonsHaveTheNamesOfEmqx() {
        TestClient listener = listen("$events/client_disconnected");
        connectAs("kicked", null);
        second.node.disconnectClient("kicked");
        connectAs("silent", null);
        for (int i = 0; i < 10; i++) {
            cluster.time.pass(10_000);
            listener.unsubscribe("keeps/alive");
        }
        assertThat(events(listener, "kicked", "reason", "username")).containsExactly("kicked null");
        assertThat(events(listener, "silent", "reason")).containsExactly("keepalive_timeout");
    }

    @Test
    void aClientOfAKilledNodeIsReportedEvenIfItConnectedBeforeAnyoneListened() {
        connectAs("early", "ann");
        TestClient listener = listen("$SYS/brokers/+/clients/+/disconnected");
        cluster.kill(second);
        assertThat(events(listener, "early", "reason", "username", "proto_ver")).containsExactly("node_lost ann 4");
        assertThat(listener.all(TestClient.Got.class))
                .extracting(TestClient.Got::topic)
                .containsExactly("$SYS/brokers/two/clients/early/disconnected");
    }

    @Test
    void eventsThatAKilledNodeWasPublishingArriveOnce() {
        TestClient listener = listen("$events/#");
        cluster.lost = ShardMessage.PublishesReceived.class::isInstance;
        connectAs("c", "ann");
        assertThat(events(listener, "c", "event")).containsExactly("client.connected");
        cluster.kill(second);
        cluster.deliverOutboxes();
        assertThat(events(listener, "c", "event")).containsExactly("client.connected", "client.disconnected");
    }

    @Test
    void aReconnectStormSpansSeveralPages() {
        TestClient listener = listen("$events/client_disconnected");
        for (int i = 0; i < 6_000; i++) {
            second.client()
                    .packet(new Connect(
                            ProtocolVersion.V5, false, true, 0, Properties.EMPTY, "c" + i, null, null, null));
        }
        cluster.time.pass(500);
        cluster.kill(second);
        cluster.time.pass(2_000);
        assertThat(listener.payloads().stream()
                        .map(json -> field(json, "clientid"))
                        .distinct())
                .hasSize(6_000);
        assertThat(listener.payloads()).hasSize(6_000);
    }

    @Test
    void nothingIsSentToBucketsWhileNobodyListens() {
        TestClient other = first.client().connect("other", true, 0);
        other.subscribe("#", QoS.AT_LEAST_ONCE);
        other.subscribe("$SYS/broker/#", QoS.AT_MOST_ONCE);
        TestClient client = connectAs("c", "ann");
        client.subscribe("a", QoS.AT_LEAST_ONCE);
        client.publish("$unrouted", "x", QoS.AT_LEAST_ONCE);
        client.disconnect();
        cluster.time.pass(200);
        assertNoEventCommands();
        assertThat(other.payloads()).isEmpty();
    }

    private void assertNoEventCommands() {
        assertThat(cluster.buckets.commands(EventCommand.class)).isEmpty();
        assertThat(cluster.buckets.commands(Command.OpenSession.class)).allMatch(open -> open.client() == null);
        assertThat(cluster.buckets.commands(Command.CloseSession.class)).allMatch(close -> close.reason() == null);
    }

    @Test
    void recordingStopsWithTheLastSubscription() {
        listen("$events/#").unsubscribe("$events/#");
        cluster.time.pass(200);
        int before = cluster.buckets.commands(EventCommand.class).size();
        connectAs("c", "ann").disconnect();
        cluster.time.pass(200);
        assertThat(cluster.buckets.commands(EventCommand.class)).hasSize(before);
    }

    @Test
    void aClientCannotPublishAnEvent() {
        TestClient listener = listen("$events/client_connected");
        Connect.Will will = new Connect.Will(
                "$events/client_connected", new byte[] {'w'}, QoS.AT_LEAST_ONCE, false, Properties.EMPTY);
        TestClient forger = second.client().connect("forger", true, 0, will);
        forger.publish("$events/client_connected", "forged", QoS.AT_LEAST_ONCE, true);
        cluster.time.pass(100);
        assertThat(forger.all(PubAck.class)).extracting(PubAck::reason).containsExactly(ReasonCode.NOT_AUTHORIZED);
        forger.breakConnection();
        cluster.time.pass(200);
        assertThat(listener.payloads()).singleElement().asString().contains("\"clientid\":\"forger\"");
    }

    @Test
    void aMessageWithoutSubscribersIsReportedWithItsPayload() {
        TestClient listener = listen("$events/message_dropped");
        TestClient client = connectAs("c", "ann");
        client.publish("nowhere", "\"line\"\n", QoS.AT_MOST_ONCE);
        client.packet(new Publish(false, QoS.AT_MOST_ONCE, false, "nowhere", 0, Properties.EMPTY, new byte[] {-1}));
        client.publish("nowhere", "x".repeat(EventReports.PAYLOAD_BYTES_MAX + 1), QoS.AT_LEAST_ONCE);
        assertThat(events(listener, "c", "reason", "topic", "payload_size", "payload_encoding"))
                .containsExactly(
                        "no_subscribers nowhere 7", "no_subscribers nowhere 1 base64", "no_subscribers nowhere 16385");
        assertThat(listener.payloads().get(0)).contains("\"payload\":\"\\\"line\\\"\\n\"");
        assertThat(listener.payloads().get(1)).contains("\"payload\":\"/w==\"");
        assertThat(listener.payloads().get(2)).contains("\"payload\":null");
    }

    @Test
    void aFloodOfDropsIsCountedAndDoesNotPauseThePublisher() {
        listen("$events/message_dropped");
        TestClient client = connectAs("c", "ann");
        Publish unrouted = new Publish(false, QoS.AT_MOST_ONCE, false, "nowhere", 0, Properties.EMPTY, new byte[1]);
        client.packets(Collections.nCopies(EventReports.DROPS_IN_FLIGHT_MAX + 10, unrouted)
                .toArray(ControlPacket[]::new));
        assertThat(client.reads).isTrue();
        assertThat(second.events.dropped).containsEntry(DropReason.OUTBOX_FULL, 10);
        assertThat(second.events.lost).extracting(DropReport::cause).containsOnly(DropReport.Cause.EVENTS_FULL);
    }

    private void startWithQueuesOfThree(QueueOverflow overflow) {
        BucketLimits usual = BucketLimits.DEFAULT;
        start(new BucketLimits(3, usual.queueBytesMax(), usual.bucketBytesMax(), usual.prefetchMin())
                .withQueueOverflow(overflow));
    }

    private void subscribeOffline(String clientId, String... filters) {
        TestClient offline = second.client().connect(clientId, false, 600);
        List.of(filters).forEach(filter -> offline.subscribe(filter, QoS.AT_LEAST_ONCE));
        offline.disconnect();
        cluster.time.pass(100);
    }

    @Test
    void anEventThatOverflowsAQueueRaisesNoFurtherEvent() {
        startWithQueuesOfThree(QueueOverflow.DROP_OLDEST);
        TestClient listener = listen("$events/message_dropped");
        subscribeOffline("full", "t", "$events/message_dropped");
        for (int i = 1; i <= 4; i++) {
            listener.publish("t", "m" + i, QoS.AT_LEAST_ONCE);
        }
        assertThat(events(listener, "full", "reason", "topic", "count")).containsExactly("queue_full t 1");
        assertThat(second.client().connect("full", false, 600).payloads())
                .hasSize(3)
                .startsWith("m3", "m4");
    }

    @Test
    void aFullQueueTakesEventsAndDoesNotStallTheOthers() {
        startWithQueuesOfThree(QueueOverflow.REFUSE);
        TestClient listener = listen("$events/client_connected");
        subscribeOffline("full", "$events/client_connected");
        for (int i = 0; i < 5; i++) {
            connectAs("c", "ann");
        }
        assertThat(events(listener, "c", "event")).hasSize(5);
        assertThat(second.events.lost).isEmpty();
        assertThat(events(second.client().connect("full", false, 600), "c", "event"))
                .hasSize(5);
    }

    @Test // [ordered events]
    void aFullPartitionPausesEventsAndThenRefusesConnectionsUntilItsSubscriberReturns() {
        start(BucketLimits.builder()
                .bucketBytesMax(20_000)
                .queueOverflow(QueueOverflow.REFUSE)
                .build());
        subscribeOffline("full", "$events/client_connected");
        List<String> users = new ArrayList<>();
        while (users.size() < 200 && !connectAs("c", "u" + users.size()).closed) {
            users.add("u" + users.size());
        }
        assertThat(users).hasSizeBetween(20, 199);

        TestClient resumed = second.client().connect("full", false, 600);
        cluster.time.pass(5_000);

        assertThat(events(resumed, "c", "username")).isEqualTo(users);
        assertThat(connectAs("c", "again").closed).isFalse();
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aSystemTopicThatIsTooLongIsCounted() {
        TestClient listener = listen("$SYS/#");
        second.node.setName("n".repeat(65_500));
        connectAs("c".repeat(100), null);
        assertThat(listener.payloads()).isEmpty();
        assertThat(second.events.dropped).containsEntry(DropReason.TOO_LARGE, 1);
    }

    @Test
    void aJwtInTheUserNameIsRedacted() {
        TestClient listener = listen("$events/#");
        connectAs("c", "ann|eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.c2ln").disconnect();
        assertThat(events(listener, "c", "username")).containsExactly("ann|[redacted]", "ann|[redacted]");
    }
}
