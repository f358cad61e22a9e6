package io.covey.cluster.replication;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.cluster.TypeIds;
import io.covey.grid.MemberQuery;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A step in the preparation of a planned migration. The response is a byte array. */
public final class ReplicaQuery extends MemberQuery {
    private static final int CAPACITY = 64;

    private Kind kind;
    private int partition;
    private @Nullable ReplicaVersion copy;

    /** Whether the destination of a PREPARE becomes a backup, which need not decode its copy first. */
    private boolean forBackup;

    /** The ordinals are serialized, so do not reorder the constants. */
    enum Kind {
        /** From the oldest member to the destination, which responds when it has a copy or needs none. */
        PREPARE,
        /** To the owner, which responds with the tail after the copy, or with a snapshot, or with nothing. */
        FETCH,
        /** To the owner, which records the sender's copy for the migration. */
        OFFER
    }

    /** For deserialization. */
    public ReplicaQuery() {
        this(Kind.PREPARE, 0, null);
    }

    /** @param copy the state of the sender's copy, or null if it has none */
    ReplicaQuery(Kind kind, int partition, @Nullable ReplicaVersion copy) {
        this.kind = kind;
        this.partition = partition;
        this.copy = copy;
    }

    static ReplicaQuery prepare(int partition, int replicaIndex) {
        ReplicaQuery query = new ReplicaQuery(Kind.PREPARE, partition, null);
        query.forBackup = replicaIndex > 0;
        return query;
    }

    @Override
    protected void begin() {
        PartitionHost host = PartitionHost.of(localMember());
        switch (kind) {
            case PREPARE -> host.replicas().prefetcher().prepare(partition, forBackup, () -> respond(new byte[0]));
            case FETCH -> host.replicas().serveFetch(partition, copy, this::respond);
            case OFFER -> host.replicas().serveOffer(partition, getCallerUuid(), copy, this::respond);
        }
    }

    @Override
    public int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return TypeIds.REPLICA_QUERY;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        ByteWriter encoded =
                new ByteWriter(CAPACITY).u8(kind.ordinal()).varInt(partition).bool(copy != null);
        if (copy != null) {
            copy.write(encoded);
        }
        BucketSerializer.write(out, encoded.bool(forBackup));
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        ByteReader encoded = new ByteReader(BucketSerializer.bytes(in));
        kind = Kind.values()[encoded.u8()];
        partition = encoded.varInt();
        copy = encoded.bool() ? ReplicaVersion.read(encoded) : null;
        forBackup = encoded.bool();
    }
}
