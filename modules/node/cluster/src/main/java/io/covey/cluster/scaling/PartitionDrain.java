package io.covey.cluster.scaling;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.IMap;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.membership.AgreedSize;
import io.covey.cluster.replication.ChunkExchange;
import io.covey.cluster.replication.NodeReport;
import io.covey.cluster.replication.PartitionHost;
import io.covey.cluster.replication.ReplicaCheck;
import io.covey.grid.GridMember;
import io.covey.storage.chunk.ChunkStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates this member's partitions to other members while the node keeps serving. Partitions migrate one at a time.
 * Once all have, the member can stop without affecting clients.
 *
 * <p>Thread-safe.
 */
public final class PartitionDrain {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.PartitionDrain");

    static final String LEAVING_PREFIX = "leaving/";

    /** All nodes that may leave share one map entry, so that two concurrent drains cannot miss each other. */
    static final String ADMITTED = "leaving";

    private static final String SEPARATOR = ",";
    private static final long APPROVAL_NANOS_MAX = 20_000_000_000L;
    private static final long APPROVAL_PAUSE_MILLIS = 200;
    /** The time to live of a leave announcement. The node is certainly gone by then. */
    private static final int ANNOUNCED_HOURS = 24;

    private static final long REGISTRY_MILLIS_MAX = 2_000;
    private static final int TRIES_MAX = 40;
    private static final long PAUSE_MILLIS = 250;

    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> registry;
    private final String nodeId;
    private final ReplicaCheck replicas;
    private final DataMemberPromotion promotion;
    private final int backupCount;
    private final IntSupplier replicasForWrite;
    private final ChunkStore chunks;
    private final ChunkExchange exchange;
    private @Nullable Thread running;
    private volatile boolean keepsFiles;
    private volatile String failure = "";
    private final AtomicInteger refusals = new AtomicInteger();

    public PartitionDrain(
            HazelcastInstance hazelcast,
            String nodeId,
            ReplicaCheck replicas,
            DataMemberPromotion promotion,
            PartitionHost host) {
        this.promotion = promotion;
        this.hazelcast = hazelcast;
        this.registry = hazelcast.getMap(ClusterMaps.CLUSTER);
        this.nodeId = nodeId;
        this.replicas = replicas;
        this.backupCount = host.backupCount();
        this.replicasForWrite = host::replicasForWrite;
        this.chunks = host.spill().store();
        this.exchange = host.chunkExchange();
    }

    /**
     * Announces that this member is about to leave, so that nodes that stop together do not wait for each other to take
     * their buckets. Blocks for up to two seconds.
     */
    public void announce() {
        answer(registry.setAsync(LEAVING_PREFIX + nodeId, true, ANNOUNCED_HOURS, TimeUnit.HOURS));
    }

    /** Makes this member keep its files while its partitions migrate, so that it catches up from them after its restart. */
    public void keepFiles() {
        keepsFiles = true;
    }

    public boolean keepsFiles() {
        return keepsFiles;
    }

    /**
     * Announces that this member is leaving, but only if enough others remain to take its partitions. Members that have
     * announced their own departure do not count. Blocks for up to half a minute.
     *
     * @param remainingNodesMin how many other members must remain, if that is more than a write needs
     * @return why this member must not leave, or the empty string if it may
     * @throws InterruptedException when interrupted
     */
    public String announce(int remainingNodesMin) throws InterruptedException {
        long limit = System.nanoTime() + APPROVAL_NANOS_MAX;
        HazelcastException last = null;
        do {
            try {
                Object before = registry.get(ADMITTED);
                Set<String> admitted = nodes(before);
                int left = remainingNodes(admitted);
                // A remaining node with a higher minimum would lose its lease, and keep its partitions.
                int needed = others(false)
                        .filter(other -> !admitted.contains(id(other)))
                        .mapToInt(MemberAttributes::minimumMembers)
                        .reduce(Math.max(remainingNodesMin, replicasForWrite.getAsInt()), Math::max);
                if (left < needed) {
                    return "it would leave " + left + " nodes, and " + needed
                            + " are needed (at least cluster.minimum-members, and the replicas that a write needs)";
                }
                if (admitted.contains(nodeId)) {
                    return "";
                }
                int down = down();
                if (left <= down) {
                    return "it would leave " + left + " running nodes beside " + down
                            + " that are down, which is no quorum; start or remove those first";
                }
                String tooLarge = checkFit(admitted);
                if (!tooLarge.isEmpty()) {
                    return tooLarge;
                }
                admitted.retainAll(others(false).map(PartitionDrain::id).toList());
                admitted.add(nodeId);
                String now = String.join(SEPARATOR, admitted);
                if (before == null
                        ? registry.putIfAbsent(ADMITTED, now) == null
                        : registry.replace(ADMITTED, before, now)) {
                    return "";
                }
            } catch (HazelcastException unknown) {
                last = unknown; // the next attempt reads whether the entry changed
            }
            Thread.sleep(APPROVAL_PAUSE_MILLIS);
        } while (System.nanoTime() - limit < 0);
        return "cannot check whether other nodes are also draining" + (last == null ? "" : ": " + last.getClass());
    }

    /** Returns why the remaining nodes cannot hold all replicas, or the empty string. */
    private String checkFit(Set<String> admitted) {
        GridMember here = GridMember.of(hazelcast);
        List<NodeReport> staying = new ArrayList<>();
        try {
            NodeReport own = exchange.report(here, hazelcast.getCluster().getLocalMember());
            long leavingBytes = own.capacity().bytes();
            for (Member other :
                    leavingBytes == 0 ? List.<Member>of() : others(false).toList()) {
                NodeReport report = exchange.report(here, other);
                if (isStaying(other, admitted)) {
                    staying.add(report);
                } else {
                    leavingBytes += report.capacity().bytes();
                }
            }
            return NodeReport.checkFit(staying, leavingBytes, backupCount + 1);
        } catch (IOException unknown) {
            return "cannot check whether the replicas fit on the remaining nodes: " + unknown.getMessage();
        }
    }

    /**
     * Returns the number of nodes that will take partitions but cannot yet, because they are down or have just joined.
     * Blocks.
     */
    public int missing() {
        try {
            Set<String> admitted = nodes(registry.get(ADMITTED));
            long joining =
                    others(true).filter(other -> isStaying(other, admitted)).count();
            return (int) joining + down();
        } catch (HazelcastException unknown) {
            return 0;
        }
    }

    private int down() {
        return Math.max(
                0,
                AgreedSize.of(registry, 0) - hazelcast.getCluster().getMembers().size());
    }

    static Set<String> nodes(@Nullable Object listed) {
        return listed == null
                ? new TreeSet<>()
                : new TreeSet<>(Arrays.asList(listed.toString().split(SEPARATOR, -1)));
    }

    /** Returns the number of other data members that are not leaving. Blocks for up to two seconds per member. */
    public int remainingNodes() {
        return remainingNodes(nodes(answer(registry.getAsync(ADMITTED))));
    }

    private int remainingNodes(Set<String> admitted) {
        return (int) others(false).filter(other -> isStaying(other, admitted)).count();
    }

    private boolean isStaying(Member other, Set<String> admitted) {
        return !admitted.contains(id(other))
                && !Boolean.TRUE.equals(answer(registry.getAsync(LEAVING_PREFIX + id(other))));
    }

    /** @param lite true for lite members, which have just joined or are leaving; false for data members */
    private Stream<Member> others(boolean lite) {
        return hazelcast.getCluster().getMembers().stream()
                .filter(member -> !member.localMember() && member.isLiteMember() == lite);
    }

    static String id(Member member) {
        return String.valueOf(member.getAttribute(MemberAttributes.NODE_ID));
    }

    private static @Nullable Object answer(CompletionStage<?> asked) {
        try {
            return asked.toCompletableFuture().get(REGISTRY_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException unknown) {
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    /**
     * Starts the migration unless it is running. Hazelcast rejects it briefly after another member has left, so it is
     * retried for some seconds.
     */
    public synchronized void begin() {
        promotion.stopped();
        Thread before = running;
        if (isWithoutData() || before != null && before.isAlive()) {
            return;
        }
        failure = "";
        Thread moving = new Thread(this::move, "covey-hand-over");
        moving.setDaemon(true);
        moving.start();
        running = moving;
    }

    private void move() {
        String refusal = "";
        try {
            for (int tries = 0; tries < TRIES_MAX; tries++) {
                refusal = tryToMove();
                if (refusal.isEmpty()) {
                    LOG.info("all partitions migrated to other nodes");
                    return;
                }
                LOG.info("drain cannot migrate partitions yet, retrying; reason={}", refusal);
                refusals.incrementAndGet();
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException | HazelcastInstanceNotActiveException ended) {
            refusal = "the node is stopping";
        }
        failure = refusal;
        LOG.warn("drain failed to migrate partitions; reason={}", refusal);
    }

    /** Blocks until all partitions have migrated. Returns why Hazelcast rejected the request, or the empty string. */
    private String tryToMove() {
        // An earlier attempt may have succeeded although it threw.
        if (!hazelcast.getCluster().getLocalMember().isLiteMember()) {
            try {
                hazelcast.getCluster().demoteLocalDataMember();
            } catch (HazelcastInstanceNotActiveException ended) {
                throw ended;
            } catch (RuntimeException transientFailure) {
                return String.valueOf(transientFailure.getMessage());
            }
        }
        return "";
    }

    /** Returns how often Hazelcast has rejected the request. */
    int refusals() {
        return refusals.get();
    }

    /** Returns the number of partitions with a replica on this member. */
    public int partitionsHere() {
        return replicas.heldHere();
    }

    /**
     * Returns the number of partitions with queued messages on this member's disk. {@link StaleFileCleaner} deletes
     * them once the new replicas have copied them.
     */
    public int partitionsWithQueues() {
        return (int) IntStream.range(0, chunks.partitionCount())
                .filter(partition -> !chunks.of(partition).isEmpty())
                .count();
    }

    /** Returns why the drain failed, or the empty string if it succeeded or is still running. */
    public String failure() {
        return failure;
    }

    /** Returns whether this member holds no partitions and accepts none. */
    public boolean isWithoutData() {
        Member here = hazelcast.getCluster().getLocalMember();
        return here.isLiteMember() && replicas.heldHere() == 0;
    }

    /**
     * Describes how many partitions are under-replicated on the other members. Returns the empty string if none is, or
     * if there are too few members for all replicas. Blocks for up to two seconds.
     */
    public String behind() {
        long others = hazelcast.getCluster().getMembers().stream()
                .filter(member -> !member.isLiteMember())
                .count();
        return others < replicasForWrite.getAsInt() ? "" : replicas.behind();
    }
}
