package io.covey.control;

import io.covey.routing.RoutePage;
import io.covey.routing.RouteRequest;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A control-plane message between nodes: lease protocol or route replication. */
public sealed interface ControlMessage extends NodeMessage {
    /**
     * Requests a lease or its renewal.
     *
     * @param round the sequence number of the sender's request
     * @param term the term that the sender holds or proposes for modifying buckets
     * @param members the sender's view of the membership
     */
    record LeaseRequest(long from, long round, long term, List<Long> members) implements ControlMessage {}

    /**
     * Grants a lease request.
     *
     * @param seenTerm the highest term that the granter had seen before the request
     * @param clusterMillis the granter's cluster time, or {@link #NOT_SERVING} while its clock may still jump
     */
    record LeaseGrant(long from, long round, long seenTerm, long clusterMillis) implements ControlMessage {
        public static final long NOT_SERVING = Long.MIN_VALUE;
    }

    /** Releases the lease: the sender has shut down gracefully and will not serve clients again in this incarnation. */
    record LeaseRelease(long from) implements ControlMessage {}

    /**
     * Route changes of partitions and shards, numbered by the sending node. A batch without deltas only requests a
     * confirmation. A delta with empty lists requires the receiver to reach at least that version.
     */
    record RouteBatch(long from, long number, List<PartitionDelta> partitions, List<ShardDelta> shards)
            implements ControlMessage {
        /** The change that brings a bucket's routes to the given version. */
        public record PartitionDelta(int partition, long version, List<String> added, List<String> removed) {}

        /** The change that brings a shard's routes to the given version. A route with flags 0 is removed. */
        public record ShardDelta(ShardAddress shard, long version, List<ShardRoute> changed) {}
    }

    /**
     * Confirms that the sender has every version in the {@link RouteBatch} with the given number.
     *
     * @param witness whether {@code leaseHolders} is complete, including grants made by the sender's earlier incarnations
     * @param leaseHolders the nodes whose lease from the sender may still be valid or has only just expired; null if
     *     the sender has already sent this version of the list
     * @param listVersion grows with each change of the sender's list, from 1
     */
    record RouteConfirm(
            long from,
            long number,
            boolean witness,
            @Nullable List<LeaseHolder> leaseHolders,
            long listVersion) implements ControlMessage {
        /** Creates a confirmation with a list to which no later one refers. */
        public RouteConfirm(long from, long number, boolean witness, List<LeaseHolder> leaseHolders) {
            this(from, number, witness, leaseHolders, 0);
        }

        /**
         * A node to which the sender has granted a lease.
         *
         * @param endedMillisAgo a lower bound on the time since the lease expired, or 0 if it may still be valid
         */
        public record LeaseHolder(long node, int endedMillisAgo) {}
    }

    /** Requests a page of the routes of one of the receiver's shards. */
    record RoutePageRequest(long from, int shard, RouteRequest request) implements ControlMessage {}

    /**
     * Responds to a {@link RoutePageRequest}.
     *
     * @param shards the number of shards on the node
     * @param request the id of the request
     */
    record RoutePageResponse(ShardAddress shard, int shards, long request, RoutePage page) implements ControlMessage {}

    /**
     * An anti-entropy summary of the sender's routes, from which the receiver detects missed changes.
     *
     * @param partitions digests of all partitions' routes
     * @param shards digests of the routes of the sender's own shards
     * @param departed nodes that have left the cluster, for members that joined too late to see them leave
     */
    record RouteDigest(long from, List<PartitionDigest> partitions, List<ShardDigest> shards, List<Long> departed)
            implements ControlMessage {
        /** The version and hash of a partition's routes as known to the sender. */
        public record PartitionDigest(int partition, long version, long digest) {}

        /** The version and hash of a shard's routes. */
        public record ShardDigest(ShardAddress shard, long version, long digest) {}
    }
}
