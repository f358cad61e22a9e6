package io.covey.routing;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;

/**
 * The response to a {@link RouteRequest}.
 *
 * @param version the version that the changes lead to, or the version of the listing
 * @param latest the origin's current version
 * @param digest for changes that lead to {@code latest}: the digest of the routes at that version
 * @param listing the id of the listing
 * @param routes the changes in order, or the next routes of the listing
 */
public record RoutePage(Kind kind, long version, long latest, long digest, long listing, List<ShardRoute> routes) {
    public static final RoutePage EXPIRED = new RoutePage(Kind.EXPIRED, 0, 0, 0, 0, List.of());
    public static final RoutePage RETRY = new RoutePage(Kind.RETRY, 0, 0, 0, 0, List.of());

    /** The ordinals are serialized, so do not reorder the constants. */
    public enum Kind {
        /** Changes after the requester's version. */
        CHANGES,
        /** A page of a listing that has further pages. */
        LISTING,
        /** The last page of a listing. */
        LISTING_END,
        /** The origin no longer has the listing, so the requester must start another one. */
        EXPIRED,
        /** The requester must send its request again. */
        RETRY
    }

    public ByteWriter write(ByteWriter out) {
        out.u8(kind.ordinal()).varLong(version).varLong(latest).i64(digest).i64(listing);
        ListCodec.write(routes, (to, route) -> route.write(to), out);
        return out;
    }

    public static RoutePage read(ByteReader in) {
        int kind = in.u8();
        if (kind >= Kind.values().length) {
            throw new IllegalArgumentException("unknown kind of route page: " + kind);
        }
        return new RoutePage(
                Kind.values()[kind],
                in.varLong(),
                in.varLong(),
                in.i64(),
                in.i64(),
                ListCodec.read(in, ShardRoute::read));
    }
}
