package io.covey.control;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.control.ControlMessage.RouteDigest.PartitionDigest;
import io.covey.control.ControlMessage.RouteDigest.ShardDigest;
import io.covey.routing.RouteRequest;
import io.covey.routing.RouteSource;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Maintains a node's route table: connects the {@link RouteUpdateReceiver}, the {@link RouteLoader} and the
 * {@link ShardRouteFeeds} to the buckets and the other nodes, and publishes the table to the shards. Confined to the
 * control's event loop.
 */
final class RouteReplication {
    /** The pause between slices, in which the event loop polls its sockets. */
    private static final int SLICE_PAUSE_MICROS = 1;

    private final ControlPlane.Dependencies ports;
    private final long self;
    private final EventLoop loop;
    private final Supplier<MembershipView> view;
    private final Listener listener;
    private final RouteTableWriter writer;
    private final RouteLoader loader;
    private final RouteUpdateReceiver receiver;
    private final ShardRouteFeeds feeds;
    private boolean complete;
    private boolean closed;

    /** The callbacks of the control. */
    interface Listener {
        /** Confirms a batch of route changes, which the shards now have. */
        void confirm(long to, long number);

        /** Reports that routes were loaded, so that the node may have caught up. */
        void loaded();
    }

    RouteReplication(ControlPlane.Dependencies ports, Supplier<MembershipView> view, Listener listener) {
        this.ports = ports;
        this.self = ports.state().node();
        this.loop = ports.loops().get(0);
        this.view = view;
        this.listener = listener;
        this.writer = ports.lifecycle().takeRoutes();
        // Only the routes of partitions are kept: a node that has left meanwhile would never be reported as departed.
        writer.shards().forEach(shard -> writer.removeNode(shard.node()));
        Callbacks callbacks = new Callbacks();
        this.loader = new RouteLoader(ports.buckets().partitionCount(), writer, loop.sliceItems(), callbacks);
        this.receiver = new RouteUpdateReceiver(writer, loader, callbacks);
        this.feeds = new ShardRouteFeeds(self, ports.loops().size(), writer);
    }

    private final class Callbacks implements RouteLoader.Output, RouteUpdateReceiver.Output {
        @Override
        public void confirm(long to, long number) {
            publish();
            listener.confirm(to, number);
        }

        @Override
        public void applied(ControlMessage.RouteBatch.ShardDelta delta) {
            if (!ports.membership().single()) {
                feeds.applied(delta);
            }
        }

        @Override
        public long requestId() {
            return loop.uniqueLong();
        }

        @Override
        public void readPage(int partition, RouteRequest request) {
            read(partition, new MaintenanceCommand.ReadRoutePage(request));
        }

        @Override
        public void requestPage(ShardAddress shard, RouteRequest request) {
            send(shard.node(), new ControlMessage.RoutePageRequest(self, shard.shard(), request));
        }

        @Override
        public void resumeSoon() {
            loop.schedule(SLICE_PAUSE_MICROS, () -> load(() -> loader.resume(loop.monotonicMillis())));
        }
    }

    private void send(long node, NodeMessage message) {
        ports.link().send(new ShardAddress(node, NodeLink.CONTROL), message);
    }

    private void read(int partition, Command command) {
        ports.buckets()
                .submit(
                        partition,
                        command,
                        true,
                        result -> load(() -> {
                            if (result instanceof Result.RoutesRead read) {
                                loader.partitionPage(partition, read.page(), loop.monotonicMillis());
                            }
                        }));
    }

    /** Runs a step of the loader, and passes on its progress. */
    private void load(Runnable step) {
        if (!closed) {
            step.run();
            publish();
            receiver.settle();
            listener.loaded();
        }
    }

    /** Publishes the table once it is complete. Until then the writer changes it in place, which is faster. */
    private void publish() {
        if (complete) {
            ports.state().setRoutes(writer.current());
        }
    }

    /** Loads all routes. Call it when the node has acquired its lease. */
    void catchUp(long nowMillis) {
        List<Long> others = new ArrayList<>(view.get().nodes());
        others.remove(self);
        receiver.catchUp(others, nowMillis);
    }

    /** Loads the routes of a node that joins during the catch-up. */
    void joined(long node, long nowMillis) {
        loader.verifyNode(node, nowMillis);
    }

    /** Publishes the table for the first time if the catch-up has finished, and returns whether it has. */
    boolean finishCatchUp() {
        complete = receiver.isCaughtUp();
        publish();
        return complete;
    }

    void viewShrank(long nowMillis) {
        receiver.viewShrank(nowMillis);
    }

    void departed(long node, long nowMillis) {
        receiver.departed(node, nowMillis);
        publish();
    }

    /** Requests missing routes. Call it periodically while the node holds the lease. */
    void tick(long nowMillis) {
        loader.tick(nowMillis);
        feeds.expire(nowMillis);
        if (complete) {
            ports.lifecycle().offerRoutes(writer);
        }
    }

    /** Handles a message with routes, or a request for them. Routes of a non-member would never be removed. */
    void message(ControlMessage message, long nowMillis) {
        if (message instanceof ControlMessage.RouteBatch batch) {
            if (isMember(batch.from())) {
                receiver.batch(batch, nowMillis);
                publish();
            }
        } else if (message instanceof ControlMessage.RoutePageRequest request) {
            send(request.from(), feeds.respond(request, nowMillis));
        } else if (message instanceof ControlMessage.RoutePageResponse response) {
            if (isMember(response.shard().node())) {
                load(() -> loader.shardPage(response, nowMillis));
            }
        } else {
            throw new IllegalArgumentException("unexpected control message: " + message);
        }
    }

    private boolean isMember(long node) {
        return view.get().nodes().contains(node);
    }

    /** Sends the digests of all partitions and of this node's shards to the other members, for anti-entropy. */
    void sendDigests(List<Long> departed) {
        List<PartitionDigest> partitions = new ArrayList<>();
        for (int partition = 0; partition < ports.buckets().partitionCount(); partition++) {
            RouteSource source = writer.source(partition);
            if (!source.isReloading()) {
                partitions.add(new PartitionDigest(partition, source.version(), source.digest()));
            }
        }
        List<ShardDigest> shards = new ArrayList<>();
        for (int index = 0; index < ports.loops().size(); index++) {
            ShardAddress shard = new ShardAddress(self, index);
            shards.add(new ShardDigest(shard, writer.version(shard), writer.digest(shard)));
        }
        NodeMessage digest = new ControlMessage.RouteDigest(self, partitions, shards, departed);
        for (long node : view.get().nodes()) {
            if (node != self) {
                send(node, digest);
            }
        }
    }

    /** Compares the table with another member's digests. */
    void compare(ControlMessage.RouteDigest digest, long nowMillis) {
        int differing = receiver.digest(digest, nowMillis);
        if (differing > 0) {
            ports.events().lifecycle("route table differs from another node's, reloading; sources=" + differing);
        }
    }

    /** Stops using the table, and hands it over to the next incarnation. */
    void close() {
        if (!closed) {
            closed = true;
            ports.lifecycle().keepRoutes(writer);
        }
    }
}
