package io.covey.broker.runtime;

import io.covey.connection.settings.SessionSettings;
import io.covey.control.ControlPlane;
import io.covey.control.EventLoop;
import io.covey.control.NodeState;
import io.covey.protocol.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Whether a shard may serve: it is running, and its node holds the lease. Confined to the shard's event loop. */
public final class ShardStatus {
    private static final int AGREEMENT_POLL_MICROS = 5_000;

    private final EventLoop loop;
    private final NodeState state;
    private final Consumer<String> endIncarnation;
    private final List<Runnable> agreementWaiters = new ArrayList<>();
    private boolean leaseSeen;
    private boolean stopping;
    private boolean over;

    public ShardStatus(EventLoop loop, NodeState state, Consumer<String> endIncarnation) {
        this.loop = loop;
        this.state = state;
        this.endIncarnation = endIncarnation;
    }

    /** Returns whether the node holds its lease now. */
    private boolean holdsLease() {
        return state.holdsLease(loop.monotonicMillis());
    }

    /**
     * Returns whether the shard may handle input: the node holds its lease, or has not had one yet. Ends the
     * incarnation if the lease was lost [lease required to serve].
     */
    public boolean mayAct() {
        return mayActAt(loop.monotonicMillis());
    }

    /** Like {@link #mayAct}, for a caller that has read the monotonic clock immediately before. */
    public boolean mayActAt(long monotonicMillis) {
        if (state.holdsLease(monotonicMillis)) {
            leaseSeen = true;
            return true;
        }
        if (!leaseSeen) {
            return true; // the node is starting and has no clients yet
        }
        endIncarnation.accept(ControlPlane.LEASE_EXPIRED);
        return false;
    }

    /** Returns whether the shard still handles input. It stops when the lease is lost [lease required to serve]. */
    public boolean mayServe() {
        return !over && mayAct();
    }

    /** Returns whether new clients are accepted. */
    public boolean takesClients() {
        return !over && !stopping && state.serving() && holdsLease() && mayAct();
    }

    /** Returns whether a quorum has yet to confirm the latest member departure. */
    public boolean isAwaitingAgreement() {
        return state.isAwaitingAgreement();
    }

    /**
     * Runs the callback, possibly immediately, once a quorum has confirmed all departures. Until then, the transient
     * sessions of a node that only seems to have left may lack a message [no silent gap].
     */
    public void whenAgreed(Runnable agreed) {
        if (agreementWaiters.isEmpty()) {
            if (!isAwaitingAgreement()) {
                agreed.run();
                return;
            }
            loop.schedule(AGREEMENT_POLL_MICROS, this::pollAgreement);
        }
        agreementWaiters.add(agreed);
    }

    private void pollAgreement() {
        if (over) {
            return;
        }
        if (isAwaitingAgreement()) {
            loop.schedule(AGREEMENT_POLL_MICROS, this::pollAgreement);
            return;
        }
        List<Runnable> waiters = List.copyOf(agreementWaiters);
        agreementWaiters.clear();
        waiters.forEach(Runnable::run);
    }

    public boolean isOver() {
        return over;
    }

    /** Returns whether the node has finished starting and serves clients. Thread-safe. */
    public boolean isServing() {
        return state.serving();
    }

    /** Returns whether the cluster has reached a format version. */
    public boolean hasFormat(int version) {
        return state.members().formatVersion() >= version;
    }

    /** Encodes the sender of a will or a delayed message, whose sender properties name only a verified user. */
    public String encodeSender(Identity identity, SessionSettings settings) {
        return !settings.extensions().senderFilters().isEmpty() ? identity.encodeWithMethod() : identity.encode();
    }

    public boolean isStopping() {
        return stopping;
    }

    public void markStopping() {
        stopping = true;
    }

    public void markOver() {
        over = true;
    }

    /** Abandons this shard immediately, and restarts the node as a new incarnation. */
    public void endIncarnation(String reason) {
        endIncarnation.accept(reason);
    }
}
