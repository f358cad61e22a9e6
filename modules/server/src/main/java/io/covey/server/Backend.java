package io.covey.server;

import io.covey.broker.BucketGateway;
import io.covey.broker.Node;
import io.covey.cluster.PartitionDrain;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.SteadyClock;
import io.covey.grid.RefusedMembers;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/**
 * Has the buckets of this process, and the link to other nodes. It stays when the node begins a new incarnation, and so do its copies of buckets. The
 * server's thread calls these methods, which may block.
 */
interface Backend {
    /** Sets the node's incarnation. The first call comes before {@link #start}, later ones when the incarnation before has ended. */
    void begin(long incarnation);

    /** Starts the backend and joins the cluster. Returns the Vert.x instance for clients. To be called once. */
    Vertx start();

    /** The cluster's time, by which sessions and messages expire. Any thread may ask. */
    SteadyClock clock();

    /** Lets the disk remember how far this machine's clock is ahead of {@link #clock}. May block. */
    void recordClockAhead(long millis);

    /**
     * The random name that this cluster, or this node without one, got when its data began; the empty string without a disk. Is known once the node serves. May
     * block.
     */
    String formation();

    /** The gateway through which the shard of this event loop sends batches to buckets. */
    BucketGateway gateway(EventLoop loop);

    /** Sends messages to other nodes. */
    NodeLink link();

    /** How many messages from and to other nodes were dropped since the start. Any thread may ask. */
    long linkDropped();

    /** How many connections of other nodes were refused for this reason since the start. Any thread may ask. */
    default long refusedNodes(RefusedMembers.Reason reason) {
        return 0;
    }

    /** How many partitions this node owns. Any thread may ask. */
    int ownedPartitions();

    /** How many of the owned partitions lack a backup, or have one that is not up to date. Any thread may ask. */
    int underReplicatedPartitions();

    /**
     * Starts the node of the present incarnation. From now on it learns of members, of the partitions that it owns, and of messages.
     */
    void attach(Node node);

    /** What the buckets of this node wait for, as a text for the operator, or the empty string. Any thread may ask. */
    String waitsFor();

    /**
     * The copies of buckets that are missing or not up to date, as a text for the operator, or the empty string. Only those count that involve this node.
     * Blocks for up to two seconds.
     */
    default String replicasBehind() {
        return "";
    }

    /** The part of a backup with the bucket of this partition, or null while nobody has it. Blocks. */
    byte @Nullable [] backupOf(int partition) throws InterruptedException;

    /** Moves the buckets to other nodes; null for a node without a cluster. */
    default @Nullable PartitionDrain handOver() {
        return null;
    }

    /** Tells the cluster that this drained node does not come back, so that the cluster counts one node less. Blocks. */
    default void leaveForGood() throws InterruptedException {}

    /**
     * Leaves the cluster, after the remaining buckets have moved to other nodes.
     *
     * @param millisMax how long to wait for that
     */
    void stop(long millisMax);
}
