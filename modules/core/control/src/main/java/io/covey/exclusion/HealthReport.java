package io.covey.exclusion;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A node's response to a probe.
 *
 * @param vote the node that it wants to exclude, or null
 * @param exclusions those that it does not agree to end yet
 */
public record HealthReport(
        Vitals vitals, List<Complaint> complaints, @Nullable UUID vote, List<Exclusion> exclusions) {
    boolean upholds(UUID excluded) {
        return exclusions.stream().anyMatch(each -> each.node().id().equals(excluded));
    }

    /** A symptom that a node sees in another node, or in itself. */
    public record Complaint(UUID by, UUID about, Degradation cause, boolean persistent) {
        boolean isOwn() {
            return by.equals(about);
        }

        /** A probe is a round trip, so either end may be at fault. */
        boolean involves(UUID node) {
            return by.equals(node) || about.equals(node);
        }

        UUID otherThan(UUID node) {
            return by.equals(node) ? about : by;
        }
    }
}
