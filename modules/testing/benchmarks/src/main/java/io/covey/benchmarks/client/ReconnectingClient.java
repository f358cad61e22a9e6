package io.covey.benchmarks.client;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client that reconnects, receives its queued messages, and immediately subscribes to several filters. */
public final class ReconnectingClient implements ClientBehavior {

    private static final int PACKET_ID = 1;

    private final LoopStats stats;
    private final List<String> filters;
    private final int qos;
    private final int version;
    private final int waiting;
    private int received;
    private boolean subscribed;
    private long readyNanos;
    private @Nullable Connection connection;

    /** @param waiting the number of queued messages for this client; their topic is one of the filters */
    public ReconnectingClient(LoopStats stats, List<String> filters, int qos, int version, int waiting) {
        this.stats = stats;
        this.filters = filters;
        this.qos = qos;
        this.version = version;
        this.waiting = waiting;
    }

    @Override
    public void onReady(Connection ready, boolean sessionPresent, int receiveMaximum) {
        connection = ready;
        byte[] subscribe = WireFormat.subscribe(PACKET_ID, filters, qos, version);
        readyNanos = System.nanoTime();
        ready.reserve(subscribe.length).put(subscribe);
    }

    @Override
    public void onSubAck() {
        stats.subscribing.record(System.nanoTime() - readyNanos);
        subscribed = true;
        countServed();
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        Connection from = connection;
        if (from == null || received == waiting || (flags >>> 1 & 3) != 1) {
            LoopStats.add(stats.faults, 1);
            return;
        }
        if (received++ == 0) {
            stats.firstMessage.record(System.nanoTime() - readyNanos);
        }
        LoopStats.add(stats.delivered, 1);
        WireFormat.writeAck(from.reserve(WireFormat.ACK_BYTES), WireFormat.PUBACK, packetId);
        countServed();
    }

    private void countServed() {
        if (subscribed && received == waiting) {
            LoopStats.add(stats.served, 1);
        }
    }

    @Override
    public void onAck(int type, int packetId, int reason) {
        LoopStats.add(stats.faults, 1);
    }

    @Override
    public void onReadEnd() {}

    @Override
    public void onWritable() {}
}
