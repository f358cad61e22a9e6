package io.covey.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Fills one place of a node until it rejects more, or more than its heap has been sent. Its clients stay until it closes. */
@NullMarked
final class Flooder implements AutoCloseable {
    private static final long VOLUME_BYTES = SmallNode.HEAP_BYTES * 5 / 4;

    /** Tiny items are limited by their number, which fills the account if each takes 270 bytes. */
    private static final int ITEMS_MAX = 300_000;

    private static final int STRING_BYTES_MAX = 60_000;
    private static final int QOS_1 = 2;
    private static final int RETAIN = 1;
    private static final int TOPIC_ALIAS = 0x23;
    private static final int FIRST_ERROR = 0x80;

    private final SmallNode node;
    private final Flood flood;
    private final int clients;
    private final int itemBytes;
    private final int itemsPerClient;
    private final List<Wire> wires = new ArrayList<>();
    private final Wire publisher;

    Flooder(SmallNode node, Flood flood, int clients, int size) throws IOException {
        this.node = node;
        this.flood = flood;
        this.itemBytes = switch (flood) {
            case TRANSIENT_SUBSCRIPTIONS, PERSISTENT_SUBSCRIPTIONS, WILLS, TOPIC_ALIASES ->
                Math.min(size, STRING_BYTES_MAX);
            default -> size;
        };
        int items = (int) Math.min(ITEMS_MAX, VOLUME_BYTES / itemBytes);
        // The kernel buffers a few MB for each socket, so thousands of them would leave nothing to the node.
        // A consumer needs several messages, because the first is in flight.
        this.clients = Math.min(flood == Flood.UNREAD_OUTPUT ? 10 : items / 4, clients);
        this.itemsPerClient = Math.min(flood == Flood.PENDING_PUBLISHES ? 10 : items, items / this.clients);
        this.publisher = Objects.requireNonNull(connect(client(-1)));
    }

    void run() throws IOException {
        if (flood == Flood.SINK_BACKLOG) {
            node.process.post("/api/v1/sinks/out/pause");
        }
        int count = flood == Flood.ABANDONED_SESSIONS ? ITEMS_MAX : clients;
        int next = 0;
        while (next < count && add(client(next), flood + "/" + next)) {
            next++;
        }
    }

    /** Adds one client's part. Returns false if the node has rejected something. */
    private boolean add(ConnectBytes client, String topic) throws IOException {
        return switch (flood) {
            case TRANSIENT_QUEUES -> subscribe(connect(client), topic, 1) && publish(publisher, 0, i -> topic);
            case UNREAD_OUTPUT -> subscribe(connect(client), topic, 0) && publish(publisher, 0, i -> topic);
            case STALLED_SESSIONS ->
                subscribe(connect(client.persistent()), topic, 1) && publish(publisher, 0, i -> topic);
            case STALLED_GROUPS ->
                subscribe(connect(client.persistent()), "$share/g/" + topic, 1) && publish(publisher, 0, i -> topic);
            case OFFLINE_QUEUES -> abandon(client, topic) && publish(publisher, 0, i -> topic);
            case SINK_BACKLOG -> publish(publisher, 0, i -> topic);
            case RETAINED -> publish(publisher, RETAIN, i -> topic + "/" + i);
            case RETAINED_READS -> readRetained(client, topic);
            case PENDING_PUBLISHES ->
                send(connect(client), Bytes.join(publishes(RETAIN, 0, itemsPerClient, i -> flood.name())));
            case DELAYED -> publish(connect(client), 0, i -> "$delayed/3600/" + topic);
            case TRANSIENT_SUBSCRIPTIONS -> subscribeToMany(connect(client), topic);
            case PERSISTENT_SUBSCRIPTIONS -> subscribeToMany(connect(client.persistent()), topic);
            case ABANDONED_SESSIONS -> abandon(client, topic + "x".repeat(1_800));
            case WILLS -> connect(client.will(topic, "x".repeat(itemBytes), 1, false)) != null;
            case TOPIC_ALIASES ->
                send(
                        connect(client),
                        publisher.make.publish(topic + "x".repeat(itemBytes), "", 0, 0, Bytes.of(TOPIC_ALIAS, 0, 1)));
            case PARTIAL_PACKETS -> send(connect(client), Arrays.copyOf(publishes(0, 0, 1, i -> topic)[0], itemBytes));
        };
    }

    private ConnectBytes client(int number) {
        return new ConnectBytes(Mqtt.V5, "flood-" + flood + "-" + number)
                .keepAlive(0)
                .with(Prop.receiveMaximum(1));
    }

    /** Returns null if the node refuses the client. */
    private @Nullable Wire connect(ConnectBytes client) throws IOException {
        Wire wire = node.open(Mqtt.V5);
        wires.add(wire);
        return isAccepted(wire.send(client.bytes())) ? wire : null;
    }

    private static boolean isAccepted(Wire wire) throws IOException {
        Packet response = wire.nextOrEnd();
        return response != null && response.codes().stream().allMatch(code -> code < FIRST_ERROR);
    }

    private static boolean send(@Nullable Wire wire, byte[] bytes) {
        if (wire != null) {
            wire.sendToTheDeaf(bytes);
        }
        return wire != null;
    }

    private static boolean subscribe(@Nullable Wire wire, String filter, int qos) throws IOException {
        return wire != null && isAccepted(wire.send(wire.make.subscribe(1, filter, qos)));
    }

    private boolean abandon(ConnectBytes client, String filter) throws IOException {
        boolean accepted = subscribe(connect(client.persistent()), filter, 1);
        wires.remove(wires.size() - 1).close();
        return accepted;
    }

    /** Leaves a client with unread values that the store no longer has. */
    private boolean readRetained(ConnectBytes client, String topic) throws IOException {
        int topics = Math.min(itemsPerClient + 1, 30);
        boolean accepted =
                publish(publisher, RETAIN, topics, i -> topic + "/" + i) && subscribe(connect(client), topic + "/#", 1);
        for (int i = 0; i < topics; i++) {
            publisher.send(publisher.make.publish(QOS_1 | RETAIN, Bytes.text(topic + "/" + i), i + 1, new byte[0]));
        }
        for (int i = 0; i < topics; i++) {
            assertThat(isAccepted(publisher)).as("a deletion").isTrue();
        }
        return accepted;
    }

    private int batchItems() {
        return Math.max(1, Math.min(500, 250_000 / itemBytes));
    }

    private boolean subscribeToMany(@Nullable Wire wire, String prefix) throws IOException {
        for (int first = 0; first < itemsPerClient; first += batchItems()) {
            List<String> filters = IntStream.range(first, Math.min(itemsPerClient, first + batchItems()))
                    .mapToObj(i -> prefix + "/" + i + "x".repeat(itemBytes))
                    .toList();
            if (wire == null || !isAccepted(wire.send(wire.make.subscribe(1, filters, 1)))) {
                return false;
            }
        }
        return true;
    }

    private boolean publish(@Nullable Wire wire, int flags, IntFunction<String> topic) throws IOException {
        return publish(wire, flags, itemsPerClient, topic);
    }

    private boolean publish(@Nullable Wire wire, int flags, int items, IntFunction<String> topic) throws IOException {
        if (wire == null) {
            return false;
        }
        boolean accepted = true;
        for (int first = 0; first < items && accepted; first += batchItems()) {
            int count = Math.min(batchItems(), items - first);
            wire.send(publishes(flags, first, count, topic));
            for (int i = 0; i < count; i++) {
                accepted &= isAccepted(wire);
            }
        }
        return accepted;
    }

    /** Encodes messages with distinct payloads, since a node stores equal large ones once. */
    private byte[][] publishes(int flags, int first, int count, IntFunction<String> topic) {
        return IntStream.range(0, count)
                .mapToObj(i -> publisher.make.publish(
                        QOS_1 | flags,
                        Bytes.text(topic.apply(first + i)),
                        i + 1,
                        ByteBuffer.allocate(itemBytes)
                                .putLong(System.nanoTime())
                                .array()))
                .toArray(byte[][]::new);
    }

    @Override
    public String toString() {
        return flood + " of " + itemBytes + " bytes from " + clients + " clients";
    }

    @Override
    public void close() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
    }
}
