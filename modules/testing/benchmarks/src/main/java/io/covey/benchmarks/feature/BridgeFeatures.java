package io.covey.benchmarks.feature;

import static io.covey.benchmarks.feature.BlockingClient.message;
import static io.covey.benchmarks.feature.MessageFeatures.PAYLOAD;
import static io.covey.benchmarks.feature.Timing.Via.MQTT;
import static io.covey.benchmarks.feature.Timing.Via.REST;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Times a bridge with one rule per device. Its remote broker is another Covey node. */
final class BridgeFeatures {
    private BridgeFeatures() {}

    static void run(Bench bench) throws IOException {
        try (Broker remote = bench.covey(Map.of());
                BlockingClient there = remote.client("there").subscribe("out/#")) {
            bench.onCovey(Map.of(), node -> {
                MessageFeatures.baseline(bench, node);
                for (int count : new int[] {50, 1_500}) {
                    Map<String, Object> settings = Map.of(
                            "bridges.b" + count + ".address",
                            "127.0.0.1:" + remote.port,
                            "bridges.b" + count + ".topics",
                            String.join(";", rules(count)));
                    measure(bench, node, there, count, run -> node.rest().call("PATCH", "/configuration", settings));
                }
            });
            for (int count : new int[] {50, 1_500}) {
                String rules = "\ntopic " + String.join("\ntopic ", rules(count));
                bench.onMosquitto(
                        "connection b" + count + "\naddress 127.0.0.1:" + remote.port + "\ncleansession true" + rules,
                        peer -> measure(bench, peer, there, count, run -> {}));
            }
        }
    }

    private static List<String> rules(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> i % 2 == 0 ? "out/" + count + "/" + i + "/# out 1" : "in/" + count + "/" + i + "/# in 1")
                .toList();
    }

    /** @param create creates the bridge, unless the broker has started with it */
    private static void measure(Bench bench, Broker broker, BlockingClient there, int count, Bench.Action create)
            throws IOException {
        String lastIn = "in/" + count + "/" + (count - 1) + "/set";
        String lastOut = "out/" + count + "/" + (count - 2) + "/state";
        there.publish(1, i -> message(lastIn, PAYLOAD, true));
        try (BlockingClient here = broker.client("here").subscribe(lastIn)) {
            Bench.Action connect = run -> {
                create.run(run);
                here.receive(1);
            };
            if (broker.isCovey) {
                bench.time(broker, REST, "create and connect a bridge, by rules", count)
                        .per(count)
                        .once(connect);
            } else {
                connect.run(0);
                bench.add(new Timing(
                        "create and connect a bridge, by rules",
                        REST,
                        true,
                        count,
                        broker.cpu.nanos() / 1e3 / count,
                        0,
                        0,
                        ""));
            }
            MessageFeatures.stream(
                    bench.time(broker, MQTT, "stream into a bridge, by rules", count),
                    there,
                    here,
                    i -> message(lastIn, PAYLOAD, false));
            MessageFeatures.stream(
                    bench.time(broker, MQTT, "stream out of a bridge, by rules", count),
                    here,
                    there,
                    i -> message(lastOut, PAYLOAD, false));
        }
    }
}
