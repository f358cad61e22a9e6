package io.covey.control;

import io.covey.routing.RouteFeed;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayList;
import java.util.List;

/** Serves the routes of this node's shards to other nodes, from the route table. Confined to the control's event loop. */
final class ShardRouteFeeds {
    private final long self;
    private final List<RouteFeed> feeds = new ArrayList<>();

    private record OwnShard(ShardAddress address, RouteTableWriter writer) implements RouteFeed.Origin {
        @Override
        public long version() {
            return writer.version(address);
        }

        @Override
        public int size() {
            return writer.source(address).size();
        }

        @Override
        public long digest() {
            return writer.digest(address);
        }

        @Override
        public List<ShardRoute> list() {
            return writer.routes(address);
        }
    }

    ShardRouteFeeds(long self, int shards, RouteTableWriter writer) {
        this.self = self;
        for (int index = 0; index < shards; index++) {
            feeds.add(new RouteFeed(new OwnShard(new ShardAddress(self, index), writer)));
        }
    }

    /** Records a change that the route table has just applied. */
    void applied(ControlMessage.RouteBatch.ShardDelta delta) {
        if (delta.shard().node() == self) {
            feeds.get(delta.shard().shard()).changed(delta.changed());
        }
    }

    void expire(long nowMillis) {
        feeds.forEach(feed -> feed.expire(nowMillis));
    }

    ControlMessage respond(ControlMessage.RoutePageRequest request, long nowMillis) {
        return new ControlMessage.RoutePageResponse(
                new ShardAddress(self, request.shard()),
                feeds.size(),
                request.request().id(),
                feeds.get(request.shard()).read(request.request(), nowMillis));
    }
}
