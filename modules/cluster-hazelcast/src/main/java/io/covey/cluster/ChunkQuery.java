package io.covey.cluster;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.ChunkRange;
import io.covey.grid.MemberQuery;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.io.IOException;
import java.util.List;

/**
 * Requests spilled messages from a member's disk, whether or not it still replicates the partition. A request without
 * ranges holds the partition's chunks for a backup. The response is encoded by {@link io.covey.storage.ChunkCodec}, or
 * is a string that describes a failure.
 */
final class ChunkQuery extends MemberQuery {
    private static final int CAPACITY = 256;

    private int partition;
    private List<ChunkRange> ranges;
    private long bytesMax;

    /** For deserialization. */
    ChunkQuery() {
        this(0, List.of(), 0);
    }

    ChunkQuery(int partition, List<ChunkRange> ranges, long bytesMax) {
        this.partition = partition;
        this.ranges = ranges;
        this.bytesMax = bytesMax;
    }

    @Override
    protected void begin() {
        PartitionHost.of(localMember()).chunkExchange().serve(partition, ranges, bytesMax, this::respond);
    }

    @Override
    public int getFactoryId() {
        return ClusterSerialization.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return ClusterSerialization.CHUNK_QUERY;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        ByteWriter encoded = new ByteWriter(CAPACITY).varInt(partition).varLong(bytesMax);
        ListCodec.write(ranges, (to, range) -> range.write(to), encoded);
        out.writeInt(encoded.size());
        out.write(encoded.array(), 0, encoded.size());
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        ByteReader encoded = new ByteReader(BucketSerializer.bytes(in));
        partition = encoded.varInt();
        bytesMax = encoded.varLong();
        ranges = ListCodec.read(encoded, ChunkRange::read);
    }
}
