package io.covey.control;

import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.List;

/** What the controls of nodes tell each other. */
public sealed interface ControlMessage extends NodeMessage {
    /**
     * Asks for the lease.
     *
     * @param round counts the asker's requests
     * @param term under which the asker changes buckets, or wants to
     * @param members the nodes that the asker takes for members
     */
    record LeaseRequest(long from, long round, long term, List<Long> members) implements ControlMessage {}

    /**
     * Grants the lease for a round.
     *
     * @param heardTerm the highest term of which the granter had heard before the request
     * @param clusterMillis the granter's cluster time, or {@link #NOT_SERVING} while its clock may still jump
     */
    record LeaseGrant(long from, long round, long heardTerm, long clusterMillis) implements ControlMessage {
        public static final long NOT_SERVING = Long.MIN_VALUE;
    }

    /** Gives the lease back: the sender has ended in order, and will not serve anybody again under this incarnation. */
    record LeaseReturned(long from) implements ControlMessage {}

    /**
     * Changes of partitions' and shards' routes, numbered by the sending node. A batch without deltas only asks for a confirm. A delta with empty lists asks the
     * receiver to know at least that version.
     */
    record RouteBatch(long from, long number, List<PartitionDelta> partitions, List<ShardDelta> shards)
            implements ControlMessage {
        /** The change of a bucket's routes to this version. */
        public record PartitionDelta(int partition, long version, List<String> added, List<String> removed) {}

        /** The change of a shard's routes to this version; flags 0 remove. */
        public record ShardDelta(ShardAddress shard, long version, List<ShardRoute> changed) {}
    }

    /**
     * Confirms a {@link RouteBatch}: the sender knows every version in the receiver's batch of this number.
     *
     * @param witness whether {@code backed} is complete: it then has the grants of the sender's earlier incarnations too
     * @param backed nodes to which the sender has granted a lease that may be valid, or may have been until a moment ago
     */
    record RouteConfirm(long from, long number, boolean witness, List<Backed> backed) implements ControlMessage {
        /**
         * A node with a lease that the sender has granted.
         *
         * @param endedMillisAgo how long ago the lease ended at the latest; 0 where it may be valid still
         */
        public record Backed(long node, int endedMillisAgo) {}
    }

    /** Asks a node for all routes of its shards. */
    record RoutePull(long from) implements ControlMessage {}

    /**
     * Some of a shard's routes; all parts together are all routes that the shard has at this version.
     *
     * @param shards how many shards the node has
     * @param part which part this is, from 0
     * @param parts how many parts there are
     */
    record RouteSet(ShardAddress shard, int shards, long version, int part, int parts, List<ShardRoute> routes)
            implements ControlMessage {}

    /**
     * Tells which routes the sender knows, so that the receiver finds out which changes it has missed.
     *
     * @param partitions digests of all partitions' routes
     * @param shards digests of the routes of the sender's own shards
     * @param departed nodes that are gone for good; members that joined later have not seen them leave
     */
    record RouteDigest(long from, List<PartitionDigest> partitions, List<ShardDigest> shards, List<Long> departed)
            implements ControlMessage {
        /** The version of a partition's routes that the sender knows, and their digest. */
        public record PartitionDigest(int partition, long version, long digest) {}

        /** The version of a shard's routes and their digest. */
        public record ShardDigest(ShardAddress shard, long version, long digest) {}
    }
}
