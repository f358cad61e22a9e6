package io.covey.benchmarks.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.WireFormat;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.NodeAddress;
import io.covey.benchmarks.report.TargetOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The baseline of the sinks benchmark: a process that subscribes, and writes batches to a target from a second thread.
 * It acknowledges a message on receipt, which is faster than a sink's guarantee but loses the buffer in a crash.
 */
final class BatchingSubscriber implements ClientBehavior {
    static final String READY = "subscribed";

    /** The length of the last topic level, which is the device's name. */
    static final int DEVICE_CHARS = 10;

    private static final int BATCH_SIZE = 1_000;
    private static final int BUFFERED_MAX = 100_000;
    private static final long LINGER_MILLIS = 20;

    /** The bytes between the topic and the payload in MQTT 5: the Packet Identifier, and an empty property list. */
    private static final int AFTER_TOPIC_BYTES = 3;

    private final BlockingQueue<BenchTarget.Reading> buffer = new ArrayBlockingQueue<>(BUFFERED_MAX);
    private @Nullable Connection connection;

    /** Runs until it is killed. The arguments are the broker, the Topic Filter, the target and its address. */
    public static void main(String[] args) throws InterruptedException {
        BenchTarget.Writer writer = BenchTarget.valueOf(args[2]).writer(args[3]);
        TargetOptions options = new TargetOptions();
        options.roundByDefault(1_000);
        options.handshakesByDefault(1);
        try (LoopGroup loops = new LoopGroup(options)) {
            BatchingSubscriber subscriber = new BatchingSubscriber();
            // MQTT 5 lets it announce a Receive Maximum of 65,535, so the broker's default window is no bottleneck.
            ClientSpec spec = new ClientSpec("batching-subscriber", true, false, args[1], 1, 5);
            Connection connection = new Connection(loops.loop(0), NodeAddress.parse(args[0]), null, spec, subscriber);
            loops.connect(List.of(connection), 0, options.connectTimeoutSeconds);
            System.out.println(READY);
            while (connection.closeReason() == null) {
                loops.requireLoops();
                subscriber.writeBatch(writer);
            }
            throw new DriverFailure(String.valueOf(connection.closeReason()));
        }
    }

    private void writeBatch(BenchTarget.Writer writer) throws InterruptedException {
        if (buffer.size() < BATCH_SIZE) {
            TimeUnit.MILLISECONDS.sleep(LINGER_MILLIS);
        }
        List<BenchTarget.Reading> batch = new ArrayList<>(BATCH_SIZE);
        if (buffer.drainTo(batch, BATCH_SIZE) > 0) {
            writer.write(batch);
        }
    }

    @Override
    public void onReady(Connection ready, boolean sessionPresent, int receiveMaximum) {
        connection = ready;
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        byte[] device = new byte[DEVICE_CHARS];
        byte[] payload = new byte[payloadBytes];
        in.get(payloadAt - AFTER_TOPIC_BYTES - DEVICE_CHARS, device).get(payloadAt, payload);
        try {
            buffer.put(new BenchTarget.Reading(new String(device, UTF_8), System.currentTimeMillis(), payload));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DriverFailure("interrupted while the buffer was full");
        }
        WireFormat.writeAck(
                Objects.requireNonNull(connection).reserve(WireFormat.ACK_BYTES), WireFormat.PUBACK, packetId);
    }

    @Override
    public void onAck(int type, int packetId, int reason) {
        throw new DriverFailure("the subscriber got an acknowledgement, although it does not publish");
    }

    @Override
    public void onReadEnd() {}

    @Override
    public void onWritable() {}
}
