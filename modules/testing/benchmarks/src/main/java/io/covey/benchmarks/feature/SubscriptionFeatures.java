package io.covey.benchmarks.feature;

import static io.covey.benchmarks.feature.BlockingClient.message;
import static io.covey.benchmarks.feature.MessageFeatures.PAYLOAD;
import static io.covey.benchmarks.feature.Timing.Via.MQTT;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Times subscriptions, their sessions, and Shared Subscriptions. */
final class SubscriptionFeatures {
    private SubscriptionFeatures() {}

    static void run(Bench bench) throws IOException {
        bench.onBoth(broker -> {
            for (int count : new int[] {1_000, 20_000}) {
                manyFilters(bench, broker, count);
            }
            for (int count : new int[] {10, 500}) {
                members(bench, broker, count);
            }
            for (int count : new int[] {500, 10_000}) {
                manyGroups(bench, broker, count);
            }
        });
        bench.onCovey(
                Map.of("groups.plain.filter", "plain/#", "groups.kept.filter", "kept/#", "groups.kept.history", "7d"),
                node -> history(bench, node));
    }

    /** Compares a group with a history with one without, and then rewinds it. */
    private static void history(Bench bench, Broker node) throws IOException {
        String baseline = "stream to a declared group";
        String rewind = "/groups/kept/rewind?from=1d";
        try (BlockingClient worker =
                        node.client("worker").subscribe("$share/plain/plain/#").subscribe("$share/kept/kept/#");
                BlockingClient publisher = node.client("publisher")) {
            MessageFeatures.stream(
                    bench.time(node, MQTT, baseline, 1), publisher, worker, i -> message("plain/1", PAYLOAD, false));
            MessageFeatures.stream(
                    bench.time(node, MQTT, baseline + " with a history", 1).against(MQTT.of(baseline)),
                    publisher,
                    worker,
                    i -> message("kept/1", PAYLOAD, false));
            for (int count : new int[] {2_000, 50_000}) {
                String filter = "&filter=kept/" + count;
                publisher.publish(count, i -> message("kept/" + count, PAYLOAD, false));
                worker.receive(count);
                bench.time(node, Timing.Via.REST, "preview a rewind, by messages", count)
                        .repeat(run -> node.rest().call("POST", rewind + filter + "&dryRun=true", Map.of()));
                bench.time(node, Timing.Via.REST, "rewind and consume, per message", count)
                        .per(count)
                        .once(run -> {
                            node.rest().call("POST", rewind + filter, Map.of());
                            worker.receive(count);
                        });
                Bench.await(
                        "the rewind has ended",
                        30,
                        () -> !node.rest().get("/groups/kept").encode().contains("running"));
            }
        }
    }

    private static void manyFilters(Bench bench, Broker broker, int count) throws IOException {
        IntFunction<String> filter = i -> "device/" + i + (i % 2 == 0 ? "/set" : "/+/set");
        bench.time(broker, MQTT, "subscribe and disconnect, by filters", count)
                .per(count)
                .repeat(run -> {
                    try (BlockingClient client = broker.client("transient")) {
                        client.subscribe(count, filter);
                    }
                });
        try (BlockingClient gateway = broker.persistent("gateway")) {
            gateway.subscribe(count, filter);
            bench.time(broker, MQTT, "persistent subscription churn, by filters", count)
                    .repeat(run -> gateway.subscribe("churn/" + run).unsubscribe("churn/" + run));
            try (BlockingClient publisher = broker.client("publisher")) {
                MessageFeatures.stream(
                        bench.time(broker, MQTT, "stream to a session, by its filters", count),
                        publisher,
                        gateway,
                        i -> message("device/" + 2 * i + "/set", PAYLOAD, false));
            }
        }
        bench.time(broker, MQTT, "resume a session, by filters", count)
                .repeat(run -> broker.persistent("gateway").close());
        broker.client("gateway").close();
    }

    private static void members(Bench bench, Broker broker, int count) throws IOException {
        String group = "$share/workers" + count + "/jobs/#";
        List<BlockingClient> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(broker.persistent("worker" + count + "-" + i).subscribe(group));
        }
        try (BlockingClient joiner = broker.persistent("joiner")) {
            bench.time(broker, MQTT, "join and leave a group, by members", count)
                    .repeat(run -> joiner.subscribe(group).unsubscribe(group));
        }
        for (BlockingClient member : members) {
            member.unsubscribe(group);
            member.close();
        }
    }

    private static void manyGroups(Bench bench, Broker broker, int count) throws IOException {
        try (BlockingClient worker = broker.persistent("groups");
                BlockingClient publisher = broker.client("publisher")) {
            bench.time(broker, MQTT, "subscribe to groups, by groups", count)
                    .per(count)
                    .once(run -> worker.subscribe(count, i -> "$share/g" + i + "/tasks/#"));
            bench.time(broker, MQTT, "publish to groups, by groups", count)
                    .per(count)
                    .repeat(run -> {
                        publisher.publish(1, i -> message("tasks/1", PAYLOAD, false));
                        worker.receive(count);
                    });
        }
        bench.time(broker, MQTT, "delete a member of groups, by groups", count)
                .per(count)
                .once(run -> broker.client("groups").close());
    }
}
