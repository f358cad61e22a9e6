package io.covey.benchmarks.jmh;

import io.covey.benchmarks.ScaleNode;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures topic matching per message: the route table on the publisher's shard, then the subscriptions on the
 * receiver's shard.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class MatchingBenchmark {
    private static final int TOPICS = 1_024;

    @Param({"1000", "1000000"})
    int subscriptions;

    @Param({"exact", "wildcard"})
    String filters = "";

    private final ScaleNode node = new ScaleNode();
    private final String[] topics = new String[TOPICS];
    private int next;

    /** Creates one subscription per client, so that each topic has one receiver. */
    @Setup
    public void subscribe() {
        for (int i = 0; i < subscriptions; i++) {
            String filter = "site/" + i % 1_000 + "/device/" + i + (filters.equals("exact") ? "/temperature" : "/+");
            ScaleNode.Client client = new ScaleNode.Client("client-" + i, false, 0);
            node.subscribe(client, List.of(new Subscription(filter, QoS.AT_LEAST_ONCE, false, false, 0, 0)));
        }
        for (int i = 0; i < TOPICS; i++) {
            int device = (int) ((long) i * subscriptions / TOPICS);
            topics[i] = "site/" + device % 1_000 + "/device/" + device + "/temperature";
        }
    }

    @Benchmark
    public int match() {
        next = next + 1 & TOPICS - 1;
        return node.match(topics[next]);
    }
}
