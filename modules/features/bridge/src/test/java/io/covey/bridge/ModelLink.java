package io.covey.bridge;

import io.covey.control.EventLoop;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.codec.PacketDecoder;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.packet.Connect;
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

    /** Whether the link drops everything, and neither side is notified. */
    boolean silent;

    private final ModelPipe up;
    private final ModelPipe down;
    private final ArrayDeque<Part> unsent = new ArrayDeque<>();
    private long allowance = UNLIMITED;
    private long receivedBytes;
    private long bytesUntilReset;
    private long keepAliveMillis;
    private long heardMillis;

    private record Part(int bytes, Runnable arrived) {}

    ModelLink(ManualLoop time, EventLoop bridgeLoop, ModelRemote remote, ProtocolVersion version, RemoteInput bridge) {
        this.time = time;
        this.bridgeLoop = bridgeLoop;
        this.remote = remote;
        this.version = version;
        this.bridge = bridge;
        latencyMicros = remote.latencyMicros;
        bytesUntilReset = remote.bytesUntilReset.getAsLong();
        up = new ModelPipe(time, remote, bytes -> {
            heardMillis = remote.countsPartialPackets && !silent ? time.monotonicMillis() : heardMillis;
            return carry(bytes) && !closedByRemote;
        });
        down = new ModelPipe(bridgeLoop, remote, bytes -> {
            boolean arrives = carry(bytes);
            receivedBytes += arrives ? bytes : 0;
            return arrives;
        });
    }

    private boolean carry(int bytes) {
        if (cut || silent) {
            return false;
        }
        remote.carriedBytes += bytes;
        bytesUntilReset -= bytes;
        if (bytesUntilReset < 0) {
            cut();
        }
        return !cut;
    }

    /** Makes the remote broker close the connection after one and a half times the Keep Alive without a packet. */
    private void checkKeepAlive() {
        long leftMillis = heardMillis + keepAliveMillis * 3 / 2 - time.monotonicMillis();
        if (closedByRemote || (closedByBridge && !silent)) {
            return;
        }
        if (leftMillis > 0) {
            time.schedule(leftMillis * 1_000, this::checkKeepAlive);
        } else {
            closeRemoteEnd();
        }
    }

    @Override
    public long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public void allowBytes(long bytes) {
        allowance = bytes == UNLIMITED || allowance == UNLIMITED ? bytes : allowance + bytes;
        transmit();
    }

    private void transmit() {
        while (allowance > 0 && !unsent.isEmpty()) {
            Part part = unsent.remove();
            int bytes = (int) Math.min(part.bytes, allowance);
            allowance -= allowance == UNLIMITED ? 0 : bytes;
            up.send(bytes, bytes == part.bytes ? part.arrived : () -> {});
            if (bytes < part.bytes) {
                unsent.addFirst(new Part(part.bytes - bytes, part.arrived));
            }
        }
    }

    @Override
    public void send(ControlPacket packet) {
        if (closedByBridge) {
            return;
        }
        ByteWriter out = new ByteWriter(64);
        PacketEncoder.encode(packet, version, out);
        ControlPacket decoded = decoder.decode(ByteBuffer.wrap(out.toByteArray()));
        if (out.size() > remote.packetBytesMax) { // a broker reads the size from the fixed header
            unsent.add(new Part(2, this::closeRemoteEnd));
            unsent.add(new Part(out.size() - 2, () -> {}));
        } else {
            unsent.add(new Part(out.size(), () -> arrived(decoded)));
        }
        transmit();
    }

    private void arrived(ControlPacket packet) {
        heardMillis = time.monotonicMillis();
        if (packet instanceof Connect connect && connect.keepAliveSeconds() > 0) {
            keepAliveMillis = connect.keepAliveSeconds() * 1_000L;
            checkKeepAlive();
        }
        remote.receive(this, packet);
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
            time.schedule(up.drainMicros(), () -> {
                if (!silent) {
                    closedByRemote = true;
                    remote.closed(this);
                }
            });
        }
    }

    void toBridge(ControlPacket packet) {
        if (!closedByRemote) {
            down.send(ModelRemote.size(packet), () -> {
                unread.add(packet);
                read();
            });
        }
    }

    /** Closes the remote broker's end; the bridge still gets what was sent before. */
    void closeRemoteEnd() {
        closedByRemote = true;
        remote.closed(this);
        if (!silent) {
            notifyBridge(cut ? latencyMicros : down.drainMicros());
        }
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
