package io.covey.cluster.replication;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.cluster.TypeIds;
import io.covey.cluster.transfer.NamedPayloads;
import io.covey.cluster.transfer.StreamedSnapshots;
import io.covey.grid.MemberQuery;
import java.io.IOException;
import java.util.Objects;

/**
 * Requests one chunk of a payload that a member has referenced in a bucket ({@link NamedPayloads}), or of a
 * snapshot ({@link StreamedSnapshots}). The response is empty if the member no longer has it.
 */
public final class PayloadQuery extends MemberQuery {

    private String digest;
    private int offset;

    /** For deserialization. */
    public PayloadQuery() {
        this("", 0);
    }

    PayloadQuery(String digest, int offset) {
        this.digest = digest;
        this.offset = offset;
    }

    @Override
    protected void begin() {
        respond(PartitionHost.of(localMember()).replicas().chunk(digest, offset));
    }

    @Override
    public int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return TypeIds.PAYLOAD_QUERY;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        out.writeString(digest);
        out.writeInt(offset);
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        digest = Objects.requireNonNull(in.readString());
        offset = in.readInt();
    }
}
