package io.covey.benchmarks.feature;

import static io.covey.benchmarks.feature.BlockingClient.WINDOW;
import static io.covey.benchmarks.feature.BlockingClient.message;
import static io.covey.benchmarks.feature.Timing.Via.MQTT;
import static io.covey.benchmarks.feature.Timing.Via.REST;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Times the ways to publish and receive a message. */
final class MessageFeatures {
    /** The baseline of features that act on each message of a stream. */
    static final String STREAM = MQTT.of("QoS 1 stream, by subscribers");

    /** The baseline of requests that are sent one at a time. */
    static final String SINGLE = MQTT.of("one publish at a time");

    static final byte[] PAYLOAD = "{\"temp\":71.25,\"rpm\":1480,\"state\":\"running\"}".getBytes(UTF_8);

    private MessageFeatures() {}

    static void run(Bench bench) throws IOException {
        bench.onBoth(broker -> {
            fanOut(bench, broker);
            variants(bench, broker);
            queues(bench, broker);
            retained(bench, broker);
        });
        int webSocketPort = bench.nextPort() + 2;
        bench.onCovey(
                Map.of(
                        "mqtt.receipt-topics",
                        "tracked/#",
                        "mqtt.delayed.enabled",
                        true,
                        "listeners.web.type",
                        "websocket",
                        "listeners.web.port",
                        webSocketPort),
                node -> {
                    baseline(bench, node);
                    single(bench, node);
                    rest(bench, node);
                    waits(bench, node);
                    extensions(bench, node);
                    webSocket(bench, node, webSocketPort);
                });
        int peerPort = bench.nextPort() + 2;
        bench.onMosquitto("listener " + peerPort + " 127.0.0.1\nprotocol websockets", peer -> {
            single(bench, peer);
            webSocket(bench, peer, peerPort);
        });
    }

    /** Measures a stream of messages from one client to another. */
    static void stream(Measurement measurement, BlockingClient from, BlockingClient to, IntFunction<Publish> message)
            throws IOException {
        measurement.per(WINDOW).repeat(run -> {
            from.publish(WINDOW, message);
            to.receive(WINDOW);
        });
    }

    /** Like {@link #stream(Measurement, BlockingClient, BlockingClient, IntFunction)}, with two new clients. */
    static void stream(Measurement measurement, Broker broker, String filter, IntFunction<Publish> message)
            throws IOException {
        try (BlockingClient from = broker.client("publisher");
                BlockingClient to = broker.client("subscriber").subscribe(filter)) {
            stream(measurement, from, to, message);
        }
    }

    /** Measures {@link #STREAM}, unless an earlier scenario has. Otherwise it only warms the node up. */
    static void baseline(Bench bench, Broker node) throws IOException {
        int before = bench.timings.size();
        boolean isKnown = bench.timings.stream().anyMatch(each -> each.key().equals(STREAM));
        stream(
                bench.time(node, MQTT, "QoS 1 stream, by subscribers", 1),
                node,
                "plain",
                i -> message("plain", PAYLOAD, false));
        if (isKnown) {
            bench.timings.subList(before, bench.timings.size()).clear();
        }
    }

    private static void fanOut(Bench bench, Broker broker) throws IOException {
        List<BlockingClient> subscribers = new ArrayList<>();
        try (BlockingClient publisher = broker.client("publisher")) {
            for (int count : new int[] {1, 200}) {
                while (subscribers.size() < count) {
                    subscribers.add(broker.client("s" + subscribers.size()).subscribe("fan"));
                }
                bench.time(broker, MQTT, "QoS 1 stream, by subscribers", count)
                        .per(count * WINDOW)
                        .repeat(run -> {
                            publisher.publish(WINDOW, i -> message("fan", PAYLOAD, false));
                            for (BlockingClient subscriber : subscribers) {
                                subscriber.receive(WINDOW);
                            }
                        });
            }
        }
        for (BlockingClient subscriber : subscribers) {
            subscriber.close();
        }
    }

    private static void variants(Bench bench, Broker broker) throws IOException {
        for (QoS qos : List.of(QoS.AT_MOST_ONCE, QoS.EXACTLY_ONCE)) {
            for (int topics : new int[] {1, 100_000}) {
                stream(
                        bench.time(broker, MQTT, "QoS " + qos.value() + " stream, by topics", topics),
                        broker,
                        "t/+",
                        i -> new Publish(
                                false,
                                qos,
                                false,
                                "t/" + ThreadLocalRandom.current().nextInt(topics),
                                0,
                                Properties.EMPTY,
                                PAYLOAD));
            }
        }
        for (int count : new int[] {2, 50}) {
            Properties.Builder builder = Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 60);
            IntStream.range(0, count).forEach(i -> builder.addUserProperty("name" + i, "value"));
            Publish message = new Publish(false, QoS.AT_LEAST_ONCE, false, "p", 0, builder.build(), PAYLOAD);
            stream(bench.time(broker, MQTT, "stream, per User Property", count).per(count), broker, "p", i -> message);
        }
        try (BlockingClient watcher = broker.client("watcher").subscribe("will")) {
            Connect.Will will = new Connect.Will("will", PAYLOAD, QoS.AT_LEAST_ONCE, false, Properties.EMPTY);
            bench.time(broker, MQTT, "connect, and publish a will", 1).repeat(run -> {
                BlockingClient.open(broker.port)
                        .connect(new Connect(
                                ProtocolVersion.V5, false, true, 0, Properties.EMPTY, "w" + run, will, null, null))
                        .abort();
                watcher.receive(1);
            });
        }
    }

    private static void queues(Bench bench, Broker broker) throws IOException {
        broker.persistent("sleeper").subscribe("queue").close();
        try (BlockingClient publisher = broker.client("publisher")) {
            for (int count : new int[] {100, 10_000}) {
                bench.time(broker, MQTT, "queue offline and deliver, by messages", count)
                        .per(count)
                        .repeat(run -> {
                            publisher.publish(count, i -> message("queue", PAYLOAD, false));
                            try (BlockingClient sleeper = broker.persistent("sleeper")) {
                                sleeper.receive(count);
                            }
                        });
            }
        }
    }

    private static void retained(Bench bench, Broker broker) throws IOException {
        try (BlockingClient client = broker.client("retainer")) {
            for (int count : new int[] {5_000, 150_000}) {
                int sites = count / 150;
                IntFunction<String> topic = i -> "site/" + i % sites + "/device" + i + "/status";
                bench.time(broker, MQTT, "retain, by topics", count)
                        .per(count)
                        .repeat(run -> client.publish(count, i -> message(topic.apply(i), PAYLOAD, true)));
                client.publish(count, i -> message(topic.apply(i), PAYLOAD, true));
                read(
                        bench.time(broker, MQTT, "read one retained, by topics", count),
                        client,
                        1,
                        run -> topic.apply(run % count));
                read(
                        bench.time(broker, MQTT, "read site/+/DEVICE/status, by topics", count),
                        client,
                        1,
                        run -> "site/+/device" + run * 997L % count + "/status");
                read(
                        bench.time(broker, MQTT, "read one site's retained, by topics", count),
                        client,
                        150,
                        run -> "site/" + (sites - 1 - run % 10) + "/#");
                read(bench.time(broker, MQTT, "read all retained, by topics", count), client, count, run -> "site/#");
                client.publish(count, i -> message(topic.apply(i), new byte[0], true));
            }
        }
    }

    private static void read(Measurement measurement, BlockingClient client, int matches, IntFunction<String> filter)
            throws IOException {
        measurement.per(matches).repeat(run -> {
            client.subscribe(filter.apply(run)).receive(matches);
            client.unsubscribe(filter.apply(run));
        });
    }

    private static void single(Bench bench, Broker broker) throws IOException {
        try (BlockingClient client = broker.client("publisher");
                BlockingClient subscriber = broker.client("subscriber").subscribe("single")) {
            bench.time(broker, MQTT, "one publish at a time", 1).repeat(run -> {
                client.publish(1, i -> message("single", PAYLOAD, false));
                subscriber.receive(1);
            });
        }
    }

    private static void rest(Bench bench, Broker node) throws IOException {
        RestClient rest = node.rest();
        Map<String, Object> message = Map.of("topic", "rest", "payload", new String(PAYLOAD, UTF_8), "qos", 1);
        try (BlockingClient subscriber = node.client("subscriber").subscribe("rest")) {
            bench.time(node, REST, "publish", 1).against(SINGLE).repeat(run -> {
                rest.call("POST", "/publish", message);
                subscriber.receive(1);
            });
            for (int count : new int[] {100, 5_000}) {
                String batch = Json.encode(Map.of("messages", Collections.nCopies(count, message)));
                bench.time(node, REST, "publish a batch, by messages", count)
                        .per(count)
                        .against(STREAM)
                        .repeat(run -> {
                            rest.send("POST", RestClient.API + "/publish/batch", batch);
                            subscriber.receive(count);
                        });
            }
        }
    }

    private static void waits(Bench bench, Broker node) throws IOException {
        RestClient rest = node.rest();
        try (BlockingClient device = node.persistent("device").subscribe("command")) {
            for (String until : List.of("ack", "response")) {
                Map<String, Object> request = Map.of("topic", "command", "payload", "stop", "until", until);
                bench.time(node, REST, "publish and wait for the " + until, 1)
                        .against(REST.of("publish"))
                        .repeat(run -> {
                            CompletableFuture<JsonObject> result =
                                    CompletableFuture.supplyAsync(() -> waitFor(rest, request));
                            Properties command = device.receive(1).properties();
                            if (until.equals("response")) {
                                device.publish(1, i -> responseTo(command));
                            }
                            if (result.join().getString("outcome").equals("unknown")) {
                                throw new DriverFailure("a wait has timed out: " + result.join());
                            }
                        });
            }
        }
    }

    private static JsonObject waitFor(RestClient rest, Map<String, Object> request) {
        try {
            return rest.call("POST", "/publish/wait", request);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Publish responseTo(Properties command) {
        Properties correlation = Properties.of(command.entries().stream()
                .filter(entry -> entry.property() == Property.CORRELATION_DATA)
                .toList());
        String topic = Objects.requireNonNull(command.string(Property.RESPONSE_TOPIC));
        return new Publish(false, QoS.AT_LEAST_ONCE, false, topic, 0, correlation, PAYLOAD);
    }

    private static void extensions(Bench bench, Broker node) throws IOException {
        try (BlockingClient publisher = node.client("publisher");
                BlockingClient device = node.persistent("tracked").subscribe("tracked/1");
                BlockingClient ledger = node.client("ledger").subscribe("$events/message_acked")) {
            bench.time(node, MQTT, "stream with receipts", 1)
                    .per(WINDOW)
                    .against(STREAM)
                    .repeat(run -> {
                        publisher.publish(WINDOW, i -> message("tracked/1", PAYLOAD, false));
                        device.receive(WINDOW);
                        ledger.receive(WINDOW);
                    });
            device.subscribe("due/+");
            for (int count : new int[] {2_000, 50_000}) {
                bench.time(node, MQTT, "delay and deliver, by messages", count)
                        .per(count)
                        .against(STREAM)
                        .repeat(run -> {
                            publisher.publish(count, i -> message("$delayed/1/due/" + i, PAYLOAD, false));
                            device.receive(count);
                        });
            }
        }
        try (BlockingClient events = node.client("events").subscribe("$events/client_disconnected")) {
            bench.time(node, MQTT, "connect with client events", 1)
                    .against(MQTT.of("connect, and publish a will"))
                    .repeat(run -> {
                        node.client("e" + run).close();
                        events.receive(1);
                    });
        }
    }

    private static void webSocket(Bench bench, Broker broker, int port) throws IOException {
        bench.time(broker, MQTT, "connect over WebSocket", 1)
                .repeat(run ->
                        WebSocketStreams.open(port).connect("ws" + run, 0).abort());
        try (BlockingClient from = WebSocketStreams.open(port).connect("from", 0);
                BlockingClient to = WebSocketStreams.open(port).connect("to", 0).subscribe("ws")) {
            stream(bench.time(broker, MQTT, "stream over WebSocket", 1), from, to, i -> message("ws", PAYLOAD, false));
        }
    }
}
