package io.covey.routing;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Requests the next {@link RoutePage} from the {@link RouteFeed} of a partition or shard.
 *
 * @param id a random number, which becomes the id of a listing that this request creates
 * @param version the version of the origin's routes that the requester has
 * @param full whether the requester needs a listing even if the feed has the changes after its version
 * @param listing the id of the listing to continue, if {@code offset} is not 0
 * @param offset the number of routes that the requester has of that listing
 * @param routesMax the page size
 */
public record RouteRequest(long id, long version, boolean full, long listing, int offset, int routesMax) {
    public RouteRequest {
        if (offset < 0 || routesMax < 1) {
            throw new IllegalArgumentException("a route request needs offset >= 0 and routesMax >= 1");
        }
    }

    public ByteWriter write(ByteWriter out) {
        return out.i64(id)
                .varLong(version)
                .bool(full)
                .i64(listing)
                .varInt(offset)
                .varInt(routesMax);
    }

    public static RouteRequest read(ByteReader in) {
        return new RouteRequest(in.i64(), in.varLong(), in.bool(), in.i64(), in.varInt(), in.varInt());
    }
}
