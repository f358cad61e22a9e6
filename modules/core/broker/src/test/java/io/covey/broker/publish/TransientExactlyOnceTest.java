package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.memory.MemoryKind;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.memory.StoredMemory;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PubRel;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backend with a transient session reads a fleet that publishes at QoS 2. */
@Tag("slow")
class TransientExactlyOnceTest {
    private static final long LIMIT_BYTES = 64 << 20;
    /** More publishers than a shard can track as unfinished within that limit. */
    private static final int FLEET = 9_000;
    /** More publishers with long client ids than a shard tracks without charging them. */
    private static final int CHARGED_FLEET = 2_000;

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode first = cluster.start(1, 1);
    private final TestCluster.TestNode second = cluster.start(2, 1);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRetryAfterTheWholeFleetHasPublishedIsNotDelivered(boolean onSameShard) {
        for (TestCluster.TestNode each : List.of(first, second)) {
            each.node.accountTo(new NodeAccount(LIMIT_BYTES, LIMIT_BYTES, StoredMemory.NONE));
        }
        TestClient backend = (onSameShard ? first : second).client().connect("backend", true, 0);
        backend.subscribe("t", QoS.EXACTLY_ONCE);
        cluster.time.pass(50);
        TestClient interrupted = first.client().connect("interrupted", true, 3_600);
        cluster.time.pass(50);
        interrupted.acknowledges = false;
        interrupted.publish("t", "once", QoS.EXACTLY_ONCE, false, 1, false);
        cluster.time.pass(50);
        interrupted.breakConnection();

        for (int i = 0; i < FLEET; i++) {
            TestClient device = first.client().connect("d".repeat(500) + i, true, 3_600);
            device.publish("t", "other", QoS.EXACTLY_ONCE);
            cluster.time.pass(20);
            device.disconnect();
        }
        second.client().connect("interrupted", false, 3_600).publish("t", "once", QoS.EXACTLY_ONCE, false, 1, true);
        cluster.time.pass(100);

        assertThat(backend.payloads()).filteredOn("once"::equals).hasSize(1);
        assertThat(backend.payloads()).hasSize(FLEET + 1);
    }

    /** The connection that completes a flow does not know which shards have recorded it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void flowsThatEndAfterTheirConnectionAreReleased(boolean sessionIsDeleted) {
        NodeAccount account = new NodeAccount(LIMIT_BYTES, LIMIT_BYTES, StoredMemory.NONE);
        second.node.accountTo(account);
        TestClient backend = second.client().connect("backend", true, 0);
        backend.subscribe("t", QoS.EXACTLY_ONCE);
        cluster.time.pass(50);
        long before = account.bytes(MemoryKind.CONNECTIONS);

        publishWithoutRelease("interrupted", "once");
        for (int i = 0; i < CHARGED_FLEET; i++) {
            String clientId = "d".repeat(1_000) + i;
            publishWithoutRelease(clientId, "other");
            TestClient device = first.client().connect(clientId, sessionIsDeleted, sessionIsDeleted ? 0 : 3_600);
            device.packet(new PubRel(1, ReasonCode.SUCCESS, Properties.EMPTY));
            cluster.time.pass(5);
            device.disconnect();
        }
        assertThat(account.bytes(MemoryKind.CONNECTIONS)).isGreaterThan(before);

        for (int i = 0; i < 11; i++) {
            backend.packet(new PingReq());
            cluster.time.pass(30_000);
        }

        assertThat(account.bytes(MemoryKind.CONNECTIONS)).isEqualTo(before);
        first.client().connect("interrupted", false, 3_600).publish("t", "once", QoS.EXACTLY_ONCE, false, 1, true);
        cluster.time.pass(100);
        assertThat(backend.payloads()).containsOnlyOnce("once").hasSize(CHARGED_FLEET + 1);
    }

    private void publishWithoutRelease(String clientId, String payload) {
        TestClient device = first.client().connect(clientId, true, 3_600);
        device.acknowledges = false;
        device.publish("t", payload, QoS.EXACTLY_ONCE, false, 1, false);
        cluster.time.pass(5);
        device.breakConnection();
    }
}
