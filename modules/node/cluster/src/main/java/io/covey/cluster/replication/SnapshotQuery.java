package io.covey.cluster.replication;

import com.hazelcast.cluster.Member;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.cluster.MemberNames;
import io.covey.cluster.TypeIds;
import io.covey.grid.GridMember;
import io.covey.grid.MemberQuery;
import io.covey.local.SnapshotRequest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Carries a {@link SnapshotRequest} to a member. The response is a string if the request has failed. */
public final class SnapshotQuery extends MemberQuery {
    private SnapshotRequest request;

    /** For deserialization. */
    public SnapshotQuery() {
        this(new SnapshotRequest(SnapshotRequest.Kind.RELEASE, 0, 0, 0));
    }

    private SnapshotQuery(SnapshotRequest request) {
        this.request = request;
    }

    /** Returns all members, including this one. */
    public static List<SnapshotRequest.Target> members(GridMember here) {
        return here.original().getCluster().getMembers().stream()
                .<SnapshotRequest.Target>map(member -> request -> send(here, member, request))
                .toList();
    }

    private static CompletableFuture<byte[]> send(GridMember here, Member member, SnapshotRequest request) {
        String node = "node " + MemberNames.of(member);
        return CompletableFuture.completedFuture(new SnapshotQuery(request))
                // Only a stage of Hazelcast's own future unwraps a remote response; thenCompose reads the raw result.
                .thenCompose(query ->
                        here.invokeOnce(member.getAddress(), query).thenApplyAsync(response -> response, Runnable::run))
                .handle((response, failure) -> {
                    Object result = failure == null ? here.toObject(response) : "no response";
                    if (result instanceof byte[] bytes) {
                        return bytes;
                    }
                    throw new CompletionException(new IOException(node + ": " + result, failure));
                });
    }

    @Override
    protected void begin() {
        var unused = PartitionHost.of(localMember())
                .snapshots()
                .send(request)
                .whenComplete(
                        (bytes, failure) -> respond(failure == null ? bytes : String.valueOf(failure.getMessage())));
    }

    @Override
    public int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return TypeIds.SNAPSHOT_QUERY;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        out.writeByte(request.kind().ordinal());
        out.writeLong(request.backup());
        out.writeInt(request.partition());
        out.writeInt(request.offset());
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        request = new SnapshotRequest(
                SnapshotRequest.Kind.values()[in.readByte()], in.readLong(), in.readInt(), in.readInt());
    }
}
