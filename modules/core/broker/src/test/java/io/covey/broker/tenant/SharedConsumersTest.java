package io.covey.broker.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkQueueReader;
import io.covey.broker.sink.SinkRouter;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.SinkTracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two tenants share their publishers and one consumer. Whatever limits acme, beta is served [tenant isolation]. */
class SharedConsumersTest {
    private static final int MESSAGES = 10;
    private static final QoS QOS = QoS.AT_LEAST_ONCE;
    private static final String SINK = "$sink/db/0";

    private final TestCluster cluster = new TestCluster()
            .with((connect, peer, answer) -> answer.accept(AuthenticationStep.success(
                    new IsolatedPermissions(Permissions.ALL, namespaceOf(connect.clientId())))));
    private final TestCluster.TestNode first = cluster.start(1, 2);
    private final TestCluster.TestNode second = cluster.start(2, 2);
    private final Map<String, TestClient> publishers = new HashMap<>();
    private final List<String> accepted = new ArrayList<>();
    private long position;

    enum Way {
        DEVICE,
        BACKEND,
        KAFKA,
        MQTT3_BACKEND,
        BRIDGE,
        REPUBLISH,
        DELAYED;

        /** Returns whether a rejected message would be retried ahead of those of other tenants. */
        boolean isOrdered() {
            return this != DEVICE && this != BACKEND && this != KAFKA;
        }
    }

    /** An outgoing bridge is a session too. */
    enum Receiver {
        SESSION,
        GROUP,
        TRANSIENT,
        SINK
    }

    private static Namespace namespaceOf(String clientId) {
        return clientId.contains("@") ? Namespace.of(clientId.substring(clientId.indexOf('@') + 1)) : Namespace.ALL;
    }

    static Stream<Arguments> table() {
        List<String> states = Stream.concat(
                        Stream.of(TenantResource.values()).map(Enum::name), Stream.of("SUSPENDED", "DELETED"))
                .toList();
        return Stream.of(Way.values())
                .flatMap(way -> Stream.of(Receiver.values())
                        .flatMap(receiver -> states.stream().map(state -> Arguments.of(way, receiver, state))));
    }

    @ParameterizedTest
    @MethodSource("table")
    @Tag("slow")
    void oneTenantsLimitDelaysNoOtherTenantAndLosesNothing(Way way, Receiver receiver, String state) {
        limit(TenantQuotas.UNLIMITED);
        Supplier<List<String>> consume = stalled(receiver);
        publish(Way.DEVICE, "acme", "acme first");
        if (way == Way.DELAYED) {
            publishAll(way);
            limit(quotas(state));
        } else {
            limit(quotas(state));
            publishAll(way);
        }
        pass(6);

        assertThat(of("beta", accepted)).hasSize(MESSAGES);
        assertThat(first.node.tenants().of("beta").shared().deferring()).isFalse();
        boolean isFull = state.equals("QUEUED_BYTES") || state.equals("RETAINED_BYTES");
        if (isFull) {
            assertThat(of("acme", accepted)).hasSize(way.isOrdered() ? 1 + MESSAGES : 1);
            assertThat(first.node.tenants().of("acme").shared().deferredMessages())
                    .isEqualTo(way.isOrdered() ? MESSAGES : 0);
        }
        assertThat(of("beta", consume.get())).isEqualTo(of("beta", accepted));

        limit(TenantQuotas.UNLIMITED);
        pass(8);
        assertThat(of("acme", consume.get()))
                .isEqualTo(state.equals("DELETED") ? List.of("acme first") : of("acme", accepted));
        assertThat(first.node.tenants().of("acme").used(TenantResource.QUEUED_BYTES))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deferredMessagesSurviveTheLossOfEitherNode(boolean losesFirst) {
        stalled(Receiver.SESSION);
        publish(Way.DEVICE, "acme", "acme first");
        limit(quotas("QUEUED_BYTES"));
        publishAll(Way.BRIDGE);
        pass(5);

        cluster.kill(losesFirst ? first : second);
        TestClient backend = (losesFirst ? second : first).client().connect("consumer", false, 3_600);
        pass(20);

        assertThat(of("acme", backend.payloads())).hasSize(1 + MESSAGES).isEqualTo(of("acme", accepted));
    }

    @Test
    void aFullDeferredQueueRejects() {
        stalled(Receiver.SESSION);
        publish(Way.DEVICE, "acme", "acme first");
        limit(quotas("QUEUED_BYTES"));
        publishAll(Way.BRIDGE);
        first.node.shareQueueSpace(() -> new QueueSpace(0, 1_000));
        pass(3);

        publish(Way.BRIDGE, "beta", "beta last");
        publish(Way.BRIDGE, "acme", "acme last");

        assertThat(accepted).contains("beta last").doesNotContain("acme last");
    }

    @Test
    void withoutQuotasAFullNodeStopsTheLargestTenant() {
        stalled(Receiver.GROUP);
        publish(Way.DEVICE, "acme", "x".repeat(60_000));
        publish(Way.DEVICE, "beta", "beta first");
        second.node.shareQueueSpace(() -> new QueueSpace(61_000, 100_000));
        limit(TenantQuotas.UNLIMITED);

        publishAll(Way.DEVICE);

        assertThat(of("acme", accepted)).isEmpty();
        assertThat(of("beta", accepted)).hasSize(1 + MESSAGES);
    }

    @ParameterizedTest
    @CsvSource({
        "$tenants/acme/q,$tenants/acme/r,false",
        "$tenants/acme/q,r,false",
        "$tenants/acme/q,$tenants/beta/r,true",
        "q,$tenants/beta/r,true",
        "q,$delayed/1/$tenants/beta/r,true"
    })
    void aResponseTopicCannotPointIntoAnotherTenant(String topic, String response, boolean rejected) {
        TestClient client = first.client().connect("backend", true, 0);

        client.packet(new Publish(
                false,
                QOS,
                false,
                topic,
                1,
                Properties.builder().add(Property.RESPONSE_TOPIC, response).build(),
                new byte[1]));
        cluster.time.pass(20);

        assertThat(client.all(PubAck.class).get(0).reason().isError()).isEqualTo(rejected);
    }

    @Test
    void anOfflineSessionMovesIntoATenantWithItsQueue() {
        TestClient device = first.client().connect("meter", false, 3_600);
        device.subscribe("data/#", QOS);
        device.fails = "0"::equals;
        TestClient backend = second.client().connect("backend", true, 0);
        List<String> outcomes = new ArrayList<>();
        first.node.adoptSession("meter", Namespace.of("acme"), outcomes::add);
        for (int i = 0; i < 4; i++) {
            backend.publish("data/x", Integer.toString(i), QOS);
            pass(1);
            if (i == 1) {
                device.disconnect();
            }
        }

        first.node.adoptSession("meter", Namespace.of("acme"), outcomes::add);
        pass(1);
        backend.publish("$tenants/acme/data/x", "4", QOS);
        backend.publish("data/x", "outside", QOS);

        assertThat(outcomes).containsExactly("the client is connected", "");
        assertThat(first.client().connect("meter", false, 0).connAck().sessionPresent())
                .isFalse();
        cluster.with((connect, peer, answer) -> answer.accept(
                AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, Namespace.of("acme")))));
        assertThat(cluster.start(3, 1).client().connect("meter", false, 3_600).payloads())
                .containsExactly("0", "2", "3", "4");
    }

    private static List<String> of(String tenant, List<String> payloads) {
        return payloads.stream().filter(payload -> payload.startsWith(tenant)).toList();
    }

    private static TenantQuotas quotas(String state) {
        Set<String> acme = Set.of("acme");
        return switch (state) {
            case "SUSPENDED" -> new TenantQuotas(TenantQuota.UNLIMITED, Map.of(), acme, Set.of());
            case "DELETED" -> new TenantQuotas(TenantQuota.UNLIMITED, Map.of(), acme, acme);
            default ->
                new TenantQuotas(
                        TenantQuota.UNLIMITED,
                        Map.of(
                                "acme",
                                new TenantQuota(
                                        Map.of(TenantResource.valueOf(state), state.equals("BYTE_RATE") ? 50L : 1L),
                                        false)));
        };
    }

    private void limit(TenantQuotas quotas) {
        cluster.nodes.values().forEach(each -> each.node.limitTenants(quotas));
        pass(3);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.time.pass(900);
            cluster.deliverOutboxes();
        }
    }

    /** Creates a consumer that takes nothing until the result is called, which returns all that it has received. */
    private Supplier<List<String>> stalled(Receiver receiver) {
        if (receiver == Receiver.SINK) {
            return new StalledSink();
        }
        TestClient client = second.client().connect("consumer", false, receiver == Receiver.TRANSIENT ? 0 : 3_600);
        client.subscribe((receiver == Receiver.GROUP ? "$share/workers/" : "") + "$tenants/+/data/#", QOS);
        client.writable(false);
        return () -> {
            client.writable(true);
            cluster.time.pass(200);
            return client.payloads();
        };
    }

    private void publishAll(Way way) {
        for (int i = 0; i < MESSAGES; i++) {
            publish(way, "acme", "acme " + i);
            publish(way, "beta", "beta " + i);
        }
    }

    /** Publishes a retained message on a new topic, and waits for the outcome. */
    private void publish(Way way, String tenant, String payload) {
        String topic = (way == Way.DEVICE ? "" : "$tenants/" + tenant + "/") + "data/" + ++position;
        if (way == Way.REPUBLISH || way == Way.KAFKA) {
            publishFromPort(way, topic, payload);
            return;
        }
        TestClient client = publishers.computeIfAbsent(
                way == Way.DEVICE ? "device@" + tenant : "publisher", id -> connect(way, id));
        client.got.clear();
        client.publish((way == Way.DELAYED ? "$delayed/5/" : "") + topic, payload, QOS, true);
        for (int i = 0; i < 200 && client.got.isEmpty(); i++) {
            cluster.time.pass(20);
        }
        assertThat(client.closed).isFalse();
        if (!client.all(PubAck.class).get(0).reason().isError()) {
            accepted.add(payload);
        }
    }

    private TestClient connect(Way way, String clientId) {
        TestClient client = first.client(1);
        client.source = way == Way.BRIDGE ? MessageSource.BRIDGE : MessageSource.CLIENT;
        client.packet(new Connect(
                way == Way.MQTT3_BACKEND ? ProtocolVersion.V3_1_1 : ProtocolVersion.V5,
                false,
                true,
                0,
                Properties.EMPTY,
                clientId,
                null,
                null,
                null));
        cluster.time.pass(20);
        return client;
    }

    private void publishFromPort(Way way, String topic, String payload) {
        SinkPort port = first.node.sinkPorts().get(1);
        Message message = new Message(
                topic,
                payload.getBytes(StandardCharsets.UTF_8),
                QOS,
                true,
                Properties.EMPTY,
                port.loop().clusterMillis(),
                Message.NEVER);
        SinkInput input = new SinkInput(message, "origin", Identity.NONE, "", List.of());
        SinkPort.RepublishCallback outcome = new SinkPort.RepublishCallback() {
            @Override
            public void published() {
                accepted.add(payload);
            }

            @Override
            public void rejected(int published, QuotaReason reason) {
                assertThat(way).as("a source keeps a dead letter").isEqualTo(Way.KAFKA);
                assertThat(reason).isEqualTo(QuotaReason.TENANT);
            }

            @Override
            public void invalid(int published, String reason) {
                assertThat(reason).contains("deleted");
            }

            @Override
            public void unavailable(int published, String reason) {
                throw new AssertionError(reason);
            }
        };
        cluster.time.turn(() -> {
            if (way == Way.KAFKA) {
                port.publishRecords(
                        "source",
                        List.of(new SinkPort.Numbered(new DeduplicationId("k:in", 0, position, position), input)),
                        outcome);
            } else {
                port.republish("$sink/copy/0", List.of(new SinkPort.Republished(position, input)), outcome);
            }
        });
        cluster.time.pass(20);
    }

    private final class StalledSink implements SinkRouter, SinkQueueReader.Listener, Supplier<List<String>> {
        private final List<String> rows = new ArrayList<>();
        private SinkQueueReader reader;

        StalledSink() {
            cluster.nodes.values().forEach(each -> each.node.sinkPorts().forEach(port -> port.setRouter(this)));
        }

        @Override
        public boolean matches(String topic) {
            return topic.contains("/data/");
        }

        @Override
        public QuotaReason evaluate(SinkInput input, List<Command.AppendToSinks.Row> output, SinkTracer tracer) {
            output.add(new Command.AppendToSinks.Row(SINK, input.message()));
            return null;
        }

        @Override
        public List<String> get() {
            SinkPort port = second.node.sinkPorts().get(0);
            cluster.time.turn(() -> port.listQueues(Partitions.ofClient(SINK, port.partitions()), queues -> {
                for (Result.SinkQueueList.Queue queue : queues) {
                    if (reader == null && queue.id().equals(SINK)) {
                        reader = port.open(queue, 100, this);
                    }
                }
            }));
            cluster.time.pass(200);
            return rows;
        }

        @Override
        public void opened(long incarnation, long epoch) {
            assertThat(rows).isEmpty();
        }

        @Override
        public void received(long sequence, Message message) {
            rows.add(new String(message.payload(), StandardCharsets.UTF_8));
            cluster.time.after(10, () -> reader.acknowledge(sequence, sequence));
        }

        @Override
        public void fenced() {
            throw new AssertionError("the queue has no other worker");
        }
    }
}
