package io.covey.wire.channel;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Tracks the clients of one event loop that have sent part of a large packet. If partial packets exceed the node's
 * memory limit, the client with the oldest one is disconnected, since it is the slowest or has stalled. Confined to the
 * event loop.
 */
final class PartialPacketTracker {
    /** Smaller partial packets are not tracked, since any packet can be split across two reads. */
    private static final int LARGE_BYTES = 16 << 10;

    private final ConnectionGate gate;
    private final Set<MqttChannel> oldestFirst = new LinkedHashSet<>();

    PartialPacketTracker(ConnectionGate gate) {
        this.gate = gate;
    }

    /** Returns the number of bytes to account for a partial packet: 0 if it is small. */
    static int counted(int unfinishedBytes) {
        return unfinishedBytes < LARGE_BYTES ? 0 : unfinishedBytes;
    }

    /** Returns whether another client's unfinished packet began before this one's. */
    boolean hasOlder(MqttChannel channel) {
        return !oldestFirst.isEmpty() && oldestFirst.iterator().next() != channel;
    }

    /** Updates a client's partial packet size, and enforces the limit. A decrease means that a packet was completed. */
    void changed(MqttChannel channel, int before, int now) {
        if (now < before) {
            oldestFirst.remove(channel);
        }
        if (now > 0) {
            oldestFirst.add(channel);
        }
        gate.addInput(now - before);
        if (now > before && gate.isInputAboveMax()) {
            oldestFirst.iterator().next().endUnfinished();
        }
    }
}
