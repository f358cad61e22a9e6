package io.covey.broker.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.model.DropReason;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of refusal [bounded resources]. */
class NodeAccountTest {
    private static final long LIMIT = 4 << 20;
    private static final QoS QOS = QoS.AT_LEAST_ONCE;

    private final Map<MemoryKind, Long> stored = new EnumMap<>(MemoryKind.class);
    private boolean heldByDeliveries;
    private final NodeAccount account = new NodeAccount(LIMIT, Long.MAX_VALUE, new StoredMemory() {
        @Override
        public long bytes(MemoryKind kind) {
            return stored.getOrDefault(kind, 0L);
        }

        @Override
        public boolean isHeldByDeliveries() {
            return heldByDeliveries;
        }
    });
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);

    NodeAccountTest() {
        node.node.accountTo(account);
    }

    private TestClient stalled(int shard, String clientId, long expirySeconds, String filter) {
        TestClient client = node.client(shard);
        client.receiveMaximum = 1;
        client.acknowledges = false;
        client.connect(clientId, true, expirySeconds).subscribe(filter, QOS);
        cluster.time.pass(100);
        return client;
    }

    private void publish(String topic, int count, int bytes, QoS qos, boolean retain) {
        TestClient publisher = node.client().connect("publisher", true, 0);
        for (int i = 0; i < count; i++) {
            publisher.publish(topic + "/" + i, "x".repeat(bytes), qos, retain);
        }
        cluster.time.pass(100);
        publisher.disconnect();
    }

    private List<MemoryKind> rejected() {
        return Stream.of(MemoryKind.values()).filter(account::rejects).toList();
    }

    @Test
    void anyKindMayFillTheLimitAndTheLargestIsRejectedFirst() {
        stored.put(MemoryKind.SUBSCRIPTIONS, LIMIT - 1);
        stored.put(MemoryKind.QUEUES, LIMIT);
        assertThat(rejected()).isEmpty();
        stored.put(MemoryKind.SESSIONS, 1L);
        assertThat(rejected()).containsExactly(MemoryKind.SUBSCRIPTIONS);
        stored.put(MemoryKind.SESSIONS, LIMIT / 20);
        assertThat(rejected()).containsExactly(MemoryKind.SESSIONS, MemoryKind.SUBSCRIPTIONS);
        stored.put(MemoryKind.RETAINED, LIMIT / 8);
        assertThat(rejected()).isEqualTo(MemoryKind.STATE);
    }

    @Test
    void aFullNodeRefusesNewConnectionsButResumesSessions() {
        node.client().connect("known", false, 60).disconnect();
        stored.put(MemoryKind.SESSIONS, 2 * LIMIT);

        assertThat(node.client().connect("new", true, 0).all(ConnAck.class))
                .extracting(ConnAck::reason)
                .containsExactly(ReasonCode.QUOTA_EXCEEDED);
        assertThat(node.client().connect("known", false, 60).closed).isFalse();
    }

    @Test
    void aConnectionCountsWithItsTransportUntilItCloses() {
        TestClient client = node.client();
        client.transportBytes = 6_000;

        client.connect("secure", true, 0);
        assertThat(account.bytes(MemoryKind.CONNECTIONS)).isEqualTo(ClientMemory.CONNECTION_BYTES + 6_000);

        client.disconnect();
        assertThat(account.bytes(MemoryKind.CONNECTIONS)).isZero();
    }

    @Test
    void eachMebibyteOfTheLimitAdmits256PlainConnections() {
        int admitted = 0;
        while (!node.client().connect("c" + admitted, true, 0).closed) {
            admitted++;
        }

        assertThat(admitted).isEqualTo(256 * (LIMIT >> 20));
        assertThat(account.bytes()).isLessThanOrEqualTo((LIMIT + account.bytesMax()) / 2);
    }

    private void resendUpdates(TestClient client) {
        for (int id = 1; id <= 200; id++) {
            client.publish("switches/" + id, "ON", QOS, true, id, true);
            cluster.time.pass(10);
        }
    }

    @Test
    void theTopicsOfResentUpdatesCountUntilANewPublishOrTheDisconnect() {
        TestClient client = node.client().connect("gateway", false, 60);
        for (int round = 0; round < 20; round++) { // the account rounds, so a leak shows only once it adds up
            resendUpdates(client);
            assertThat(account.bytes(MemoryKind.BUFFERS)).isBetween(16_000L, 20_000L);

            client.publish("switches/1", "OFF", QOS, true, 201, false);
            cluster.time.pass(100);
            assertThat(account.bytes(MemoryKind.BUFFERS)).isZero();
        }

        resendUpdates(client);
        client.breakConnection();
        cluster.time.pass(100);

        assertThat(account.bytes(MemoryKind.BUFFERS)).isZero();
    }

    @Test
    void aClientThatKeepsOnlyTopicsDoesNotCountAsStalled() {
        TestClient gateway = node.client(0).connect("gateway", false, 60);
        resendUpdates(gateway);
        TestClient flooded = stalled(0, "flooded", 0, "t/#");

        publish("t", 150, 50_000, QOS, false);

        assertThat(flooded.closed).isTrue();
        assertThat(gateway.closed).isFalse();
    }

    @Test
    void keptTopicsThatFillTheBuffersGoBeforeALargerClientThatConsumes() {
        List<TestClient> gateways = IntStream.range(0, 40)
                .mapToObj(i -> node.client(0).connect("gateway" + i, false, 60))
                .toList();
        gateways.forEach(this::resendUpdates);
        TestClient reader = stalled(0, "reader", 0, "t/#");
        TestClient publisher = node.client().connect("publisher", true, 0);
        stored.put(MemoryKind.RETAINED, account.bytesMax() - account.bytes() - 50_000);

        IntStream.range(0, 4).forEach(i -> publisher.publish("t/" + i, "x".repeat(50_000), QOS));
        for (int i = 0; i < 8; i++) {
            cluster.time.pass(100);
            reader.acknowledgeAll();
        }

        assertThat(reader.closed).isFalse();
        assertThat(reader.payloads()).hasSize(4);
        assertThat(gateways).anyMatch(gateway -> gateway.closed);
    }

    @Test
    void aMessageCountsOnceHoweverManyClientsItWaitsFor() {
        List<TestClient> all = IntStream.range(0, 50)
                .mapToObj(i -> stalled(0, "c" + i, 0, "t/#"))
                .toList();
        publish("t", 11, 50_000, QOS, false);

        assertThat(account.bytes(MemoryKind.BUFFERS)).isBetween(500_000L, 550_000L);
        assertThat(all).noneMatch(client -> client.closed);
    }

    @Test
    void stalledConsumersAreDisconnectedBeforeALargerOneThatConsumes() {
        for (int i = 0; i < 50; i++) {
            stalled(0, "c" + i, 0, i + "/#");
            publish("" + i, 3, 50_000, QOS, false);
            cluster.time.pass(2_100); // the client pauses its publisher if memory is short
        }
        TestClient busy = stalled(0, "busy", 0, "busy/#");
        TestClient publisher = node.client().connect("publisher", true, 0);
        for (int i = 0; i < 40; i++) { // it is paused for half of these rounds
            busy.acknowledgeAll();
            busy.acknowledges = false;
            IntStream.range(0, 2).forEach(each -> publisher.publish("busy/1", "x".repeat(50_000), QOS));
            cluster.time.pass(100);
        }
        cluster.time.pass(1_000);

        assertThat(busy.closed).isFalse();
        assertThat(account.bytes()).isLessThanOrEqualTo(account.bytesMax());
        assertThat(account.largestClients(MemoryKind.BUFFERS).get(0).name()).isEqualTo("busy");
        assertThat(node.events.memoryDisconnects).isPositive();
        busy.disconnect(); // its losses are not due to memory
        assertThat(node.events.dropped).containsEntry(DropReason.SESSION_CLOSED, 3 * node.events.memoryDisconnects);
    }

    @Test
    void aSilentConsumerIsReportedAndDisconnectedOnlyWhenItsMessagesFillTheNode() {
        TestClient silent = stalled(1, "silent", 600, "t/#");
        publish("t", 1, 10, QOS, false);
        for (int i = 0; i < 11; i++) {
            cluster.time.pass(10_000);
            silent.packet(new PingReq());
        }
        assertThat(account.silentConsumers()).isZero();
        cluster.time.pass(15_000);
        assertThat(account.silentClientIds()).containsExactly("silent");
        assertThat(silent.closed).isFalse();

        heldByDeliveries = true;
        cluster.time.pass(2_000);
        assertThat(silent.closed).isTrue();
        assertThat(node.events.memoryDisconnects).isOne();
        assertThat(node.events.dropped).isEmpty();
        assertThat(account.silentConsumers()).isZero();
        assertThat(node.client().connect("silent", false, 600).payloads()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void randomConsumersStayWithinTheAccountAndReturnEverything(long seed) {
        Random random = new Random(seed);
        List<TestClient> clients = new ArrayList<>();
        for (int step = 0; step < 200; step++) {
            String topic = "t" + random.nextInt(10);
            clients.add(stalled(random.nextInt(2), "c" + random.nextInt(40), random.nextInt(5) / 4, topic + "/#"));
            TestClient other = clients.get(random.nextInt(clients.size()));
            switch (other.closed ? -1 : random.nextInt(6)) {
                case 0 -> other.writable(false);
                case 1 -> other.acknowledgeAll();
                case 2 -> other.unsubscribe(topic + "/#");
                case 3 -> other.subscribe("+/+", QoS.of(random.nextInt(3)));
                default -> {}
            }
            publish(topic, 3, 1 << random.nextInt(10, 19), QoS.of(random.nextInt(2)), random.nextInt(4) == 0);
            assertThat(account.bytes()).isLessThanOrEqualTo(account.bytesMax() + account.workingBytes());
        }
        clients.stream().filter(client -> !client.closed).forEach(TestClient::breakConnection);
        cluster.time.pass(10_000);
        cluster.tick(); // expires the persistent sessions, whose routes count too
        cluster.time.pass(100);

        assertThat(MemoryKind.values())
                .allSatisfy(
                        kind -> assertThat(account.bytes(kind)).as("%s", kind).isZero());
    }

    @Test
    void buffersShrinkPromptlyWhenStoredDataGrows() {
        for (int i = 0; i < 40; i++) {
            stalled(i % 2, "c" + i, 0, i + "/#");
            publish("" + i, 3, 50_000, QOS, false);
        }
        for (int step = 1; step <= 8; step++) {
            stored.put(MemoryKind.RETAINED, step * LIMIT / 8);
            cluster.time.pass(20);
            assertThat(account.bytes()).isLessThanOrEqualTo(account.bytesMax());
        }
    }

    private TestClient inGroups(int count) {
        TestClient member = node.client().connect("member", true, 0);
        for (int i = 0; i < count; i++) {
            member.subscribe("$share/g" + i + "/jobs", QOS);
        }
        cluster.time.pass(100);
        return member;
    }

    @Test
    void aMessageIsRejectedIfItsCopiesForAllGroupsWouldNotFit() {
        TestClient member = inGroups(200);
        TestClient publisher = node.client().connect("publisher", true, 0);

        publisher.publish("jobs", "x".repeat(50_000), QOS, false);
        publisher.publish("jobs", "x".repeat(6_000), QOS, false);
        cluster.time.pass(1_000);

        assertThat(publisher.all(PubAck.class))
                .extracting(PubAck::reason)
                .containsExactly(ReasonCode.QUOTA_EXCEEDED, ReasonCode.SUCCESS);
        assertThat(member.deliveries).hasSize(200);
        assertThat(account.bytes(MemoryKind.INCOMING)).isZero();
    }

    @Test
    void aSubscribeIsRejectedAsAWholeIfItWouldNotFit() {
        TestClient client = node.client().connect("greedy", true, 0);

        for (int count : List.of(10_000, 500)) {
            client.packet(new Subscribe(
                    count,
                    Properties.EMPTY,
                    IntStream.range(0, count)
                            .mapToObj(i -> new SubscriptionRequest("t/" + i, QOS, false, false, 0))
                            .toList()));
            cluster.time.pass(1_000);
        }

        assertThat(client.all(SubAck.class))
                .extracting(ack -> Set.copyOf(ack.reasons()))
                .containsExactly(Set.of(ReasonCode.QUOTA_EXCEEDED), Set.of(ReasonCode.GRANTED_QOS_1));
        assertThat(account.bytes(MemoryKind.INCOMING)).isZero();
    }

    @Test
    void aBurstForManyGroupsWaitsInsteadOfBeingRejected() {
        TestClient member = inGroups(40);
        List<TestClient> publishers = IntStream.range(0, 10)
                .mapToObj(i -> node.client().connect("p" + i, true, 0))
                .toList();

        publishers.forEach(publisher -> publisher.publish("jobs", "x".repeat(30_000), QOS, false));
        cluster.time.pass(5_000);

        assertThat(publishers.stream().flatMap(publisher -> publisher.all(PubAck.class).stream()))
                .extracting(PubAck::reason)
                .hasSize(10)
                .containsOnly(ReasonCode.SUCCESS);
        assertThat(member.deliveries).hasSize(400);
    }

    @Test
    void aGatewaySubscribesWhileAnImportHoldsTheFreeMemory() {
        account.addRequestBytes(account.freeForRequests());
        TestClient client = node.client().connect("gateway", true, 0);

        client.packet(new Subscribe(
                1,
                Properties.EMPTY,
                IntStream.range(0, 500)
                        .mapToObj(i -> new SubscriptionRequest("t/" + i, QOS, false, false, 0))
                        .toList()));
        cluster.time.pass(1_000);

        assertThat(client.all(SubAck.class).get(0).reasons()).containsOnly(ReasonCode.GRANTED_QOS_1);
    }
}
