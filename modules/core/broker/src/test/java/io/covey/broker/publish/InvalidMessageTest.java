package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.Tracer;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantResource;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.share.Shortage;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An invalid MQTT 3 message is acknowledged only if its dead letter is stored. */
@NullMarked
class InvalidMessageTest implements MessageValidator {
    private Namespace namespace = Namespace.ALL;
    private final TestCluster cluster = new TestCluster()
            .with((connect, peer, reply) ->
                    reply.accept(AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, this.namespace))));
    private final TestCluster.TestNode node = cluster.start(1, 1);

    @Override
    public boolean matches(String topic) {
        return !topic.equals("free");
    }

    @Override
    public Violation validate(SinkInput input, @Nullable Tracer tracer) {
        return new Violation(ReasonCode.PAYLOAD_FORMAT_INVALID, "too hot", false, true);
    }

    private TestClient connect(ProtocolVersion version) {
        node.node.validateWith(() -> this);
        TestClient device = node.client(0);
        device.packet(new Connect(version, false, false, 60, Properties.EMPTY, "device", null, null, null));
        cluster.time.pass(20);
        return device;
    }

    private TestClient subscriber(String filter) {
        TestClient backend = node.client(0).connect("backend", true, 0);
        backend.subscribe(filter, QoS.AT_LEAST_ONCE);
        return backend;
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.time.pass(900);
            cluster.deliverOutboxes();
        }
    }

    private static Publish packet(int packetId, String topic) {
        return new Publish(false, QoS.AT_LEAST_ONCE, false, topic, packetId, Properties.EMPTY, new byte[] {'1'});
    }

    private List<DeclarationCommand.AppendDeadLetter> letters() {
        return cluster.buckets.commands(DeclarationCommand.AppendDeadLetter.class);
    }

    private TestClient publish(ProtocolVersion version) {
        TestClient device = connect(version);
        device.publish("t", "300", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
        return device;
    }

    @Test
    void theLetterHasThePublisherAndTheCause() {
        assertThat(publish(ProtocolVersion.V3_1_1).pubAcks()).hasSize(1);

        assertThat(cluster.buckets.commands(DeclarationCommand.AppendDeadLetter.class))
                .singleElement()
                .extracting(append -> MessageLetter.decode(append.letter()))
                .extracting("reason", "clientId")
                .containsExactly("too hot", "device");
    }

    @Test
    void anMqtt5PublisherKeepsItsMessage() {
        publish(ProtocolVersion.V5);

        assertThat(cluster.buckets.commands(DeclarationCommand.AppendDeadLetter.class))
                .isEmpty();
    }

    @Test
    void fullDeadLettersCloseTheConnection() {
        node.node.state().setDeadLetterBudget(new DeadLetterBudget() {
            @Override
            public long limitForInvalid(String publisher, long bytes) {
                return 0;
            }
        });

        TestClient backend = subscriber("#");
        TestClient device = connect(ProtocolVersion.V3_1_1);

        device.packets(packet(1, "t"), packet(2, "free"), packet(3, "t"));
        cluster.time.pass(100);

        assertThat(device.pubAcks()).isEmpty();
        assertThat(device.closed).isTrue();
        assertThat(backend.payloads()).isEmpty();
        assertThat(letters()).hasSize(1);
    }

    @Test
    void laterMessagesFollowAStoredLetter() {
        TestClient backend = subscriber("#");
        TestClient device = connect(ProtocolVersion.V3_1_1);

        device.packets(packet(1, "t"), packet(2, "t"), packet(3, "free"));
        cluster.time.pass(100);

        assertThat(device.pubAcks()).containsExactly(1, 2, 3);
        assertThat(backend.payloads()).hasSize(1);
    }

    @Test
    void aReusedPacketIdentifierIsValidated() {
        TestClient backend = subscriber("t");
        TestClient first = connect(ProtocolVersion.V3_1_1);
        first.acknowledges = false;
        first.publish("free", "valid", QoS.EXACTLY_ONCE, false, 1, false);
        cluster.time.pass(100);
        first.breakConnection();

        connect(ProtocolVersion.V3_1_1).publish("t", "300", QoS.EXACTLY_ONCE, false, 1, true);
        cluster.time.pass(100);

        assertThat(backend.payloads()).isEmpty();
        assertThat(letters()).hasSize(1);
    }

    @Test
    void aDeletedTenantGetsNoLetter() {
        node.node.limitTenants(new TenantQuotas(TenantQuota.UNLIMITED, Map.of(), Set.of("acme"), Set.of("acme")));
        passSeconds(3);
        TestClient device = connect(ProtocolVersion.V3_1_1);

        device.packet(packet(1, Namespace.of("acme").topic("t")));
        cluster.time.pass(100);

        assertThat(device.pubAcks()).hasSize(1);
        assertThat(letters()).isEmpty();
    }

    @Test
    void aTenantsQuotaLimitsItsLetters() {
        namespace = Namespace.of("acme");
        TenantQuota quota = new TenantQuota(Map.of(TenantResource.QUEUED_BYTES, 1L), false);
        node.node.limitTenants(new TenantQuotas(quota, Map.of(), Set.of(), Set.of()));
        TestClient device = publish(ProtocolVersion.V3_1_1);
        passSeconds(3);

        device.publish("t", "300", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);

        assertThat(letters()).hasSize(1);
        assertThat(device.pubAcks()).hasSize(1);
        assertThat(device.closed).isTrue();
    }

    @Test
    void noLetterIsStoredBehindAMessageForABlockedTopic() {
        TestClient abandoned = node.client(0).connect("abandoned", true, 3_600);
        abandoned.subscribe("free", QoS.AT_LEAST_ONCE);
        abandoned.disconnect();
        TestClient device = connect(ProtocolVersion.V3_1_1);
        device.packet(packet(1, "free"));
        cluster.time.pass(50);
        BitSet all = new BitSet();
        all.set(0, TestCluster.PARTITIONS);
        node.node.shortages(List.of(
                new Shortage("limit", all, Collections.nCopies(3, new Shortage.Share(0, Map.of())))));
        cluster.time.pass(50);

        device.packets(packet(2, "free"), packet(3, "t"));
        cluster.time.pass(100);

        assertThat(device.pubAcks()).containsExactly(1);
        assertThat(device.closed).isTrue();
        assertThat(letters()).isEmpty();
    }
}
