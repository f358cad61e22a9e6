package io.covey.local;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The devices of a {@link FleetShape} on a standalone node with the real log, queue files and background threads. */
final class GeneratedFleet implements AutoCloseable {
    private static final long UNLIMITED = 1L << 40;
    private static final int LANE_BYTES = 256 << 10;
    private static final int CONNECTED_MAX = 100;

    final List<ModelDevice> devices;
    SpillingNode node;

    private final FleetShape shape;
    private final Path directory;
    private final Deque<Runnable> closing = new ArrayDeque<>();
    private final Map<String, List<ModelDevice>> subscribers = new HashMap<>();
    private final Map<Integer, List<Command>> lanes = new TreeMap<>();
    private final AtomicLong maintenanceRounds = new AtomicLong();
    private int published;

    GeneratedFleet(FleetShape shape, Path directory, SplittableRandom random) {
        this.shape = shape;
        this.directory = directory;
        devices = IntStream.range(0, shape.devices())
                .mapToObj(number -> new ModelDevice(number, shape, random))
                .toList();
        restart();
        for (ModelDevice device : devices) {
            device.offlineSinceMillis = node.nowMillis();
            device.subscriptions.forEach(each -> subscribers
                    .computeIfAbsent(each.filter(), first -> new ArrayList<>())
                    .add(device));
            submit(
                    device.partition,
                    new Command.PrepareSession(
                            device.clientId, 1_000_000, Command.OpenSession.ANONYMOUS, device.subscriptions));
        }
        flush();
    }

    /** Starts the node from its disk, which gives every bucket a new owner. */
    void restart() {
        long nowMillis = node == null ? 1L << 40 : node.nowMillis();
        close();
        SpillSettings settings = SpillSettings.builder()
                .enabled(true)
                .diskBytesMax(UNLIMITED)
                .maintenanceMillis(100)
                .volume(this::measureVolume)
                .build()
                .withMemory(shape.memoryBytes(), 64 << 20, 1, 1 << 20);
        node = SpillingNode.start(directory, shape.partitions(), settings, shape.memoryBytes(), true, closing);
        node.load.setLimits(shape.bucketLimits(), true);
        node.advanceTo(nowMillis);
    }

    private QueueVolume.Space measureVolume() throws IOException {
        maintenanceRounds.incrementAndGet();
        return QueueVolume.UNBOUNDED.measure();
    }

    /** Waits for a whole round of the node's maintenance, which starts with its first spill. */
    void awaitMaintenance() {
        long before = maintenanceRounds.get();
        node.await(() -> maintenanceRounds.get() >= before + 2);
    }

    /** Publishes a message as a part of the current burst. Its lifetime is 0 if it does not expire. */
    void publish(String topic, int bytes, long lifetimeMillis) {
        long now = node.nowMillis();
        byte[] payload = ByteBuffer.allocate(bytes).putInt(published++).array();
        Message message = new Message(
                topic,
                payload,
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                now,
                lifetimeMillis == 0 ? Message.NEVER : now + lifetimeMillis);
        List<ModelDevice> receivers = subscribers.entrySet().stream()
                .filter(each -> TopicFilters.matches(each.getKey(), topic))
                .flatMap(each -> each.getValue().stream())
                .distinct()
                .toList();
        receivers.forEach(device -> device.offered.add(message));
        receivers.stream()
                .map(device -> device.partition)
                .distinct()
                .forEach(partition -> submit(partition, new Command.Append(message, "publisher", null)));
        if (published % shape.burst() == 0) {
            flush();
        }
    }

    private void submit(int partition, Command command) {
        List<Command> lane = lanes.computeIfAbsent(partition, first -> new ArrayList<>());
        lane.add(command);
        if (lane.size() == 64 || lane.stream().mapToLong(Command::sizeBytes).sum() >= LANE_BYTES) {
            flush();
        }
    }

    void flush() {
        lanes.forEach((partition, commands) -> node.confirm(partition, node.batch(partition, commands)));
        lanes.clear();
    }

    /** Lets devices connect, empty their queues and disconnect. The check runs for each before its model is reset. */
    void visit(List<ModelDevice> visitors, Consumer<ModelDevice> check) {
        visitors.stream()
                .collect(Collectors.groupingBy(device -> device.partition))
                .forEach((partition, all) -> {
                    for (int from = 0; from < all.size(); from += CONNECTED_MAX) {
                        drain(all.subList(from, Math.min(all.size(), from + CONNECTED_MAX)));
                    }
                });
        for (ModelDevice device : visitors) {
            check.accept(device);
            device.offered.clear();
            device.received.clear();
            device.offlineSinceMillis = node.nowMillis();
        }
    }

    private void drain(List<ModelDevice> group) {
        Iterator<Result> opened = forAll(group, device -> node.opening(device.clientId));
        group.forEach(device -> device.epoch = ((Result.SessionOpened) opened.next()).epoch());
        List<ModelDevice> busy = new ArrayList<>(group);
        node.await(() -> {
            Iterator<Result> fetched = forAll(busy, device -> new Command.Fetch(device.clientId, device.epoch, 0));
            busy.removeIf(device -> !consume(device, (Result.Dispatched) fetched.next()));
            flush();
            return busy.isEmpty();
        });
        forAll(group, device -> new Command.CloseSession(device.clientId, device.epoch, -1, false, -1));
    }

    /** Acknowledges the dispatched messages, and returns whether more are waiting. */
    private boolean consume(ModelDevice device, Result.Dispatched dispatched) {
        dispatched.entries().forEach(entry -> device.received.add(ModelDevice.numberOf(entry.message())));
        long[] released =
                dispatched.entries().stream().mapToLong(QueueEntry::sequence).toArray();
        if (released.length > 0) {
            submit(device.partition, new Command.Acknowledge(device.clientId, device.epoch, released, new long[0]));
        }
        return dispatched.waiting() > 0;
    }

    private Iterator<Result> forAll(List<ModelDevice> group, Function<ModelDevice, Command> command) {
        int partition = group.get(0).partition;
        return node.confirm(
                        partition,
                        node.batch(partition, group.stream().map(command).toList()))
                .iterator();
    }

    BucketProbe probe(int partition) {
        return new BucketProbe(node, partition, shape.bucketLimits());
    }

    @Override
    public void close() {
        while (!closing.isEmpty()) {
            closing.pop().run();
        }
    }
}
