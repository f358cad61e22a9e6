package io.covey.bridge;

import io.covey.control.EventLoop;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.codec.PacketDecoder;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.wire.remote.RemoteInput;
import io.covey.wire.remote.RemoteOutput;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** A TCP connection between the bridge and the {@link ModelRemote}. What the bridge sends passes the strict decoder. */
final class ModelLink implements RemoteOutput {
    final ProtocolVersion version;
    private final ManualLoop time;
    private final EventLoop bridgeLoop;
    private final ModelRemote remote;
    private final RemoteInput bridge;
    private final long latencyMicros;
    private final PacketDecoder decoder = new PacketDecoder(1 << 28);
    private final ArrayDeque<ControlPacket> unread = new ArrayDeque<>();
    private boolean reads = true;
    private boolean closedByBridge;
    private boolean closedByRemote;
    private boolean cut;

    ModelLink(ManualLoop time, EventLoop bridgeLoop, ModelRemote remote, ProtocolVersion version, RemoteInput bridge) {
        this.time = time;
        this.bridgeLoop = bridgeLoop;
        this.remote = remote;
        this.version = version;
        this.bridge = bridge;
        latencyMicros = remote.latencyMicros;
    }

    @Override
    public void send(ControlPacket packet) {
        if (closedByBridge) {
            return;
        }
        ByteWriter out = new ByteWriter(64);
        PacketEncoder.encode(packet, version, out);
        ControlPacket decoded = decoder.decode(ByteBuffer.wrap(out.toByteArray()));
        time.schedule(latencyMicros, () -> {
            if (!cut && !closedByRemote) {
                remote.receive(this, decoded, out.size());
            }
        });
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup) {
        Message message = delivery.message();
        send(new Publish(
                dup,
                delivery.qos(),
                delivery.retain(),
                message.topic(),
                packetId,
                message.properties(),
                message.payload()));
    }

    @Override
    public void reading(boolean on) {
        reads = on;
        bridgeLoop.submit(this::read);
    }

    private void read() {
        while (reads && !cut && !closedByBridge && !unread.isEmpty()) {
            remote.responsesInFlight.remove(unread.peek());
            bridge.packet(unread.remove());
        }
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void close() {
        if (!closedByBridge) {
            notifyBridge(0);
            closedByBridge = true;
            time.schedule(latencyMicros, () -> remote.closed(this));
        }
    }

    void toBridge(ControlPacket packet) {
        if (!closedByRemote) {
            bridgeLoop.schedule(latencyMicros, () -> {
                unread.add(packet);
                read();
            });
        }
    }

    /** Closes the remote broker's end; the bridge still gets what was sent before. */
    void closeRemoteEnd() {
        closedByRemote = true;
        remote.closed(this);
        notifyBridge(latencyMicros);
    }

    /** Breaks the connection; packets in flight are lost in both directions. */
    void cut() {
        cut = true;
        closeRemoteEnd();
    }

    private void notifyBridge(long delayMicros) {
        bridgeLoop.schedule(delayMicros, () -> {
            closedByBridge = true;
            bridge.lost("it has closed the connection");
        });
    }
}
