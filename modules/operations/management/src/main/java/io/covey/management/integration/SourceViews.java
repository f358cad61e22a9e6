package io.covey.management.integration;

import io.covey.api.Missing;
import io.covey.api.SourcesApi.SourceCounts;
import io.covey.api.SourcesApi.SourceDetails;
import io.covey.api.SourcesApi.SourceNode;
import io.covey.api.SourcesApi.SourcePartition;
import io.covey.api.SourcesApi.SourceSummary;
import io.covey.redaction.SettingMask;
import io.covey.source.SourceStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Converts the state of sources, and merges what the nodes report about one source. */
final class SourceViews {

    /**
     * One node's view of a source, as nodes exchange it.
     *
     * @param summary the source as if no other node existed
     * @param partitions empty unless the source was requested by name
     */
    record SourceReport(SourceSummary summary, SourceNode part, List<SourcePartition> partitions) {}

    /** The states that prevail when nodes differ, most important first. */
    private static final List<String> STATES =
            List.of("stopped", "retrying", "waiting", "connecting", "running", "disabled");

    private SourceViews() {}

    /** Returns this node's report on a source. */
    static SourceReport report(String node, SourceStatus status, boolean withPartitions) {
        SourceStatus.Reading reading = status.reading();
        SourceCounts counts = counts(status.counters());
        SourceSummary summary = new SourceSummary(
                status.name(),
                "kafka",
                status.topics(),
                status.sql(),
                status.group(),
                stateOf(status),
                status.enabled(),
                status.paused(),
                reading.problem(),
                reading.partitions().isEmpty() ? null : reading.lag(),
                reading.lagMillis() / 1_000.0,
                status.deadLetters().count(),
                status.deadLetters().full(),
                counts,
                List.of());
        List<SourcePartition> partitions = reading.partitions().stream()
                .filter(each -> withPartitions)
                .map(each -> new SourcePartition(
                        each.topic(),
                        each.partition(),
                        null,
                        each.committed() < 0 ? null : each.committed(),
                        each.end(),
                        each.lag()))
                .toList();
        return new SourceReport(
                summary,
                new SourceNode(node, status.paused(), reading.problem(), reading.assigned(), counts),
                partitions);
    }

    private static SourceCounts counts(SourceStatus.Counters counters) {
        Map<String, Long> skipped = new TreeMap<>();
        counters.skipped().forEach((reason, count) -> skipped.put(reason.label(), count));
        return new SourceCounts(
                counters.received(),
                counters.published(),
                counters.unmatched(),
                skipped,
                counters.retried(),
                counters.deadLettered(),
                counters.dropped(),
                counters.lost());
    }

    private static String stateOf(SourceStatus status) {
        if (!status.enabled()) {
            return "disabled";
        }
        return status.reading().state().name().toLowerCase(Locale.ROOT);
    }

    /** Returns the report with the latest offsets. Those of a node that cannot reach Kafka are old. */
    private static SourceReport freshest(List<SourceReport> reports) {
        return Collections.min(
                reports,
                Comparator.comparing((SourceReport each) -> each.summary().lag() == null)
                        .thenComparing(each -> !each.part().problem().isEmpty()));
    }

    /**
     * Sums the counters of the reports.
     *
     * @param reports at least one
     * @param nodes the names of all nodes that responded
     */
    static SourceSummary merge(List<SourceReport> reports, List<String> nodes, boolean showsSecrets) {
        SourceSummary freshest = freshest(reports).summary();
        List<SourceSummary> all = reports.stream().map(SourceReport::summary).toList();
        List<String> configured =
                reports.stream().map(each -> each.part().node()).toList();
        return new SourceSummary(
                freshest.name(),
                freshest.type(),
                freshest.topics(),
                showsSecrets ? freshest.sql() : SettingMask.secrets("sql", freshest.sql()),
                freshest.group(),
                mergedState(all),
                all.stream().anyMatch(SourceSummary::enabled),
                all.stream().allMatch(SourceSummary::paused),
                all.stream()
                        .sorted(Comparator.comparingInt(each -> STATES.indexOf(each.state())))
                        .map(SourceSummary::problem)
                        .filter(text -> !text.isEmpty())
                        .findFirst()
                        .orElse(""),
                freshest.lag(),
                all.stream().mapToDouble(SourceSummary::lagSeconds).max().orElseThrow(),
                all.stream().mapToLong(SourceSummary::deadLetters).max().orElseThrow(),
                all.stream().anyMatch(SourceSummary::deadLettersFull),
                all.stream()
                        .map(SourceSummary::counts)
                        .reduce(SourceCounts::plus)
                        .orElseThrow(),
                nodes.stream().filter(node -> !configured.contains(node)).toList());
    }

    private static String mergedState(List<SourceSummary> all) {
        long paused = all.stream().filter(SourceSummary::paused).count();
        if (paused > 0) {
            return paused == all.size() ? "paused" : "partly_paused";
        }
        return all.stream()
                .map(SourceSummary::state)
                .min(Comparator.comparingInt(STATES::indexOf))
                .orElseThrow();
    }

    /** Returns the merged reports with each node's part, and each partition with the node that reads it. */
    static SourceDetails detail(List<SourceReport> reports, List<String> nodes, Missing missing, boolean showsSecrets) {
        List<SourceNode> parts = reports.stream().map(SourceReport::part).toList();
        Map<String, String> readers = new HashMap<>();
        parts.forEach(part -> part.assigned().forEach(partition -> readers.put(partition, part.node())));
        List<SourcePartition> partitions = freshest(reports).partitions().stream()
                .map(each -> new SourcePartition(
                        each.topic(),
                        each.partition(),
                        readers.get(each.topic() + "-" + each.partition()),
                        each.committed(),
                        each.end(),
                        each.lag()))
                .toList();
        return new SourceDetails(merge(reports, nodes, showsSecrets), parts, partitions, missing);
    }
}
