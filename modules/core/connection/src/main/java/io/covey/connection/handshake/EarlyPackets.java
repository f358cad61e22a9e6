package io.covey.connection.handshake;

import io.covey.protocol.PacketType;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** Buffers the packets that arrive before the session is open, in order. Allocated lazily. */
final class EarlyPackets {
    /** The number of buffered packets at which reading pauses. */
    static final int PACKETS_MAX = 32;

    /** The buffered payload size at which reading pauses. */
    static final int PAYLOAD_BYTES_MAX = 64 * 1024;

    private @Nullable ArrayDeque<ControlPacket> packets;
    private long payloadBytes;

    /** Adds a packet even if the buffer is full, because packets that were already read must not be lost. */
    void add(ControlPacket packet) {
        if (packets == null) {
            packets = new ArrayDeque<>(4);
        }
        packets.add(packet);
        if (packet.type() == PacketType.PUBLISH) {
            payloadBytes += ((Publish) packet).payload().length;
        }
    }

    boolean isEmpty() {
        return packets == null || packets.isEmpty();
    }

    /** Returns whether reading must pause. */
    boolean isFull() {
        return packets != null && packets.size() >= PACKETS_MAX || payloadBytes >= PAYLOAD_BYTES_MAX;
    }

    /** Removes and returns the oldest packet, or null if there is none. */
    @Nullable
    ControlPacket poll() {
        return packets == null ? null : packets.poll();
    }

    /** Discards all packets. */
    void clear() {
        packets = null;
        payloadBytes = 0;
    }
}
