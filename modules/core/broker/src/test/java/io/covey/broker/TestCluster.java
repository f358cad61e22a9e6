package io.covey.broker;

import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.NoOpEvents;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.PublishOutcome;
import io.covey.control.BucketCommands;
import io.covey.control.ControlMessage;
import io.covey.control.ControlPlane;
import io.covey.control.EventLoop;
import io.covey.control.MembershipView;
import io.covey.control.NodeControl;
import io.covey.control.NodeLifecycle;
import io.covey.control.NodeMessage;
import io.covey.control.NodeState;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.routing.RouteSource;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Nodes with real shards and real buckets in virtual time. Controls are stand-ins unless asked for: one writer of routes for all, a lease that the
 * test takes away, and no ticks but the test's.
 */
public final class TestCluster {
    public static final int PARTITIONS = 7;

    public final VirtualTime time = new VirtualTime();
    public final TestBuckets buckets;
    public final Map<Long, TestNode> nodes = new LinkedHashMap<>();
    private final RouteTableWriter routes = new RouteTableWriter();
    private NodeSettings settings = NodeSettings.SINGLE;
    private Authenticator authenticator =
            (connect, address, answer) -> answer.accept(AuthenticationStep.of(ReasonCode.SUCCESS));
    private boolean realControls;
    private long views;

    /** Messages between shards that are lost. */
    public Predicate<NodeMessage> lost = message -> false;
    /** How long messages between shards are on their way. */
    public long linkMicros = 100;
    /** Messages between shards, in the order of sending. */
    public final List<NodeMessage> sent = new ArrayList<>();
    /** How long routes of buckets, and of shards, take to be known everywhere. */
    public long partitionsLiveAfterMicros = 200;

    public long shardsLiveAfterMicros = 200;

    public TestCluster() {
        this(BucketLimits.DEFAULT);
    }

    public TestCluster(BucketLimits limits) {
        this(limits, PARTITIONS);
    }

    TestCluster(BucketLimits limits, int partitions) {
        buckets = new TestBuckets(time, partitions, limits);
    }

    /** One node. */
    public final class TestNode {
        final long incarnation;
        public final Node node;
        public final Events events = new Events();
        public final List<String> restarts = new ArrayList<>();
        NodeState state;
        Runnable abandon = () -> {};
        public BucketCommands commands;
        /** The number of tasks submitted to the event loop of the control plane. */
        public int controlLoopTasks;

        private TestNode(long incarnation, int shards) {
            this.incarnation = incarnation;
            List<EventLoop> loops = new ArrayList<>();
            for (int i = 0; i < shards; i++) {
                loops.add(time.loop(i == 0 ? () -> controlLoopTasks++ : () -> {}));
            }
            NodeLifecycle lifecycle = new NodeLifecycle() {
                @Override
                public void serving() {}

                @Override
                public void restart(String reason) {
                    restarts.add(reason);
                }
            };
            node = new Node(
                    settings,
                    incarnation,
                    loops,
                    shard -> buckets.gateway(),
                    TestCluster.this::send,
                    authenticator,
                    events,
                    lifecycle,
                    ports -> {
                        state = ports.state();
                        abandon = ports.abandon();
                        commands = ports.buckets();
                        return realControls ? new NodeControl(ports) : new StandInControl(ports);
                    });
        }

        /** The lease is over from now on. */
        public void loseLease() {
            state.setLeaseUntil(NodeState.NO_LEASE);
        }

        /** Sets whether a quorum has confirmed the latest departure. */
        public void setAgreed(boolean agreed) {
            if (agreed) {
                state.setAgreed(views, 1);
            } else {
                state.setNothingAgreed();
            }
        }

        public TestClient client() {
            return client(0);
        }

        public TestClient client(int shard) {
            return new TestClient(time, wire -> node.connect(shard, wire));
        }
    }

    /** Counts what is reported. */
    public static final class Events extends NoOpEvents {
        public final Map<DropReason, Integer> dropped = new EnumMap<>(DropReason.class);
        public final List<DropReport> lost = new ArrayList<>();
        public final List<QuotaReason> shortages = new ArrayList<>();
        public final List<ConnectionEvent> connections = new ArrayList<>();
        public IntConsumer sent = payloadBytes -> {};
        int acknowledged;
        int refused;
        public int repeated;
        public int throttled;
        public int reconciled;
        public int kicked;
        public int stuck;
        public final List<String> stuckReports = new ArrayList<>();
        public final List<String> admitted = new ArrayList<>();
        public final Map<PublishOutcome, Integer> outcomes = new EnumMap<>(PublishOutcome.class);
        public int arrived;
        public int memoryDisconnects;
        public final List<String> disconnectCauses = new ArrayList<>();

        @Override
        public void rejected(ClientName client, ConnectionEvent event, ReasonCode reason, String cause) {
            if (event == ConnectionEvent.DISCONNECTED && !cause.isEmpty()) {
                disconnectCauses.add(client.clientId() + ": " + cause);
            }
        }

        @Override
        public void disconnectedForMemory() {
            memoryDisconnects++;
        }

        @Override
        public void publishesArrived(int count) {
            arrived += count;
        }

        @Override
        public void publishesEnded(PublishOutcome outcome, int count) {
            outcomes.merge(outcome, count, Integer::sum);
        }

        @Override
        public void admitted(MessageSource source, String publisher, Message message) {
            admitted.add(source + " " + message.topic());
        }

        @Override
        public void connection(String listener, String clientId, ConnectionEvent event, ReasonCode reason) {
            connections.add(event);
        }

        @Override
        public void publishSent(QoS qos, int payloadBytes) {
            sent.accept(payloadBytes);
        }

        @Override
        public void publishAcknowledged(long latencyMicros) {
            acknowledged++;
        }

        @Override
        public void publishRefused(ReasonCode reason, QuotaReason shortage) {
            refused++;
            if (shortage != null) {
                shortages.add(shortage);
            }
        }

        @Override
        public void dropped(DropReason reason, int count) {
            dropped.merge(reason, count, Integer::sum);
        }

        @Override
        public void lost(DropReport drop) {
            lost.add(drop);
        }

        @Override
        public void broadcastThrottled() {
            throttled++;
        }

        @Override
        public void batchRetried(String cause) {
            repeated++;
        }

        @Override
        public void hintsReconciled(int count) {
            reconciled += count;
        }

        @Override
        public void sessionKicked() {
            kicked++;
        }

        @Override
        public void sessionStuck(String clientId, String waitsFor) {
            stuckReports.add(clientId + ": " + waitsFor);
        }

        @Override
        public void stuckSessions(int now) {
            stuck = now;
        }
    }

    /** What a control does, without agreeing on anything with anyone. */
    private final class StandInControl implements ControlPlane {
        private final ControlPlane.Dependencies ports;
        private boolean over;

        private StandInControl(ControlPlane.Dependencies ports) {
            this.ports = ports;
        }

        @Override
        public void start(MembershipView view) {
            ports.state().setMembers(view);
            ports.state().setLeaseUntil(Long.MAX_VALUE);
            ports.state().setRoutes(routes.current());
            ports.state().setServing(true);
            ports.lifecycle().serving();
        }

        @Override
        public void members(MembershipView view) {
            ports.state().setMembers(view);
        }

        @Override
        public void agreedSize(int nodes) {}

        @Override
        public void processExited(long node) {}

        @Override
        public void ownedPartitions(int[] partitions) {}

        @Override
        public void message(ControlMessage message) {}

        @Override
        public void endIncarnation(String reason) {
            if (!over) {
                over = true;
                ports.abandon().run();
                ports.lifecycle().restart(reason);
            }
        }

        @Override
        public void stopping() {}

        @Override
        public void stop() {
            ports.state().setServing(false);
        }

        @Override
        public void partitionRoutes(int shard, int partition, RouteDelta delta, @Nullable Runnable live) {
            if (delta.changed()) {
                routes.applyDelta(partition, delta.version(), delta.added(), delta.removed());
            }
            if (routes.version(partition) < delta.version()) {
                Result.RouteList all = buckets.routes(partition); // a real control reloads them after a gap
                RouteSource source = routes.source(partition);
                routes.beginReload(source);
                routes.put(source, ShardRoute.ofPartition(all.filters()));
                routes.endReload(source, all.version());
                routes.sweep(Integer.MAX_VALUE);
            }
            publish(live, partitionsLiveAfterMicros);
        }

        @Override
        public void shardRoutes(ShardAddress shard, long version, List<ShardRoute> changed, @Nullable Runnable live) {
            if (!changed.isEmpty()) {
                routes.applyDelta(shard, version, changed);
            }
            publish(live, shardsLiveAfterMicros);
        }

        private void publish(@Nullable Runnable live, long liveAfterMicros) {
            nodes.values().forEach(each -> each.state.setRoutes(routes.current()));
            if (live != null) {
                time.after(liveAfterMicros, live);
            }
        }
    }

    /** With other settings for the nodes that are started from now on. */
    public TestCluster with(NodeSettings newSettings) {
        settings = newSettings;
        return this;
    }

    /** With another authenticator for the nodes that are started from now on; by default everybody may connect. */
    public TestCluster with(Authenticator newAuthenticator) {
        authenticator = newAuthenticator;
        return this;
    }

    /** With real controls, which agree on leases and routes by themselves. */
    TestCluster withRealControls() {
        realControls = true;
        return this;
    }

    /** Sets the format version before the first node starts, or raises it later. */
    public TestCluster atFormat(int version) {
        buckets.format = version;
        changed();
        return this;
    }

    /** Starts a node. */
    public TestNode start(long incarnation, int shards) {
        TestNode node = new TestNode(incarnation, shards);
        nodes.put(incarnation, node);
        buckets.members.add(incarnation);
        node.node.start(view());
        changed();
        time.pass(1);
        return node;
    }

    /** Kills a node, and leaves it to the controls to report that to the buckets. */
    void remove(TestNode node) {
        node.abandon.run();
        nodes.remove(node.incarnation);
        buckets.members.remove(node.incarnation);
        routes.removeNode(node.incarnation);
        routes.sweep(Integer.MAX_VALUE);
        departed.add(node.incarnation);
        changed();
    }

    /** The node's process is killed; its members notice. */
    public void kill(TestNode node) {
        remove(node);
        TestNode other = nodes.values().iterator().next();
        time.turn(() -> {
            for (int partition = 0; partition < buckets.count(); partition++) {
                notifyDeparture(other, partition, node.incarnation);
            }
        });
    }

    private static void notifyDeparture(TestNode sender, int partition, long departed) {
        sender.commands.submit(partition, new Command.NodeDeparted(departed), true, result -> {
            if (result instanceof Result.NodeList) {
                notifyDeparture(sender, partition, departed);
            }
        });
    }

    /** Returns a cluster of one node that has started from a backup of this one. */
    public TestCluster restoredTo(int partitions) {
        TestCluster restored = new TestCluster(BucketLimits.DEFAULT, partitions)
                .with(settings)
                .with(authenticator)
                .atFormat(buckets.format);
        restored.time.pass(time.nowMicros() / 1_000);
        restored.buckets.restoreFrom(buckets);
        restored.startRestored(Collections.max(nodes.keySet()) + 1);
        return restored;
    }

    /** Loads the spilled messages that consumers wait for, as the owners of the buckets do. */
    public void loadSpilled() {
        TestNode any = nodes.values().iterator().next();
        time.turn(() -> {
            for (int partition = 0; partition < buckets.count(); partition++) {
                List<QueuePart> parts = buckets.readSpilled(partition);
                if (!parts.isEmpty()) {
                    any.commands.submit(partition, new MaintenanceCommand.LoadSpilled(parts), true, result -> {});
                }
            }
        });
    }

    /** Starts the first node on restored buckets: loads their routes, and removes the nodes that they still list. */
    TestNode startRestored(long incarnation) {
        TestNode node = start(incarnation, 2);
        for (int each = 0; each < buckets.count(); each++) {
            int partition = each;
            time.turn(() -> node.commands.submit(partition, new Command.ReadRoutes(), true, result -> {
                Result.RouteList list = (Result.RouteList) result;
                routes.applyChanges(routes.source(partition), list.version(), ShardRoute.ofPartition(list.filters()));
                node.state.setRoutes(routes.current());
            }));
        }
        time.pass(20);
        for (int each = 0; each < buckets.count(); each++) {
            int partition = each;
            Arrays.stream(buckets.owner(partition).nodes())
                    .filter(former -> former != incarnation)
                    .forEach(former -> time.turn(() -> notifyDeparture(node, partition, former)));
        }
        time.pass(20);
        return node;
    }

    private final List<Long> departed = new ArrayList<>();

    private void changed() {
        MembershipView view = view();
        nodes.values().forEach(each -> each.node.members(view));
    }

    private MembershipView view() {
        return new MembershipView(++views, List.copyOf(nodes.keySet()), List.copyOf(departed), buckets.format);
    }

    private void send(ShardAddress target, NodeMessage message) {
        sent.add(message);
        if (!lost.test(message)) {
            TestNode node = nodes.get(target.node());
            if (node != null) {
                time.after(linkMicros, () -> node.node.deliver(target, message));
            }
        }
    }

    /** Moves the time of all buckets. */
    public void tick() {
        TestNode any = nodes.values().iterator().next();
        List<Result> results = new ArrayList<>();
        time.turn(() -> {
            for (int partition = 0; partition < buckets.count(); partition++) {
                any.commands.submit(partition, new Command.Tick(), true, results::add);
            }
        });
    }

    /** Brings about what is left in the outboxes, as the owners of the buckets do. */
    public void deliverOutboxes() {
        TestNode any = nodes.values().iterator().next();
        time.turn(() -> {
            for (int partition = 0; partition < buckets.count(); partition++) {
                int of = partition;
                any.commands.submit(
                        of,
                        new Command.Tick(),
                        true,
                        result -> ((Result.TickResult) result)
                                .outbox()
                                .forEach(entry -> any.commands.publish(of, entry, () -> {})));
            }
        });
        time.pass(100);
    }
}
