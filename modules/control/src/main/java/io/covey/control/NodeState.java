package io.covey.control;

import io.covey.bucket.ApplyContext;
import io.covey.protocol.Properties;
import io.covey.routing.RouteTable;
import java.util.function.Predicate;

/**
 * The routes, the lease and the members, as a node's control publishes them to the node's shards. Only the control writes here, except for
 * {@link #setStorageFull} and {@link #setReturned}.
 */
public final class NodeState {
    /** {@link #bucketTerm} while no bucket may be changed. */
    public static final long NO_TERM = ApplyContext.NO_TERM;

    /** For {@link #setLeaseUntil}. */
    public static final long NO_LEASE = Long.MIN_VALUE;

    private static final Agreement NOTHING_AGREED = new Agreement(-1, NO_TERM);

    private final long node;
    private volatile RouteTable routes = RouteTable.EMPTY;
    private volatile long leaseUntilMillis = NO_LEASE;
    private volatile Agreement agreement = NOTHING_AGREED;
    private volatile boolean serving;
    private volatile MembershipView members;
    private volatile boolean storageFull;
    private volatile Predicate<Properties> returned = properties -> false;
    private volatile int membersNeeded;
    private volatile int membersExpected;

    /** A majority has agreed on the departures up to this view, and on the term under which this node changes buckets since. */
    private record Agreement(long view, long term) {}

    /** The state of this incarnation, before it has joined. */
    public NodeState(long node, MembershipView members) {
        this.node = node;
        this.members = members;
    }

    /** This node's incarnation. */
    public long node() {
        return node;
    }

    /** The newest routes. */
    public RouteTable routes() {
        return routes;
    }

    /** Whether this node holds its lease at this moment [serves while it belongs]. An incarnation that has lost its lease never gets it back. */
    public boolean holdsLease(long monotonicMillis) {
        return monotonicMillis < leaseUntilMillis;
    }

    /**
     * The term under which this node may change the buckets that it owns, or {@link #NO_TERM} while it may not [serves while it belongs]. There is a term while
     * the node holds the lease, and a majority has agreed on the term since the newest departure of a member. From any thread.
     *
     * @param departureView the {@link MembershipView#number} of the newest departure that the caller knows; the control may not know it yet
     */
    public long bucketTerm(long monotonicMillis, long departureView) {
        Agreement known = agreement;
        return known.view >= departureView && holdsLease(monotonicMillis) ? known.term : NO_TERM;
    }

    /** Whether the node may serve clients: it has acquired the lease, and has read all routes since. */
    public boolean serving() {
        return serving;
    }

    /** The newest view of the members. */
    public MembershipView members() {
        return members;
    }

    /** Whether a disk that would keep new messages is full. Then this node refuses publishes above QoS 0. */
    public boolean storageFull() {
        return storageFull;
    }

    /** Whether a message with these properties has left the cluster by a bridge before, and comes back by a bridge of somebody else. */
    public boolean hasReturned(Properties properties) {
        return !properties.isEmpty() && returned.test(properties);
    }

    /** Sets how {@link #hasReturned} tells such messages. */
    public void setReturned(Predicate<Properties> now) {
        returned = now;
    }

    /** How many members must be there for this node to serve clients, by the size that the cluster has agreed on; 0 before the node has started. */
    public int membersNeeded() {
        return membersNeeded;
    }

    /** Of how many nodes the cluster is made, as they have agreed, also while some are gone; 0 before the node has started. */
    public int membersExpected() {
        return membersExpected;
    }

    void setMembersNeeded(int now, int expected) {
        membersNeeded = now;
        membersExpected = expected;
    }

    /** Tells whether a disk that would keep new messages is full. */
    public void setStorageFull(boolean now) {
        storageFull = now;
    }

    /** Shows these routes to all shards. */
    public void setRoutes(RouteTable newest) {
        routes = newest;
    }

    /** The node holds the lease until this moment; {@link #NO_LEASE}: not any more. */
    public void setLeaseUntil(long monotonicMillis) {
        leaseUntilMillis = monotonicMillis;
    }

    void setAgreed(long viewNumber, long term) {
        agreement = new Agreement(viewNumber, term);
    }

    void setNothingAgreed() {
        agreement = NOTHING_AGREED;
    }

    /** Tells whether clients may be served. */
    public void setServing(boolean now) {
        serving = now;
    }

    /** Shows these members to all shards. */
    public void setMembers(MembershipView newest) {
        members = newest;
    }
}
