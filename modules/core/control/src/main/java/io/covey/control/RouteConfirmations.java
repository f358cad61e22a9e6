package io.covey.control;

import io.covey.control.ControlMessage.RouteConfirm;
import io.covey.control.ControlMessage.RouteConfirm.LeaseHolder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Creates this node's confirmations of other nodes' route batches. Each node gets a version of the list of lease holders
 * once, because a list in every confirmation would make a subscription's cost quadratic in the cluster size. Confined to
 * the control's event loop.
 *
 * <p>A node that has missed the list ignores the confirmations without it, and resends their batches. The confirmation
 * of a resent batch always has the list.
 */
final class RouteConfirmations {
    private final long self;
    private final Lease lease;

    /** The highest batch number of each node that was confirmed with the current version of the list. */
    private final Map<Long, Long> confirmed = new HashMap<>();

    private List<LeaseHolder> holders = List.of();
    private long version = 1;

    RouteConfirmations(long self, Lease lease) {
        this.self = self;
        this.lease = lease;
    }

    /** Returns the confirmation of a node's batch. */
    RouteConfirm confirm(long to, long number, long nowMillis) {
        List<LeaseHolder> current = lease.leaseHolders(nowMillis);
        boolean witness = lease.isWitness(nowMillis);
        if (!isSame(current, holders)) {
            version++;
            confirmed.clear();
        }
        holders = current;
        boolean omitted = confirmed.getOrDefault(to, Long.MAX_VALUE) < number;
        confirmed.merge(to, number, Math::max);
        return new RouteConfirm(self, number, witness, omitted ? null : current, version);
    }

    @SuppressWarnings("ReferenceEquality") // immutable lists compare all their elements even with themselves
    static boolean isSame(List<LeaseHolder> one, List<LeaseHolder> other) {
        return one == other || one.equals(other);
    }
}
