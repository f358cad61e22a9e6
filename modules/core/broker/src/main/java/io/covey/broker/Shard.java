package io.covey.broker;

import io.covey.broker.capacity.QueueGuard;
import io.covey.broker.capacity.Shortages;
import io.covey.broker.declared.DeclaredGroups;
import io.covey.broker.deferral.Deferrals;
import io.covey.broker.deferral.DeferredQueues;
import io.covey.broker.delayed.DelayedPort;
import io.covey.broker.delayed.DelayedPublisher;
import io.covey.broker.delivery.DeliveryMonitor;
import io.covey.broker.delivery.DeliveryProgress;
import io.covey.broker.delivery.HintRouter;
import io.covey.broker.delivery.Hints;
import io.covey.broker.delivery.LocalDelivery;
import io.covey.broker.delivery.MoveDelivery;
import io.covey.broker.delivery.PublishDeduplicator;
import io.covey.broker.delivery.QueueLoads;
import io.covey.broker.delivery.Receiver;
import io.covey.broker.delivery.Reconciler;
import io.covey.broker.delivery.SlowConsumerThrottle;
import io.covey.broker.delivery.SlowConsumers;
import io.covey.broker.delivery.SystemTopics;
import io.covey.broker.delivery.UnfinishedFlowMonitor;
import io.covey.broker.event.ConnectionRecorder;
import io.covey.broker.event.EventInterest;
import io.covey.broker.event.EventPublisher;
import io.covey.broker.event.EventReports;
import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.memory.ClientMemory;
import io.covey.broker.memory.ShardMemory;
import io.covey.broker.migration.ImportBatch;
import io.covey.broker.migration.ImportRun;
import io.covey.broker.operator.AdminPort;
import io.covey.broker.operator.ClientSearch;
import io.covey.broker.operator.ClientWaits;
import io.covey.broker.operator.LocalClients;
import io.covey.broker.operator.OperatorChanges;
import io.covey.broker.operator.RankingPort;
import io.covey.broker.operator.SessionLookup;
import io.covey.broker.operator.SessionSearch;
import io.covey.broker.operator.TenantDeletion;
import io.covey.broker.operator.TopicSearch;
import io.covey.broker.operator.UserDataSweep;
import io.covey.broker.publish.Admission;
import io.covey.broker.publish.BroadcastThrottle;
import io.covey.broker.publish.DispatchedWills;
import io.covey.broker.publish.FanOut;
import io.covey.broker.publish.IncomingPublishes;
import io.covey.broker.publish.InternalPublisher;
import io.covey.broker.publish.PublishFeatures;
import io.covey.broker.publish.PublishPath;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.publish.Publisher;
import io.covey.broker.publish.RouteCache;
import io.covey.broker.publish.SpreadAppends;
import io.covey.broker.publish.TenantAdmission;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.recall.RecallPort;
import io.covey.broker.receipt.TrackedPublishes;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.retained.RetainedLocator;
import io.covey.broker.retained.RetainedMessages;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.retained.RetainedWrites;
import io.covey.broker.retained.StoredRetained;
import io.covey.broker.rpc.ScatterGather;
import io.covey.broker.rpc.StatisticsExchange;
import io.covey.broker.runtime.ActiveTracer;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.runtime.TimerWheel;
import io.covey.broker.session.ClientEffects;
import io.covey.broker.session.ClientPublisher;
import io.covey.broker.session.ClientReceiver;
import io.covey.broker.session.ConnectionParts;
import io.covey.broker.session.ConnectionTeardown;
import io.covey.broker.session.NetworkInput;
import io.covey.broker.session.SessionOpener;
import io.covey.broker.session.ShardConnection;
import io.covey.broker.session.WireOutput;
import io.covey.broker.shared.GroupCommands;
import io.covey.broker.shared.GroupConsumers;
import io.covey.broker.shared.GroupMember;
import io.covey.broker.shared.SharedFanOut;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.sink.SinkAppends;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.sparkplug.SparkplugPublishes;
import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.BucketGateway;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.ShardLifecycle;
import io.covey.broker.subscribe.ConnectionSubscriptions;
import io.covey.broker.subscribe.ScopeSweep;
import io.covey.broker.subscribe.ShardSubscriptions;
import io.covey.broker.subscribe.SubscribeFlows;
import io.covey.broker.subscribe.SubscribingClient;
import io.covey.broker.takeover.SessionOwnership;
import io.covey.broker.tenant.ShardTenants;
import io.covey.broker.tenant.TenantMonitor;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.broker.will.WillDelivery;
import io.covey.broker.will.WillPublisher;
import io.covey.broker.will.WillQueues;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.loan.LoanGrant;
import io.covey.connection.Connection;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.control.RouteAnnouncer;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.ShardAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wires the components of one event loop. Each receives the collaborators that it uses, and none knows this class.
 * Only {@link Node} reads its fields, to submit its callers' requests to the loop.
 */
final class Shard implements ShardLifecycle {
    final EventLoop loop;
    final ShardClock clock;
    final ShardStatus status;
    final ShardLimits limits;
    final ShardMemory memory;
    final EventInterest eventInterest;
    final SystemTopics systemTopics;
    final QueueLoads loads;
    final EventReports eventReports;
    final ConnectionRecorder recorder;
    final LocalClients localClients;
    final SessionLookup sessionLookup;
    final ScatterGather scatterGather;
    final StatisticsExchange statistics;
    final ShardInbox inbox;
    final ControlCommands buckets;
    final ShardShutdown shutdown;
    final Admission admission;
    final Lanes lanes;
    final ShardTenants tenants;
    final TenantMonitor tenantMonitor;
    final DeclaredGroups declaredGroups;
    final SharedFanOut shared;
    final Shortages shortages;
    final ActiveTracer tracing = new ActiveTracer();

    private final LocalSubscriptions<Receiver> subscriptions = new LocalSubscriptions<>();
    private final ShardAddress self;
    private final NodeLink link;
    private final NodeState state;
    private final BrokerEvents events;
    private final DropReporter drops;
    private final TimerWheel wheel;
    private final Channels channels;
    private final ConnectionRegistry<ShardConnection> registry;
    private final LocalDelivery local;
    private final SlowConsumers slowConsumers;
    private final HintRouter hints;
    private final Reconciler reconciler;
    private final RetainedReads retainedReads;
    private final RetainedWrites retainedWrites;
    private final GroupConsumers consumers;
    private final SinkAppends sinkAppends;
    private final QueueGuard queueGuard;
    private final TrackedPublishes tracked;
    private final InternalPublisher.Context publishing;
    private final PublishPipeline.Context pipelines;
    private final DelayedPublisher delayedPublisher;
    private final WillQueues willQueues;

    private final SessionOwnership<ShardConnection> ownership;
    private final MoveDelivery moves;
    private final OutboxDelivery outbox;
    private final ConnectionParts parts;

    /** The dependencies that a shard receives from its node. */
    record Dependencies(
            NodeSettings settings,
            BucketGateway gateway,
            NodeLink link,
            NodeState state,
            RouteAnnouncer announcer,
            Authenticator authenticator,
            BrokerEvents events,
            Consumer<String> endIncarnation) {}

    Shard(ShardAddress self, EventLoop loop, Dependencies ports) {
        NodeSettings settings = ports.settings;
        this.self = self;
        this.loop = loop;
        this.link = ports.link;
        this.state = ports.state;
        this.events = ports.events;
        events.batchPerTurn(loop::atEndOfTurn);
        this.drops = new DropReporter(events, tracing);
        this.clock = new ShardClock(loop);
        this.status = new ShardStatus(loop, state, reason -> {
            abandon();
            ports.endIncarnation.accept(reason);
        });
        this.limits = new ShardLimits(settings.session(), settings.queue());
        this.tenants = new ShardTenants(loop, events);
        this.memory =
                new ShardMemory(loop, clock, status, tenants, settings.waiting().unreadBytesMax());
        this.eventInterest = new EventInterest(state);
        this.wheel = new TimerWheel(loop);
        this.lanes = new Lanes(
                settings,
                self,
                loop,
                ports.gateway,
                status,
                ports.announcer,
                events,
                new ForwardingOutbox(),
                eventInterest::command);

        this.tenantMonitor = new TenantMonitor(
                loop, status, state, link, lanes, new DeferredQueues(this::sinkPort, state)::measured);
        this.declaredGroups =
                new DeclaredGroups(loop, status, state, lanes, settings.shared().spreadAfter());
        this.channels = new Channels(self, loop, link, state, drops);
        this.registry = new ConnectionRegistry<>(lanes.count());

        PublishDeduplicator recent = new UnfinishedFlowMonitor(
                        loop, status, lanes, memory::qos2BytesMax, memory::addConnectionBytes)
                .deduplicator();
        this.local = new LocalDelivery(subscriptions, recent);
        this.systemTopics = new SystemTopics(local);
        this.hints = new HintRouter(self, new Hints(loop, link), registry);
        this.loads = new QueueLoads(loop, status, lanes, link);
        this.reconciler = new Reconciler(
                self, loop, status, lanes, registry, settings.maintenance().reconcileMillis());
        this.retainedReads = new RetainedReads(loop, lanes, new RetainedLocator(loop, status, state, lanes));
        this.retainedWrites = new RetainedWrites(status, lanes, tenants, drops);

        SpreadAppends spread = new SpreadAppends(loop, status, lanes);
        RouteCache routes = new RouteCache(self, state, lanes, spread);
        this.consumers = new GroupConsumers(self, loop, clock, status, link, lanes, hints, settings.shared());
        this.shared = new SharedFanOut(
                self,
                loop,
                drops,
                channels,
                subscriptions,
                settings.shared(),
                topic -> routes.destinations(topic, false).shared());
        this.tracked = new TrackedPublishes(loop, status, lanes, routes, channels::whenReceived, this::fullSink);
        this.sinkAppends = new SinkAppends(state, tracing, lanes, hints, tracked::rejects);
        DispatchedWills dispatchedWills = new DispatchedWills(loop, channels, recent);
        BroadcastThrottle broadcasts = new BroadcastThrottle(loop, status, channels, events, lanes.count());
        FanOut fanOut = new FanOut(
                routes,
                lanes,
                channels,
                local,
                shared,
                spread,
                hints,
                sinkAppends,
                dispatchedWills,
                broadcasts,
                memory);
        SlowConsumerThrottle throttle = new SlowConsumerThrottle(loop, status, events);
        this.slowConsumers = new SlowConsumers(self, loop, status, link, channels, throttle);
        PublishPath path = new PublishPath(clock, routes, retainedWrites, broadcasts, throttle, fanOut);
        this.publishing = new InternalPublisher.Context(loop, status, tracing, drops, path);
        this.shortages = new Shortages(loop, status, state, link);
        this.queueGuard = new QueueGuard(loop, status, lanes, routes, shortages, drops);
        PublishFeatures features = new PublishFeatures(
                tracked,
                new SparkplugPublishes(publishing, clock, memory, retained(), sinkAppends::selects),
                new Deferrals(tenants, lanes, channels, fanOut, sinkAppends, loop::uniqueLong),
                queueGuard);
        TenantAdmission tenantAdmission = new TenantAdmission(tenants, limits, drops, features.deferral());
        this.admission = new Admission(state, limits, tenantAdmission, events, drops, tracing, features);

        this.eventReports = new EventReports(loop, status, drops, eventInterest, lanes, registry, local);
        this.recorder = new ConnectionRecorder(
                eventInterest, events, lanes.count(), settings.maintenance().lastSeen());
        WillPublisher wills = new WillPublisher(this::hasEarlierConnection);
        this.willQueues = new WillQueues(self, publishing, admission, lanes, registry, wills);
        this.pipelines = new PublishPipeline.Context(clock, wheel, status, limits, lanes, admission, path, willQueues);
        this.delayedPublisher = new DelayedPublisher(publishing, admission, lanes);
        this.ownership = new SessionOwnership<>(self, loop, status, link, state, clock, registry, wills);
        this.moves = new MoveDelivery(lanes, loads);
        this.outbox = new OutboxDelivery(
                loop,
                state,
                tenants,
                lanes,
                hints,
                moves,
                new WillDelivery(wills, willQueues, dispatchedWills),
                delayedPublisher,
                EventPublisher.pages(publishing, admission, eventInterest, loop::wallMillis));

        this.localClients = new LocalClients(loop, status, registry, subscriptions, routes);
        this.sessionLookup = new SessionLookup(self, loop, status, link, lanes, registry);
        this.scatterGather = new ScatterGather(self, loop, status, link, state);
        this.statistics = new StatisticsExchange(link, state);
        IncomingPublishes incoming = new IncomingPublishes(loop, status, clock, channels, local, shared);
        this.inbox = new ShardInbox(
                status,
                hints,
                consumers,
                incoming,
                channels,
                throttle,
                ownership,
                sessionLookup,
                scatterGather,
                statistics,
                tenantMonitor);
        this.buckets = new ControlCommands(lanes, ports.gateway, outbox);
        this.shutdown = new ShardShutdown(loop, status, registry, lanes, channels, outbox, this::release);
        this.parts = new WiredParts(ports);
    }

    @Override
    public void start() {
        reconciler.start();
    }

    @Override
    public void stop(Runnable done) {
        shutdown.stop(done);
    }

    @Override
    public void abandon() {
        shutdown.abandon(() -> {});
    }

    private void release() {
        sessionLookup.close();
        scatterGather.close();
        wheel.close();
        events.subscriptions(0, 0);
        events.publishesAbandoned();
    }

    /** Resends all requests that a departed node may have lost, after a membership change. */
    void membersChanged() {
        if (!status.isOver()) {
            channels.members();
            ownership.resend();
            reconciler.reconcileAll();
        }
    }

    /** Accepts a client connection. */
    ClientInput connect(ClientConnection wire) {
        ShardConnection connection =
                new ShardConnection(clock, tracing, lanes, ownership, eventReports, parts, events, drops, wire);
        registry.add(connection);
        shutdown.refuseIfStopping(connection);
        return connection.input();
    }

    /** Returns what a client's oldest incomplete publishes, wills and delayed messages wait for on this shard. */
    ClientWaits waits(String clientId, String topic) {
        ShardConnection connection = registry.current(clientId);
        List<WaitingPublish> publishes = Stream.of(
                        connection == null ? null : connection.waitingPublish(),
                        willQueues.waiting(clientId),
                        delayedPublisher.waiting(clientId))
                .filter(Objects::nonNull)
                .toList();
        List<String> readers = (topic.isEmpty() ? Stream.of(clientId) : Stream.of(clientId, topic))
                .map(Namespace::tenantOf)
                .distinct()
                .map(tracked::fullReader)
                .filter(Objects::nonNull)
                .toList();
        String will = willQueues.awaitingUser(clientId);
        return new ClientWaits(
                will.isEmpty() ? delayedPublisher.awaitingUser(clientId) : will,
                publishes,
                readers,
                queueGuard.explain(clientId, topic));
    }

    String deliveringPublisher() {
        return local.deliveringPublisher();
    }

    boolean tracks(String topic) {
        return TrackedPublishes.tracks(topic, limits.sessionSettings());
    }

    private @Nullable String fullSink(String topic) {
        return sinkAppends.fullSink(topic);
    }

    // Components without state of their own, which any thread may create.

    SinkPort sinkPort() {
        return new SinkPort(self, state, lanes, hints, sinkAppends, eventReports, publishing, admission);
    }

    RetainedMessages retained() {
        return new StoredRetained(lanes, retainedReads, retainedWrites);
    }

    AdminPort admin() {
        return new AdminPort(loop, status, lanes, retainedReads);
    }

    RankingPort ranking(List<LocalClients> all) {
        return new RankingPort(all, queries(), status);
    }

    DelayedPort delayed() {
        return new DelayedPort(queries(), lanes);
    }

    RecallPort recalls() {
        return new RecallPort(loop, lanes, queries(), loads);
    }

    UserDataSweep userData() {
        return new UserDataSweep(loop, queries(), lanes, admission.authorizer());
    }

    TenantDeletion tenantDeletion() {
        return new TenantDeletion(queries(), lanes);
    }

    SessionSearch search() {
        return new SessionSearch(queries(), lanes);
    }

    ClientSearch clients() {
        return new ClientSearch(loop, status, lanes, queries());
    }

    TopicSearch topics() {
        return new TopicSearch(queries(), lanes, retainedReads);
    }

    void importItems(ImportBatch batch, Consumer<List<ImportBatch.Outcome>> done) {
        new ImportRun(loop, status, lanes, limits.sessionSettings(), batch, done).begin();
    }

    OperatorChanges changes() {
        return new OperatorChanges(loop, clock, status, limits, lanes, retainedReads, moves, clients(), tenants);
    }

    ScopeSweep scopeSweep(DueMessageAuthorizer authorizer, Runnable upgraded) {
        return new ScopeSweep(loop, status, lanes, queries(), authorizer, upgraded);
    }

    private BucketQueries queries() {
        return new BucketQueries(loop, status, lanes);
    }

    // Callbacks of components.

    private boolean hasEarlierConnection(String clientId) {
        return ownership.hasEarlierConnection(clientId);
    }

    /** Forwards calls to the outbox delivery, which is created after the lanes that call it. */
    private final class ForwardingOutbox implements Lanes.OutboxHandler {
        @Override
        public void created(int partition, OutboxEntry entry) {
            outbox.created(partition, entry);
        }

        @Override
        public void publish(int partition, OutboxEntry entry) {
            outbox.publish(partition, entry);
        }

        @Override
        public void lent(List<LoanGrant> grants) {
            consumers.granted(grants);
        }
    }

    /** Wires the parts of connections, and the components that only they use. */
    private final class WiredParts implements ConnectionParts {
        private final Authenticator authenticator;
        private final int leaseMillis;
        private final DeliveryMonitor monitor;

        private final GroupCommands groups;
        private final ShardSubscriptions table;
        private final SubscribeFlows flows;

        WiredParts(Dependencies ports) {
            NodeSettings settings = ports.settings;
            this.authenticator = ports.authenticator;
            this.leaseMillis = settings.membership().leaseMillis();
            this.monitor = new DeliveryMonitor(loop, clock, events, settings.maintenance());

            this.groups = new GroupCommands(self, lanes, settings.shared(), limits);
            this.table = new ShardSubscriptions(
                    self,
                    loop,
                    status,
                    ports.announcer,
                    events,
                    subscriptions,
                    local,
                    eventReports,
                    tenants,
                    shared::isDeclared,
                    settings.subscriptionBytesMax());
            this.flows = new SubscribeFlows(clock, wheel, table, lanes, limits, retainedReads, systemTopics);
        }

        @Override
        public ClientMemory memory(ShardConnection client) {
            return new ClientMemory(memory, client);
        }

        @Override
        public SlowConsumers slowConsumers() {
            return slowConsumers;
        }

        @Override
        public DeliveryProgress progress() {
            return new DeliveryProgress(monitor);
        }

        @Override
        public NetworkInput input(ShardConnection client, WireOutput output, ClientReceiver receiver) {
            return new NetworkInput(client, clock, wheel, status, output, receiver);
        }

        @Override
        public PublishPipeline pipeline(ShardConnection client, WireOutput output, ClientConnection wire) {
            Publisher publisher = new ClientPublisher(client, clock, status, eventReports, output);
            return new PublishPipeline(pipelines, client, publisher, wire);
        }

        @Override
        public SharedMemberships memberships(GroupMember client) {
            return new SharedMemberships(client, groups, consumers);
        }

        @Override
        public ConnectionSubscriptions subscriptions(
                SubscribingClient client, PublishPipeline pipeline, SharedMemberships memberships) {
            return new ConnectionSubscriptions(client, loop, table, flows, memberships, pipeline);
        }

        @Override
        public ClientEffects effects(ShardConnection client, WireOutput output, ClientReceiver receiver) {
            return new ClientEffects(client, clock, eventReports, output, receiver);
        }

        @Override
        public Connection protocol(
                ClientConnection wire, WireOutput output, PublishPipeline pipeline, ClientEffects effects) {
            return new Connection(
                    output, pipeline, effects, limits.sessionSettings(wire), loop::uniqueLong, clock.nowMillis());
        }

        @Override
        public SessionOpener opener(ShardConnection client, WireOutput output, Connection protocol) {
            return new SessionOpener(
                    client,
                    self,
                    loop,
                    clock,
                    status,
                    limits,
                    lanes,
                    ownership,
                    tenants,
                    authenticator,
                    output,
                    protocol);
        }

        @Override
        public ConnectionRecorder recorder() {
            return recorder;
        }

        @Override
        public ConnectionTeardown teardown(ShardConnection client, ClientReceiver receiver, PublishPipeline pipeline) {
            return new ConnectionTeardown(
                    client, loop, channels, ownership, eventReports, leaseMillis, receiver, pipeline);
        }
    }
}
