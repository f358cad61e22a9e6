package io.covey.cluster.node;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.cluster.ClusterListener;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.DaemonThreads;
import io.covey.cluster.PeriodicTask;
import io.covey.cluster.exclusion.ExclusionMonitor;
import io.covey.cluster.exclusion.MemberVitals;
import io.covey.cluster.link.EventBusCluster;
import io.covey.cluster.link.EventBusNodeLink;
import io.covey.cluster.link.EventBusProbes;
import io.covey.cluster.link.FrameTunnel;
import io.covey.cluster.link.TransportSecurity;
import io.covey.cluster.membership.BackupCount;
import io.covey.cluster.membership.ClusterWideSettings;
import io.covey.cluster.membership.HazelcastMembership;
import io.covey.cluster.membership.MemberAddresses;
import io.covey.cluster.placement.OwnerBalancer;
import io.covey.cluster.placement.ZonePolicy;
import io.covey.cluster.recovery.Formation;
import io.covey.cluster.recovery.LostPartitionRecovery;
import io.covey.cluster.recovery.PowerLossWait;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.PartitionHost;
import io.covey.cluster.replication.ReplicaCheck;
import io.covey.cluster.replication.ReplicaTransfers;
import io.covey.cluster.replication.SnapshotQuery;
import io.covey.cluster.scaling.DataMemberPromotion;
import io.covey.cluster.scaling.LayoutMonitor;
import io.covey.cluster.scaling.NodeRemoval;
import io.covey.cluster.scaling.PartitionDrain;
import io.covey.cluster.scaling.StaleFileCleaner;
import io.covey.cluster.scaling.StopSafety;
import io.covey.control.EventLoop;
import io.covey.control.FormatStatus;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.control.SteadyClock;
import io.covey.control.ZoneStatus;
import io.covey.grid.GridMember;
import io.covey.grid.HazelcastClock;
import io.covey.grid.RefusedMembers;
import io.covey.grid.SecureMemberFactory;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.HaltSwitch;
import io.covey.local.ProcessClock;
import io.covey.local.QueueSpill;
import io.covey.local.SnapshotRequest;
import io.covey.routing.ShardAddress;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process as a cluster node: a Hazelcast member that holds a share of the buckets, and a Vert.x instance whose
 * event bus reaches the other nodes.
 *
 * <table><caption>Lifecycle</caption>
 * <tr><td>{@link #start}</td><td>joins or forms the cluster; blocks until Hazelcast and Vert.x are running</td></tr>
 * <tr><td>{@link #attach}</td><td>connects the broker of this incarnation, which receives all events from then
 * on</td></tr>
 * <tr><td>{@link #begin}</td><td>starts a new incarnation. The member stays in the cluster and keeps its buckets: if
 * members left when their lease expired, a brief network outage could remove all replicas</td></tr>
 * <tr><td>{@link #drain}</td><td>migrates the buckets to other members while the node serves the remaining
 * ones</td></tr>
 * <tr><td>{@link #stop}</td><td>migrates what is left and leaves the cluster</td></tr></table>
 *
 * <p>Blocking methods must not be called on an event loop.
 */
public final class ClusterNode {
    private static final long START_SECONDS_MAX = 60;
    /** How long startup waits for DNS to resolve a quorum of member names. */
    private static final int NAMES_SECONDS_MAX = 5;

    private static final long VERTX_STOP_SECONDS_MAX = 5;
    private static final long REPLICA_POLL_MILLIS = 1_000;
    private static final int EVENT_BUS_CONNECT_MILLIS_MAX = 2_000;
    private static final String MERGED = "rejoined the cluster after a split brain";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.ClusterNode");

    static {
        // With the wall clock, Hazelcast would treat heartbeats as stale after a clock step, and the oldest member
        // would change the cluster time.
        HazelcastClock.install(ProcessClock.time()::millis);
    }

    private final ClusterSettings settings;
    private final TransportSecurity security;
    private final RefusedMembers refusedMembers = new RefusedMembers();
    private final String nodeId = UUID.randomUUID().toString();
    private final PartitionHost host;
    private final HazelcastInstance hazelcast;
    private final HazelcastBuckets buckets;
    private final HazelcastMembership membership;
    private final Formation formation;
    private final StaleFileCleaner staleFileCleaner;
    private final LostPartitionRecovery recovery;
    private final ReplicaCheck replicas;
    private final PeriodicTask replicaWatch;
    private final DataMemberPromotion promotion;
    private final PartitionDrain drain;
    private final LayoutMonitor layout;
    private final StopSafety stopSafety;
    private final PeriodicTask stopSafetyWatch;
    private final ExclusionMonitor exclusion;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.create(task, "covey-cluster"));
    private volatile @Nullable Vertx vertx;
    private volatile @Nullable EventBusNodeLink link;
    private volatile @Nullable ClusterListener listener;
    private volatile boolean stopping;

    /**
     * Whether a merge finished while no listener was attached. This and the next two fields belong to the cluster
     * thread.
     */
    private boolean mergePending;

    private @Nullable ClusterListener attachedListener;
    /** Whether the listener has been notified that its node may start. */
    private boolean begun;

    private ClusterNode(
            ClusterSettings configured,
            int eventLoops,
            long incarnation,
            ClusterStorage storage,
            BucketMemoryTracker load,
            HaltSwitch haltSwitch) {
        ClusterSettings own = BackupCount.beforeJoin(configured, storage);
        this.security = new TransportSecurity(own);
        host = new PartitionHost(own, incarnation, load, haltSwitch, storage);
        warnIfUnauthenticated(own);
        awaitNames(own);
        Config config = HazelcastConfiguration.of(own, eventLoops, incarnation, nodeId, host);
        hazelcast = join(own, config);
        settings = BackupCount.afterJoin(own, hazelcast, storage);
        host.setReplication(settings.buckets());
        host.joined(hazelcast);
        GridMember.of(hazelcast)
                .setPlacementPolicy(new ZonePolicy(
                        settings.buckets().backupCount(), host.chunkExchange()::balancedTable, host::isFormed));
        buckets = new HazelcastBuckets(
                hazelcast,
                settings.buckets().partitionCount(),
                settings.timing().backupTimeoutMillis());
        membership = new HazelcastMembership(hazelcast, host, nodeId, thread, settings, buckets::memberLeft);
        formation = new Formation(
                hazelcast,
                buckets,
                settings,
                storage,
                nodeId,
                earlier -> onThread(() -> formed(earlier)),
                foreign -> haltSwitch.halt(String.valueOf(foreign.getMessage()), foreign));
        replicas = new ReplicaCheck(buckets, host);
        recovery = new LostPartitionRecovery(
                buckets,
                membership,
                settings,
                storage,
                nodeId,
                gone -> onThread(() -> membership.earlier(gone)),
                () -> onThread(this::startIfRecovered),
                formation,
                replicas);
        replicaWatch = new PeriodicTask("covey-replicas", REPLICA_POLL_MILLIS, unlessExcluded(replicas::checkOwned));
        layout = new LayoutMonitor(buckets, host, membership::agreedNodes);
        host.chunkExchange().use(layout);
        stopSafety = new StopSafety(
                hazelcast, host, layout, replicas, () -> exclusion().stopBlocker());
        stopSafetyWatch = new PeriodicTask("covey-stop-safety", REPLICA_POLL_MILLIS, unlessExcluded(this::pollLayout));
        promotion = new DataMemberPromotion(
                hazelcast, () -> host.mayOwn(hazelcast) || recovery.hasNewerReplicas(), formation::renew);
        drain = new PartitionDrain(hazelcast, nodeId, replicas, promotion, host);
        staleFileCleaner = new StaleFileCleaner(buckets, host, () -> recovery.counts() && !drain.keepsFiles());
        exclusion = new ExclusionMonitor(
                GridMember.of(hazelcast),
                settings,
                new MemberVitals(buckets, host, membership, recovery),
                this::onThread,
                reason -> notifyListener(attached -> attached.restart(reason)));
        hazelcast.getLifecycleService().addLifecycleListener(this::lifecycle);
    }

    /**
     * Starts a Hazelcast member without a disk, and a clustered Vert.x instance on top of it.
     *
     * @param incarnation a random 63-bit number that is never reused
     * @param load receives the sizes of this member's buckets
     * @param options the Vert.x options; this method sets the event bus address
     * @param extras customizes the Vert.x builder, for example with metrics
     * @param haltSwitch halts the process when a bucket fails
     * @throws IllegalStateException with a one-line message if the node cannot start, for example because a port is in
     *     use
     */
    public static ClusterNode start(
            ClusterSettings settings,
            long incarnation,
            BucketMemoryTracker load,
            VertxOptions options,
            UnaryOperator<VertxBuilder> extras,
            HaltSwitch haltSwitch) {
        return start(settings, incarnation, ClusterStorage.none(), load, options, extras, haltSwitch);
    }

    /**
     * Starts a Hazelcast member with the given storage, and a clustered Vert.x instance on top of it.
     *
     * @param storage closed by the caller after {@link #stop}
     */
    public static ClusterNode start(
            ClusterSettings settings,
            long incarnation,
            ClusterStorage storage,
            BucketMemoryTracker load,
            VertxOptions options,
            UnaryOperator<VertxBuilder> extras,
            HaltSwitch haltSwitch) {
        ClusterNode node =
                new ClusterNode(settings, options.getEventLoopPoolSize(), incarnation, storage, load, haltSwitch);
        try {
            node.exclusion.start();
            node.host.format().check(node.hazelcast.getCluster().getMembers());
            ClusterWideSettings.check(node.settings, node.hazelcast);
            node.promotion.runIfNotFormed(node.formation::checkDirectory);
            node.startVertx(options, extras);
        } catch (RuntimeException failure) {
            node.terminate();
            throw failure;
        }
        node.membership.start();
        node.layout.start();
        DaemonThreads.create(node.formation, "covey-formation").start();
        DaemonThreads.create(node.promotion, "covey-promotion").start();
        return node;
    }

    /** Logs a warning if other hosts can reach the cluster ports and need no secret to join. */
    public static void warnIfUnauthenticated(ClusterSettings settings) {
        ClusterSettings.Secret secret = settings.secret();
        if (secret != null && secret.isRequired()
                || HazelcastConfiguration.address(settings).isLoopbackAddress()) {
            return;
        }
        LOG.warn(
                "the cluster ports are unauthenticated: any host that reaches them can join, and read and change all"
                        + " data; host={} ports={},{}; {} (docs/guides/secure/cluster-security.md)",
                settings.address().host(),
                settings.address().port(),
                settings.address().eventBusPort(),
                secret == null
                        ? "set cluster.secret on every node"
                        : "remove cluster.secret-required=false once every node has the secret");
    }

    private void pollLayout() throws InterruptedException {
        stopSafety.poll();
        if (stopSafety.temporaryBlocker().isEmpty()) {
            OwnerBalancer.moveOne(GridMember.of(hazelcast), settings.buckets());
        }
    }

    /** Suspends a task whose requests would pile up behind a hung disk. */
    private PeriodicTask.Task unlessExcluded(PeriodicTask.Task task) {
        return () -> {
            if (!GridMember.of(hazelcast).fence().isIsolated()) {
                task.run();
            }
        };
    }

    private static void awaitNames(ClusterSettings settings) {
        new MemberAddresses(
                        com.hazelcast.logging.Logger.getLogger("io.covey.cluster.MemberAddresses"),
                        settings.members().addresses(),
                        settings.address().port(),
                        HazelcastConfiguration.address(settings))
                .await(settings.formationQuorum(), NAMES_SECONDS_MAX);
    }

    private HazelcastInstance join(ClusterSettings settings, Config config) {
        try {
            return SecureMemberFactory.start(
                    config, security.secret(), security.memberEncryption(), refusedMembers, host.format()::admit);
        } catch (RuntimeException failure) {
            thread.shutdownNow();
            throw new IllegalStateException(
                    "cannot start the cluster listener at " + settings.address().host() + ":"
                            + settings.address().port() + ": " + failure.getMessage(),
                    failure);
        }
    }

    private void startVertx(VertxOptions options, UnaryOperator<VertxBuilder> extras) {
        // A second lookup of cluster.host could return another address than the one that the member has announced.
        InetAddress own =
                hazelcast.getCluster().getLocalMember().getSocketAddress().getAddress();
        options.getEventBusOptions()
                .setHost(own.getHostAddress())
                .setPort(settings.address().eventBusPort())
                // Otherwise a connection attempt during a network partition would block all messages for a minute
                // afterwards.
                .setConnectTimeout(EVENT_BUS_CONNECT_MILLIS_MAX)
                .setClusterPingInterval(TimeUnit.SECONDS.toMillis(2))
                .setClusterPingReplyInterval(TimeUnit.SECONDS.toMillis(5));
        security.configure(options.getEventBusOptions());
        EventBusCluster addresses = new EventBusCluster(hazelcast);
        Vertx started = within(
                START_SECONDS_MAX,
                extras.apply(Vertx.builder().with(options).withClusterManager(addresses))
                        .buildClustered()
                        .toCompletionStage()
                        .toCompletableFuture(),
                "the event bus cannot start at " + settings.address().host() + ":"
                        + settings.address().eventBusPort());
        vertx = started;
        EventBusNodeLink bus = new EventBusNodeLink(
                started, membership, host, security.frameAuthenticator(), new FrameTunnel(hazelcast), this::received);
        CompletableFuture<Boolean> listening = new CompletableFuture<>();
        bus.start(nodeId, failure -> {
            if (failure == null) {
                listening.complete(true);
            } else {
                listening.completeExceptionally(failure);
            }
        });
        within(START_SECONDS_MAX, listening, "the event bus failed to listen");
        link = bus;
        exclusion.useEventBus(new EventBusProbes(
                bus,
                addresses,
                security.frameAuthenticator(),
                hazelcast.getCluster().getLocalMember()));
    }

    private static <T> T within(long secondsMax, CompletableFuture<T> future, String errorMessage) {
        try {
            return future.get(secondsMax, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            throw new IllegalStateException(errorMessage + ": " + failure.getMessage(), failure);
        } catch (TimeoutException timeout) {
            throw new IllegalStateException(errorMessage + " within " + secondsMax + " s", timeout);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(errorMessage + ": interrupted", interrupted);
        }
    }

    /** Returns the Vert.x instance on which this node runs. */
    public Vertx vertx() {
        return Objects.requireNonNull(vertx);
    }

    /**
     * Creates a bucket gateway for a shard of the current incarnation. Responses arrive on the shard's event loop.
     * Thread-safe.
     */
    public BucketGateway gateway(EventLoop loop) {
        return buckets.gateway(loop);
    }

    /** Returns the link to other nodes and to the other shards of this node. */
    public NodeLink link() {
        return Objects.requireNonNull(link);
    }

    /**
     * Returns the number of inter-node messages dropped since startup. A drop causes delay but no loss [persist before
     * delivery].
     * Thread-safe.
     */
    public long linkDropped() {
        EventBusNodeLink bus = link;
        return bus == null ? 0 : bus.dropped();
    }

    /** Returns the counts of member connections that this node refused. Thread-safe. */
    public RefusedMembers refusedMembers() {
        return refusedMembers;
    }

    /**
     * Returns the cluster clock, which follows the oldest member. A node must hold this clock while it serves clients.
     */
    public SteadyClock clock() {
        return host.clock();
    }

    /**
     * Attaches the broker of the current incarnation. Its listener receives the current state and all later changes.
     * Thread-safe.
     *
     * @param bucketTerm maps the number of the view with the latest departure to the term under which the node may
     *     currently change the buckets that it owns, or to {@link ApplyContext#NO_TERM}. Partition threads call it
     *     twice per batch [lease required to serve]
     */
    public void attach(LongUnaryOperator bucketTerm, ClusterListener attached) {
        host.setBucketTerm(bucketTerm);
        listener = attached;
        onThread(() -> {
            attachedListener = attached;
            begun = false;
            membership.attach(attached);
            if (mergePending) {
                mergePending = false;
                attached.restart(MERGED);
            } else {
                startIfRecovered();
            }
        });
    }

    /** Makes a joining member take no partitions while its node loads the routes, unless it is needed as a backup. */
    public void awaitRoutes(BooleanSupplier hasRoutes) {
        promotion.deferWhile(() -> !hasRoutes.getAsBoolean()
                && !recovery.hasNewerReplicas()
                && recovery.lost() == 0
                && host.areAllWritable(hazelcast));
    }

    /**
     * Starts a new incarnation in the same member. The old listener receives no more events, and owners reject batches
     * of the old incarnation once they learn of the change. Blocks until the cluster map has the new incarnation.
     *
     * @throws IllegalStateException if the map could not be updated; the caller should retry
     */
    public void begin(long incarnation) {
        listener = null;
        buckets.forgetGateways();
        host.begin(incarnation);
        host.clock().release(); // the next incarnation has not read the time yet
        onThread(() -> {
            attachedListener = null;
            membership.detach();
        });
        try {
            formation.adoptTime();
            membership.announce(incarnation);
        } catch (RuntimeException failure) {
            throw new IllegalStateException(
                    "cannot register the node's new incarnation with the cluster: " + failure, failure);
        }
        membership.schedulePoll();
    }

    /**
     * Migrates the buckets to other members and leaves the cluster. After {@code millisMax}, leaves without finishing.
     * Blocks and closes Vert.x, so it must not run on a Vert.x thread.
     */
    public void stop(long millisMax) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        endWatching();
        closeVertx();
        Thread leaving =
                DaemonThreads.create(() -> hazelcast.getLifecycleService().shutdown(), "covey-leave");
        leaving.start();
        try {
            leaving.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (leaving.isAlive()) {
            LOG.warn(
                    "timed out migrating partitions to other nodes, leaving the cluster anyway; timeoutMillis={}",
                    millisMax);
        }
        terminate();
    }

    /** Stops all background threads and detaches the listener. */
    private void endWatching() {
        stopping = true;
        listener = null;
        formation.stop();
        promotion.stop();
        staleFileCleaner.stop();
        replicaWatch.stop();
        stopSafetyWatch.stop();
        recovery.stop();
        host.spill().close();
    }

    /** Leaves the cluster immediately, without migrating buckets. The process keeps running. */
    public void terminate() {
        endWatching();
        exclusion.stop();
        hazelcast.getLifecycleService().terminate();
        thread.shutdownNow();
        host.chunkExchange().close();
        host.snapshots().close();
        host.replicas().close();
        closeVertx();
    }

    /**
     * Waits until this drained node may stop voting, for one lease duration per node that leaves before it.
     *
     * @return why it must not, or the empty string
     * @throws InterruptedException when interrupted
     */
    public String awaitTurnToLeave() throws InterruptedException {
        try {
            return membership.awaitTurnToLeave();
        } catch (HazelcastException unavailable) {
            return "the other nodes are unreachable: " + unavailable.getMessage();
        }
    }

    /**
     * Removes this drained node from the agreed cluster size. Blocks, for up to one lease duration if another node has
     * just left.
     *
     * @return false if the size could not be changed, as when all other nodes have stopped meanwhile
     * @throws InterruptedException when interrupted
     */
    public boolean recordDrained() throws InterruptedException {
        try {
            boolean hasShrunk = membership.recordDrained();
            if (hasShrunk) {
                recovery.recordDrained();
            }
            return hasShrunk;
        } catch (HazelcastException unavailable) {
            LOG.warn("cannot remove this node from the cluster size; reason={}", unavailable.getMessage());
            return false;
        }
    }

    /** Returns the drain that migrates this member's buckets while the node keeps serving. */
    public PartitionDrain drain() {
        return drain;
    }

    /**
     * Describes what is missing until every partition is fully replicated and this member holds its share. Returns the
     * empty string if nothing is. Blocks for up to two seconds.
     */
    public String replicasBehind() {
        String waitsFor = waitsFor();
        if (!waitsFor.isEmpty()) {
            return waitsFor;
        }
        int copies = settings.buckets().partitionCount() * (settings.buckets().backupCount() + 1);
        if (replicas.heldHere() == 0 && hazelcast.getCluster().getMembers().size() <= copies) {
            return "no partition has migrated to this node yet";
        }
        return replicas.behind();
    }

    /**
     * Describes what the node waits for before it can start: cluster formation, or owners adopting its newer replicas.
     * Returns the empty string if it is not waiting. Thread-safe.
     */
    public String waitsFor() {
        String forming = formation.status();
        return forming.isEmpty() ? recovery.status() : forming;
    }

    /**
     * Returns the number of partitions whose replicas are all unavailable. Only the oldest member and members with
     * recovered replicas know it. Thread-safe.
     */
    public int lostPartitions() {
        return recovery.lost();
    }

    /** Returns which disks the lost partitions wait for after a power failure, or null. Thread-safe. */
    public @Nullable PowerLossWait powerLossWait() {
        return recovery.powerLossWait();
    }

    /** Returns the number of partitions that this member owns. Thread-safe. */
    public int ownedPartitions() {
        return buckets.owned();
    }

    /**
     * Returns the number of owned partitions that may have a missing or lagging backup, plus the replicas here that
     * lack spilled messages. A migrated partition counts for a few seconds, until its replicas have been checked.
     * Thread-safe.
     */
    public int underReplicatedPartitions() {
        return replicas.behindHere() + host.spill().statistics().incompletePartitions();
    }

    /** Returns the name of a member, or its incarnation number if it is unknown. Thread-safe. */
    public String nameOf(long incarnation) {
        return membership.nameOf(incarnation);
    }

    /** Returns how often this member has received a replica in the given way. Thread-safe. */
    public long replicasReceived(ReplicaTransfers.Kind kind) {
        return host.replicas().received(kind);
    }

    /** Returns the number of replicas of each partition. Thread-safe. */
    public int replicationFactor() {
        return host.backupCount() + 1;
    }

    /** Returns the size of the tails that this member keeps on disk for other nodes. Thread-safe. */
    public long tailBytes() {
        return host.replicas().tailBytes();
    }

    /** Returns the cluster's zones and what the loss of each would cost. Thread-safe. */
    public ZoneStatus zones() {
        return membership.zones();
    }

    /** Returns the object that removes dead nodes from the cluster size. */
    public NodeRemoval removal() {
        return new NodeRemoval(hazelcast, settings, recovery, replicas, stopSafety);
    }

    /** Returns the agreed cluster size, or 0 if it is not known yet. Thread-safe. */
    public int agreedNodes() {
        return membership.agreedNodes();
    }

    /** Sets how many nodes the operator runs, or 0 if that is unknown. Thread-safe. */
    public void setWantedNodes(int nodes) {
        formation.setWantedNodes(nodes);
    }

    /** Applies the secret, the event bus certificate and a raised format limit of reloaded settings. Blocks. */
    public void reconfigure(ClusterSettings now) {
        security.rotate(now, vertx().eventBus());
        host.format().raiseLimit(now.formatLimit());
    }

    /** Returns the cluster's format version as this member knows it. Thread-safe. */
    public FormatStatus format() {
        return host.format().status();
    }

    public ExclusionMonitor exclusion() {
        return exclusion;
    }

    public StopSafety stopSafety() {
        return stopSafety;
    }

    public QueueSpill spill() {
        return host.spill();
    }

    /** Announces to all members whether this member's disk is full. Thread-safe. */
    public void storageFull(boolean now) {
        membership.announceFull(now);
    }

    /** For tests: returns whether this member's disk may hold data of a partition. */
    public boolean mayHoldOnDisk(int partition) {
        return host.storage().mayHold(partition);
    }

    /** For tests: fetches a copy of a partition's bucket from its owner, or returns null if there is none. Blocks. */
    public @Nullable Bucket copy(int partition) {
        return buckets.copy(partition);
    }

    /** Returns the members that take part in an online backup. */
    public List<SnapshotRequest.Target> backupMembers() {
        return SnapshotQuery.members(GridMember.of(buckets.member()));
    }

    public HazelcastBuckets buckets() {
        return buckets;
    }

    private void closeVertx() {
        exclusion.useEventBus(null);
        Vertx running = vertx;
        vertx = null;
        if (running != null) {
            try {
                running.close().toCompletionStage().toCompletableFuture().get(VERTX_STOP_SECONDS_MAX, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException failure) {
                LOG.warn("Vert.x did not close in time: {}", failure.toString());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void formed(List<Long> earlier) {
        membership.formed();
        if (!earlier.isEmpty()) {
            membership.earlier(earlier);
        }
        replicaWatch.start();
        stopSafetyWatch.start();
        staleFileCleaner.start();
        recovery.start(formation.tookPart());
    }

    /**
     * Starts the incarnation once the owners have all replicas that this member recovered. From then on it votes on
     * leases.
     */
    private void startIfRecovered() {
        if (attachedListener != null && !begun && recovery.counts()) {
            begun = true;
            attachedListener.formed();
        }
    }

    private void received(ShardAddress target, NodeMessage message) {
        ClusterListener attached = listener;
        // During a merge the node must not respond, because its vote would count on the side that it is joining.
        if (attached != null && recovery.counts()) {
            attached.message(target, message);
        }
    }

    public void lifecycle(LifecycleEvent event) {
        LifecycleState state = event.getState();
        formation.setMerging(state == LifecycleState.MERGING);
        if (state == LifecycleState.MERGING) {
            // This node must not change any bucket until its next incarnation has a lease.
            host.setBucketTerm(PartitionHost.NO_BUCKET_TERM);
            recovery.merging();
        } else if (state == LifecycleState.MERGED) {
            recovery.merged();
            onThread(this::merged);
        } else if (state == LifecycleState.SHUTDOWN && !stopping) {
            notifyListener(attached -> attached.ended("the Hazelcast member shut down unexpectedly"));
        }
    }

    private void merged() {
        try {
            host.format().check(hazelcast.getCluster().getMembers());
            ClusterWideSettings.check(settings, hazelcast);
        } catch (IllegalStateException different) {
            notifyListener(attached -> attached.ended(String.valueOf(different.getMessage())));
            return;
        }
        // The other side does not know the incarnation that this node announced during the split, so it needs a new
        // one. The listener is read once; attach() notifies one that arrives later.
        ClusterListener attached = listener;
        mergePending = attached == null;
        if (attached != null) {
            attached.restart(MERGED);
        }
    }

    private void notifyListener(Consumer<ClusterListener> what) {
        ClusterListener attached = listener;
        if (attached != null) {
            what.accept(attached);
        }
    }

    private void onThread(Runnable task) {
        try {
            thread.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException | Error defect) {
                    LOG.error("unexpected error in a task on the cluster thread", defect);
                }
            });
        } catch (RejectedExecutionException stopped) {
            LOG.debug("task skipped: the node has stopped");
        }
    }
}
