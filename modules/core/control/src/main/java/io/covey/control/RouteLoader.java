package io.covey.control;

import io.covey.routing.RoutePage;
import io.covey.routing.RouteRequest;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Loads the routes that this node lacks from their origins. Each origin has one page in flight, and pages are applied in
 * slices, so that the event loop keeps renewing the lease whatever the number of routes. Confined to the control's event
 * loop.
 */
final class RouteLoader {
    /** How long to wait for the announcement of a missing version before requesting it from the origin. */
    static final int GAP_WAIT_MILLIS = 100;

    /** The timeout after which a request for a shard's routes is resent. */
    static final int RESEND_MILLIS = 300;

    private final RouteTableWriter writer;
    private final Output output;
    private final List<RouteOrigin> partitions = new ArrayList<>();
    private final Map<ShardAddress, RouteOrigin> shards = new LinkedHashMap<>();

    /** The nodes whose shards must all be verified, once a response has stated their number. */
    private final Set<Long> uncounted = new LinkedHashSet<>();

    /** The origins that have pages to apply, in turn. */
    private final Set<RouteOrigin> waiting = new LinkedHashSet<>();

    private final int sliceRoutes;

    /** How many more routes may be applied before the event loop must get a turn. */
    private int credit;

    private boolean resumeScheduled;

    /** The callbacks through which the loader requests routes. */
    interface Output {
        /** Returns a random id for a request. */
        long requestId();

        /** Reads a page from a bucket. The result goes to {@link #partitionPage}. */
        void readPage(int partition, RouteRequest request);

        /** Requests a page from a shard's node. The response goes to {@link #shardPage}, and may be lost. */
        void requestPage(ShardAddress shard, RouteRequest request);

        /** Calls {@link #resume} after the event loop has handled its other work. */
        void resumeSoon();
    }

    RouteLoader(int partitionCount, RouteTableWriter writer, int sliceRoutes, Output output) {
        this.writer = writer;
        this.output = output;
        this.sliceRoutes = sliceRoutes;
        this.credit = sliceRoutes;
        for (int partition = 0; partition < partitionCount; partition++) {
            partitions.add(new RouteOrigin(partition, null, writer));
        }
    }

    RouteOrigin origin(int partition) {
        return partitions.get(partition);
    }

    RouteOrigin origin(ShardAddress shard) {
        return shards.computeIfAbsent(shard, added -> new RouteOrigin(-1, added, writer));
    }

    List<RouteOrigin> origins() {
        List<RouteOrigin> all = new ArrayList<>(partitions);
        all.addAll(shards.values());
        return all;
    }

    /** Compares the routes of all partitions, and of these nodes' shards, with their origins. */
    void verify(Collection<Long> nodes, long nowMillis) {
        for (RouteOrigin origin : partitions) {
            origin.verify();
            request(origin, nowMillis);
        }
        nodes.forEach(node -> verifyNode(node, nowMillis));
    }

    /**
     * Compares the routes of all partitions with their buckets, after a node has left. A partition that has lost all its
     * replicas responds once it is recovered. If it was salvaged from an older disk, it reuses versions that this table
     * already has, so its changes would be ignored as duplicates.
     */
    void verifyPartitions(long nowMillis) {
        for (RouteOrigin origin : partitions) {
            origin.probe();
            request(origin, nowMillis);
        }
    }

    /** Compares the routes of a node's shards with their origins. */
    void verifyNode(long node, long nowMillis) {
        uncounted.add(node);
        RouteOrigin first = origin(new ShardAddress(node, 0));
        first.verify();
        request(first, nowMillis);
    }

    /** Returns whether no comparison or listing is unfinished, and the table has no routes that they have dropped. */
    boolean isVerified() {
        return uncounted.isEmpty() && writer.isSwept() && origins().stream().noneMatch(RouteOrigin::isLoading);
    }

    /** Replaces the routes of an origin with a listing. */
    void reload(RouteOrigin origin, long nowMillis) {
        origin.reload();
        request(origin, nowMillis);
    }

    /** Removes the routes of a node that has left the cluster. */
    void departed(long node, long nowMillis) {
        writer.removeNode(node);
        uncounted.remove(node);
        waiting.removeIf(origin -> origin.shard != null && origin.shard.node() == node);
        shards.keySet().removeIf(shard -> shard.node() == node);
        work(nowMillis);
    }

    /** Requests missing versions, and resends lost requests. Call it periodically while the node holds the lease. */
    void tick(long nowMillis) {
        for (RouteOrigin origin : origins()) {
            request(origin, nowMillis);
            RouteRequest sent = origin.request;
            if (origin.shard != null && sent != null && nowMillis - origin.requestedMillis >= RESEND_MILLIS) {
                origin.requestedMillis = nowMillis;
                send(origin, sent);
            }
        }
    }

    private void request(RouteOrigin origin, long nowMillis) {
        if (origin.needsPage(nowMillis, GAP_WAIT_MILLIS)) {
            send(origin, origin.newRequest(output.requestId(), sliceRoutes, nowMillis));
        }
    }

    private void send(RouteOrigin origin, RouteRequest request) {
        ShardAddress shard = origin.shard;
        if (shard == null) {
            output.readPage(origin.partition, request);
        } else {
            output.requestPage(shard, request);
        }
    }

    void partitionPage(int partition, RoutePage page, long nowMillis) {
        received(origin(partition), page, nowMillis);
    }

    void shardPage(ControlMessage.RoutePageResponse response, long nowMillis) {
        RouteOrigin origin = origin(response.shard());
        if (origin.request != null && origin.request.id() == response.request()) { // otherwise it is a duplicate
            counted(response.shard(), response.shards(), nowMillis);
            received(origin, response.page(), nowMillis);
        }
    }

    /** Extends the comparison of a node's first shard to its others. */
    private void counted(ShardAddress responder, int count, long nowMillis) {
        if (uncounted.remove(responder.node())) {
            for (int index = 1; index < count; index++) {
                RouteOrigin origin = origin(new ShardAddress(responder.node(), index));
                origin.verify();
                request(origin, nowMillis);
            }
        }
    }

    private void received(RouteOrigin origin, RoutePage page, long nowMillis) {
        origin.request = null;
        origin.pages.add(page);
        waiting.add(origin);
        work(nowMillis);
    }

    /** Applies the next slice. */
    void resume(long nowMillis) {
        resumeScheduled = false;
        credit = sliceRoutes;
        work(nowMillis);
    }

    private void work(long nowMillis) {
        while (credit > 0 && !waiting.isEmpty()) {
            RouteOrigin origin = waiting.iterator().next();
            waiting.remove(origin);
            credit -= origin.applyPage(nowMillis);
            if (origin.pages.isEmpty()) {
                request(origin, nowMillis);
            } else {
                waiting.add(origin);
            }
        }
        credit -= writer.sweep(credit);
        if (credit <= 0 && !resumeScheduled) {
            resumeScheduled = true;
            output.resumeSoon();
        }
    }
}
