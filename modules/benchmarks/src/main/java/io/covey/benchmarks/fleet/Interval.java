package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.LatencyHistogram;
import java.util.List;

/** What the clients have observed in one second of the run, or in several. */
final class Interval {
    final LatencyHistogram ackLatency = new LatencyHistogram();
    final LatencyHistogram deliveryLatency = new LatencyHistogram();
    long acknowledged;
    long delivered;
    long duplicates;
    long reordered;
    long timeouts;
    long refused;
    long closed;

    /** The devices that were connected at the end. */
    long connected;

    static Interval sum(List<Interval> parts) {
        Interval sum = new Interval();
        for (Interval part : parts) {
            sum.ackLatency.add(part.ackLatency);
            sum.deliveryLatency.add(part.deliveryLatency);
            sum.acknowledged += part.acknowledged;
            sum.delivered += part.delivered;
            sum.duplicates += part.duplicates;
            sum.reordered += part.reordered;
            sum.timeouts += part.timeouts;
            sum.refused += part.refused;
            sum.closed += part.closed;
        }
        return sum;
    }

    double ackP99Millis() {
        return ackLatency.quantileNanos(0.99) / 1e6;
    }

    double deliveryP99Millis() {
        return deliveryLatency.quantileNanos(0.99) / 1e6;
    }
}
