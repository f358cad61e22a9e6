package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.LatencyHistogram;
import java.util.List;

/** What the clients have observed in one second of the run, or in several. */
final class Interval {
    final LatencyHistogram ackLatency = new LatencyHistogram();

    /** The part of {@link #ackLatency} for messages that were sent and acknowledged on the same connection. */
    final LatencyHistogram connectedAckLatency = new LatencyHistogram();

    final LatencyHistogram deliveryLatency = new LatencyHistogram();
    long acknowledged;
    long delivered;
    long duplicates;
    long reordered;
    long timeouts;
    long refused;
    long closed;

    /** Reconnects that did not find the client's persistent session. */
    long lostSessions;

    /** The longest time for which no device received a PUBACK. It may have begun in an earlier interval. */
    long ackGapNanos;

    /** The devices that were connected at the end. */
    long connected;

    static Interval sum(List<Interval> parts) {
        Interval sum = new Interval();
        for (Interval part : parts) {
            sum.ackLatency.add(part.ackLatency);
            sum.connectedAckLatency.add(part.connectedAckLatency);
            sum.deliveryLatency.add(part.deliveryLatency);
            sum.acknowledged += part.acknowledged;
            sum.delivered += part.delivered;
            sum.duplicates += part.duplicates;
            sum.reordered += part.reordered;
            sum.timeouts += part.timeouts;
            sum.refused += part.refused;
            sum.closed += part.closed;
            sum.lostSessions += part.lostSessions;
            sum.ackGapNanos = Math.max(sum.ackGapNanos, part.ackGapNanos);
        }
        return sum;
    }

    double ackP99Millis() {
        return ackLatency.quantileNanos(0.99) / 1e6;
    }

    double connectedAckP99Millis() {
        return connectedAckLatency.quantileNanos(0.99) / 1e6;
    }

    double deliveryP99Millis() {
        return deliveryLatency.quantileNanos(0.99) / 1e6;
    }
}
