package io.covey.routing;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The cluster-wide address of a shard. A shard owns connections and sends batches to buckets.
 *
 * @param node the node's incarnation: a random id that changes when the node restarts or loses its lease
 * @param shard the index of the shard's event loop in the node, from 0
 */
public record ShardAddress(long node, int shard) {
    public void write(ByteWriter out) {
        out.i64(node).varInt(shard);
    }

    public static ShardAddress read(ByteReader in) {
        return new ShardAddress(in.i64(), in.varInt());
    }
}
