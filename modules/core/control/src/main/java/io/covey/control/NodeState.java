package io.covey.control;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.protocol.Message;
import io.covey.routing.RouteTable;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The routes, lease and membership that a node's control publishes to its shards. Written only by the control, except
 * for {@link #setStorageFull}, {@link #setConfigured}, {@link #setCatchingUp}, {@link #setDeadLetterBudget} and
 * {@link #setBridgeLoopDetector}.
 */
public final class NodeState {
    /** Returned by {@link #bucketTerm} while the node must not modify buckets. */
    public static final long NO_TERM = ApplyContext.NO_TERM;

    /** The value for {@link #setLeaseUntil} when the node has no lease. */
    public static final long NO_LEASE = Long.MIN_VALUE;

    private static final AgreedTerm NOTHING_AGREED = new AgreedTerm(-1, NO_TERM);

    private final long node;
    private volatile RouteTable routes = RouteTable.EMPTY;
    private volatile long leaseUntilMillis = NO_LEASE;
    private volatile AgreedTerm agreement = NOTHING_AGREED;
    private volatile boolean awaitingAgreement;
    private volatile boolean serving;
    private volatile MembershipView members;
    private volatile Set<Long> departedLeaseHolders = Set.of();
    private volatile boolean storageFull;
    private volatile DeadLetterBudget deadLetterBudget = DeadLetterBudget.UNMEASURED;
    private volatile Predicate<Message> bridgeLoopDetector = message -> false;
    private volatile boolean configured = true;
    private volatile boolean catchingUp;
    private volatile Runnable eventInterestListener = () -> {};
    private volatile int membersNeeded;
    private volatile int membersExpected;

    /** The term that a quorum has agreed on, and the latest membership view whose departures it covers. */
    private record AgreedTerm(long view, long term) {}

    /** Creates the state of an incarnation that has not joined yet. */
    public NodeState(long node, MembershipView members) {
        this.node = node;
        this.members = members;
    }

    /** Returns this node's incarnation. */
    public long node() {
        return node;
    }

    /** Returns the current route table. */
    public RouteTable routes() {
        return routes;
    }

    /**
     * Returns whether this node currently holds its lease [lease required to serve]. An incarnation never regains an
     * expired lease.
     */
    public boolean holdsLease(long monotonicMillis) {
        return monotonicMillis < leaseUntilMillis;
    }

    /**
     * Returns the term under which this node may modify its buckets, or {@link #NO_TERM} if it may not
     * [lease required to serve]. This requires the lease, and a term that a quorum has agreed on since the last member
     * departure. Thread-safe.
     *
     * @param departureView the {@link MembershipView#number} of the latest departure known to the caller, which the
     *     control may not have seen yet
     */
    public long bucketTerm(long monotonicMillis, long departureView) {
        AgreedTerm known = agreement;
        return known.view >= departureView && holdsLease(monotonicMillis) ? known.term : NO_TERM;
    }

    /**
     * Returns whether a quorum has yet to confirm the latest member departure. This node may then be the isolated one, and
     * the departed node may keep its clients. The flag is set before that node's routes are removed.
     */
    public boolean isAwaitingAgreement() {
        return awaitingAgreement;
    }

    /** Returns whether the node may serve clients, which requires the lease and a fully loaded route table. */
    public boolean serving() {
        return serving;
    }

    /** Returns whether a node that the view lists as departed may still hold its lease, and serve its clients. */
    public boolean mayStillServe(long departed) {
        return departedLeaseHolders.contains(departed);
    }

    void setDepartedLeaseHolders(Set<Long> nodes) {
        departedLeaseHolders = Set.copyOf(nodes);
    }

    /** Returns the current membership view. */
    public MembershipView members() {
        return members;
    }

    /**
     * Returns whether a disk needed for new messages is full, in which case this node rejects QoS 1 and 2 publishes.
     */
    public boolean storageFull() {
        return storageFull;
    }

    /**
     * Detects bridge loops: returns whether a message left this cluster over a bridge and came
     * back over another broker's bridge.
     */
    public boolean isBridgeLoop(Message message) {
        return !message.properties().isEmpty() && bridgeLoopDetector.test(message);
    }

    /** Sets the predicate that {@link #isBridgeLoop} uses to detect bridge loops. */
    public void setBridgeLoopDetector(Predicate<Message> now) {
        bridgeLoopDetector = now;
    }

    /** Returns the quorum size for the agreed cluster size, or 0 before the node has started. */
    public int membersNeeded() {
        return membersNeeded;
    }

    /** Returns the agreed cluster size, including nodes that are down, or 0 before the node has started. */
    public int membersExpected() {
        return membersExpected;
    }

    void setMembersNeeded(int now, int expected) {
        membersNeeded = now;
        membersExpected = expected;
    }

    /** Sets whether a disk needed for new messages is full. */
    public void setStorageFull(boolean now) {
        storageFull = now;
    }

    public DeadLetterBudget deadLetterBudget() {
        return deadLetterBudget;
    }

    public void setDeadLetterBudget(DeadLetterBudget budget) {
        deadLetterBudget = budget;
    }

    /** Publishes a route table to all shards. */
    public void setRoutes(RouteTable newest) {
        boolean changed = newest.eventInterest() != routes.eventInterest();
        routes = newest;
        if (changed) {
            eventInterestListener.run();
        }
    }

    /** Sets the action that runs on the control's event loop when the routes select other client events than before. */
    public void onEventInterest(Runnable listener) {
        eventInterestListener = listener;
    }

    /** Sets the expiry time of the lease, or {@link #NO_LEASE} to revoke it. */
    public void setLeaseUntil(long monotonicMillis) {
        leaseUntilMillis = monotonicMillis;
    }

    public void setAgreed(long viewNumber, long term) {
        agreement = new AgreedTerm(viewNumber, term);
        awaitingAgreement = false;
    }

    public void setNothingAgreed() {
        agreement = NOTHING_AGREED;
        awaitingAgreement = true;
    }

    /** Sets whether the node may serve clients. */
    public void setServing(boolean now) {
        serving = now;
    }

    /** Publishes a membership view to all shards. */
    public void setMembers(MembershipView newest) {
        members = newest;
    }

    /** Returns whether the node has applied the configuration that the cluster stores, such as sinks and ACL rules. */
    public boolean isConfigured() {
        return configured;
    }

    public void setConfigured(boolean now) {
        configured = now;
    }

    /** Returns whether the node is still receiving its replicas after a start. It may serve clients meanwhile. */
    boolean isCatchingUp() {
        return catchingUp;
    }

    public void setCatchingUp(boolean now) {
        catchingUp = now;
    }
}
