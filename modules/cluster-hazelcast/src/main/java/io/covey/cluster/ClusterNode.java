package io.covey.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import io.covey.broker.BucketGateway;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.control.SteadyClock;
import io.covey.grid.ClusterSecret;
import io.covey.grid.GridTime;
import io.covey.grid.GuardedMember;
import io.covey.grid.RefusedMembers;
import io.covey.local.BucketLoad;
import io.covey.local.HaltSwitch;
import io.covey.local.ProcessClock;
import io.covey.routing.ShardAddress;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.PfxOptions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process as a node of a cluster. It has a Hazelcast member with its share of the buckets, and a Vert.x instance whose event bus reaches the other nodes.
 *
 * <table><caption>Life</caption>
 * <tr><td>{@link #start}</td><td>joins, or forms, the cluster; blocks until Hazelcast and Vert.x run</td></tr>
 * <tr><td>{@link #attach}</td><td>the broker's node for this incarnation is there, and hears of everything from now on</td></tr>
 * <tr><td>{@link #begin}</td><td>the incarnation is over and another begins. The member stays in the cluster and keeps its buckets. If each member left when its
 *     lease lapses, a pause of the network could take all buckets away</td></tr>
 * <tr><td>{@link #handOver}</td><td>the buckets move to the other members while the node still serves those that have not</td></tr>
 * <tr><td>{@link #stop}</td><td>leaves, and hands over what is left</td></tr></table>
 *
 * <p>Methods that block must not be called on an event loop.
 */
public final class ClusterNode {
    private static final long START_SECONDS_MAX = 60;
    /** How long a start waits until DNS knows the names of a majority. */
    private static final int NAMES_SECONDS_MAX = 5;

    private static final long VERTX_STOP_SECONDS_MAX = 5;
    private static final long REPLICA_LOOK_MILLIS = 1_000;
    private static final int EVENT_BUS_CONNECT_MILLIS_MAX = 2_000;
    private static final String MERGED = "joined again after a split of the cluster";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

    static {
        // On the wall clock Hazelcast would take heartbeats for outdated when a member's clock is set, and the oldest
        // member would tell the cluster another time.
        GridTime.install(ProcessClock.time()::millis);
    }

    private final ClusterSettings settings;
    private final @Nullable ClusterSecret secret;
    private final RefusedMembers refusedMembers = new RefusedMembers();
    private final String nodeId = UUID.randomUUID().toString();
    private final PartitionHost host;
    private final HazelcastInstance hazelcast;
    private final HazelcastBuckets buckets;
    private final HazelcastMembership membership;
    private final Formation formation;
    private final StaleFileCleaner staleFileCleaner;
    private final LostPartitionRecovery lostBuckets;
    private final ReplicaCheck replicas;
    private final PeriodicTask replicaWatch;
    private final DataMemberPromotion promotion;
    private final PartitionDrain handOver;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(task -> daemon(task, "covey-cluster"));
    private volatile @Nullable Vertx vertx;
    private volatile @Nullable EventBusNodeLink link;
    private volatile @Nullable ClusterListener listener;
    private volatile boolean stopping;

    /** Whether a merge has ended while no listener was attached. On the cluster's thread, as the next two fields. */
    private boolean mergedUnheard;

    private @Nullable ClusterListener told;
    /** Whether the listener has heard that its node may begin. */
    private boolean begun;

    private ClusterNode(
            ClusterSettings settings,
            long incarnation,
            ClusterStorage storage,
            BucketLoad load,
            HaltSwitch haltSwitch) {
        this.settings = settings;
        this.secret = secret(settings);
        host = new PartitionHost(settings, incarnation, load, haltSwitch, storage);
        warnIfUnauthenticated(settings);
        awaitNames();
        hazelcast = join(HazelcastConfiguration.of(settings, incarnation, nodeId, host));
        host.joined(hazelcast);
        buckets = new HazelcastBuckets(
                hazelcast,
                settings.buckets().partitionCount(),
                settings.timing().backupTimeoutMillis(),
                storage.isSynced());
        membership = new HazelcastMembership(hazelcast, host, nodeId, thread, settings, buckets::memberLeft);
        formation = new Formation(
                hazelcast,
                buckets,
                settings,
                storage,
                nodeId,
                earlier -> onThread(() -> formed(earlier)),
                foreign -> haltSwitch.halt(String.valueOf(foreign.getMessage()), foreign));
        lostBuckets = new LostPartitionRecovery(
                buckets,
                membership,
                settings,
                storage,
                nodeId,
                gone -> onThread(() -> membership.earlier(gone)),
                () -> onThread(this::mayBegin),
                formation::mayStay);
        staleFileCleaner = new StaleFileCleaner(buckets, host, lostBuckets::counts);
        replicas = new ReplicaCheck(buckets, host);
        replicaWatch = new PeriodicTask("covey-replicas", REPLICA_LOOK_MILLIS, replicas::lookAtOwned);
        promotion = new DataMemberPromotion(
                hazelcast, () -> host.mayOwn(hazelcast) || lostBuckets.brings(), formation::renew);
        handOver = new PartitionDrain(
                hazelcast, nodeId, replicas, promotion, settings.buckets().backupCount());
        hazelcast.getLifecycleService().addLifecycleListener(this::lifecycle);
    }

    /**
     * Starts a member and a Vert.x instance over it.
     *
     * @param incarnation a number drawn at random (63 bits), never reused
     * @param load hears how much the buckets of this member hold
     * @param options of the Vert.x instance; this method sets the address of its event bus
     * @param extras more for the builder of the Vert.x instance, such as metrics
     * @param haltSwitch ends the process when a bucket fails
     * @throws IllegalStateException with one clear line when the node cannot start: a port in use, a host that is not this machine's
     */
    public static ClusterNode start(
            ClusterSettings settings,
            long incarnation,
            BucketLoad load,
            VertxOptions options,
            UnaryOperator<VertxBuilder> extras,
            HaltSwitch haltSwitch) {
        return start(settings, incarnation, ClusterStorage.none(), load, options, extras, haltSwitch);
    }

    /**
     * The same for a member with a disk.
     *
     * @param storage closed by the caller, after {@link #stop}
     */
    public static ClusterNode start(
            ClusterSettings settings,
            long incarnation,
            ClusterStorage storage,
            BucketLoad load,
            VertxOptions options,
            UnaryOperator<VertxBuilder> extras,
            HaltSwitch haltSwitch) {
        ClusterNode node = new ClusterNode(settings, incarnation, storage, load, haltSwitch);
        try {
            ClusterWideSettings.of(settings).check(node.hazelcast);
            node.promotion.whereNotFormed(node.formation::checkDirectory);
            node.startVertx(options, extras);
        } catch (RuntimeException failure) {
            node.terminate();
            throw failure;
        }
        node.membership.start();
        daemon(node.formation, "covey-formation").start();
        daemon(node.promotion, "covey-promotion").start();
        return node;
    }

    private static @Nullable ClusterSecret secret(ClusterSettings settings) {
        ClusterSettings.Secret known = settings.secret();
        if (known == null) {
            return null;
        }
        ClusterSecret secret = ClusterSecret.of(known.text(), settings.clusterName(), known.isRequired());
        return known.former() == null
                ? secret
                : secret.replacing(ClusterSecret.of(known.former(), settings.clusterName(), known.isRequired()));
    }

    /** Logs a warning if other hosts can reach the cluster ports and need no secret to join. */
    static void warnIfUnauthenticated(ClusterSettings settings) {
        ClusterSettings.Secret secret = settings.secret();
        if (secret != null && secret.isRequired()
                || HazelcastConfiguration.address(settings).isLoopbackAddress()) {
            return;
        }
        LOG.warn(
                "the cluster ports are unauthenticated: any host that reaches them can join, and read and change all"
                        + " data; host={} ports={},{}; {} (docs/membership.md)",
                settings.address().host(),
                settings.address().port(),
                settings.address().eventBusPort(),
                secret == null
                        ? "set cluster.secret on every node"
                        : "remove cluster.secret-required=false once every node has the secret");
    }

    private void awaitNames() {
        new MemberAddresses(
                        com.hazelcast.logging.Logger.getLogger(MemberAddresses.class),
                        settings.members().addresses(),
                        settings.address().port(),
                        HazelcastConfiguration.address(settings))
                .await(settings.formationQuorum(), NAMES_SECONDS_MAX);
    }

    private HazelcastInstance join(Config config) {
        try {
            return GuardedMember.start(config, secret, refusedMembers);
        } catch (RuntimeException failure) {
            thread.shutdownNow();
            throw new IllegalStateException(
                    "the cluster's member cannot start at " + settings.address().host() + ":"
                            + settings.address().port() + ": " + failure.getMessage(),
                    failure);
        }
    }

    private void startVertx(VertxOptions options, UnaryOperator<VertxBuilder> extras) {
        options.getEventBusOptions()
                .setHost(settings.address().host())
                .setPort(settings.address().eventBusPort())
                // A connection that begins while the network is cut would hold up all messages for a minute afterwards.
                .setConnectTimeout(EVENT_BUS_CONNECT_MILLIS_MAX)
                .setClusterPingInterval(TimeUnit.SECONDS.toMillis(2))
                .setClusterPingReplyInterval(TimeUnit.SECONDS.toMillis(5));
        if (settings.tls() != null) {
            secure(options.getEventBusOptions(), settings.tls());
        }
        Vertx started = within(
                START_SECONDS_MAX,
                extras.apply(Vertx.builder().with(options).withClusterManager(new EventBusCluster(hazelcast)))
                        .buildClustered()
                        .toCompletionStage()
                        .toCompletableFuture(),
                "the event bus cannot start at " + settings.address().host() + ":"
                        + settings.address().eventBusPort());
        vertx = started;
        EventBusNodeLink bus =
                new EventBusNodeLink(started, membership, host, new FrameAuthenticator(secret), this::received);
        CompletableFuture<Boolean> listening = new CompletableFuture<>();
        bus.start(nodeId, failure -> {
            if (failure == null) {
                listening.complete(true);
            } else {
                listening.completeExceptionally(failure);
            }
        });
        within(START_SECONDS_MAX, listening, "the event bus does not listen");
        link = bus;
    }

    /** Lets only nodes with a certificate of the cluster's authorities send and receive. The host's name does not count, since nodes go by addresses that change. */
    private static void secure(EventBusOptions options, ClusterSettings.EventBusTls tls) {
        options.setSsl(true)
                .setClientAuth(ClientAuth.REQUIRED)
                .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"))
                .setKeyCertOptions(new PfxOptions().setValue(tls.identity()).setPassword(tls.password()))
                .setTrustOptions(new PfxOptions().setValue(tls.authorities()).setPassword(tls.password()));
    }

    private static <T> T within(long secondsMax, CompletableFuture<T> future, String complaint) {
        try {
            return future.get(secondsMax, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            throw new IllegalStateException(complaint + ": " + failure.getMessage(), failure);
        } catch (TimeoutException timeout) {
            throw new IllegalStateException(complaint + " within " + secondsMax + " s", timeout);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(complaint + ": interrupted", interrupted);
        }
    }

    /** The Vert.x instance that everything of this node runs on. */
    public Vertx vertx() {
        return Objects.requireNonNull(vertx);
    }

    /** The way to the buckets for a shard of the current incarnation. Answers come on the shard's loop. From any thread. */
    public BucketGateway gateway(EventLoop loop) {
        return buckets.gateway(loop);
    }

    /** The way to other nodes, and to other shards of this one. */
    public NodeLink link() {
        return Objects.requireNonNull(link);
    }

    /** How many messages from and to other nodes were dropped since the start. That costs time only [store first]. From any thread. */
    public long linkDropped() {
        EventBusNodeLink bus = link;
        return bus == null ? 0 : bus.dropped();
    }

    /** The nodes that this one has refused. From any thread. */
    public RefusedMembers refusedMembers() {
        return refusedMembers;
    }

    /** The cluster's time, which the oldest member tells the others. A node that serves clients must hold this clock. */
    public SteadyClock clock() {
        return host.clock();
    }

    /**
     * The broker's node for the current incarnation is there. Its listener hears the present state and all changes. From any thread.
     *
     * @param bucketTerm takes the number of the view with the newest departure. Returns the term under which the node may change the buckets that its member owns at
     *     this moment, or {@link ApplyContext#NO_TERM}. Partitions' threads ask twice for each batch [serves while it belongs]
     */
    public void attach(LongUnaryOperator bucketTerm, ClusterListener attached) {
        host.setBucketTerm(bucketTerm);
        listener = attached;
        onThread(() -> {
            told = attached;
            begun = false;
            membership.attach(attached);
            if (mergedUnheard) {
                mergedUnheard = false;
                attached.restart(MERGED);
            } else {
                mayBegin();
            }
        });
    }

    /**
     * Ends the current incarnation and begins another in the same member. The old listener hears nothing more, and owners refuse batches of the old incarnation as
     * soon as they know. Blocks until the cluster's map has the new incarnation.
     *
     * @throws IllegalStateException where the map did not take it; the caller should try again
     */
    public void begin(long incarnation) {
        listener = null;
        buckets.forgetGateways();
        host.begin(incarnation);
        host.clock().release(); // nobody of the next incarnation has read the time yet
        onThread(() -> {
            told = null;
            membership.detach();
        });
        try {
            formation.takeTime();
            membership.announce(incarnation);
        } catch (RuntimeException failure) {
            throw new IllegalStateException("the cluster has not taken the new incarnation: " + failure, failure);
        }
        membership.lookSoon();
    }

    /**
     * Hands the buckets over to the other members and leaves. After {@code millisMax} the member leaves without. Blocks, and closes Vert.x, so it must not run on
     * one of Vert.x's threads.
     */
    public void stop(long millisMax) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        endWatching();
        closeVertx();
        Thread leaving = daemon(() -> hazelcast.getLifecycleService().shutdown(), "covey-leave");
        leaving.start();
        try {
            leaving.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (leaving.isAlive()) {
            LOG.warn("the buckets could not be handed over in time; the member leaves without; millis={}", millisMax);
        }
        terminate();
    }

    /** Ends all threads that watch the cluster, and forgets the listener. */
    private void endWatching() {
        stopping = true;
        listener = null;
        formation.stop();
        promotion.stop();
        staleFileCleaner.stop();
        replicaWatch.stop();
        lostBuckets.stop();
    }

    /** Leaves at once, without handing anything over. The process goes on. */
    public void terminate() {
        endWatching();
        hazelcast.getLifecycleService().terminate();
        thread.shutdownNow();
        closeVertx();
    }

    /**
     * Makes the cluster smaller by this node, which has handed over all its buckets and serves nobody. Blocks; where another node has left just before, for as long
     * as a lease lasts.
     *
     * @throws InterruptedException when interrupted
     */
    public void leftForGood() throws InterruptedException {
        membership.leftForGood();
        lostBuckets.leftForGood();
    }

    /** Moves all buckets of this member to the others while the node goes on serving. */
    public PartitionDrain handOver() {
        return handOver;
    }

    /**
     * Tells, in words, what is missing until every partition has all its copies and this member has its share of them. The empty string where nothing is missing.
     * Blocks for up to two seconds.
     */
    public String replicasBehind() {
        String waitsFor = waitsFor();
        if (!waitsFor.isEmpty()) {
            return waitsFor;
        }
        int copies = settings.buckets().partitionCount() * (settings.buckets().backupCount() + 1);
        if (replicas.heldHere() == 0 && hazelcast.getCluster().getMembers().size() <= copies) {
            return "no partition has moved here yet";
        }
        return replicas.behind();
    }

    /**
     * Tells, in words, what the node waits for before it may begin: until the cluster is formed, or until the owners have the newer buckets that this member brings.
     * The empty string where it waits for nothing. From any thread.
     */
    public String waitsFor() {
        String forming = formation.status();
        return forming.isEmpty() ? lostBuckets.status() : forming;
    }

    /** How many partitions have no bucket, since all members that held it were down. Known to the oldest member and to those with copies. From any thread. */
    public int lostPartitions() {
        return lostBuckets.lost();
    }

    /** How many partitions this member owns at the moment. From any thread. */
    public int ownedPartitions() {
        return buckets.owned();
    }

    /**
     * How many of the owned partitions may lack a backup, or have one that is behind the owner. A partition that has moved counts for some seconds, until its
     * replicas were asked. From any thread.
     */
    public int underReplicatedPartitions() {
        return replicas.behindHere();
    }

    /** Tells all members whether this member's disk is full. From any thread. */
    public void storageFull(boolean now) {
        membership.announceFull(now);
    }

    /** For tests: whether this member's disk may hold something of a partition. */
    boolean mayHoldOnDisk(int partition) {
        return host.storage().mayHold(partition);
    }

    /** For tests: a copy of a partition's bucket from its owner, wherever in the cluster that is; null while it has none. Blocks. */
    public @Nullable Bucket copy(int partition) {
        return buckets.copy(partition);
    }

    HazelcastBuckets buckets() {
        return buckets;
    }

    private void closeVertx() {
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
        staleFileCleaner.start();
        lostBuckets.start();
    }

    /** Lets the incarnation begin once the owners have all that this member has brought. From then on its vote counts for leases. */
    private void mayBegin() {
        if (told != null && !begun && lostBuckets.counts()) {
            begun = true;
            told.formed();
        }
    }

    private void received(ShardAddress target, NodeMessage message) {
        ClusterListener attached = listener;
        // While this member merges, its node must not answer: its vote would count on the side that it goes over to.
        if (attached != null && lostBuckets.counts()) {
            attached.message(target, message);
        }
    }

    void lifecycle(LifecycleEvent event) {
        LifecycleState state = event.getState();
        if (state == LifecycleState.MERGING) {
            // This node must not change any bucket until its next incarnation has a lease.
            host.setBucketTerm(PartitionHost.NO_BUCKET_TERM);
            lostBuckets.merging();
        } else if (state == LifecycleState.MERGED) {
            lostBuckets.merged();
            onThread(this::merged);
        } else if (state == LifecycleState.SHUTDOWN && !stopping) {
            tell(attached -> attached.ended("the cluster's member has ended by itself"));
        }
    }

    private void merged() {
        try {
            ClusterWideSettings.of(settings).check(hazelcast);
        } catch (IllegalStateException different) {
            tell(attached -> attached.ended(String.valueOf(different.getMessage())));
            return;
        }
        // The others do not know the incarnation that this node announced on its own side of the split, so it needs a
        // new one. The listener is read once: attach() tells one that comes later.
        ClusterListener attached = listener;
        mergedUnheard = attached == null;
        if (attached != null) {
            attached.restart(MERGED);
        }
    }

    private void tell(Consumer<ClusterListener> what) {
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
                } catch (RuntimeException defect) {
                    LOG.error("a task of the cluster's thread failed", defect);
                }
            });
        } catch (RejectedExecutionException stopped) {
            LOG.debug("not done, the node has stopped");
        }
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
