package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;

/**
 * Why a client may join a Shared Subscription group.
 *
 * @param principals the client's user and roles. Those of the first member own the group
 * @param granted whether the client may join regardless of the owner, because of a rule or because no ACL applies
 */
public record GroupClaim(List<String> principals, boolean granted) {
    /** The principals of the operator, who owns the declared groups and those of bridges. No client has them. */
    public static final List<String> OPERATOR = List.of("$role/");

    public GroupClaim {
        principals = List.copyOf(principals);
    }

    /** Returns the estimated heap size of a list of principals. */
    public static long bytesOf(List<String> principals) {
        return principals.stream().mapToLong(name -> 48 + 2L * name.length()).sum();
    }

    public void write(ByteWriter out) {
        ListCodec.write(principals, ByteWriter::string, out);
        out.bool(granted);
    }

    public static GroupClaim read(ByteReader in) {
        return new GroupClaim(ListCodec.read(in, ByteReader::string), in.bool());
    }
}
