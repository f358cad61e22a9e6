package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.TargetOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Queues broadcasts or commands for the registered devices. It uses MQTT 5 to see rejections, and never resends,
 * so that a device must receive each message once.
 */
final class BacklogPublisher implements ClientBehavior {
    private static final int VERSION = 5;
    private static final int COMMAND_PUBLISHERS = 12;
    private static final int FIRST_ERROR = 0x80;

    private final Work work;
    private int window;
    private int lastPacketId;
    private @Nullable Connection connection;

    /** The messages that the publishers of one event loop share. */
    private static final class Work {
        final int total;
        final IntFunction<PublishTemplate> messages;
        final AtomicInteger acknowledged = new AtomicInteger();
        int sent;

        Work(int total, IntFunction<PublishTemplate> messages) {
            this.total = total;
            this.messages = messages;
        }
    }

    private BacklogPublisher(Work work, int window) {
        this.work = work;
        this.window = window;
    }

    /** Publishes to the topic that all devices subscribe to, each message after the PUBACK of the previous one. */
    static void broadcast(TargetOptions target, FleetBacklog backlog, int count) throws InterruptedException {
        int first = backlog.queued();
        run(
                target,
                "broadcasts",
                1,
                1,
                new Work(count, i -> message(RegisteredDevice.BROADCAST_TOPIC, first + i, FleetBacklog.EVERYONE)));
        backlog.addQueued(count);
    }

    /** Publishes one command to each device, with this window for each publisher. */
    static void command(TargetOptions target, FleetBacklog backlog, int window) throws InterruptedException {
        int position = backlog.queued();
        run(
                target,
                "commands",
                COMMAND_PUBLISHERS,
                window,
                new Work(backlog.devices(), id -> message(new RegisteredDevice(id).commandTopic(), position, id)));
        backlog.addQueued(1);
    }

    private static PublishTemplate message(String topic, int position, int addressee) {
        return PublishTemplate.constant(topic, 1, FleetBacklog.payload(position, addressee), VERSION);
    }

    private static void run(TargetOptions target, String name, int publishers, int window, Work work)
            throws InterruptedException {
        try (LoopGroup loops = new LoopGroup(target)) {
            List<Connection> connections = IntStream.range(0, publishers)
                    .mapToObj(i -> new Connection(
                            loops.loop(0),
                            target.node(i),
                            null,
                            ClientSpec.publisher(name + i, VERSION),
                            new BacklogPublisher(work, window)))
                    .toList();
            loops.connect(connections, 0, target.connectTimeoutSeconds);
            new ProgressWatch("queuing " + name, work.total, target.connectTimeoutSeconds)
                    .await(loops, work.acknowledged::get, () -> work.acknowledged.get() == work.total);
            if (work.acknowledged.get() < work.total) {
                throw new DriverFailure(
                        "only " + work.acknowledged + " of " + work.total + " " + name + " were acknowledged");
            }
            loops.disconnect(connections, target.connectTimeoutSeconds);
        }
    }

    @Override
    public void onReady(Connection opened, boolean sessionPresent, int receiveMaximum) {
        connection = opened;
        window = Math.min(window, receiveMaximum);
    }

    @Override
    public void onAck(int type, int packetId, int reason) {
        if (reason >= FIRST_ERROR) {
            throw new DriverFailure("a message for the offline devices was rejected with reason " + reason);
        }
        window++;
        work.acknowledged.incrementAndGet();
    }

    @Override
    public void onReadEnd() {
        for (; connection != null && window > 0 && work.sent < work.total; window--) {
            PublishTemplate message = work.messages.apply(work.sent++);
            lastPacketId = lastPacketId % 65_535 + 1;
            message.write(connection.reserve(message.bytes()), lastPacketId, 0, 0);
        }
    }

    @Override
    public void onClosed() {
        String reason = connection == null ? null : connection.closeReason();
        if (reason != null) {
            throw new DriverFailure(reason);
        }
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        throw new DriverFailure("a publisher without subscriptions received a message");
    }

    @Override
    public void onWritable() {}
}
