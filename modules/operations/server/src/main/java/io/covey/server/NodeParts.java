package io.covey.server;

import io.covey.auth.AuthenticatorChain;
import io.covey.auth.password.PasswordFileAuthProvider;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.auth.rehash.PasswordRehasher;
import io.covey.broker.Node;
import io.covey.config.AuthKeys;
import io.covey.config.ClusterKeys;
import io.covey.config.MqttKeys;
import io.covey.config.NodeKeys;
import io.covey.control.WallClock;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.ProcessClock;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Metric;
import io.covey.server.backend.Backend;
import io.covey.server.backend.GracefulLeave;
import io.covey.server.backend.LocalBackend;
import io.covey.server.backend.NodeBackup;
import io.covey.server.backend.NodeStorage;
import io.covey.server.backend.RunningNode;
import io.covey.server.health.ConnectionReport;
import io.covey.server.health.NodeHealth;
import io.covey.server.health.NodeStatistics;
import io.covey.server.health.OwnFindings;
import io.covey.server.health.ReadinessProbe;
import io.covey.server.health.WorkMonitor;
import io.covey.server.integration.ClusterSourceStore;
import io.covey.server.integration.NodeBridges;
import io.covey.server.integration.NodeGroups;
import io.covey.server.integration.NodeSinks;
import io.covey.server.integration.NodeSources;
import io.covey.server.integration.SharedSettings;
import io.covey.server.management.AuthCacheSync;
import io.covey.server.management.ManagementPort;
import io.covey.server.management.NodeAdministration;
import io.covey.server.reload.ActiveCluster;
import io.covey.server.reload.ActiveLimits;
import io.covey.server.reload.ActiveListeners;
import io.covey.server.reload.CertificateWatch;
import io.covey.server.reload.RetentionGuard;
import io.covey.server.settings.FileDescriptors;
import io.covey.server.settings.LimitReader;
import io.covey.server.settings.ServerSettings;
import io.covey.storage.chunk.ChunkStore;
import io.covey.validation.Validations;
import io.covey.wire.channel.AnonymousClients;
import io.covey.wire.channel.ConnectionGate;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates the components that live as long as the process, and closes them. Each receives the collaborators that it
 * uses; only the classes that start, stop and reload the node read these fields.
 */
final class NodeParts {
    final ServerSettings settings;
    final WallClock wallClock = new WallClock(System::currentTimeMillis, this::clusterMillis, ProcessClock::history);
    final Environment environment;
    final BrokerMetrics metrics = new BrokerMetrics();
    /** A separate Vert.x instance, so that requests to the management port do not delay clients. */
    final Vertx managementVertx;

    final BucketMemoryTracker load;
    final ConnectionGate gate;
    final FileDescriptors descriptors;
    final RunningNode running;
    final ActiveLimits limits;
    final ActiveListeners listeners;
    final ActiveCluster cluster;
    final Backend backend;
    final NodeSinks sinks;
    final NodeGroups groups;
    final NodeSources sources;
    final Validations validations;
    final GracefulLeave gracefulLeave;
    final ReadinessProbe readinessProbe = new ReadinessProbe(System::nanoTime);
    final NodeHealth health;
    final WorkMonitor work;
    final OwnFindings findings;
    final NodeStatistics statistics;
    final VerifiedPasswordCache passwords;
    final NodeAdministration administration;
    final RetentionGuard retention;
    final ManagementPort management;

    // Null until the server thread has opened them.
    volatile @Nullable AuthenticatorChain authenticatorChain;
    volatile @Nullable NodeBridges bridges;
    volatile @Nullable CertificateWatch certificates;

    NodeParts(ServerSettings settings, Environment environment) {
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
        gate.connectDeadlines().setTimeout(settings.configuration().get(MqttKeys.CONNECT_TIMEOUT));
        gate.reportTemporaryErrors(settings.reportsTemporaryErrors());
        gate.lookUpAnonymousClientsIn(this::anonymousClients);
        this.descriptors = FileDescriptors.ofProcess(
                gate,
                LimitReader.spills(settings.configuration()) ? ChunkStore.descriptorsMax(settings.partitions()) : 0);
        this.running =
                new RunningNode(settings.node().membership().initialQuorum(), load::setObserver, this::clusterMillis);
        this.limits = new ActiveLimits(settings, gate, load, running);
        metrics.lookUpLimitsIn(limits::value);
        this.passwords = AuthCacheSync.passwords(settings.cluster());
        this.backend = environment.backend(settings, load, metrics);
        this.listeners = new ActiveListeners(settings, metrics);
        this.cluster = new ActiveCluster(settings, backend, passwords, AuthCacheSync::keysOf);
        this.sinks = new NodeSinks(settings, backend);
        metrics.addSinks(sinks::report);
        this.groups = new NodeGroups(settings.configuration());
        boolean isDrill = settings.configuration().get(NodeKeys.DRILL);
        this.administration = new NodeAdministration(
                running, settings.cluster() != null, () -> isDrill ? "" : NodeBackup.clusterId(backend));
        administration
                .state()
                .usePasswords(passwords, settings.configuration().get(AuthKeys.REHASH_PASSWORDS), this::countRehashes);
        this.retention = new RetentionGuard(managementVertx, running, settings, administration.state(), backend::spill);
        administration
                .state()
                .shareSettings(new SharedSettings(settings.nodeName(), running, sinks, groups, retention::isChecked));
        metrics.addFormatVersion(() -> running.serving() == null ? 0 : administration.formatVersion());
        this.sources = new NodeSources(
                settings, sinks.deadLetters(), new ClusterSourceStore(administration.state(), backend::dataId));
        metrics.addSinks(sources::report);
        load.account().measureSources(sources.sources()::bufferedBytes);
        metrics.addAccount(load.account());
        metrics.addPlugins(settings.plugins().meters());
        this.validations = new Validations(
                settings.configuration(),
                settings.plugins().functions(),
                settings.nodeName(),
                metrics.meters(),
                wallClock::millisAt);
        load.dropOnlyIf(() -> administration.state().pending().isEmpty() && retention.isChecked());
        this.management = new ManagementPort(
                managementVertx,
                settings,
                metrics,
                passwords,
                administration,
                retention.check(),
                sinks,
                groups,
                sources.sources(),
                validations,
                backend,
                listeners::settings);
        this.gracefulLeave = new GracefulLeave(
                backend,
                gate::connections,
                settings.configuration().get(ClusterKeys.DISCONNECT_RATE),
                environment::logProgress);
        this.health = new NodeHealth(running, backend, gracefulLeave, readinessProbe, administration.state());
        this.statistics = new NodeStatistics(settings, metrics, load, gate, running, backend);
        this.work = new WorkMonitor(backend, running, settings.storage(), limits::excludesDegraded);
        this.findings = new OwnFindings(settings.nodeName(), backend, work, metrics.meters());
        management.useFindings(findings::list);
        load.delivery().limitLoadsTo(this::loadBytesMax);
    }

    private long loadBytesMax() {
        Node current = running.node();
        return NodeStorage.loadBytesMax(
                settings, backend.spill(), current != null && current.state().storageFull());
    }

    private AnonymousClients anonymousClients(String listener) {
        AuthenticatorChain chain = authenticatorChain;
        if (chain != null && !chain.allowsAnonymous(listener)) {
            return AnonymousClients.NONE;
        }
        // Stored users are always a method, but alone they do not make a listener refuse unknown users.
        return chain == null || chain.methods(listener).equals(List.of(PasswordFileAuthProvider.STORED))
                ? AnonymousClients.ALL
                : AnonymousClients.WITHOUT_CREDENTIALS;
    }

    private void countRehashes(PasswordRehasher.Outcome outcome, int count) {
        metrics.meters()
                .counter(Metric.PASSWORD_REHASHES, outcome.name().toLowerCase(Locale.ROOT))
                .add(count);
    }

    private void onDescriptorsExhausted() {
        descriptors.refused();
    }

    private long clusterMillis() {
        return backend.clock().millis();
    }

    void close() {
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

    NodeBridges bridges() {
        return Objects.requireNonNull(bridges, "the bridges must be created before the first incarnation");
    }
}
