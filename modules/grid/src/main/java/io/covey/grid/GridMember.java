package io.covey.grid;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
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
import com.hazelcast.map.impl.MapService;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import com.hazelcast.spi.impl.executionservice.impl.ExecutionServiceImpl;
import com.hazelcast.spi.impl.operationservice.InvocationBuilder;
import com.hazelcast.spi.impl.operationservice.impl.OperationServiceImpl;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** What a member knows and does beyond Hazelcast's public interface. From any thread, except where a method says otherwise. */
public final class GridMember {
    /** The release whose inner workings were checked; see this package's list. */
    public static final String TESTED = "5.7.0";

    /** {@link #lastReadMillis} returns this where there is no connection. */
    public static final long NOT_CONNECTED = -1;

    private static final String CONTEXT_KEY = GridMember.class.getName();

    /** Hazelcast tells nobody whom a member that does not lead, or not yet, has missed. */
    private static final Method SUSPECTED = suspected();

    private final Node node;
    private final ClusterServiceImpl cluster;
    private final InternalPartitionServiceImpl partitions;
    private final OperationServiceImpl operations;

    private GridMember(Node node) {
        this.node = node;
        this.cluster = node.getClusterService();
        this.partitions = (InternalPartitionServiceImpl) node.getPartitionService();
        this.operations = node.getNodeEngine().getOperationService();
    }

    /** This member. */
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

    /** Ends the start in words where another release might do otherwise in silence. */
    static void requireTested(String release) {
        if (!release.equals(TESTED)) {
            throw new IllegalStateException("this is Hazelcast " + release + ", and Covey was tested with " + TESTED
                    + ": it uses more than Hazelcast's public interface. The package io.covey.grid lists what to check"
                    + " before GridMember.TESTED takes another release");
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
     * Ends a task that wakes two threads ten times a second, also where nothing is to be done. It serves tools that manage Hazelcast, and a member has no port for
     * these.
     */
    void endPolling() {
        ExecutionServiceImpl executions = (ExecutionServiceImpl) engine().getExecutionService();
        for (Runnable task : executions.getScheduledExecutorService().getQueue()) {
            if (task instanceof Future<?> future && task.toString().contains("CompletableFutureTask")) {
                future.cancel(false);
            }
        }
    }

    /** The member itself, as its partitions' threads know it; it answers also while the member ends. */
    public HazelcastInstance original() {
        return node.hazelcastInstance;
    }

    NodeEngineImpl engine() {
        return node.getNodeEngine();
    }

    /** The version of the list of members: it grows with each change. */
    public int memberListVersion() {
        return cluster.getMemberListVersion();
    }

    /** Whether this is one of the members at the moment. */
    public boolean isMember(UUID id) {
        return cluster.getMember(id) != null;
    }

    /** The time that the oldest member tells all others. */
    public long clusterMillis() {
        return cluster.getClusterClock().getClusterTime();
    }

    /** When the last bytes of another member came, by the wall clock; {@link #NOT_CONNECTED} where its connections have ended. */
    public long lastReadMillis(Member member) {
        long newest = NOT_CONNECTED;
        for (ServerConnection connection : node.getServer()
                .getConnectionManager(EndpointQualifier.MEMBER)
                .getAllConnections(member.getAddress())) {
            newest = Math.max(newest, connection.lastReadTimeMillis());
        }
        return newest;
    }

    /** Runs a task each time a connection to a member has ended, on any thread. */
    public void whenDisconnected(Runnable task) {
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

    /** Treats a member as one whose heartbeats are missing. */
    public void suspect(Member member, String reason) {
        cluster.suspectMember(member, reason, true);
    }

    /**
     * Takes back the question whether this member may lead from those that it has missed since it asked: they never answer, and Hazelcast itself looks
     * after that every five seconds only. Does nothing where this member does not lead. On the cluster's thread.
     */
    public void giveUpMissed() {
        if (!cluster.isMaster()) {
            return; // whoever leads removes members at once, so who leads and suspects somebody has only begun
        }
        for (Member missed : suspected(cluster.getMembershipManager())) {
            operations.onEndpointLeft(missed.getAddress());
        }
    }

    @SuppressWarnings("unchecked") // by its declaration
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

    /** The version of a partition's assignment: it grows with each change of its replicas. */
    public int assignmentVersion(int partition) {
        return partitions.getPartition(partition).version();
    }

    /** Who has a replica of a partition, the owner's being that of index 0; null where it is assigned to nobody who is there. */
    public @Nullable Member replica(int partition, int index) {
        PartitionReplica replica = partition(partition).getReplica(index);
        return replica == null ? null : cluster.getMember(replica.address(), replica.uuid());
    }

    /** Which replica of a partition this member has: 0 as its owner, -1 where it has none. */
    public int replicaHere(int partition) {
        return partition(partition).getReplicaIndex(PartitionReplica.from(node.getLocalMember()));
    }

    /** Whether this member is the partition's owner. */
    public boolean isOwner(int partition) {
        return partition(partition).isLocal();
    }

    /** Whether a replica of the partition moves at the moment. */
    public boolean isMoving(int partition) {
        return partition(partition).isMigrating();
    }

    /** Whether one thread serves both partitions here. */
    public boolean isSameThread(int partition, int other) {
        var executor = operations.getOperationExecutor();
        return executor.toPartitionThreadIndex(partition) == executor.toPartitionThreadIndex(other);
    }

    /** Runs a task on the thread that serves a partition here. */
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

    /** Tells all others the table of partitions, as Hazelcast does every 15 s by itself. Does nothing where this member does not lead. */
    public void tellPartitions() {
        if (!partitions.isLocalMemberMaster()) {
            return;
        }
        PartitionRuntimeState state = partitions.createPartitionStateInternal();
        if (state == null) {
            return; // nothing is assigned yet
        }
        for (Member member : cluster.getMembers()) {
            if (!member.localMember()) {
                operations.send(new PartitionStateOperation(state, false), member.getAddress());
            }
        }
    }

    /**
     * Has this member copy a map's entries of a partition anew from the partition's owner. Does nothing where this member has no backup of it, where the
     * partition moves, or while such a copy is on its way. On the partition's thread.
     */
    public void copyAnew(String map, int partition) {
        int replica = replicaHere(partition);
        if (replica > 0) {
            partitions
                    .getReplicaManager()
                    .triggerPartitionReplicaSync(partition, Set.of(MapService.getObjectNamespace(map)), replica);
        }
    }

    /** Ends the pause that Hazelcast makes after a replica could not be moved. Does nothing where this member does not lead. */
    public void resumeMoves() {
        if (partitions.isLocalMemberMaster()) {
            partitions.resumeMigration();
        }
    }

    /** Has somebody hear of each replica that moves while this member leads the moves. */
    public void watchMoves(ReplicaMoveListener moves) {
        partitions.setMigrationInterceptor(new MigrationInterceptor() {
            @Override
            public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
                if (participant == MigrationParticipant.MASTER) {
                    moves.begins();
                }
            }

            @Override
            public void onMigrationCommit(MigrationParticipant participant, MigrationInfo migration) {
                if (participant == MigrationParticipant.MASTER) {
                    moves.ended();
                }
            }

            @Override
            public void onMigrationRollback(MigrationParticipant participant, MigrationInfo migration) {
                if (participant == MigrationParticipant.MASTER) {
                    moves.ended();
                }
            }
        });
    }

    /** Asks a member. The answer is an object, or its bytes in Hazelcast's form ({@link #toObject}). */
    public CompletableFuture<Object> ask(Address member, MemberOperation question) {
        return builder(member, question).invoke();
    }

    /** The same, but gives up where the member cannot answer at the first time. */
    public CompletableFuture<Object> askOnce(Address member, MemberOperation question) {
        return builder(member, question).setTryCount(1).setAsync().invoke();
    }

    private InvocationBuilder builder(Address member, MemberOperation question) {
        return operations
                .createInvocationBuilder(MapService.SERVICE_NAME, question, member)
                .setResultDeserialized(false);
    }

    /** An answer as an object. */
    public Object toObject(Object answer) {
        return node.getNodeEngine().toObject(answer);
    }
}
