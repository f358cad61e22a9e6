package io.covey.local;

import io.covey.protocol.pacing.LogThrottle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heap above {@code mqtt.memory-limit}, for the replicas that a node holds in place of missing nodes (ADR 0035). A
 * node with 31 replicas instead of its usual 21 counts 21/31 of their size, so a failover leaves it as full as it was.
 * Thread-safe.
 */
public final class FailoverReserve {
    /** The limit and the reserve together may take this much of the heap, which is 150 % of the default limit. */
    private static final int HEAP_PERCENT = 75;

    /** What a small heap needs beside the replicas. An idle node has about 30 MiB of live objects. */
    private static final long OTHER_HEAP_BYTES = 48 << 20;

    /** Replicas that arrive beyond the reserve still leave this fraction of the limit for messages and connections. */
    private static final int WORKING_DIVISOR = 16;

    /** Additional replicas become the node's own only if they leave this fraction of the limit free. */
    private static final int ADOPTION_DIVISOR = 32;

    /** The growth that the default limit leaves space for. An operator who raises the limit accepts a smaller reserve. */
    private static final double DEFAULT_GROWTH = 1.5;

    private static final long NO_REPLICA = -1;
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final Logger LOG = LoggerFactory.getLogger(FailoverReserve.class);

    private final long limit;
    private final long bytesMax;
    private final LongSupplier nodeBytes;
    private final BooleanSupplier spills;

    /** Each replica's size without the messages that could spill, or {@link #NO_REPLICA}. */
    private final AtomicLongArray unspillable;

    // Written under this object's lock.
    private volatile int heldReplicas;
    private volatile int ownReplicas = Integer.MAX_VALUE;
    private volatile long allowedBytes;
    private volatile double growth = 1;
    private volatile long stateBytesMax;

    // Guarded by this object.
    private final LogThrottle warning = new LogThrottle(WARNING_NANOS);
    private boolean wasBalanced;
    private boolean hasArrival;
    private State logged = State.UNUSED;

    private enum State {
        UNUSED,
        IN_USE,
        EXCEEDED
    }

    /**
     * @param ceiling the most that the limit and the reserve may take together
     * @param nodeBytes the size of all replicas on this node
     * @param spills whether queued messages can move to disk
     *
     */
    FailoverReserve(int partitions, long limit, long ceiling, LongSupplier nodeBytes, BooleanSupplier spills) {
        this.limit = limit;
        this.bytesMax = Math.max(0, ceiling - limit);
        this.stateBytesMax = limit;
        this.nodeBytes = nodeBytes;
        this.spills = spills;

        this.unspillable = new AtomicLongArray(partitions);
        for (int partition = 0; partition < partitions; partition++) {
            unspillable.set(partition, NO_REPLICA);
        }
    }

    /** Returns how much of a heap the replicas can safely take. */
    static long ceilingOf(long heapBytes) {
        return Math.min(heapBytes * HEAP_PERCENT / 100, heapBytes - OTHER_HEAP_BYTES);
    }

    /**
     * Records a replica's size. Call it before the node's size includes a new replica, so that no other partition finds
     * the node full in between.
     */
    void track(int partition, long replicaBytes, long spillableBytes) {
        long bytes = Math.max(0, replicaBytes - spillableBytes);
        if (unspillable.get(partition) != bytes && unspillable.getAndSet(partition, bytes) == NO_REPLICA) {
            arrived(replicaBytes);
        }
    }

    private synchronized void arrived(long replicaBytes) {
        allow(nodeBytes.getAsLong() + replicaBytes);
        hasArrival = true;
        heldReplicas++;
    }

    private void allow(long total) {
        allowedBytes = Math.max(bytesMax, total - limit + limit / WORKING_DIVISOR);
    }

    /** Records that the node has no replica of a partition. */
    synchronized void forget(int partition) {
        if (unspillable.getAndSet(partition, NO_REPLICA) != NO_REPLICA) {
            heldReplicas--;
        }
    }

    /** Records how many replicas the partition table of the complete, balanced cluster assigns to this node. */
    public synchronized void balanced(int replicas) {
        // A smaller cluster or a less even table can give this node more replicas for good, which must not stop it
        // either.
        boolean fit = heldReplicas >= replicas && nodeBytes.getAsLong() < limit - limit / ADOPTION_DIVISOR;
        if (replicas <= ownReplicas || fit) {
            ownReplicas = Math.max(1, replicas);
        }
        wasBalanced = true;
    }

    /** Records the factor by which this node's replicas grow in the largest failure that the cluster must survive. */
    public synchronized void expectGrowth(double factor) {
        double covered = Math.max(DEFAULT_GROWTH, 1 + (double) bytesMax / limit);
        long fitting = factor > covered ? (long) (limit * covered / factor) : limit;
        if (fitting != stateBytesMax) {
            LOG.info(
                    "limiting sessions and retained messages to what a failover can hold; bytes={} mqtt.memory-limit={}",
                    fitting,
                    limit);
        }
        stateBytesMax = fitting;
    }

    /** Returns the limit for sessions and other state. It cannot spill, so it must fit the reserve after a failover. */
    long stateBytesMax() {
        return stateBytesMax;
    }

    /** Updates the size of the cluster, and logs the state of the reserve. Call it periodically. */
    public synchronized void review(ClusterLayout layout) {
        if (hasArrival) { // the estimate at the arrival ignores concurrent arrivals and shared payloads
            allow(nodeBytes.getAsLong());
            hasArrival = false;
        }
        if (layout.nodes() == 0) {
            return;
        }
        int partitions = unspillable.length();
        if (!wasBalanced) { // assume an even share until the cluster is complete
            ownReplicas = (partitions * layout.replicas() + layout.nodes() - 1) / layout.nodes();
        }
        growth = ownReplicas >= partitions ? 1 : layout.growth(layout.nodes() - 1);
        logUse();
        if (heldReplicas <= ownReplicas && failoverBytes() > limit && warning.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "the memory limit could not absorb the loss of a node; failoverBytes={} mqtt.memory-limit={}"
                            + " reserve={}. Add memory or a node, or delete sessions",
                    failoverBytes(),
                    limit,
                    bytesMax);
        }
    }

    private void logUse() {
        long bytes = nodeBytes.getAsLong();
        State now = bytes <= limit ? State.UNUSED : bytes - limit <= bytesMax ? State.IN_USE : State.EXCEEDED;
        if (heldReplicas <= ownReplicas && logged != State.UNUSED) {
            LOG.info("the failover reserve is free again; bytes={}", bytes);
            logged = State.UNUSED;
        } else if (heldReplicas > ownReplicas && now.compareTo(logged) > 0) {
            LOG.warn(
                    "replicas of missing nodes {}; bytes={} mqtt.memory-limit={} reserve={}. Start or add a node",
                    now == State.IN_USE
                            ? "use the failover reserve"
                            : "exceed the failover reserve, the heap may run out",
                    bytes,
                    limit,
                    bytesMax);
            logged = now;
        }
    }

    /** Returns the part of an amount, summed over all replicas, that falls to the node's usual number of them. */
    long ownPart(long bytes) {
        int held = heldReplicas;
        int own = ownReplicas;
        return held <= own ? bytes : bytes * own / held;
    }

    /** Returns how much of the given size of all replicas does not count towards the limit. */
    long exemptBytes(long total) {
        if (heldReplicas <= ownReplicas) {
            return 0;
        }
        return Math.min(allowedBytes, total - ownPart(total));
    }

    /** Returns whether this size is so far beyond the reserve that even new sessions must be rejected. */
    boolean isExhausted(long total) {
        return heldReplicas > ownReplicas
                && total - limit >= Math.max(limit / 4, allowedBytes + limit / WORKING_DIVISOR);
    }

    long unspillableBytes() {
        long bytes = 0;
        for (int partition = 0; partition < unspillable.length(); partition++) {
            bytes += Math.max(0, unspillable.get(partition));
        }
        return bytes;
    }

    /** Returns the bytes that count towards the reserve instead of the limit. */
    public long bytes() {
        return exemptBytes(nodeBytes.getAsLong());
    }

    /** Returns the size of the reserve. */
    public long bytesMax() {
        return bytesMax;
    }

    /**
     * Estimates the size of this node's replicas with one node of the cluster missing, without the messages that can
     * spill. Returns 0 if it would get no further replica.
     */
    public long failoverBytes() {
        double factor = growth;
        long total = nodeBytes.getAsLong();
        long staying = spills.getAsBoolean() ? Math.min(total, unspillableBytes()) : total;
        return factor > 1 ? (long) (ownPart(staying) * factor) : 0;
    }
}
