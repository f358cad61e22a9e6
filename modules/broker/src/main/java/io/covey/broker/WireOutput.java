package io.covey.broker;

import io.covey.bucket.QueueLimits;
import io.covey.bucket.Result;
import io.covey.connection.PacketOutput;
import io.covey.protocol.ControlPacket;
import io.covey.protocol.Delivery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends packets to one client until its connection is closed, and stops reading from it while there is no room. Owned by the shard's loop. */
final class WireOutput implements PacketOutput {
    private final ClientConnection wire;
    private final BrokerEvents events;
    private final DeliveryProgress progress;
    private final ShardConnection client;
    private boolean wanted = true;
    private boolean paused;
    private boolean reads = true;
    private boolean closed;

    WireOutput(ShardConnection client, ClientConnection wire, BrokerEvents events, DeliveryProgress progress) {
        this.client = client;
        this.wire = wire;
        this.events = events;
        this.progress = progress;
    }

    @Override
    public void send(ControlPacket packet) {
        if (!closed) {
            Tracer tracer = client.tracer();
            if (tracer != null) {
                tracer.told(client.name(), packet);
            }
            wire.send(packet);
        }
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        if (!closed) {
            if (!SystemTopics.isOne(delivery.message().topic())) { // the broker's own messages are nobody's traffic
                events.publishSent(delivery.qos(), delivery.message().payload().length);
            }
            Tracer tracer = client.tracer();
            if (tracer != null) {
                tracer.sent(client.name(), delivery, packetId, dup);
            }
            wire.sendPublish(delivery, packetId, dup, topicAlias);
        }
        progress.sent(delivery, dup);
    }

    /** See {@link ClientConnection#addPublishBytes}. */
    void addPublishBytes(int bytes) {
        wire.addPublishBytes(bytes);
    }

    void resumed(List<Result.Receipt> received) {
        wire.resumed(received);
    }

    /** Whether the client takes more. */
    boolean isWritable() {
        return wire.isWritable();
    }

    @Override
    public void reading(boolean on) {
        wanted = on;
        apply();
    }

    /** Stops reading for want of room; false when it is stopped for that already. */
    boolean pause() {
        boolean first = !paused;
        paused = true;
        apply();
        return first;
    }

    /** There is room again. */
    void resume() {
        paused = false;
        apply();
    }

    private void apply() {
        boolean now = wanted && !paused;
        if (now != reads && !closed) {
            reads = now;
            wire.reading(now);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            wire.close();
        }
    }

    /** The wire is gone. */
    void lost() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    /** Whether it is the node's own. */
    boolean isOwn() {
        return wire.isOwn();
    }

    /** Whether operators who follow messages see those of this client. */
    boolean isTraced() {
        return wire.isTraced();
    }

    /** Limits of the session's queue. */
    QueueLimits queueLimits() {
        return wire.queueLimits();
    }

    String remoteAddress() {
        return wire.remoteAddress();
    }

    @Nullable
    String certificateRevocation() {
        return wire.certificateRevocation();
    }

    /** Who is at the other end. */
    Peer peer() {
        return new Peer(wire.remoteAddress(), wire.listener(), wire.certificate(), wire.certifiedName());
    }

    String listener() {
        return wire.listener();
    }
}
