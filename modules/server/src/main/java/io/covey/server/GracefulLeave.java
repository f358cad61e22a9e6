package io.covey.server;

import io.covey.broker.Node;
import io.covey.cluster.PartitionDrain;
import io.covey.management.Drain;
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
 * Lets a node leave its cluster, after SIGTERM or for a drain. The node refuses new clients, disconnects the others, and moves its buckets to other nodes
 * while it still serves them. When the other nodes have confirmed all copies, nothing depends on this node any more.
 *
 * <p>Each step gets a part of the time that is left. After SIGTERM the next step follows even if one does not end in time. A drain fails if the buckets
 * cannot be moved.
 *
 * <p>The server's thread runs the steps. Any thread may call {@link #progress} and {@link #hurry}.
 */
final class GracefulLeave {
    /** How long a drain takes at most to disconnect all clients. */
    private static final long SPREAD_MILLIS_MAX = 30_000;

    /**
     * How long it takes at most after SIGTERM. Docker kills the process after 10 s, and the node needs that time to record and move data. A client that is
     * disconnected early loses nothing.
     */
    private static final long HURRIED_SPREAD_MILLIS_MAX = 2_000;

    /** Disconnecting clients may take a quarter of the time that is left. */
    private static final int SPREAD_SHARE = 4;

    /** The time that is kept for the steps after the buckets have moved. */
    private static final long RESERVE_MILLIS = 6_000;

    private static final long POLL_MILLIS = 100;

    /** How often a node that moves its data looks whether others still stay. */
    private static final long HEIRS_MILLIS = 1_000;

    private static final String NO_HEIR = "there is no other node that could take the data";

    private static final Logger LOG = LoggerFactory.getLogger(GracefulLeave.class);

    private enum State {
        SERVING,
        DRAINING,
        DRAINED,
        FAILED
    }

    private final Backend backend;
    private final IntSupplier connections;
    private final Consumer<String> log;
    private volatile State state = State.SERVING;
    private volatile String detail = "";
    private volatile long deadlineNanos;
    private volatile boolean disconnected;
    private volatile int missing;
    private String reported = "";

    /** @param log gets a line about each step, for the operator */
    GracefulLeave(Backend backend, IntSupplier connections, Consumer<String> log) {
        this.backend = backend;
        this.connections = connections;
        this.log = log;
    }

    /** Whether the node may accept clients. Not after it has begun to disconnect them. */
    boolean takesClients() {
        return !disconnected && state != State.DRAINED;
    }

    /** The name of the state for operators. */
    String state() {
        return state.name().toLowerCase(Locale.ROOT);
    }

    boolean isDrained() {
        return state == State.DRAINED;
    }

    /** Begins a drain that may take this time. Returns false if one runs or has ended. */
    synchronized boolean begin(Duration time) {
        if (state != State.SERVING && state != State.FAILED) {
            return false;
        }
        deadlineNanos = System.nanoTime() + time.toNanos();
        detail = "begins";
        state = State.DRAINING;
        return true;
    }

    /** Brings the deadline forward, so that all steps together take at most this time. */
    void hurry(Duration time) {
        long sooner = System.nanoTime() + time.toNanos();
        if (state == State.SERVING || sooner - deadlineNanos < 0) {
            deadlineNanos = sooner;
        }
    }

    long millisLeft() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
    }

    Drain.Progress progress() {
        PartitionDrain handOver = backend.handOver();
        return new Drain.Progress(
                state(),
                detail,
                connections.getAsInt(),
                handOver == null ? 0 : handOver.partitionsHere(),
                state == State.DRAINING ? millisLeft() / 1_000 : 0,
                state == State.FAILED ? missing : 0);
    }

    /**
     * Drains the node. Returns false if that fails: then the node keeps its remaining buckets and serves them. If it fails because too few nodes would be
     * left, the node also keeps its clients, and nothing has changed.
     *
     * @param begins runs before the clients are sent away
     */
    boolean drain(Node node, @Nullable MqttListeners listeners, int nodesMin, Runnable begins)
            throws InterruptedException {
        String problem = announceLeave(nodesMin);
        missing = problem.isEmpty() || !serves(node) ? 0 : missing();
        if (problem.isEmpty()) {
            begins.run();
            sendAway(node, listeners);
            problem = moveData();
        }
        if (!problem.isEmpty()) {
            detail = problem;
            state = State.FAILED;
            if (!problem.equals(reported)) { // a node that waits for others tries again and again
                LOG.warn("the drain has failed: {}", problem);
            }
            reported = problem;
            return false;
        }
        return true;
    }

    private static boolean serves(Node node) {
        return node.state().holdsLease(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    private int missing() {
        PartitionDrain handOver = backend.handOver();
        return handOver == null ? 0 : handOver.missing();
    }

    private String announceLeave(int nodesMin) throws InterruptedException {
        PartitionDrain handOver = backend.handOver();
        if (handOver == null) {
            return "this node stands alone: its sessions and retained messages are on its own disk only, and no other node could take them;"
                    + " stop it with SIGTERM, and they are there when it starts again";
        }
        detail = "asks whether enough nodes stay";
        return handOver.announce(nodesMin);
    }

    /** Notes that the drain has ended. */
    void markDrained() {
        detail = "no client and no data depend on this node";
        state = State.DRAINED;
        LOG.info("drained; the process may end");
    }

    /** Closes the listeners and disconnects all clients, not at once but over some time, so that other nodes are not flooded. */
    void sendAway(Node node, @Nullable MqttListeners listeners) throws InterruptedException {
        if (disconnected) {
            return;
        }
        disconnected = true;
        PartitionDrain handOver = backend.handOver();
        if (state == State.SERVING && handOver != null) {
            handOver.announce(); // nodes that stop together know of each other before they would move data
        }
        long spreadMax = state == State.DRAINING ? SPREAD_MILLIS_MAX : HURRIED_SPREAD_MILLIS_MAX;
        long spread = Math.min(spreadMax, millisLeft() / SPREAD_SHARE);
        beginStep("sends clients away; over at most " + spread + " ms");
        if (listeners != null) {
            // Refuses new clients at once. Connected ones stay until the node disconnects them below.
            var unused = listeners.close(Duration.ofMillis(spread + RESERVE_MILLIS));
        }
        CountDownLatch gone = new CountDownLatch(1);
        node.disconnect((int) spread, gone::countDown);
        if (!gone.await(spread + RESERVE_MILLIS, TimeUnit.MILLISECONDS)) {
            LOG.warn("not all clients' ends were recorded before the data moves");
        }
    }

    /** Moves all buckets to other nodes, and waits until these have confirmed them. Returns why that has failed, or the empty string. */
    String moveData() throws InterruptedException {
        PartitionDrain handOver = backend.handOver();
        if (handOver == null) {
            return ""; // without a cluster the data stays on this disk
        }
        handOver.announce();
        if (handOver.heirs() == 0) {
            return NO_HEIR;
        }
        beginStep("hands over its partitions");
        handOver.begin();
        String problem = awaitMoved(handOver);
        if (!problem.isEmpty()) {
            return problem;
        }
        beginStep("waits until the other nodes have confirmed all copies");
        return waitUntil(() -> handOver.behind().isEmpty()) ? "" : handOver.behind();
    }

    /** Returns why the partitions have not moved, or the empty string. */
    private String awaitMoved(PartitionDrain handOver) throws InterruptedException {
        long lookedMillis = millisLeft();
        while (!handOver.isWithoutData()) {
            if (!handOver.failure().isEmpty()) {
                return handOver.failure();
            }
            if (millisLeft() < RESERVE_MILLIS) {
                return handOver.partitionsHere() + " partitions have not moved in time";
            }
            // A drain has the time to wait for other nodes, and a node that is told to stop has not.
            if (state == State.SERVING && lookedMillis - millisLeft() > HEIRS_MILLIS) {
                if (handOver.heirs() == 0) {
                    return NO_HEIR;
                }
                lookedMillis = millisLeft();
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
