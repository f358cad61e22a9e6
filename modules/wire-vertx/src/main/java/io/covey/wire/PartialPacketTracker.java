package io.covey.wire;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Knows which clients of one loop have sent a part of a large packet. Where such parts take too much of the node's memory, the client whose packet began first is
 * disconnected: it is the slowest, or never sends the rest. Owned by the loop.
 */
final class PartialPacketTracker {
    /** Smaller parts do not count, since every packet may come in two pieces. */
    private static final int LARGE_BYTES = 16 << 10;

    private final ConnectionGate gate;
    private final Set<MqttChannel> oldestFirst = new LinkedHashSet<>();

    PartialPacketTracker(ConnectionGate gate) {
        this.gate = gate;
    }

    /** How many of these bytes count. */
    static int counted(int unfinishedBytes) {
        return unfinishedBytes < LARGE_BYTES ? 0 : unfinishedBytes;
    }

    /** Returns whether another client's unfinished packet began before this one's. */
    boolean hasOlder(MqttChannel channel) {
        return !oldestFirst.isEmpty() && oldestFirst.iterator().next() != channel;
    }

    /** More bytes of a client's packet have come, or it is whole, and perhaps the next one has begun. */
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
