package io.covey.broker.retained;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantResource;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The last acknowledged update of a topic stays its retained value, however it was retried, deferred or batched. */
class ResentUpdateTest {
    private static final String TOPIC = "$tenants/acme/switch";

    private final TestCluster cluster = new TestCluster()
            .atFormat(FormatVersion.NEWEST)
            .with((connect, peer, answer) ->
                    answer.accept(AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, Namespace.ALL))));
    private final TestCluster.TestNode node = cluster.start(1, 2);

    @Test // [MQTT-3.3.1-5]
    void aResentQos1UpdateDoesNotOutlastTheQos2UpdateAfterIt() {
        TestClient first = bridge();
        first.acknowledges = false;
        first.publish(TOPIC, "ON", QoS.AT_LEAST_ONCE, true, 1, false);
        first.publish(TOPIC, "OFF", QoS.EXACTLY_ONCE, true, 2, false);
        pass(1);
        first.breakConnection();

        TestClient second = bridge();
        second.publish(TOPIC, "ON", QoS.AT_LEAST_ONCE, true, 1, true);
        second.publish(TOPIC, "OFF", QoS.EXACTLY_ONCE, true, 2, true);
        pass(1);

        assertThat(retained(TOPIC)).containsExactly("OFF");
    }

    @Test // [MQTT-4.3.3-10]
    void resentUpdatesOfOtherTopicsDoNotRestoreAReplacedQos2Update() {
        for (boolean resend : List.of(false, true)) {
            TestClient client = bridge();
            client.acknowledges = false;
            for (int id = 1; id <= 200; id++) {
                client.publish(TOPIC + "/" + id, "ON", QoS.AT_LEAST_ONCE, true, id, resend);
                pass(id % 20 == 0 ? 1 : 0);
            }
            client.publish(TOPIC, "ON", QoS.EXACTLY_ONCE, true, 201, resend);
            pass(1);
            client.breakConnection();
            if (!resend) {
                assertThat(retained(TOPIC)).containsExactly("ON");
                node.client().connect("other", true, 0).publish(TOPIC, "OFF", QoS.AT_LEAST_ONCE, true);
            }
        }

        assertThat(retained(TOPIC)).containsExactly("OFF");
    }

    @Test // [MQTT-3.3.2-5]
    void anUpdateThatExpiresWhileItIsDeferredEndsTheOldValue() {
        TestClient slow = node.client(1).connect("slow", false, 3_600);
        slow.subscribe(TOPIC, QoS.AT_LEAST_ONCE);
        slow.writable(false);
        node.client().connect("other", true, 0).publish(TOPIC, "ON", QoS.AT_LEAST_ONCE, true);
        node.node.limitTenants(
                new TenantQuotas(new TenantQuota(Map.of(TenantResource.QUEUED_BYTES, 1L), false), Map.of()));
        pass(3);
        Properties expiring =
                Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 5).build();

        bridge().packet(new Publish(false, QoS.AT_LEAST_ONCE, true, TOPIC, 1, expiring, "OFF".getBytes(UTF_8)));
        pass(1);
        assertThat(retained(TOPIC)).containsExactly("ON");
        pass(10);

        assertThat(retained(TOPIC)).isEmpty();
    }

    @Test
    void aSinkStoresABatchForOneTopicWithoutARoundTripForEach() {
        List<SinkPort.Republished> rows =
                IntStream.rangeClosed(1, 256).mapToObj(this::row).toList();
        List<String> outcomes = new ArrayList<>();
        cluster.buckets.submissions.clear();

        cluster.time.turn(() -> node.node.sinkPorts().get(0).republish("$sink/copy/0", rows, recording(outcomes)));
        pass(3);

        assertThat(outcomes).containsExactly("published");
        assertThat(cluster.buckets.submissions)
                .filteredOn(batch -> batch.has(Command.StoreRetained.class))
                .hasSizeLessThan(8);
        assertThat(retained("latest")).containsExactly("256");
    }

    private SinkPort.Republished row(int position) {
        byte[] payload = Integer.toString(position).getBytes(UTF_8);
        long nowMillis = cluster.time.loop().clusterMillis();
        Message message =
                new Message("latest", payload, QoS.AT_LEAST_ONCE, true, Properties.EMPTY, nowMillis, Message.NEVER);
        return new SinkPort.Republished(position, new SinkInput(message, "c", Identity.NONE, "", List.of()));
    }

    private static SinkPort.RepublishCallback recording(List<String> outcomes) {
        return new SinkPort.RepublishCallback() {
            @Override
            public void published() {
                outcomes.add("published");
            }

            @Override
            public void rejected(int published, QuotaReason reason) {
                outcomes.add(reason.name());
            }

            @Override
            public void invalid(int published, String reason) {
                outcomes.add(reason);
            }

            @Override
            public void unavailable(int published, String reason) {
                outcomes.add(reason);
            }
        };
    }

    private TestClient bridge() {
        TestClient client = node.client();
        client.source = MessageSource.BRIDGE;
        return client.connect("bridge", false, 3_600);
    }

    private List<String> retained(String topic) {
        TestClient reader = node.client().connect("reader", true, 0);
        reader.subscribe(topic, QoS.AT_MOST_ONCE);
        reader.disconnect();
        return reader.payloads();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.time.pass(950);
            cluster.tick();
            cluster.deliverOutboxes();
        }
    }
}
