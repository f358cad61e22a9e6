package io.covey.testkit.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.Node;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.control.EventLoop;
import io.covey.control.NodeLifecycle;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.control.RejoinRule;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.Publish;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import io.covey.testkit.check.History;
import io.covey.testkit.check.SimulatedSocket;
import io.covey.testkit.check.SingleOwnerChecker;
import io.covey.testkit.check.VersionHistory;
import io.covey.testkit.client.SimulatedClient;
import io.covey.testkit.client.SimulatedReceipts;
import io.covey.testkit.scenario.BugInjector;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.SimulationAddOn;
import io.covey.testkit.scenario.SpillScenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.scenario.WorkerScenario;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import io.covey.testkit.time.SimulatedProcess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The machines of the cluster. Each runs one process at a time, with a grid member and a node incarnation. Clients
 * connect through this class, which checks all their packets.
 */
public final class SimulatedHosts implements SimulatedGrid.Host, SimulatedClient.Nodes, SimulatedSocket.PacketObserver {
    private static final int SHARDS = 2;

    private final EventQueue events;
    private final SimulatedNetwork network;
    private final SimulatedGrid grid;
    private final BugInjector bugInjector;
    private final SpillModel spill;
    final History history;
    private final Consumer<String> note;
    private @Nullable Consumer<String> trace;
    private IntConsumer ownerChanges = host -> {};
    private final InFlightBatches calls;
    private final SharedPolicies sharedPolicies;
    private final SessionSettings sessionSettings;
    private final SingleOwnerChecker ownership = new SingleOwnerChecker(this::mayNotKnow);
    private final @Nullable SimulatedProcess[] processes;
    private Consumer<GridMember> booted = member -> {};
    private final SimulatedWallClocks wallClocks;
    private final List<SimulatedSocket> sockets = new ArrayList<>();
    private final Map<Node, SimulationAddOn.Incarnation> addOns = new HashMap<>();
    private SimulationAddOn addOn = SimulationAddOn.NONE;
    private int agreedSize;
    private long packetDigest;
    private long lastEventMicros;

    /** @param note receives a line for each host event */
    public SimulatedHosts(
            EventQueue events,
            SimulatedNetwork network,
            Scenario scenario,
            Tampering tampering,
            History history,
            Consumer<String> note) {
        this(events, network, scenario, tampering, history, note, scenario.partitions());
    }

    public SimulatedHosts(
            EventQueue events,
            SimulatedNetwork network,
            Scenario scenario,
            Tampering tampering,
            History history,
            Consumer<String> note,
            int partitions) {
        this.events = events;
        this.network = network;
        this.history = history;
        this.note = note;
        VersionHistory lineage = new VersionHistory(partitions, !tampering.isForClientsToSee());
        this.grid = new SimulatedGrid(events, network, partitions, scenario, this, lineage);
        this.calls = new InFlightBatches(events);
        this.sharedPolicies = tampering == Tampering.STRATEGY_IGNORED
                ? SharedPolicies.ROUND_ROBIN
                : new SharedPolicies(
                        scenario.strategy(),
                        WorkerScenario.strategies(),
                        tampering == Tampering.STALL_TIMEOUT_TOO_SHORT ? 1 : Scenario.STALL_TIMEOUT_MILLIS,
                        scenario.spreadAfter());
        this.sessionSettings = sessionSettings(scenario, tampering);
        this.bugInjector = new BugInjector(tampering, this::deliver);
        SpillScenario settings = scenario.spill();
        this.spill = settings == null
                ? SpillModel.IN_MEMORY
                : new SimulatedSpill(events, grid, settings, bugInjector, scenario.hosts());
        this.processes = new SimulatedProcess[scenario.hosts()];
        this.agreedSize = scenario.hosts();
        this.wallClocks = new SimulatedWallClocks(events, scenario, note);
        // Partitions migrate one by one, and a rebalancing should take equally long with any number of them.
        grid.rebalanceMicrosMax =
                Math.max(60_000, grid.rebalanceMicrosMax * Scenario.PARTITIONS / scenario.partitions());
        if (tampering == Tampering.BACKUP_SKIPPED) {
            grid.rebalanceMicrosMax = 5_000_000;
        } else if (tampering == Tampering.STALE_SIDE_RESUMES) {
            grid.rejoinRule = new RejoinRule(grid.rejoinRule.quorum(), grid.rejoinRule.quorum());
        }
    }

    /** @param host is called synchronously with each host that gains or gives up ownership of a bucket */
    public void whenOwnerChanges(IntConsumer host) {
        ownerChanges = host;
    }

    @Override
    public void ownerChanges(GridMember member) {
        ownerChanges.accept(member.process.host());
    }

    /** Returns whether this host may be isolated now, because the other hosts have all confirmed batches. */
    boolean canSpare(int host) {
        GridMember member = member(host);
        return member != null && grid.canSpare(member);
    }

    void whenBooted(Consumer<GridMember> listener) {
        booted = listener;
    }

    void forgetBatchesOf(int host) {
        calls.forget(host);
    }

    boolean areBucketsResponsive() {
        return calls.areResponsive();
    }

    /** Writes all packets and node events to a trace. */
    public void trace(Consumer<String> lines) {
        trace = lines;
    }

    /** Adds a component to all later incarnations. */
    public void use(SimulationAddOn other) {
        addOn = other;
        bugInjector.use(other);
    }

    public SpillModel spill() {
        return spill;
    }

    public SimulatedGrid grid() {
        return grid;
    }

    /** Returns the number of machines, with or without a running process. */
    int count() {
        return processes.length;
    }

    /** Returns the cluster size from which quorums are computed. */
    int agreedSize() {
        return agreedSize;
    }

    /** Changes the cluster size by one, after a drain or for a join. Each node learns it with its next poll. */
    void agreeOnSize(int nodes) {
        agreedSize = nodes;
        grid.rejoinRule = RejoinRule.of(nodes, nodes / 2 + 1, grid.backupsRequired());
        for (GridMember member : grid.alive()) {
            events.after(
                    events.between(0, 250_000),
                    member.process,
                    () -> member.node().agreedSize(nodes));
        }
    }

    /** Forms the cluster from the first {@code founding} machines. */
    public void form(int founding) {
        List<GridMember> founders = new ArrayList<>();
        for (int host = 0; host < founding; host++) {
            founders.add(boot(host, Map.of()));
        }
        grid.form(founders);
    }

    /** Starts a process on a machine and joins it to the cluster. */
    void join(int host) {
        grid.join(boot(host, Map.of()));
    }

    GridMember boot(int host, Map<Integer, byte[]> buckets) {
        SimulatedProcess process = new SimulatedProcess(host, events.random().nextLong() >>> 1);
        processes[host] = process;
        GridTime time = new GridTime(() -> wallClocks.millis(host), () -> events.nowMicros() * 1_000);
        GridMember member = new GridMember(process, buckets, time, grid.rejoinRule.quorum());
        grid.releases().start(member);
        begin(member);
        spill.start(member);
        booted.accept(member);
        return member;
    }

    private static SessionSettings sessionSettings(Scenario scenario, Tampering tampering) {
        SessionSettings.QueueSettings defaults = SimulatedReceipts.SETTINGS.queue();
        return SimulatedReceipts.SETTINGS.with(new SessionSettings.QueueSettings(
                tampering.hasSlowConsumersIn(scenario) ? scenario.queueMessagesMax() : defaults.messagesMax(),
                defaults.bytesMax(),
                defaults.unreadBytesMax(),
                tampering == Tampering.TRANSIENT_QUEUE_DROPS ? QueueOverflow.DROP_NEWEST : defaults.overflow()));
    }

    /** Returns the cluster time at a node. */
    long clusterMillis(GridMember member) {
        return bugInjector.clusterMillis(member.time.clock(), wallClocks.millis(member.process.host()));
    }

    /** Starts a node incarnation in a process. */
    private void begin(GridMember member) {
        member.time.clock().release();
        SimulatedProcess process = member.process.part(events.random().nextLong() >>> 1);
        List<EventLoop> loops = new ArrayList<>();
        for (int i = 0; i < SHARDS; i++) {
            loops.add(new SimulatedLoop(events, process, bugInjector, () -> clusterMillis(member)));
        }
        Node node = new Node(
                NodeSettings.clustered(agreedSize, agreedSize / 2 + 1)
                        .with(sharedPolicies)
                        .with(sessionSettings),
                process.id(),
                loops,
                shard -> new SimulatedGateway(
                        events, network, grid, member, process, this::clusterMillis, bugInjector, calls, spill),
                link(process),
                (connect, address, answer) ->
                        answer.accept(AuthenticationStep.success(RevocablePermissions.of(history, connect))),
                new TracedEvents(what -> trace(process.host(), what)),
                lifecycle(member, process));
        addOns.put(node, addOn.attach(node));
        member.begin(process, node);
    }

    private NodeLink link(SimulatedProcess process) {
        return (target, message) -> {
            GridMember receiver = grid.memberOf(target.node());
            NodeMessage sent = receiver == null ? null : bugInjector.message(target, message, receiver.seen());
            if (receiver != null && sent != null) {
                Node node = receiver.node();
                network.datagram(
                        process.host(),
                        receiver.process.host(),
                        receiver.incarnation(),
                        () -> node.deliver(target, sent));
            }
        };
    }

    private void deliver(ShardAddress target, NodeMessage message) {
        GridMember receiver = grid.memberOf(target.node());
        if (receiver != null) {
            Node node = receiver.node();
            events.after(100, receiver.incarnation(), () -> node.deliver(target, message));
        }
    }

    private NodeLifecycle lifecycle(GridMember member, SimulatedProcess incarnation) {
        return new NodeLifecycle() {
            @Override
            public void peerTime(long clusterMillis) {
                member.time.clock().holdAtLeast(clusterMillis);
            }

            @Override
            public void keepRoutes(RouteTableWriter routes) {
                member.keptRoutes = routes;
            }

            @Override
            public RouteTableWriter takeRoutes() {
                RouteTableWriter kept = member.keptRoutes;
                member.keptRoutes = GridMember.emptyRoutes();
                return kept;
            }

            @Override
            public void serving() {
                member.time.clock().hold();
                trace(incarnation.host(), "serves clients");
                Objects.requireNonNull(addOns.get(member.node())).serving();
            }

            @Override
            public void restart(String reason) {
                if (incarnation.isAlive()) {
                    note(incarnation.host(), "starts a new incarnation: " + reason);
                    end(incarnation);
                    events.after(events.between(50_000, 800_000), member.process, () -> {
                        begin(member);
                        grid.announce(member);
                    });
                }
            }
        };
    }

    @Override
    public void restart(GridMember member, String reason) {
        SimulatedProcess process = member.process;
        if (process.isAlive()) {
            note(process.host(), "restarts: " + reason);
            Map<Integer, byte[]> buckets = grid.heldBuckets(member);
            end(process);
            events.after(events.between(300_000, 2_000_000), () -> grid.join(boot(process.host(), buckets)));
        }
    }

    /** Returns whether a machine's process is running and has expelled the other machine's member. */
    boolean hasExpelled(int host, int other) {
        GridMember member = member(host);
        return member != null
                && member.isRunning()
                && !member.view.contains(process(other).id());
    }

    /** Returns the partition table version of a machine's member, or -1 if it is not running. */
    long tableVersion(int host) {
        GridMember member = member(host);
        return member == null ? -1 : member.table().version();
    }

    /** Returns whether a host's partition table has a full replica set again for a partition that the other host holds. */
    boolean hasReplaced(int host, int other) {
        GridMember member = member(host);
        GridMember expelled = member(other);
        return member != null
                && expelled != null
                && expelled.replicas.keySet().stream()
                        .anyMatch(partition -> member.table().of(partition).size() > grid.backupsRequired());
    }

    boolean isFrozen(int host) {
        return process(host).isAlive() && process(host).isFrozen();
    }

    /** Makes a machine a slow backup for a while, as a busy disk or CPU would. */
    void slowBackups(int host, long millis) {
        GridMember member = member(host);
        if (member != null) {
            note(host, "is slow as a backup for " + millis + " ms");
            member.slowUntilMicros = Math.max(member.slowUntilMicros, events.nowMicros() + millis * 1000);
        }
    }

    /** Erases the chunks on a machine's disk, unless a replica on another machine may depend on them. */
    void loseDisk(int host) {
        GridMember member = member(host);
        if (member != null && allServe() && spill.loseDisk(member)) {
            note(host, "loses its chunks");
        }
    }

    /** Kills a machine's process, like SIGKILL. */
    void kill(int host) {
        note(host, "is killed");
        end(process(host));
    }

    /** Pauses a machine's process for a while, like SIGSTOP and SIGCONT. */
    void freeze(int host, long millis) {
        SimulatedProcess process = process(host);
        note(host, "is frozen for " + millis + " ms");
        process.freeze(events.nowMillis());
        events.after(millis * 1000, () -> process.thaw(events));
    }

    /** Stops a node gracefully: it migrates all its buckets, leaves the cluster and exits. */
    void stop(int host, Runnable ended) {
        GridMember member = member(host);
        if (member == null) {
            return;
        }
        note(host, "stops");
        Runnable left = () -> {
            note(host, "has left");
            end(member.process);
            ended.run();
        };
        Objects.requireNonNull(addOns.get(member.node())).stopping();
        member.node().stop(() -> grid.leave(member, left));
    }

    private void end(SimulatedProcess process) {
        process.kill();
        for (SimulatedSocket socket : sockets) {
            if (!socket.process().isAlive()) {
                history.ended(socket.process(), socket.process().lastRanMillis(events.nowMillis()) * 1000);
                socket.processEnded();
            }
        }
        sockets.removeIf(socket -> !socket.process().isAlive());
    }

    private SimulatedProcess process(int host) {
        SimulatedProcess process = processes[host];
        if (process == null) {
            throw new IllegalStateException("host " + host + " has not joined yet");
        }
        return process;
    }

    /** Returns the machine's member, or null if it is not running or has not joined. */
    @Nullable
    GridMember member(int host) {
        SimulatedProcess process = processes[host];
        GridMember member = process == null || !process.isAlive() ? null : grid.member(process.id());
        return member != null && member.isJoined() && member.incarnation().isAlive() ? member : null;
    }

    /**
     * Returns whether every started machine serves clients and all buckets are fully replicated. Only then must the
     * cluster survive another fault.
     */
    @Override
    public boolean allServe() {
        int started = 0;
        for (SimulatedProcess process : processes) {
            started += process == null ? 0 : 1;
        }
        return grid.isInSync(started)
                && calls.areResponsive()
                && grid.alive().stream()
                        .allMatch(m ->
                                m.incarnation().isAlive() && m.node().state().serving());
    }

    @Override
    public boolean mayHaveLostChangeAt(long micros) {
        return grid.power().mayHaveLostChangeAt(micros);
    }

    @Override
    public @Nullable SimulatedSocket connect(String clientId, SimulatedSocket.ClientEnd client) {
        GridMember member = member((int) events.between(0, processes.length - 1));
        if (member == null) {
            return null;
        }
        SimulatedProcess incarnation = member.incarnation();
        Node node = member.node();
        SimulatedSocket socket =
                new SimulatedSocket(events, incarnation, clientId, client, this, () -> clusterMillis(member));
        sockets.add(socket);
        int shard = (int) events.between(0, SHARDS - 1);
        events.after(events.between(20, 500), incarnation, () -> {
            if (node.state().serving()) {
                socket.attach(node.connect(shard, socket));
            } else {
                socket.close();
            }
        });
        return socket;
    }

    @Override
    public void fromClient(SimulatedSocket socket, ControlPacket packet) {
        sees(socket, " <- ", packet);
    }

    @Override
    public @Nullable ControlPacket tamper(SimulatedSocket socket, ControlPacket packet) {
        return history.isGroupMember(socket.clientId())
                ? bugInjector.fromMember(socket.clientId(), packet, events.nowMillis())
                : packet;
    }

    private void sees(SimulatedSocket socket, String direction, ControlPacket packet) {
        digest(events.nowMicros());
        digest((direction + packet.type() + socket.clientId()).hashCode());
        if (packet instanceof Publish publish) {
            digest(publish.packetId());
            digest(Arrays.hashCode(publish.payload()));
        }
        if (trace != null) {
            String payload = packet instanceof Publish publish ? new String(publish.payload(), UTF_8) + " " : "";
            trace(socket.process().host(), direction + socket.clientId() + " " + payload + packet);
        }
    }

    @Override
    public void fromServer(SimulatedSocket socket, ControlPacket packet) {
        sees(socket, " -> ", packet);
        ownership.sent(socket, packet);
        if (packet instanceof Publish publish) {
            history.sentToClient(socket, publish);
        }
        boolean acknowledges = packet instanceof PubAck
                || packet instanceof PubRec
                || packet instanceof PubComp
                || packet instanceof ConnAck connAck && connAck.reason() == ReasonCode.SUCCESS;
        if (acknowledges) {
            checkBelongs(socket.process().host(), packet);
        }
    }

    /**
     * Checks that a node expelled by a majority acknowledges nothing after its lease has expired
     * [lease required to serve].
     */
    private void checkBelongs(int host, ControlPacket packet) {
        long member = process(host).id();
        int expelledBy = 0;
        for (GridMember other : grid.alive()) {
            long since = other.expelledAtMillis.getOrDefault(member, History.NEVER);
            if (other.isJoined() && !other.merging && events.nowMillis() - Scenario.LEASE_MILLIS > since) {
                expelledBy++;
            }
        }
        // Count each member separately: the view of an isolated member may list members that no longer see it.
        if (expelledBy * 2 > processes.length) {
            throw new History.InvariantViolated("[lease required to serve] host " + host + " sent " + packet.type()
                    + " after the majority had expelled it");
        }
    }

    @Override
    public boolean mayBeOver(SimulatedSocket socket) {
        long incarnation = socket.process().id();
        return socket.isOver() || grid.alive().stream().anyMatch(member -> !member.isCurrent(incarnation));
    }

    @Override
    public long clusterMillisAt(SimulatedProcess node) {
        GridMember member = grid.memberOf(node.id());
        return member == null ? Long.MAX_VALUE : clusterMillis(member);
    }

    private boolean mayNotKnow(SimulatedSocket former, SimulatedSocket owner) {
        GridMember accepting = grid.memberOf(owner.process().id());
        GridMember expelled = grid.memberOf(former.process().id());
        if (accepting == null
                || expelled == null
                || accepting.isCurrent(former.process().id())) {
            return false;
        }
        long since = accepting.expelledAtMillis.getOrDefault(expelled.id(), Long.MIN_VALUE / 2);
        return events.nowMillis() - since <= Scenario.LEASE_MILLIS;
    }

    private void digest(long value) {
        packetDigest = (packetDigest ^ value) * 0x9E37_79B9_7F4A_7C15L;
        packetDigest ^= packetDigest >>> 29;
    }

    /** Returns a digest of all packets so far, with their times. */
    public long packetDigest() {
        return packetDigest;
    }

    /** Returns when a host last failed, stopped or restarted. */
    long lastEventMicros() {
        return lastEventMicros;
    }

    /** Returns whether all nodes use the newest format version. */
    public boolean isUpgraded() {
        return grid.alive().stream().allMatch(member -> member.format() == FormatVersion.NEWEST);
    }

    @Override
    public void traceClient(String clientId, String action) {
        if (trace != null) {
            trace.accept(events.nowMillis() + " ms: " + clientId + " " + action);
        }
    }

    private void note(int host, String what) {
        lastEventMicros = events.nowMicros();
        note.accept(events.nowMillis() + " ms: host " + host + " " + what);
    }

    private void trace(int host, String what) {
        if (trace != null) {
            trace.accept(events.nowMillis() + " ms: host " + host + " " + what);
        }
    }
}
