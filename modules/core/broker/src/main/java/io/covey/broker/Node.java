package io.covey.broker;

import io.covey.broker.capacity.Shortages;
import io.covey.broker.declared.DeclaredGroups;
import io.covey.broker.delayed.DelayedPort;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.migration.ImportBatch;
import io.covey.broker.operator.AdminPort;
import io.covey.broker.operator.ClientWaits;
import io.covey.broker.operator.ConnectionShedding;
import io.covey.broker.operator.LocalClients;
import io.covey.broker.operator.ManagedClient;
import io.covey.broker.operator.PreparationOutcome;
import io.covey.broker.operator.PreparedSession;
import io.covey.broker.operator.QueueMove;
import io.covey.broker.operator.RankingPort;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.TenantDeletion;
import io.covey.broker.operator.TopicDiagnostics;
import io.covey.broker.operator.UserDataSweep;
import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.Violation;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.recall.RecallPort;
import io.covey.broker.retained.RetainedMessages;
import io.covey.broker.rpc.RpcHandler;
import io.covey.broker.rpc.ScatterGather;
import io.covey.broker.rpc.ScatterGatherResult;
import io.covey.broker.rpc.StatisticsExchange;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.BucketGateway;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.broker.spi.NodeEvents;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.ShardHost;
import io.covey.broker.spi.Tracer;
import io.covey.broker.subscribe.ScopeSweep;
import io.covey.broker.tenant.QueueSpace;
import io.covey.broker.tenant.TenantMonitor;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantReport;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.share.Shortage;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.control.ControlMessage;
import io.covey.control.ControlPlane;
import io.covey.control.EventLoop;
import io.covey.control.MembershipView;
import io.covey.control.NodeControl;
import io.covey.control.NodeLifecycle;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.control.NodeState;
import io.covey.control.RouteAnnouncer;
import io.covey.protocol.Message;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a broker node: a control and one shard per event loop. It has no thread of its own. After
 * {@link NodeLifecycle#restart} or {@link #stop} it is discarded, and the process creates a new one.
 */
public final class Node {
    private final long incarnation;
    private final List<EventLoop> loops;
    private final List<Shard> shards = new ArrayList<>();
    private final List<ShardHost> hosts = new ArrayList<>();
    private final NodeState state;
    private final ControlPlane control;
    private volatile long sessionExpirySecondsMax;
    /** Null without an ACL. */
    private volatile @Nullable ScopeSweep scopeSweep;

    /** Forwards calls to the control, which is created after the shards that call it. */
    private final class ForwardingAnnouncer implements RouteAnnouncer {
        @Override
        public void partitionRoutes(int shard, int partition, RouteDelta delta, @Nullable Runnable live) {
            control.partitionRoutes(shard, partition, delta, live);
        }

        @Override
        public void shardRoutes(ShardAddress shard, long version, List<ShardRoute> changed, @Nullable Runnable live) {
            control.shardRoutes(shard, version, changed, live);
        }
    }

    /**
     * @param incarnation a random 63-bit number that is never reused
     * @param loops one per shard; the control runs on the first
     * @param gatewayOfShard returns the gateway for a shard index, which responds on that shard's event loop
     */
    public Node(
            NodeSettings settings,
            long incarnation,
            List<EventLoop> loops,
            IntFunction<BucketGateway> gatewayOfShard,
            NodeLink link,
            Authenticator authenticator,
            NodeEvents events,
            NodeLifecycle lifecycle) {
        this(settings, incarnation, loops, gatewayOfShard, link, authenticator, events, lifecycle, NodeControl::new);
    }

    Node(
            NodeSettings settings,
            long incarnation,
            List<EventLoop> loops,
            IntFunction<BucketGateway> gatewayOfShard,
            NodeLink outside,
            Authenticator authenticator,
            NodeEvents events,
            NodeLifecycle lifecycle,
            Function<ControlPlane.Dependencies, ControlPlane> controls) {
        this.incarnation = incarnation;
        this.loops = List.copyOf(loops);
        this.state = new NodeState(incarnation, new MembershipView(0, List.of(incarnation), List.of()));
        NodeLink link = (target, message) -> {
            if (target.node() == incarnation) {
                deliver(target, message);
            } else {
                outside.send(target, message);
            }
        };
        loops.forEach(loop -> hosts.add(() -> loop));
        RouteAnnouncer announcer = new ForwardingAnnouncer();
        for (int index = 0; index < loops.size(); index++) {
            Shard.Dependencies ports = new Shard.Dependencies(
                    settings,
                    gatewayOfShard.apply(index),
                    link,
                    state,
                    announcer,
                    authenticator,
                    events.ofShard(index),
                    this::endIncarnation);
            shards.add(new Shard(new ShardAddress(incarnation, index), loops.get(index), ports));
        }
        state.onEventInterest(() -> eachShard(shard -> shard.eventReports.identifyAll()));
        this.sessionExpirySecondsMax = settings.session().expiry().sessionSecondsMax();
        this.control = controls.apply(new ControlPlane.Dependencies(
                settings.membership(),
                settings.maintenance().tickMillis(),
                () -> state.isConfigured() ? sessionExpirySecondsMax : SessionSettings.NEVER_EXPIRES_SECONDS,
                state,
                this.loops,
                link,
                shards.get(0).buckets,
                this::abandonShards,
                events,
                lifecycle));
    }

    /**
     * Starts acquiring the lease and the routes. {@link NodeLifecycle#serving} is called when clients may connect. Call
     * once, from any thread.
     */
    public void start(MembershipView view) {
        loops.get(0).submit(() -> control.start(view));
        for (int i = 0; i < shards.size(); i++) {
            hosts.get(i).startShard(shards.get(i));
        }
    }

    /** Makes the owners of the event loops start and stop the shards. Call it before {@link #start}. */
    public void setHosts(List<ShardHost> owners) {
        if (!owners.stream().map(ShardHost::loop).toList().equals(loops)) {
            throw new IllegalArgumentException("the hosts must have this node's event loops, in shard order");
        }
        hosts.clear();
        hosts.addAll(owners);
    }

    /** Sets the node's name in client events. Call it before {@link #start}. */
    public void setName(String name) {
        shards.forEach(shard -> shard.eventInterest.setNodeName(name));
    }

    /** Charges the memory of connections to the process's account. Call it before {@link #start}. */
    public void accountTo(NodeAccount account) {
        account.attach(shards.stream().map(shard -> shard.memory).toList());
        account.measureRoutes(
                () -> state().routes().hashedBytes() + state().routes().trieBytes());
    }

    /** Sets the ACL for due wills and delayed messages, and for stored subscriptions. Call it before {@link #start}. */
    public void authorizeDueMessages(DueMessageAuthorizer authorizer) {
        shards.forEach(shard -> shard.admission.authorizeDueMessages(authorizer));
        // After an upgrade, the scan of the connections stores their scopes and reserves their client ids.
        scopeSweep = shards.get(operatorShard()).scopeSweep(authorizer, this::disconnectRevoked);
    }

    /** Lets the stored subscriptions queue the topics that the ACL allows now; see {@link ScopeSweep}. Thread-safe. */
    public void widenScopes(LongConsumer done) {
        ScopeSweep sweep = scopeSweep;
        if (sweep == null) {
            done.accept(0);
        } else {
            operatorLoop().submit(() -> sweep.request(done));
        }
    }

    /** Gives each shard a validator of message content. Call it before {@link #start}. */
    public void validateWith(Supplier<MessageValidator> validators) {
        shards.forEach(shard -> shard.admission.validateWith(validators.get()));
    }

    /** Returns the protocol rule or limit that a REST publish violates, or null. Call it on the operator's event loop. */
    public @Nullable Violation previewPublish(Publish packet) {
        return shards.get(operatorShard()).admission.preview(packet);
    }

    /** Describes the lanes that were stuck at the latest {@link #test}, at most one per shard. Thread-safe. */
    public List<String> stuckLanes() {
        return shards.stream()
                .map(shard -> shard.lanes.stuck())
                .filter(lane -> !lane.isEmpty())
                .toList();
    }

    /** Updates {@link #oldestBatchMillis} for one shard. Call it on that shard's event loop. */
    public void measureBatches(int shard) {
        shards.get(shard).lanes.measure(loops.get(shard).monotonicMicros());
    }

    /** Returns the age of the oldest unconfirmed batch. Thread-safe. */
    public long oldestBatchMillis() {
        return shards.stream()
                        .mapToLong(shard -> shard.lanes.oldestBatchMicros())
                        .max()
                        .orElse(0)
                / 1_000;
    }

    /** Applies a membership change. Views must arrive in ascending order. Thread-safe. */
    public void members(MembershipView view) {
        loops.get(0).submit(() -> {
            control.members(view);
            eachShard(Shard::membersChanged);
        });
    }

    /** Sets the agreed cluster size, from which quorums are computed. Thread-safe. */
    public void agreedSize(int nodes) {
        loops.get(0).submit(() -> control.agreedSize(nodes));
    }

    /**
     * Reports that another node's process has exited, so its lease no longer matters. Call after the {@link #members}
     * view that lacks it. Thread-safe.
     */
    public void processExited(long incarnation) {
        loops.get(0).submit(() -> control.processExited(incarnation));
    }

    /** Sets the partitions that this node owns and therefore ticks. Thread-safe. */
    public void ownedPartitions(int[] partitions) {
        int[] owned = partitions.clone();
        loops.get(0).submit(() -> control.ownedPartitions(owned));
    }

    /** Sets the limits for new connections, and the maximum expiry of all sessions. Thread-safe. */
    public void limitSessions(SessionSettings changed) {
        sessionExpirySecondsMax = changed.expiry().sessionSecondsMax();
        eachShard(shard -> shard.limits.limitSessions(changed));
    }

    /** Sets the quotas of the tenants, which are measured from the first call on. Thread-safe. */
    public void limitTenants(TenantQuotas quotas) {
        shards.get(TenantMonitor.SHARD)
                .tenantMonitor
                .limit(shards.stream().map(shard -> shard.tenants).toList(), quotas);
    }

    /** Returns the latest measurement of the tenants, or null if there is none yet. Thread-safe. */
    public @Nullable TenantReport tenants() {
        return shards.get(TenantMonitor.SHARD).tenantMonitor.report();
    }

    /** Returns the active quotas, suspensions and deletions of the tenants. Thread-safe. */
    public TenantQuotas tenantQuotas() {
        return shards.get(TenantMonitor.SHARD).tenantMonitor.quotas();
    }

    /** Sets the source of this node's space for queues, which the tenants share. It must not block. Thread-safe. */
    public void shareQueueSpace(Supplier<QueueSpace> space) {
        shards.get(TenantMonitor.SHARD).tenantMonitor.measureSpace(space);
    }

    /** Moves an offline session into a tenant, and reports why that failed, or the empty string. Thread-safe. */
    public void adoptSession(String clientId, Namespace tenant, Consumer<String> done) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.changes().adopt(clientId, tenant, done));
    }

    /** Reports, once per shard, what the messages of a client wait for. Thread-safe. */
    public void findWaits(String clientId, Consumer<ClientWaits> waits) {
        findWaits(clientId, "", waits);
    }

    /** Returns whether QoS 1 and 2 messages on this topic get delivery receipts. Call it on the {@link #operatorLoop}. */
    public boolean tracks(String topic) {
        return shards.get(operatorShard()).tracks(topic);
    }

    /**
     * Returns the client id of the publisher whose QoS 0 delivery a connection of the {@link #operatorShard} is being
     * sent, or the empty string. Call it from that delivery.
     */
    public String deliveringPublisher() {
        return shards.get(operatorShard()).deliveringPublisher();
    }

    /** Like {@link #findWaits(String, Consumer)}, and also names the full readers of this topic's receipts. */
    public void findWaits(String clientId, String topic, Consumer<ClientWaits> waits) {
        eachShard(shard -> waits.accept(shard.waits(clientId, topic)));
    }

    /** Like {@link #declareGroups(Map, Set)}, for a configuration that sets no history to 0. */
    public void declareGroups(Map<String, GroupDeclaration> byFilter) {
        declareGroups(byFilter, Set.of());
    }

    /** Sets the configured declarations of groups: see {@link DeclaredGroups#configure}. Thread-safe. */
    public void declareGroups(Map<String, GroupDeclaration> byFilter, Set<String> historyDisabled) {
        eachShard(shard -> shard.shared.setDeclared(byFilter));
        declaredGroups().configure(byFilter, historyDisabled);
    }

    /** Returns this incarnation's access to the declared groups. Thread-safe. */
    public DeclaredGroups declaredGroups() {
        return shards.get(operatorShard()).declaredGroups;
    }

    /** Returns the operation that deletes the data of a tenant. Thread-safe. */
    public TenantDeletion tenantDeletion() {
        return shards.get(operatorShard()).tenantDeletion();
    }

    /** Sets the queue limits by which retained messages and moved messages are paced. Thread-safe. */
    public void limitQueues(NodeSettings.QueueSettings changed) {
        eachShard(shard -> shard.limits.limitQueues(changed));
    }

    /**
     * Sets whether a disk that would store new messages is full. Such publishes are rejected while it is. Thread-safe.
     */
    public void storageFull(boolean now) {
        state.setStorageFull(now);
    }

    /**
     * Sets this node's nearly full limits, so that all nodes reject the publishes for its largest queues. Thread-safe.
     */
    public void shortages(List<Shortage> now) {
        Shard shard = shards.get(Shortages.SHARD);
        shard.loop.submit(() -> shard.shortages.announce(now));
    }

    /**
     * Evicts messages from the memory of a bucket. Thread-safe.
     *
     * @param done runs on one of the node's event loops, unless this incarnation ends first; receives whether it could
     */
    public void evict(int partition, SpaceCommand.EvictQueues evict, Consumer<Boolean> done) {
        Shard shard = shards.get(partition % shards.size());
        shard.loop.submit(() -> {
            if (shard.status.isServing()) {
                shard.lanes
                        .lane(partition)
                        .submit(evict, true, result -> done.accept(!result.equals(new Result.MessagesDropped(0))));
            } else {
                done.accept(false);
            }
        });
        shard.loop.wakeUp();
    }

    /**
     * Sets the test that recognizes messages that have left the cluster through a bridge. If one returns, it is
     * acknowledged and dropped, since a ring of bridges would forward it forever. Thread-safe.
     */
    public void dropBridgeLoops(Predicate<Message> returned) {
        state.setBridgeLoopDetector(returned);
    }

    /**
     * Delivers a message to a shard or, for index {@link NodeLink#CONTROL}, to the control. Drops messages for another
     * incarnation. Thread-safe.
     */
    public void deliver(ShardAddress target, NodeMessage message) {
        if (target.node() != incarnation || target.shard() >= shards.size()) {
            return;
        }
        if (target.shard() == NodeLink.CONTROL) {
            loops.get(0).submit(() -> control.message((ControlMessage) message));
        } else if (message instanceof ShardMessage.NodeShortages announcement) {
            eachShard(shard -> shard.shortages.received(announcement));
        } else {
            Shard shard = shards.get(target.shard());
            shard.loop.submit(() -> shard.inbox.message((ShardMessage) message));
        }
    }

    /** Accepts a client connection. This method and those of the result must be called on that shard's event loop. */
    public ClientInput connect(int shard, ClientConnection wire) {
        return shards.get(shard).connect(wire);
    }

    /** Returns the access of sinks to each shard. Thread-safe. */
    public List<SinkPort> sinkPorts() {
        return shards.stream().map(Shard::sinkPort).toList();
    }

    /** Returns the cluster's retained messages, for use on this shard's event loop. */
    public RetainedMessages retained(int shard) {
        return shards.get(shard).retained();
    }

    /**
     * Closes every connection with 0x8B or 0x9C and refuses new ones. Routes, lease and buckets are served until
     * {@link #stop}. A further call with a faster pace overtakes the first. Thread-safe.
     *
     * @param progressed runs on any event loop after each step, and whenever the buckets have recorded more closes
     * @param done runs once, on one of the node's event loops, when the buckets know of all closes or have stalled
     */
    public void disconnect(DisconnectPace pace, Runnable progressed, Runnable done) {
        Runnable disconnected = afterAllShards(done);
        eachShard(shard -> shard.shutdown.disconnect(pace, progressed, disconnected));
    }

    /**
     * Waits until an incarnation that has ended has closed its connections, which takes several turns. Thread-safe.
     *
     * @param done runs once, on one of the node's event loops
     */
    public void awaitAbandoned(Runnable done) {
        Runnable abandoned = afterAllShards(done);
        eachShard(shard -> shard.shutdown.abandon(abandoned));
    }

    /** Returns a callback for each shard to call once. They finish independently, so the control's loop counts them. */
    private Runnable afterAllShards(Runnable done) {
        int[] busy = {shards.size()};
        return () -> loops.get(0).submit(() -> {
            if (--busy[0] == 0) {
                done.run();
            }
        });
    }

    /**
     * Closes every connection with 0x8B, reports that to the buckets, and waits for pending work with a timeout.
     * Thread-safe.
     *
     * @param done runs once, on one of the node's event loops
     */
    public void stop(Runnable done) {
        int[] busy = {shards.size()};
        EventLoop controlLoop = loops.get(0);
        Runnable stopped = () -> {
            if (--busy[0] == 0) {
                control.stop();
                done.run();
            }
        };
        controlLoop.submit(control::stopping);
        // Shards finish independently, so count them on the control's event loop.
        for (int i = 0; i < shards.size(); i++) {
            hosts.get(i).stopShard(shards.get(i), () -> controlLoop.submit(stopped));
        }
    }

    /**
     * Starts a self-test that acts like a client. Thread-safe.
     *
     * @param number the count of earlier tests, which rotates the event loop and partitions
     */
    public SelfTest test(long number) {
        int partitions = shards.get(0).buckets.partitionCount();
        int index = (int) (number % shards.size());
        Shard shard = shards.get(index);
        int session = (int) (number % partitions);
        SelfTest test =
                new SelfTest(shard.loop, index, session, (session + partitions / 2) % partitions, partitions, number);
        shard.loop.submit(() -> test.begin(incarnation, shard::connect));
        eachShard(each -> each.lanes.findStuck());
        return test;
    }

    /** Returns this incarnation's access to the administrative records. Thread-safe. */
    public AdminPort admin() {
        return shards.get(operatorShard()).admin();
    }

    /** Returns this incarnation's access to sorted listings. Thread-safe. */
    public RankingPort ranking() {
        return shards.get(operatorShard())
                .ranking(shards.stream().map(shard -> shard.localClients).toList());
    }

    /** Returns the port that recalls queued messages. Thread-safe. */
    public RecallPort recalls() {
        return shards.get(operatorShard()).recalls();
    }

    /** Returns the port that counts and deletes the data of users. Thread-safe. */
    public UserDataSweep userData() {
        return shards.get(operatorShard()).userData();
    }

    /** Returns the port that cancels delayed messages. Thread-safe. */
    public DelayedPort delayed() {
        return shards.get(operatorShard()).delayed();
    }

    /** Returns the partition that has the session of a client id. Thread-safe. */
    public int partitionOfClient(String clientId) {
        return shards.get(0).lanes.partitionOfClient(clientId);
    }

    /** Looks up the session of a client id anywhere in the cluster. Thread-safe. */
    public void describe(String clientId, SessionCallback answer) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.sessionLookup.ask(clientId, answer));
    }

    /** Returns whether buckets record the last connection of each client. Thread-safe. */
    public boolean recordsConnections() {
        return shards.get(0).recorder.isRecording();
    }

    /** Lists the first {@code max} sessions of the cluster in this order. Thread-safe. */
    public void listSessions(
            SessionSelection selection,
            MaintenanceCommand.SortOrder order,
            int max,
            QueryCallback<Result.SessionSummary> answer) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.search().list(selection, order, max, answer));
    }

    /** Deletes the selected offline sessions in the whole cluster. Thread-safe. */
    public void endSessions(SessionSelection selection, QueryCallback<Result.SessionSummary> answer) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.search().end(selection, answer));
    }

    /** Disconnects a client at an operator's request, if it is connected to this node. Thread-safe. */
    public void disconnectClient(String clientId) {
        eachShard(shard -> shard.localClients.disconnectClient(clientId));
    }

    /** Like {@link #disconnectClient}, but reports the messages of a transient session as deleted. Thread-safe. */
    public void disconnectForDeletion(String clientId) {
        eachShard(shard -> shard.localClients.disconnectForDeletion(clientId));
    }

    /** Closes connections so that their clients move to other nodes; see {@link ConnectionShedding}. Thread-safe. */
    public void shedConnections(int count, long startedAtMillis, IntConsumer done) {
        new ConnectionShedding(shards.stream().map(shard -> shard.localClients).toList(), count, startedAtMillis, done)
                .start();
    }

    /**
     * Visits this node's connected clients, concurrently on their event loops. Thread-safe.
     *
     * @param done runs once, on one of the node's event loops
     */
    public void visitClients(LocalClients.Visitor visitor, Runnable done) {
        Runnable visited = afterAllShards(done);
        eachShard(shard -> shard.localClients.visit(visitor, visited));
    }

    /** Closes this node's connections whose credential or certificate has been revoked, with 0x87. Thread-safe. */
    public void disconnectRevoked() {
        eachShard(shard -> shard.localClients.disconnectRevoked());
    }

    /**
     * Lists at most {@code max} sessions of the cluster, sorted by client id and starting after the given one.
     * Thread-safe.
     */
    public void findClients(
            SessionFilter filter, String after, int max, int millisMax, QueryCallback<Result.SessionSummary> answer) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.clients().list(filter, after, max, millisMax, answer));
    }

    /**
     * Sends an operator's command to the bucket of a client id. Thread-safe.
     *
     * @param answer runs once on one of the node's event loops, within seconds; receives null if the bucket times out
     *     or is unavailable
     */
    public void command(String clientId, Command command, Consumer<@Nullable Result> answer) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.clients().command(clientId, command, answer));
    }

    /** Like {@link #command(String, Command, Consumer)}, for the bucket of a partition. Thread-safe. */
    public void command(int partition, AccessCommand command, Consumer<@Nullable Result> answer) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.clients().command(partition, command, answer));
    }

    /** Returns the number of partitions. Thread-safe. */
    public int partitions() {
        return shards.get(0).lanes.count();
    }

    /**
     * Submits messages that this node has read from disk. Thread-safe.
     *
     * @param confirmed runs on one of the node's event loops, unless this incarnation ends first
     */
    public void load(int partition, MaintenanceCommand.LoadSpilled load, Runnable confirmed) {
        Shard shard = shards.get(partition % shards.size());
        shard.loop.submit(() -> shard.loads.load(partition, load, confirmed));
        shard.loop.wakeUp();
    }

    /**
     * Changes a subscription of a client on this shard at an operator's request. Thread-safe.
     *
     * @param done runs on one of the node's event loops; receives null if the client is not connected there. Never runs
     *     if the client disconnects meanwhile
     */
    public void changeSubscription(
            int shard, String clientId, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        Shard owner = shards.get(shard);
        owner.loop.submit(() -> owner.localClients.subscription(clientId, change, done));
    }

    /** Changes a subscription of an offline session; see {@code OperatorChanges.offlineSubscription}. Thread-safe. */
    public void changeOfflineSubscription(
            String clientId, long epoch, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.changes().offlineSubscription(clientId, epoch, change.scopedTo(clientId), done));
    }

    /** Creates sessions in advance; see {@code OperatorChanges.prepareSessions}. Thread-safe. */
    public void prepareSessions(
            List<PreparedSession> sessions, boolean dryRun, Consumer<List<PreparationOutcome>> done) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.changes().prepareSessions(sessions, dryRun, done));
    }

    /** Stores items of another broker; see {@code ImportRun}. Thread-safe. */
    public void importItems(ImportBatch batch, Consumer<List<ImportBatch.Outcome>> done) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.importItems(batch, done));
    }

    /** Moves one session's queued messages to another session; see {@link QueueMove}. Thread-safe. */
    public void moveQueue(String from, String to, Consumer<QueueMove.Outcome> done) {
        moveQueue(from, to, Integer.MAX_VALUE, done);
    }

    /** Moves the first {@code max} of one session's queued messages to another session. Thread-safe. */
    public void moveQueue(String from, String to, int max, Consumer<QueueMove.Outcome> done) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.changes().moveQueue(from, to, max, done));
    }

    /**
     * Updates all {@code $SYS} topics. This node's subscribers receive those that changed, and new subscriptions
     * receive all that match. Thread-safe.
     *
     * @param all QoS 0 messages; must not be modified
     */
    public void publishSystemTopics(List<Message> all) {
        eachShard(shard -> {
            if (shard.status.mayServe()) {
                shard.systemTopics.report(all, shard.clock.nowMillis());
            }
        });
    }

    /**
     * Sends this node's statistics to the other nodes, and returns the latest of each member. Does nothing while the
     * node is not serving. Thread-safe.
     *
     * @param own must not be modified
     * @param all runs on one of the node's event loops; this node's statistics come first
     */
    public void exchangeStatistics(long[] own, Consumer<List<long[]>> all) {
        Shard shard = shards.get(StatisticsExchange.SHARD);
        shard.loop.submit(() -> {
            if (shard.status.mayServe()) {
                shard.statistics.report(own, all);
            }
        });
    }

    /** Finds the cluster's durable sessions that match a topic, at most {@code max} per partition. Thread-safe. */
    public void findReceivers(String topic, int max, QueryCallback<Result.MatchingSubscription> answer) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.topics().receivers(topic, max, answer));
    }

    /**
     * Finds this node's transient sessions that match a topic. Thread-safe.
     *
     * @param answer called once per shard, on its event loop, with at most {@code max} subscriptions
     */
    public void findTransientReceivers(String topic, int max, Consumer<List<Result.MatchingSubscription>> answer) {
        eachShard(shard -> shard.localClients.transientReceivers(topic, max, answer));
    }

    /**
     * Counts the subscriptions of these clients if they have transient sessions on this node. Thread-safe.
     *
     * @param answer called once per shard, on its event loop, with that shard's clients
     */
    public void countTransientSubscriptions(List<String> clientIds, Consumer<Map<String, Integer>> answer) {
        eachShard(shard -> shard.localClients.countSubscriptions(clientIds, answer));
    }

    /** Reports a client's message counts once per shard, on its event loop. Thread-safe. */
    public void countMessages(String clientId, Consumer<Optional<ManagedClient.MessageCounts>> done) {
        eachShard(shard -> done.accept(shard.localClients.messageCounts(clientId)));
    }

    /**
     * Collects diagnostics about a client and a topic from all shards. Thread-safe.
     *
     * @param answer called once per shard, on its event loop
     */
    public void diagnoseTopic(String clientId, String topic, Consumer<TopicDiagnostics> answer) {
        eachShard(shard -> shard.localClients.diagnose(clientId, topic, answer));
    }

    /** Lists the cluster's retained messages in topic order; see {@code TopicSearch.retained}. Thread-safe. */
    public void listRetained(
            String filter, Predicate<Message> wanted, String after, int max, QueryCallback<Message> answer) {
        listRetained(filter, wanted, UnaryOperator.identity(), after, max, answer);
    }

    /** Lists retained messages, and keeps only a part of each, so that a long page needs little memory. Thread-safe. */
    public void listRetained(
            String filter,
            Predicate<Message> wanted,
            UnaryOperator<Message> kept,
            String after,
            int max,
            QueryCallback<Message> answer) {
        Shard shard = shards.get(operatorShard());
        shard.loop.submit(() -> shard.topics().retained(filter, wanted, kept, after, max, answer));
    }

    /** Sets the handler for management requests from any node. Thread-safe. */
    public void setRpcHandler(RpcHandler rpcHandler) {
        Shard shard = shards.get(ScatterGather.SHARD);
        shard.loop.submit(() -> shard.scatterGather.setRpcHandler(rpcHandler));
    }

    /**
     * Sends a management request to one or all nodes. Thread-safe.
     *
     * @param node the incarnation of one node, or null for all, including this one
     * @param question must not be modified
     * @param done runs once on one of the node's event loops, when all have responded or after {@code millisMax}
     */
    public void ask(@Nullable Long node, byte[] question, int millisMax, Consumer<ScatterGatherResult> done) {
        Shard shard = shards.get(ScatterGather.SHARD);
        shard.loop.submit(() -> shard.scatterGather.ask(node, question, millisMax, done));
    }

    /** Sets the tracer of all shards, or null for none. Thread-safe. */
    public void setTracer(@Nullable Tracer tracer) {
        eachShard(shard -> shard.tracing.set(tracer));
    }

    /** Returns the state that the control publishes: routes, lease and members. */
    public NodeState state() {
        return state;
    }

    /** Ends this incarnation: it stops serving and calls {@link NodeLifecycle#restart} once. Thread-safe. */
    public void endIncarnation(String reason) {
        loops.get(0).submit(() -> control.endIncarnation(reason));
    }

    /**
     * Returns the index of the shard that runs the operator's queries and clients. It is the last one, so that they do
     * not delay the first, whose event loop renews the lease.
     */
    public int operatorShard() {
        return shards.size() - 1;
    }

    /** Returns the event loop of {@link #operatorShard}, on which the callbacks of operator requests run. */
    public EventLoop operatorLoop() {
        return shards.get(operatorShard()).loop;
    }

    private void abandonShards() {
        eachShard(Shard::abandon);
    }

    private void eachShard(Consumer<Shard> action) {
        for (Shard shard : shards) {
            shard.loop.submit(() -> action.accept(shard));
        }
    }
}
