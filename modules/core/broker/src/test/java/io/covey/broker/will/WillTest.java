package io.covey.broker.will;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Disconnect;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Wills are published when, and only when, a connection ends without a normal DISCONNECT. */
class WillTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestClient persistentWatcher = node.client().connect("watcher", true, 600);
    private final TestClient transientWatcher = node.client(1).connect("other", true, 0);

    @BeforeEach
    void watch() {
        persistentWatcher.subscribe("will/#", QoS.AT_LEAST_ONCE);
        transientWatcher.subscribe("will/#", QoS.AT_LEAST_ONCE);
    }

    private void pass(long millis) {
        cluster.time.pass(millis);
    }

    private static Connect.Will will(long delaySeconds) {
        return will(delaySeconds, false);
    }

    private static Connect.Will will(long delaySeconds, boolean retain) {
        return will("gone", delaySeconds, retain);
    }

    private static Connect.Will will(String text, long delaySeconds, boolean retain) {
        Properties properties = Properties.builder()
                .add(Property.WILL_DELAY_INTERVAL, delaySeconds)
                .build();
        return new Connect.Will("will/c", text.getBytes(StandardCharsets.UTF_8), QoS.AT_LEAST_ONCE, retain, properties);
    }

    private void assertPublished(int times) {
        assertThat(persistentWatcher.payloads()).hasSize(times);
        assertThat(transientWatcher.payloads()).hasSize(times);
    }

    @Test
    @DisplayName("[MQTT-3.1.2-8]")
    void aBrokenConnectionPublishesTheWillOnce() {
        TestClient client = node.client().connect("c", true, 0, will(0));

        client.breakConnection();
        pass(100);

        assertPublished(1);
        assertThat(cluster.buckets.commands(Command.FinishOutbox.class)).hasSize(1);
        cluster.tick();
        pass(100);
        assertPublished(1);
    }

    @Test
    @DisplayName("[MQTT-3.1.2-10] [MQTT-3.14.4-3]")
    void aNormalDisconnectDiscardsTheWill() {
        TestClient client = node.client().connect("c", true, 60, will(0));

        client.disconnect();
        pass(100);
        cluster.tick();
        pass(100);

        assertPublished(0);
    }

    @Test
    void aDisconnectWithWillPublishesIt() {
        TestClient client = node.client().connect("c", true, 60, will(0));

        client.packet(new Disconnect(ReasonCode.DISCONNECT_WITH_WILL, Properties.EMPTY));
        pass(100);

        assertPublished(1);
    }

    @Test
    @DisplayName("[MQTT-3.1.3-9]")
    void comingBackBeforeTheDelayCancelsTheWill() {
        TestClient client = node.client().connect("c", true, 600, will(5));
        client.breakConnection();
        pass(1_000);

        node.client().connect("c", false, 600);
        pass(10_000);
        cluster.tick();
        pass(100);

        assertPublished(0);
    }

    @Test
    void theWillIsPublishedAfterItsDelay() {
        TestClient client = node.client().connect("c", true, 600, will(5));
        client.breakConnection();
        pass(4_000);
        cluster.tick();
        pass(100);
        assertPublished(0);

        pass(1_500);
        cluster.tick();
        pass(100);

        assertPublished(1);
    }

    @Test
    @DisplayName("S3: also when the node that held the connection dies")
    void theWillOfADeadNodesConnectionIsPublished() {
        TestCluster.TestNode other = cluster.start(2, 1);
        other.client().connect("c", true, 0, will(0));

        cluster.kill(other);
        pass(200);

        assertPublished(1);
    }

    @Test
    void theWillFollowsWhatTheClientPublishedBefore() {
        TestClient client = node.client().connect("c", true, 0, will(0));
        client.publish("will/x", "before", QoS.AT_LEAST_ONCE, true);

        client.breakConnection();
        pass(100);

        assertThat(persistentWatcher.payloads()).containsExactly("before", "gone");
    }

    /** Its bucket names the will until it has heard that the will is published. By then the client may have gone on. */
    @Test
    void aPublishedWillDoesNotComeAgainWhereItsBucketNamesItOnceMore() {
        TestClient client = node.client().connect("c", true, 0, will(0));
        client.breakConnection();
        passUntilTheEndIsReported();
        holdAnswersTo(Command.Tick.class);
        cluster.deliverOutboxes();
        assertPublished(1);
        TestClient newcomer = newcomer();

        cluster.buckets.release();
        pass(100);

        assertPublished(1);
        assertThat(newcomer.payloads()).isEmpty();
    }

    @Test
    void aClientThatComesBackDoesNotWaitForAWillThatIsPublished() {
        TestClient client = node.client().connect("c", true, 0, will(0));
        client.breakConnection();
        passUntilTheEndIsReported();
        holdAnswersTo(Command.OpenSession.class);
        TestClient back = node.client();
        back.packet(new Connect(ProtocolVersion.V3_1_1, false, true, 60, Properties.EMPTY, "c", null, null, null));
        pass(100);
        assertPublished(1);
        TestClient newcomer = newcomer();

        cluster.buckets.release();
        pass(10);
        back.publish("will/c", "back", QoS.AT_LEAST_ONCE);
        pass(100);

        assertThat(persistentWatcher.payloads()).containsExactly("gone", "back");
        assertThat(transientWatcher.payloads()).containsExactly("gone", "back");
        assertThat(newcomer.payloads()).containsExactly("back");
    }

    /** The shard that has the new connection publishes the will before what the client says next. */
    @Test
    void aWillThatWasHeldUpDoesNotComeBehindWhatItsClientPublishedElsewhere() {
        loseConnectionAndHoldUpWill();
        TestClient back = cluster.start(3, 1).client().connect("c", true, 0);
        back.publish("will/c", "back", QoS.AT_LEAST_ONCE, true);
        pass(200);
        TestClient newcomer = newcomer();

        cluster.buckets.release();
        pass(100);

        assertThat(newcomer.payloads()).containsExactly("back");
        assertThat(persistentWatcher.payloads()).containsExactly("gone", "back");
        assertThat(transientWatcher.payloads()).containsExactly("gone", "back");
    }

    @Test
    void aWillThatWasHeldUpComesWhereItsClientStaysAway() {
        loseConnectionAndHoldUpWill();
        pass(200);
        assertPublished(0);

        cluster.buckets.release();
        pass(100);

        assertPublished(1);
    }

    /** Two nodes were to publish a will each, and neither has heard of it. */
    @Test
    void aWillThatWasHeldUpComesBeforeTheNextOneOfItsClient() {
        holdAnswersTo(Command.CloseSession.class);
        node.client(1).connect("c", true, 0, will("first", 0, false)).breakConnection();
        pass(200);
        holdAnswersTo(Command.OpenSession.class);
        TestCluster.TestNode other = cluster.start(2, 1);
        Connect.Will second = will("second", 0, false);
        other.client()
                .packet(new Connect(
                        ProtocolVersion.V3_1_1, false, true, 60, Properties.EMPTY, "c", second, null, null));
        pass(10);

        cluster.kill(other);
        pass(200);

        assertThat(persistentWatcher.payloads()).containsExactly("first", "second");
        assertThat(transientWatcher.payloads()).containsExactly("first", "second");
    }

    /** The answer to the first attempt to store the will is held. */
    private void loseConnectionAndHoldUpWill() {
        TestClient client = node.client().connect("c", true, 0, will(0, true));
        boolean[] held = new boolean[1];
        cluster.buckets.script = submission -> {
            boolean holds = !held[0] && submission.has(Command.StoreRetained.class);
            held[0] |= holds;
            return holds ? TestBuckets.Fault.ANSWER_HELD : TestBuckets.Fault.NONE;
        };
        client.breakConnection();
        pass(100);
        assertThat(held[0]).isTrue();
    }

    private TestClient newcomer() {
        TestClient newcomer = cluster.start(2, 1).client().connect("newcomer", true, 0);
        newcomer.subscribe("will/#", QoS.AT_LEAST_ONCE);
        return newcomer;
    }

    private void passUntilTheEndIsReported() {
        while (cluster.buckets.commands(Command.CloseSession.class).isEmpty()) {
            pass(1);
        }
        pass(1);
    }

    /** Holds the answers of the bucket of the will to these commands. */
    private void holdAnswersTo(Class<? extends Command> kind) {
        int partition = Partitions.ofClient("c", TestCluster.PARTITIONS);
        cluster.buckets.script = submission -> submission.partition() == partition && submission.has(kind)
                ? TestBuckets.Fault.ANSWER_HELD
                : TestBuckets.Fault.NONE;
    }

    @Test
    void anOrderlyStopPublishesWillsAndKeepsSessions() {
        TestClient client = node.client().connect("c", true, 60, will(0));
        client.publish("will/x", "kept", QoS.AT_LEAST_ONCE);
        boolean[] done = new boolean[1];

        cluster.time.turn(() -> node.node.stop(() -> done[0] = true));
        pass(1_000);

        assertThat(done[0]).isTrue();
        assertThat(client.closed && persistentWatcher.closed && transientWatcher.closed)
                .isTrue();
        assertThat(client.disconnected()).isNotNull();
        TestCluster.TestNode next = cluster.start(2, 1);
        TestClient back = next.client().connect("watcher", false, 600);
        pass(100);
        assertThat(back.payloads()).containsExactly("kept", "gone");
    }
}
