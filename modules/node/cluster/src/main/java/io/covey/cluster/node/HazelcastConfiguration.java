package io.covey.cluster.node;

import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.DiscoveryStrategyConfig;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MergePolicyConfig;
import com.hazelcast.config.MetadataPolicy;
import com.hazelcast.config.MultiMapConfig;
import com.hazelcast.config.SerializerConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.HighestVersionMergePolicy;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.MemberNames;
import io.covey.cluster.TypeIds;
import io.covey.cluster.link.FrameTunnel;
import io.covey.cluster.membership.BackupCount;
import io.covey.cluster.membership.ClusterWideSettings;
import io.covey.cluster.membership.MemberAddresses;
import io.covey.cluster.membership.RemovedNodes;
import io.covey.cluster.placement.ReplicaAffinity;
import io.covey.cluster.placement.ZonePolicy;
import io.covey.cluster.replication.BucketSerializer;
import io.covey.cluster.replication.PartitionHost;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.ForkJoinPool;

/** Builds the Hazelcast configuration. Unused features are disabled: auto-discovery, statistics and phone-home. */
public final class HazelcastConfiguration {

    /** With lower parallelism in the common pool, Hazelcast completes each asynchronous call on a new thread. */
    private static final int PARALLELISM_MIN = 4;

    /** The timeout for connecting to another member. */
    private static final int CONNECT_SECONDS_MAX = 1;

    /**
     * The delay before Hazelcast reconnects to a member after a fault. Sending a message also triggers an attempt,
     * which does not count as a fault and suppresses the scheduled one. With the default of 100 ms that almost always
     * happens, so only missing heartbeats would expel a dead member.
     */
    private static final int RECONNECT_PAUSE_MILLIS = 1;

    /**
     * Hazelcast expels a member after more faults than this. A fault is a connection that is reset, refused or not
     * established within {@link #CONNECT_SECONDS_MAX}. A paused process causes none, since its kernel still responds.
     */
    private static final int FAULTS_MAX = 2;

    /** How long a member may take to migrate its partitions away. */
    private static final int DEMOTION_SECONDS_MAX = 3_600;

    /**
     * How many replicas are rebuilt concurrently after a member fails. A partition is unavailable while it migrates, so
     * {@code MigrationThrottle} serializes all other migrations.
     */
    private static final int REPAIRS_AT_ONCE = 12;

    /** How often Hazelcast's anti-entropy task resyncs backups that differ from their owner. */
    private static final int REPLICA_CHECK_SECONDS = 10;

    private final ClusterSettings settings;
    private final InetAddress own;
    private final int partitionThreads;
    private final Config config = new Config();

    private HazelcastConfiguration(ClusterSettings settings, int eventLoops) {
        this.partitionThreads =
                partitionThreads(eventLoops, Runtime.getRuntime().availableProcessors());
        this.settings = settings;
        this.own = address(settings);
    }

    /** Builds the configuration of one member. */
    static Config of(ClusterSettings settings, int eventLoops, long incarnation, String nodeId, PartitionHost host) {
        requireParallelism(ForkJoinPool.getCommonPoolParallelism());
        HazelcastConfiguration configuration = new HazelcastConfiguration(settings, eventLoops);
        configuration.properties();
        configuration.network();
        configuration.maps();
        configuration.member(incarnation, nodeId, host);
        return configuration.config;
    }

    public static void requireParallelism(int parallelism) {
        if (parallelism < PARALLELISM_MIN) {
            throw new IllegalStateException("the common ForkJoinPool has parallelism " + parallelism
                    + ", a cluster needs at least " + PARALLELISM_MIN
                    + ": start Java with -Djava.util.concurrent.ForkJoinPool.common.parallelism=" + PARALLELISM_MIN);
        }
    }

    private void properties() {
        ClusterSettings.Timing timing = settings.timing();
        property("partition.count", settings.buckets().partitionCount());
        // Otherwise a batch would count as confirmed although its backups never responded [durable before ack].
        property("operation.fail.on.indeterminate.state", true);
        property("operation.backup.timeout.millis", timing.backupTimeoutMillis());
        property("partition.backup.sync.interval", REPLICA_CHECK_SECONDS);
        property("partition.max.parallel.migrations", REPAIRS_AT_ONCE);
        property("partition.max.parallel.replications", 1);
        // A partition is unavailable while it migrates, and each chunk would add a round trip. A bucket is a single
        // entry and cannot be split anyway.
        property("partition.migration.chunks.enabled", false);
        property("partition.migration.fragments.enabled", false);
        // A response only wakes a shard's event loop, which the I/O thread can do itself (docs/internals/adr/0003).
        property("operation.response.thread.count", 0);
        // The sending thread always writes to the socket itself, even under concurrency (docs/internals/adr/0010).
        property("io.write.through", true);
        property("concurrent.window.ms", 0);
        property("operation.thread.count", partitionThreads);
        property("heartbeat.interval.seconds", timing.heartbeatIntervalSeconds());
        property("max.no.heartbeat.seconds", timing.heartbeatMaxSeconds());
        property("connection.monitor.interval", RECONNECT_PAUSE_MILLIS);
        property("connection.monitor.max.faults", FAULTS_MAX);
        property("merge.first.run.delay.seconds", timing.mergeDelaySeconds());
        property("merge.next.run.delay.seconds", timing.mergeDelaySeconds());
        property("wait.seconds.before.join", 0);
        property("member.demote.max.wait", DEMOTION_SECONDS_MAX);
        property("graceful.shutdown.max.wait", timing.stopSecondsMax());
        property("shutdownhook.enabled", false);
        property("phone.home.enabled", false);
        property("logging.type", "slf4j");
        property("logging.details.enabled", false);
        property("socket.bind.any", false);
        property("jmx", false);
        config.getMetricsConfig().setEnabled(false);
        config.getJetConfig().setEnabled(false);
        // Covey uses no CRDT counters, which Hazelcast would otherwise poll every second.
        config.getCRDTReplicationConfig().setReplicationPeriodMillis(Integer.MAX_VALUE);
        config.setClusterName(settings.clusterName());
        config.setLiteMember(true); // until its node may serve partitions: see DataMemberPromotion
    }

    /** Each pair of an event loop and a partition thread has its own messages, so few threads batch best (ADR 0010). */
    static int partitionThreads(int eventLoops, int cores) {
        return Math.max(1, Math.min(cores / 2, Math.max(2, eventLoops / 2)));
    }

    private void property(String name, Object value) {
        config.setProperty("hazelcast." + name, String.valueOf(value));
    }

    /** Opens only the member endpoint. A client endpoint would let Hazelcast clients read and change the maps. */
    private void network() {
        String address = own.getHostAddress();
        boolean ipv6 = own instanceof Inet6Address;
        property("prefer.ipv4.stack", !ipv6); // with it an address of IPv6 is not found among those of this machine
        // By itself Hazelcast finds only one of several loopback addresses.
        property("local.localAddress", address);
        ServerSocketEndpointConfig socket = new ServerSocketEndpointConfig();
        socket.setPort(settings.address().port())
                .setPortAutoIncrement(false)
                .setPublicAddress((ipv6 ? "[" + address + "]" : address) + ":"
                        + settings.address().port());
        // A stopped container's address disappears, so connections to it time out instead of being refused. A few
        // timeouts prove that the member is gone, since the kernel of a live one always responds.
        socket.setSocketConnectTimeoutSeconds(CONNECT_SECONDS_MAX);
        socket.getInterfaces().setEnabled(true).addInterface(address);
        AdvancedNetworkConfig network = config.getAdvancedNetworkConfig().setEnabled(true);
        network.setMemberEndpointConfig(socket);
        JoinConfig join = network.getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getAutoDetectionConfig().setEnabled(false);
        // When bound to a specific address, Hazelcast's own name lookup accepts only addresses of this host.
        join.getTcpIpConfig()
                .setEnabled(false)
                .setConnectionTimeoutSeconds(settings.timing().joinSeconds());
        join.getDiscoveryConfig()
                .addDiscoveryStrategyConfig(new DiscoveryStrategyConfig(MemberAddresses.factory(
                        settings.members().addresses(), settings.address().port(), own)));
        property("discovery.enabled", true);
    }

    /** Resolves this member's address. */
    static InetAddress address(ClusterSettings settings) {
        try {
            return InetAddress.getByName(settings.address().host());
        } catch (UnknownHostException unknown) {
            throw new IllegalStateException(
                    "cluster.host: '" + settings.address().host()
                            + "' cannot be resolved; expected an IP address or host name of this machine",
                    unknown);
        }
    }

    private void maps() {
        config.addMapConfig(plainMap(ClusterMaps.BUCKETS)
                .setInMemoryFormat(InMemoryFormat.OBJECT)
                .setBackupCount(settings.buckets().backupCount())
                .setMergePolicyConfig(new MergePolicyConfig().setPolicy(HighestVersionMergePolicy.class.getName())));
        config.addMapConfig(plainMap(ClusterMaps.CLUSTER).setBackupCount(ClusterSettings.BACKUP_COUNT_MAX));
        // The names are those of vertx-hazelcast.
        config.addMultiMapConfig(new MultiMapConfig("__vertx.subs")
                .setBackupCount(1)
                .setStatisticsEnabled(false)
                .setValueCollectionType(MultiMapConfig.ValueCollectionType.SET));
        config.addMapConfig(plainMap("__vertx.haInfo").setBackupCount(1));
        config.addMapConfig(plainMap("__vertx.nodeInfo").setBackupCount(1));
    }

    private static MapConfig plainMap(String name) {
        MapConfig map = new MapConfig(name)
                .setAsyncBackupCount(0)
                .setReadBackupData(false)
                .setStatisticsEnabled(false)
                .setPerEntryStatsEnabled(false)
                .setMetadataPolicy(MetadataPolicy.OFF);
        map.getMerkleTreeConfig().setEnabled(false);
        return map;
    }

    private void member(long incarnation, String nodeId, PartitionHost host) {
        host.format().publish(config.getMemberAttributeConfig());
        host.storage().recoveryOverride().publish(config.getMemberAttributeConfig());
        BackupCount.publish(settings, host.storage(), config.getMemberAttributeConfig());
        RemovedNodes.publish(host.storage(), config.getMemberAttributeConfig());
        config.getMemberAttributeConfig()
                .setAttribute(MemberAttributes.NODE_ID, nodeId)
                .setAttribute(
                        MemberAttributes.MINIMUM,
                        Integer.toString(settings.members().minimum()))
                .setAttribute(MemberAttributes.PARTITION_THREADS, Integer.toString(partitionThreads))
                .setAttribute(
                        MemberAttributes.SPILL,
                        Boolean.toString(host.storage().spill().enabled()))
                .setAttribute(
                        ReplicaAffinity.ATTRIBUTE,
                        ReplicaAffinity.attribute(
                                host.spill().store(), host.storage().copies()))
                .setAttribute(
                        MemberAttributes.FSYNC, Boolean.toString(host.storage().isSynced()))
                .setAttribute(FrameTunnel.ATTRIBUTE, Boolean.toString(settings.derivesEventBusTls()))
                .setAttribute(ZonePolicy.ATTRIBUTE, settings.zone())
                .setAttribute(MemberAttributes.INCARNATION, Long.toString(incarnation))
                .setAttribute(
                        MemberAttributes.COMMON,
                        ClusterWideSettings.of(settings).encoded())
                .setAttribute(
                        MemberAttributes.EVENT_BUS,
                        own.getHostAddress() + ":" + settings.address().eventBusPort());
        String nodeName = settings.nodeName();
        if (nodeName != null) {
            config.getMemberAttributeConfig().setAttribute(MemberNames.ATTRIBUTE, nodeName);
        }
        config.getUserContext().put(PartitionHost.CONTEXT_KEY, host);
        config.getSerializationConfig()
                .addDataSerializableFactory(TypeIds.FACTORY_ID, new ClusterSerialization())
                .addSerializerConfig(new SerializerConfig()
                        .setTypeClass(BucketHolder.class)
                        .setImplementation(new BucketSerializer(host.replicas())));
    }
}
