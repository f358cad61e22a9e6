package io.covey.grid;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.memberselector.MemberSelectors;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.MembershipManager;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.partition.InternalPartition;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.PartitionReplica;
import com.hazelcast.internal.partition.PartitionRuntimeState;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.internal.partition.operation.PartitionStateOperation;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.map.impl.MapContainer;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import com.hazelcast.spi.impl.executionservice.impl.ExecutionServiceImpl;
import com.hazelcast.spi.impl.operationservice.InvocationBuilder;
import com.hazelcast.spi.impl.operationservice.impl.OperationServiceImpl;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Provides access to the internals of the local Hazelcast member. Thread-safe unless a method says otherwise. */
public final class GridMember {
    /** The Hazelcast release whose internals were verified; see the checklist in the package documentation. */
    public static final String TESTED = "5.7.0";

    /** The result of {@link #lastReadMillis} if there is no connection. */
    public static final long NOT_CONNECTED = -1;

    private static final String CONTEXT_KEY = GridMember.class.getName();

    /** Called by reflection: Hazelcast does not expose which members a non-master or a master candidate suspects. */
    private static final Method SUSPECTED = suspected();

    private final Node node;
    private final ClusterServiceImpl cluster;
    private final InternalPartitionServiceImpl partitions;
    private final OperationServiceImpl operations;
    private volatile @Nullable AdjustedPlacement placement;

    private GridMember(Node node) {
        this.node = node;
        this.cluster = node.getClusterService();
        this.partitions = (InternalPartitionServiceImpl) node.getPartitionService();
        this.operations = node.getNodeEngine().getOperationService();
    }

    /** Returns the wrapper of a Hazelcast instance, creating it on first use. */
    public static GridMember of(HazelcastInstance hazelcast) {
        Object known = hazelcast.getUserContext().get(CONTEXT_KEY);
        return known instanceof GridMember member ? member : first(hazelcast);
    }

    private static GridMember first(HazelcastInstance hazelcast) {
        HazelcastInstance original =
                hazelcast instanceof HazelcastInstanceProxy proxy ? proxy.getOriginal() : hazelcast;
        Node node = ((HazelcastInstanceImpl) original).node;
        requireTested(node.getVersion().toString());
        GridMember member = new GridMember(node);
        hazelcast.getUserContext().put(CONTEXT_KEY, member);
        return member;
    }

    /** Fails startup with a clear error on an untested Hazelcast release, which could otherwise misbehave silently. */
    static void requireTested(String release) {
        if (!release.equals(TESTED)) {
            throw new IllegalStateException("found Hazelcast " + release + ", but Covey was tested with " + TESTED
                    + ": it depends on Hazelcast internals. The package io.covey.grid lists what to check"
                    + " before changing GridMember.TESTED");
        }
    }

    private static Method suspected() {
        try {
            Method method = MembershipManager.class.getDeclaredMethod("getSuspectedMembers");
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException otherRelease) {
            throw new IllegalStateException("Covey was tested with Hazelcast " + TESTED, otherRelease);
        }
    }

    /**
     * Cancels a Hazelcast task that wakes two threads ten times a second, even when idle. The task only serves
     * Hazelcast's management tools, for which Covey opens no port.
     */
    void cancelManagementPolling() {
        ExecutionServiceImpl executions = (ExecutionServiceImpl) engine().getExecutionService();
        for (Runnable task : executions.getScheduledExecutorService().getQueue()) {
            if (task instanceof Future<?> future && task.toString().contains("CompletableFutureTask")) {
                future.cancel(false);
            }
        }
    }

    /**
     * Returns the Hazelcast instance behind the proxy, as partition threads see it. It remains usable during shutdown.
     */
    public HazelcastInstance original() {
        return node.hazelcastInstance;
    }

    NodeEngineImpl engine() {
        return node.getNodeEngine();
    }

    /** Returns the version of the member list, which increases with every membership change. */
    public int memberListVersion() {
        return cluster.getMemberListVersion();
    }

    /** Returns whether the member with this id is currently in the cluster. */
    public boolean isMember(UUID id) {
        return cluster.getMember(id) != null;
    }

    /** Returns the id of the oldest member, or this member's own while it has no member list. */
    public UUID oldestMember() {
        Iterator<Member> byAge = cluster.getMembers().iterator();
        return byAge.hasNext() ? byAge.next().getUuid() : node.getThisUuid();
    }

    /** Returns the cluster time, which the oldest member distributes. */
    public long clusterMillis() {
        return cluster.getClusterClock().getClusterTime();
    }

    /**
     * Returns the wall-clock time of the last read from a member, or {@link #NOT_CONNECTED} if all its connections are
     * closed.
     */
    public long lastReadMillis(Member member) {
        long newest = NOT_CONNECTED;
        for (ServerConnection connection : node.getServer()
                .getConnectionManager(EndpointQualifier.MEMBER)
                .getAllConnections(member.getAddress())) {
            newest = Math.max(newest, connection.lastReadTimeMillis());
        }
        return newest;
    }

    /** Registers a task that runs, on any thread, whenever a connection to a member closes. */
    public void onDisconnect(Runnable task) {
        node.getServer()
                .getConnectionManager(EndpointQualifier.MEMBER)
                .addConnectionListener(new ConnectionListener<ServerConnection>() {
                    @Override
                    public void connectionAdded(ServerConnection connection) {}

                    @Override
                    public void connectionRemoved(ServerConnection connection) {
                        task.run();
                    }
                });
    }

    public MemberFence fence() {
        return SecureMemberFactory.fenceOf(node);
    }

    /** Marks a member as suspected, as if its heartbeats had timed out. */
    public void suspect(Member member, String reason) {
        cluster.suspectMember(member, reason, true);
    }

    /**
     * Cancels this member's pending mastership claims to members that it now suspects. They will never respond, and
     * Hazelcast checks for that only every five seconds. Does nothing unless this member is the master. Call on the
     * cluster thread.
     */
    public void cancelClaimsToSuspects() {
        if (!cluster.isMaster()) {
            return; // a master removes suspects immediately, so it has some only while it claims mastership
        }
        for (Member missed : suspected(cluster.getMembershipManager())) {
            operations.onEndpointLeft(missed.getAddress());
        }
    }

    @SuppressWarnings("unchecked") // matches the declared return type of the reflected method
    private static Collection<? extends Member> suspected(MembershipManager manager) {
        try {
            return (Collection<? extends Member>) SUSPECTED.invoke(manager);
        } catch (IllegalAccessException | InvocationTargetException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private InternalPartition partition(int partition) {
        return partitions.getPartition(partition, false);
    }

    /** Returns the version of a partition's assignment, which increases whenever its replicas change. */
    public int assignmentVersion(int partition) {
        return partitions.getPartition(partition).version();
    }

    /**
     * Returns the member that holds a partition's replica (index 0 is the owner), or null if no current member does.
     */
    public @Nullable Member replica(int partition, int index) {
        PartitionReplica replica = partition(partition).getReplica(index);
        return replica == null ? null : cluster.getMember(replica.address(), replica.uuid());
    }

    /** Returns this member's replica index for a partition: 0 for the owner, -1 if it holds no replica. */
    public int localReplicaIndex(int partition) {
        return partition(partition).getReplicaIndex(PartitionReplica.from(node.getLocalMember()));
    }

    /** Returns the number of members that accept partitions. */
    public int dataMembers() {
        return cluster.getSize(MemberSelectors.DATA_MEMBER_SELECTOR);
    }

    /** Changes a map's backup count on this member, which must not hold any of its entries yet. */
    public void setBackupCount(String map, int count) {
        MapConfig config = node.getConfig().getMapConfigs().get(map);
        Objects.requireNonNull(config).setBackupCount(count); // a merge creates the container again
        MapService service = engine().getService(MapService.SERVICE_NAME);
        MapContainer container = service.getMapServiceContext().getMapContainer(map);
        container.setMapConfig(new MapConfig(container.getMapConfig()).setBackupCount(count));
    }

    /** Returns whether this member owns the partition. */
    public boolean isOwner(int partition) {
        return partition(partition).isLocal();
    }

    /** Returns whether any migration is running or planned. Blocks on the master. */
    public boolean isMigrating() {
        return partitions.hasOnGoingMigration();
    }

    /** Returns whether a replica of the partition is being migrated. */
    public boolean isMigrating(int partition) {
        return partition(partition).isMigrating();
    }

    /** Returns the id of the member that the partition's running migration copies a replica to, or null if there is none. */
    public @Nullable UUID migrationDestination(int partition) {
        MigrationInfo running = partitions.getMigrationManager().getActiveMigration(partition);
        PartitionReplica destination = running == null ? null : running.getDestination();
        return destination == null ? null : destination.uuid();
    }

    /** Returns whether both partitions use the same partition thread on this member. */
    public boolean isSameThread(int partition, int other) {
        var executor = operations.getOperationExecutor();
        return executor.toPartitionThreadIndex(partition) == executor.toPartitionThreadIndex(other);
    }

    /** Runs a task on the local thread of a partition. */
    public void onPartitionThread(int partition, Runnable task) {
        operations.execute(new PartitionSpecificRunnable() {
            @Override
            public int getPartitionId() {
                return partition;
            }

            @Override
            public void run() {
                task.run();
            }
        });
    }

    /**
     * Publishes the partition table to all members now, instead of at Hazelcast's 15 s interval. Does nothing unless
     * this member is the master.
     */
    public void publishPartitionTable() {
        if (!partitions.isLocalMemberMaster()) {
            return;
        }
        PartitionRuntimeState state = partitions.createPartitionStateInternal();
        if (state == null) {
            return; // no partitions are assigned yet
        }
        for (Member member : cluster.getMembers()) {
            if (!member.localMember()) {
                operations.send(new PartitionStateOperation(state, false), member.getAddress());
            }
        }
    }

    /**
     * Triggers a full resync of this member's backup of a map partition from its owner. Does nothing if this member
     * holds no backup, the partition is migrating, or a resync is already running. Call on the partition thread.
     */
    public void resyncBackup(String map, int partition) {
        int replica = localReplicaIndex(partition);
        if (replica > 0) {
            partitions
                    .getReplicaManager()
                    .triggerPartitionReplicaSync(partition, Set.of(MapService.getObjectNamespace(map)), replica);
        }
    }

    /**
     * Resumes migrations, which Hazelcast pauses after a failed one. Does nothing unless this member is the master, nor
     * while a join or a change of the master needs the same pause.
     */
    public void resumeMigrations() {
        if (partitions.isLocalMemberMaster()) {
            StableMembership.tryRun(cluster, partitions::resumeMigration);
        }
    }

    /** Registers a listener for the replica migrations that this member coordinates as the master. */
    public void setMigrationListener(ReplicaMigrationListener moves) {
        partitions.setMigrationInterceptor(new MigrationInterceptor() {
            @Override
            public void onPromotionStart(MigrationParticipant participant, Collection<MigrationInfo> promotions) {
                if (participant == MigrationParticipant.MASTER && (fence().isIsolated() || cluster.getSize() == 1)) {
                    awaitPartitionThreads();
                }
            }

            @Override
            public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
                if (participant == MigrationParticipant.MASTER) {
                    moves.beforeMigration(
                            migration.getPartitionId(),
                            migration.getDestinationAddress(),
                            migration.getDestinationNewReplicaIndex());
                }
            }

            @Override
            public void onMigrationCommit(MigrationParticipant participant, MigrationInfo migration) {
                if (participant == MigrationParticipant.MASTER) {
                    moves.afterMigration();
                }
            }

            @Override
            public void onMigrationRollback(MigrationParticipant participant, MigrationInfo migration) {
                if (participant == MigrationParticipant.MASTER) {
                    moves.afterMigration();
                }
            }
        });
    }

    /**
     * Blocks until each partition thread responds. A promotion that waits for one longer than the heartbeat timeout,
     * as on a hung disk, is never completed or undone, and the member could never merge again.
     */
    private void awaitPartitionThreads() {
        var executor = operations.getOperationExecutor();
        CountDownLatch responded = new CountDownLatch(executor.getPartitionThreadCount());
        executor.executeOnPartitionThreads(responded::countDown);
        try {
            responded.await();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sets the policy that adjusts each partition table that this member computes as the master. */
    public void setPlacementPolicy(PlacementPolicy policy) {
        placement = AdjustedPlacement.install(partitions.getPartitionStateManager(), policy);
    }

    /** Starts the second round of migrations that some placements need, once the first has finished. Call periodically. */
    public void continueMigrations() {
        AdjustedPlacement installed = placement;
        if (installed != null && !partitions.hasOnGoingMigrationLocal() && installed.takeGaps()) {
            partitions.getMigrationManager().triggerControlTask();
        }
    }

    /** Sends a request to a member. The response is an object or its serialized form (see {@link #toObject}). */
    public CompletableFuture<Object> invoke(Address member, MemberOperation request) {
        return builder(member, request).invoke();
    }

    /** Like {@link #invoke}, but does not retry if the first attempt fails. */
    public CompletableFuture<Object> invokeOnce(Address member, MemberOperation request) {
        return builder(member, request).setTryCount(1).setAsync().invoke();
    }

    private InvocationBuilder builder(Address member, MemberOperation request) {
        return operations
                .createInvocationBuilder(MapService.SERVICE_NAME, request, member)
                .setResultDeserialized(false);
    }

    /** Deserializes a response if it is in serialized form. */
    public Object toObject(Object answer) {
        return node.getNodeEngine().toObject(answer);
    }
}
