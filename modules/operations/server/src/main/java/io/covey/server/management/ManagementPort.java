package io.covey.server.management;

import io.covey.api.ClusterApi.NodeFormat;
import io.covey.api.ClusterApi.PluginStatus;
import io.covey.api.health.HealthFinding;
import io.covey.api.verdict.ComponentFindings;
import io.covey.auth.oidc.OidcProvider;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ManagementKeys;
import io.covey.config.NodeKeys;
import io.covey.config.StorageKeys;
import io.covey.control.FormatStatus;
import io.covey.deadletter.ClientDeadLetters;
import io.covey.management.ManagementServer;
import io.covey.management.OpenApiRoutes;
import io.covey.management.access.ManagementAccess;
import io.covey.management.admin.AclRoutes;
import io.covey.management.admin.AdminRequests;
import io.covey.management.admin.BanRoutes;
import io.covey.management.admin.ChangeGuard;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.admin.RunningSettings;
import io.covey.management.admin.SettingsRoutes;
import io.covey.management.admin.TenantAccounts;
import io.covey.management.admin.TokenRoutes;
import io.covey.management.admin.UserDataStep;
import io.covey.management.admin.UserDeletions;
import io.covey.management.admin.UserRoutes;
import io.covey.management.clients.ClientHistories;
import io.covey.management.clients.ClientRoutes;
import io.covey.management.clients.RefusalRoutes;
import io.covey.management.cluster.BackupRoutes;
import io.covey.management.cluster.ClusterRoutes;
import io.covey.management.cluster.ConfigurationDigests;
import io.covey.management.cluster.ConfigurationState;
import io.covey.management.cluster.Drain;
import io.covey.management.cluster.ListenerRoutes;
import io.covey.management.cluster.NodeRemovalRoutes;
import io.covey.management.cluster.VerdictMetric;
import io.covey.management.dashboard.DashboardRoutes;
import io.covey.management.dashboard.ManualRoutes;
import io.covey.management.diagnosis.ExplainRoutes;
import io.covey.management.history.HistoryRoutes;
import io.covey.management.history.LoadHistory;
import io.covey.management.http.Routes;
import io.covey.management.integration.BridgeRoutes;
import io.covey.management.integration.DeadLetterRoutes;
import io.covey.management.integration.GroupRoutes;
import io.covey.management.integration.MissingSinks;
import io.covey.management.integration.RuleRoutes;
import io.covey.management.integration.SinkRoutes;
import io.covey.management.integration.SinkTestRoutes;
import io.covey.management.integration.SourceRoutes;
import io.covey.management.integration.SourceTestRoutes;
import io.covey.management.messages.PayloadViews;
import io.covey.management.messages.PublishRoutes;
import io.covey.management.migration.MigrationRoutes;
import io.covey.management.preview.ChangeBinding;
import io.covey.management.preview.PreviewRoutes;
import io.covey.management.query.FindingSource;
import io.covey.management.rebalance.RebalanceRoutes;
import io.covey.management.recall.RecallRoutes;
import io.covey.management.report.BugReportRoutes;
import io.covey.management.report.NodeFiles;
import io.covey.management.retention.RetentionCheck;
import io.covey.management.tenants.TenantRoutes;
import io.covey.management.topics.DelayedRoutes;
import io.covey.management.topics.GroupDropRoutes;
import io.covey.management.topics.SubscriptionRoutes;
import io.covey.management.topics.TopicRoutes;
import io.covey.management.topics.TopicTreeRoutes;
import io.covey.management.topics.TrafficRoutes;
import io.covey.management.trace.TraceRoutes;
import io.covey.management.validation.ValidationReports;
import io.covey.management.validation.ValidationRoutes;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Health;
import io.covey.observability.SpillUsage;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.covey.server.backend.Backend;
import io.covey.server.backend.NodeStorage;
import io.covey.server.backend.RunningNode;
import io.covey.server.integration.NodeGroups;
import io.covey.server.integration.NodeSinks;
import io.covey.server.reload.NextStartCheck;
import io.covey.server.settings.ClusterReader;
import io.covey.server.settings.LimitReader;
import io.covey.server.settings.ListenAddresses;
import io.covey.server.settings.LocalToken;
import io.covey.server.settings.ManagementSettings;
import io.covey.server.settings.ServerSettings;
import io.covey.sink.SinkStatus;
import io.covey.sink.Sinks;
import io.covey.source.Sources;
import io.covey.validation.Validations;
import io.covey.wire.AddressMissingException;
import io.covey.wire.ListenerFailure;
import io.covey.wire.MqttListeners;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the management port, and reloads its users and certificate when they change. */
public final class ManagementPort {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ManagementPort");

    private final Vertx vertx;
    private final ServerSettings settings;
    private final BrokerMetrics metrics;
    private final VerifiedPasswordCache passwords;
    private final NodeAdministration administration;
    private final RetentionCheck retention;
    private final Sinks sinks;
    private final ClientDeadLetters clientDeadLetters;
    private final NodeGroups groups;
    private final Sources sources;
    private final Validations validations;
    private final Backend backend;
    private final LocalToken localToken;
    private final ListenerStatuses listeners;
    private final ConfigurationDigests digests = new ConfigurationDigests(this::effectiveConfiguration);
    private volatile @Nullable ManagementUsers users;
    private volatile @Nullable RunningSettings changeable;
    private volatile @Nullable NextStartCheck nextStart;
    private volatile @Nullable HistoryRoutes history;
    private volatile @Nullable OidcProvider oidc;
    private volatile int port;
    private volatile Supplier<List<HealthFinding>> ownFindings = List::of;

    /**
     * @param vertx the Vert.x instance that serves the port
     * @param passwords the node's cache of verified passwords
     */
    public ManagementPort(
            Vertx vertx,
            ServerSettings settings,
            BrokerMetrics metrics,
            VerifiedPasswordCache passwords,
            NodeAdministration administration,
            RetentionCheck retention,
            NodeSinks sinks,
            NodeGroups groups,
            Sources sources,
            Validations validations,
            Backend backend,
            Supplier<ServerSettings> activeListeners) {
        this.administration = administration;
        this.retention = retention;
        this.sinks = sinks.sinks();
        this.clientDeadLetters = sinks.clientDeadLetters();
        this.groups = groups;
        this.sources = sources;
        this.validations = validations;
        this.backend = backend;
        this.passwords = passwords;
        this.vertx = vertx;
        this.settings = settings;
        this.metrics = metrics;
        this.listeners = new ListenerStatuses(activeListeners);
        this.localToken = new LocalToken(settings.configuration());
        metrics.addBackups(
                administration.state().lastBackup()::ageSeconds,
                () -> effectiveConfiguration().seconds(StorageKeys.BACKUP_MAX_AGE),
                settings.configuration().get(NodeKeys.DRILL));
    }

    /** Enables the routes that show and change settings. Call it before {@link #open}. */
    public void useRunningSettings(RunningSettings changed) {
        changeable = changed;
    }

    /** Enables the check of the files that the next start needs. Call it before {@link #open}. */
    public void useNextStartCheck(NextStartCheck check) {
        nextStart = check;
    }

    /** Sets this node's part of the health verdict. Call it before {@link #open}. */
    public void useFindings(Supplier<List<HealthFinding>> own) {
        ownFindings = own;
    }

    private void watchNextStart() {
        NextStartCheck check = nextStart;
        if (check != null) {
            metrics.addConfigurationValid(() -> check.error().isEmpty());
            vertx.setPeriodic(
                    NextStartCheck.POLL_MILLIS,
                    timer -> vertx.executeBlocking(Executors.callable(check::poll), false)
                            .onFailure(bug -> LOG.error("failed to check the files for the next start", bug)));
        }
    }

    private ConfigurationState configurationState() {
        RunningSettings changed = changeable;
        NextStartCheck check = nextStart;
        return new ConfigurationState(
                effectiveConfiguration(),
                changed == null ? List.of() : changed.hiddenKeys(),
                changed == null ? List.of() : changed.restartRequired(),
                check == null ? "" : check.error());
    }

    private Configuration effectiveConfiguration() {
        RunningSettings changed = changeable;
        return changed == null ? settings.configuration() : changed.effective();
    }

    /** @param connectionsMax the maximum number of concurrent connections */
    public Future<ManagementServer> open(
            int connectionsMax,
            Health health,
            RunningNode node,
            Drain drain,
            BridgeRoutes.Source bridges,
            BackupRoutes.Source backup) {
        ManagementSettings management = settings.management();
        ManagementUsers opened = ManagementUsers.open(
                management, localToken, administration.state().tokens(), this::restriction);
        OidcProvider provider = management.oidc() == null
                ? null
                : new OidcProvider(management.oidc(), administration.state()::sessionKey);
        oidc = provider;
        ManagementAccess access = management.access(opened, provider);
        users = opened;
        management.registerMetrics(metrics);
        vertx.setPeriodic(
                ManagementUsers.POLL_MILLIS,
                timer -> vertx.executeBlocking(() -> {
                    opened.refresh();
                    management.refreshCertificate();
                    digests.refresh();
                    if (provider != null) {
                        provider.refresh();
                    }
                    return null;
                }));
        watchNextStart();
        ClusterRpc rpc = rpc(node);
        if (settings.cluster() != null) {
            watchSinks(rpc);
        }
        String host = settings.configuration().get(ManagementKeys.HOST);
        int wanted = settings.configuration().get(ManagementKeys.PORT);
        return ManagementServer.listen(
                        vertx,
                        hosts(),
                        wanted,
                        connectionsMax,
                        access,
                        metrics,
                        health,
                        node,
                        drain,
                        rpc,
                        administration.state(),
                        routes(rpc, health, node, drain, bridges, backup))
                .onSuccess(server -> {
                    port = server.port();
                    LOG.info(
                            "management port open; host={} port={} remoteAccess={}",
                            host,
                            server.port(),
                            management.describeRemoteAccess(opened));
                })
                .recover(failure -> Future.failedFuture(cannotListen(host + ":" + wanted, failure)))
                .compose(server -> vertx.executeBlocking(() -> {
                    localToken.renew(server.port());
                    return server;
                }));
    }

    private static RuntimeException cannotListen(String address, Throwable cause) {
        String message = "management.port: cannot listen on " + address + ": " + ListenerFailure.reason(cause);
        return ListenerFailure.isAddressMissing(cause)
                ? new AddressMissingException(
                        message + "; check management.host, or start again when the network is up")
                : new ConfigurationException(message);
    }

    private void watchSinks(ClusterRpc rpc) {
        MissingSinks missing = new MissingSinks(
                rpc,
                () -> sinks.status().stream()
                        .filter(SinkStatus::enabled)
                        .map(SinkStatus::name)
                        .toList());
        metrics.addSinks(missing::report);
        vertx.setPeriodic(MissingSinks.POLL_MILLIS, timer -> missing.poll());
    }

    private String restriction() {
        return ClientRestrictions.of(this::effectiveConfiguration, administration.state());
    }

    /** Sets the open MQTT listeners, or null when they close. */
    public void setListeners(@Nullable MqttListeners open) {
        listeners.setOpen(open);
    }

    /**
     * Deletes the local token file and saves the load history. Call it while the port is still bound, or the files
     * could be the next process's.
     */
    public void close() {
        localToken.delete();
        OidcProvider provider = oidc;
        if (provider != null) {
            provider.close();
        }
        HistoryRoutes recorded = history;
        if (recorded != null) {
            recorded.save();
        }
    }

    private List<Routes> routes(
            ClusterRpc rpc,
            Health health,
            RunningNode node,
            Drain drain,
            BridgeRoutes.Source bridges,
            BackupRoutes.Source backup) {
        String cluster = settings.configuration().get(ClusterKeys.NAME);
        ClientHistories histories = new ClientHistories(vertx, rpc, metrics.history(), health);
        LoadHistory load = new LoadHistory(metrics);
        Supplier<SpillUsage> spill = () -> NodeStorage.usage(backend.spill());
        ExpectedNodes roster = roster(rpc, node);
        ValidationReports reports = new ValidationReports(rpc, validations, node::clusterMillis);
        PayloadViews payloads = new PayloadViews(
                vertx, node, () -> settings.plugins().functions().schemas());
        TopicRoutes topics = new TopicRoutes(vertx, node, rpc, payloads);
        ClusterRoutes status = new ClusterRoutes(
                cluster,
                node,
                rpc,
                metrics,
                load,
                digests,
                this::configurationState,
                health,
                drain,
                spill,
                this::nodeFormat,
                plugins());
        BooleanSupplier bindsSessions = () ->
                administration.chain().bindsSessions(administration.state().hasUsersOrRoles());
        List<Routes> all = new ArrayList<>(List.of(
                new DashboardRoutes(),
                new ManualRoutes(),
                new TraceRoutes(
                        vertx,
                        rpc,
                        node,
                        settings.nodeName(),
                        () -> effectiveConfiguration().get(NodeKeys.LOG_HIDE_USER_NAMES)),
                new ExplainRoutes(
                        vertx, rpc, histories, node, node, metrics, sinks, reports, load, administration.chain()),
                new OpenApiRoutes(settings.nodeName(), cluster),
                status,
                new RebalanceRoutes(vertx, node, rpc, health, metrics.meters(), this::effectiveConfiguration),
                new NodeRemovalRoutes(vertx, node, backend::removeNode),
                new BridgeRoutes(rpc, metrics, bridges, changeable),
                history(rpc, load, health),
                topics,
                new PublishRoutes(node, metrics.meters(), payloads, topics::findAllReceivers),
                new ValidationRoutes(reports),
                new TopicTreeRoutes(vertx, node, rpc, roster, metrics.traffic(), node::clusterMillis, payloads),
                new TrafficRoutes(rpc, metrics.traffic(), node::clusterMillis),
                new SubscriptionRoutes(vertx, node, rpc),
                new GroupDropRoutes(rpc, metrics),
                new DelayedRoutes(vertx, node, payloads),
                new RecallRoutes(vertx, node, metrics.meters()),
                new ListenerRoutes(rpc, listeners::all),
                new BackupRoutes(vertx, backup, administration.state(), metrics.meters()),
                new MigrationRoutes(
                        vertx,
                        node,
                        user -> administration
                                .chain()
                                .sessionOwnerOf(user, administration.state().hasUsersOrRoles()),
                        bindsSessions),
                new ClientRoutes(
                        vertx,
                        node,
                        rpc,
                        metrics.history(),
                        histories,
                        health,
                        payloads,
                        metrics::redactUserName,
                        bindsSessions),
                new RuleRoutes(settings.nodeName(), settings.plugins()::functions),
                new RefusalRoutes(histories)));
        RunningSettings changed = changeable;
        AdminRequests requests =
                new AdminRequests(administration.state(), rpc, roster, metrics, settings.configuration());
        UserDeletions deletions = new UserDeletions(requests, administration.chain(), UserDataStep.all(node));
        ChangeGuard guard = ChangeGuard.NONE;
        if (changed != null) {
            PreviewRoutes previews = new PreviewRoutes(
                    vertx, node, rpc, roster, changed, administration.state(), administration.chain(), retention);
            all.add(previews);
            guard = new ChangeBinding(
                    vertx, previews, changed, administration.state().overrides(), retention);
        }
        all.add(new UserRoutes(requests, rpc, administration.chain(), deletions, guard));
        all.add(new BanRoutes(requests));
        all.add(new TokenRoutes(requests));
        OverrideRoutes overrides = null;
        if (changed != null) {
            SettingsRoutes unreplicated = new SettingsRoutes(vertx, settings.nodeName(), rpc, roster, changed, guard);
            all.add(new SinkTestRoutes(settings.nodeName(), changed, settings.plugins()::sinkExtensions));
            all.add(new SourceTestRoutes(settings.nodeName(), changed, settings.plugins()::functions));
            overrides = new OverrideRoutes(requests, changed, unreplicated, administration.chain(), deletions, guard);
            all.addAll(List.of(
                    overrides,
                    new AclRoutes(administration.state(), administration.chain(), changed, LimitReader::session),
                    unreplicated));
        }
        GroupRoutes groupRoutes = new GroupRoutes(
                vertx, node, rpc, this::effectiveConfiguration, groups::configured, overrides, metrics::redactUserName);
        all.add(groupRoutes);
        all.add(new DeadLetterRoutes(
                node,
                sinks::deadLetterQueue,
                sources::deadLetterQueue,
                groupRoutes,
                () -> effectiveConfiguration().names("bridges")));
        all.add(new TenantRoutes(
                node, this::effectiveConfiguration, overrides, new TenantAccounts(requests, administration.chain())));
        all.add(new SinkRoutes(node, rpc, roster, sinks, overrides));
        all.add(new SourceRoutes(rpc, roster, sources, overrides));
        NodeFiles files = new NodeFiles(
                this::effectiveConfiguration,
                health,
                () -> ownFindings.get(),
                metrics::scrape,
                () -> RecentLog.of(LoggerFactory.getILoggerFactory()));
        all.add(new BugReportRoutes(vertx, rpc, roster, files, status::status));
        connectVerdict(status, all, reports);
        return all;
    }

    private void connectVerdict(ClusterRoutes status, List<Routes> routes, ValidationReports reports) {
        FindingSource ofGroups = () -> Future.succeededFuture(groups.measured().stream()
                .flatMap(group ->
                        ComponentFindings.ofGroup(
                                group.name(), group.measured().deadLetters(), group.areDeadLettersFull())
                                .stream())
                .toList());
        FindingSource ofClients = () -> Future.succeededFuture(clientDeadLetters.usage().stream()
                .map(each -> ComponentFindings.ofDeadLetters(each.owner().label(), each.letters(), each.full()))
                .toList());
        Stream<FindingSource> ofRoutes =
                routes.stream().filter(FindingSource.class::isInstance).map(FindingSource.class::cast);
        status.useFindings(
                ownFindings,
                Stream.concat(ofRoutes, Stream.of(reports, ofGroups, ofClients)).toList());
        VerdictMetric.start(vertx, status, metrics);
    }

    private NodeFormat nodeFormat() {
        FormatStatus status = backend.format();
        int replicas = backend.replicationFactor();
        return new NodeFormat(status.version(), status.supported(), status.waitsFor(), replicas == 0 ? null : replicas);
    }

    private HistoryRoutes history(ClusterRpc rpc, LoadHistory load, Health health) {
        Configuration configuration = settings.configuration();
        Path directory = configuration.get(StorageKeys.DURABILITY).equals("memory")
                ? null
                : Path.of(configuration.get(StorageKeys.DIRECTORY));
        HistoryRoutes routes = new HistoryRoutes(vertx, rpc, load, directory, health::hasStarted);
        history = routes;
        return routes;
    }

    private ExpectedNodes roster(ClusterRpc rpc, RunningNode node) {
        Configuration configuration = settings.configuration();
        boolean clustered = settings.cluster() != null;
        int configured = clustered ? ClusterReader.expectedMembers(configuration) : 1;
        ExpectedNodes roster = new ExpectedNodes(
                configuration.get(ClusterKeys.HOST) + ":" + configuration.text(ClusterKeys.PORT),
                clustered ? configuration.get(ClusterKeys.MEMBERS) : List.of(),
                () -> node.membersExpected() > 0 ? node.membersExpected() : configured);
        roster.attach(rpc);
        backend.watchMembers(roster::update);
        return roster;
    }

    private ClusterRpc rpc(RunningNode node) {
        ClusterRpc rpc = new ClusterRpc(vertx, settings.nodeName(), node::ask);
        node.setRpcHandler(rpc);
        rpc.learnNames(node::nodes, backend::nameOf);
        if (passwords.areShared()) {
            new AuthCacheSync(passwords, rpc, node::nodes).start(vertx);
        }
        return rpc;
    }

    private List<String> hosts() {
        return ListenAddresses.of(settings.configuration().get(ManagementKeys.HOST));
    }

    /** Returns the first address of the port. Valid once the port is open. */
    public String address() {
        return hosts().get(0) + ":" + port;
    }

    /** Reloads the users, tokens and credentials immediately if they have changed. Blocks on disk I/O. */
    public void refresh() {
        ManagementUsers opened = users;
        if (opened != null) {
            opened.refresh();
        }
        settings.management().refreshCertificate();
        OidcProvider provider = oidc;
        if (provider != null) {
            provider.refresh();
        }
    }

    private List<PluginStatus> plugins() {
        return settings.plugins().describe().stream()
                .map(each -> new PluginStatus(
                        each.name(),
                        each.version(),
                        each.checksum(),
                        each.authenticator(),
                        each.sinkTypes(),
                        each.functions()))
                .toList();
    }
}
