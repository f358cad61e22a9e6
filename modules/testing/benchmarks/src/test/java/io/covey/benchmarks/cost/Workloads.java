package io.covey.benchmarks.cost;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Runs a workload on a new node, and returns the bytecodes per operation by method. In each round, all publishers send
 * one message in the same turn. The count includes the subscribers' acknowledgements and the node's timers.
 */
public final class Workloads implements Function<String, Map<String, Double>> {
    private static final int CLIENTS = 500;
    private static final int SITES = 10;
    private static final int WARM_UP_ROUNDS = 2;
    private static final int ROUNDS = 10;

    /** Longer than the linger time of non-urgent commands, so that a round includes all its work. */
    private static final int ROUND_MILLIS = 50;

    @Override
    public Map<String, Double> apply(String workload) {
        try (MeasuredNode node = new MeasuredNode()) {
            return switch (workload) {
                case "qos0" -> pairs(node, 0, false);
                case "qos1" -> pairs(node, 1, false);
                case "persistent" -> pairs(node, 1, true);
                case "retained" -> retained(node);
                case "retained-new" -> retainedNew(node);
                case "fan-in" -> fanIn(node);
                case "fan-out" -> fanOut(node);
                case "connect" -> connect(node);
                default -> throw new IllegalArgumentException(workload);
            };
        }
    }

    /** Measures a message from each publisher to its own subscriber. */
    private static Map<String, Double> pairs(MeasuredNode node, int qos, boolean persistent) {
        List<MeasuredClient> subscribers = subscribers(node, CLIENTS, persistent, Workloads::topic, qos);
        Map<String, Double> cost = publish(node, qos, false);
        subscribers.forEach(client -> expect("deliveries", client.deliveries, WARM_UP_ROUNDS + ROUNDS));
        return cost;
    }

    /** Measures a QoS 1 message that replaces a retained message and has no subscriber. */
    private static Map<String, Double> retained(MeasuredNode node) {
        Map<String, Double> cost = publish(node, 1, true);
        MeasuredClient reader = subscribers(node, 1, false, i -> "site/#", 0).get(0);
        expect("retained messages", reader.deliveries, CLIENTS);
        return cost;
    }

    /** Measures a QoS 1 message that is the first retained message of its topic, and has no subscriber. */
    private static Map<String, Double> retainedNew(MeasuredNode node) {
        List<MeasuredClient> publishers = clients(node, "publisher-", CLIENTS, false);
        AtomicInteger topics = new AtomicInteger();
        Map<String, Double> cost = measure(
                node, () -> publishers.forEach(client -> client.publish(topic(topics.getAndIncrement()), 1, true)));
        MeasuredClient reader = subscribers(node, 1, false, i -> "site/0/#", 0).get(0);
        expect("retained messages", reader.deliveries, topics.get() / SITES);
        return cost;
    }

    /** Measures a QoS 1 message from each publisher to one wildcard subscriber. */
    private static Map<String, Double> fanIn(MeasuredNode node) {
        MeasuredClient subscriber =
                subscribers(node, 1, false, i -> "site/+/+/state", 1).get(0);
        Map<String, Double> cost = publish(node, 1, false);
        expect("deliveries", subscriber.deliveries, CLIENTS * (WARM_UP_ROUNDS + ROUNDS));
        return cost;
    }

    /** Measures one delivery of a QoS 1 message that all subscribers receive. */
    private static Map<String, Double> fanOut(MeasuredNode node) {
        List<MeasuredClient> subscribers = subscribers(node, CLIENTS, false, i -> topic(0), 1);
        MeasuredClient publisher = clients(node, "publisher-", 1, false).get(0);
        Map<String, Double> cost = measure(node, () -> publisher.publish(topic(0), 1, false));
        subscribers.forEach(client -> expect("deliveries", client.deliveries, WARM_UP_ROUNDS + ROUNDS));
        return cost;
    }

    /** Measures a CONNECT that creates a persistent session. */
    private static Map<String, Double> connect(MeasuredNode node) {
        List<MeasuredClient> clients = new ArrayList<>();
        Map<String, Double> cost = measure(node, () -> {
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new MeasuredClient(node, "device-" + clients.size(), true));
            }
        });
        clients.forEach(client -> expect("acknowledgements", client.acknowledgements, 1));
        return cost;
    }

    private static Map<String, Double> publish(MeasuredNode node, int qos, boolean retain) {
        List<MeasuredClient> publishers = clients(node, "publisher-", CLIENTS, false);
        Map<String, Double> cost = measure(node, () -> {
            for (int i = 0; i < CLIENTS; i++) {
                publishers.get(i).publish(topic(i), qos, retain);
            }
        });
        int acknowledgements = 1 + qos * (WARM_UP_ROUNDS + ROUNDS);
        publishers.forEach(client -> expect("acknowledgements", client.acknowledgements, acknowledgements));
        return cost;
    }

    private static Map<String, Double> measure(MeasuredNode node, Runnable round) {
        repeat(node, WARM_UP_ROUNDS, round);
        Map<String, Double> perOperation = new TreeMap<>();
        Bytecodes.count(() -> repeat(node, ROUNDS, round))
                .forEach((method, count) -> perOperation.put(method, (double) count / (ROUNDS * CLIENTS)));
        return perOperation;
    }

    private static void repeat(MeasuredNode node, int rounds, Runnable round) {
        for (int i = 0; i < rounds; i++) {
            round.run();
            node.loop.advance(ROUND_MILLIS);
        }
    }

    private static List<MeasuredClient> subscribers(
            MeasuredNode node, int count, boolean persistent, IntFunction<String> filters, int qos) {
        List<MeasuredClient> clients = clients(node, "subscriber-", count, persistent);
        for (int i = 0; i < count; i++) {
            clients.get(i).subscribe(filters.apply(i), qos);
        }
        node.loop.advance(1_000);
        return clients;
    }

    private static List<MeasuredClient> clients(MeasuredNode node, String prefix, int count, boolean persistent) {
        List<MeasuredClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(new MeasuredClient(node, prefix + i, persistent));
        }
        node.loop.advance(1_000);
        return clients;
    }

    private static String topic(int device) {
        return "site/" + device % SITES + "/device-" + device + "/state";
    }

    private static void expect(String what, int actual, int expected) {
        if (actual != expected) {
            throw new AssertionError("expected " + expected + " " + what + ", but got " + actual);
        }
    }
}
