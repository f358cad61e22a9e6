package io.covey.control;

import io.covey.bucket.batch.RouteDelta;
import io.covey.control.ControlMessage.RouteBatch.PartitionDelta;
import io.covey.control.ControlMessage.RouteBatch.ShardDelta;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The control plane of a node: decides whether it may serve clients, and keeps its route table in sync with the other
 * nodes [routes active before SUBACK, lease required to serve]. Runs on the event loop of shard 0.
 *
 * <table> <caption>Phases</caption>
 * <tr><td>JOINING</td><td>requests the lease; applies incoming route changes</td><td>lease acquired:
 * CATCHING_UP</td></tr>
 * <tr><td>CATCHING_UP</td><td>loads all routes from the buckets and the other nodes</td><td>all loaded:
 * SERVING</td></tr>
 * <tr><td>SERVING</td><td>renews the lease, announces routes, ticks its buckets</td><td></td></tr>
 * <tr><td>HALTED</td><td>inactive; the process starts a new incarnation</td><td>final state, entered when the lease
 * expires, a bucket declares the node departed, the cluster evicts it, quorum is lost, or it shuts down</td></tr>
 * </table>
 */
public final class NodeControl implements ControlPlane {
    /** The timer interval while the control is waiting for other nodes. */
    static final int ACTIVE_TIMER_MILLIS = 20;

    /** The timer interval while the control is idle. */
    static final int IDLE_TIMER_MILLIS = 500;

    /** How long route changes linger to form a batch. A full batch is sent immediately. */
    static final int FLUSH_MICROS = 1_000;

    /**
     * How long to wait for confirmation that departed members have exited before declaring quorum lost. Confirmation
     * takes milliseconds, because their hosts refuse connections.
     */
    static final int QUORUM_LOSS_GRACE_MICROS = 250_000;

    /** The retry interval for a lease request that was not granted. */
    static final int LEASE_RETRY_MILLIS = 200;

    /**
     * The retry interval for lease requests while no term is agreed after a member departure. The node cannot modify
     * buckets until then.
     */
    static final int TERM_RETRY_MILLIS = 50;

    /**
     * Up to this cluster size, a rejected term proposal is retried immediately, because the contention resolves
     * quickly.
     */
    private static final int SMALL_CLUSTER_NODES = 5;

    /** The backoff slot per node in larger clusters, long enough for the replies to a term proposal to arrive. */
    private static final int BACKOFF_SLOT_MILLIS = 4;

    /** The interval between anti-entropy comparisons of the nodes' routes. */
    static final int DIGEST_MILLIS = 10_000;

    /**
     * How long a cluster member postpones bucket maintenance for its stored configuration. The clients of other members
     * depend on that maintenance.
     */
    static final int CONFIGURATION_WAIT_MILLIS = 10_000;

    private enum Phase {
        JOINING,
        CATCHING_UP,
        SERVING,
        HALTED
    }

    private final Dependencies ports;
    private final long self;
    private final EventLoop loop;
    private final Lease lease;
    private final PeerClock peerClock = new PeerClock();
    private final RouteReplication routes;
    private final RouteBroadcast broadcast;
    private final RouteConfirmations confirmations;
    private final BucketMaintenance maintenance;
    private final LimitEnforcer enforcer;
    /** Nodes that have left the cluster and may still hold a lease that this or an earlier incarnation granted. */
    private final Set<Long> departing = new LinkedHashSet<>();

    private Phase phase = Phase.JOINING;
    private MembershipView view;
    /** A newer view that is held back while this node may have lost quorum; see {@link #mayBeIsolated}. */
    private @Nullable MembershipView pendingView;

    private long requestedMillis = Long.MIN_VALUE / 2;
    private long comparedMillis;
    private long servingSinceMillis;
    private long timerDueMillis = Long.MAX_VALUE / 2;

    /** By how much the timers have been late in total since the lease was last renewed. */
    private long stalledMillis;

    private int timerGeneration;
    private boolean flushing;
    private boolean proposalScheduled;
    private boolean stopping;

    /** Creates the control for one incarnation of the node. */
    public NodeControl(Dependencies ports) {
        this.ports = ports;
        this.self = ports.state().node();
        this.loop = ports.loops().get(0);
        this.view = new MembershipView(0, List.of(), List.of());
        this.lease = new Lease(self, ports.membership(), loop.monotonicMillis());
        this.routes = new RouteReplication(ports, () -> view, new RouteListener());
        this.broadcast = new RouteBroadcast(self, lease, new BroadcastOutput());
        this.confirmations = new RouteConfirmations(self, lease);
        this.maintenance = new BucketMaintenance(ports.tickMillis(), ports.buckets());
        this.enforcer = new LimitEnforcer(ports.buckets(), ports.sessionExpirySecondsMax());
    }

    private final class RouteListener implements RouteReplication.Listener {
        @Override
        public void confirm(long to, long number) {
            long now = loop.monotonicMillis();
            if (to == self) {
                broadcast.confirmedBySelf(number, now);
            } else {
                send(to, confirmations.confirm(to, number, now));
            }
        }

        @Override
        public void loaded() {
            serveWhenCaughtUp();
        }
    }

    private final class BroadcastOutput implements RouteBroadcast.Output {
        @Override
        public void send(long node, NodeMessage message) {
            NodeControl.this.send(node, message);
        }

        @Override
        public void live(int shard, Runnable live) {
            ports.loops().get(shard).submit(live);
        }
    }

    private void send(long node, NodeMessage message) {
        ports.link().send(new ShardAddress(node, NodeLink.CONTROL), message);
    }

    // Membership and lease.

    @Override
    public void start(MembershipView first) {
        members(first);
        onTimer();
    }

    private void onTimer() {
        if (phase == Phase.HALTED) {
            return;
        }
        long now = loop.monotonicMillis();
        stalledMillis += Math.max(0, now - timerDueMillis);
        timerDueMillis = now;
        try {
            runDueTasks(now);
        } finally {
            scheduleTimer(isIdle() ? IDLE_TIMER_MILLIS : ACTIVE_TIMER_MILLIS);
        }
    }

    private void scheduleTimer(int millis) {
        int number = ++timerGeneration;
        long now = loop.monotonicMillis();
        stalledMillis += Math.max(0, now - timerDueMillis);
        timerDueMillis = now + millis;
        loop.schedule(millis * 1_000L, () -> {
            if (number == timerGeneration) { // otherwise this timer was superseded by a newer one
                onTimer();
            }
        });
    }

    private boolean isIdle() {
        return phase == Phase.SERVING
                && !stopping
                && isGranted()
                && lease.isAgreed()
                && broadcast.isSettled()
                && !awaitsConfiguration(loop.monotonicMillis());
    }

    /** Returns whether maintenance must wait, because it records client events only for the sinks that are known. */
    private boolean awaitsConfiguration(long now) {
        return !ports.state().isConfigured()
                && (view.nodes().size() == 1 || now - servingSinceMillis < CONFIGURATION_WAIT_MILLIS);
    }

    /** Returns whether the latest lease request was granted. */
    private boolean isGranted() {
        return lease.validUntilMillis() >= requestedMillis + ports.membership().leaseMillis();
    }

    private void runDueTasks(long now) {
        if (lease.hasExpired(now)) {
            endIncarnation(LEASE_EXPIRED);
            return;
        }
        ports.state().setMembersNeeded(lease.quorum(), lease.expected());
        boolean held = lease.isHeld(now);
        int askAgainMillis = lease.isAgreed()
                ? LEASE_RETRY_MILLIS
                : Math.max(
                        TERM_RETRY_MILLIS,
                        2 * BACKOFF_SLOT_MILLIS * view.nodes().size());
        if (now - requestedMillis >= (isGranted() ? ports.membership().leaseRenewMillis() : askAgainMillis)) {
            requestLease(now);
        }
        broadcast.tick(now);
        reportDepartures(now);
        if (held) {
            routes.tick(now);
        }
        serveWhenCaughtUp();
        if (phase == Phase.SERVING) {
            if (!stopping && !awaitsConfiguration(now)) {
                maintenance.tick(now, loop.clusterMillis());
                enforcer.tick(now);
            }
            compare(now);
        }
    }

    private void requestLease(long now) {
        requestedMillis = now;
        lease.request(now, loop.clusterMillis());
        for (long node : view.nodes()) {
            if (node != self) {
                sendRequest(node);
            }
        }
        leaseMayHaveChanged(now);
    }

    private void sendRequest(long node) {
        send(node, new ControlMessage.LeaseRequest(self, lease.round(), lease.requestedTerm(), view.nodes()));
    }

    /**
     * Proposes a higher term, after a random backoff in large clusters. Many nodes retrying at the same time would
     * outbid each other indefinitely, and each proposal is a broadcast.
     */
    private void proposeHigherTerm(long now) {
        int nodes = view.nodes().size();
        if (nodes <= SMALL_CLUSTER_NODES) {
            requestLease(now);
        } else if (!proposalScheduled) {
            proposalScheduled = true;
            loop.schedule(Math.floorMod(loop.uniqueLong(), 1_000L * BACKOFF_SLOT_MILLIS * nodes), () -> {
                proposalScheduled = false;
                if (phase != Phase.HALTED && !lease.isAgreed()) {
                    requestLease(loop.monotonicMillis());
                }
            });
        }
    }

    private void leaseMayHaveChanged(long now) {
        if (!lease.isHeld(now)) {
            return;
        }
        publishTerm();
        if (isGranted()) {
            stalledMillis = 0;
        }
        ports.state().setLeaseUntil(lease.validUntilMillis());
        if (phase == Phase.JOINING) {
            phase = Phase.CATCHING_UP;
            ports.events().lease(true);
            routes.catchUp(now);
        }
    }

    private void publishTerm() {
        if (lease.isAgreed()) {
            ports.state().setAgreed(view.number(), lease.term());
        } else {
            ports.state().setNothingAgreed();
        }
    }

    private void serveWhenCaughtUp() {
        if (phase == Phase.CATCHING_UP && routes.finishCatchUp()) {
            phase = Phase.SERVING;
            comparedMillis = loop.monotonicMillis();
            servingSinceMillis = comparedMillis;
            peerClock.at(comparedMillis).ifPresent(ports.lifecycle()::peerTime);
            ports.state().setServing(true);
            ports.lifecycle().serving();
        }
    }

    @Override
    public void members(MembershipView newest) {
        if (phase == Phase.HALTED || newest.number() < view.number()) {
            return;
        }
        if (!newest.nodes().contains(self)) {
            endIncarnation("the other members removed this node from the cluster");
            return;
        }
        long now = loop.monotonicMillis();
        if (mayBeIsolated(newest, now)) {
            pendingView = newest;
            loop.schedule(QUORUM_LOSS_GRACE_MICROS, () -> {
                if (pendingView != null && pendingView.number() == newest.number()) {
                    endIncarnation("lost quorum: fewer than a majority of the members are reachable");
                }
            });
            return;
        }
        pendingView = null;
        MembershipView before = view;
        view = newest;
        lease.members(newest.nodes());
        maintenance.members(newest.nodes(), now);
        publishTerm();
        for (long node : before.nodes()) {
            if (!newest.nodes().contains(node)) {
                routes.departed(node, now);
            }
        }
        if (!newest.nodes().containsAll(before.nodes())) {
            routes.viewShrank(now);
        }
        newest.departed().forEach(this::departed);
        for (long node : newest.nodes()) {
            if (phase == Phase.CATCHING_UP && !before.nodes().contains(node)) {
                routes.joined(node, now);
            }
        }
        broadcast.members(newest.nodes(), now);
        ports.state().setMembers(newest);
        // Request a lease now. After a departure this node cannot modify buckets until a quorum agrees on a term, and a
        // new member becomes a witness only once every node has sent it a request.
        if (!lease.isAgreed() || !before.nodes().containsAll(newest.nodes())) {
            requestLease(now);
            shortenTimer();
        }
    }

    /**
     * Returns whether this node may be isolated from a majority that is still running. Applying such a view would
     * discard the majority's subscriptions, and this node would acknowledge publishes that those subscribers never
     * receive.
     */
    private boolean mayBeIsolated(MembershipView newest, long now) {
        return lease.isHeld(now)
                && newest.nodes().size() < lease.quorum()
                && view.nodes().stream().anyMatch(node -> !newest.nodes().contains(node) && lease.mayHold(node, now));
    }

    /** Switches the timer from the idle interval to the short one. */
    private void shortenTimer() {
        if (timerGeneration > 0) {
            scheduleTimer(ACTIVE_TIMER_MILLIS);
        }
    }

    private void departed(long node) {
        if (!view.nodes().contains(node)) {
            routes.departed(node, loop.monotonicMillis());
            departing.add(node);
            reportDepartures(loop.monotonicMillis());
        }
    }

    /**
     * Passes on to the buckets the departure of each node whose lease has ended. A node can be removed just as a network
     * partition heals, so that it does not look isolated. It still serves its clients, whose wills must wait. A
     * new incarnation does not know the leases that earlier ones granted, so it reports nothing until it is a witness.
     */
    private void reportDepartures(long now) {
        Set<Long> leaseHolders = new LinkedHashSet<>();
        for (Iterator<Long> nodes = departing.iterator(); nodes.hasNext(); ) {
            long node = nodes.next();
            if (lease.mayHold(node, now)) {
                leaseHolders.add(node);
            } else if (lease.isWitness(now)) { // [MQTT-3.1.3-9]
                nodes.remove();
                maintenance.departed(node);
            }
        }
        ports.state().setDepartedLeaseHolders(leaseHolders);
    }

    @Override
    public void agreedSize(int nodes) {
        lease.agreedSize(nodes);
    }

    @Override
    public void processExited(long node) {
        if (phase != Phase.HALTED) {
            withoutLease(node, loop.monotonicMillis());
        }
    }

    private void withoutLease(long node, long now) {
        lease.released(node);
        broadcast.released(node, now);
        reportDepartures(now);
        if (pendingView != null) {
            members(pendingView);
        }
    }

    @Override
    public void ownedPartitions(int[] partitions) {
        maintenance.owned(partitions, loop.monotonicMillis());
        enforcer.owned(partitions);
    }

    // Message handling.

    @Override
    public void message(ControlMessage message) {
        if (phase == Phase.HALTED) {
            return;
        }
        long now = loop.monotonicMillis();
        if (lease.hasExpired(now)) {
            endIncarnation(LEASE_EXPIRED); // a node that was paused past its lease must not act on queued messages
            return;
        }
        if (message instanceof ControlMessage.LeaseRequest request) {
            requested(request, now);
        } else if (message instanceof ControlMessage.LeaseGrant grant) {
            peerClock.record(grant, now);
            boolean tooLow = lease.granted(grant.from(), grant.round(), grant.seenTerm(), now);
            leaseMayHaveChanged(now);
            if (tooLow) {
                proposeHigherTerm(now);
            }
        } else if (message instanceof ControlMessage.LeaseRelease returned) {
            withoutLease(returned.from(), now);
        } else if (message instanceof ControlMessage.RouteConfirm confirm) {
            broadcast.confirmed(confirm, now);
        } else if (message instanceof ControlMessage.RouteDigest digest) {
            if (view.nodes().contains(digest.from()) && phase == Phase.SERVING) {
                digest.departed().forEach(this::departed);
                routes.compare(digest, now);
            }
        } else {
            routes.message(message, now);
        }
    }

    private void requested(ControlMessage.LeaseRequest request, long now) {
        long heard = lease.requested(request.from(), request.term(), request.members(), now);
        if (heard != Lease.NOT_GRANTED) {
            long time = phase == Phase.SERVING ? loop.clusterMillis() : ControlMessage.LeaseGrant.NOT_SERVING;
            send(request.from(), new ControlMessage.LeaseGrant(self, request.round(), heard, time));
            if (!lease.hasGranted(request.from())) {
                // A new member becomes a witness only once every node has sent it a request, and it may have started
                // too late to receive ours.
                sendRequest(request.from());
            }
        }
    }

    private void compare(long now) {
        if (now - comparedMillis >= DIGEST_MILLIS) {
            comparedMillis = now;
            routes.sendDigests(maintenance.departed());
        }
    }

    // Route announcements.

    @Override
    public void partitionRoutes(int shard, int partition, RouteDelta delta, @Nullable Runnable live) {
        if (!delta.changed() && live == null) {
            return;
        }
        PartitionDelta change = delta.changed()
                ? new PartitionDelta(partition, delta.version(), delta.added(), delta.removed())
                : new PartitionDelta(partition, delta.version(), List.of(), List.of());
        loop.submit(() -> {
            if (phase != Phase.HALTED) {
                broadcast.add(change);
                announced(shard, live);
            }
        });
    }

    @Override
    public void shardRoutes(ShardAddress shard, long version, List<ShardRoute> changed, @Nullable Runnable live) {
        if (changed.isEmpty() && live == null) {
            return;
        }
        ShardDelta change = new ShardDelta(shard, version, List.copyOf(changed));
        loop.submit(() -> {
            if (phase != Phase.HALTED) {
                broadcast.add(change);
                announced(shard.shard(), live);
            }
        });
    }

    private void announced(int shard, @Nullable Runnable live) {
        if (live != null) {
            broadcast.await(shard, live);
        }
        if (broadcast.isFull()) {
            broadcast.flush(loop.monotonicMillis());
        } else if (!flushing) {
            flushing = true;
            if (view.nodes().size() == 1) {
                loop.atEndOfTurn(this::flush); // a single node has no network messages to save by lingering
            } else {
                loop.schedule(FLUSH_MICROS, this::flush);
            }
        }
    }

    private void flush() {
        flushing = false;
        if (phase != Phase.HALTED) {
            broadcast.flush(loop.monotonicMillis());
        }
    }

    // Shutdown.

    @Override
    public void endIncarnation(String reason) {
        if (phase == Phase.HALTED) {
            return;
        }
        boolean held = phase != Phase.JOINING;
        halt();
        ports.abandon().run();
        if (held) {
            ports.events().lease(false);
        }
        ports.lifecycle().restart(reason.equals(LEASE_EXPIRED) ? whyLeaseExpired() : reason);
    }

    /** Blames the other members only if this node was running for most of the lease. */
    private String whyLeaseExpired() {
        long stalled = stalledMillis + Math.max(0, loop.monotonicMillis() - timerDueMillis);
        return stalled < ports.membership().leaseMillis() / 2
                ? LEASE_EXPIRED
                : "the lease expired because this node stalled for " + stalled
                        + " ms; check its CPU, garbage collection and host";
    }

    @Override
    public void stopping() {
        stopping = true;
    }

    @Override
    public void stop() {
        boolean held = phase == Phase.CATCHING_UP || phase == Phase.SERVING;
        halt();
        for (long node : view.nodes()) {
            if (held && node != self) {
                send(node, new ControlMessage.LeaseRelease(self)); // safe, because the shards have already stopped
            }
        }
    }

    private void halt() {
        phase = Phase.HALTED;
        routes.close();
        ports.state().setLeaseUntil(NodeState.NO_LEASE);
        ports.state().setServing(false);
    }
}
