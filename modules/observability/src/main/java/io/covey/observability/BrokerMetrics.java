package io.covey.observability;

import io.covey.access.ClientIdentity;
import io.covey.broker.BrokerEvents;
import io.covey.broker.ClientName;
import io.covey.broker.DropReason;
import io.covey.broker.NodeEvents;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.Drop;
import io.covey.bucket.OfflineDropCounts;
import io.covey.bucket.QuotaReason;
import io.covey.connection.ConnectionEvent;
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
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the events of a node for Prometheus, and writes log lines about some of them. Each shard counts its messages on its own event loop
 * ({@link #ofShard}) [counting is cheap]. Any thread may report other events.
 */
public final class BrokerMetrics implements NodeEvents, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.broker");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private volatile List<String> bridgeNames = List.of();
    private final Map<String, BridgeMetrics> bridges = new ConcurrentHashMap<>();
    private final Meters meters = new Meters();
    private final JvmGcMetrics garbageCollection = new JvmGcMetrics();
    private final Map<Integer, ShardMetrics> shards = new ConcurrentHashMap<>();
    private final LongAdder[] drops = new LongAdder[DropReason.values().length];
    private final DropLog dropLog = new DropLog(LOG::warn);
    private final ClientLog clientLog = new ClientLog(LOG::info);
    private final ClientHistory history = new ClientHistory();
    private volatile boolean userNamesHidden;
    private final LongAdder batchRepeats;
    private final LongAdder restarts;
    private final LongAdder sessionsExpired;
    private final AtomicLong connections = new AtomicLong();
    private final AtomicBoolean leaseHeld = new AtomicBoolean();
    private final AtomicBoolean leaseWasHeld = new AtomicBoolean();

    /** Begins with the metrics of the Java virtual machine and the process. */
    public BrokerMetrics() {
        for (DropReason reason : DropReason.values()) {
            drops[reason.ordinal()] = meters.counter(Metric.MESSAGES_DROPPED, lower(reason.name()));
        }
        batchRepeats = meters.counter(Metric.BATCH_REPEATS);
        restarts = meters.counter(Metric.RESTARTS);
        sessionsExpired = meters.counter(Metric.SESSIONS_EXPIRED);
        meters.show(Metric.CONNECTIONS, connections::get);
        meters.show(Metric.LEASE_HELD, () -> leaseHeld.get() ? 1 : 0);
        meters.show(
                Metric.BUILD_INFO,
                () -> 1,
                BuildInfo.running().version(),
                BuildInfo.running().commit(),
                Integer.toString(Runtime.version().feature()));
        registry.getPrometheusRegistry().register(meters);
        registry.config().meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time")); // counts in nanoseconds
        registry.config().meterFilter(renamed("system.cpu.count", "system.cpus")); // for histograms have a count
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

    /** Ends what watches the Java virtual machine, which may live on without the node. */
    @Override
    public void close() {
        dropLog.flush();
        garbageCollection.close();
        registry.close();
    }

    /** The metrics to which other parts of a node add theirs. */
    public Meters meters() {
        return meters;
    }

    @Override
    public BrokerEvents ofShard(int shard) {
        return shards.computeIfAbsent(shard, first -> new ShardMetrics(this, meters));
    }

    /**
     * Adds metrics of the buckets.
     *
     * @param owned the figures of all buckets that this node owns; without backups, so that sums over all nodes count everything once
     * @param oldestQueuedSeconds the age of the oldest message in their queues, or 0
     * @param heldBytes the bytes of all buckets on this node, backups included
     * @param heldBytesMax the bytes beyond which the node refuses publishes
     */
    public void addBuckets(
            Supplier<BucketStatistics> owned,
            DoubleSupplier oldestQueuedSeconds,
            LongSupplier heldBytes,
            long heldBytesMax) {
        meters.show(Metric.SESSIONS, () -> owned.get().sessions().all());
        meters.show(Metric.SESSIONS_CONNECTED, () -> owned.get().sessions().connected());
        meters.show(Metric.SUBSCRIPTIONS, () -> owned.get().subscriptions().plain());
        meters.show(
                Metric.SUBSCRIPTIONS_SHARED, () -> owned.get().subscriptions().shared());
        meters.show(Metric.QUEUE_MESSAGES, () -> owned.get().queues().messages());
        meters.show(Metric.QUEUE_BYTES, () -> owned.get().queues().bytes());
        meters.show(Metric.QUEUE_OLDEST_AGE_SECONDS, oldestQueuedSeconds);
        meters.show(Metric.RETAINED_MESSAGES, () -> owned.get().retained().messages());
        meters.show(Metric.RETAINED_BYTES, () -> owned.get().retained().bytes());
        meters.show(Metric.ORIGINS_FORGOTTEN, () -> owned.get().losses().forgottenOrigins());
        meters.show(Metric.WILLS_PENDING, () -> owned.get().outbox());
        meters.show(Metric.BUCKETS_BYTES, heldBytes::getAsLong);
        meters.show(Metric.BUCKETS_LIMIT_BYTES, () -> heldBytesMax);
    }

    /**
     * Adds metrics of the listeners.
     *
     * @param halfOpen connections that have not sent CONNECT
     * @param outputBytes bytes that wait for clients to read them
     */
    public void addListeners(IntSupplier halfOpen, LongSupplier outputBytes) {
        meters.show(Metric.CONNECTIONS_HALF_OPEN, halfOpen::getAsInt);
        meters.show(Metric.OUTPUT_BYTES, outputBytes::getAsLong);
    }

    /** Adds the time until a certificate expires. It is that of a listener, or of what its name says instead. */
    public void addCertificate(String listener, Supplier<Instant> expires) {
        meters.show(Metric.CERTIFICATE_EXPIRY, () -> secondsUntil(expires.get()), listener);
    }

    /** Takes back what {@link #addCertificate} has added under this name. */
    public void removeCertificate(String listener) {
        meters.hide(Metric.CERTIFICATE_EXPIRY, listener);
    }

    /** Sets the names of the bridges that the cluster has. {@code $SYS} tells the state of the first 64. */
    public void nameBridges(Collection<String> names) {
        bridgeNames = names.stream().sorted().limit(Long.SIZE).toList();
    }

    List<String> bridgeNames() {
        return bridgeNames;
    }

    /** The bridges that this node has connected: one bit for each name. */
    long connectedBridges() {
        long connected = 0;
        List<String> names = bridgeNames;
        for (int i = 0; i < names.size(); i++) {
            BridgeMetrics bridge = bridges.get(names.get(i));
            connected |= bridge != null && bridge.isConnected() ? 1L << i : 0;
        }
        return connected;
    }

    /** The counts of one bridge, which last as long as the process. */
    public BridgeMetrics bridge(String name) {
        return bridges.computeIfAbsent(name, added -> new BridgeMetrics(meters, added));
    }

    /** Adds the time until a listener's revocation lists expire. */
    public void addRevocationLists(String listener, Supplier<Instant> expire) {
        meters.show(Metric.REVOCATION_LIST_EXPIRY, () -> secondsUntil(expire.get()), listener);
    }

    private static long secondsUntil(Instant moment) {
        return moment.getEpochSecond() - Instant.now().getEpochSecond();
    }

    /** Adds the traffic of one event loop. */
    public void addTraffic(
            LongSupplier packetsReceived,
            LongSupplier packetsSent,
            LongSupplier bytesReceived,
            LongSupplier bytesSent) {
        meters.show(Metric.PACKETS_RECEIVED, packetsReceived::getAsLong);
        meters.show(Metric.PACKETS_SENT, packetsSent::getAsLong);
        meters.show(Metric.WIRE_RECEIVED_BYTES, bytesReceived::getAsLong);
        meters.show(Metric.WIRE_SENT_BYTES, bytesSent::getAsLong);
    }

    /**
     * Adds metrics of the cluster.
     *
     * @param membersNeeded how many members the cluster needs to serve clients
     * @param routes how many Topic Filters the route table has
     */
    public void addCluster(IntSupplier members, IntSupplier membersNeeded, IntSupplier routes) {
        meters.show(Metric.CLUSTER_MEMBERS, members::getAsInt);
        meters.show(Metric.CLUSTER_MEMBERS_NEEDED, membersNeeded::getAsInt);
        meters.show(Metric.ROUTES, routes::getAsInt);
    }

    /**
     * Adds metrics of the partitions.
     *
     * @param all how many partitions the cluster has
     * @param owned how many of them this node owns
     * @param underReplicated how many of the owned ones have fewer backups than configured
     */
    public void addPartitions(int all, IntSupplier owned, IntSupplier underReplicated) {
        meters.show(Metric.PARTITIONS, () -> all);
        meters.show(Metric.PARTITIONS_OWNED, owned::getAsInt);
        meters.show(Metric.PARTITIONS_UNDER_REPLICATED, underReplicated::getAsInt);
    }

    /** Adds a metric for the node's readiness and one for each condition. */
    public void addHealth(Health health) {
        meters.show(Metric.READY, () -> health.conditions().stream().allMatch(Health.Condition::met) ? 1 : 0);
        for (Health.Condition each : health.conditions()) {
            meters.show(Metric.CONDITION, () -> isMet(health.conditions(), each.name()) ? 1 : 0, each.name());
        }
    }

    /** Adds the time for which the node has not answered its own test clients. */
    public void addSilence(DoubleSupplier silentSeconds) {
        meters.show(Metric.UNANSWERED_SECONDS, silentSeconds);
    }

    /** Adds how far the machine's clock is ahead of the cluster's time. */
    public void addClockOffset(DoubleSupplier offsetSeconds) {
        meters.show(Metric.CLOCK_OFFSET_SECONDS, offsetSeconds);
    }

    private static boolean isMet(List<Health.Condition> conditions, String name) {
        return conditions.stream().anyMatch(condition -> condition.name().equals(name) && condition.met());
    }

    /** Counts expired sessions. */
    public void countExpiredSessions(long count) {
        sessionsExpired.add(count);
    }

    /** Counts that the node has lost its lease and begins a new incarnation. */
    public void countRestart() {
        restarts.increment();
    }

    /**
     * Counts a client that was closed because it did not read.
     *
     * @param reason one of a few words, since it becomes a label
     */
    public void countSlowReader(String listener, String reason) {
        meters.counter(Metric.SLOW_READERS_CLOSED, listener, reason).increment();
    }

    /** Adds how many messages between nodes were dropped. Such a loss only delays deliveries. */
    public void addLink(LongSupplier dropped) {
        meters.show(Metric.LINK_DROPPED, dropped::getAsLong);
    }

    /**
     * Adds how many connections of other nodes were refused.
     *
     * @param reason one of a few words, since it becomes a label
     */
    public void addRefusedNodes(String reason, LongSupplier count) {
        meters.show(Metric.NODES_REFUSED, count::getAsLong, reason);
    }

    /** The page that Prometheus reads. */
    public String scrape() {
        return registry.scrape();
    }

    void connection(String listener, String clientId, ConnectionEvent event, ReasonCode reason) {
        switch (event) {
            case DROPPED_SLOW_READER -> countDropped(DropReason.SLOW_READER, 1);
            case DROPPED_QUEUE_FULL -> countDropped(DropReason.QUEUE_FULL, 1);
            case DROPPED_EXPIRED -> countDropped(DropReason.EXPIRED, 1);
            case DROPPED_TOO_LARGE -> countDropped(DropReason.TOO_LARGE, 1);
            case DROPPED_NOT_AUTHORIZED -> countDropped(DropReason.NOT_AUTHORIZED, 1);
            case CONNECT_REFUSED -> {
                countRefusedConnection(listener, lower(reason.name()));
                tell(listener, clientId, event, reason);
            }
            case CONNECTED -> {
                connections.incrementAndGet();
                tell(listener, clientId, event, reason);
            }
            case DISCONNECTED -> {
                connections.decrementAndGet();
                tell(listener, clientId, event, reason);
            }
            case PUBLISH_REFUSED -> publishRefused(reason, null);
            case RATE_REFUSED ->
                meters.counter(Metric.PUBLISHES_REFUSED, "publish_rate").increment();
            case RATE_DROPPED -> countDropped(DropReason.PUBLISH_RATE, 1);
            case VIOLATION, SUBSCRIPTION_REFUSED, SESSION_WITHOUT_EXPIRY -> tell(listener, clientId, event, reason);
        }
    }

    /** Sets whether all user names are redacted in the log and the client history, not only recognizable secrets. */
    public void hideUserNames(boolean hidden) {
        userNamesHidden = hidden;
    }

    void connected(ClientName client) {
        history.connected(RedactedClient.of(client, userNamesHidden));
    }

    void turnedAway(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {
        ClientName shown = RedactedClient.of(client, userNamesHidden);
        String shownDetail = Redaction.tokens(detail);
        clientLog.turnedAway(shown, event, reason, shownDetail);
        history.turnedAway(shown, event, reason, shownDetail);
    }

    /** What this node remembers of the clients that have connected to it, or tried to. */
    public ClientHistory history() {
        return history;
    }

    /**
     * Logs that the access rules did not allow a client something. Logs each client and action once a minute.
     *
     * @param action publish or subscribe
     * @param topic the topic or filter
     * @param rule the rule that decided, or the empty string if none allows it
     */
    public void reportNotPermitted(ClientIdentity client, String action, String topic, String rule) {
        clientLog.notPermitted(client, userNamesHidden, action, topic, rule);
    }

    /** Lets the log ask which connection has a client id. */
    public void lookUpSessionsIn(Sessions sessions) {
        clientLog.ask(sessions);
    }

    /** How often a connection of this client id was ended by another one within the last minute. From any thread. */
    public int takeoversLately(String clientId) {
        return clientLog.takeoversLately(clientId);
    }

    /**
     * Counts that the node has slowed a client down.
     *
     * @param reason one of a few words, since it becomes a label
     */
    public void countSlowed(String listener, String reason) {
        meters.counter(Metric.CLIENTS_SLOWED, listener, reason).increment();
    }

    /** Writes log lines that sum up repeated events. To be called every few seconds. */
    public void logRepetitions() {
        clientLog.tick();
        dropLog.tick(System.nanoTime());
    }

    private void tell(String listener, String clientId, ConnectionEvent event, ReasonCode reason) {
        meters.counter(Metric.CONNECTION_EVENTS, listener, lower(event.name()), lower(reason.name()))
                .increment();
        LOG.debug("event={} clientId={} listener={} reason={}", event, clientId, listener, reason);
    }

    /**
     * Counts and logs a connection that was closed at once because a limit was reached.
     *
     * @param limit one of a few words, since it becomes a label
     */
    public void reportNotAccepted(String listener, String limit) {
        countRefusedConnection(listener, limit);
        clientLog.notAccepted(listener, limit);
        history.notReached(listener, "", limit, ClientLog.limitReached(limit));
    }

    /**
     * Counts and logs a refused request to a WebSocket listener.
     *
     * @param reason one of a few words, since it becomes a label
     * @param why the reason in a sentence, with what the client has sent
     * @param remedy what the operator can do
     */
    public void reportNotReached(String listener, String remoteAddress, String reason, String why, String remedy) {
        countRefusedConnection(listener, reason);
        Refusal refusal = new Refusal(why, remedy);
        clientLog.notReached(listener, remoteAddress, refusal);
        history.notReached(listener, remoteAddress, reason, refusal);
    }

    /**
     * Counts a connection that was closed at once, or whose CONNECT was refused.
     *
     * @param reason one of a few words, since it becomes a label
     */
    public void countRefusedConnection(String listener, String reason) {
        meters.counter(Metric.CONNECTIONS_REFUSED, listener, reason).increment();
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    void publishRefused(ReasonCode reason, @Nullable QuotaReason shortage) {
        String why = shortage == null ? reason.name() : shortage.name() + "_FULL";
        meters.counter(Metric.PUBLISHES_REFUSED, lower(why)).increment();
    }

    /** Counts dropped messages. */
    public void countDropped(DropReason reason, int count) {
        drops[reason.ordinal()].add(count);
    }

    /** Counts messages that were evicted from offline sessions, and notes their filters for the log. */
    public void reportAbsentLosses(OfflineDropCounts lost) {
        drops[DropReason.ABSENT_SESSION.ordinal()].add(lost.messages());
        dropLog.noteEvicted(lost);
    }

    /** Logs acknowledged messages that were dropped, aggregated per session and minute. From any thread. */
    public void logDrop(Drop drop) {
        dropLog.add(drop, System.nanoTime());
    }

    /** Sets where log lines about dropped messages look up the active value of a numeric configuration key. */
    public void lookUpLimitsIn(ToLongFunction<String> limits) {
        dropLog.lookUpLimitsIn(limits);
    }

    void batchRepeated(String cause) {
        batchRepeats.increment();
        LOG.debug("a batch is repeated: {}", cause);
    }

    @Override
    public void lease(boolean held) {
        leaseHeld.set(held);
        if (held && !leaseWasHeld.getAndSet(true)) {
            LOG.debug("lease held"); // as each node does once, before it is ready
        } else {
            LOG.info("{}", held ? "lease regained" : "lease lost");
        }
    }

    @Override
    public void lifecycle(String text) {
        LOG.info("{}", text);
    }
}
