package io.covey.benchmarks.cost;

import io.covey.testkit.ClusterTraffic;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Returns the bytecodes by method that all nodes of a simulated cluster of the given size execute for one subscription
 * to a new filter. The work of the idle cluster is subtracted.
 */
public final class ClusterSubscriptions implements IntFunction<Map<String, Double>> {
    private static final int PARTITIONS = 31;
    private static final int FILTERS_EACH = 4;

    @Override
    public Map<String, Double> apply(int nodes) {
        ClusterTraffic cluster = new ClusterTraffic(nodes, PARTITIONS);
        cluster.connect();
        int subscriptions = cluster.subscribe(FILTERS_EACH); // also exchanges the lists of lease holders
        Map<String, Double> cost = new TreeMap<>();
        Bytecodes.count(() -> cluster.subscribe(FILTERS_EACH))
                .forEach((method, count) -> cost.put(method, (double) count / subscriptions));
        Bytecodes.count(() -> cluster.subscribe(0))
                .forEach((method, count) -> cost.merge(method, (double) -count / subscriptions, Double::sum));
        return cost;
    }
}
