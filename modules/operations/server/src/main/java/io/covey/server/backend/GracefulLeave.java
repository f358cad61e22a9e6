package io.covey.server.backend;

import io.covey.broker.Node;
import io.covey.cluster.scaling.PartitionDrain;
import io.covey.management.cluster.Drain;
import io.covey.storage.log.DiskJournal;
import io.covey.wire.MqttListeners;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a node from its cluster, on SIGTERM or for a drain. The node refuses new clients, disconnects the connected
 * ones, and migrates its buckets to other nodes while still serving those buckets. Once the other nodes have confirmed
 * all replicas, nothing depends on this node.
 *
 * <p>Each step gets a share of the remaining time, and its progress renews the {@link LeaveDeadline}. After SIGTERM,
 * the next step runs even if one times out. A drain fails if the buckets cannot be migrated.
 *
 * <p>The steps run on the server thread. Any thread may call {@link #progress}, {@link #signal} and
 * {@link #beginStop}.
 */
public final class GracefulLeave {
    /** The snapshots may take a quarter of the remaining time. */
    private static final int CHECKPOINT_SHARE = 4;

    /** The time reserved for the steps that follow the migration. */
    private static final long RESERVE_MILLIS = 6_000;

    /** The longest time for the snapshots that shorten the next start. The migration matters more. */
    private static final long CHECKPOINT_MILLIS_MAX = 3_000;

    private static final long POLL_MILLIS = 100;

    /** The interval at which a stopping node checks that a target node remains. */
    private static final long TARGET_POLL_MILLIS = 1_000;

    private static final String NO_TARGET = "no other node is available to take over the data";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.GracefulLeave");

    private enum State {
        SERVING,
        DRAINING,
        DRAINED,
        FAILED
    }

    private final Backend backend;
    private final IntSupplier connections;
    private final int rate;
    private final Consumer<String> log;
    private final LeaveDeadline deadline = new LeaveDeadline(GracefulLeave::nowMillis);
    private volatile State state = State.SERVING;
    private volatile String detail = "";
    private volatile boolean disconnected;
    private volatile int missing;
    private volatile long extraMillis;
    private volatile long progressedMillis;
    private String reported = "";

    /**
     * @param rate the disconnects per second
     * @param log receives a progress message for each step
     */
    public GracefulLeave(Backend backend, IntSupplier connections, int rate, Consumer<String> log) {
        this.rate = rate;
        this.backend = backend;
        this.connections = connections;
        this.log = log;
    }

    /** Returns whether the node may accept clients. False once it has started to disconnect them. */
    public boolean acceptsClients() {
        return !disconnected && state != State.DRAINED;
    }

    /** Returns the state name that the REST API shows. */
    public String state() {
        return state.name().toLowerCase(Locale.ROOT);
    }

    public boolean isDrained() {
        return state == State.DRAINED;
    }

    /** Starts a drain with the given timeout. Returns false if a drain is running or has completed. */
    public synchronized boolean begin(Duration time) {
        if (state != State.SERVING && state != State.FAILED) {
            return false;
        }
        deadline.beginDrain(time.toMillis());
        detail = "starting";
        state = State.DRAINING;
        return true;
    }

    /** Starts the grace period, after which the process is killed. A second call shortens it to the minimum. */
    public void signal(Duration grace) {
        deadline.signal(grace.toMillis());
    }

    /** Sets the deadline for all remaining steps of a stop. Idempotent. */
    public void beginStop() {
        deadline.beginStop();
    }

    /** Waits for the end of a stop. Returns false if that is overdue. */
    public boolean awaitStop(CountDownLatch ended) throws InterruptedException {
        while (!ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (deadline.isOverdue()) {
                LOG.warn("shutdown timed out; lastStep={}; if the node was busy, raise node.stop-timeout", detail);
                return false;
            }
        }
        return true;
    }

    public long millisLeft() {
        return deadline.millisLeft();
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    public Drain.Progress progress() {
        PartitionDrain partitionDrain = backend.partitionDrain();
        return new Drain.Progress(
                state(),
                detail,
                connections.getAsInt(),
                partitionDrain == null ? 0 : partitionDrain.partitionsHere(),
                state == State.DRAINING ? millisLeft() / 1_000 : 0,
                state == State.FAILED ? missing : 0);
    }

    /**
     * Drains the node. Returns false on failure; the node then keeps serving its remaining buckets. If the drain fails
     * because too few nodes would remain, the node also keeps its clients and nothing has changed.
     *
     * @param begins runs before the clients are disconnected
     */
    public boolean drain(Node node, @Nullable MqttListeners listeners, int nodesMin, Runnable begins)
            throws InterruptedException {
        String problem = announceLeave(nodesMin);
        missing = problem.isEmpty() || !serves(node) ? 0 : missing();
        if (problem.isEmpty()) {
            begins.run();
            disconnectClients(node, listeners);
            problem = migrateData();
        }
        if (problem.isEmpty()) {
            problem = awaitQueuesCopied();
        }
        if (problem.isEmpty()) {
            detail = "waiting for other drained nodes to leave the quorum";
            problem = backend.awaitTurnToLeave();
        }
        if (!problem.isEmpty()) {
            detail = problem;
            state = State.FAILED;
            if (!problem.equals(reported)) { // log once, because a node that waits for others retries
                LOG.warn("drain failed; reason={}", problem);
            }
            reported = problem;
            return false;
        }
        return true;
    }

    private static boolean serves(Node node) {
        return node.state().holdsLease(nowMillis());
    }

    private int missing() {
        PartitionDrain partitionDrain = backend.partitionDrain();
        return partitionDrain == null ? 0 : partitionDrain.missing();
    }

    private String announceLeave(int nodesMin) throws InterruptedException {
        PartitionDrain partitionDrain = backend.partitionDrain();
        if (partitionDrain == null) {
            return "a standalone node cannot be drained, because no other node can take over its data; stop"
                    + " it with SIGTERM, which keeps its sessions and retained messages on disk";
        }
        detail = "checking that enough nodes remain";
        return partitionDrain.announce(nodesMin);
    }

    /** Records that the drain has completed. */
    public void markDrained(boolean hasReducedSize) {
        detail = "no client and no data depend on this node"
                + (hasReducedSize
                        ? ""
                        : ", but it still counts toward the cluster size: the other nodes are unreachable");
        state = State.DRAINED;
        if (hasReducedSize) {
            LOG.info("drain complete; the process can be stopped");
        } else {
            LOG.warn("drain incomplete: this node has no data, but still counts toward the cluster size, because the"
                    + " other nodes are unreachable; stop it, and run covey remove-node on another node");
        }
    }

    /** Closes the listeners and disconnects all clients gradually, to avoid a reconnect storm on the other nodes. */
    public void disconnectClients(Node node, @Nullable MqttListeners listeners) throws InterruptedException {
        if (disconnected) {
            return;
        }
        disconnected = true;
        PartitionDrain partitionDrain = backend.partitionDrain();
        if (state != State.DRAINING && partitionDrain != null) {
            partitionDrain.announce(); // so that nodes stopping together do not migrate data to each other
        }
        DisconnectPlan plan = plan(partitionDrain == null);
        if (listeners != null) {
            // Refuses new clients immediately. Connected clients stay until they are disconnected below.
            var unused = listeners.close(Duration.ofMillis(plan.timeoutMillis()));
        }
        if (!disconnect(node, plan)) {
            LOG.warn("timed out persisting client disconnects; migrating partitions anyway");
        }
    }

    private DisconnectPlan plan(boolean alone) {
        return DisconnectPlan.of(connections.getAsInt(), rate, alone, deadline);
    }

    /** Follows a plan, and replaces it if its time or the other nodes are gone. Returns false on timeout. */
    private boolean disconnect(Node node, DisconnectPlan plan) throws InterruptedException {
        long begun = nowMillis();
        long limit = deadline.limit();
        int clients = connections.getAsInt();
        beginStep("disconnecting clients over at most " + plan.spreadMillis() + " ms; clients=" + clients);
        if (plan.isEven() && plan.spreadMillis() < clients * 900L / rate) {
            LOG.warn(
                    "exceeding cluster.disconnect-rate to leave in time; rate={}; raise {}",
                    clients * 1_000L / Math.max(1, plan.spreadMillis()),
                    state == State.DRAINING ? "the deadline of the drain" : "node.stop-timeout and the grace period");
        }
        extraMillis = plan.extraMillis();
        progressed();
        CountDownLatch gone = new CountDownLatch(1);
        node.disconnect(plan.pace(), this::progressed, gone::countDown);
        while (!gone.await(TARGET_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (nowMillis() - begun >= plan.timeoutMillis()
                    || nowMillis() - progressedMillis >= DisconnectPlan.STALL_MILLIS) {
                return false;
            }
            if (plan.isEven() && isLastNode()) {
                return disconnect(node, plan(true));
            }
            if (deadline.limit() < limit && begun + plan.timeoutMillis() > deadline.limit() - RESERVE_MILLIS) {
                return disconnect(node, plan(backend.partitionDrain() == null));
            }
        }
        return true;
    }

    /** Returns whether all other nodes are stopping too. A drain is not started in that case. */
    private boolean isLastNode() {
        PartitionDrain partitionDrain = backend.partitionDrain();
        return state != State.DRAINING && partitionDrain != null && partitionDrain.remainingNodes() == 0;
    }

    private void progressed() {
        progressedMillis = nowMillis();
        deadline.renew(extraMillis);
    }

    /**
     * Migrates all buckets to other nodes and waits for their confirmation. Returns the reason for a failure, or the
     * empty string on success.
     */
    public String migrateData() throws InterruptedException {
        PartitionDrain partitionDrain = backend.partitionDrain();
        if (partitionDrain == null) {
            return ""; // a standalone node keeps its data on disk
        }
        partitionDrain.announce();
        if (partitionDrain.remainingNodes() == 0) {
            return NO_TARGET;
        }
        beginStep("migrating partitions");
        partitionDrain.begin();
        String problem = awaitMoved(partitionDrain);
        if (!problem.isEmpty()) {
            return problem;
        }
        beginStep("waiting for the other nodes to confirm all replicas");
        return waitUntil(() -> partitionDrain.behind().isEmpty()) ? "" : partitionDrain.behind();
    }

    /** Writes snapshots of the buckets whose log would take long to replay. Call it before they migrate. */
    public void checkpoint() throws InterruptedException {
        DiskJournal journal = backend.journal();
        long millis = Math.min(CHECKPOINT_MILLIS_MAX, millisLeft() / CHECKPOINT_SHARE);
        if (journal != null && !journal.checkpoint(millis)) {
            LOG.info(
                    "not all snapshots were written, so the next start replays more of the log; timeoutMillis={}",
                    millis);
        }
    }

    /** Like {@link #migrateData}, but keeps this node's files, from which it catches up when it returns. */
    public String migrateDataForRestart() throws InterruptedException {
        PartitionDrain partitionDrain = backend.partitionDrain();
        if (partitionDrain != null) {
            partitionDrain.keepFiles();
        }
        return migrateData();
    }

    /** A node that only stops skips this step, because it returns with its disk. */
    private String awaitQueuesCopied() throws InterruptedException {
        PartitionDrain partitionDrain = backend.partitionDrain();
        if (partitionDrain == null || partitionDrain.partitionsWithQueues() == 0) {
            return "";
        }
        beginStep("waiting for the other nodes to copy the queued messages");
        boolean copied = waitUntil(() -> {
            int left = partitionDrain.partitionsWithQueues();
            detail = "waiting for the other nodes to copy the queued messages of " + left + " partitions";
            return left == 0;
        });
        return copied
                ? ""
                : "the queued messages of " + partitionDrain.partitionsWithQueues() + " partitions were not copied in"
                        + " time; the copy continues, so keep this node running and drain it again";
    }

    /** Waits for the migration. Returns the reason for a failure, or the empty string on success. */
    private String awaitMoved(PartitionDrain partitionDrain) throws InterruptedException {
        long checkedMillis = nowMillis();
        int fewest = Integer.MAX_VALUE;
        while (!partitionDrain.isWithoutData()) {
            int partitions = partitionDrain.partitionsHere();
            if (partitions < fewest) {
                fewest = partitions;
                progressed();
            }
            if (!partitionDrain.failure().isEmpty()) {
                return partitionDrain.failure();
            }
            if (millisLeft() < RESERVE_MILLIS) {
                return partitionDrain.partitionsHere() + " partitions were not migrated in time";
            }
            // A drain can wait for a target node to appear, but a shutdown cannot.
            if (state != State.DRAINING && nowMillis() - checkedMillis > TARGET_POLL_MILLIS) {
                if (partitionDrain.remainingNodes() == 0) {
                    return NO_TARGET;
                }
                checkedMillis = nowMillis();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return "";
    }

    private void beginStep(String what) {
        detail = what;
        log.accept("leaving: " + what);
    }

    private boolean waitUntil(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (millisLeft() < RESERVE_MILLIS) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }
}
