package io.covey.exclusion;

import io.covey.exclusion.HealthReport.Complaint;
import io.covey.exclusion.Suspect.Obstacle;
import io.covey.exclusion.Vitals.Flag;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that explain all complaints, and checks whether the rest can do without them [safe exclusion].
 * Nodes with the same reports get the same result.
 */
final class ExclusionRule {
    /** Volumes that fill together do not reach their limits at the same time, so the others need this much more. */
    private static final long FREE_BYTES_MIN = 32L << 20;

    /** Disks near a threshold cross it by chance, so the suspect's must be this many times slower than the others. */
    private static final int DISK_RATIO_MIN = 3;

    private final MemberList view;
    private final Map<UUID, HealthReport> reports;

    /** The members that are not blamed so far, youngest first. */
    private final List<UUID> remaining;

    private final List<Complaint> unexplained = new ArrayList<>();
    private final Map<UUID, List<Complaint>> blamed = new LinkedHashMap<>();

    private ExclusionRule(MemberList view, Map<UUID, HealthReport> reports) {
        this.view = view;
        this.reports = reports;
        this.remaining = new ArrayList<>(view.ids());
        Collections.reverse(remaining);
        reports.values().forEach(report -> unexplained.addAll(report.complaints()));
        unexplained.removeIf(complaint -> !remaining.contains(complaint.about()));
    }

    /** Returns the suspects, worst first, given the current reports of the members. */
    static List<Suspect> suspects(MemberList view, Map<UUID, HealthReport> reports) {
        ExclusionRule rule = new ExclusionRule(view, reports);
        List<Vitals> working = rule.blame(ExclusionRule::isStall);
        List<Vitals> responsive = rule.blame(any -> true);
        return rule.blamed.entrySet().stream()
                .map(each -> rule.assess(each.getKey(), each.getValue(), working, responsive))
                .toList();
    }

    /**
     * Returns whether a single member upholds a node's exclusion, and has a persistent fault on another link too. That
     * member is then the likelier cause, and can be excluded only after the node has returned.
     *
     * @param reports those of the members that are not excluded
     */
    static boolean blamedWrongEnd(UUID excluded, Map<UUID, HealthReport> reports) {
        List<UUID> upholding = reports.entrySet().stream()
                .filter(each -> each.getValue().upholds(excluded))
                .map(Map.Entry::getKey)
                .toList();
        boolean saturated =
                reports.values().stream().anyMatch(each -> each.vitals().has(Flag.SATURATED));
        return upholding.size() == 1
                && reports.values().stream()
                        .flatMap(report -> report.complaints().stream())
                        .filter(each -> each.persistent() && !each.isOwn() && reports.containsKey(each.about()))
                        .anyMatch(each -> each.involves(upholding.get(0)) && (isStall(each) || !saturated));
    }

    private static boolean isStall(Complaint complaint) {
        return !complaint.cause().mayBeOverload();
    }

    /** Blames members until the rest have no such complaint among them, and returns the reported vitals of that rest. */
    private List<Vitals> blame(Predicate<Complaint> kind) {
        while (unexplained.stream().anyMatch(kind)) {
            // On a tie, the youngest member is blamed, which avoids a change of Hazelcast's master.
            UUID worst = Collections.max(
                    remaining,
                    Comparator.<UUID>comparingInt(node -> score(node, kind))
                            .thenComparingInt(node -> score(node, any -> true)));
            blamed.put(
                    worst,
                    unexplained.stream().filter(each -> each.involves(worst)).toList());
            unexplained.removeIf(each -> each.involves(worst));
            remaining.remove(worst);
        }
        return remaining.stream().filter(reports::containsKey).map(this::vitals).toList();
    }

    /** Counts a member's affected links. A complaint about itself outweighs them all. */
    private int score(UUID node, Predicate<Complaint> kind) {
        Set<UUID> ends = ends(node, unexplained, kind);
        return ends.size() + (ends.contains(node) ? view.members().size() : 0);
    }

    private static Set<UUID> ends(UUID node, List<Complaint> complaints, Predicate<Complaint> kind) {
        return complaints.stream()
                .filter(each -> each.involves(node) && kind.test(each))
                .map(each -> each.otherThan(node))
                .collect(Collectors.toSet());
    }

    private Vitals vitals(UUID node) {
        HealthReport report = reports.get(node);
        return report == null ? Vitals.STARTING : report.vitals();
    }

    private Suspect assess(UUID node, List<Complaint> complaints, List<Vitals> working, List<Vitals> responsive) {
        boolean persistent = complaints.stream().anyMatch(Complaint::persistent);
        List<Complaint> decisive = complaints.stream()
                .filter(each -> each.persistent() == persistent)
                .toList();
        boolean stalls = decisive.stream().anyMatch(ExclusionRule::isStall);
        List<Vitals> healthy = stalls ? working : responsive;
        // A joining node gets its lease only after the exclusion of a node that blocks it. [degraded progress]
        boolean countsUnleased = decisive.stream().anyMatch(each -> each.cause().blocksJoins())
                && healthy.stream().anyMatch(each -> each.has(Flag.FORMED));
        List<Vitals> others = healthy.stream()
                .filter(each -> countsUnleased || each.has(Flag.VOTER))
                .toList();
        // A degraded node can delay a drain, which must not prevent its exclusion. [degraded progress]
        List<Vitals> voters = healthy.stream()
                .filter(each -> countsUnleased || each.holdsLease())
                .toList();
        Obstacle obstacle = checkCluster(voters.size(), others.size());
        if (obstacle == null) {
            obstacle = stalls ? checkDisks(node, decisive, others) : checkLoad(node, complaints, others);
        }
        if (obstacle == null && !haveAllPartitions(voters)) {
            obstacle = Obstacle.LAST_REPLICA;
        }
        Set<UUID> ends = ends(node, complaints, any -> true);
        boolean ambiguous = ends.size() == 1 && !ends.contains(node);
        return new Suspect(diagnose(node, complaints), persistent, ambiguous, obstacle);
    }

    private DegradedNode diagnose(UUID node, List<Complaint> complaints) {
        Complaint root = Collections.min(complaints, Comparator.comparing(Complaint::cause));
        List<String> peers =
                root.isOwn() ? List.of() : view.namesOf(ends(node, complaints, each -> each.cause() == root.cause()));
        return new DegradedNode(node, view.namesOf(Set.of(node)).get(0), root.cause(), peers);
    }

    private @Nullable Obstacle checkCluster(int voters, int holders) {
        if (reports.values().stream().anyMatch(report -> report.vitals().has(Flag.DISABLED))) {
            return Obstacle.DISABLED;
        }
        return voters < view.nodesMin() || holders < view.replicasMin() ? Obstacle.TOO_FEW_NODES : null;
    }

    private @Nullable Obstacle checkLoad(UUID node, List<Complaint> complaints, List<Vitals> others) {
        if (vitals(node).has(Flag.BUSY) || others.stream().anyMatch(each -> each.has(Flag.SATURATED))) {
            return Obstacle.OVERLOAD;
        }
        Set<UUID> ends = ends(node, complaints, any -> true);
        return ends.contains(node) || 2 * ends.size() >= view.members().size() ? null : Obstacle.FEW_LINKS;
    }

    private @Nullable Obstacle checkDisks(UUID node, List<Complaint> decisive, List<Vitals> others) {
        Vitals suspect = vitals(node);
        Set<Degradation> causes = decisive.stream()
                .filter(ExclusionRule::isStall)
                .map(Complaint::cause)
                .collect(Collectors.toSet());
        if (causes.equals(Set.of(Degradation.DISK_STALLED))) {
            return others.stream().anyMatch(each -> DISK_RATIO_MIN * each.diskMillis() > suspect.diskMillis())
                    ? Obstacle.ALL_DISKS_SLOW
                    : null;
        }
        if (!causes.equals(Set.of(Degradation.DISK_FULL))) {
            return null;
        }
        if (others.stream().allMatch(suspect::hasMoreFilesThan)) {
            return Obstacle.OWN_FILES;
        }
        // A full node still delivers, so it stays unless the others have space for twice their share of its data.
        long needed = 2 * suspect.storedBytes() / others.size() + FREE_BYTES_MIN;
        return others.stream().anyMatch(each -> each.freeBytes() < needed) ? Obstacle.NO_SPACE : null;
    }

    private boolean haveAllPartitions(List<Vitals> others) {
        BitSet complete = new BitSet();
        others.forEach(each -> complete.or(each.completePartitions()));
        return complete.cardinality() >= view.partitions();
    }
}
