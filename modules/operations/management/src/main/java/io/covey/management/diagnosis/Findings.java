package io.covey.management.diagnosis;

import io.covey.api.DiagnosisApi.Explanation;
import io.covey.api.Missing;
import io.covey.observability.MessageId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Collects the findings of one diagnosis, and chooses its verdict. */
final class Findings {
    static final String NO_REMEDY = "Fix the cause above";
    private static final String NO_RULE = "no rule allows it";
    private static final String NO_NODES = "none";

    private final ClientDiagnostics facts;
    private final List<AppliedFinding> all = new ArrayList<>();

    private record AppliedFinding(Finding finding, Map<String, String> values) {}

    Findings(ClientDiagnostics facts) {
        this.facts = facts;
    }

    boolean hasVerdict() {
        return all.stream().anyMatch(found -> found.finding.isVerdict());
    }

    boolean has(Finding finding) {
        return all.stream().anyMatch(found -> found.finding == finding);
    }

    /** Adds as whom the ACL of an offline client was checked, or that it was not. */
    void addOfflineAcl() {
        String user = facts.checkedAs;
        if (user == null) {
            add(Finding.PUBLISH_ACL_UNKNOWN);
        } else if (user.isEmpty()) {
            add(Finding.ACL_AS_ANONYMOUS);
        } else {
            add(Finding.ACL_AS_USER, "user", user);
        }
    }

    /** Adds what is missing from the facts, and returns the API response. */
    Explanation conclude() {
        if (!facts.silentNodes.isEmpty() || !facts.missingPartitions.isEmpty()) {
            add(
                    Finding.MISSING,
                    "nodes",
                    facts.silentNodes.isEmpty() ? NO_NODES : String.join(", ", facts.silentNodes),
                    "partitions",
                    Integer.toString(facts.missingPartitions.size()));
        }
        AppliedFinding verdict = verdict();
        return new Explanation(
                facts.client,
                facts.topic,
                verdict.finding.step(verdict.values),
                verdict.finding.advice(verdict.values),
                all.stream().map(found -> found.finding.step(found.values)).toList(),
                Missing.ofPartitions(List.copyOf(facts.missingPartitions)).withNodes(List.copyOf(facts.silentNodes)));
    }

    private AppliedFinding verdict() {
        AppliedFinding first = null;
        for (AppliedFinding found : all) {
            if (found.finding.isVerdict() && (first == null || found.finding.compareTo(first.finding) < 0)) {
                first = found;
            }
        }
        return Objects.requireNonNull(first, "every diagnosis has a verdict");
    }

    /**
     * Adds a finding.
     *
     * @param values alternating placeholder names and values
     */
    void add(Finding finding, String... values) {
        Map<String, String> named = new LinkedHashMap<>();
        named.put("client", facts.client);
        if (facts.topic != null) {
            named.put("topic", facts.topic);
        }
        for (int i = 0; i < values.length; i += 2) {
            named.put(values[i], values[i + 1]);
        }
        addMessageIds(named);
        all.add(new AppliedFinding(finding, named));
    }

    /** Adds the ids of those values that are English text, so that the dashboard can translate them. */
    private static void addMessageIds(Map<String, String> values) {
        String cause = values.get("why");
        if (cause != null) {
            MessageId message = MessageId.of(cause);
            values.put("messageId", message.id());
            message.values().forEach((name, value) -> values.put("message." + name, value));
        }
        if (NO_REMEDY.equals(values.get("remedy"))) {
            values.put("remedyId", "no_remedy");
        }
        if (NO_RULE.equals(values.get("rule"))) {
            values.put("ruleId", "no_rule");
        }
        if (NO_NODES.equals(values.get("nodes"))) {
            values.put("nodesId", "no_nodes");
        }
    }

    /** Describes the rule that has denied an action, which is the empty string if no rule has matched. */
    static String rule(String rule) {
        return rule.isEmpty() ? NO_RULE : rule;
    }
}
