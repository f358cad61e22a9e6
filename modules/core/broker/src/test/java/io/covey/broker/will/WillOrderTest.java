package io.covey.broker.will;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.Channel;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.session.SessionOpener;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** [message ordering] A client's later messages never overtake its will, however long the will is delayed. */
class WillOrderTest {
    private static final String DEVICE = "device";
    private static final String WATCHER = "watcher";
    private static final String STATE = "device/state";
    private static final int DEVICE_PARTITION = Partitions.ofClient(DEVICE, TestCluster.PARTITIONS);
    private static final int STATE_PARTITION = Partitions.ofTopic(STATE, TestCluster.PARTITIONS);
    private static final int STALL_MILLIS = 6_000;

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestClient persistentWatcher = node.client().connect(WATCHER, true, 600);
    private final TestClient transientWatcher = cluster.start(2, 1).client().connect("other", true, 0);

    @BeforeEach
    void watch() {
        assertThat(List.of(DEVICE_PARTITION, STATE_PARTITION, Partitions.ofClient(WATCHER, TestCluster.PARTITIONS)))
                .as("the tests stall these partitions one at a time")
                .doesNotHaveDuplicates();
        persistentWatcher.subscribe("device/#", QoS.AT_LEAST_ONCE);
        transientWatcher.subscribe("device/#", QoS.AT_LEAST_ONCE);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 600})
    void theWillComesFirstWhenTheClientsBucketFailsRightAfterTheTakeover(long expirySeconds) {
        TestClient first = node.client().connect(DEVICE, true, expirySeconds, will("offline", false));
        cluster.buckets.script = submission -> submission.has(Command.Append.class) ? Fault.ANSWER_HELD : Fault.NONE;
        first.publish(STATE, "old", QoS.AT_LEAST_ONCE);
        TestClient second = node.client().connect(DEVICE, true, expirySeconds);
        pass(500); // the takeover and the will wait for "old"

        makeUnavailable(DEVICE_PARTITION);
        cluster.buckets.release();
        pass(20);
        assertThat(second.connAck()).isNotNull();
        int packetId = second.publish(STATE, "online", QoS.AT_LEAST_ONCE);
        pass(STALL_MILLIS);

        assertThat(second.pubAcks()).containsExactly(packetId);
        assertReceived("old", "offline", "online");
        recover();
        assertReceived("old", "offline", "online");
    }

    @Test
    void aRetainedWillThatCannotBeStoredHoldsBackAllTopics() {
        node.client().connect(DEVICE, true, 0, will("offline", true));
        makeUnavailable(STATE_PARTITION);
        TestClient second = node.client().connect(DEVICE, true, 0);

        int otherTopic = second.publish("device/temperature", "21", QoS.AT_LEAST_ONCE);
        int sameTopic = second.publish(STATE, "online", QoS.AT_LEAST_ONCE);
        pass(STALL_MILLIS);
        assertReceived();
        assertThat(second.closed).isFalse();

        recover();
        assertReceived("offline", "21", "online");
        assertThat(second.pubAcks()).containsExactly(otherTopic, sameTopic);
    }

    @Test
    void aWillDoesNotOvertakeAnEarlierOneThatCannotBeStored() {
        node.client().connect(DEVICE, true, 0, will("first", true));
        makeUnavailable(STATE_PARTITION);
        node.client().connect(DEVICE, true, 0, will("second", false)).breakConnection();
        pass(500);

        recover();

        assertReceived("first", "second");
    }

    @Test
    void aWillThatWaitsForAFullChannelComesFirst() {
        transientWatcher.subscribe("bulk", QoS.AT_LEAST_ONCE);
        node.client().connect(DEVICE, true, 0, will("offline", false));
        List<TestClient> bulk = IntStream.range(0, 64)
                .mapToObj(i -> node.client().connect("bulk" + i, true, 0))
                .toList();
        cluster.lost = message -> message instanceof ShardMessage.Publishes;
        for (int i = 0; i < Channel.MESSAGES_MAX; i++) {
            bulk.get(i % bulk.size()).publish("bulk", "", QoS.AT_LEAST_ONCE);
        }
        TestClient second = node.client().connect(DEVICE, true, 0);
        second.publish("unrelated", "", QoS.AT_LEAST_ONCE);
        pass(STALL_MILLIS);

        cluster.lost = message -> false;
        for (int millis = 0; millis < 3_000 && transientWatcher.payloads().isEmpty(); millis++) {
            pass(1);
        }
        pass(1);
        assertThat(persistentWatcher.payloads())
                .as("the will has not retried yet")
                .isEmpty();
        second.publish(STATE, "online", QoS.AT_LEAST_ONCE);
        pass(3_000);

        assertThat(persistentWatcher.payloads()).containsExactly("offline", "online");
        assertThat(transientWatcher.payloads()).endsWith("offline", "online");
    }

    /** The lookup finds the client on a dead node, and the next command of the same batch moves it to the will's shard. */
    @Test
    void aWillIsNotLeftToAnotherShardWhileItsClientConnectsHere() {
        // With the topic's shape known, the lookup follows the storing of the will immediately.
        node.client(1).connect("earlier", true, 0).publish(STATE, "unknown", QoS.AT_LEAST_ONCE, true);
        pass(100);
        persistentWatcher.got.clear();
        transientWatcher.got.clear();
        cluster.buckets.script = submission -> {
            if (submission.has(Command.NodeDeparted.class)) {
                return Fault.REQUEST_LOST;
            }
            boolean held = submission.has(Command.StoreRetained.class) || submission.has(Command.OpenSession.class);
            return held ? Fault.ANSWER_HELD : Fault.NONE;
        };
        TestClient first = node.client(1).connect(DEVICE, true, 0, will("offline", true));
        cluster.buckets.release();
        pass(20);
        first.breakConnection();
        pass(200);
        TestCluster.TestNode dying = cluster.start(3, 1);
        dying.client().connect(DEVICE, true, 0);
        cluster.kill(dying);
        node.client(1).connect(DEVICE, true, 0).publish(STATE, "online", QoS.AT_LEAST_ONCE);

        cluster.buckets.script =
                submission -> submission.has(Command.NodeDeparted.class) ? Fault.REQUEST_LOST : Fault.NONE;
        cluster.buckets.release();
        pass(200);

        assertThat(cluster.buckets.submissions)
                .anyMatch(batch -> batch.has(Command.DescribeSession.class) && batch.has(Command.OpenSession.class));
        assertReceived("offline", "online");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWillComesBeforeThePublishOfAConnectionThatEndsImmediately(boolean disconnects) {
        node.client().connect(DEVICE, true, 0, will("offline", false));

        TestClient second = node.client();
        cluster.buckets.script =
                submission -> submission.has(Command.OpenSession.class) ? Fault.ANSWER_HELD : Fault.NONE;
        second.packets(connect(null), publish("online"));
        pass(20);
        if (disconnects) {
            second.disconnect();
        } else {
            second.breakConnection();
        }
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        pass(100);

        assertReceived("offline", "online");
        assertThat(node.client(1).connect(DEVICE, true, 0).connAck()).isNotNull();
    }

    @Test
    void aConnectionThatIsTakenOverInTheSameBatchDoesNotWaitForItsOwnWill() {
        node.client().connect(DEVICE, true, 600).disconnect(); // the second CONNECT joins the confirmation of the first
        pass(20);
        TestClient second = node.client();

        cluster.time.turn(() -> {
            node.client().packets(connect(will("offline", false)), publish("first"));
            second.packets(connect(null), publish("second"));
        });
        pass(100);

        assertThat(cluster.buckets.submissions)
                .anyMatch(submission -> submission.batch().commands().stream()
                                .filter(Command.OpenSession.class::isInstance)
                                .count()
                        == 2);
        assertThat(second.connAck()).isNotNull();
        assertReceived("first", "offline", "second");
    }

    /** The subscriber is on a shard that had none at the first attempt: the will's own, or a third one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWillThatIsPublishedAgainDoesNotFollowLaterMessages(boolean onTheWillsShard) {
        TestCluster.TestNode other = cluster.start(3, 1);
        TestCluster.TestNode first = cluster.start(4, 1);
        first.client().connect(DEVICE, true, 0, will("offline", false));
        cluster.buckets.script =
                submission -> submission.has(Command.FinishOutbox.class) ? Fault.REQUEST_LOST : Fault.NONE;
        TestClient second = first.client().connect(DEVICE, true, 0);
        pass(200);
        assertReceived("offline");
        String lateId = IntStream.range(0, 100)
                .mapToObj(i -> "late" + i)
                .filter(id -> Partitions.ofClient(id, TestCluster.PARTITIONS) != DEVICE_PARTITION)
                .findFirst()
                .orElseThrow();
        TestClient late = (onTheWillsShard ? first : other).client().connect(lateId, true, 0);
        late.subscribe("device/#", QoS.AT_LEAST_ONCE, 2);
        second.publish(STATE, "online", QoS.AT_LEAST_ONCE);
        pass(100);

        pass(SessionOpener.MILLIS_MAX); // from this age on, a will is not left to the shard that has its client
        cluster.deliverOutboxes();

        assertThat(late.payloads()).containsExactly("online");
        assertReceived("offline", "online");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWillThatIsPublishedAgainDoesNotFollowANewerRetainedMessage(boolean onTheRepeatingShard) {
        TestCluster.TestNode other = cluster.start(3, 1);
        TestCluster.TestNode first = cluster.start(4, 1);
        first.client().connect(DEVICE, true, 0, will("offline", true));
        transientWatcher.disconnect();
        cluster.buckets.script =
                submission -> submission.has(Command.FinishOutbox.class) ? Fault.REQUEST_LOST : Fault.NONE;
        first.client().connect(DEVICE, true, 0).publish(STATE, "online", QoS.AT_LEAST_ONCE, true);
        pass(200);
        TestClient late = (onTheRepeatingShard ? node : other).client().connect("late", true, 0);
        late.subscribe("device/#", QoS.AT_LEAST_ONCE);

        pass(SessionOpener.MILLIS_MAX);
        cluster.deliverOutboxes();

        assertThat(cluster.buckets.commands(Command.StoreRetained.class))
                .filteredOn(store -> store.origin() != null)
                .hasSize(2);
        assertThat(late.payloads()).containsExactly("online");
    }

    @Test
    void aWillThatIsStoredAfterASubscribeFollowsTheValueThatItReplaces() {
        TestClient device = node.client(1).connect(DEVICE, true, 0, will("offline", true));
        device.publish(STATE, "online", QoS.AT_LEAST_ONCE, true);
        pass(100);
        cluster.buckets.inject(Command.StoreRetained.class, Fault.REQUEST_LOST);
        device.breakConnection();
        pass(100);
        TestClient late = cluster.start(3, 1).client().connect("late", true, 0);
        late.subscribe("device/#", QoS.AT_LEAST_ONCE);

        recover();

        assertThat(late.payloads()).containsExactly("online", "offline");
    }

    private static Connect connect(Connect.@Nullable Will will) {
        return new Connect(ProtocolVersion.V5, false, true, 60, Properties.EMPTY, DEVICE, will, null, null);
    }

    private static Publish publish(String payload) {
        return new Publish(
                false, QoS.AT_LEAST_ONCE, false, STATE, 1, Properties.EMPTY, payload.getBytes(StandardCharsets.UTF_8));
    }

    private static Connect.Will will(String payload, boolean retain) {
        return new Connect.Will(
                STATE, payload.getBytes(StandardCharsets.UTF_8), QoS.AT_LEAST_ONCE, retain, Properties.EMPTY);
    }

    private void makeUnavailable(int partition) {
        cluster.buckets.script = submission -> submission.partition() == partition ? Fault.REFUSED : Fault.NONE;
    }

    private void recover() {
        cluster.buckets.script = submission -> Fault.NONE;
        pass(1_000);
    }

    private void pass(long millis) {
        cluster.time.pass(millis);
    }

    private void assertReceived(String... payloads) {
        assertThat(persistentWatcher.payloads()).containsExactly(payloads);
        assertThat(transientWatcher.payloads()).containsExactly(payloads);
    }
}
