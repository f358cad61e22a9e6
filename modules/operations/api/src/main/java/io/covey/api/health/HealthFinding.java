package io.covey.api.health;

import io.covey.api.binding.Doc;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.PayloadData;

/** One problem in the cluster's health verdict. */
public record HealthFinding(
        @Doc("a stable name, such as node_excluded") String kind,
        @OneOf({"critical", "warning"}) String severity,

        @Doc("the name of the responsible node or component, or cluster")
        String subject,

        @Doc("a stable name that refines the kind, or empty")
        String cause,

        @Doc("how many messages, partitions or clients are affected, or 0; for disk_slow, the milliseconds of a sync;"
                + " for blocking_queue, its bytes")
        long count,

        @Doc("in English") String message,
        @Doc("the component's state, or empty") String detail,

        @Doc("an error text that may quote a message, or empty") @PayloadData(PayloadData.HIDDEN)
        String error,

        @Doc("in English") String remedy) {
    public static final String CRITICAL = "critical";
    public static final String WARNING = "warning";

    /** The subject of a finding for which no single node or component is responsible. */
    public static final String CLUSTER = "cluster";

    /** Identifies the problem, which several nodes may report. */
    public String key() {
        return kind + " " + subject + " " + cause;
    }

    public boolean hasCriticalSeverity() {
        return severity.equals(CRITICAL);
    }

    public HealthFinding criticalIf(boolean condition) {
        return new HealthFinding(
                kind, condition ? CRITICAL : severity, subject, cause, count, message, detail, error, remedy);
    }

    public HealthFinding withCause(String value) {
        return new HealthFinding(kind, severity, subject, value, count, message, detail, error, remedy);
    }

    public HealthFinding withCount(long value) {
        return new HealthFinding(kind, severity, subject, cause, value, message, detail, error, remedy);
    }

    public HealthFinding withDetail(String value) {
        return new HealthFinding(kind, severity, subject, cause, count, message, value, error, remedy);
    }

    public HealthFinding withError(String value) {
        return new HealthFinding(kind, severity, subject, cause, count, message, detail, value, remedy);
    }

    public HealthFinding withRemedy(String value) {
        return new HealthFinding(kind, severity, subject, cause, count, message, detail, error, value);
    }
}
