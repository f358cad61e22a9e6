package io.covey.cluster.replication;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.StreamSerializer;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.BucketHolder;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.SplicedBytes;
import java.io.IOException;

/**
 * Serializes replicas for partition migration and replica sync. Runs on the partition thread, or while no batch
 * can run.
 */
public final class BucketSerializer implements StreamSerializer<BucketHolder> {
    private static final int TYPE_ID = 9_071;
    private static final int STEP_CAPACITY = 64;
    private static final int VERSION_CAPACITY = 32;

    private final ReplicaTransfers transfer;

    public BucketSerializer(ReplicaTransfers transfer) {
        this.transfer = transfer;
    }

    @Override
    public int getTypeId() {
        return TYPE_ID;
    }

    @Override
    public void write(ObjectDataOutput out, BucketHolder holder) throws IOException {
        Bucket bucket = holder.bucket();
        out.writeBoolean(bucket != null);
        if (bucket != null) {
            write(out, transfer.encode(holder, bucket));
        }
    }

    @Override
    public BucketHolder read(ObjectDataInput in) throws IOException {
        return in.readBoolean() ? transfer.decode(bytes(in)) : new BucketHolder(null);
    }

    /** Writes the length and the bytes. */
    static void write(ObjectDataOutput out, SplicedBytes bytes) throws IOException {
        out.writeInt(bytes.length());

        bytes.writeTo(out::write);
    }

    static void write(ObjectDataOutput out, ReplicationStep step) throws IOException {
        ByteWriter bytes = new ByteWriter(STEP_CAPACITY);
        step.write(bytes);
        write(out, bytes);
    }

    static void write(ObjectDataOutput out, ByteWriter bytes) throws IOException {
        out.writeInt(bytes.size());
        out.write(bytes.array(), 0, bytes.size());
    }

    static ReplicationStep step(ObjectDataInput in) throws IOException {
        return ReplicationStep.read(new ByteReader(bytes(in)));
    }

    /** Reads a length-prefixed byte array. */
    static byte[] bytes(ObjectDataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }

    public static void writeVersion(BucketVersion version, ObjectDataOutput out) throws IOException {
        ByteWriter bytes = new ByteWriter(VERSION_CAPACITY);
        version.write(bytes);
        out.writeByteArray(bytes.toByteArray());
    }

    public static BucketVersion readVersion(ObjectDataInput in) throws IOException {
        return BucketVersion.read(new ByteReader(BucketProcessor.requireInjected(in.readByteArray())));
    }
}
