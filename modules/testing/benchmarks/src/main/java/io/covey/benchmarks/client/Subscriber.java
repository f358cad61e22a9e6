package io.covey.benchmarks.client;

import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Receives, checks and acknowledges one stream, over one connection or successive ones on the same loop. At QoS 2 it
 * deduplicates as the specification requires: a message whose Packet Identifier awaits PUBREL is not delivered again.
 */
public final class Subscriber implements ClientBehavior {

    private final LoopStats stats;
    private final int streamId;
    private final int qos;
    private final SequenceCheck check = new SequenceCheck();
    private final BitSet heldPacketIds = new BitSet();
    private final @Nullable Publisher peer;
    private @Nullable Connection connection;
    private boolean sessionPresent;
    private long expected = Long.MAX_VALUE;
    private long drainFromNanos;

    /** @param peer the publisher on the same loop that this subscriber throttles, or null */
    public Subscriber(LoopStats stats, int streamId, int qos, @Nullable Publisher peer) {
        this.stats = stats;
        this.streamId = streamId;
        this.qos = qos;
        this.peer = peer;
    }

    public SequenceCheck check() {
        return check;
    }

    public boolean sessionPresent() {
        return sessionPresent;
    }

    /**
     * Sets the expected message count. The times from CONNACK to the first and to the last message are
     * then recorded.
     */
    public void expect(long count) {
        expected = count;
    }

    @Override
    public void onReady(Connection ready, boolean present, int receiveMaximum) {
        connection = ready;
        sessionPresent = present;
        drainFromNanos = System.nanoTime();
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        Connection from = connection;
        int receivedQos = flags >>> 1 & 3;
        if (from == null
                || payloadBytes < PublishTemplate.PAYLOAD_HEAD_BYTES
                || in.getInt(payloadAt) != streamId
                || receivedQos != qos) {
            LoopStats.add(stats.faults, 1);
            return;
        }
        boolean held = false;
        if (receivedQos == 1) {
            WireFormat.writeAck(from.reserve(WireFormat.ACK_BYTES), WireFormat.PUBACK, packetId);
        } else if (receivedQos == 2) {
            WireFormat.writeAck(from.reserve(WireFormat.ACK_BYTES), WireFormat.PUBREC, packetId);
            held = heldPacketIds.get(packetId);
            heldPacketIds.set(packetId);
        }
        if (!held) {
            deliver(in.getLong(payloadAt + 4), in.getLong(payloadAt + 12));
        }
    }

    private void deliver(long sequence, long sentNanos) {
        if (!check.accept(sequence)) {
            return;
        }
        LoopStats.add(stats.delivered, 1);
        if (stats.measures(sentNanos)) {
            stats.delivery.record(System.nanoTime() - sentNanos);
        }
        if (peer != null) {
            peer.onDelivered();
        }
        if (check.distinct() == 1 && expected != Long.MAX_VALUE) {
            stats.firstMessage.record(System.nanoTime() - drainFromNanos);
        }
        if (check.distinct() == expected) {
            stats.drain.record(System.nanoTime() - drainFromNanos);
        }
    }

    @Override
    public void onAck(int type, int packetId, int reason) {
        if (type != WireFormat.PUBREL || connection == null) {
            LoopStats.add(stats.faults, 1);
            return;
        }
        if (heldPacketIds.get(packetId)) {
            heldPacketIds.clear(packetId);
            LoopStats.add(stats.completed, 1);
        }
        WireFormat.writeAck(connection.reserve(WireFormat.ACK_BYTES), WireFormat.PUBCOMP, packetId);
    }

    @Override
    public void onReadEnd() {
        if (peer != null) {
            peer.pump();
        }
    }

    @Override
    public void onWritable() {}
}
