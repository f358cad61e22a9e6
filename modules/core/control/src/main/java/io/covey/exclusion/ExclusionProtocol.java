package io.covey.exclusion;

import io.covey.exclusion.HealthProbe.Route;
import io.covey.exclusion.HealthReport.Complaint;
import io.covey.exclusion.Vitals.Flag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in excluding degraded nodes. It outlives the node's incarnations, and is confined to one thread.
 *
 * <ol>
 *   <li>Each member probes all others twice a second. A response has its sender's complaints and vote.
 *   <li>A member votes for the first suspect that the {@link ExclusionRule} allows. It needs a lease for that, unless
 *       the suspect keeps it from getting one.
 *   <li>A member that sees a quorum of votes excludes the node, and the others adopt that from its responses.
 *   <li>They ignore everything from the node but probes, and remove it. The lease and the failover then treat it like
 *       an isolated node, so no guarantee depends on this class.
 *   <li>When it has passed its {@link Probation} on all members, it merges as after a network partition.
 * </ol>
 */
public final class ExclusionProtocol {
    /** The interval between calls of {@link #tick}. */
    public static final int TICK_MILLIS = 500;

    /** Nodes do not recover from a shared fault at the same instant, so none is excluded this soon after one. */
    private static final int SHARED_FAULT_GRACE_MILLIS = 7_000;

    /**
     * How long to wait for more evidence before excluding one end of a link. Packet loss can stall one of a node's
     * connections before it shows on the others.
     */
    private static final int AMBIGUITY_GRACE_MILLIS = 3_000;

    /** The connection of the protocol to its member. No method may block. */
    public interface Host {
        /** Sends a request, also to a former member. It may be lost. */
        void send(HealthProbe request);

        /** Returns the routes to a node that have carried much data since the last call. */
        Set<Route> loadedRoutes(UUID node);

        /** Applies a new status: ignore the excluded nodes, or all nodes if this one is excluded. */
        void changed(ExclusionStatus status);

        /** Removes a member from the cluster. Called in each tick until it has left. */
        void expel(UUID member);

        /** Reports that this member no longer excludes a node. */
        void readmitted(DegradedNode node, String reason);
    }

    private final Host host;
    private final Map<UUID, ProbedPeer> peers = new LinkedHashMap<>();
    private final Map<UUID, Probation> probations = new LinkedHashMap<>();
    private final ExclusionHistory history = new ExclusionHistory();
    private final Symptom stalled = Symptom.ofStall();
    private final Symptom starved = Symptom.ofStall();
    private final SinglePause pause = new SinglePause();
    private Degradation stallCause = Degradation.THREAD_BLOCKED;
    private MemberList view;
    private Vitals vitals = Vitals.STARTING;
    private long tickMillis;
    private List<Complaint> complaints = List.of();
    private List<Suspect> suspects = List.of();
    private @Nullable UUID vote;
    private @Nullable UUID lastVote;
    private long lastVoteMillis;
    private long sharedFaultMillis = Long.MIN_VALUE / 2;
    private long unambiguousMillis;
    private @Nullable Exclusion notice;
    private long noticeMillis;
    private ExclusionStatus status = ExclusionStatus.HEALTHY;

    public ExclusionProtocol(Host host, MemberList view, long nowMillis) {
        this.host = host;
        this.view = view;
        this.tickMillis = nowMillis;
    }

    /** Evaluates the previous probes, acts on the result, and sends the next ones. */
    public void tick(long nowMillis, MemberList members, Vitals measured) {
        long lateMillis = nowMillis - tickMillis - TICK_MILLIS;
        long pausedMillis = lateMillis > ProbedPeer.LATE_MILLIS ? lateMillis : 0;
        if (!members.self().equals(view.self()) || nowMillis - pausedMillis - noticeMillis > ProbedPeer.FRESH_MILLIS) {
            notice = null;
        }
        tickMillis = nowMillis;
        view = members;
        vitals = measured;
        List<Complaint> found = sampleSelf(pause.sample(nowMillis, pausedMillis) ? 0 : pausedMillis);
        found.addAll(samplePeers(nowMillis, pausedMillis));
        complaints = List.copyOf(found);
        reviewProbations(nowMillis);
        decide(nowMillis);
        peers.keySet().forEach(peer -> probe(peer, nowMillis));
    }

    /** Handles a request or response. Returns the response to a request, otherwise null. */
    public @Nullable HealthProbe receive(HealthProbe probe, long nowMillis) {
        if (!probe.to().equals(view.self())) {
            return null;
        }
        HealthReport report = probe.report();
        if (report == null) {
            if (probe.notice() != null) {
                notice = probe.notice();
                noticeMillis = nowMillis;
            }
            return new HealthProbe(view.self(), probe.from(), probe.routeCode(), probe.sentMillis(), null, ownReport());
        }
        ProbedPeer peer = peers.get(probe.from());
        if (peer != null) {
            peer.responded(probe, nowMillis);
            if (report.vote() != null || !report.exclusions().stream().allMatch(this::isKnown)) {
                decide(nowMillis);
            }
        }
        return null;
    }

    private boolean isKnown(Exclusion exclusion) {
        return status.excluded().stream()
                .anyMatch(each -> each.node().id().equals(exclusion.node().id()));
    }

    /** Returns whether a decision may soon depend on {@link Vitals#completePartitions}, which are costly to verify. */
    public boolean needsReplicaCheck() {
        return suspects.stream()
                .anyMatch(each -> each.obstacle() == null || each.obstacle() == Suspect.Obstacle.LAST_REPLICA);
    }

    private List<Complaint> sampleSelf(long pausedMillis) {
        Degradation fault = vitals.fault();
        if (fault != null && !fault.mayBeOverload()) {
            stallCause = fault;
        }
        stalled.sample(fault == stallCause);
        starved.sample(fault == Degradation.CPU_STARVED || pausedMillis > 0);
        // One long pause is over when this runs, so it must not be persistent by itself.
        for (int missed = 0; missed < Math.min(pausedMillis / TICK_MILLIS, Symptom.WINDOW_SAMPLES / 2); missed++) {
            starved.sample(true);
        }
        List<Complaint> found = new ArrayList<>();
        stalled.report(view.self(), view.self(), stallCause, found);
        starved.report(view.self(), view.self(), Degradation.CPU_STARVED, found);
        return found;
    }

    private List<Complaint> samplePeers(long nowMillis, long pausedMillis) {
        List<UUID> ids = view.ids();
        peers.keySet().removeIf(id -> !ids.contains(id) && !probations.containsKey(id));
        peers.forEach((id, peer) -> peer.sample(nowMillis, pausedMillis, vitals, host.loadedRoutes(id)));
        List<Complaint> found = new ArrayList<>();
        for (MemberList.Entry member : view.members()) {
            if (!member.id().equals(view.self())) {
                ProbedPeer peer = peers.get(member.id());
                // A starting process is listed some time before it can respond.
                if (peer == null
                        || !(peer.hasResponded()
                                || member.acceptsPartitions()
                                || probations.containsKey(member.id()))) {
                    peers.put(member.id(), new ProbedPeer(member.id(), nowMillis));
                } else {
                    found.addAll(peer.complaints(view.self()));
                }
            }
        }
        return found;
    }

    private void probe(UUID peer, long nowMillis) {
        Probation probation = probations.get(peer);
        Exclusion due = probation != null && probation.isRemovalDue(nowMillis) ? probation.exclusion() : null;
        if ((due != null || notice != null) && view.ids().contains(peer)) {
            host.expel(peer);
        }
        for (Route route : Route.values()) {
            host.send(new HealthProbe(view.self(), peer, route.ordinal(), nowMillis, due, null));
        }
    }

    private HealthReport ownReport() {
        List<Exclusion> upheld = probations.values().stream()
                .filter(probation -> !probation.isPassed(tickMillis))
                .map(Probation::exclusion)
                .toList();
        return new HealthReport(vitals, complaints, vote, upheld);
    }

    private MemberList survivors() {
        return view.without(probations.keySet());
    }

    /** Returns the current reports of the members that are not excluded, including this one. */
    private Map<UUID, HealthReport> reports(long nowMillis) {
        Map<UUID, HealthReport> reports = new LinkedHashMap<>(Map.of(view.self(), ownReport()));
        for (UUID id : survivors().ids()) {
            ProbedPeer peer = peers.get(id);
            HealthReport report = peer == null ? null : peer.report(nowMillis);
            if (report != null) {
                reports.put(id, report);
            }
        }
        return reports;
    }

    /** Returns the exclusions of other nodes that any member upholds, by node. */
    private Map<UUID, Exclusion> upheld(long nowMillis) {
        Map<UUID, Exclusion> upheld = new LinkedHashMap<>();
        reports(nowMillis)
                .values()
                .forEach(report -> report.exclusions()
                        .forEach(each -> upheld.putIfAbsent(each.node().id(), each)));
        // A restarted node may hear of the exclusion of its previous process.
        upheld.values()
                .removeIf(each ->
                        view.namesOf(Set.of(view.self())).contains(each.node().name()));
        return upheld;
    }

    private void decide(long nowMillis) {
        Map<UUID, Exclusion> excluded = upheld(nowMillis);
        excluded.values().forEach(exclusion -> exclude(exclusion, nowMillis));
        suspects = notice == null ? ExclusionRule.suspects(survivors(), reports(nowMillis)) : List.of();
        DegradedNode candidate = castVote(nowMillis);
        if (candidate != null
                && reports(nowMillis).values().stream()
                                .filter(each -> candidate.id().equals(each.vote()))
                                .count()
                        >= view.nodesMin()) { // [safe exclusion]
            exclude(new Exclusion(candidate, 0), nowMillis);
        }
        probations.forEach((id, probation) -> excluded.putIfAbsent(id, probation.exclusion()));
        ExclusionStatus now = new ExclusionStatus(
                notice,
                List.copyOf(excluded.values()),
                suspects.stream()
                        .filter(each -> each.persistent()
                                && !excluded.containsKey(each.node().id()))
                        .toList());
        if (!now.equals(status)) {
            status = now;
            host.changed(now);
        }
    }

    /** Updates this member's vote, and returns the node that it is for. */
    private @Nullable DegradedNode castVote(long nowMillis) {
        vote = null;
        Optional<Suspect> first = suspects.stream()
                .filter(each -> each.persistent() && each.obstacle() == null)
                .findFirst();
        DegradedNode candidate = first.map(Suspect::node).orElse(null);
        boolean ambiguous = first.filter(Suspect::ambiguous).isPresent();
        if (!ambiguous) {
            unambiguousMillis = nowMillis;
        }
        if (suspects.stream()
                                .filter(each -> each.persistent() && each.obstacle() == Suspect.Obstacle.TOO_FEW_NODES)
                                .count()
                        > 1
                && candidate == null) {
            sharedFaultMillis = nowMillis;
        }
        if (candidate == null
                || nowMillis - sharedFaultMillis < SHARED_FAULT_GRACE_MILLIS
                || (ambiguous && nowMillis - unambiguousMillis < AMBIGUITY_GRACE_MILLIS)
                || candidate.id().equals(view.self())
                || hasRecovered(candidate, nowMillis)
                || !(vitals.holdsLease() || candidate.cause().blocksJoins())) {
            return null;
        }
        // Other members may still count the previous vote, and two quorums must not exclude two nodes concurrently.
        if (lastVote != null
                && !lastVote.equals(candidate.id())
                && nowMillis - lastVoteMillis <= ProbedPeer.FRESH_MILLIS + 2 * TICK_MILLIS) {
            return null;
        }
        vote = candidate.id();
        lastVote = vote;
        lastVoteMillis = nowMillis;
        return candidate;
    }

    /** Returns whether a stall is over. Its symptom outlasts it by seconds, and an exclusion would then only harm. */
    private boolean hasRecovered(DegradedNode node, long nowMillis) {
        HealthReport report = reports(nowMillis).get(node.id());
        return node.cause().isOwnStall() && report != null && report.vitals().fault() == null;
    }

    /** Starts a probation. A member that has joined after the exclusion only follows the reports of the others. */
    private void exclude(Exclusion exclusion, long nowMillis) {
        UUID id = exclusion.node().id();
        ProbedPeer peer = peers.get(id);
        if (peer != null && survivors().ids().contains(id)) {
            // The deciding member may have started after the earlier exclusions of this node.
            long millis = Math.max(
                    exclusion.probationMillis(),
                    history.nextProbationMillis(exclusion.node().name(), nowMillis));
            probations.put(
                    id,
                    new Probation(
                            new Exclusion(exclusion.node(), millis),
                            peer,
                            survivors().without(Set.of(id)).ids(),
                            nowMillis));
        }
    }

    private void reviewProbations(long nowMillis) {
        for (Probation probation : List.copyOf(probations.values())) {
            probation.sample(nowMillis, view.self(), vitals);
            String reason = reasonToReadmit(probation, nowMillis);
            if (!reason.isEmpty()) {
                probations.remove(probation.exclusion().node().id());
                history.ended(probation.exclusion(), nowMillis);
                host.readmitted(probation.exclusion().node(), reason);
            }
        }
    }

    private String reasonToReadmit(Probation probation, long nowMillis) {
        MemberList others = survivors();
        Predicate<Flag> anyHas = flag -> reports(nowMillis).values().stream()
                .anyMatch(each -> each.vitals().has(flag));
        if (others.members().size() < view.nodesMin()) { // [safe exclusion]
            return "the cluster needs it for a quorum";
        }
        if (probation.hasLostSurvivor(others) && anyHas.test(Flag.LACKS_DATA)) {
            return "the cluster needs its data";
        }
        if (probation.isHealthy(nowMillis)
                && suspects.stream().anyMatch(each -> each.obstacle() == Suspect.Obstacle.TOO_FEW_NODES)) {
            // The merge takes seconds, so it cannot wait until that fault is persistent.
            return "the cluster needs it in place of a degraded node"; // [degraded progress]
        }
        if (anyHas.test(Flag.DISABLED)) {
            return Suspect.Obstacle.DISABLED.description();
        }
        if (probation.isReplaced(others, nowMillis)) {
            return "it was restarted or replaced";
        }
        UUID id = probation.exclusion().node().id();
        if (!upheld(nowMillis).containsKey(id)) {
            return "it is healthy again";
        }
        return ExclusionRule.blamedWrongEnd(id, reports(nowMillis)) ? "the other end of its link is degraded" : "";
    }
}
