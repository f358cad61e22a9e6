package io.covey.server.backend;

import io.covey.broker.Node;
import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.model.FormatVersion;
import io.covey.cluster.ClusterListener;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.exclusion.ExclusionMonitor;
import io.covey.cluster.node.ClusterNode;
import io.covey.cluster.recovery.PowerLossWait;
import io.covey.cluster.replication.ReplicaTransfers;
import io.covey.cluster.scaling.NodeRemoval;
import io.covey.cluster.scaling.PartitionDrain;
import io.covey.cluster.scaling.StopSafety;
import io.covey.config.ConfigurationException;
import io.covey.control.EventLoop;
import io.covey.control.FormatStatus;
import io.covey.control.MembershipView;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.control.NodeState;
import io.covey.control.SteadyClock;
import io.covey.control.ZoneStatus;
import io.covey.dns.BindResolver;
import io.covey.grid.RefusedMembers;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.ProcessClock;
import io.covey.local.QueueSpill;
import io.covey.local.SnapshotRequest;
import io.covey.management.cluster.NodeRemovalRoutes;
import io.covey.observability.BrokerMetrics;
import io.covey.routing.ShardAddress;
import io.covey.server.settings.ServerSettings;
import io.covey.storage.log.DiskJournal;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backend of a clustered node: buckets live in Hazelcast partitions, and messages to other nodes use the Vert.x
 * event bus.
 */
public final class ClusterBackend implements Backend {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ClusterBackend");
    private static final int HALTED = 70;
    private static final int BEGIN_ATTEMPTS_MAX = 20;

    private final ServerSettings settings;
    private final ClusterSettings cluster;
    private final BucketMemoryTracker load;
    private final BrokerMetrics metrics;
    private final MemberNameFeed memberNames = new MemberNameFeed();
    private volatile @Nullable NodeStorage storage;
    private volatile @Nullable ClusterNode member;
    private volatile @Nullable ClusterSettings reloaded;
    private volatile String startStep = "opening the data directory";
    private volatile boolean awaitsCopies;
    private boolean served;
    private boolean initialized;
    private long firstIncarnation;

    public ClusterBackend(
            ServerSettings settings, ClusterSettings cluster, BucketMemoryTracker load, BrokerMetrics metrics) {
        this.settings = settings;
        this.load = load;
        this.metrics = metrics;
        this.cluster = cluster;
    }

    @Override
    public void beginIncarnation(long incarnation) {
        if (!initialized) {
            initialized = true;
            firstIncarnation = incarnation;
            return;
        }
        IllegalStateException last = null;
        // An excluded node waits for its disk, however long that hangs.
        for (int i = 0;
                i < BEGIN_ATTEMPTS_MAX;
                i = member().exclusion().status().own() == null ? i + 1 : 0) {
            try {
                member().begin(incarnation);
                return;
            } catch (IllegalStateException notTaken) {
                last = notTaken;
                LOG.warn("cannot start a new incarnation, retrying; reason={}", notTaken.getMessage());
                pause();
            }
        }
        throw Objects.requireNonNull(last);
    }

    private static void pause() {
        try {
            TimeUnit.SECONDS.sleep(1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Vertx start() {
        NodeStorage opened = NodeStorage.open(settings, metrics, step -> startStep = step);
        storage = opened;
        startStep = "resolving the other nodes and joining the cluster";
        try {
            ClusterNode started = ClusterNode.start(
                    cluster,
                    firstIncarnation,
                    opened == null ? NodeStorage.inMemory(settings) : opened.clusterStorage(),
                    load,
                    new VertxOptions()
                            .setPreferNativeTransport(true)
                            .setAddressResolverOptions(BindResolver.options())
                            .setEventLoopPoolSize(settings.shards()),
                    UnaryOperator.identity(),
                    (reason, cause) -> {
                        LOG.error("fatal error, halting the node; reason={}", reason, cause);
                        Runtime.getRuntime().halt(HALTED);
                    });
            member = started;
            applyReloaded();
            if (opened != null) {
                opened.listenForFull(started::storageFull);
                opened.watchRecovery(() -> !started.waitsFor().isEmpty());
                opened.watchLost(started::lostPartitions);
                opened.watch(started.spill());
            }
            return started.vertx();
        } catch (IllegalStateException cannotStart) {
            throw new ConfigurationException(String.valueOf(cannotStart.getMessage()));
        }
    }

    @Override
    public SteadyClock clock() {
        ClusterNode joined = member;
        return joined == null ? ProcessClock.time() : joined.clock();
    }

    @Override
    public String dataId() {
        NodeStorage opened = storage;
        return opened == null ? "" : opened.dataId();
    }

    @Override
    public void recordClockAhead(long millis) {
        NodeStorage opened = storage;
        if (opened != null) {
            opened.recordClockAhead(millis, clock().millis());
        }
    }

    private ClusterNode member() {
        return Objects.requireNonNull(member, "not started");
    }

    @Override
    public BucketGateway gateway(EventLoop loop) {
        return member().gateway(loop);
    }

    @Override
    public NodeLink link() {
        return member().link();
    }

    @Override
    public long refusedNodes(RefusedMembers.Reason reason) {
        ClusterNode running = member;
        return running == null ? 0 : running.refusedMembers().countOf(reason);
    }

    @Override
    public long linkDropped() {
        ClusterNode running = member;
        return running == null ? 0 : running.linkDropped();
    }

    @Override
    public FormatStatus format() {
        ClusterNode running = member;
        return running == null
                ? FormatStatus.of(FormatVersion.OLDEST, cluster.formatLimit(), "the node is starting")
                : running.format();
    }

    @Override
    public void reconfigure(int formatLimit, @Nullable ClusterSettings now) {
        reloaded = now;
        applyReloaded();
    }

    /** A reload may precede the start of the member. */
    private synchronized void applyReloaded() {
        ClusterNode running = member;
        ClusterSettings now = reloaded;
        if (running != null && now != null) {
            running.reconfigure(now);
        }
    }

    @Override
    public int ownedPartitions() {
        ClusterNode running = member;
        return running == null ? 0 : running.ownedPartitions();
    }

    @Override
    public String nameOf(long incarnation) {
        ClusterNode running = member;
        return running == null ? Long.toString(incarnation) : running.nameOf(incarnation);
    }

    @Override
    public void watchMembers(Consumer<List<String>> listener) {
        memberNames.subscribe(listener);
    }

    @Override
    public int underReplicatedPartitions() {
        ClusterNode running = member;
        return running == null ? 0 : running.underReplicatedPartitions();
    }

    @Override
    public int replicationFactor() {
        ClusterNode running = member;
        return running == null ? 0 : running.replicationFactor();
    }

    @Override
    public long tailBytes() {
        ClusterNode running = member;
        return running == null ? 0 : running.tailBytes();
    }

    @Override
    public long replicasReceived(ReplicaTransfers.Kind kind) {
        ClusterNode running = member;
        return running == null ? 0 : running.replicasReceived(kind);
    }

    @Override
    public ZoneStatus zones() {
        ClusterNode running = member;
        return running == null ? new ZoneStatus(cluster.zone(), List.of(), 0) : running.zones();
    }

    @Override
    public void attach(Node node) {
        NodeState state = node.state();
        member().spill().attach(new QueueSubmitter(node));
        member().awaitRoutes(state::serving);
        member().attach(
                        departure -> state.bucketTerm(System.nanoTime() / 1_000_000, departure),
                        new EventForwarder(node));
    }

    /**
     * Forwards cluster events to one incarnation of the node, and starts it once the buckets exist. Messages arrive on
     * any thread; all other events arrive on a single thread.
     */
    private final class EventForwarder implements ClusterListener {
        private final Node node;
        private @Nullable MembershipView newest;
        private boolean started;

        EventForwarder(Node node) {
            this.node = node;
        }

        @Override
        public void formed() {
            started = true;
            node.start(Objects.requireNonNull(newest, "the membership view must precede cluster formation"));
        }

        @Override
        public void storageFull(boolean any) {
            node.storageFull(any);
        }

        @Override
        public void members(MembershipView view) {
            newest = view;
            memberNames.publish(
                    view.nodes().stream().map(ClusterBackend.this::nameOf).toList());
            if (started) {
                node.members(view);
            }
        }

        @Override
        public void agreedSize(int nodes) {
            node.agreedSize(nodes);
        }

        @Override
        public void processEnded(long incarnation) {
            node.processExited(incarnation);
        }

        @Override
        public void ownedPartitions(int[] partitions) {
            node.ownedPartitions(partitions);
        }

        @Override
        public void message(ShardAddress target, NodeMessage message) {
            node.deliver(target, message);
        }

        @Override
        public void restart(String reason) {
            // End this incarnation now. If it ran until its lease expired, it would restart the next incarnation too.
            node.endIncarnation(reason);
        }

        @Override
        public void ended(String reason) {
            LOG.error("the Hazelcast member has shut down, halting the node; reason={}", reason);
            Runtime.getRuntime().halt(HALTED);
        }
    }

    @Override
    public String pendingCondition() {
        ClusterNode running = member;
        if (running == null) {
            return startStep;
        }
        NodeStorage opened = storage;
        String problem = opened == null ? "" : opened.problem();
        return problem.isEmpty() ? running.waitsFor() : problem;
    }

    @Override
    public String replicasBehind() throws InterruptedException {
        String behind = member().replicasBehind();
        if (!behind.isEmpty() || served || storage == null) {
            return behind;
        }
        // After a restart of all nodes, none waits: there would be no node to serve the clients meanwhile.
        StopSafety.Check check = member().stopSafety().check();
        boolean waits = hasNewDirectory() || check.joinedRunningCluster();
        if (waits && !check.copying().isEmpty()) {
            return check.copying();
        }
        awaitsCopies = waits && !check.outOfSpace().isEmpty();
        served = true;
        member().stopSafety().markServing();
        return "";
    }

    @Override
    public String unfinishedCopy() {
        if (!awaitsCopies) {
            return "";
        }
        StopSafety.Check check = member().stopSafety().lastCheck();
        String copy = check.outOfSpace().isEmpty() ? check.copying() : check.outOfSpace();
        awaitsCopies = !copy.isEmpty();
        return copy;
    }

    @Override
    public String stopBlocker() {
        ClusterNode running = member;
        return running == null ? "a node is starting" : running.stopSafety().blocker();
    }

    @Override
    public @Nullable QueueSpill spill() {
        ClusterNode running = member;
        return running == null ? null : running.spill();
    }

    private boolean hasNewDirectory() {
        NodeStorage opened = storage;
        return opened != null && opened.isNew();
    }

    @Override
    public List<SnapshotRequest.Target> backupMembers() {
        ClusterNode running = member;
        return running == null ? List.of() : running.backupMembers();
    }

    @Override
    public int removeNode(String name) {
        try {
            return member().removal().remove(name);
        } catch (NodeRemoval.RejectedException unsafe) {
            throw NodeRemovalRoutes.rejection(name, String.valueOf(unsafe.getMessage()));
        }
    }

    /** Returns the cluster node, or null before it has joined. Thread-safe. */
    public @Nullable ClusterNode joined() {
        return member;
    }

    @Override
    public String awaitTurnToLeave() throws InterruptedException {
        return member().awaitTurnToLeave();
    }

    @Override
    public boolean leavePermanently() throws InterruptedException {
        return member().recordDrained();
    }

    @Override
    public @Nullable PartitionDrain partitionDrain() {
        ClusterNode running = member;
        return running == null ? null : running.drain();
    }

    @Override
    public void stop(long millisMax) {
        ClusterNode running = member;
        if (running != null) {
            running.stop(millisMax);
        }
        NodeStorage opened = storage;
        if (opened != null) {
            opened.close();
        }
    }

    @Override
    public @Nullable NodeStorage storage() {
        return storage;
    }

    @Override
    public @Nullable PowerLossWait powerLossWait() {
        ClusterNode running = member;
        return running == null ? null : running.powerLossWait();
    }

    @Override
    public @Nullable DiskJournal journal() {
        NodeStorage opened = storage;
        return opened == null ? null : opened.journal();
    }

    @Override
    public List<Executor> partitionThreads() {
        return member().buckets().partitionThreads();
    }

    @Override
    public @Nullable ExclusionMonitor exclusion() {
        ClusterNode running = member;
        return running == null ? null : running.exclusion();
    }
}
