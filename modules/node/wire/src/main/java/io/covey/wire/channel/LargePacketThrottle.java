package io.covey.wire.channel;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Decides whether one connection may continue with a large packet. A packet is copied to the heap only when the node's large publishes in flight are below
 * their limit; until then TCP back-pressure holds the client. A packet reserves memory only once it is complete, so a client that stalls halfway blocks no
 * other. Owned by the connection's loop.
 */
final class LargePacketThrottle {
    /** Packets of this size take turns when the input buffers are half full, since concurrent uploads would otherwise exceed them together. */
    static final int TAKES_TURNS_BYTES = 2 << 20;

    /**
     * The longest total time that a packet waits for an older packet, whose client may have stalled. After that, only
     * the input buffer limit applies.
     */
    static final long TURN_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final ConnectionGate gate;
    private final AtomicLong inFlight;
    private final String listener;
    private final BooleanSupplier hasOlder;
    private boolean waited;
    private long waitedSinceNanos;
    private int reserved;

    /** @param hasOlder whether another client's unfinished packet began first */
    LargePacketThrottle(ConnectionGate gate, String listener, BooleanSupplier hasOlder) {
        this.gate = gate;
        this.inFlight = gate.publishBytes();
        this.listener = listener;
        this.hasOlder = hasOlder;
    }

    /** Returns whether the connection may read or decode its next packet. A complete packet then holds a reservation until {@link #decoded}. */
    boolean admits(int packetBytes, boolean complete) {
        if (complete ? reserve(packetBytes) : mayRead(packetBytes)) {
            return true;
        }
        if (!waited) {
            waited = true;
            waitedSinceNanos = gate.nanos();
            gate.throttled(listener);
        }
        return false;
    }

    private boolean reserve(int bytes) {
        long max = gate.publishBytesMax();
        if (inFlight.getAndUpdate(used -> used < max ? used + bytes : used) >= max) {
            return false;
        }
        reserved += bytes;
        waited = false;
        return true;
    }

    private boolean mayRead(int packetBytes) {
        if (inFlight.get() >= gate.publishBytesMax()) {
            return false;
        }
        return packetBytes < TAKES_TURNS_BYTES
                || !gate.isInputAboveHalf()
                || !hasOlder.getAsBoolean()
                || waited && gate.nanos() - waitedSinceNanos >= TURN_NANOS_MAX;
    }

    /** Releases the reservation. The broker has counted the publish by {@link #add} if it keeps it. */
    void decoded() {
        if (reserved > 0) {
            inFlight.addAndGet(-reserved);
            reserved = 0;
        }
    }

    /** Adds bytes of publishes in flight; a negative number removes them. */
    void add(int bytes) {
        inFlight.addAndGet(bytes);
    }
}
