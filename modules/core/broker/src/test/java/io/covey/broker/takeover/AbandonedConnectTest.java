package io.covey.broker.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** [per-client ordering] A CONNECT that a stalled node applies late does not undo the client's later connection. */
@NullMarked
class AbandonedConnectTest {
    private static final long STALLED = 2;

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode healthy = cluster.start(1, 1);
    private final TestCluster.TestNode stalled = cluster.start(STALLED, 1);
    private final TestClient backend = healthy.client().connect("backend", true, 0);

    @BeforeEach
    void createSession() {
        visit();
    }

    private void visit() {
        TestClient device = healthy.client().connect("device", false, 600);
        device.subscribe("command", QoS.AT_LEAST_ONCE);
        device.disconnect();
        cluster.time.pass(20);
    }

    /** Blocks the stalled node's batches from the given attempt to open a session on. */
    private void stallAt(int attempt) {
        int[] attempts = {0};
        cluster.buckets.script = submission -> submission.batch().sender().node() == STALLED
                        && submission.has(Command.OpenSession.class)
                        && ++attempts[0] >= attempt
                ? Fault.REQUEST_LOST
                : Fault.NONE;
    }

    private void resume() {
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.time.pass(1_000);
    }

    @ParameterizedTest
    @CsvSource({"true, 600, 1", "true, 600, 2", "false, 0, 1", "false, 0, 2"})
    void theSessionKeepsItsMessages(boolean cleanStart, long expirySeconds, int attempt) {
        stallAt(attempt);
        stalled.client().connect("device", cleanStart, expirySeconds).breakConnection();
        visit();
        backend.publish("command", "kept", QoS.AT_LEAST_ONCE);

        resume();

        assertThat(healthy.client().connect("device", false, 600).payloads()).containsExactly("kept");
    }

    @Test
    void itsDelayedWillIsNotPublished() {
        backend.subscribe("state", QoS.AT_LEAST_ONCE);
        Properties delay =
                Properties.builder().add(Property.WILL_DELAY_INTERVAL, 1).build();
        Connect.Will will = new Connect.Will("state", "offline".getBytes(UTF_8), QoS.AT_LEAST_ONCE, false, delay);
        stallAt(1);
        stalled.client().connect("device", false, 600, will).breakConnection();
        visit();

        resume();
        cluster.time.pass(2_000);
        cluster.deliverOutboxes();

        assertThat(backend.payloads()).isEmpty();
    }

    @Test
    void aClientThatWaitsIsAcceptedHoweverLate() {
        stallAt(1);
        TestClient device = stalled.client().connect("device", true, 600);
        cluster.time.pass(10_000);

        resume();

        assertThat(device.all(ConnAck.class)).singleElement().satisfies(connAck -> {
            assertThat(connAck.reason().isError()).isFalse();
            assertThat(connAck.sessionPresent()).isFalse();
        });
    }

    @Test
    void packetsBehindTheConnectAreProcessed() {
        backend.subscribe("state", QoS.AT_LEAST_ONCE);
        stallAt(1);
        TestClient device = stalled.client().connect("device", true, 600);
        device.publish("state", "sent", QoS.AT_MOST_ONCE);
        device.breakConnection();

        resume();

        assertThat(backend.payloads()).containsExactly("sent");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClosedConnectDoesNotBeatTheNextOneOnItsShard(boolean cleanStart) {
        backend.subscribe("state", QoS.AT_LEAST_ONCE);
        stallAt(1);
        TestClient first = stalled.client().connect("device", true, 600);
        first.publish("state", "sent", QoS.AT_MOST_ONCE);
        first.disconnect();
        first.breakConnection();
        TestClient second = stalled.client().connect("device", cleanStart, 600);
        TestClient third = stalled.client().connect("device", cleanStart, 600);

        resume();

        assertThat(backend.payloads()).containsExactly("sent");
        assertThat(second.closed).isTrue();
        assertThat(third.all(ConnAck.class)).extracting(ConnAck::sessionPresent).containsExactly(!cleanStart);
        assertThat(third.closed).isFalse();
    }

    @Test
    void anOrdinaryResumeTakesOneCommand() {
        cluster.buckets.submissions.clear();

        visit();

        assertThat(cluster.buckets.commands(Command.OpenSession.class)).hasSize(1);
    }
}
