package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.NoOpEvents;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.TenantTraffic;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.control.MembershipView;
import io.covey.control.NodeLifecycle;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A tenant is billed for the deliveries to its own clients, and not for those to the operator's backend. */
class TenantTrafficTest extends NoOpEvents implements NodeLifecycle {
    private final VirtualTime time = new VirtualTime();
    private final List<String> counted = new ArrayList<>();

    @Test
    void countsEachDeliveryToTheTenantsClients() {
        Node node = start();
        TestClient device = client(node, "device");
        TestClient backend = client(node, "backend");
        device.subscribe("data", QoS.AT_LEAST_ONCE);
        backend.subscribe("$tenants/acme/data", QoS.AT_LEAST_ONCE);
        time.pass(100);

        device.publish("data", "abc", QoS.AT_LEAST_ONCE);
        time.pass(100);

        assertThat(device.payloads()).containsExactly("abc");
        assertThat(backend.payloads()).containsExactly("abc");
        assertThat(counted).containsExactlyInAnyOrder("acme received 3", "acme sent 3");
    }

    private TestClient client(Node node, String clientId) {
        return new TestClient(time, wire -> node.connect(0, wire)).connect(clientId, true, 0);
    }

    private Node start() {
        TestBuckets buckets = new TestBuckets(time, TestCluster.PARTITIONS, BucketLimits.DEFAULT);
        buckets.members.add(1L);
        Authenticator authenticator = (connect, peer, answer) -> {
            Namespace namespace = connect.clientId().equals("backend") ? Namespace.ALL : Namespace.of("acme");
            answer.accept(AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, namespace)));
        };
        Node node = new Node(
                NodeSettings.SINGLE,
                1,
                List.of(time.loop()),
                shard -> buckets.gateway(),
                (target, message) -> restart("a message for " + target),
                authenticator,
                this,
                this);
        node.start(new MembershipView(1, List.of(1L), List.of(), FormatVersion.NEWEST));
        time.pass(1_000);
        return node;
    }

    @Override
    public TenantTraffic trafficOf(String tenant) {
        return (received, bytes) -> counted.add(tenant + (received ? " received " : " sent ") + bytes);
    }

    @Override
    public void serving() {}

    @Override
    public void restart(String reason) {
        throw new AssertionError(reason);
    }
}
