package io.covey.control;

import io.covey.bucket.Command;
import io.covey.bucket.Result;
import io.covey.bucket.RouteDelta;
import io.covey.control.ControlMessage.RouteBatch.PartitionDelta;
import io.covey.control.ControlMessage.RouteBatch.ShardDelta;
import io.covey.control.ControlMessage.RouteDigest.PartitionDigest;
import io.covey.control.ControlMessage.RouteDigest.ShardDigest;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the node may serve clients, and keeps its routes equal to those of the other nodes [SUBACK means live, serves while it belongs]. Runs on the
 * event loop of shard 0.
 *
 * <table>
 * <caption>Phases</caption>
 * <tr><td>JOINING</td><td>asks for the lease; takes the routes that come</td><td>lease acquired: CATCHING_UP</td></tr>
 * <tr><td>CATCHING_UP</td><td>reads all routes from the buckets and the other nodes</td><td>all read: SERVING</td></tr>
 * <tr><td>SERVING</td><td>renews the lease, announces routes, ticks its buckets</td><td></td></tr>
 * <tr><td>HALTED</td><td>does nothing more; the process makes a new incarnation</td><td>final, from everywhere: the lease lapsed, a bucket forgot a
 * shard, the members dropped this node, the majority was out of reach, or the node stopped</td></tr>
 * </table>
 */
public final class NodeControl implements Control {
    /** How often the control does what is due, while it waits for others. */
    static final int TURN_MILLIS = 20;

    /** How often the control looks whether something is due, while nothing is under way. */
    static final int REST_MILLIS = 500;

    /** How long route changes wait for others before they leave together. Many changes leave at once. */
    static final int FLUSH_MICROS = 1_000;

    /** How long this node waits for the news that members which left have ended. The news comes within milliseconds, since their machines refuse connections. */
    static final int DOUBT_MICROS = 250_000;

    /** How soon the lease is asked for again when the last request was not granted. */
    static final int ASK_AGAIN_MILLIS = 200;

    /** How soon the lease is asked for again while the members have not agreed on a departure yet. Until then this node changes no bucket. */
    static final int ASK_SOON_MILLIS = 50;

    /** So many nodes may outbid each other's terms at once: soon one of them is alone. */
    private static final int FEW_NODES = 5;

    /** With more of them each proposes a term in a moment of its own, which is long enough for the answers to come. */
    private static final int MOMENT_MILLIS = 4;

    /** How often the nodes compare their routes. */
    static final int DIGEST_MILLIS = 10_000;

    /** How many routes one message carries where all routes of a shard are sent. */
    static final int ROUTES_PER_PART_MAX = 10_000;

    private enum Phase {
        JOINING,
        CATCHING_UP,
        SERVING,
        HALTED
    }

    private final Ports ports;
    private final long self;
    private final EventLoop loop;
    private final Lease lease;
    private final PeerClock peerClock = new PeerClock();
    private final RouteTableWriter writer = new RouteTableWriter();
    private final RouteUpdateReceiver intake;
    private final RouteBroadcast broadcast;
    private final BucketMaintenance ticker;
    private final QueueEvictor room;

    private Phase phase = Phase.JOINING;
    private MembershipView view;
    /** A newer view that this node does not take yet, see {@link #mayBeCutOff}. */
    private @Nullable MembershipView doubtful;

    private long askedMillis = Long.MIN_VALUE / 2;
    private long comparedMillis;
    private int turns;
    private boolean flushing;
    private boolean bidding;
    private boolean stopping;

    /** The control of one incarnation. */
    public NodeControl(Ports ports) {
        this.ports = ports;
        this.self = ports.state().node();
        this.loop = ports.loops().get(0);
        this.view = new MembershipView(0, List.of(), List.of());
        this.lease = new Lease(self, ports.membership(), loop.monotonicMillis());
        this.intake = new RouteUpdateReceiver(ports.buckets().partitionCount(), writer, new IntakeOutput());
        this.broadcast = new RouteBroadcast(self, lease, new BroadcastOutput());
        this.ticker = new BucketMaintenance(ports.tickMillis(), ports.buckets());
        this.room = new QueueEvictor(ports.buckets(), ports.sessionExpirySecondsMax());
    }

    private final class IntakeOutput implements RouteUpdateReceiver.Output {
        @Override
        public void confirm(long to, long number) {
            NodeControl.this.confirm(to, number);
        }

        @Override
        public void readRoutes(int partition) {
            ports.buckets().submit(partition, new Command.ReadRoutes(), true, result -> read(partition, result));
        }

        @Override
        public void pull(long node) {
            send(node, new ControlMessage.RoutePull(self));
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
        turn();
    }

    private void turn() {
        if (phase == Phase.HALTED) {
            return;
        }
        try {
            doWhatIsDue(loop.monotonicMillis());
        } finally {
            turnLater(isResting() ? REST_MILLIS : TURN_MILLIS);
        }
    }

    private void turnLater(int millis) {
        int number = ++turns;
        loop.schedule(millis * 1_000L, () -> {
            if (number == turns) { // otherwise an earlier turn has taken the place of this one
                turn();
            }
        });
    }

    private boolean isResting() {
        return phase == Phase.SERVING && !stopping && isGranted() && lease.isAgreed() && broadcast.isSettled();
    }

    /** Whether the newest request for the lease was granted. */
    private boolean isGranted() {
        return lease.validUntilMillis() >= askedMillis + ports.membership().leaseMillis();
    }

    private void doWhatIsDue(long now) {
        if (lease.hasLapsed(now)) {
            incarnationOver("the lease has lapsed");
            return;
        }
        ports.state().setMembersNeeded(lease.quorum(), lease.expected());
        boolean held = lease.isHeld(now);
        int askAgainMillis = lease.isAgreed()
                ? ASK_AGAIN_MILLIS
                : Math.max(ASK_SOON_MILLIS, 2 * MOMENT_MILLIS * view.nodes().size());
        if (now - askedMillis >= (isGranted() ? ports.membership().leaseRenewMillis() : askAgainMillis)) {
            ask(now);
        }
        broadcast.tick(now);
        if (held) {
            intake.tick(now);
        }
        serveWhenCaughtUp();
        if (phase == Phase.SERVING) {
            if (!stopping) {
                ticker.tick(now, loop.clusterMillis());
                room.tick(now);
            }
            compare(now);
        }
    }

    private void ask(long now) {
        askedMillis = now;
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
     * Proposes a higher term. Many nodes that did so at once would outbid each other without end, and each proposal is a message to all of them.
     */
    private void askHigher(long now) {
        int nodes = view.nodes().size();
        if (nodes <= FEW_NODES) {
            ask(now);
        } else if (!bidding) {
            bidding = true;
            loop.schedule(Math.floorMod(loop.uniqueLong(), 1_000L * MOMENT_MILLIS * nodes), () -> {
                bidding = false;
                if (phase != Phase.HALTED && !lease.isAgreed()) {
                    ask(loop.monotonicMillis());
                }
            });
        }
    }

    private void leaseMayHaveChanged(long now) {
        if (!lease.isHeld(now)) {
            return;
        }
        tellAgreed();
        ports.state().setLeaseUntil(lease.validUntilMillis());
        if (phase == Phase.JOINING) {
            phase = Phase.CATCHING_UP;
            ports.events().lease(true);
            List<Long> others = new ArrayList<>(view.nodes());
            others.remove(self);
            intake.catchUp(others, now);
        }
    }

    private void tellAgreed() {
        if (lease.isAgreed()) {
            ports.state().setAgreed(view.number(), lease.term());
        } else {
            ports.state().setNothingAgreed();
        }
    }

    private void serveWhenCaughtUp() {
        if (phase == Phase.CATCHING_UP && intake.isCaughtUp()) {
            phase = Phase.SERVING;
            publishRoutes();
            comparedMillis = loop.monotonicMillis();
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
            incarnationOver("the members have dropped this node");
            return;
        }
        long now = loop.monotonicMillis();
        if (mayBeCutOff(newest, now)) {
            doubtful = newest;
            loop.schedule(DOUBT_MICROS, () -> {
                if (doubtful != null && doubtful.number() == newest.number()) {
                    incarnationOver("the members that are left are no majority");
                }
            });
            return;
        }
        doubtful = null;
        MembershipView before = view;
        view = newest;
        lease.members(newest.nodes());
        ticker.members(newest.nodes(), now);
        tellAgreed();
        for (long node : before.nodes()) {
            if (!newest.nodes().contains(node)) {
                intake.departed(node);
            }
        }
        newest.departed().forEach(this::departed);
        for (long node : newest.nodes()) {
            if (phase == Phase.CATCHING_UP && !before.nodes().contains(node)) {
                intake.joined(node, now);
            }
        }
        broadcast.members(newest.nodes(), now);
        publishRoutes();
        ports.state().setMembers(newest);
        // After a departure this node changes no bucket until a majority agrees. And a new member is a witness only
        // when all nodes have asked it.
        if (!lease.isAgreed() || !before.nodes().containsAll(newest.nodes())) {
            ask(now);
            hurry();
        }
    }

    /**
     * Whether the majority has left this node's view and may go on elsewhere. What their clients subscribe to would count as gone here, and publishes would be
     * acknowledged that they never get.
     */
    private boolean mayBeCutOff(MembershipView newest, long now) {
        return lease.isHeld(now)
                && newest.nodes().size() < lease.quorum()
                && view.nodes().stream().anyMatch(node -> !newest.nodes().contains(node) && lease.mayHold(node, now));
    }

    /** Ends a rest. */
    private void hurry() {
        if (turns > 0) {
            turnLater(TURN_MILLIS);
        }
    }

    private void departed(long node) {
        if (!view.nodes().contains(node)) {
            ticker.departed(node);
            intake.departed(node);
        }
    }

    @Override
    public void agreedSize(int nodes) {
        lease.agreedSize(nodes);
    }

    @Override
    public void processEnded(long node) {
        if (phase != Phase.HALTED) {
            withoutLease(node, loop.monotonicMillis());
        }
    }

    private void withoutLease(long node, long now) {
        lease.returned(node);
        broadcast.returned(node, now);
        if (doubtful != null) {
            members(doubtful);
        }
    }

    @Override
    public void ownedPartitions(int[] partitions) {
        ticker.owned(partitions, loop.monotonicMillis());
        room.owned(partitions);
    }

    // Messages.

    @Override
    public void message(ControlMessage message) {
        if (phase == Phase.HALTED) {
            return;
        }
        long now = loop.monotonicMillis();
        if (lease.hasLapsed(now)) {
            incarnationOver("the lease has lapsed"); // a node that stood still must not act on messages of that time
            return;
        }
        if (message instanceof ControlMessage.LeaseRequest request) {
            requested(request, now);
        } else if (message instanceof ControlMessage.LeaseGrant grant) {
            peerClock.record(grant, now);
            boolean tooLow = lease.granted(grant.from(), grant.round(), grant.heardTerm(), now);
            leaseMayHaveChanged(now);
            if (tooLow) {
                askHigher(now);
            }
        } else if (message instanceof ControlMessage.LeaseReturned returned) {
            withoutLease(returned.from(), now);
        } else if (message instanceof ControlMessage.RouteConfirm confirm) {
            broadcast.confirmed(confirm, now);
        } else if (message instanceof ControlMessage.RoutePull pull) {
            sendRoutes(pull.from());
        } else {
            routes(message, now);
        }
    }

    private void requested(ControlMessage.LeaseRequest request, long now) {
        long heard = lease.requested(request.from(), request.term(), request.members(), now);
        if (heard != Lease.NOT_GRANTED) {
            long time = phase == Phase.SERVING ? loop.clusterMillis() : ControlMessage.LeaseGrant.NOT_SERVING;
            send(request.from(), new ControlMessage.LeaseGrant(self, request.round(), heard, time));
            if (!lease.hasGranted(request.from())) {
                // A new member is a witness only when all nodes have asked it, and may have begun after they did.
                sendRequest(request.from());
            }
        }
    }

    /** Takes routes from members only: nobody would remove those of another node when it is gone. */
    private void routes(ControlMessage message, long now) {
        if (message instanceof ControlMessage.RouteBatch batch) {
            if (isMember(batch.from())) {
                batch(batch, now);
            }
        } else if (message instanceof ControlMessage.RouteSet set) {
            if (isMember(set.shard().node())) {
                intake.set(set, now);
                publishRoutes();
                serveWhenCaughtUp();
            }
        } else if (message instanceof ControlMessage.RouteDigest digest) {
            if (isMember(digest.from()) && phase == Phase.SERVING) {
                digest(digest, now);
            }
        } else {
            throw new IllegalArgumentException("not for a node's control: " + message);
        }
    }

    private boolean isMember(long node) {
        return view.nodes().contains(node);
    }

    private void batch(ControlMessage.RouteBatch batch, long now) {
        if (phase == Phase.JOINING) {
            intake.batchWithoutLease(batch, now);
        } else {
            intake.batch(batch, now);
        }
        publishRoutes();
    }

    /** Confirms a batch of route changes, after all shards can see these changes. */
    private void confirm(long to, long number) {
        publishRoutes();
        long now = loop.monotonicMillis();
        if (to == self) {
            broadcast.confirmedBySelf(number, now);
        } else {
            send(to, new ControlMessage.RouteConfirm(self, number, lease.isWitness(now), lease.backed(now)));
        }
    }

    private void publishRoutes() {
        ports.state().setRoutes(writer.current());
    }

    private void read(int partition, Result result) {
        if (phase != Phase.HALTED && result instanceof Result.Routes routes) {
            intake.partitionRead(partition, routes, loop.monotonicMillis());
            publishRoutes();
            serveWhenCaughtUp();
        }
    }

    private void sendRoutes(long to) {
        int shards = ports.loops().size();
        for (int index = 0; index < shards; index++) {
            ShardAddress shard = new ShardAddress(self, index);
            List<ShardRoute> routes = writer.routes(shard);
            int parts = Math.max(1, (routes.size() + ROUTES_PER_PART_MAX - 1) / ROUTES_PER_PART_MAX);
            for (int part = 0; part < parts; part++) {
                int from = part * ROUTES_PER_PART_MAX;
                List<ShardRoute> some =
                        List.copyOf(routes.subList(from, Math.min(routes.size(), from + ROUTES_PER_PART_MAX)));
                send(to, new ControlMessage.RouteSet(shard, shards, writer.version(shard), part, parts, some));
            }
        }
    }

    // Comparing.

    private void compare(long now) {
        if (now - comparedMillis < DIGEST_MILLIS) {
            return;
        }
        comparedMillis = now;
        List<PartitionDigest> partitions = new ArrayList<>();
        for (int partition = 0; partition < ports.buckets().partitionCount(); partition++) {
            partitions.add(new PartitionDigest(partition, writer.version(partition), writer.digest(partition)));
        }
        List<ShardDigest> shards = new ArrayList<>();
        for (int index = 0; index < ports.loops().size(); index++) {
            ShardAddress shard = new ShardAddress(self, index);
            shards.add(new ShardDigest(shard, writer.version(shard), writer.digest(shard)));
        }
        NodeMessage digest = new ControlMessage.RouteDigest(self, partitions, shards, ticker.departed());
        for (long node : view.nodes()) {
            if (node != self) {
                send(node, digest);
            }
        }
    }

    private void digest(ControlMessage.RouteDigest digest, long now) {
        digest.departed().forEach(this::departed);
        int differing = intake.digest(digest, now);
        if (differing > 0) {
            ports.events().lifecycle("routes of " + differing + " origins differed from another node's: read anew");
        }
    }

    // Announcing.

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
                loop.atEndOfTurn(this::flush); // a node alone sends no messages that waiting could save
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

    // Ending.

    @Override
    public void incarnationOver(String reason) {
        if (phase == Phase.HALTED) {
            return;
        }
        boolean held = phase != Phase.JOINING;
        halt();
        ports.abandon().run();
        if (held) {
            ports.events().lease(false);
        }
        ports.lifecycle().restart(reason);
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
                send(node, new ControlMessage.LeaseReturned(self)); // true, since the shards have ended before
            }
        }
    }

    private void halt() {
        phase = Phase.HALTED;
        ports.state().setLeaseUntil(NodeState.NO_LEASE);
        ports.state().setServing(false);
    }
}
