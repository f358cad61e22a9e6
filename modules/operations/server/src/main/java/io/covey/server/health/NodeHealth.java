package io.covey.server.health;

import io.covey.admin.Administration;
import io.covey.broker.Node;
import io.covey.cluster.exclusion.ExclusionMonitor;
import io.covey.control.EventLoop;
import io.covey.control.ZoneStatus;
import io.covey.exclusion.Exclusion;
import io.covey.local.QueueSpill;
import io.covey.local.SpillStatistics;
import io.covey.observability.Health;
import io.covey.server.backend.Backend;
import io.covey.server.backend.ClockSkewMonitor;
import io.covey.server.backend.GracefulLeave;
import io.covey.server.backend.RunningNode;
import io.covey.server.integration.NodeBridges;
import io.covey.wire.MqttListeners;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the liveness and readiness conditions of the node for operators and load balancers. Updated by the server
 * thread; readable from any thread.
 */
public final class NodeHealth implements Health {
    private static final String NOT_JOINED = "not joined yet";

    private final RunningNode running;
    private final Backend backend;
    private final GracefulLeave gracefulLeave;
    private final ReadinessProbe readinessProbe;
    private final Administration administration;
    private volatile List<EventLoop> loops = List.of();
    private volatile @Nullable ClockSkewMonitor clock;
    private volatile @Nullable NodeBridges bridges;
    private volatile @Nullable MqttListeners listeners;
    private volatile String replicasBehind = NOT_JOINED;
    private volatile boolean listening;
    private volatile boolean listened;
    private volatile boolean started;

    public NodeHealth(
            RunningNode running,
            Backend backend,
            GracefulLeave gracefulLeave,
            ReadinessProbe readinessProbe,
            Administration administration) {
        this.administration = administration;
        this.running = running;
        this.backend = backend;
        this.gracefulLeave = gracefulLeave;
        this.readinessProbe = readinessProbe;
    }

    /** Records that the event loops have started. */
    public void setLoops(List<EventLoop> ofShards) {
        loops = ofShards;
    }

    public void watch(ClockSkewMonitor ofNode) {
        clock = ofNode;
    }

    public void watch(NodeBridges ofNode) {
        bridges = ofNode;
    }

    public void watch(MqttListeners ofNode) {
        listeners = ofNode;
    }

    /** Records that a new incarnation has started and has no replicas yet. */
    public void markJoining() {
        replicasBehind = NOT_JOINED;
    }

    /** Records which replicas are still missing. The empty string means none. */
    public void replicasBehind(String missing) {
        replicasBehind = missing;
    }

    public boolean hasReplicas() {
        return replicasBehind.isEmpty();
    }

    /** Records whether the listeners are open. */
    public void listening(boolean now) {
        listening = now;
        if (now) {
            listened = true;
        }
    }

    /** Returns whether the listeners have ever been open, so that a shutdown may have clients to disconnect. */
    public boolean hasListened() {
        return listened;
    }

    /** Records that the node is ready: its listeners are open and its replicas are complete. */
    public void markStarted() {
        started = true;
    }

    /** Returns whether this node holds its lease, which it needs to serve clients. */
    public boolean isLeased() {
        Node current = running.node();
        return current != null && current.state().holdsLease(System.nanoTime() / 1_000_000);
    }

    @Override
    public boolean hasStarted() {
        return started;
    }

    @Override
    public List<EventLoop> loops() {
        return loops;
    }

    @Override
    public ZoneStatus zones() {
        return backend.zones();
    }

    @Override
    public String stopBlocker() {
        String blocker = running.isStopping() ? "a node is stopping" : backend.stopBlocker();
        Node current = running.node();
        // A full node may be unable to store the replicas that it would take over.
        return blocker.isEmpty() && current != null && current.state().storageFull()
                ? "a node's disk is full or at storage.max-size"
                : blocker;
    }

    @Override
    public List<Condition> conditions() {
        Node current = running.node();
        boolean leased = isLeased();
        boolean serving = current != null && current.state().serving();
        int members = running.members();
        int needed = running.membersNeeded();
        String waitsFor = backend.pendingCondition();
        ClockSkewMonitor watched = clock;
        NodeBridges opened = bridges;
        return List.of(
                runningCondition(),
                new Condition("members", members >= needed, members + " of at least " + needed + " members"),
                new Condition("storage", waitsFor.isEmpty(), waitsFor.isEmpty() ? storage(current) : waitsFor),
                new Condition("lease", leased, leased ? "held" : "not held: " + whyNoLease()),
                new Condition("routes", serving, serving ? "caught up" : "not caught up with the other nodes"),
                replicasCondition(),
                administrationCondition(),
                listenersCondition(),
                readinessProbe.condition(),
                watched == null ? new Condition("clock", true, "not checked yet") : watched.condition(),
                opened == null ? new Condition("bridges", true, "not started yet") : opened.condition(),
                new Condition("zones", true, zones().describe()));
    }

    /** A node stays ready while some of its addresses are missing, because the others serve clients. */
    private Condition listenersCondition() {
        MqttListeners open = listeners;
        if (!listening || open == null) {
            return new Condition("listeners", listening, listening ? "open" : "not open");
        }
        List<String> missing =
                open.missingAddresses().values().stream().sorted().toList();
        return new Condition(
                "listeners",
                !open.isUnreachable(),
                missing.isEmpty() ? "open" : "retrying " + String.join("; ", missing));
    }

    /**
     * Describes the storage state. A full disk leaves the node ready: it still delivers messages, and publishes would
     * fail on other nodes too.
     */
    private String storage(@Nullable Node current) {
        QueueSpill spill = backend.spill();
        String reason = spill == null ? "" : spill.rejectionReason();
        if (!reason.isEmpty()) {
            return "all buckets are available; " + reason + ", so QoS 1 and 2 messages are rejected";
        }
        return current != null && current.state().storageFull()
                ? "all buckets are available; a node's disk is full or at storage.max-size,"
                        + " so QoS 1 and 2 messages are rejected"
                : "all buckets are available";
    }

    /**
     * A starting node is not ready until all nodes have copied their queues, so that a rolling restart waits for that.
     * A later copy leaves it ready, because the previous replicas keep their data until it is done.
     */
    private Condition replicasCondition() {
        String behind = hasReplicas() ? backend.unfinishedCopy() : replicasBehind;
        if (!behind.isEmpty()) {
            return new Condition("replicas", false, behind);
        }
        QueueSpill spill = backend.spill();
        SpillStatistics queues = spill == null ? SpillStatistics.NONE : spill.statistics();
        if (queues.missingMessages() == 0) {

            return new Condition("replicas", true, "were in sync when this node joined");
        }
        String progress = queues.missingMessages() + " queued messages of " + queues.incompletePartitions()
                + " partitions are not on this node's disk yet";
        return queues.stalledPartitions() == queues.incompletePartitions()
                ? new Condition("replicas", true, progress + "; the copy has stalled")
                : new Condition("replicas", true, progress);
    }

    /** A node that already has clients stays ready with a stale cache, since all other nodes may have the same problem. */
    private Condition administrationCondition() {
        String pending = listening ? "" : administration.pending();
        String problem = pending.isEmpty() ? administration.problem() : pending;
        return new Condition("administration", pending.isEmpty(), problem.isEmpty() ? "applied" : problem);
    }

    private String whyNoLease() {
        ExclusionMonitor exclusion = backend.exclusion();
        Exclusion own = exclusion == null ? null : exclusion.status().own();
        return own == null
                ? "a majority of the members has not renewed it"
                : "this node is excluded, because " + own.node().describe();
    }

    private Condition runningCondition() {
        boolean stopping = running.isStopping();
        boolean draining = !gracefulLeave.acceptsClients(); // a node that rejected a drain keeps serving
        return new Condition(
                "running",
                !stopping && !draining,
                stopping ? "stopping" : draining ? "drain: " + gracefulLeave.state() : "neither stopping nor draining");
    }
}
