package io.covey.management.integration;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.Missing;
import io.covey.api.SinksApi.BlockedRow;
import io.covey.api.SinksApi.RuleError;
import io.covey.api.SinksApi.SinkCounts;
import io.covey.api.SinksApi.SinkDetails;
import io.covey.api.SinksApi.SinkNode;
import io.covey.api.SinksApi.SinkQueue;
import io.covey.api.SinksApi.SinkSummary;
import io.covey.api.binding.OmitIfNull;
import io.covey.management.query.ClusterTime;
import io.covey.redaction.SettingMask;
import io.covey.sink.SinkStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts the state of sinks, and merges what the nodes report about one sink. */
final class SinkViews {
    private static final int PAYLOAD_BYTES_MAX = 1_024;

    /** One node's view of a sink, as nodes exchange it. */
    record SinkReport(
            @JsonUnwrapped SinkQueue backlog,
            @JsonUnwrapped SinkNode part,
            String type,
            List<String> topics,
            String sql,
            boolean enabled,
            boolean full,
            Map<String, Long> failedByReason,
            @OmitIfNull @Nullable RuleError lastRuleFailure,
            boolean connecting,
            boolean deadLettersFull,
            List<String> warnings,
            List<BlockedRow> blocked) {}

    private SinkViews() {}

    /** Returns this node's report on a sink. */
    static SinkReport report(String node, SinkStatus status, boolean withFailure, long clusterMillis) {
        SinkStatus.Counters counters = status.counters();
        SinkCounts counts = new SinkCounts(
                status.workers(),
                counters.matched(),
                counters.failed().values().stream().mapToLong(Long::longValue).sum(),
                counters.rows(),
                counters.overLimit(),
                counters.delivered(),
                counters.retried(),
                counters.deadLettered(),
                counters.filtered(),
                counters.rejected(),
                counters.dropped());
        SinkStatus.RuleFailure failure = status.lastRuleFailure();
        return new SinkReport(
                backlog(status.name(), status.backlog()),
                new SinkNode(node, status.paused(), status.problem(), counts),
                status.type(),
                status.topicFilters(),
                status.sql(),
                status.enabled(),
                status.full(),
                counters.failed(),
                withFailure && failure != null ? ruleError(failure, clusterMillis) : null,
                status.findings().connecting(),
                status.findings().deadLettersFull(),
                status.findings().warnings(),
                withFailure ? blocked(status, clusterMillis) : List.of());
    }

    private static List<BlockedRow> blocked(SinkStatus status, long clusterMillis) {
        return status.findings().blocked().stream()
                .map(row -> new BlockedRow(
                        row.id(),
                        row.attempts(),
                        DeadLetterRoutes.view(row.failure(), PAYLOAD_BYTES_MAX, clusterMillis)))
                .toList();
    }

    private static RuleError ruleError(SinkStatus.RuleFailure failure, long clusterMillis) {
        return new RuleError(
                ClusterTime.toInstant(failure.atMillis(), clusterMillis),
                failure.clientId(),
                failure.topic(),
                failure.payload(),
                failure.error());
    }

    static SinkQueue backlog(String name, SinkStatus.Backlog backlog) {
        return new SinkQueue(
                name, backlog.queued(), backlog.bytes(), backlog.lagMillis() / 1_000.0, backlog.deadLetters());
    }

    /**
     * Sums the counters of the reports. Every node reports the rule and the backlog in full. They are taken from the
     * report with the largest backlog, because a node that has just started has not measured it yet.
     *
     * @param reports at least one
     * @param nodes the names of all nodes that responded
     */
    static SinkSummary merge(List<SinkReport> reports, List<String> nodes, boolean showsSecrets) {
        SinkReport largest = Collections.max(
                reports, Comparator.comparingLong(each -> each.backlog().bytes()));
        List<SinkNode> parts = reports.stream().map(SinkReport::part).toList();
        Map<String, Long> reasons = new TreeMap<>();
        reports.forEach(
                each -> each.failedByReason().forEach((reason, count) -> reasons.merge(reason, count, Long::sum)));
        List<String> configured = parts.stream().map(SinkNode::node).toList();
        String problem = parts.stream()
                .map(SinkNode::problem)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
        return new SinkSummary(
                largest.backlog(),
                largest.type(),
                largest.topics(),
                showsSecrets ? largest.sql() : SettingMask.secrets("sql", largest.sql()),
                state(reports, problem),
                reports.stream().anyMatch(SinkReport::enabled),
                parts.stream().allMatch(SinkNode::paused),
                reports.stream().anyMatch(SinkReport::full),
                problem,
                parts.stream().map(SinkNode::counts).reduce(SinkCounts::plus).orElseThrow(),
                reasons,
                nodes.stream().filter(node -> !configured.contains(node)).toList(),
                reports.stream().anyMatch(SinkReport::deadLettersFull),
                reports.stream()
                        .flatMap(each -> each.warnings().stream())
                        .distinct()
                        .toList());
    }

    private static String state(List<SinkReport> reports, String problem) {
        long paused = reports.stream().filter(each -> each.part().paused()).count();
        if (reports.stream().anyMatch(SinkReport::full)) {
            return "full";
        }
        if (paused > 0) {
            return paused == reports.size() ? "paused" : "partly_paused";
        }
        if (!problem.isEmpty()) {
            return "retrying";
        }
        if (reports.stream().anyMatch(SinkReport::connecting)) {
            return "connecting";
        }
        return reports.stream().anyMatch(SinkReport::enabled) ? "running" : "disabled";
    }

    /** Returns the merged reports with each node's part and the latest rule failure. */
    static SinkDetails detail(List<SinkReport> reports, List<String> nodes, Missing missing, boolean showsSecrets) {
        RuleError latest = reports.stream()
                .map(SinkReport::lastRuleFailure)
                .filter(Objects::nonNull)
                .max(Comparator.comparing(RuleError::at))
                .orElse(null);
        return new SinkDetails(
                merge(reports, nodes, showsSecrets),
                reports.stream().map(SinkReport::part).toList(),
                latest,
                reports.stream().flatMap(each -> each.blocked().stream()).toList(),
                missing);
    }
}
