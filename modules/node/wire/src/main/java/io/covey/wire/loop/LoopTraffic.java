package io.covey.wire.loop;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the packets and bytes of one event loop's connections. Only that loop writes, so it needs no atomic addition; any thread may read. */
public final class LoopTraffic {
    private final AtomicLong packetsReceived = new AtomicLong();
    private final AtomicLong packetsSent = new AtomicLong();
    private final AtomicLong bytesReceived = new AtomicLong();
    private final AtomicLong bytesSent = new AtomicLong();

    public void packetReceived() {
        add(packetsReceived, 1);
    }

    public void packetSent(int bytes) {
        add(packetsSent, 1);
        add(bytesSent, bytes);
    }

    public void bytesReceived(int bytes) {
        add(bytesReceived, bytes);
    }

    private static void add(AtomicLong counter, long by) {
        counter.setOpaque(counter.getPlain() + by);
    }

    /** Returns the number of control packets received. */
    public long packetsReceived() {
        return packetsReceived.getOpaque();
    }

    /** Returns the number of control packets sent, including those not flushed yet. */
    public long packetsSent() {
        return packetsSent.getOpaque();
    }

    /** Returns the number of MQTT bytes received, excluding TLS and WebSocket overhead. */
    public long bytesReceived() {
        return bytesReceived.getOpaque();
    }

    /** Returns the number of MQTT bytes sent, excluding TLS and WebSocket overhead. */
    public long bytesSent() {
        return bytesSent.getOpaque();
    }
}
