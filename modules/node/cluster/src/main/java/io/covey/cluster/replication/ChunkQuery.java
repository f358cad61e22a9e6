package io.covey.cluster.replication;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.cluster.TypeIds;
import io.covey.grid.GridMember;
import io.covey.grid.MemberQuery;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.io.IOException;
import java.util.List;

/**
 * Requests spilled messages from a member's disk, whether or not it still replicates the partition. The response is a
 * string if the request has failed.
 */
public final class ChunkQuery extends MemberQuery {
    private static final int CAPACITY = 256;

    private Kind kind;
    private int partition;
    private List<ChunkRange> ranges;
    private long bytesMax;

    /** The ordinals are serialized, so do not reorder the constants. */
    enum Kind {
        /** Responds with chunks, encoded by {@link io.covey.storage.chunk.ChunkCodec}. */
        FETCH,
        /** Holds the partition's chunks for a backup file, and responds with no chunks. */
        HOLD,
        /** Responds with whether the member has a replica with all its chunks. */
        IS_COMPLETE,
        /** Responds with an encoded {@link NodeReport}.  */
        REPORT
    }

    /** For deserialization. */
    public ChunkQuery() {
        this(Kind.FETCH, 0);
    }

    ChunkQuery(Kind kind, int partition) {
        this(kind, partition, List.of(), 0);
    }

    ChunkQuery(Kind kind, int partition, List<ChunkRange> ranges, long bytesMax) {
        this.kind = kind;
        this.partition = partition;
        this.ranges = ranges;
        this.bytesMax = bytesMax;
    }

    @Override
    protected void begin() {
        PartitionHost host = PartitionHost.of(localMember());
        if (kind == Kind.IS_COMPLETE) {
            host.chunkExchange().reportCompleteness(partition, this::respond);
            return;
        }
        if (kind == Kind.REPORT) {
            host.chunkExchange().serveReport(GridMember.of(localMember()), this::respond);
            return;
        }
        if (kind == Kind.HOLD) {
            host.spill().store().hold(partition);
        }
        host.chunkExchange().serve(partition, ranges, bytesMax, this::respond);
    }

    @Override
    public int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return TypeIds.CHUNK_QUERY;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        ByteWriter encoded =
                new ByteWriter(CAPACITY).u8(kind.ordinal()).varInt(partition).varLong(bytesMax);
        ListCodec.write(ranges, (to, range) -> range.write(to), encoded);
        BucketSerializer.write(out, encoded);
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        ByteReader encoded = new ByteReader(BucketSerializer.bytes(in));
        kind = Kind.values()[encoded.u8()];
        partition = encoded.varInt();
        bytesMax = encoded.varLong();
        ranges = ListCodec.read(encoded, ChunkRange::read);
    }
}
