package io.covey.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaPosition;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.model.BucketLimits;
import io.covey.local.SpillHost;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ListCodec;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.format.EncodedSnapshot;
import io.covey.storage.format.PayloadPool;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the two forms in which a replica travels: a snapshot with its position, and a tail. Their first byte
 * distinguishes them from a snapshot of {@code NamedPayloads}.
 */
public final class ReplicaCodec {
    private static final int WITH_POSITION = 0x7E;
    private static final int TAIL = 0x7D;
    private static final int HEAD_CAPACITY = 4 << 10;

    /**
     * The batches that bring a copy of a partition to the state {@code end}.
     *
     * @param position the owner's position in that state
     * @param onDisk the bucket's messages on disk in that state; null in a migration
     */
    public record Tail(
            int partition,
            ReplicaVersion end,
            List<AppliedBatch> batches,
            ReplicaPosition position,
            SpillHost.@Nullable OnDisk onDisk) {}

    /** A snapshot, and what a backup needs to confirm the batches that follow it. */
    public record Positioned(ReplicaPosition position, EncodedSnapshot snapshot) {
        public Bucket decode(BucketLimits limits) {
            return Bucket.restore(
                    new ByteReader(snapshot.array(), snapshot.offset(), snapshot.length())
                            .with(PayloadPool.payloadReader()),
                    limits);
        }

        public PendingReplica unbuilt(BucketLimits limits) {
            return new PendingReplica(position, snapshot.bucketBytes(), () -> decode(limits));
        }

        public BucketHolder toPending(BucketLimits limits) {
            return new BucketHolder(
                    null, unbuilt(limits), new UnloggedReplica(snapshot.version(), snapshot, List.of()));
        }
    }

    private ReplicaCodec() {}

    public static boolean isPositioned(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == WITH_POSITION;
    }

    public static boolean isTail(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == TAIL;
    }

    public static SplicedBytes positioned(Bucket bucket) {
        SplicedBytes bytes =
                SplicedBytes.forSnapshot(HEAD_CAPACITY + bucket.snapshotCapacity(), new PayloadReferences());
        bucket.position().write(bytes.writer().u8(WITH_POSITION).varLong(bucket.distinctBytes()));
        bucket.write(bytes.writer());
        return bytes;
    }

    public static Positioned readPositioned(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 1, bytes.length - 1);
        long bucketBytes = in.varLong();
        ReplicaPosition position = ReplicaPosition.read(in);
        return new Positioned(
                position, new EncodedSnapshot(position.version(), bytes, bytes.length - in.remaining(), bucketBytes));
    }

    public static SplicedBytes tail(int partition, ReplicaTail.Batches batches, Bucket bucket, boolean describesDisk) {
        ReplicaPosition end = bucket.position();
        SplicedBytes bytes = new SplicedBytes(HEAD_CAPACITY);
        end.version().write(bytes.writer().u8(TAIL).varInt(partition));
        bytes.writer().varInt(batches.count());
        bytes.append(batches.bytes());
        end.write(bytes.writer());
        if (describesDisk) {
            bucket.spilled().referenced().write(bytes.writer());
            bytes.writer().varLong(bucket.spilled().diskBytes());
        }
        return bytes;
    }

    public static Tail readTail(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 1, bytes.length - 1).with(PayloadPool.payloadReader());
        return new Tail(
                in.varInt(),
                ReplicaVersion.read(in),
                ListCodec.read(in, AppliedBatch::read),
                ReplicaPosition.read(in),
                in.remaining() > 0 ? new SpillHost.OnDisk(ChunkRanges.read(in), in.varLong()) : null);
    }
}
