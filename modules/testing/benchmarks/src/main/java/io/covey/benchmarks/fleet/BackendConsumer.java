package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.WireFormat;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/** A consumer with a persistent session, which records the messages of the devices. */
final class BackendConsumer extends FleetClient {
    private final List<BitSet> received;

    /** @param received the sequence numbers that all consumers have received, by device */
    BackendConsumer(Population population, int index, boolean group, List<BitSet> received) {
        super(
                population,
                index,
                new ClientSpec(
                        "backend" + index,
                        false,
                        true,
                        group ? "$share/backend/data/#" : "data/" + index + "/#",
                        1,
                        population.target.version));
        this.received = received;
    }

    @Override
    long begin(long nowNanos) {
        return nowNanos + PING_NANOS;
    }

    @Override
    long work(long nowNanos) {
        connection().ping();
        return nowNanos + PING_NANOS;
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        WireFormat.writeAck(connection().reserve(WireFormat.ACK_BYTES), WireFormat.PUBACK, packetId);
        BitSet ofDevice = received.get(in.getInt(payloadAt));
        int sequence = (int) in.getLong(payloadAt + Integer.BYTES);
        Interval current = population.current;
        if (ofDevice.get(sequence)) {
            current.duplicates++;
            return;
        }
        current.reordered += sequence < ofDevice.length() ? 1 : 0;
        ofDevice.set(sequence);
        current.delivered++;
        current.deliveryLatency.record(System.nanoTime() - in.getLong(payloadAt + Integer.BYTES + Long.BYTES));
    }

    @Override
    public void onAck(int type, int packetId, int reason) {}
}
