package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.Node;
import io.covey.broker.spi.BucketGateway;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.RevealedName;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.control.NodeLifecycle;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.LocalBuckets;
import io.covey.observability.BrokerMetrics;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.wire.MqttListeners;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.loop.VertxEventLoops;
import io.covey.wire.settings.ClientLimits;
import io.covey.wire.settings.ListenerSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A whole node with real sockets, whose clients demand more than it can do [bounded resources]. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class FloodTest {
    private static final int PARTITIONS = 7;
    private static final long WAITING_BYTES_MAX = 4L << 20;
    private static final int PAYLOAD_BYTES = 4 << 10;
    private static final long QUEUE_BYTES = 8L << 20;

    private SessionSettings.QueueSettings queue =
            new SessionSettings.QueueSettings(Integer.MAX_VALUE, QUEUE_BYTES, 16L << 20, QueueOverflow.REFUSE);

    private final BrokerMetrics metrics = new BrokerMetrics();
    private final BucketMemoryTracker load = new BucketMemoryTracker(PARTITIONS, 1L << 40, metrics::countDropped);
    private final LocalBuckets buckets = new LocalBuckets(
            PARTITIONS,
            new BucketLimits(1_000_000, 1L << 40, 1L << 40, 128),
            load,
            System::currentTimeMillis,
            (reason, cause) -> {
                throw new AssertionError(reason, cause);
            });
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final List<FloodClient> clients = new ArrayList<>();
    private Stall stall;
    private MqttListeners listeners;

    /** A gateway that can hold batches back. Only its event loop uses it. */
    private static final class Stall implements BucketGateway {
        private final BucketGateway gateway;
        private final List<Runnable> held = new ArrayList<>();
        private boolean holds;

        Stall(BucketGateway gateway) {
            this.gateway = gateway;
        }

        @Override
        public int partitionCount() {
            return gateway.partitionCount();
        }

        @Override
        public void submit(int partition, Batch batch, BatchCallback answer) {
            if (holds) {
                held.add(() -> gateway.submit(partition, batch, answer));
            } else {
                gateway.submit(partition, batch, answer);
            }
        }

        void hold() {
            holds = true;
        }

        void release() {
            holds = false;
            held.forEach(Runnable::run);
            held.clear();
        }
    }

    private VertxEventLoops start() throws Exception {
        VertxEventLoops loops = await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis));
        CountDownLatch serving = new CountDownLatch(1);
        NodeLifecycle lifecycle = new NodeLifecycle() {
            @Override
            public void serving() {
                serving.countDown();
            }

            @Override
            public void restart(String reason) {
                throw new AssertionError(reason);
            }
        };
        stall = new Stall(buckets.gateway(loops.loops().get(0)));
        Node node = new Node(
                NodeSettings.SINGLE.withWaitingBytesMax(WAITING_BYTES_MAX).with(SessionSettings.DEFAULT.with(queue)),
                1,
                loops.loops(),
                shard -> stall,
                (target, message) -> {},
                (connect, address, answer) -> answer.accept(AuthenticationStep.of(ReasonCode.SUCCESS)),
                metrics,
                lifecycle);
        node.ownedPartitions(buckets.ownedPartitions());
        node.start(buckets.begin(1));
        assertThat(serving.await(30, TimeUnit.SECONDS)).isTrue();
        ConnectionGate gate =
                new ConnectionGate(ConnectionGate.Limits.NONE, ClientLimits.NONE, new ConnectionGate.Observer() {
                    @Override
                    public void refusedBeforeMqtt(
                            String listener,
                            String remoteAddress,
                            RevealedName name,
                            String reason,
                            String why,
                            String remedy) {}

                    @Override
                    public void refused(String listener, ConnectionGate.Refusal reason) {
                        throw new AssertionError(reason.toString());
                    }

                    @Override
                    public void tooFast(String listener) {}

                    @Override
                    public void closed(String listener, ConnectionGate.SlowConsumerReason reason) {
                        throw new AssertionError(reason.toString());
                    }
                });
        listeners = await(
                MqttListeners.open(loops, List.of(ListenerSettings.tcp("tcp", "127.0.0.1", 0)), node::connect, gate));
        return loops;
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.await(30, TimeUnit.SECONDS);
    }

    private static void onLoop(VertxEventLoops loops, Runnable task) throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        loops.loops().get(0).submit(() -> {
            task.run();
            done.countDown();
        });
        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
    }

    private FloodClient client(String clientId, boolean cleanSession) throws Exception {
        FloodClient client = new FloodClient(listeners.port("tcp"), clientId, cleanSession);
        clients.add(client);
        return client;
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    /** How many bytes of QoS 1 and 2 payloads the node has read. */
    private double taken() {
        return metric("mqtt_payload_received_bytes_total{qos=\"1\"}")
                + metric("mqtt_payload_received_bytes_total{qos=\"2\"}");
    }

    /** Waits until the node has read nothing for a while. Returns how many bytes it has read. */
    private double settled() throws InterruptedException {
        double last = -1;
        double now = taken();
        while (now != last) {
            TimeUnit.MILLISECONDS.sleep(500);
            last = now;
            now = taken();
        }
        return now;
    }

    private double metric(String name) {
        Matcher line = Pattern.compile("(?m)^" + Pattern.quote(name) + " (.*)$").matcher(metrics.scrape());
        return line.find() ? Double.parseDouble(line.group(1)) : 0;
    }

    private static long heapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @AfterEach
    void stop() throws Exception {
        for (FloodClient client : clients) {
            client.close();
        }
        if (listeners != null) {
            await(listeners.close(Duration.ZERO));
        }
        await(vertx.close());
        buckets.close();
    }

    @Test
    @DisplayName(
            "[bounded resources] fifty publishers that do not wait fill no memory while the buckets stand still, and lose nothing")
    void floodingPublishersAreNotReadWhileBucketsStandStill() throws Exception {
        int messages = 400; // of each publisher: 53 MiB of QoS 1 and 2 in all
        VertxEventLoops loops = start();
        FloodClient subscriber = client("subscriber", false);
        subscriber.subscribe("flood/#", QoS.EXACTLY_ONCE);
        subscriber.close();
        List<FloodClient> publishers = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            publishers.add(client("publisher-" + i, true));
        }
        await(() -> metric("mqtt_connections") == 50);
        long heapBefore = heapBytes();
        onLoop(loops, stall::hold);

        for (int i = 0; i < 50; i++) {
            publishers.get(i).flood("flood/" + i, QoS.of(i % 3), messages, PAYLOAD_BYTES);
        }
        // The node must read at least this much. The end of the test checks that it does not read much more.
        await(() -> taken() >= WAITING_BYTES_MAX / 2.0);
        double taken = settled();
        long heapGrowth = heapBytes() - heapBefore;

        double each = PAYLOAD_BYTES + 512;
        assertThat(taken)
                .isBetween((double) WAITING_BYTES_MAX / 2, WAITING_BYTES_MAX + PARTITIONS * 262_144 + 50 * each);
        assertThat(heapGrowth).isLessThan(32L << 20);
        onLoop(loops, stall::release);

        for (FloodClient publisher : publishers) {
            publisher.awaitFlooded();
        }
        int acknowledged = 33 * messages;
        await(() -> publishers.stream().mapToInt(FloodClient::acknowledged).sum() == acknowledged);
        assertThat(load.owned().queues().messages()).isEqualTo(acknowledged);
        // Publishers at QoS 0 get no acknowledgement, so the metric tells when the node has read their messages.
        await(() -> metric("mqtt_messages_received_total{qos=\"0\"}") >= 17.0 * messages);
        assertThat(metric("mqtt_messages_received_total{qos=\"0\"}")).isEqualTo(17.0 * messages);
    }

    @Test
    @DisplayName(
            "[bounded resources] a subscriber that does not read is disconnected at its limit, and others lose nothing")
    void aStalledSubscriberIsDisconnected() throws Exception {
        floodPastAStalledSubscriber();

        assertThat(metric("covey_slow_consumer_waits_total")).isPositive();
        assertThat(metric("covey_slow_consumer_disconnects_total")).isOne();
        assertThat(metric("mqtt_messages_dropped_total{reason=\"queue_full\"}")).isPositive();
    }

    @Test
    @DisplayName("[bounded resources] with drop-newest, a subscriber that does not read costs a bounded queue")
    void aStalledSubscriberSlowsNobodyIfItsQueueDrops() throws Exception {
        queue = new SessionSettings.QueueSettings(10_000, QUEUE_BYTES, 16L << 20, QueueOverflow.DROP_NEWEST);

        int messages = floodPastAStalledSubscriber();

        double queued = QUEUE_BYTES / (double) PAYLOAD_BYTES;
        double dropped = metric("mqtt_messages_dropped_total{reason=\"queue_full\"}");
        assertThat(dropped).isGreaterThanOrEqualTo(messages - queued - 2_000).isPositive();
    }

    /** Returns the number of messages, all of which another subscriber has received. */
    private int floodPastAStalledSubscriber() throws Exception {
        int chunk = 500;
        int messages = 10 * chunk;
        start();
        FloodClient stalled = client("stalled", true);
        stalled.subscribe("t", QoS.AT_LEAST_ONCE);
        stalled.stopReading();
        FloodClient healthy = client("healthy", true);
        healthy.subscribe("t", QoS.AT_LEAST_ONCE);
        FloodClient publisher = client("publisher", true);

        for (int sent = chunk; sent <= messages; sent += chunk) {
            int expected = sent;
            publisher.flood("t", QoS.AT_LEAST_ONCE, chunk, PAYLOAD_BYTES);
            await(() -> publisher.acknowledged() == expected && healthy.received() == expected);
        }
        return messages;
    }
}
