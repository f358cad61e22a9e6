package io.covey.exclusion;

import io.covey.exclusion.HealthReport.Complaint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/** Tracks on one member whether an excluded node has recovered. */
final class Probation {
    /**
     * Every member must ignore the node before any removes it. An excluded master would otherwise publish a member list
     * without the first node that left it, and the others would obey.
     */
    private static final int REMOVAL_DELAY_MILLIS = 3 * ExclusionProtocol.TICK_MILLIS / 2;

    private static final int GONE_MILLIS = 30_000;

    private final ProbedPeer peer;
    private final long beganMillis;
    private final List<UUID> survivors;
    private Exclusion exclusion;
    private long unhealthyMillis;
    private long heardMillis;

    Probation(Exclusion exclusion, ProbedPeer peer, List<UUID> survivors, long nowMillis) {
        this.exclusion = exclusion;
        this.peer = peer;
        this.survivors = survivors;
        this.beganMillis = nowMillis;
        this.unhealthyMillis = nowMillis;
        this.heardMillis = nowMillis;
    }

    Exclusion exclusion() {
        return exclusion;
    }

    boolean isRemovalDue(long nowMillis) {
        return nowMillis - beganMillis >= REMOVAL_DELAY_MILLIS;
    }

    /** Restarts the probation if the node has a symptom. */
    void sample(long nowMillis, UUID self, Vitals own) {
        DegradedNode node = exclusion.node();
        HealthReport report = peer.report(nowMillis);
        List<Complaint> symptoms = new ArrayList<>(peer.complaints(self));
        if (report != null) {
            report.complaints().stream().filter(Complaint::isOwn).forEach(symptoms::add);
        }
        if (own.has(Vitals.Flag.SATURATED)) {
            // This member may be late itself, also because it does the work of the excluded node.
            symptoms.removeIf(each -> each.cause().mayBeOverload()
                    && !(each.isOwn() && node.cause().mayBeOverload()));
        }
        if (report != null) {
            heardMillis = nowMillis;
            symptoms.removeIf(each ->
                    each.cause() == Degradation.DISK_FULL && report.vitals().hasMoreFilesThan(own));
        }
        if (report == null || !symptoms.isEmpty()) {
            unhealthyMillis = nowMillis;
        }
        boolean hasCauseEnded = symptoms.stream().noneMatch(each -> each.cause() == node.cause());
        symptoms.stream()
                .filter(each -> each.persistent() && (hasCauseEnded || each.isOwn() || each.cause() == node.cause()))
                .map(Complaint::cause)
                .min(Comparator.naturalOrder())
                .filter(cause -> cause != node.cause())
                .ifPresent(cause -> exclusion = new Exclusion(
                        new DegradedNode(node.id(), node.name(), cause, List.of()), exclusion.probationMillis()));
    }

    /** Returns whether the latest sample found no symptom. */
    boolean isHealthy(long nowMillis) {
        return unhealthyMillis < nowMillis;
    }

    boolean isPassed(long nowMillis) {
        return nowMillis - unhealthyMillis >= exclusion.probationMillis();
    }

    /** Returns whether a second node has left since the exclusion, so that the excluded one may have the only copy. */
    boolean hasLostSurvivor(MemberList others) {
        return !others.ids().containsAll(survivors);
    }

    /** Returns whether the node has restarted, or is silent and no longer counts towards the cluster size. */
    boolean isReplaced(MemberList others, long nowMillis) {
        return others.namesOf(others.ids()).contains(exclusion.node().name())
                || (others.members().size() >= others.clusterSize() && nowMillis - heardMillis > GONE_MILLIS);
    }
}
