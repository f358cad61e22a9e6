package io.covey.it.soak;

import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.ledger.MessageLedger;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Passes the drops that nodes report to the ledger. Metrics are current but vanish with their process, and the log is
 * complete only after a graceful stop, so the higher count of the two applies.
 */
@NullMarked
final class SoakDropReports {
    private static final Pattern METRIC =
            Pattern.compile("\nmqtt_messages_dropped_total\\{reason=\"(?<reason>\\w+)\"} (?<count>\\S+)");
    private static final Pattern LOG =
            Pattern.compile("dropped acknowledged messages.* count=(?<count>\\d+).* reason=(?<reason>\\w+)");

    private final MessageLedger ledger;
    private final Map<String, Long> counted = new HashMap<>();

    SoakDropReports(MessageLedger ledger) {
        this.ledger = ledger;
    }

    void readMetrics(NodeProcess node, NodeMetrics metrics) {
        read(node, METRIC.matcher(metrics.text()));
    }

    void readLog(NodeProcess node) throws IOException {
        read(node, LOG.matcher(node.log()));
    }

    private synchronized void read(NodeProcess node, Matcher reports) {
        Map<String, Long> totals = new TreeMap<>();
        while (reports.find()) {
            totals.merge(reports.group("reason"), (long) Double.parseDouble(reports.group("count")), Long::sum);
        }
        totals.forEach((reason, total) -> {
            String key = node.pid() + " " + reason;
            long added = total - counted.getOrDefault(key, 0L);
            if (added > 0) {
                counted.put(key, total);
                ledger.reported(reason, added);
            }
        });
    }
}
