package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.Report;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The measurements of one step. A time that does not apply, or was not reached, is NaN.
 *
 * @param seconds the duration of the operation
 * @param listeningSeconds the longest time from the launch of a node until its MQTT port accepted connections
 * @param readySeconds the longest time from the launch of a node until it was ready
 * @param recoveredSeconds the time until the replicas were complete, and the clients connected and acknowledged
 * @param failure why the step did not complete, or null
 */
record StepResult(
        String name,
        double seconds,
        double listeningSeconds,
        double readySeconds,
        double recoveredSeconds,
        Interval observed,
        long lostLeases,
        @Nullable String failure) {

    Report addTo(Report report) {
        return report.put("step", name)
                .put("seconds", seconds)
                .put("listeningSeconds", listeningSeconds)
                .put("readySeconds", readySeconds)
                .put("recoveredSeconds", recoveredSeconds)
                .put("ackGapMillis", observed.ackGapNanos / 1e6)
                .put("ack", observed.ackLatency)
                .put("connectedAck", observed.connectedAckLatency)
                .put("delivery", observed.deliveryLatency)
                .put("lostLeases", lostLeases)
                .put("closedConnections", observed.closed)
                .put("timeouts", observed.timeouts)
                .put("refusals", observed.refused)
                .requireNone(failure == null ? 0 : 1, "incomplete step: " + failure);
    }

    static String table(List<StepResult> results) {
        StringBuilder table = new StringBuilder("""
                          duration listening   ready recovered no PUBACK   PUBACK wait, ms  stayed connected leases  closed timeouts
                step             s         s       s         s        ms      p99      max      p99      max   lost
                """);
        results.forEach(result -> table.append(result.row()));
        return table.toString();
    }

    private String row() {
        boolean acknowledged = observed.acknowledged > 0;
        return String.format(
                Locale.ROOT,
                "%-9s %8s %9s %7s %9s %9s %8s %8s %8s %8s %6s %7s %8s%s%n",
                name,
                seconds(seconds),
                seconds(listeningSeconds),
                seconds(readySeconds),
                seconds(recoveredSeconds),
                millis(observed.ackGapNanos, observed.ackGapNanos > 0),
                millis(observed.ackLatency.quantileNanos(0.99), acknowledged),
                millis(observed.ackLatency.maximumNanos(), acknowledged),
                millis(observed.connectedAckLatency.quantileNanos(0.99), acknowledged),
                millis(observed.connectedAckLatency.maximumNanos(), acknowledged),
                lostLeases,
                observed.closed,
                observed.timeouts,
                failure == null ? "" : "  INCOMPLETE: " + failure);
    }

    private static String seconds(double value) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%.1f", value);
    }

    private static String millis(long nanos, boolean measured) {
        return measured ? Long.toString(Math.round(nanos / 1e6)) : "-";
    }
}
