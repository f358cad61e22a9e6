package io.covey.cluster;

import com.hazelcast.cluster.Member;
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
import io.covey.control.FeatureLevel;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.concurrent.ForkJoinPool;

/** Makes Hazelcast's configuration. All that a cluster of buckets does not need is off: discovery by guessing, statistics, calls home. */
final class HazelcastConfiguration {
    /** The map of the buckets: one entry per partition. */
    static final String BUCKETS = "covey.buckets";

    /** The map of the cluster itself: the marks of its formation, the newest incarnation of each node, the agreed size. */
    static final String CLUSTER = "covey.cluster";

    /** Member attribute: the node's incarnation at the start of its member. */
    static final String INCARNATION = "covey.incarnation";

    /** Member attribute: {@code host:port} of the node's event bus. */
    static final String EVENT_BUS = "covey.event-bus";

    /** Member attribute: the {@link ClusterWideSettings}. */
    static final String COMMON = "covey.common";

    /** Member attribute: how many threads serve the member's partitions. */
    private static final String PARTITION_THREADS = "covey.partition-threads";

    /** Member attribute: the member's {@link FeatureLevel}. */
    private static final String FEATURE_LEVEL = "covey.feature-level";

    /** Member attribute that Vert.x reads its node id from. */
    static final String NODE_ID = "__vertx.nodeId";

    /** With less parallelism in the common pool, Hazelcast completes each asynchronous call on a new thread. */
    private static final int PARALLELISM_MIN = 4;

    /** How long a connection to another member may take. */
    private static final int CONNECT_SECONDS_MAX = 1;

    /**
     * How soon Hazelcast tries again to connect to a member after a fault. Each message to the member tries too, but those tries do not count as faults, and while
     * one lasts Hazelcast makes no other. With the usual 100 ms a message nearly always came first, so a dead member was expelled only by its missing heartbeats.
     */
    private static final int RECONNECT_PAUSE_MILLIS = 1;

    /**
     * Hazelcast expels a member after one more fault than this. A fault is a connection that was reset, one that was refused, or one without an answer within
     * {@link #CONNECT_SECONDS_MAX}. A process that stands still has no faults, since its kernel answers.
     */
    private static final int FAULTS_MAX = 2;

    /** How long a member may take to move its partitions away. */
    private static final int DEMOTION_SECONDS_MAX = 3_600;

    /**
     * How many replicas may come side by side after the end of a member. Nobody serves a partition while it moves, so {@link MigrationThrottle} lets all others move one
     * after the other.
     */
    private static final int REPAIRS_AT_ONCE = 12;

    /** How often Hazelcast looks for backups that differ from their owner, and copies them anew. */
    private static final int REPLICA_CHECK_SECONDS = 10;

    private final ClusterSettings settings;
    private final Config config = new Config();

    private HazelcastConfiguration(ClusterSettings settings) {
        this.settings = settings;
    }

    /** The configuration of one member. */
    static Config of(ClusterSettings settings, long incarnation, String nodeId, PartitionHost host) {
        requireParallelism(ForkJoinPool.getCommonPoolParallelism());
        HazelcastConfiguration configuration = new HazelcastConfiguration(settings);
        configuration.properties();
        configuration.network();
        configuration.maps();
        configuration.member(incarnation, nodeId, host);
        return configuration.config;
    }

    static void requireParallelism(int parallelism) {
        if (parallelism < PARALLELISM_MIN) {
            throw new IllegalStateException("the common ForkJoinPool has parallelism " + parallelism
                    + ", a cluster needs at least " + PARALLELISM_MIN
                    + ": start Java with -Djava.util.concurrent.ForkJoinPool.common.parallelism=" + PARALLELISM_MIN);
        }
    }

    private void properties() {
        ClusterSettings.Timing timing = settings.timing();
        property("partition.count", settings.buckets().partitionCount());
        // Otherwise a batch would count as confirmed although its backups never answered [acknowledged means kept].
        property("operation.fail.on.indeterminate.state", true);
        property("operation.backup.timeout.millis", timing.backupTimeoutMillis());
        property("partition.backup.sync.interval", REPLICA_CHECK_SECONDS);
        property("partition.max.parallel.migrations", REPAIRS_AT_ONCE);
        property("partition.max.parallel.replications", 1);
        // A partition is not served while it moves, and each part of it would be a further round trip. A bucket is one
        // entry, which nothing can divide.
        property("partition.migration.chunks.enabled", false);
        property("partition.migration.fragments.enabled", false);
        // An answer only wakes a shard's loop. The thread that reads the answer can do that itself (docs/adr/0003).
        property("operation.response.thread.count", 0);
        // Whoever sends writes to the socket itself, however many send at the same time (docs/adr/0010).
        property("io.write.through", true);
        property("concurrent.window.ms", 0);
        property("operation.thread.count", ownPartitionThreads());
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
        // Nobody uses Hazelcast's counters. By default it looks each second whether they have changed.
        config.getCRDTReplicationConfig().setReplicationPeriodMillis(Integer.MAX_VALUE);
        config.setClusterName(settings.clusterName());
        config.setLiteMember(true); // until its node may serve partitions: see Promotion
    }

    /** As many partition threads as there are event loops by default, so that neither waits for the other. */
    private static int ownPartitionThreads() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    }

    /** How many threads serve the partitions of a member. Partition p belongs to thread p modulo this number. */
    static int partitionThreads(Member member) {
        String count = member.getAttribute(PARTITION_THREADS);
        return count == null ? 1 : Integer.parseInt(count);
    }

    /** Returns the highest {@link FeatureLevel} that this node and all these members support. */
    static int featureLevel(Collection<Member> members) {
        int lowest = FeatureLevel.CURRENT;
        for (Member member : members) {
            String level = member.getAttribute(FEATURE_LEVEL);
            lowest = Math.min(lowest, level == null ? 0 : Integer.parseInt(level));
        }
        return lowest;
    }

    private void property(String name, Object value) {
        config.setProperty("hazelcast." + name, String.valueOf(value));
    }

    /** Opens one socket, for members only. There is no endpoint for Hazelcast's clients, which could read and change the maps. */
    private void network() {
        InetAddress own = address(settings);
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
        // A container that ends takes its address along, so nobody refuses new connections to it. They time out, and a
        // few timeouts show that the member is gone. The kernel of a living member always answers.
        socket.setSocketConnectTimeoutSeconds(CONNECT_SECONDS_MAX);
        socket.getInterfaces().setEnabled(true).addInterface(address);
        AdvancedNetworkConfig network = config.getAdvancedNetworkConfig().setEnabled(true);
        network.setMemberEndpointConfig(socket);
        JoinConfig join = network.getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getAutoDetectionConfig().setEnabled(false);
        // Hazelcast's own lookup of names accepts only addresses of this host where it binds to one of them.
        join.getTcpIpConfig()
                .setEnabled(false)
                .setConnectionTimeoutSeconds(settings.timing().joinSeconds());
        join.getDiscoveryConfig()
                .addDiscoveryStrategyConfig(new DiscoveryStrategyConfig(MemberAddresses.factory(
                        settings.members().addresses(), settings.address().port(), address(settings))));
        property("discovery.enabled", true);
    }

    /** The one address of this member. */
    static InetAddress address(ClusterSettings settings) {
        try {
            return InetAddress.getByName(settings.address().host());
        } catch (UnknownHostException unknown) {
            throw new IllegalStateException(
                    "cluster.host: '" + settings.address().host()
                            + "' cannot be resolved; it takes an address of this machine, or a name of one",
                    unknown);
        }
    }

    private void maps() {
        config.addMapConfig(plainMap(BUCKETS)
                .setInMemoryFormat(InMemoryFormat.OBJECT)
                .setBackupCount(settings.buckets().backupCount())
                .setMergePolicyConfig(new MergePolicyConfig().setPolicy(HighestVersionMergePolicy.class.getName())));
        config.addMapConfig(plainMap(CLUSTER).setBackupCount(ClusterSettings.BACKUP_COUNT_MAX));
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
        host.storage().allowance().tell(config.getMemberAttributeConfig());
        config.getMemberAttributeConfig()
                .setAttribute(NODE_ID, nodeId)
                .setAttribute(PARTITION_THREADS, Integer.toString(ownPartitionThreads()))
                .setAttribute(FEATURE_LEVEL, Integer.toString(FeatureLevel.CURRENT))
                .setAttribute(INCARNATION, Long.toString(incarnation))
                .setAttribute(COMMON, ClusterWideSettings.of(settings).encoded())
                .setAttribute(
                        EVENT_BUS,
                        settings.address().host() + ":" + settings.address().eventBusPort());
        config.getUserContext().put(PartitionHost.CONTEXT_KEY, host);
        config.getSerializationConfig()
                .addDataSerializableFactory(ClusterSerialization.FACTORY_ID, new ClusterSerialization())
                .addSerializerConfig(new SerializerConfig()
                        .setTypeClass(BucketHolder.class)
                        .setImplementation(new BucketSerializer(host.transfer())));
    }
}
