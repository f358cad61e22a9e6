package io.covey.server.backend;

import io.covey.broker.Node;
import io.covey.broker.spi.BucketGateway;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.exclusion.ExclusionMonitor;
import io.covey.cluster.recovery.PowerLossWait;
import io.covey.cluster.replication.ReplicaTransfers;
import io.covey.cluster.scaling.PartitionDrain;
import io.covey.config.Configuration;
import io.covey.config.StorageKeys;
import io.covey.control.EventLoop;
import io.covey.control.FormatStatus;
import io.covey.control.NodeLink;
import io.covey.control.SteadyClock;
import io.covey.control.ZoneStatus;
import io.covey.grid.RefusedMembers;
import io.covey.local.QueueSpill;
import io.covey.local.SnapshotRequest;
import io.covey.management.cluster.NodeRemovalRoutes;
import io.covey.storage.log.DiskJournal;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hosts the buckets of this process and the link to other nodes. The backend and its bucket replicas outlive the
 * incarnations of the node. Unless a method says otherwise, it is called on the server thread and may block.
 */
public interface Backend {
    /** Sets the node's incarnation. Called once before {@link #start}, and again whenever an incarnation has ended. */
    void beginIncarnation(long incarnation);

    /** Starts the backend and joins the cluster. Returns the Vert.x instance that serves clients. Called once. */
    Vertx start();

    /** Returns the cluster clock, which determines when sessions and messages expire. Thread-safe. */
    SteadyClock clock();

    /** Persists how far the system clock is ahead of {@link #clock}. May block. */
    void recordClockAhead(long millis);

    /**
     * Returns the random id that was assigned when the cluster or standalone node first created its data, or the empty
     * string without a data directory. Available once the node is serving. May block.
     */
    String dataId();

    /** Returns the gateway through which the shard on this event loop sends batches to buckets. */
    BucketGateway gateway(EventLoop loop);

    /** Returns the link that sends messages to other nodes. */
    NodeLink link();

    /** Returns the number of inter-node messages dropped since startup. Thread-safe. */
    long linkDropped();

    /** Returns the number of connections from other nodes refused for this reason since startup. Thread-safe. */
    default long refusedNodes(RefusedMembers.Reason reason) {
        return 0;
    }

    /** Returns the format version that this node writes. Thread-safe. */
    FormatStatus format();

    /**
     * Applies a raised {@code cluster.format-version}. Thread-safe; may block.
     *
     * @param cluster the reloaded settings, whose secret and certificate apply too; null for a standalone node
     */
    void reconfigure(int formatLimit, @Nullable ClusterSettings cluster);

    /** Sends the listener the names of the members, now and after each change, on any thread. It must not block. */
    default void watchMembers(Consumer<List<String>> listener) {}

    /** Returns the name of a member, or its incarnation number if the name is unknown. Thread-safe. */
    default String nameOf(long incarnation) {
        return Long.toString(incarnation);
    }

    /** Returns the number of partitions that this node owns. Thread-safe. */
    int ownedPartitions();

    /** Returns the number of owned partitions with a missing or lagging backup. Thread-safe. */
    int underReplicatedPartitions();

    /** Returns how often this node has received a replica in the given way. Thread-safe. */
    default long replicasReceived(ReplicaTransfers.Kind kind) {
        return 0;
    }

    /** Returns the cluster's zones and what the loss of each would cost. Thread-safe. */
    default ZoneStatus zones() {
        return ZoneStatus.NONE;
    }

    /**
     * Starts the current incarnation of the node, and delivers membership changes, partition ownership and messages to
     * it.
     */
    void attach(Node node);

    /**
     * Describes what this node's buckets are waiting for, or returns the empty string if they are available.
     * Thread-safe.
     */
    String pendingCondition();

    /**
     * Describes the missing or lagging replicas that involve this node, or returns the empty string if there are none.
     * Blocks for up to two seconds.
     */
    default String replicasBehind() throws InterruptedException {
        return "";
    }

    /** Returns the nodes that take part in an online backup; none before {@link #start}. Thread-safe. */
    List<SnapshotRequest.Target> backupMembers();

    /** Returns the node's queues on disk, or null before {@link #start}. Thread-safe. */
    @Nullable
    QueueSpill spill();

    /** Applies a changed {@code storage.max-size}. Thread-safe. */
    default void limitQueuesOnDisk(Configuration now) {
        QueueSpill spill = spill();
        if (spill != null) {
            spill.setDiskLimit(now.get(StorageKeys.MAX_SIZE));
        }
    }

    /** Describes the copy that must finish before a rolling restart continues, or returns the empty string. Thread-safe. */
    default String unfinishedCopy() {
        return "";
    }

    /** Returns why stopping a node could make queues unavailable, or the empty string. Thread-safe. */
    default String stopBlocker() {
        return "a standalone node has no replicas";
    }

    /** Removes a dead node from the cluster size; see {@link NodeRemovalRoutes}. Thread-safe. Blocks. */
    default int removeNode(String name) {
        throw NodeRemovalRoutes.rejection(name, "this node is not part of a cluster");
    }

    /** Returns the object that migrates this node's buckets to other nodes, or null for a standalone node. */
    default @Nullable PartitionDrain partitionDrain() {
        return null;
    }

    /** Waits until the quorum can do without this drained node. Returns why it cannot, or the empty string. Blocks. */
    default String awaitTurnToLeave() throws InterruptedException {
        return "";
    }

    /**
     * Notifies the cluster that this drained node will not return, which reduces the cluster size by one. Returns false
     * if the other nodes are unavailable. Blocks.
     */
    default boolean leavePermanently() throws InterruptedException {
        return true;
    }

    /**
     * Leaves the cluster after the remaining buckets have migrated to other nodes.
     *
     * @param millisMax the timeout for the migration
     */
    void stop(long millisMax);

    /** Returns the node's log, or null before {@link #start} and without a disk. Thread-safe. */
    default @Nullable DiskJournal journal() {
        return null;
    }

    /** Returns the node's storage, or null before {@link #start} and without a disk. Thread-safe. */
    default @Nullable NodeStorage storage() {
        return null;
    }

    /** Returns which disks the lost partitions wait for after a power failure, or null. Thread-safe. */
    default @Nullable PowerLossWait powerLossWait() {
        return null;
    }

    /** Returns one executor for each thread that applies batches. Call it after {@link #start}. */
    default List<Executor> partitionThreads() {
        return List.of();
    }

    /** Returns the exclusion of degraded nodes, or null for a standalone node and before {@link #start}. Thread-safe. */
    default @Nullable ExclusionMonitor exclusion() {
        return null;
    }

    /** Returns the size of the batches that this node keeps on disk for other nodes. */
    default long tailBytes() {
        return 0;
    }

    /** Returns the number of replicas that the cluster keeps, or 0 if this node has not joined one. Thread-safe. */
    default int replicationFactor() {
        return 0;
    }
}
