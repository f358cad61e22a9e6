package io.covey.server;

import io.covey.auth.DueMessageAcl;
import io.covey.broker.Node;
import io.covey.broker.memory.MemoryKind;
import io.covey.broker.spi.Authenticator;
import io.covey.broker.tenant.QueueSpace;
import io.covey.control.EventLoop;
import io.covey.control.NodeLifecycle;
import io.covey.local.QueueSpill;
import io.covey.management.cluster.Drain;
import io.covey.routing.RouteHashing;
import io.covey.routing.RouteTableWriter;
import io.covey.server.management.GrantedTopics;
import io.covey.storage.log.DiskJournal;
import io.covey.wire.MqttListeners;
import io.covey.wire.channel.ConnectionAcceptor;
import io.covey.wire.loop.VertxEventLoops;
import io.covey.wire.settings.ListenerSettings;
import io.vertx.core.Future;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one incarnation of the node after another: opens the listeners when it can serve, and ends it after a lost lease,
 * a drain or a shutdown. Runs on the server thread; other threads send it events through a queue.
 */
final class IncarnationLoop implements Drain {
    private static final Logger LOG = LoggerFactory.getLogger(CoveyServer.class);
    private static final long START_SECONDS_MAX = 60;
    private static final long REPLICAS_POLL_MILLIS = 100;
    private static final long PROBE_POLL_MILLIS = 5;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration SAVE_TIMEOUT = Duration.ofSeconds(1);

    private enum Event {
        SERVING,
        RESTART,
        DRAIN,
        STOP
    }

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    private final AtomicReference<RouteTableWriter> keptRoutes = new AtomicReference<>(emptyRoutes());
    private final NodeParts node;

    /** Null without a data directory, and before the first incarnation. */
    private volatile @Nullable RouteFile routeFile;

    IncarnationLoop(NodeParts node) {
        this.node = node;
    }

    /** Ends the current incarnation and starts no other. Thread-safe. */
    void requestStop() {
        events.add(Event.STOP);
    }

    /** Runs one incarnation of the node. Returns true if the node must restart with a new incarnation. */
    boolean run(long incarnation, Authenticator authenticator, VertxEventLoops loops) throws InterruptedException {
        MqttListeners listeners = null;
        Node current = attach(incarnation, authenticator, loops);
        boolean starting = false;
        while (true) {
            long pollMillis = node.health.hasReplicas() ? PROBE_POLL_MILLIS : REPLICAS_POLL_MILLIS;
            Event event = starting ? events.poll(pollMillis, TimeUnit.MILLISECONDS) : events.take();
            if (event == null || event == Event.SERVING) {
                if (event != null) {
                    node.backend.clock().hold();
                    node.readinessProbe.probe(current);
                    node.administration.state().load();
                }
                node.health.replicasBehind(node.backend.replicasBehind());
                current.state().setCatchingUp(!node.health.hasReplicas());
                if (listeners == null && canServe(current) && acceptsClients()) {
                    listeners = serve(current, loops);
                }
                starting = !tryReportReady(current, listeners)
                        && (acceptsClients() || !isConfigured() && !node.running.isStopping());
            } else if (event == Event.DRAIN) {
                drain(current, listeners);
            } else if (event == Event.STOP || !node.gracefulLeave.isDrained()) {
                endIncarnation(event, current, listeners);
                // Discard stale events of this incarnation, so that the next one does not act on them.
                events.removeIf(late -> late != Event.STOP && late != Event.DRAIN);
                return event == Event.RESTART && !node.running.isStopping();
            }
        }
    }

    /** Returns whether a client would get its session and its permissions. Its replicas may still be migrating here. */
    private boolean canServe(Node current) throws InterruptedException {
        boolean configured = node.administration.state().pending().isEmpty() && node.retention.checkStart();
        current.state().setConfigured(configured);
        node.readinessProbe.poll();
        return configured && node.readinessProbe.hasSucceeded() && node.groups.isReady();
    }

    private boolean isConfigured() {
        return node.administration.state().pending().isEmpty() && node.retention.isChecked();
    }

    private boolean acceptsClients() {
        return node.gracefulLeave.acceptsClients() && !node.running.isStopping();
    }

    /** Reports readiness if the replicas are complete too, which a rolling restart must wait for. */
    private boolean tryReportReady(Node current, @Nullable MqttListeners listeners) {
        if (listeners == null || !node.health.hasReplicas() || !acceptsClients()) {
            return false;
        }
        // Not earlier, because a source that joins its consumer group takes partitions from the other nodes.
        node.sources.sources().serve(current);
        node.health.markStarted();
        node.environment.ready(
                node.listeners.settings(), listeners, node.management.address(), node.statistics.uptimeMillis());
        return true;
    }

    private Node attach(long incarnation, Authenticator authenticator, VertxEventLoops loops) {
        loadRoutes();
        Node current = newIncarnation(incarnation, authenticator, loops.loops());
        current.setHosts(loops.hosts());
        current.accountTo(node.load.account());
        current.setName(node.settings.nodeName());
        current.state().setConfigured(false);
        current.state().setCatchingUp(true);
        current.authorizeDueMessages(new DueMessageAcl(Objects.requireNonNull(node.authenticatorChain)));
        current.validateWith(node.validations::newValidator);
        node.running.use(current, loops.loops());
        current.shareQueueSpace(this::queueSpace);
        node.limits.limitTenants(current);
        node.groups.attach(current);
        node.sinks.clientDeadLetters().attach(current);
        node.sinks.sinks().attach(current);
        node.health.markJoining();
        node.backend.attach(current);
        GrantedTopics.apply(current); // the rules may have changed while no node was serving
        return current;
    }

    private void loadRoutes() {
        DiskJournal journal = node.backend.journal();
        if (routeFile == null && journal != null) {
            RouteFile file = new RouteFile(journal.disk(), journal::isFull);
            RouteTableWriter saved = file.load();
            if (saved != null) {
                keptRoutes.set(saved);
            }
            routeFile = file;
        }
    }

    private QueueSpace queueSpace() {
        QueueSpill spill = node.backend.spill();
        long used = node.load.account().bytes(MemoryKind.QUEUES)
                + (spill == null ? 0 : spill.statistics().bytes());
        return new QueueSpace(used, node.sinks.queueBytesMax());
    }

    private MqttListeners serve(Node current, VertxEventLoops loops) throws InterruptedException {
        node.bridges().serve(current);
        node.settings.plugins().serve(current, node.running.operatorLoop());
        node.sinks.serve();
        node.descriptors.measure();
        ConnectionAcceptor acceptor = node.environment.acceptor(current, loops.loops());
        List<ListenerSettings> wanted = node.listeners.settings().listeners();
        // The caller of an embedded node gets an exception instead of a retry.
        MqttListeners listeners = await(
                node.environment.hasManagementPort()
                        ? MqttListeners.openAvailable(loops, wanted, acceptor, node.gate)
                        : MqttListeners.open(loops, wanted, acceptor, node.gate));
        node.listeners.serve(wanted, listeners, added -> listeners.add(loops, added, acceptor, node.gate));
        reportListening(listeners);
        return listeners;
    }

    private void drain(Node current, @Nullable MqttListeners listeners) throws InterruptedException {
        int nodesMin = node.settings.cluster() == null
                ? 0
                : node.settings.node().membership().minimumMembers();
        if (node.gracefulLeave.drain(
                current, listeners, nodesMin, node.bridges()::suspend)) { // another node takes over the bridges
            node.health.listening(false);
            node.readinessProbe.probe(null);
            node.sources.suspend();
            node.sinks.suspend();
            node.settings.plugins().suspend();
            stop(current);
            node.gracefulLeave.markDrained(node.backend.leavePermanently());
        }
    }

    private void stop(Node current) throws InterruptedException {
        CountDownLatch stopped = new CountDownLatch(1);
        current.stop(stopped::countDown);
        if (!stopped.await(Math.max(1_000, node.gracefulLeave.millisLeft()), TimeUnit.MILLISECONDS)) {
            LOG.warn("timed out persisting pending session changes; stopping anyway");
        }
    }

    private void restart(String reason) {
        LOG.warn("disconnecting all clients and rejoining the cluster; reason={}", reason);
        events.add(Event.RESTART);
    }

    private Node newIncarnation(long incarnation, Authenticator authenticator, List<EventLoop> loops) {
        return new Node(
                node.limits.node(),
                incarnation,
                loops,
                shard -> node.backend.gateway(loops.get(shard)),
                node.backend.link(),
                authenticator,
                node.metrics,
                new NodeLifecycle() {
                    @Override
                    public void peerTime(long clusterMillis) {
                        node.backend.clock().holdAtLeast(clusterMillis);
                    }

                    @Override
                    public void keepRoutes(RouteTableWriter routes) {
                        keptRoutes.set(routes);
                    }

                    @Override
                    public void offerRoutes(RouteTableWriter routes) {
                        RouteFile file = routeFile;
                        if (file != null) {
                            file.offer(routes);
                        }
                    }

                    @Override
                    public RouteTableWriter takeRoutes() {
                        return keptRoutes.getAndSet(emptyRoutes());
                    }

                    @Override
                    public void serving() {
                        events.add(Event.SERVING);
                    }

                    @Override
                    public void restart(String reason) {
                        IncarnationLoop.this.restart(reason);
                    }
                });
    }

    private void reportListening(MqttListeners listeners) {
        if (!node.health.hasListened()) {
            node.descriptors.watch(
                    node.managementVertx, node.settings.connections().connectionsMax());
        }
        node.management.setListeners(listeners);
        node.health.watch(listeners);
        node.health.listening(true);
        node.statistics.publish();
        node.environment.listening(node.listeners.settings(), listeners);
    }

    /**
     * Ends an incarnation. On shutdown, it first disconnects clients and persists the disconnects. A restart skips that
     * step, because a node without a lease must not write.
     */
    private void endIncarnation(Event event, Node incarnation, @Nullable MqttListeners listeners)
            throws InterruptedException {
        node.health.listening(false);
        node.readinessProbe.probe(null);
        node.bridges().suspend();
        node.sources.suspend();
        boolean leaves = event == Event.STOP && !node.gracefulLeave.isDrained();
        if (leaves) {
            node.environment.logProgress("stopping; node=" + node.settings.nodeName());
            node.gracefulLeave.disconnectClients(incarnation, listeners);
        }
        // Not earlier, because the disconnects can take minutes.
        node.sinks.suspend();
        node.settings.plugins().suspend();
        if (event == Event.RESTART) {
            node.environment.waitingForCluster();
            // Closing the listeners first would leave clients without their DISCONNECT.
            CountDownLatch closed = new CountDownLatch(1);
            incarnation.awaitAbandoned(closed::countDown);
            if (!closed.await(START_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("timed out disconnecting clients; closing the listeners anyway");
            }
        }
        if (leaves) {
            node.gracefulLeave.checkpoint();
            if (incarnation.state().serving()) {
                String problem = node.gracefulLeave.migrateDataForRestart();
                if (!problem.isEmpty()) {
                    LOG.warn("leaving the cluster without migrating all partitions; reason={}", problem);
                }
            }
            stop(incarnation);
            RouteFile file = routeFile;
            if (file != null) {
                file.save(keptRoutes.get(), SAVE_TIMEOUT);
            }
        }
        if (listeners != null) {
            node.management.setListeners(null);
            node.listeners.suspend();
            try {
                // In a stop the listeners are closing already, with a timeout that may be beyond the deadline.
                await(
                        event == Event.STOP
                                ? listeners
                                        .close(CLOSE_TIMEOUT)
                                        .timeout(
                                                Math.max(CLOSE_TIMEOUT.toMillis(), node.gracefulLeave.millisLeft()),
                                                TimeUnit.MILLISECONDS)
                                : listeners.close(Duration.ZERO));
            } catch (IllegalStateException e) {
                LOG.warn("the listeners did not close cleanly; reason={}", e.getMessage());
            }
        }
    }

    static <T> T await(Future<T> future) throws InterruptedException {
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
        return node.gracefulLeave.progress();
    }

    @Override
    public Progress drain(int deadlineSeconds) {
        if (!node.running.isStopping() && node.gracefulLeave.begin(Duration.ofSeconds(deadlineSeconds))) {
            events.add(Event.DRAIN);
        }
        return drainProgress();
    }

    private static RouteTableWriter emptyRoutes() {
        return new RouteTableWriter(RouteHashing.withKey(new SecureRandom().nextLong()));
    }
}
