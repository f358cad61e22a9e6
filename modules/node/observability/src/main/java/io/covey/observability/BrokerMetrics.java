package io.covey.observability;

import io.covey.access.ClientIdentity;
import io.covey.broker.memory.MemoryKind;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.NodeEvents;
import io.covey.broker.spi.Redaction;
import io.covey.broker.spi.RevealedName;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.command.GroupQueuesQuery.Spreading;
import io.covey.bucket.eviction.OfflineDropCounts;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.ReasonCode;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a node's events as Prometheus metrics and logs some of them. Each shard counts its messages on its own event
 * loop ({@link #ofShard}) [lock-free metrics]. Other events may be reported from any thread.
 */
public final class BrokerMetrics implements NodeEvents, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.broker");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private volatile List<String> bridgeNames = List.of();
    private volatile Map<String, String> bridgeStateTopics = Map.of();
    private final Map<String, BridgeMetrics> bridges = new ConcurrentHashMap<>();
    private final Meters meters = new Meters();
    private volatile NodeAccount account = NodeAccount.unlimited();
    private final TopicTraffic traffic = new TopicTraffic(meters.counter(Metric.TOPIC_TREE_SKIPPED, "memory"));
    private final JvmGcMetrics garbageCollection = new JvmGcMetrics();
    private final Map<Integer, ShardMetrics> shards = new ConcurrentHashMap<>();
    private final LongAdder[] drops = new LongAdder[DropReason.values().length];
    private final DropLog dropLog = new DropLog(LOG::warn);
    final DeliveryLog deliveryLog = new DeliveryLog();
    final TenantCounters tenantCounters = new TenantCounters();
    private final ClientLog clientLog = new ClientLog(LOG::info);
    private final ClientHistory history = new ClientHistory();
    private volatile boolean userNamesHidden;
    private final LongAdder batchRepeats;
    private final LongAdder restarts;
    private final LongAdder sessionsExpired;
    private final AtomicLong connections = new AtomicLong();
    private final AtomicBoolean leaseHeld = new AtomicBoolean();
    private final AtomicBoolean leaseWasHeld = new AtomicBoolean();

    /** Creates the registry with the JVM and process metrics. */
    public BrokerMetrics() {
        for (DropReason reason : DropReason.values()) {
            drops[reason.ordinal()] = meters.counter(Metric.MESSAGES_DROPPED, lower(reason.name()));
        }
        // Prometheus sees no increase in a series that starts with a burst, so the reasons that page start at zero.
        meters.counter(Metric.PUBLISHES_REFUSED, refusalLabel(ReasonCode.QUOTA_EXCEEDED, null));
        for (QuotaReason quota : QuotaReason.values()) {
            meters.counter(Metric.PUBLISHES_REFUSED, refusalLabel(ReasonCode.QUOTA_EXCEEDED, quota));
        }
        batchRepeats = meters.counter(Metric.BATCH_REPEATS);
        restarts = meters.counter(Metric.RESTARTS);
        sessionsExpired = meters.counter(Metric.SESSIONS_EXPIRED);
        meters.register(Metric.CONNECTIONS, connections::get);
        meters.register(Metric.LEASE_HELD, () -> leaseHeld.get() ? 1 : 0);
        meters.register(
                Metric.BUILD_INFO,
                () -> 1,
                BuildInfo.running().version(),
                BuildInfo.running().commit(),
                Integer.toString(Runtime.version().feature()));
        registry.getPrometheusRegistry().register(meters);
        registry.config().meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time")); // its unit is nanoseconds
        registry.config()
                .meterFilter(
                        renamed("system.cpu.count", "system.cpus")); // the suffix _count is reserved for histograms
        new JvmMemoryMetrics().bindTo(registry);
        garbageCollection.bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ClassLoaderMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        OpenFiles.bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    private static MeterFilter renamed(String from, String to) {
        return new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                return id.getName().equals(from) ? id.withName(to) : id;
            }
        };
    }

    /** Flushes the drop log and removes the GC listeners, since an embedding JVM outlives the node. */
    @Override
    public void close() {
        dropLog.flush();
        garbageCollection.close();
        registry.close();
    }

    /** Returns the collector with which other components register their metrics. */
    public Meters meters() {
        return meters;
    }

    /** Returns the statistics by topic and publisher. */
    public TopicTraffic traffic() {
        return traffic;
    }

    @Override
    public BrokerEvents ofShard(int shard) {
        return shards.computeIfAbsent(shard, first -> new ShardMetrics(this, meters));
    }

    /**
     * Registers the bucket metrics.
     *
     * @param owned the statistics of the buckets that this node owns; backups are excluded, so a sum over all nodes
     *     counts everything once
     * @param oldestQueuedSeconds the age of the oldest queued message in these buckets, or 0
     * @param heldBytes the size of all buckets on this node, including backups
     * @param heldBytesMax the size above which the node rejects publishes
     */
    public void addBuckets(
            Supplier<BucketStatistics> owned,
            DoubleSupplier oldestQueuedSeconds,
            LongSupplier heldBytes,
            long heldBytesMax) {
        meters.register(Metric.SESSIONS, () -> owned.get().sessions().all());
        meters.register(Metric.SESSIONS_CONNECTED, () -> owned.get().sessions().connected());
        meters.register(Metric.SUBSCRIPTIONS, () -> owned.get().subscriptions().plain());
        meters.register(
                Metric.SUBSCRIPTIONS_SHARED, () -> owned.get().subscriptions().shared());
        meters.register(Metric.QUEUE_MESSAGES, () -> owned.get().queues().messages());
        meters.register(Metric.WITHHELD_MESSAGES, () -> owned.get().queues().withheld());
        meters.register(Metric.QUEUE_BYTES, () -> owned.get().queues().bytes());
        meters.register(Metric.QUEUE_OLDEST_AGE_SECONDS, oldestQueuedSeconds);
        meters.register(Metric.RETAINED_MESSAGES, () -> owned.get().retained().messages());
        meters.register(Metric.RETAINED_BYTES, () -> owned.get().retained().bytes());
        meters.register(Metric.DELAYED_MESSAGES, () -> owned.get().delayed());
        meters.register(Metric.SHARED_SET_ASIDE, () -> owned.get().groups().setAside());
        for (Spreading reason :
                List.of(Spreading.STICKY, Spreading.LOW_LIMITS, Spreading.PARTITION_LIMIT, Spreading.SET_ASIDE)) {
            meters.register(
                    Metric.SHARED_UNSPREAD,
                    () -> owned.get().groups().unspread().getOrDefault(reason, 0),
                    reason.name().toLowerCase(Locale.ROOT));
        }
        meters.register(Metric.ORIGINS_FORGOTTEN, () -> owned.get().losses().forgottenOrigins());
        meters.register(Metric.LAST_SEEN_EVICTED, () -> owned.get().losses().lastConnections());
        meters.register(Metric.RESERVED_IDS_EVICTED, () -> owned.get().losses().reservedIds());
        meters.register(Metric.WILLS_PENDING, () -> owned.get().outbox());
        meters.register(Metric.BUCKETS_BYTES, heldBytes::getAsLong);
        meters.register(Metric.BUCKETS_LIMIT_BYTES, () -> heldBytesMax);
    }

    /** Registers the metrics of the memory for a failover. */
    public void addFailoverReserve(
            DoubleSupplier stateRatio, LongSupplier failoverBytes, LongSupplier reserveBytes, long reserveBytesMax) {
        meters.register(Metric.BUCKETS_STATE_RATIO, stateRatio);
        meters.register(Metric.BUCKETS_FAILOVER_BYTES, failoverBytes::getAsLong);
        meters.register(Metric.BUCKETS_RESERVE_BYTES, reserveBytes::getAsLong);
        meters.register(Metric.BUCKETS_RESERVE_LIMIT_BYTES, () -> reserveBytesMax);
    }

    /** Registers the metrics of the node's memory account. */
    public void addAccount(NodeAccount ofNode) {
        account = ofNode;
        for (MemoryKind kind : MemoryKind.values()) {
            meters.register(Metric.MEMORY_BYTES, () -> ofNode.bytes(kind), kind.label());
        }
        for (MemoryKind kind : MemoryKind.STATE) {
            meters.register(Metric.MEMORY_REJECTING, () -> ofNode.rejects(kind) ? 1 : 0, kind.label());
        }
        meters.register(Metric.MEMORY_LIMIT_BYTES, ofNode::bytesMax);
        meters.counter(Metric.MEMORY_DISCONNECTS);
        meters.counter(Metric.SLOW_CONSUMER_WAITS);
        meters.counter(Metric.SLOW_CONSUMER_DISCONNECTS);
        meters.register(Metric.CONSUMERS_SILENT, ofNode::silentConsumers);
    }

    /** Returns the node's memory account, or an empty one before {@link #addAccount}. */
    public NodeAccount account() {
        return account;
    }

    /** Registers the metrics of the delivery budget. */
    public void addDelivery(
            LongSupplier bytes, long bytesMax, LongSupplier throttledBatches, LongSupplier throttledLoads) {
        meters.register(Metric.DELIVERY_BYTES, bytes::getAsLong);
        meters.register(Metric.DELIVERY_LIMIT_BYTES, () -> bytesMax);
        meters.register(Metric.DELIVERY_THROTTLED, throttledBatches::getAsLong, "window");
        meters.register(Metric.DELIVERY_THROTTLED, throttledLoads::getAsLong, "load");
    }

    /**
     * Registers the listener metrics.
     *
     * @param halfOpen the number of connections that have not sent CONNECT yet
     * @param outputBytes the number of bytes buffered for slow consumers
     */
    public void addListeners(IntSupplier halfOpen, LongSupplier outputBytes) {
        meters.register(Metric.CONNECTIONS_HALF_OPEN, halfOpen::getAsInt);
        meters.register(Metric.OUTPUT_BYTES, outputBytes::getAsLong);
    }

    /**
     * Registers the time until a certificate expires. {@code listener} names the listener or other endpoint that uses
     * it.
     */
    public void addCertificate(String listener, Supplier<Instant> expires) {
        meters.register(Metric.CERTIFICATE_EXPIRY, () -> secondsUntil(expires.get()), listener);
    }

    /** Removes the gauges of {@link #addCertificate} and {@link #addRevocationLists} with the given name. */
    public void removeCertificate(String listener) {
        meters.unregister(Metric.REVOCATION_LIST_EXPIRY, listener);
        meters.unregister(Metric.CERTIFICATE_EXPIRY, listener);
    }

    /** Sets the names of the cluster's bridges. {@code $SYS} reports the state of the first 64. */
    public void nameBridges(Collection<String> names) {
        bridgeNames = names.stream().sorted().limit(Long.SIZE).toList();
    }

    /** Sets additional topics under {@code $SYS} for the states of bridges, by bridge name. */
    public void useBridgeStateTopics(Map<String, String> topics) {
        bridgeStateTopics = Map.copyOf(topics);
    }

    Map<String, String> bridgeStateTopics() {
        return bridgeStateTopics;
    }

    List<String> bridgeNames() {
        return bridgeNames;
    }

    /** Returns a bit mask of the bridges that are connected on this node, in the order of their names. */
    long connectedBridges() {
        long connected = 0;
        List<String> names = bridgeNames;
        for (int i = 0; i < names.size(); i++) {
            BridgeMetrics bridge = bridges.get(names.get(i));
            connected |= bridge != null && bridge.isConnected() ? 1L << i : 0;
        }
        return connected;
    }

    /** Returns the metrics of a bridge. They are kept until the process exits. */
    public BridgeMetrics bridge(String name) {
        return bridges.computeIfAbsent(name, added -> new BridgeMetrics(meters, added));
    }

    /** Registers the metrics of sinks. The source is called on every scrape and must not block. */
    public void addSinks(Consumer<SinkMetrics> source) {
        registry.getPrometheusRegistry().register(SinkMetrics.collector(source));
    }

    /** Registers the metrics of the declared groups. */
    public void addGroups(GroupMetrics groups) {
        registry.getPrometheusRegistry().register(groups);
    }

    /** Registers the metrics of the tenants. */
    public void addTenants(TenantMetrics tenants, LongSupplier fallbacks) {
        meters.register(Metric.TENANT_FALLBACKS, fallbacks::getAsLong);
        tenantCounters.limit(tenants.tenantsMax);
        registry.getPrometheusRegistry().register(tenantCounters);
        registry.getPrometheusRegistry().register(tenants);
    }

    /** Registers the metrics of the plugins, which are loaded before this registry exists. */
    public void addPlugins(Meters ofPlugins) {
        registry.getPrometheusRegistry().register(ofPlugins);
    }

    /** Registers the time until a listener's certificate revocation lists (CRLs) expire. */
    public void addRevocationLists(String listener, Supplier<Instant> expire) {
        meters.register(Metric.REVOCATION_LIST_EXPIRY, () -> secondsUntil(expire.get()), listener);
    }

    private static long secondsUntil(Instant moment) {
        return moment.getEpochSecond() - Instant.now().getEpochSecond();
    }

    /** Registers the packet and byte counters of one event loop. */
    public void addTraffic(
            LongSupplier packetsReceived,
            LongSupplier packetsSent,
            LongSupplier bytesReceived,
            LongSupplier bytesSent) {
        meters.register(Metric.PACKETS_RECEIVED, packetsReceived::getAsLong);
        meters.register(Metric.PACKETS_SENT, packetsSent::getAsLong);
        meters.register(Metric.WIRE_RECEIVED_BYTES, bytesReceived::getAsLong);
        meters.register(Metric.WIRE_SENT_BYTES, bytesSent::getAsLong);
    }

    /**
     * Registers the cluster metrics.
     *
     * @param membersNeeded the quorum: the number of members needed to serve clients
     * @param routes the number of Topic Filters in the route table
     */
    public void addCluster(IntSupplier members, IntSupplier membersNeeded, IntSupplier routes) {
        meters.register(Metric.CLUSTER_MEMBERS, members::getAsInt);
        meters.register(Metric.CLUSTER_MEMBERS_NEEDED, membersNeeded::getAsInt);
        meters.register(Metric.ROUTES, routes::getAsInt);
    }

    /**
     * Registers the partition metrics.
     *
     * @param all the number of partitions in the cluster
     * @param owned the number of partitions that this node owns
     * @param underReplicated the number of owned partitions with fewer backups than configured
     */
    public void addPartitions(int all, IntSupplier owned, IntSupplier underReplicated) {
        meters.register(Metric.PARTITIONS, () -> all);
        meters.register(Metric.PARTITIONS_OWNED, owned::getAsInt);
        meters.register(Metric.PARTITIONS_UNDER_REPLICATED, underReplicated::getAsInt);
    }

    /** Registers the counter of the replicas that this node has received in one way. */
    public void addReplicasReceived(String kind, LongSupplier count) {
        meters.register(Metric.REPLICAS_RECEIVED, count::getAsLong, kind);
    }

    /** Registers the gauge for the batches that this node keeps on disk for other nodes. */
    public void addTails(LongSupplier bytes) {
        meters.register(Metric.TAIL_BYTES, bytes::getAsLong);
    }

    /** Registers a gauge for the node's readiness, one for each readiness condition, and the zone risks. */
    public void addHealth(Health health) {
        meters.register(Metric.READY, () -> health.conditions().stream().allMatch(Health.Condition::met) ? 1 : 0);
        for (Health.Condition each : health.conditions()) {
            meters.register(Metric.CONDITION, () -> isMet(health.conditions(), each.name()) ? 1 : 0, each.name());
        }
        meters.register(Metric.ZONE_LOSS_RISK, () -> health.zones().zonesRiskingData(), "data");
        meters.register(Metric.ZONE_LOSS_RISK, () -> health.zones().zonesRiskingQuorum(), "quorum");
    }

    /** Registers the time for which the node's self-test has received no response. */
    public void addSelfTestDelay(DoubleSupplier silentSeconds) {
        meters.register(Metric.UNANSWERED_SECONDS, silentSeconds);
    }

    /** Registers the age of the oldest pending operation of a kind. */
    public void addPending(String operation, LongSupplier millis) {
        meters.register(Metric.OLDEST_PENDING_SECONDS, () -> millis.getAsLong() / 1_000.0, operation);
    }

    public void addExclusions(LongSupplier count, BooleanSupplier isExcluded) {
        meters.register(Metric.EXCLUDED, () -> isExcluded.getAsBoolean() ? 1 : 0);
        meters.register(Metric.EXCLUSIONS, count::getAsLong);
    }

    /** Registers the findings of the health verdict, each as its label values. */
    public void addFindings(Supplier<List<List<String>>> findings) {
        MultiCollector collector = () -> {
            Meters current = new Meters();
            findings.get()
                    .forEach(
                            labels -> current.register(Metric.HEALTH_FINDINGS, () -> 1, labels.toArray(String[]::new)));
            return current.collect();
        };
        registry.getPrometheusRegistry().register(collector);
    }

    /** Registers the offset of the system clock from cluster time. */
    public void addClockOffset(DoubleSupplier offsetSeconds) {
        meters.register(Metric.CLOCK_OFFSET_SECONDS, offsetSeconds);
    }

    /** Registers whether the node could start again with its current files. */
    public void addConfigurationValid(BooleanSupplier isValid) {
        meters.register(Metric.CONFIGURATION_VALID, () -> isValid.getAsBoolean() ? 1 : 0);
    }

    /** Registers the age of the last backup with its limit, and whether this node runs a restore drill. */
    public void addBackups(LongSupplier ageSeconds, LongSupplier limitSeconds, boolean isDrill) {
        meters.register(Metric.BACKUP_AGE_SECONDS, ageSeconds::getAsLong);
        meters.register(Metric.BACKUP_AGE_LIMIT_SECONDS, () -> isDrill ? 0 : limitSeconds.getAsLong());
        meters.register(Metric.DRILL, () -> isDrill ? 1 : 0);
    }

    /** Registers the cluster's format version, which the check before a Helm upgrade reads. */
    public void addFormatVersion(IntSupplier version) {
        meters.register(Metric.FORMAT_VERSION, version::getAsInt);
    }

    /** Registers the agreed cluster size and the replica count of the StatefulSet. */
    public void addScaling(IntSupplier size, IntSupplier wanted) {
        meters.register(Metric.CLUSTER_SIZE, size::getAsInt);
        meters.register(Metric.CLUSTER_SIZE_WANTED, wanted::getAsInt);
    }

    private static boolean isMet(List<Health.Condition> conditions, String name) {
        return conditions.stream().anyMatch(condition -> condition.name().equals(name) && condition.met());
    }

    /** Counts expired sessions. */
    public void countExpiredSessions(long count) {
        sessionsExpired.add(count);
    }

    /** Counts a loss of the lease, after which the node rejoins the cluster as a new incarnation. */
    public void countRestart() {
        restarts.increment();
    }

    /**
     * Counts a slow consumer that was disconnected.
     *
     * @param reason the label value; must have low cardinality
     */
    public void countSlowConsumer(String listener, String reason) {
        meters.counter(Metric.SLOW_READERS_CLOSED, listener, reason).increment();
    }

    /** Registers the number of dropped inter-node messages. Dropping one only delays delivery. */
    public void addLink(LongSupplier dropped) {
        meters.register(Metric.LINK_DROPPED, dropped::getAsLong);
    }

    /**
     * Registers the number of refused connections from other nodes.
     *
     * @param reason the label value; must have low cardinality
     */
    public void addRefusedNodes(String reason, LongSupplier count) {
        meters.register(Metric.NODES_REFUSED, count::getAsLong, reason);
    }

    /** Returns all metrics in the Prometheus text format. */
    public String scrape() {
        return registry.scrape();
    }

    void connection(String listener, String clientId, ConnectionEvent event, ReasonCode reason) {
        switch (event) {
            case CONNECT_REFUSED -> {
                countRefusedConnection(listener, lower(reason.name()));
                recordEvent(listener, clientId, event, reason);
            }
            case CONNECTED -> {
                connections.incrementAndGet();
                recordEvent(listener, clientId, event, reason);
            }
            case DISCONNECTED -> {
                connections.decrementAndGet();
                recordEvent(listener, clientId, event, reason);
            }
            case PUBLISH_REFUSED -> publishRefused(reason, null);
            case RATE_REFUSED ->
                meters.counter(Metric.PUBLISHES_REFUSED, "publish_rate").increment();
            case RATE_DROPPED -> countDropped(DropReason.PUBLISH_RATE, 1);
            case VIOLATION, SUBSCRIPTION_REFUSED, SESSION_WITHOUT_EXPIRY ->
                recordEvent(listener, clientId, event, reason);
        }
    }

    /** Sets whether all user names are redacted in the log and the records of connections, not only recognizable secrets. */
    public void hideUserNames(boolean hidden) {
        userNamesHidden = hidden;
    }

    /** Returns a user name as operators may see it. */
    public String redactUserName(String user) {
        return Redaction.userName(user, userNamesHidden);
    }

    /** Sets whether every connect and disconnect is logged. */
    public void logConnections(boolean on) {
        clientLog.logConnections(on);
    }

    void connected(ClientName client) {
        ClientName shown = RedactedClient.of(client, userNamesHidden);
        clientLog.logConnected(shown);
        history.connected(shown);
    }

    void renewed(ClientName client) {
        history.renewed(RedactedClient.of(client, userNamesHidden));
    }

    void turnedAway(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {
        ClientName shown = RedactedClient.of(client, userNamesHidden);
        String shownDetail = Redaction.tokens(detail);
        clientLog.logEvent(shown, event, reason, shownDetail);
        history.recordEvent(shown, event, reason, shownDetail);
    }

    /** Returns the history of the clients that have connected, or tried to connect, to this node. */
    public ClientHistory history() {
        return history;
    }

    /**
     * Logs an ACL denial, at most once a minute per client and action.
     *
     * @param action publish, subscribe or receive
     * @param topic the topic or Topic Filter
     * @param rule the rule that denied the action, or the empty string if no rule matched
     */
    public void reportNotPermitted(ClientIdentity client, String action, String topic, String rule) {
        clientLog.notPermitted(client, userNamesHidden, action, topic, rule);
        history.denied(client, action, topic, () -> ClientLog.withRedactedUser(rule, client, userNamesHidden));
    }

    /** Sets the session lookup that the takeover log uses to find a client's current address. */
    public void lookUpSessionsIn(Sessions sessions) {
        clientLog.useSessions(sessions);
    }

    /** Returns the number of takeovers of a client id in the current one-minute period. Thread-safe. */
    public int recentTakeovers(String clientId) {
        return clientLog.recentTakeovers(clientId);
    }

    /**
     * Counts a throttled client.
     *
     * @param reason the label value; must have low cardinality
     */
    public void countThrottled(String listener, String reason) {
        meters.counter(Metric.CLIENTS_SLOWED, listener, reason).increment();
    }

    /** Logs the summaries of repeated events. Call this every few seconds. */
    public void logSummaries() {
        clientLog.tick();
        dropLog.tick(System.nanoTime());
    }

    private void recordEvent(String listener, String clientId, ConnectionEvent event, ReasonCode reason) {
        meters.counter(Metric.CONNECTION_EVENTS, listener, lower(event.name()), lower(reason.name()))
                .increment();
        LOG.debug("event={} clientId={} listener={} reason={}", event, clientId, listener, reason);
    }

    /**
     * Counts and logs a connection that was closed on accept because a limit was reached.
     *
     * @param limit the label value; must have low cardinality
     */
    public void reportLimitReached(String listener, String limit) {
        countRefusedConnection(listener, limit);
        clientLog.logLimitReached(listener, limit);
        history.refusedBeforeMqtt(listener, "", RevealedName.NONE, limit, ClientLog.limitReached(limit));
    }

    /**
     * Counts and logs a connection that was refused before MQTT started, for example in the TLS handshake.
     *
     * @param reason the label value; must have low cardinality
     * @param why the cause, including what the client sent
     * @param remedy the suggested fix
     */
    public void reportRefusedBeforeMqtt(
            String listener, String remoteAddress, RevealedName name, String reason, String why, String remedy) {
        countRefusedConnection(listener, reason);
        Refusal refusal = new Refusal(why, remedy);
        RevealedName shown = redacted(name);
        clientLog.refusedBeforeMqtt(listener, remoteAddress, shown, refusal);
        history.refusedBeforeMqtt(listener, remoteAddress, shown, reason, refusal);
    }

    /** Adds a client that the overloaded node has refused to the history. {@link #reportLimitReached} counts and logs it. */
    public void nameBusyClient(String listener, String remoteAddress, RevealedName name) {
        history.refusedBeforeMqtt(listener, remoteAddress, redacted(name), "busy", ClientMessage.NODE_BUSY.refusal());
    }

    private RevealedName redacted(RevealedName name) {
        return new RevealedName(name.clientId(), redactUserName(name.user()));
    }

    /**
     * Counts a connection that was closed on accept or whose CONNECT was refused.
     *
     * @param reason the label value; must have low cardinality
     */
    public void countRefusedConnection(String listener, String reason) {
        meters.counter(Metric.CONNECTIONS_REFUSED, listener, reason).increment();
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    void publishRefused(ReasonCode reason, @Nullable QuotaReason quota) {
        meters.counter(Metric.PUBLISHES_REFUSED, refusalLabel(reason, quota)).increment();
    }

    private static String refusalLabel(ReasonCode reason, @Nullable QuotaReason quota) {
        return lower(quota == null ? reason.name() : quota.name() + "_FULL");
    }

    /** Returns how many messages were dropped for a reason since the process started. */
    public long dropped(DropReason reason) {
        return drops[reason.ordinal()].sum();
    }

    /** Counts dropped messages. */
    public void countDropped(DropReason reason, int count) {
        drops[reason.ordinal()].add(count);
    }

    /** Counts messages evicted from offline sessions and records their Topic Filters for the log. */
    public void reportEvictions(OfflineDropCounts lost) {
        drops[DropReason.ABSENT_SESSION.ordinal()].add(lost.messages());
        dropLog.noteEvicted(lost);
    }

    /** Logs acknowledged messages that were dropped, aggregated per session and minute. Thread-safe. */
    public void logDrop(DropReport drop) {
        dropLog.add(drop, System.nanoTime());
    }

    /** Returns the numbers of messages that groups have dropped on this node, by their filter. Thread-safe. */
    public Map<String, Long> groupDrops() {
        return dropLog.groupDrops();
    }

    /** Returns what a client's Clean Start last discarded from this node's buckets, or null. Thread-safe. */
    public ClientHistory.@Nullable Discard discardedByCleanStart(String clientId) {
        return dropLog.cleanStartOf(clientId, System.nanoTime());
    }

    /** Sets where log lines about dropped messages look up the active value of a numeric configuration key. */
    public void lookUpLimitsIn(ToLongFunction<String> limits) {
        dropLog.lookUpLimitsIn(limits);
    }

    void batchRepeated(String cause) {
        batchRepeats.increment();
        LOG.debug("retrying a batch; cause={}", cause);
    }

    @Override
    public void lease(boolean held) {
        leaseHeld.set(held);
        if (held && !leaseWasHeld.getAndSet(true)) {
            LOG.debug("lease acquired"); // the first lease is a normal part of startup
        } else {
            LOG.info("{}", held ? "lease regained" : "lease lost");
        }
    }

    @Override
    public void lifecycle(String text) {
        LOG.info("{}", text);
    }
}
