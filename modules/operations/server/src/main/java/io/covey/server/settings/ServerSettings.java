package io.covey.server.settings;

import io.covey.auth.AuthSettings;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.eviction.OfflineDropCounts;
import io.covey.bucket.model.BucketLimits;
import io.covey.cluster.ClusterSettings;
import io.covey.config.AddressRange;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.MemoryLimits;
import io.covey.config.MqttKeys;
import io.covey.config.NodeKeys;
import io.covey.config.StorageKeys;
import io.covey.connection.settings.SessionSettings;
import io.covey.local.BucketMemoryTracker;
import io.covey.plugin.Plugin;
import io.covey.pluginhost.Plugins;
import io.covey.sink.SinkSettings;
import io.covey.source.SourceSettings;
import io.covey.storage.Durability;
import io.covey.storage.StorageSettings;
import io.covey.validation.Validations;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.settings.ClientLimits;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.settings.TlsProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of all components of a node, derived from the configuration.
 *
 * @param shards the number of event loops that serve clients
 * @param turnIntervalMicros the minimum time between two iterations of an event loop with many connections
 * @param partitions the number of partitions
 * @param connections the node-wide connection limits
 * @param clients the limits per client and per address
 * @param bucketMemoryBytes the memory limit for all buckets on this node
 * @param plugins the loaded plugins, which the owner of these settings starts and closes
 * @param storage the disk settings, or null if buckets are kept in memory only
 * @param cluster the cluster settings, or null for a standalone node
 * @param bridges the bridges; their default client ids are provisional until {@code Backend.dataId} is known
 */
public record ServerSettings(
        Configuration configuration,
        String nodeName,
        int shards,
        int turnIntervalMicros,
        int partitions,
        List<ListenerSettings> listeners,
        ConnectionGate.Limits connections,
        ClientLimits clients,
        NodeSettings node,
        BucketLimits buckets,
        long bucketMemoryBytes,
        ManagementSettings management,
        Plugins plugins,
        AuthSettings auth,
        @Nullable StorageSettings storage,
        @Nullable ClusterSettings cluster,
        List<BridgeSettings> bridges,
        List<SinkSettings> sinks,
        List<SourceSettings> sources) {
    private static final int DEFAULT_PARTITIONS = 31;

    public static ServerSettings of(Configuration configuration) {
        return of(configuration, Map.of(), Map.of());
    }

    /**
     * Loads the plugins, and reads the settings of an embedded broker.
     *
     * @param passwords additional users and their passwords
     * @param supplied instances of plugins by name
     */
    public static ServerSettings of(
            Configuration configuration, Map<String, String> passwords, Map<String, Plugin> supplied) {
        Plugins plugins = Plugins.load(configuration, nameOf(configuration), supplied);
        try {
            return read(Drill.resolve(configuration), passwords, plugins);
        } catch (RuntimeException invalid) {
            plugins.close();
            throw invalid;
        }
    }

    private static ServerSettings read(Configuration configuration, Map<String, String> passwords, Plugins plugins) {
        PortConflicts.check(configuration);
        List<ListenerSettings> listeners = ListenerReader.read(configuration);
        if (passwords.isEmpty()) {
            ListenerReader.rejectUnprotected(configuration, listeners);
        }
        Validations.check(configuration, plugins.functions());
        var unused = GroupReader.declarations(configuration);
        int configuredLoops = configuration.get(NodeKeys.EVENT_LOOPS);
        int loops = configuredLoops > 0
                ? configuredLoops
                : defaultLoops(Runtime.getRuntime().availableProcessors(), configuration.get(ClusterKeys.ENABLED));
        int configured = configuration.get(ClusterKeys.PARTITIONS);
        int partitions = configured > 0 ? configured : DEFAULT_PARTITIONS;
        BucketLimits buckets = LimitReader.buckets(configuration, partitions);
        String nodeName = nameOf(configuration);
        return new ServerSettings(
                configuration,
                nodeName,
                loops,
                // A standalone node has no inter-node messages to batch, so it gains nothing from a minimum interval.
                configuration.get(ClusterKeys.ENABLED) ? configuration.micros(ClusterKeys.BATCH_TURN_INTERVAL) : 0,
                partitions,
                listeners,
                LimitReader.connections(configuration),
                LimitReader.clients(configuration),
                node(configuration)
                        .withUnreadBytesMax(LimitReader.unreadLimit(configuration) / loops)
                        .withSubscriptionBytesMax(MemoryLimits.subscriptionBytes(configuration) / loops)
                        .with(new NodeSettings.QueueSettings(buckets.queueMessagesMax(), buckets.queueBytesMax())),
                buckets,
                MemoryLimits.nodeBytes(configuration),
                ManagementSettings.of(configuration),
                plugins,
                AuthSettings.of(configuration, passwords, plugins.authenticators()),
                storage(configuration),
                configuration.get(ClusterKeys.ENABLED)
                        ? ClusterReader.read(configuration, partitions, buckets).withNodeName(nodeName)
                        : null,
                BridgeSettings.all(configuration, ""),
                SinkSettings.all(configuration, plugins.sinkExtensions()),
                SourceSettings.all(configuration, plugins.functions()));
    }

    /**
     * Returns these settings with the listeners of a reloaded configuration. Those that exist already keep their loaded
     * certificates. Throws a {@link ConfigurationException} if any listener is invalid.
     */
    public ServerSettings withListenersOf(Configuration now) {
        PortConflicts.check(now);
        List<ListenerSettings> read = ListenerReader.read(now);
        ListenerReader.rejectUnprotected(now, read);
        return withListeners(
                now,
                read.stream()
                        .map(each -> listeners.stream()
                                .filter(open -> open.name().equals(each.name()))
                                .findAny()
                                .orElse(each))
                        .toList());
    }

    /** Returns the action that gives the listeners the TLS profiles and proxies of the configuration, for their next connections. */
    public Runnable prepareOpenListeners() {
        List<Runnable> changes = new ArrayList<>();
        for (Configuration.Listener configured : configuration.listeners()) {
            listeners.stream()
                    .filter(open -> open.name().equals(configured.name()))
                    .forEach(open -> {
                        List<AddressRange> proxies = ProxyAddresses.ranges(configuration, configured);
                        TlsProfile profile = open.tls() == null
                                ? TlsProfile.DEFAULT
                                : TlsProfileReader.read(configuration, open.name());
                        changes.add(() -> open.adjust(profile, proxies));
                    });
        }
        return () -> changes.forEach(Runnable::run);
    }

    /** Returns a copy with other listeners, and the configuration that they were read from. */
    public ServerSettings withListeners(Configuration now, List<ListenerSettings> other) {
        return new ServerSettings(
                now,
                nodeName,
                shards,
                turnIntervalMicros,
                partitions,
                other,
                connections,
                clients,
                node,
                buckets,
                bucketMemoryBytes,
                management,
                plugins,
                auth,
                storage,
                cluster,
                bridges,
                sinks,
                sources);
    }

    /** Validates the certificates of the listeners and of the management port, and the management users. */
    public void checkFiles() {
        ListenerReader.read(configuration);
        ManagementSettings.of(configuration).check(configuration);
    }

    /** Reads the cluster settings of a configuration, or returns null for a standalone node. */
    public @Nullable ClusterSettings clusterOf(Configuration now) {
        return cluster == null
                ? null
                : ClusterReader.read(now, partitions, buckets).withNodeName(nodeName);
    }

    /** Returns whether clients get a reason code before a connection closes for a temporary cause. */
    public boolean reportsTemporaryErrors() {
        return configuration.get(MqttKeys.TEMPORARY_ERRORS).equals("reason-code");
    }

    private static @Nullable StorageSettings storage(Configuration configuration) {
        Durability durability =
                Durability.valueOf(configuration.get(StorageKeys.DURABILITY).toUpperCase(Locale.ROOT));
        if (durability == Durability.MEMORY) {
            return null;
        }
        if (configuration.get(StorageKeys.DIRECTORY).isEmpty()) {
            // An empty path would silently mean the working directory.
            throw new ConfigurationException(
                    "storage.directory: '' (from " + configuration.source(StorageKeys.DIRECTORY)
                            + ") is not allowed; expected the path of a directory");
        }
        StorageSettings defaults = StorageSettings.of(durability);
        return new StorageSettings(
                        durability,
                        configuration.get(StorageKeys.RESERVE),
                        defaults.logBytesMin(),
                        defaults.segmentBytes(),
                        configuration.millis(StorageKeys.SYNC_INTERVAL))
                .withScrubInterval(configuration.get(StorageKeys.SCRUB_INTERVAL).toMillis());
    }

    private static String nameOf(Configuration configuration) {
        String name = configuration.get(NodeKeys.NAME);
        return !name.isEmpty()
                ? name
                : configuration.get(ClusterKeys.HOST) + ":" + configuration.text(ClusterKeys.PORT);
    }

    private static NodeSettings node(Configuration configuration) {
        SessionSettings session = LimitReader.session(configuration);
        if (!configuration.get(ClusterKeys.ENABLED)) {
            return withTimings(NodeSettings.SINGLE.with(session), configuration);
        }
        int members = ClusterReader.expectedMembers(configuration);
        int minimum = configuration.get(ClusterKeys.MINIMUM_MEMBERS);
        NodeSettings clustered = NodeSettings.clustered(members, minimum).with(session);
        return withTimings(clustered, configuration);
    }

    private static NodeSettings withTimings(NodeSettings node, Configuration configuration) {
        // A standalone node sends no batches over the network, so it gains nothing from lingering.
        int lingerMicros = node.membership().single() ? 0 : configuration.micros(ClusterKeys.BATCH_LINGER);
        return node.with(LimitReader.sharedPolicies(configuration))
                .withLingering(lingerMicros, configuration.micros(ClusterKeys.BATCH_LAZY_LINGER))
                .withWaitingBytesMax(configuration.get(MqttKeys.WAITING_BYTES))
                .with(LimitReader.lastSeen(configuration))
                .withLease(configuration.millis(ClusterKeys.LEASE))
                .withStuckAfter(configuration.millis(MqttKeys.SESSION_STUCK_AFTER));
    }

    /** Returns the most commonly reached limits as key=value pairs, for the startup log. */
    public String limits() {
        boolean spills = LimitReader.spills(configuration);
        return String.join(
                " ",
                assignment(MqttKeys.CONNECTIONS),
                assignment(MqttKeys.MAX_PACKET_SIZE),
                // With queues in memory, 0 stands for a default limit.
                spills
                        ? assignment(MqttKeys.QUEUE_MESSAGES)
                        : MqttKeys.QUEUE_MESSAGES + "=" + buckets.queueMessagesMax(),
                spills ? assignment(MqttKeys.QUEUE_BYTES) : MqttKeys.QUEUE_BYTES + "=" + buckets.queueBytesMax(),
                assignment(MqttKeys.SESSION_EXPIRY_MAX),
                MqttKeys.MEMORY_LIMIT + "=" + bucketMemoryBytes,
                MqttKeys.BUCKET_BYTES + "=" + buckets.bucketBytesMax(),
                StorageKeys.SPILL + "=" + spills);
    }

    private String assignment(Key<?> key) {
        return key + "=" + configuration.text(key);
    }

    /** Returns the policy for evicting messages of offline clients when memory is low. */
    public BucketMemoryTracker.EvictionPolicy sessionMaintenance(Consumer<OfflineDropCounts> lost) {
        return new BucketMemoryTracker.EvictionPolicy(
                LimitReader.evicts(configuration),
                lost,
                buckets.bucketBytesMax(),
                node.session().expiry().sessionSecondsMax());
    }

    /** In a cluster, each event loop sends its own messages to the other nodes, so fewer loops batch better. */
    static int defaultLoops(int cores, boolean clustered) {
        return Math.max(1, clustered ? Math.min(cores / 2, Math.max(4, cores / 4)) : cores / 2);
    }
}
