package io.covey.api.verdict;

import io.covey.api.BridgesApi.BridgeSummary;
import io.covey.api.SinksApi.SinkSummary;
import io.covey.api.SourcesApi.SourceSummary;
import io.covey.api.TenantsApi.QuotaUsage;
import io.covey.api.TenantsApi.TenantView;
import io.covey.api.ValidationsApi.ValidationView;
import io.covey.api.health.FindingKind;
import io.covey.api.health.HealthFinding;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Derives the findings about bridges, sinks, sources and validations from their summaries over all nodes. */
public final class ComponentFindings {
    private static final Duration RECENT = Duration.ofMinutes(5);

    private final String type;
    private final String name;
    private final List<HealthFinding> found = new ArrayList<>();

    private ComponentFindings(String type, String name) {
        this.type = type;
        this.name = name;
    }

    public static List<HealthFinding> of(BridgeSummary bridge) {
        return new ComponentFindings("bridge", bridge.name())
                .addIf(!bridge.connected(), FindingKind.BRIDGE_DOWN, "is not connected", bridge.state())
                .addIf(
                        bridge.connected() && !bridge.problem().isEmpty(),
                        FindingKind.BRIDGE_DEGRADED,
                        "is degraded",
                        bridge.problem())
                .addIf(bridge.droppedRecently(), FindingKind.BRIDGE_DROPS, "has dropped messages", "")
                .addDeadLetters(FindingKind.BRIDGE_DEAD_LETTERS, bridge.deadLetters(), false)
                .found;
    }

    public static List<HealthFinding> of(SinkSummary sink) {
        return new ComponentFindings("sink", sink.backlog().name())
                .addIf(sink.state().equals("full"), FindingKind.SINK_FULL, "is full", "")
                .addError(FindingKind.SINK_FAILING, "cannot deliver", sink.problem())
                .addIf(
                        !sink.notConfiguredOn().isEmpty(),
                        FindingKind.SINK_PARTLY_CONFIGURED,
                        "is missing on some nodes",
                        String.join(", ", sink.notConfiguredOn()))
                .addIf(
                        !sink.warnings().isEmpty(),
                        FindingKind.SINK_MISCONFIGURED,
                        "may be misconfigured",
                        sink.warnings().stream().findFirst().orElse(""))
                .addDeadLetters(FindingKind.SINK_DEAD_LETTERS, sink.backlog().deadLetters(), sink.deadLettersFull())
                .found;
    }

    public static List<HealthFinding> of(SourceSummary source) {
        return new ComponentFindings("source", source.name())
                .addError(FindingKind.SOURCE_FAILING, "cannot read or publish", source.problem())
                .addDeadLetters(FindingKind.SOURCE_DEAD_LETTERS, source.deadLetters(), source.deadLettersFull())
                .found;
    }

    public static List<HealthFinding> of(ValidationView validation, Instant now) {
        String rejected = validation.failures().stream()
                .filter(each ->
                        each.sample().rejected() && each.at().plus(RECENT).isAfter(now))
                .map(each -> each.sample().clientId() + ": " + each.sample().detail())
                .findFirst()
                .orElse("");
        return new ComponentFindings("validation", validation.name())
                .addError(FindingKind.VALIDATION_REJECTS, "rejects messages", rejected)
                .addIf(
                        !validation.reloadErrors().isEmpty(),
                        FindingKind.SCHEMA_NOT_RELOADED,
                        "keeps its previous schema",
                        "")
                .found;
    }

    public static List<HealthFinding> ofGroup(String name, long deadLetters, boolean full) {
        return new ComponentFindings("group", name)
                .addDeadLetters(FindingKind.GROUP_DEAD_LETTERS, deadLetters, full)
                .found;
    }

    /** Reports dead letters that belong to no component. The owner is the part of their queues' names before the dot. */
    public static HealthFinding ofDeadLetters(String owner, long count, boolean full) {
        return FindingKind.DEAD_LETTERS
                .of(owner, count + " dead letters wait in " + owner + ".*" + (full ? ", which is at its limit" : ""))
                .withCount(count)
                .criticalIf(full);
    }

    public static List<HealthFinding> of(TenantView tenant) {
        List<String> reached = new ArrayList<>();
        tenant.quotas().stream().filter(QuotaUsage::reached).forEach(each -> reached.add(each.quota()));
        if (tenant.aboveShareOf() != null) {
            reached.add("above its share of " + tenant.aboveShareOf());
        }
        if (tenant.deferredMessages() > 0) {
            reached.add(tenant.deferredMessages() + " deferred messages");
        }
        return new ComponentFindings("tenant", tenant.name())
                .addIf(
                        !reached.isEmpty(),
                        FindingKind.TENANT_AT_QUOTA,
                        "has reached a quota",
                        String.join(", ", reached))
                .found;
    }

    private ComponentFindings addIf(boolean condition, FindingKind kind, String predicate, String detail) {
        if (condition) {
            found.add(kind.of(name, type + " " + name + " " + predicate).withDetail(detail));
        }
        return this;
    }

    private ComponentFindings addError(FindingKind kind, String predicate, String error) {
        if (!error.isEmpty()) {
            found.add(kind.of(name, type + " " + name + " " + predicate).withError(error));
        }
        return this;
    }

    private ComponentFindings addDeadLetters(FindingKind kind, long count, boolean full) {
        if (count > 0) {
            found.add(kind.of(
                            name,
                            type + " " + name + " has " + count + " dead letters"
                                    + (full ? ", and no space for more" : ""))
                    .withCount(count)
                    .criticalIf(full));
        }
        return this;
    }
}
