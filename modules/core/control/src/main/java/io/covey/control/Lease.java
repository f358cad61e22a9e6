package io.covey.control;

import io.covey.control.ControlMessage.RouteConfirm.LeaseHolder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The lease protocol. A node needs a lease from a quorum to serve clients, and grants leases to the other nodes
 * [lease required to serve]. Confined to the control's event loop.
 *
 * <p><em>Renewal.</em> A node periodically sends a request to all members. Once a quorum grants it, the node holds the
 * lease for a fixed time from when it <em>sent</em> the request. Each node uses its own monotonic clock. A granter
 * starts counting later than the holder, so it never considers the lease expired before the holder does. An expired
 * lease cannot be renewed; the node must rejoin as a new incarnation.
 *
 * <p><em>Quorum.</em> The quorum is a majority of the largest cluster seen, or of the configured size if that is
 * larger, so at most one side of a network partition has it. A node on the minority side may keep its lease for a
 * while. Its granters list it in {@link #leaseHolders}, and a subscription becomes active only once that node knows it too. A
 * new incarnation does not know the grants of earlier ones, so at first it is not a {@link #isWitness witness}.
 *
 * <p><em>Views.</em> A request is denied if the requester's membership view lacks a node that the granter sees. For
 * some seconds after a network partition heals, a node can have such a stale view. It would consider itself the owner
 * of the missing nodes' partitions, and must not modify those buckets.
 *
 * <p><em>Term.</em> Along with the lease, a quorum agrees on the term under which this node modifies its buckets. After
 * each member departure the node proposes a new term, which needs a quorum that has seen only lower ones. Quorums
 * intersect, so the new term exceeds that of any departed node, and no write by a departed node can count as newer than
 * one by its successor. The terms of current members are in no particular order, and stay valid when other nodes get
 * higher ones.
 */
final class Lease {
    /**
     * How long {@link #leaseHolders} keeps listing a node after its lease has expired. {@link RouteBroadcast} combines lists
     * that are up to this far apart, since overloaded nodes reply late.
     */
    static final int HOLDER_LINGER_MILLIS = 2_000;

    /** Returned by {@link #requested} if the request is denied. */
    static final long NOT_GRANTED = -1;

    /**
     * The number of recent rounds for which grants are accepted. This covers a whole lease even with one request every
     * 50 ms.
     */
    private static final int ROUNDS_MAX = 128;

    /** The maximum jitter added to a proposed term, so that two nodes do not keep proposing the same one. */
    private static final int TERM_SPREAD_MASK = 3;

    private final long self;
    private final MembershipSettings settings;
    private final long startedMillis;
    private Set<Long> view = Set.of();
    private int largestView;
    /** The agreed cluster size, or 0 while it is unknown. */
    private int agreedSize;
    /** The members that have requested a lease since the newest member joined. */
    private final Set<Long> requestedSinceJoin = new HashSet<>();
    /**
     * The members that have requested a lease since this incarnation started, and so are known to be alive. A view can
     * list dead members for a while.
     */
    private final Set<Long> heard = new HashSet<>();
    /** The largest size that {@link #heard} has had. */
    private int maxHeard;

    /** Members that have granted a request of this incarnation. */
    private final Set<Long> granters = new HashSet<>();

    private long round;
    private final RequestRound[] rounds = new RequestRound[ROUNDS_MAX];
    private long validUntilMillis = Long.MIN_VALUE;
    private boolean acquired;
    private boolean expired;
    /** The last round sent before the most recent member departure. */
    private long departureRound;

    private boolean agreed;
    /** Returns the last term that a quorum agreed on. */
    private long term;
    /** The highest term that this node has seen, including its own proposals. */
    private long highestTerm;

    /** One lease request to all members, and the grants received for it. */
    private static final class RequestRound {
        private long sentMillis;
        private long term;
        private final Set<Long> granters = new HashSet<>();
        /** The granters that had seen only lower terms. */
        private final Set<Long> agreeing = new HashSet<>();
    }

    /** The latest possible expiry time of each lease that this node has granted, by node. */
    private final Map<Long, Long> grantedUntilMillis = new LinkedHashMap<>();

    /** The cached result of {@link #leaseHolders}, which each route confirmation needs. */
    private List<LeaseHolder> holders = List.of();

    private long holdersValidUntilMillis = Long.MIN_VALUE;

    Lease(long self, MembershipSettings settings, long nowMillis) {
        this.self = self;
        this.settings = settings;
        this.startedMillis = nowMillis;
        for (int i = 0; i < ROUNDS_MAX; i++) {
            rounds[i] = new RequestRound();
        }
    }

    /** Handles a membership change. */
    void members(List<Long> nodes) {
        if (!view.containsAll(nodes)) {
            requestedSinceJoin.clear();
        }
        if (!nodes.containsAll(view)) {
            departureRound = round;
            agreed = false;
        }
        view = Set.copyOf(nodes);
        heard.retainAll(view);
        granters.retainAll(view);
        requestedSinceJoin.retainAll(view);
        updateLargestView();
    }

    /**
     * Updates the largest cluster size seen. A view counts only once all its members have requested a lease since the
     * newest one joined: a restarted node can be listed twice for a while, and counting both incarnations would raise
     * the quorum permanently.
     */
    private void updateLargestView() {
        if (requestedSinceJoin.size() + 1 >= view.size()) {
            largestView = Math.max(largestView, view.size());
        }
    }

    private int clusterSize() {
        return Math.max(agreedSize > 0 ? agreedSize : settings.configuredMembers(), largestView);
    }

    /**
     * Sets the agreed cluster size, which overrides the configured size. Shrinking is safe, because the removed nodes
     * have left and neither hold nor grant leases.
     */
    void agreedSize(int nodes) {
        if (nodes < clusterSize()) {
            largestView = 0;
        }
        agreedSize = nodes;
        updateLargestView();
    }

    /** Returns the expected cluster size, including this node. */
    int expected() {
        return settings.single() ? 1 : clusterSize();
    }

    /** Returns the quorum size, including this node. */
    int quorum() {
        return settings.single() ? 1 : Math.max(settings.minimumMembers(), clusterSize() / 2 + 1);
    }

    /**
     * Returns whether {@link #leaseHolders} is complete. Earlier incarnations of this node may have granted leases that it
     * does not know about, so the list is complete only once every node has sent a request, or all such leases have
     * expired. It stays complete when a node leaves.
     */
    boolean isWitness(long nowMillis) {
        return settings.single()
                || maxHeard + 1 >= clusterSize()
                || nowMillis - startedMillis >= settings.leaseMillis() + HOLDER_LINGER_MILLIS;
    }

    /**
     * Starts a round of lease requests and returns its number. The caller must send the requests immediately.
     *
     * @param clockMillis epoch milliseconds, roughly the same on all nodes
     */
    long request(long nowMillis, long clockMillis) {
        checkExpiry(nowMillis);
        round++;
        RequestRound asked = rounds[(int) (round % ROUNDS_MAX)];
        asked.sentMillis = nowMillis;
        asked.granters.clear();
        asked.agreeing.clear();
        long heard = highestTerm;
        asked.term = agreed ? term : proposal(clockMillis);
        highestTerm = Math.max(heard, asked.term);
        grantedBy(self, round, heard, nowMillis);
        return round;
    }

    /**
     * Returns a term higher than any that this node has seen. Each round needs a new one, because granters record the
     * highest term but not who proposed it. Using the clock as a lower bound keeps terms increasing across a full
     * cluster restart.
     */
    private long proposal(long clockMillis) {
        long spread = self >>> (round % (Long.SIZE - 3)) & TERM_SPREAD_MASK;
        return Math.max(highestTerm + 1 + spread, clockMillis);
    }

    /** Returns the number of the newest round. */
    long round() {
        return round;
    }

    /** Returns whether a member has ever granted a request. If not, it may have started too recently to receive one. */
    boolean hasGranted(long node) {
        return granters.contains(node);
    }

    /** Returns the term of the latest round: the agreed term, or the one that this node proposes. */
    long requestedTerm() {
        return rounds[(int) (round % ROUNDS_MAX)].term;
    }

    /**
     * Handles another node's lease request. The caller must send the grant immediately.
     *
     * @param askedTerm the term in the request
     * @param members the requester's membership view. If it lacks a node that this node sees, the requester was on the
     *     other side of a network partition or saw a departure first, and is denied until the views converge
     * @return the highest term that this node had seen before, or {@link #NOT_GRANTED}
     */
    long requested(long from, long askedTerm, Collection<Long> members, long nowMillis) {
        long before = highestTerm;
        highestTerm = Math.max(before, askedTerm);
        if (!view.contains(from) || !members.containsAll(view)) {
            return NOT_GRANTED;
        }
        heard.add(from);
        maxHeard = Math.max(maxHeard, heard.size());
        requestedSinceJoin.add(from);
        updateLargestView();
        if (grantedUntilMillis.put(from, nowMillis + settings.leaseMillis()) == null) {
            holdersValidUntilMillis = Long.MIN_VALUE;
        }
        return before;
    }

    /** Returns whether a lease that this node granted to the given node may still be valid. */
    boolean mayHold(long node, long nowMillis) {
        return grantedUntilMillis.getOrDefault(node, Long.MIN_VALUE) > nowMillis;
    }

    /** Removes a node from {@link #leaseHolders} because it has released its lease or its process has exited. */
    void released(long from) {
        grantedUntilMillis.remove(from);
        holdersValidUntilMillis = Long.MIN_VALUE;
    }

    /**
     * Handles a grant, which may be for an earlier round.
     *
     * @param seenTerm the highest term that the granter had seen before
     * @return whether the proposed term was too low, in which case the caller should immediately retry with a higher
     *     one
     */
    boolean granted(long from, long ofRound, long seenTerm, long nowMillis) {
        checkExpiry(nowMillis);
        if (from == self || !view.contains(from)) {
            return false;
        }
        highestTerm = Math.max(highestTerm, seenTerm);
        granters.add(from);
        grantedBy(from, ofRound, seenTerm, nowMillis);
        return !agreed && ofRound == round && seenTerm >= requestedTerm();
    }

    private void grantedBy(long from, long ofRound, long seenTerm, long nowMillis) {
        if (ofRound > round || ofRound <= round - ROUNDS_MAX || expired) {
            return;
        }
        RequestRound asked = rounds[(int) (ofRound % ROUNDS_MAX)];
        asked.granters.add(from);
        if (seenTerm < asked.term) {
            asked.agreeing.add(from);
        }
        long until = settings.single() ? Long.MAX_VALUE : asked.sentMillis + settings.leaseMillis();
        if (asked.granters.size() >= quorum() && until > nowMillis) {
            validUntilMillis = Math.max(validUntilMillis, until);
            acquired = true;
            if (!agreed && ofRound > departureRound && asked.agreeing.size() >= quorum()) {
                agreed = true;
                term = asked.term;
            }
        }
    }

    /**
     * Returns whether a quorum has agreed on a term since the last known member departure. Until then this node must
     * not modify buckets, even if it holds its lease: after a long pause its view may lack members that are still alive
     * and own the partitions that it considers its own.
     */
    boolean isAgreed() {
        return agreed;
    }

    /** Returns the last term that a quorum agreed on. */
    long term() {
        return term;
    }

    private void checkExpiry(long nowMillis) {
        expired |= acquired && nowMillis >= validUntilMillis;
    }

    /** Returns whether this node holds the lease at this moment. */
    boolean isHeld(long nowMillis) {
        checkExpiry(nowMillis);
        return acquired && !expired;
    }

    /** Returns whether this node's lease has expired, which is permanent for this incarnation. */
    boolean hasExpired(long nowMillis) {
        checkExpiry(nowMillis);
        return expired;
    }

    /** Returns the expiry time of this node's lease, or {@link Long#MIN_VALUE} before it is first acquired. */
    long validUntilMillis() {
        return validUntilMillis;
    }

    /**
     * Returns the nodes to which this node has granted a lease that was valid within the last
     * {@link #HOLDER_LINGER_MILLIS}.
     */
    List<LeaseHolder> leaseHolders(long nowMillis) {
        if (nowMillis < holdersValidUntilMillis) {
            return holders;
        }
        grantedUntilMillis.values().removeIf(until -> until + HOLDER_LINGER_MILLIS <= nowMillis);
        List<LeaseHolder> leaseHolders = new ArrayList<>();
        grantedUntilMillis.forEach((node, until) ->
                leaseHolders.add(new LeaseHolder(node, (int) Math.max(0, nowMillis - until))));
        holders = List.copyOf(leaseHolders);
        holdersValidUntilMillis = grantedUntilMillis.values().stream().reduce(Long.MAX_VALUE, Math::min);
        return holders;
    }
}
