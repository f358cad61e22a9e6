package io.covey.benchmarks.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every node must learn of a new filter, so a subscription's cost grows with the cluster, but no faster. */
@Tag("slow")
class SubscriptionScalingTest {
    /** A node confirms its own batches more cheaply, so the cost follows the number of other nodes. */
    private static final double LINEAR = (30 - 1) / (9 - 1.0);

    private final ClassLoader loader = new CountingClassLoader();

    @Test
    void aSubscriptionCostsAtMostLinearlyMoreInALargerCluster() throws ReflectiveOperationException {
        Map<String, Double> three = run(3);
        Map<String, Double> nine = run(9);
        Map<String, Double> thirty = run(30);

        for (String part : List.of("control.RouteBroadcast", "control.", "broker.")) {
            System.out.printf(
                    Locale.ROOT,
                    "%s bytecodes per subscription at 3, 9 and 30 nodes: %.0f, %.0f, %.0f%n",
                    part,
                    sum(three, part),
                    sum(nine, part),
                    sum(thirty, part));
            assertThat(sum(thirty, part)).as(part).isPositive().isLessThanOrEqualTo(sum(nine, part) * LINEAR);
        }
    }

    @SuppressWarnings("unchecked") // the other class loader's ClusterSubscriptions is a different type
    private Map<String, Double> run(int nodes) throws ReflectiveOperationException {
        Object workload = loader.loadClass(ClusterSubscriptions.class.getName())
                .getConstructor()
                .newInstance();
        return ((IntFunction<Map<String, Double>>) workload).apply(nodes);
    }

    private static double sum(Map<String, Double> byMethod, String prefix) {
        return byMethod.entrySet().stream()
                .filter(method -> method.getKey().startsWith(prefix))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }
}
