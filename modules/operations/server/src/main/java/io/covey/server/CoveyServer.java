package io.covey.server;

import io.covey.access.AccessRules;
import io.covey.auth.AuthenticatorChain;
import io.covey.broker.Node;
import io.covey.broker.spi.Authenticator;
import io.covey.broker.tenant.TenantReport;
import io.covey.bucket.Bucket;
import io.covey.config.Configuration;
import io.covey.config.MqttKeys;
import io.covey.config.TenantKeys;
import io.covey.deadletter.ClientDeadLetters;
import io.covey.local.ProcessClock;
import io.covey.management.cluster.Drain;
import io.covey.management.query.ClusterTime;
import io.covey.observability.GroupMetrics;
import io.covey.observability.TenantMetrics;
import io.covey.server.backend.ClockSkewMonitor;
import io.covey.server.backend.NodeBackup;
import io.covey.server.health.NodeHealth;
import io.covey.server.health.OwnFindings;
import io.covey.server.health.ReadinessProbe;
import io.covey.server.integration.ManagedBridges;
import io.covey.server.integration.NodeBridges;
import io.covey.server.management.GrantedTopics;
import io.covey.server.reload.CertificateWatch;
import io.covey.server.reload.NextStartCheck;
import io.covey.server.reload.RejoinCheck;
import io.covey.server.reload.Reload;
import io.covey.server.reload.RevocationWatch;
import io.covey.server.settings.ListenerCertificates;
import io.covey.server.settings.ServerSettings;
import io.covey.validation.Validations;
import io.covey.wire.loop.VertxEventLoops;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops a node. {@link #run} occupies one thread, the server thread: it opens the components in order, runs
 * the {@link IncarnationLoop}, and closes them.
 */
final class CoveyServer {
    private static final Logger LOG = LoggerFactory.getLogger(CoveyServer.class);

    private static final long REPEATED_LOG_MILLIS = 5_000;

    private final NodeParts node;
    private final IncarnationLoop incarnations;
    private final SecureRandom random = new SecureRandom();
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile @Nullable Thread runner;
    private volatile boolean failed;

    CoveyServer(ServerSettings settings, Environment environment) {
        this.node = new NodeParts(settings, environment);
        this.incarnations = new IncarnationLoop(node);
    }

    /** Runs the node until {@link #stop} is called. Throws if the node fails to start or cannot continue. */
    void run() {
        runner = Thread.currentThread();
        node.statistics.registerMetrics(node.health, node.readinessProbe);
        try {
            AuthenticatorChain chain = openAuthentication();
            long incarnation = random.nextLong() >>> 1;
            node.backend.beginIncarnation(incarnation);
            openManagementPort();
            node.settings.plugins().warnings().forEach(LOG::warn);
            node.settings.plugins().start(node.environment::logProgress);
            if (node.settings.cluster() != null) {
                node.environment.waitingForCluster(); // do not block a caller that starts several nodes sequentially
            }
            node.managementVertx.setPeriodic(REPEATED_LOG_MILLIS, timer -> node.metrics.logSummaries());
            Vertx vertx = node.backend.start();
            VertxEventLoops deployed = deployLoops(vertx);
            NodeBridges opened = openBridges(deployed);
            Authenticator users = opened.before(withFlappingThrottle(chain));
            watch(vertx, opened, chain);
            while (incarnations.run(incarnation, users, deployed)) {
                node.metrics.countRestart();
                node.administration.state().invalidate();
                incarnation = random.nextLong() >>> 1;
                node.backend.beginIncarnation(incarnation);
            }
        } catch (InterruptedException e) {
            LOG.info("shutdown requested during startup");
        } catch (RuntimeException | Error failure) {
            failed = node.health.hasListened() || !node.running.isStopping();
            if (failed) {
                if (node.running.isStopping()) { // the process may halt before the caller has reported it
                    LOG.error("shutdown failed", failure);
                }
                throw failure;
            }
            LOG.info("shutdown requested during startup; cause={}", failure.toString());
        } finally {
            close();
        }
    }

    private AuthenticatorChain openAuthentication() {
        node.settings.management().check(node.settings.configuration());
        AuthenticatorChain chain = node.settings
                .auth()
                .open(
                        AccessRules.open(
                                node.settings.configuration(),
                                node.metrics::reportNotPermitted,
                                node.administration.state().aclHistory()),
                        node.passwords,
                        node.administration.state());
        node.authenticatorChain = chain;
        node.administration.use(chain);
        return chain;
    }

    private void openManagementPort() throws InterruptedException {
        if (node.environment.hasManagementPort()) { // opened first, so that operators can diagnose a slow startup
            ClusterTime.useHistory(ProcessClock::history);
            IncarnationLoop.await(node.management.open(
                    node.descriptors.managementConnectionsMax(),
                    node.health,
                    node.running,
                    incarnations,
                    new ManagedBridges(node.settings.nodeName(), () -> node.bridges),
                    new NodeBackup(node.settings.partitions(), node.backend, node.running)));
        }
    }

    private VertxEventLoops deployLoops(Vertx vertx) throws InterruptedException {
        VertxEventLoops deployed = IncarnationLoop.await(VertxEventLoops.deploy(
                vertx,
                node.settings.shards(),
                node.settings.turnIntervalMicros(),
                node.backend.clock()::millis,
                node.wallClock::millisAt));
        node.health.setLoops(deployed.loops());
        node.statistics.registerMetrics(deployed);
        return deployed;
    }

    private NodeBridges openBridges(VertxEventLoops deployed) {
        NodeBridges opened = NodeBridges.open(
                node.settings,
                () -> node.administration.state().bridgeId(node.backend.dataId()),
                deployed,
                node.metrics,
                node.managementVertx,
                node.sinks.deadLetters());
        node.bridges = opened;
        return opened;
    }

    /** Starts the periodic checks. */
    private void watch(Vertx vertx, NodeBridges opened, AuthenticatorChain chain) {
        node.health.watch(opened);
        if (node.environment.hasManagementPort()) { // an embedded node may be paused at a breakpoint
            node.work.start(node.health.loops(), node.metrics);
            node.readinessProbe.slowDownWhile(() -> !node.work.isWorkWaiting()
                    && node.running.clusterMillis() - node.load.lastWorkMillis() >= Bucket.QUIET_MILLIS);
            node.managementVertx.setPeriodic(REPEATED_LOG_MILLIS, timer -> node.findings.logChanges());
        }
        node.statistics.startPublishing(vertx);
        watchClock();
        node.managementVertx.setPeriodic(ReadinessProbe.POLL_MILLIS, timer -> {
            if (node.gracefulLeave.acceptsClients()) { // a draining node would refuse its own probe
                node.readinessProbe.poll();
            }
        });
        CertificateWatch certificates =
                CertificateWatch.start(node.listeners, node.cluster, opened, node.metrics, node.managementVertx);
        node.certificates = certificates;
        node.findings.watchAuthentication(certificates::findings, chain::outages);
        watchRevocations(chain);
        watchTenants();
        watchGroups();
        node.managementVertx.setPeriodic(
                ClientDeadLetters.POLL_MILLIS,
                timer -> node.sinks.clientDeadLetters().poll());
        node.managementVertx.setPeriodic(
                Validations.POLL_MILLIS,
                timer -> node.managementVertx.executeBlocking(Executors.callable(node.validations::poll)));
    }

    private void close() {
        node.gracefulLeave.beginStop(); // the node may exit without SIGTERM
        // Until its port closes, the management API still queries event loops and members that are stopping.
        node.managementVertx.exceptionHandler(late -> LOG.debug("a management request failed during shutdown", late));
        node.work.close();
        node.backend.stop(Math.max(1_000, node.gracefulLeave.millisLeft()));
        node.close();
        node.environment.logProgress("stopped; node=" + node.settings.nodeName());
        ended.countDown();
    }

    private Authenticator withFlappingThrottle(Authenticator authenticator) {
        int takeovers = node.settings.configuration().get(MqttKeys.TAKEOVER_RATE);
        return takeovers == 0
                ? authenticator
                : new FlappingThrottle(
                        takeovers,
                        node.settings.auth().tenancy().isEnabled(),
                        node.metrics::recentTakeovers,
                        (seconds, task) ->
                                node.managementVertx.setTimer(TimeUnit.SECONDS.toMillis(seconds), timer -> task.run()),
                        peer -> node.metrics.countThrottled(peer.listener(), "takeovers"),
                        authenticator);
    }

    private void watchRevocations(AuthenticatorChain users) {
        users.access().onFileChanged(() -> GrantedTopics.applyBeforeLogging(node.running.node()));
        RevocationWatch watch = new RevocationWatch(
                () -> users.revision()
                        + ListenerCertificates.revision(
                                node.listeners.settings().listeners()),
                () -> {
                    Node current = node.running.node();
                    if (current != null) {
                        current.disconnectRevoked();
                    }
                });
        node.managementVertx.setPeriodic(RevocationWatch.POLL_MILLIS, timer -> watch.poll());
    }

    private void watchTenants() {
        if (node.settings.auth().tenancy().isEnabled()) {
            TenantMetrics tenants = new TenantMetrics(
                    this::tenantReport, () -> (int) node.limits.value(TenantKeys.METRICS_TENANTS.name()));
            node.metrics.addTenants(tenants, node.settings.auth().tenancy()::fallbacks);
            node.managementVertx.setPeriodic(REPEATED_LOG_MILLIS, timer -> tenants.logExhausted(System.nanoTime()));
        }
    }

    private void watchGroups() {
        GroupMetrics groups = new GroupMetrics(node.groups::measured, node.backend.clock()::millis);
        node.metrics.addGroups(groups);
        node.managementVertx.setPeriodic(REPEATED_LOG_MILLIS, timer -> {
            groups.logChanges();
            node.groups.reportTo(node.sinks.deadLetters());
        });
    }

    private @Nullable TenantReport tenantReport() {
        Node current = node.running.serving();
        return current == null ? null : current.tenants();
    }

    private void watchClock() {
        ClockSkewMonitor clock = new ClockSkewMonitor(
                System::currentTimeMillis,
                node.backend.clock()::millis,
                System::nanoTime,
                node.backend::recordClockAhead);
        node.health.watch(clock);
        node.metrics.addClockOffset(clock::offsetSeconds);
        node.managementVertx.setPeriodic(
                ClockSkewMonitor.POLL_MILLIS,
                timer -> node.managementVertx.executeBlocking(() -> {
                    clock.poll();
                    return clock;
                }));
    }

    /** Enables viewing and changing settings through the management port. Call it before {@link #run}. */
    void useRunningSettings(Reload changed) {
        node.administration.use(changed);
        node.retention.use(changed);
        node.management.useRunningSettings(changed);
    }

    /** Makes the management port report files with which the node would not start. Call it before {@link #run}. */
    void useNextStartCheck(NextStartCheck check) {
        node.management.useNextStartCheck(check);
    }

    /** Throws a {@link ConfigurationException} if the running cluster would reject a node with this configuration. */
    void checkRejoin(Configuration next) {
        RejoinCheck.run(node.settings.configuration(), node.backend.replicationFactor(), next);
    }

    Reload.Reloadable reloadable() {
        return new ReloadTargets(node);
    }

    Drain drain() {
        return incarnations;
    }

    OwnFindings findings() {
        return node.findings;
    }

    /** Returns the node's health state. */
    NodeHealth health() {
        return node.health;
    }

    /** Returns whether the node failed to start or stopped with an error. */
    boolean hasFailed() {
        return failed;
    }

    /** Starts the grace period of a termination signal. A second call shortens it to the minimum. */
    void signal(Duration grace) {
        node.gracefulLeave.signal(grace);
    }

    /** Requests a shutdown without waiting for it. */
    void requestStop() {
        node.running.markStopping();
        node.gracefulLeave.beginStop();
        incarnations.requestStop();
        Thread main = runner;
        if (!node.health.hasListened() && main != null) {
            main.interrupt(); // the server thread may be waiting for nodes that never start
        }
    }

    /** Requests a shutdown and waits for it. Returns false on timeout. */
    boolean stop() {
        requestStop();
        try {
            return node.gracefulLeave.awaitStop(ended);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
