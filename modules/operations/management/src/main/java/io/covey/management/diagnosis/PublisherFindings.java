package io.covey.management.diagnosis;

import io.covey.api.SubscriptionsApi.Subscriber;
import io.covey.validation.Validations;
import java.util.List;

/** Follows a payload from its publisher through the ACL and the validations to its receivers. */
final class PublisherFindings {
    private static final int NAMES_MAX = 5;

    private PublisherFindings() {}

    static void add(ClientDiagnostics facts, Findings findings) {
        if (facts.identity == null) {
            findings.addOfflineAcl();
        }
        if (facts.publishForbidden != null) {
            findings.add(Finding.PUBLISH_FORBIDDEN, "rule", Findings.rule(facts.publishForbidden));
        } else if (facts.identity != null || facts.checkedAs != null) {
            findings.add(Finding.MAY_PUBLISH);
        }
        addValidations(facts, findings);
        addReceivers(facts, findings);
        if (!findings.hasVerdict()) {
            findings.add(
                    facts.identity == null && facts.checkedAs == null ? Finding.PAYLOAD_FINE : Finding.PUBLISH_FINE);
        }
    }

    private static void addValidations(ClientDiagnostics facts, Findings findings) {
        if (facts.validations.isEmpty()) {
            findings.add(Finding.NO_VALIDATION);
        } else if (facts.identity == null) {
            findings.add(Finding.VALIDATION_WITHOUT_USER);
        }
        for (Validations.Outcome outcome : facts.validations) {
            if (outcome.failure() == null) {
                findings.add(Finding.VALIDATION_PASSED, "validation", outcome.validation());
            } else {
                Finding finding = outcome.enforced() ? Finding.VALIDATION_REJECTS : Finding.VALIDATION_WOULD_REJECT;
                findings.add(finding, "validation", outcome.validation(), "detail", outcome.failure());
            }
        }
    }

    private static void addReceivers(ClientDiagnostics facts, Findings findings) {
        List<String> names =
                facts.receivers.stream().map(Subscriber::clientId).distinct().toList();
        if (!names.isEmpty()) {
            String first = String.join(", ", names.subList(0, Math.min(NAMES_MAX, names.size())));
            findings.add(Finding.RECEIVERS, "receivers", names.size() > NAMES_MAX ? first + ", ..." : first);
        }
        if (!facts.declaredGroups.isEmpty()) {
            findings.add(Finding.DECLARED_GROUPS, "groups", String.join(", ", facts.declaredGroups));
        }
        if (!facts.sinks.isEmpty()) {
            findings.add(Finding.SINKS, "sinks", String.join(", ", facts.sinks));
        }
        if (names.isEmpty() && facts.sinks.isEmpty() && facts.declaredGroups.isEmpty()) {
            boolean isComplete =
                    facts.receiversKnown && facts.silentNodes.isEmpty() && facts.missingPartitions.isEmpty();
            findings.add(isComplete ? Finding.NO_RECEIVERS : Finding.RECEIVERS_UNKNOWN);
        }
    }
}
