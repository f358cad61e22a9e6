package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** What one step has meant for the offline devices and for the memory of the nodes. Filled in during the step. */
final class BacklogResult {
    private final String step;

    /** The estimated memory of each running node's replicas after the step. */
    private final List<Long> megabytes = new ArrayList<>();

    private double highestLimitShare;
    private long queuedMessages;
    private long rejectedPublishes;

    /** The devices that have returned and received all their messages. */
    int returned;

    /** The longest PUBACK wait of clients that stayed connected, before any device returned; NaN without load. */
    double operationWaitMillis = Double.NaN;

    /** NaN if the step does not measure it. */
    double willLatenessMillis = Double.NaN;

    BacklogResult(String step) {
        this.step = step;
    }

    /**
     * Adds a node's metrics, and returns its count of rejected publishes.
     *
     * @param rejectedBefore that count after the previous step, or 0 for a new process
     */
    long addNode(String metrics, long rejectedBefore) {
        double bytes = sum(metrics, "covey_buckets_bytes");
        megabytes.add(Math.round(bytes / 1e6));
        highestLimitShare = Math.max(highestLimitShare, bytes / sum(metrics, "covey_buckets_limit_bytes"));
        queuedMessages += (long) sum(metrics, "mqtt_queue_messages");
        return addRejections(metrics, rejectedBefore);
    }

    /** Like {@link #addNode}, but adds only the rejected publishes. */
    long addRejections(String metrics, long rejectedBefore) {
        long rejected = (long) sum(metrics, "mqtt_publishes_refused_total");
        rejectedPublishes += rejected - rejectedBefore;
        return rejected;
    }

    private static double sum(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    Report addTo(Report report) {
        return report.put("queuedMessages", queuedMessages)
                .put("rejectedPublishes", rejectedPublishes)
                .put("returnedDevices", returned)
                .put("operationWaitMillis", operationWaitMillis)
                .put("willLatenessMillis", willLatenessMillis)
                .put("memoryLimitShare", highestLimitShare)
                .put("replicaMegabytes", megabytes);
    }

    static String table(List<BacklogResult> results) {
        return "step          queued rejected returned others wait, ms will late, ms  of limit  replicas per node, MB\n"
                + results.stream().map(BacklogResult::row).collect(Collectors.joining());
    }

    private String row() {
        if (megabytes.isEmpty()) {
            return String.format(Locale.ROOT, "%-9s %10s%n", step, "-");
        }

        return String.format(
                Locale.ROOT,
                "%-9s %10d %8d %8d %15s %13s %7.0f %%  %s%n",
                step,
                queuedMessages,
                rejectedPublishes,
                returned,
                millis(operationWaitMillis),
                millis(willLatenessMillis),
                100 * highestLimitShare,
                megabytes);
    }

    private static String millis(double value) {
        return Double.isNaN(value) ? "-" : Long.toString(Math.round(value));
    }
}
