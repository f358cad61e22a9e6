package io.covey.server;

import io.covey.deadletter.DeadLetterQueue;
import io.covey.access.AccessRules;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.WillAcl;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.broker.Node;
import io.covey.broker.spi.Authenticator;
import io.covey.cluster.ClusterSettings;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.MqttKeys;
import io.covey.config.NodeKeys;
import io.covey.control.EventLoop;
import io.covey.control.NodeLifecycle;
import io.covey.local.BucketMemoryTracker;
import io.covey.management.cluster.Drain;
import io.covey.observability.BrokerMetrics;
import io.covey.routing.RouteTableWriter;
import io.covey.server.backend.Backend;
import io.covey.server.backend.ClockSkewMonitor;
import io.covey.server.backend.GracefulLeave;
import io.covey.server.backend.LocalBackend;
import io.covey.server.backend.NodeBackup;
import io.covey.server.backend.NodeStorage;
import io.covey.server.backend.RunningNode;
import io.covey.server.health.ConnectionReport;
import io.covey.server.health.NodeHealth;
import io.covey.server.health.NodeStatistics;
import io.covey.server.health.ReadinessProbe;
import io.covey.server.integration.ManagedBridges;
import io.covey.server.integration.NodeBridges;
import io.covey.server.integration.NodeSinks;
import io.covey.server.management.AuthCacheSync;
import io.covey.server.management.ManagementPort;
import io.covey.server.management.NodeAdministration;
import io.covey.server.reload.ActiveLimits;
import io.covey.server.reload.CertificateWatch;
import io.covey.server.reload.Reload;
import io.covey.server.reload.RevocationWatch;
import io.covey.server.settings.FileDescriptors;
import io.covey.server.settings.LimitReader;
import io.covey.server.settings.ListenerCertificates;
import io.covey.server.settings.ServerSettings;
import io.covey.storage.chunk.ChunkStore;
import io.covey.validation.Validations;
import io.covey.wire.MqttListeners;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.loop.VertxEventLoops;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the lifecycle of a node: creates its components, runs successive incarnations, and stops the components in
 * order. {@link #run} occupies one thread, the server thread; other threads send it events through a queue.
 */
final class CoveyServer implements Drain, Reload.Reloadable {
    private static final Logger LOG = LoggerFactory.getLogger(CoveyServer.class);
    private static final long START_SECONDS_MAX = 60;

    /** The time allowed for shutdown after SIGTERM. Kubernetes and systemd kill the process after 30 s or more. */
    private static final Duration STOP_TIME = Duration.ofSeconds(22);

    private static final int STOP_GRACE_SECONDS = 4;
    private static final long REPLICAS_POLL_MILLIS = 100;
    private static final long PROBE_POLL_MILLIS = 5;
    private static final long REPEATED_LOG_MILLIS = 5_000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private enum Event {
        SERVING,
        RESTART,
        DRAIN,
        STOP
    }

    private final ServerSettings settings;
    private final Environment environment;
    private final BrokerMetrics metrics = new BrokerMetrics();
    /** A separate Vert.x instance, so that requests to the management port do not delay clients. */
    private final Vertx managementVertx;

    private final BucketMemoryTracker load;
    private final ConnectionGate gate;
    private final FileDescriptors descriptors;
    private final RunningNode running;
    private final ActiveLimits limits;
    private final Backend backend;
    private final NodeSinks sinks;
    private final Validations validations;
    private final GracefulLeave gracefulLeave;
    private final ReadinessProbe readinessProbe = new ReadinessProbe(System::nanoTime);
    private final NodeHealth health;
    private final NodeStatistics statistics;
    private final VerifiedPasswordCache passwords;
    private final NodeAdministration administration;
    private final ManagementPort management;
    private final SecureRandom random = new SecureRandom();
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final AtomicReference<RouteTableWriter> keptRoutes = new AtomicReference<>(new RouteTableWriter());
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile @Nullable AuthenticatorChain authenticatorChain;
    private volatile @Nullable NodeBridges bridges;
    private volatile @Nullable Thread runner;
    private volatile boolean failed;

    CoveyServer(ServerSettings settings, Environment environment) {
        this.settings = settings;
        this.environment = environment;
        this.managementVertx = LocalBackend.vertx(1, 1, !environment.hasManagementPort());
        this.load = new BucketMemoryTracker(
                settings.partitions(),
                settings.bucketMemoryBytes(),
                metrics::countDropped,
                metrics::countExpiredSessions,
                settings.sessionMaintenance(metrics::reportEvictions));
        load.logDropsTo(metrics::logDrop);
        metrics.hideUserNames(settings.configuration().get(NodeKeys.LOG_HIDE_USER_NAMES));
        this.gate = new ConnectionGate(
                settings.connections(),
                settings.clients(),
                new ConnectionReport(metrics, this::onDescriptorsExhausted));
        this.descriptors = FileDescriptors.ofProcess(
                gate,
                LimitReader.spills(settings.configuration()) ? ChunkStore.descriptorsMax(settings.partitions()) : 0);
        this.running =
                new RunningNode(settings.node().membership().minimumMembers(), load::setObserver, this::clusterMillis);
        this.limits = new ActiveLimits(settings, gate, load, running);
        metrics.lookUpLimitsIn(limits::value);
        this.passwords = AuthCacheSync.passwords(settings.cluster());
        this.backend = environment.backend(settings, load, metrics);
        this.sinks = new NodeSinks(settings, backend);
        metrics.addSinks(sinks::report);
        metrics.addPlugins(settings.plugins().meters());
        this.administration = new NodeAdministration(running, settings.cluster() != null);
        this.validations = new Validations(
                settings.configuration(), settings.plugins().functions(), settings.nodeName(), metrics.meters());
        load.dropOnlyIf(() -> administration.state().pending().isEmpty());
        this.management = new ManagementPort(
                managementVertx, settings, metrics, passwords, administration, sinks.sinks(), validations, backend);
        this.gracefulLeave = new GracefulLeave(backend, gate::connections, environment::logProgress);
        this.health = new NodeHealth(running, backend, gracefulLeave, readinessProbe, administration.state());
        this.statistics = new NodeStatistics(settings, metrics, load, gate, running, backend);
        load.delivery().limitLoadsTo(this::loadBytesMax);
    }

    private long loadBytesMax() {
        Node current = running.node();
        return NodeStorage.loadBytesMax(
                settings, backend.spill(), current != null && current.state().storageFull());
    }

    private void onDescriptorsExhausted() {
        descriptors.refused();
    }

    /** Runs the node until {@link #stop} is called. Throws if the node fails to start or cannot continue. */
    void run() {
        runner = Thread.currentThread();
        statistics.registerMetrics(health, readinessProbe);
        try {
            settings.management().check(settings.configuration());
            AuthenticatorChain chain = settings.auth()
                    .open(
                            AccessRules.open(settings.configuration(), metrics::reportNotPermitted),
                            passwords,
                            administration.state());
            authenticatorChain = chain;
            administration.use(chain);
            long incarnation = random.nextLong() >>> 1;
            backend.beginIncarnation(incarnation);
            if (environment.hasManagementPort()) { // opened first, so that operators can diagnose a slow startup
                await(management.open(
                        descriptors.managementConnectionsMax(),
                        health,
                        running,
                        this,
                        new ManagedBridges(settings.nodeName(), () -> bridges),
                        this::deadLettersOfBridge,
                        new NodeBackup(settings.partitions(), backend, running)));
            }
            settings.plugins().warnings().forEach(LOG::warn);
            settings.plugins().start(environment::logProgress);
            if (settings.cluster() != null) {
                environment.waitingForCluster(); // do not block a caller that starts several nodes sequentially
            }
            managementVertx.setPeriodic(REPEATED_LOG_MILLIS, timer -> metrics.logSummaries());
            Vertx vertx = backend.start();
            VertxEventLoops deployed = await(VertxEventLoops.deploy(
                    vertx, settings.shards(), settings.turnIntervalMicros(), backend.clock()::millis));
            health.setLoops(deployed.loops());
            statistics.registerMetrics(deployed);
            NodeBridges opened = NodeBridges.open(
                    settings,
                    () -> administration.state().bridgeId(backend.dataId()),
                    deployed,
                    metrics,
                    managementVertx,
                    sinks::sharedBytesMax);
            bridges = opened;
            Authenticator users = opened.before(withFlappingThrottle(chain));
            health.watch(opened);
            statistics.startPublishing(vertx);
            watchClock();
            managementVertx.setPeriodic(ReadinessProbe.POLL_MILLIS, timer -> {
                if (gracefulLeave.acceptsClients()) { // a draining node would refuse its own probe
                    readinessProbe.poll();
                }
            });
            CertificateWatch.start(settings, opened, metrics, managementVertx);
            watchRevocations(chain);
            managementVertx.setPeriodic(
                    Validations.POLL_MILLIS,
                    timer -> managementVertx.executeBlocking(Executors.callable(validations::poll)));
            while (runIncarnation(incarnation, users, deployed)) {
                metrics.countRestart();
                administration.state().invalidate();
                incarnation = random.nextLong() >>> 1;
                backend.beginIncarnation(incarnation);
            }
        } catch (InterruptedException e) {
            LOG.info("shutdown requested during startup");
        } catch (RuntimeException failure) {
            failed = health.hasStarted() || !running.isStopping();
            if (failed) {
                throw failure;
            }
            LOG.info("shutdown requested during startup; cause={}", failure.toString());
        } finally {
            gracefulLeave.shortenDeadline(
                    STOP_TIME); // Sets a deadline in case the node exits without SIGTERM. Until its port closes, the
            // management API still queries event loops and members that are stopping.
            managementVertx.exceptionHandler(late -> LOG.debug("a management request failed during shutdown", late));
            backend.stop(Math.max(1_000, gracefulLeave.millisLeft()));
            close();
            environment.logProgress("stopped; node=" + settings.nodeName());
            ended.countDown();
        }
    }

    private void close() {
        AuthenticatorChain users = authenticatorChain;
        if (users != null) {
            users.close();
        }
        administration.state().close();
        settings.plugins().close();
        management.close();
        LocalBackend.close(managementVertx);
        metrics.close();
    }

    private @Nullable DeadLetterQueue deadLettersOfBridge(String name) {
        NodeBridges opened = bridges;
        return opened == null ? null : opened.deadLetterQueue(name);
    }

    private NodeBridges bridges() {
        return Objects.requireNonNull(bridges, "the bridges must be created before the first incarnation");
    }

    private Authenticator withFlappingThrottle(Authenticator authenticator) {
        int takeovers = settings.configuration().get(MqttKeys.TAKEOVER_RATE);
        return takeovers == 0
                ? authenticator
                : new FlappingThrottle(
                        takeovers,
                        metrics::recentTakeovers,
                        (seconds, task) ->
                                managementVertx.setTimer(TimeUnit.SECONDS.toMillis(seconds), timer -> task.run()),
                        peer -> metrics.countThrottled(peer.listener(), "takeovers"),
                        authenticator);
    }

    private void watchRevocations(AuthenticatorChain users) {
        RevocationWatch watch = new RevocationWatch(
                () -> users.revision() + ListenerCertificates.revision(settings.listeners()), () -> {
                    Node current = running.node();
                    if (current != null) {
                        current.disconnectRevoked();
                    }
                });
        managementVertx.setPeriodic(RevocationWatch.POLL_MILLIS, timer -> watch.poll());
    }

    private void watchClock() {
        ClockSkewMonitor clock = new ClockSkewMonitor(
                System::currentTimeMillis, backend.clock()::millis, System::nanoTime, backend::recordClockAhead);
        health.watch(clock);
        metrics.addClockOffset(clock::offsetSeconds);
        managementVertx.setPeriodic(
                ClockSkewMonitor.POLL_MILLIS,
                timer -> managementVertx.executeBlocking(() -> {
                    clock.poll();
                    return clock;
                }));
    }

    private long clusterMillis() {
        return backend.clock().millis();
    }

    /** Enables viewing and changing settings through the management port. Call it before {@link #run}. */
    void useRunningSettings(Reload changed) {
        administration.use(changed);
        management.useRunningSettings(changed);
    }

    /** Reloads the user files immediately if they have changed. */
    @Override
    public void reloadUsers() {
        management.refresh();
        AuthenticatorChain users = authenticatorChain;
        if (users != null) {
            users.refresh();
        }
    }

    @Override
    public void checkUsers() {
        settings.auth().check();
        AccessRules.checkListeners(settings.configuration());
        settings.management().check(settings.configuration());
    }

    /** Applies the bridge settings of a reloaded configuration. */
    @Override
    public void reconfigureBridges(Configuration now) {
        NodeBridges opened = bridges;
        if (opened != null) {
            opened.reconfigure(now);
        }
    }

    @Override
    public void checkSinkChange(Configuration now) {
        sinks.sinks().checkChange(now, settings.plugins().sinkExtensions());
    }

    @Override
    public Runnable prepareSinks(Configuration now) {
        return sinks.prepare(now);
    }

    @Override
    public Runnable prepareValidations(Configuration now) {
        return validations.prepare(now);
    }

    @Override
    public void changeRules(Configuration configuration) {
        AuthenticatorChain users = authenticatorChain;
        if (users == null) {
            throw new ConfigurationException("the node is still starting; retry when it is ready");
        }
        users.changeRules(configuration);
    }

    @Override
    public void changeLimits(Configuration now) {
        backend.limitQueuesOnDisk(now);
        limits.change(now);
    }

    /** Returns the node's health state. */
    NodeHealth health() {
        return health;
    }

    /** Returns whether the node failed to start or stopped with an error. */
    boolean hasFailed() {
        return failed;
    }

    /** Requests a shutdown without waiting for it. */
    void requestStop() {
        running.markStopping();
        gracefulLeave.shortenDeadline(STOP_TIME);
        events.add(Event.STOP);
        Thread main = runner;
        if (!health.hasStarted() && main != null) {
            main.interrupt(); // the server thread may be waiting for nodes that never start
        }
    }

    /** Requests a shutdown and waits for it. Returns false on timeout. */
    boolean stop() {
        requestStop();
        boolean inTime = false;
        try {
            inTime = ended.await(STOP_TIME.toSeconds() + STOP_GRACE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!inTime) {
            LOG.warn("shutdown timed out; timeoutSeconds={}", STOP_TIME.toSeconds() + STOP_GRACE_SECONDS);
        }
        return inTime;
    }

    /** Runs one incarnation of the node. Returns true if the node must restart with a new incarnation. */
    private boolean runIncarnation(long incarnation, Authenticator authenticator, VertxEventLoops loops)
            throws InterruptedException {
        MqttListeners listeners = null;
        Node current = node(incarnation, authenticator, loops.loops());
        current.setHosts(loops.hosts());
        current.setName(settings.nodeName());
        current.state().setConfigured(false);
        current.authorizeWills(new WillAcl(Objects.requireNonNull(authenticatorChain)));
        current.validateWith(validations::newValidator);
        running.use(current, loops.loops());
        sinks.sinks().attach(current);
        health.markJoining();
        backend.attach(current);
        boolean mayOpen = false;
        while (true) {
            long pollMillis = health.hasReplicas() ? PROBE_POLL_MILLIS : REPLICAS_POLL_MILLIS;
            Event event = mayOpen ? events.poll(pollMillis, TimeUnit.MILLISECONDS) : events.take();
            if (event == null || event == Event.SERVING) {
                if (event != null) {
                    backend.clock().hold();
                    readinessProbe.probe(current);
                    administration.state().load();
                }
                boolean configured = administration.state().pending().isEmpty();
                current.state().setConfigured(configured);
                health.replicasBehind(backend.replicasBehind());
                readinessProbe.poll();
                boolean complete = health.hasReplicas() && readinessProbe.hasSucceeded() && configured;
                mayOpen = !complete && (!configured || gracefulLeave.acceptsClients()) && !running.isStopping();
                if (complete && gracefulLeave.acceptsClients() && !running.isStopping()) {
                    bridges().serve(current);
                    settings.plugins().serve(current, running.operatorLoop());
                    sinks.serve();
                    descriptors.measure();
                    listeners = await(MqttListeners.open(
                            loops, settings.listeners(), environment.acceptor(current, loops.loops()), gate));
                    reportReady(listeners);
                }
            } else if (event == Event.DRAIN) {
                drain(current, listeners);
            } else if (event == Event.STOP || !gracefulLeave.isDrained()) {
                endIncarnation(event, current, listeners);
                // Discard stale events of this incarnation, so that the next one does not act on them.
                events.removeIf(late -> late != Event.STOP && late != Event.DRAIN);
                return event == Event.RESTART && !running.isStopping();
            }
        }
    }

    private void drain(Node current, @Nullable MqttListeners listeners) throws InterruptedException {
        ClusterSettings cluster = settings.cluster();
        int nodesMin = cluster == null
                ? 0
                : Math.max(
                        settings.node().membership().minimumMembers(),
                        cluster.buckets().backupCount() + 1);
        if (gracefulLeave.drain(
                current, listeners, nodesMin, bridges()::suspend)) { // another node takes over the bridges
            health.listening(false);
            readinessProbe.probe(null);
            sinks.suspend();
            settings.plugins().suspend();
            stop(current);
            gracefulLeave.markDrained(backend.leavePermanently());
        }
    }

    private void stop(Node current) throws InterruptedException {
        CountDownLatch stopped = new CountDownLatch(1);
        current.stop(stopped::countDown);
        if (!stopped.await(Math.max(1_000, gracefulLeave.millisLeft()), TimeUnit.MILLISECONDS)) {
            LOG.warn("timed out persisting pending session changes; stopping anyway");
        }
    }

    private void restart(String reason) {
        LOG.warn("disconnecting all clients and rejoining the cluster; reason={}", reason);
        events.add(Event.RESTART);
    }

    private Node node(long incarnation, Authenticator authenticator, List<EventLoop> loops) {
        return new Node(
                limits.node(),
                incarnation,
                loops,
                shard -> backend.gateway(loops.get(shard)),
                backend.link(),
                authenticator,
                metrics,
                new NodeLifecycle() {
                    @Override
                    public void peerTime(long clusterMillis) {
                        backend.clock().holdAtLeast(clusterMillis);
                    }

                    @Override
                    public void keepRoutes(RouteTableWriter routes) {
                        keptRoutes.set(routes);
                    }

                    @Override
                    public RouteTableWriter takeRoutes() {
                        return keptRoutes.getAndSet(new RouteTableWriter());
                    }

                    @Override
                    public void serving() {
                        events.add(Event.SERVING);
                    }

                    @Override
                    public void restart(String reason) {
                        CoveyServer.this.restart(reason);
                    }
                });
    }

    private void reportReady(MqttListeners listeners) {
        if (!health.hasStarted()) {
            descriptors.watch(managementVertx, settings.connections().connectionsMax());
        }
        management.setListeners(listeners);
        health.listening(true);
        statistics.publish();
        environment.ready(settings, listeners::port, management.address(), statistics.uptimeMillis());
    }

    /**
     * Ends an incarnation. On shutdown, it first disconnects clients and persists the disconnects. A restart skips that
     * step, because a node without a lease must not write.
     */
    private void endIncarnation(Event event, Node incarnation, @Nullable MqttListeners listeners)
            throws InterruptedException {
        health.listening(false);
        readinessProbe.probe(null);
        bridges().suspend();
        sinks.suspend();
        settings.plugins().suspend();
        if (event == Event.RESTART) {
            environment.waitingForCluster();
        }
        if (event == Event.STOP && !gracefulLeave.isDrained()) {
            environment.logProgress("stopping; node=" + settings.nodeName());
            gracefulLeave.disconnectClients(incarnation, listeners);
            if (incarnation.state().serving()) {
                String problem = gracefulLeave.migrateDataForRestart();
                if (!problem.isEmpty()) {
                    LOG.warn("leaving the cluster without migrating all partitions; reason={}", problem);
                }
            }
            stop(incarnation);
        }
        if (listeners != null) {
            management.setListeners(null);
            try {
                await(listeners.close(event == Event.STOP ? CLOSE_TIMEOUT : Duration.ZERO));
            } catch (IllegalStateException e) {
                LOG.warn("the listeners did not close cleanly; reason={}", e.getMessage());
            }
        }
    }

    private static <T> T await(Future<T> future) throws InterruptedException {
        try {
            return future.toCompletionStage().toCompletableFuture().get(START_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(String.valueOf(e.getCause()), e.getCause());
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "a startup or shutdown step timed out after " + START_SECONDS_MAX + " s", e);
        }
    }

    @Override
    public Progress drainProgress() {
        return gracefulLeave.progress();
    }

    @Override
    public Progress drain(int deadlineSeconds) {
        if (!running.isStopping() && gracefulLeave.begin(Duration.ofSeconds(deadlineSeconds))) {
            events.add(Event.DRAIN);
        }
        return drainProgress();
    }
}
