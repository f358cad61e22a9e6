package io.covey.broker;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.broker.spi.InProcessClient;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.SelfTestClient;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An internal client that checks whether the node serves: it sends CONNECT, a QoS 1 PUBLISH and DISCONNECT. From the
 * event loop on, its packets take the same path as any client's. Its session is in one partition, and its PUBLISH
 * deletes a nonexistent retained message in another, so both depend on owners, backups and disks. It is not
 * authenticated and appears in no metric.
 *
 * <p>Created by {@link Node#test}. Confined to the shard's event loop unless a method notes otherwise.
 */
public final class SelfTest {
    private static final byte[] NOTHING = {};

    private final EventLoop loop;
    private final int shard;
    private final int sessionPartition;
    private final int topicPartition;
    private final int partitions;
    private final long number;
    private final LoopbackConnection wire;
    private volatile State state = State.CONNECTING;
    private volatile @Nullable ReasonCode refusal;

    /** The progress of the test. */
    private enum State {
        CONNECTING,
        PUBLISHING,
        ANSWERED,
        REFUSED
    }

    /**
     * Receives the broker's packets. The connection is the caller, so the next packet is submitted to the event loop
     * instead of being sent directly.
     */
    private final class LoopbackConnection extends InProcessClient {
        LoopbackConnection(EventLoop loop) {
            super(loop, "");
        }

        void open(Function<ClientConnection, ClientInput> to, Connect connect) {
            connect(to, connect);
        }

        @Override
        public boolean isOwn() {
            return true;
        }

        @Override
        public void send(ControlPacket packet) {
            if (packet instanceof ConnAck ack) {
                // A rejection because of a quota also proves that the node responds.
                answered(ack.reason(), State.PUBLISHING);
                if (state == State.PUBLISHING) {
                    loop.submit(SelfTest.this::publish);
                }
            } else if (packet instanceof PubAck ack) {
                answered(ack.reason(), State.ANSWERED);
                loop.submit(SelfTest.this::disconnect);
            } else if (packet instanceof Disconnect disconnect) {
                answered(disconnect.reason(), State.REFUSED);
            }
        }

        @Override
        public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
            throw new IllegalStateException("unexpected PUBLISH: the self-test client has no subscriptions");
        }

        @Override
        public void close() {
            if (!isOver()) {
                refused(ReasonCode.UNSPECIFIED_ERROR);
            }
            super.close();
        }
    }

    /**
     * @param sessionPartition the partition of the client id
     * @param topicPartition the partition of the topic
     * @param partitions the partition count
     * @param number unique among the shard's tests
     */
    SelfTest(EventLoop loop, int shard, int sessionPartition, int topicPartition, int partitions, long number) {
        this.loop = loop;
        this.wire = new LoopbackConnection(loop);
        this.shard = shard;
        this.sessionPartition = sessionPartition;
        this.topicPartition = topicPartition;
        this.partitions = partitions;
        this.number = number;
    }

    /** Appends a counter to a name until it hashes to the wanted partition. */
    private static String name(String begins, IntPredicate fits) {
        int tries = 0;
        while (!fits.test(tries)) {
            tries++;
        }
        return begins + tries;
    }

    /** Connects. Runs on the shard's event loop. */
    void begin(long node, Function<ClientConnection, ClientInput> broker) {
        String begins = Long.toHexString(node) + "/" + shard + "/" + number + "/";
        String clientId = SelfTestClient.id(name(
                begins,
                tried -> Partitions.ofClient(SelfTestClient.id(begins + tried), partitions) == sessionPartition));
        wire.open(
                broker, new Connect(ProtocolVersion.V5, false, true, 0, Properties.EMPTY, clientId, null, null, null));
    }

    private void publish() {
        String topic = name(
                SelfTestClient.TOPIC,
                tried -> Partitions.ofTopic(SelfTestClient.TOPIC + tried, partitions) == topicPartition);
        wire.packet(new Publish(false, QoS.AT_LEAST_ONCE, true, topic, 1, Properties.EMPTY, NOTHING));
    }

    private void disconnect() {
        wire.packet(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
    }

    private void answered(ReasonCode reason, State next) {
        if (reason == ReasonCode.QUOTA_EXCEEDED) {
            state = State.ANSWERED;
        } else if (reason.isError()) {
            refused(reason);
        } else {
            state = next;
        }
    }

    private void refused(ReasonCode reason) {
        refusal = reason;
        state = State.REFUSED;
    }

    /** Cancels the test. Thread-safe. */
    public void abort() {
        loop.submit(wire::drop);
    }

    /** Returns whether all packets got a response. Thread-safe. */
    public boolean isAnswered() {
        return state == State.ANSWERED;
    }

    /** Returns whether the test has finished. Thread-safe. */
    public boolean isOver() {
        State now = state;
        return now == State.ANSWERED || now == State.REFUSED;
    }

    /** Describes the pending request for the operator. Thread-safe. */
    @Override
    public String toString() {
        boolean publishes = state == State.PUBLISHING;
        ReasonCode refused = refusal;
        return (publishes ? "a PUBLISH" : "a CONNECT") + " at event loop " + shard + " for partition "
                + (publishes ? topicPartition : sessionPartition) + (refused == null ? "" : " (" + refused + ")");
    }
}
