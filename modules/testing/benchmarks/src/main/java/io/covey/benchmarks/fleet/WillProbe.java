package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.WireFormat;
import io.covey.benchmarks.report.NodeAddress;
import io.covey.benchmarks.report.TargetOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Measures how late delayed wills are published. An instance is a client with a will, or the subscriber to them. */
final class WillProbe implements ClientBehavior {
    /** Enough to have a will in most partitions. */
    private static final int WILLS = 64;

    private static final int DELAY_SECONDS = 1;
    private static final int VERSION = 5;
    private static final int RETAIN = 1;

    private final @Nullable String willTopic;
    private final AtomicInteger received = new AtomicInteger();
    private @Nullable Connection connection;

    private WillProbe(@Nullable String willTopic) {
        this.willTopic = willTopic;
    }

    /** Breaks connections with delayed wills, and returns how many milliseconds late the last will arrives. */
    static double latenessMillis(TargetOptions target, NodeAddress node, int timeoutSeconds)
            throws InterruptedException {
        try (LoopGroup loops = new LoopGroup(target)) {
            EventLoop loop = loops.loop(0);
            WillProbe subscriber = new WillProbe(null);
            ClientSpec subscriberSpec = new ClientSpec("will-subscriber", true, false, "will/+", 1, VERSION);
            List<Connection> subscribers = List.of(new Connection(loop, node, null, subscriberSpec, subscriber));
            List<Connection> clients = IntStream.range(0, WILLS)
                    .mapToObj(i -> new Connection(
                            loop,
                            node,
                            null,
                            new ClientSpec("will" + i, true, true, null, 1, VERSION),
                            new WillProbe("will/" + i)))
                    .toList();
            loops.connect(subscribers, 0, timeoutSeconds);
            loops.connect(clients, 0, timeoutSeconds);
            long dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(DELAY_SECONDS);
            loop.submit(() -> clients.forEach(client -> client.close("triggering the will")));
            loops.await("waiting for the delayed wills", timeoutSeconds, () -> subscriber.received.get() >= WILLS);
            double millis = (System.nanoTime() - dueNanos) / 1e6;
            loops.disconnect(subscribers, timeoutSeconds);
            return millis;
        }
    }

    @Override
    public @Nullable String willTopic() {
        return willTopic;
    }

    @Override
    public int willDelaySeconds() {
        return DELAY_SECONDS;
    }

    @Override
    public void onReady(Connection opened, boolean sessionPresent, int receiveMaximum) {
        connection = opened;
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        WireFormat.writeAck(
                Objects.requireNonNull(connection).reserve(WireFormat.ACK_BYTES), WireFormat.PUBACK, packetId);
        if ((flags & RETAIN) == 0) { // a retained will is from an earlier measurement
            received.incrementAndGet();
        }
    }

    @Override
    public void onAck(int type, int packetId, int reason) {}

    @Override
    public void onReadEnd() {}

    @Override
    public void onWritable() {}
}
