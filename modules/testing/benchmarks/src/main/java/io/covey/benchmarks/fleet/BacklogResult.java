package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What one step has meant for the offline devices and for the memory of the nodes. Filled in during the step. */
final class BacklogResult {
    private final String step;

    /** The estimated memory of each running node's replicas after the step. */
    private final List<Long> megabytes = new ArrayList<>();

    private double highestLimitShare;
    private long queuedMessages;
    private long rejectedPublishes;
    private long copiedBuckets;

    /** The devices that have returned and received all their messages. */
    int returned;

    /** The longest PUBACK wait of clients that stayed connected, before any device returned; NaN without load. */
    double operationWaitMillis = Double.NaN;

    /** NaN if the step does not measure it. */
    double willLatenessMillis = Double.NaN;

    /** The counters of one process. Copied buckets exclude those that a tail has brought up to date. */
    record Counters(long rejectedPublishes, long copiedBuckets) {
        static final Counters OF_NEW_PROCESS = new Counters(0, 0);

        static Counters parse(String metrics) {
            return new Counters((long) sum(metrics, "mqtt_publishes_refused_total"), (long)
                    Stream.of("small", "snapshot", "prefetch")
                            .mapToDouble(kind -> sum(metrics, "covey_replicas_received_total{kind=\"" + kind + "\"}"))
                            .sum());
        }
    }

    BacklogResult(String step) {
        this.step = step;
    }

    /**
     * Adds a node's metrics, and returns its counters.
     *
     * @param before the counters after the previous step
     */
    Counters addNode(String metrics, Counters before) {
        double bytes = sum(metrics, "covey_buckets_bytes");
        megabytes.add(Math.round(bytes / 1e6));
        highestLimitShare = Math.max(highestLimitShare, bytes / sum(metrics, "covey_buckets_limit_bytes"));
        queuedMessages += (long) sum(metrics, "mqtt_queue_messages");
        return addCounters(metrics, before);
    }

    /** Like {@link #addNode}, but adds only the counters. */
    Counters addCounters(String metrics, Counters before) {
        Counters now = Counters.parse(metrics);
        rejectedPublishes += now.rejectedPublishes - before.rejectedPublishes;
        copiedBuckets += now.copiedBuckets - before.copiedBuckets;
        return now;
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
                .put("copiedBuckets", copiedBuckets)
                .put("returnedDevices", returned)
                .put("operationWaitMillis", operationWaitMillis)
                .put("willLatenessMillis", willLatenessMillis)
                .put("memoryLimitShare", highestLimitShare)
                .put("replicaMegabytes", megabytes);
    }

    static String table(List<BacklogResult> results) {
        return "step          queued rejected copied returned others wait, ms will late, ms  of limit  replicas per node, MB\n"
                + results.stream().map(BacklogResult::row).collect(Collectors.joining());
    }

    private String row() {
        if (megabytes.isEmpty()) {
            return String.format(Locale.ROOT, "%-9s %10s%n", step, "-");
        }

        return String.format(
                Locale.ROOT,
                "%-9s %10d %8d %6d %8d %15s %13s %7.0f %%  %s%n",
                step,
                queuedMessages,
                rejectedPublishes,
                copiedBuckets,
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
