package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.WireFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads the retained statuses of every nth registered device with wildcard subscriptions, and counts the intact ones. */
final class StatusReader extends FleetClient {
    private static final int RETAINED_QOS_1 = 3;
    private static final int DUP = 8;

    private final int devices;
    private final int every;
    private final BitSet seen = new BitSet();
    private final AtomicInteger intact = new AtomicInteger();

    StatusReader(Population population, int devices, int every) {
        super(population, 0, new ClientSpec("status-reader", true, false, null, 1, RegisteredDevice.VERSION));
        this.devices = devices;
        this.every = every;
    }

    /** Returns the number of devices whose status has arrived unchanged. Thread-safe. */
    int intact() {
        return intact.get();
    }

    @Override
    long begin(long nowNanos) {
        byte[] subscribe = WireFormat.subscribe(1, RegisteredDevice.statusFilters(every), 1, RegisteredDevice.VERSION);
        connection().reserve(subscribe.length).put(subscribe);
        return nowNanos + PING_NANOS;
    }

    @Override
    long work(long nowNanos) {
        connection().ping();
        return nowNanos + PING_NANOS;
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        // Messages can follow a rejected SUBACK in the same read, when the connection is already closed.
        if (hasConnection()) {
            WireFormat.writeAck(connection().reserve(WireFormat.ACK_BYTES), WireFormat.PUBACK, packetId);
        }
        record(flags, in, payloadAt, payloadBytes);
    }

    private void record(int flags, ByteBuffer in, int payloadAt, int payloadBytes) {
        if ((flags & ~DUP) != RETAINED_QOS_1 || payloadBytes != RegisteredDevice.STATUS_BYTES) {
            return;
        }
        int id = in.getInt(payloadAt);
        if (id < 0 || id >= devices || id % every != 0 || seen.get(id)) {
            return;
        }
        RegisteredDevice device = new RegisteredDevice(id);
        byte[] topic = device.statusTopic().getBytes(StandardCharsets.UTF_8);
        // In MQTT 3.1.1, only the packet identifier is between the topic and the payload.
        if (contains(in, payloadAt - Short.BYTES - topic.length, topic) && contains(in, payloadAt, device.status())) {
            seen.set(id);
            intact.incrementAndGet();
        }
    }

    private static boolean contains(ByteBuffer in, int at, byte[] expected) {
        return at >= 0 && in.slice(at, expected.length).equals(ByteBuffer.wrap(expected));
    }

    @Override
    public void onAck(int type, int packetId, int reason) {}
}
