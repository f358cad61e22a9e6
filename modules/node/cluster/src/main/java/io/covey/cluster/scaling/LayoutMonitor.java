package io.covey.cluster.scaling;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.map.listener.EntryAddedListener;
import com.hazelcast.map.listener.EntryUpdatedListener;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.placement.BalancedTable;
import io.covey.cluster.placement.LayoutView;
import io.covey.cluster.placement.ZonePolicy;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.PartitionHost;
import io.covey.grid.GridMember;
import io.covey.local.ClusterLayout;
import io.covey.local.FailoverReserve;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * Tracks whether all nodes are present and the partitions are balanced over them, and the grace period of a node that
 * was stopped without a drain. A missed announcement only costs that node its grace period. {@link #poll} is confined
 * to one thread; the other methods are thread-safe.
 */
public final class LayoutMonitor implements LayoutView {
    private static final long NONE = Long.MIN_VALUE;

    private final HazelcastInstance hazelcast;
    private final PartitionHost host;
    private final IntSupplier agreedNodes;
    private final int partitions;
    private final long delayNanos;

    /** When each node announced that it is leaving, by node id. */
    private final Map<String, Long> leaving = new ConcurrentHashMap<>();

    private volatile Set<String> draining = Set.of();
    private volatile ClusterLayout layout;
    private volatile BalancedTable table = BalancedTable.UNKNOWN;
    private volatile long balancedVersion = NONE;
    private long polledVersion = NONE;
    private long fullSizeAtNanos;

    public LayoutMonitor(HazelcastBuckets buckets, PartitionHost host, IntSupplier agreedNodes) {
        this.hazelcast = buckets.member();
        this.partitions = buckets.partitionCount();
        this.host = host;
        this.agreedNodes = agreedNodes;
        this.delayNanos = TimeUnit.MILLISECONDS.toNanos(host.storage().spill().copyDelayMillis());
        this.layout = host.chunkExchange().layout();
    }

    /** Starts listening for the announcements of {@link PartitionDrain}. */
    public void start() {
        IMap<String, Object> registry = hazelcast.getMap(ClusterMaps.CLUSTER);
        registry.addEntryListener((EntryAddedListener<String, Object>) this::announced, true);
        registry.addEntryListener((EntryUpdatedListener<String, Object>) this::announced, true);
    }

    private void announced(EntryEvent<String, Object> event) {
        if (event.getKey().equals(PartitionDrain.ADMITTED)) {
            draining = PartitionDrain.nodes(event.getValue());
        } else if (event.getKey().startsWith(PartitionDrain.LEAVING_PREFIX)) {
            leaving.putIfAbsent(event.getKey().substring(PartitionDrain.LEAVING_PREFIX.length()), System.nanoTime());
        }
    }

    /** Updates the layout. After a change, blocks on the oldest member. */
    void poll() {
        long now = System.nanoTime();
        long version = version();
        List<Member> staying = staying();
        int agreed = agreedNodes.getAsInt();
        boolean balanced = agreed > 0
                && staying.size() >= agreed
                && version == polledVersion
                && (version == balancedVersion || recordIfSettled(staying, version));
        polledVersion = version;
        balancedVersion = balanced ? version : NONE;
        if (balanced) {
            leaving.keySet()
                    .retainAll(hazelcast.getCluster().getMembers().stream()
                            .map(PartitionDrain::id)
                            .toList());
        }
        // With cluster.drain-on-stop, a restarting node may be drained, so a smaller size is not final immediately.
        ClusterLayout before = layout;
        fullSizeAtNanos = agreed >= before.nodes() ? now : fullSizeAtNanos;
        int nodes = now - fullSizeAtNanos < delayNanos ? Math.max(agreed, before.nodes()) : agreed;
        layout = balanced && staying.size() >= nodes
                ? new ClusterLayout(nodes, nodes, before.replicas(), now)
                : new ClusterLayout(
                        nodes,
                        Math.min(before.fewestNodes(), staying.size()),
                        before.replicas(),
                        before.balancedAtNanos());
        if (balanced && !layout.isDegraded()) {
            FailoverReserve reserve = host.load().reserve();
            reserve.balanced(table.replicasOf(hazelcast.getCluster().getLocalMember()));
            reserve.expectGrowth(layout.largestGrowth(ZonePolicy.zoneSizes(staying)));
        }
        host.load().reserve().review(layout);
    }

    /** Hazelcast starts migrating to a new data member only after a delay. */
    private boolean recordIfSettled(List<Member> staying, long version) {
        GridMember here = GridMember.of(hazelcast);
        BalancedTable now = new BalancedTable(IntStream.range(0, partitions)
                .mapToObj(partition -> List.copyOf(host.chunkExchange().replicas(here, partition)))
                .toList());
        Set<Member> holders = now.holders();
        int replicas = Math.min(staying.size(), host.backupCount() + 1);
        boolean settled = staying.containsAll(holders)
                && holders.size() >= Math.min(staying.size(), partitions)
                && now.rows().stream().allMatch(row -> row.size() == replicas)
                && !here.isMigrating()
                && version == version();
        if (settled) {
            table = now;
        }
        return settled;
    }

    @Override
    public BalancedTable table() {
        return table;
    }

    /** Returns whether a majority, and the replicas that a write needs, remain without one node. */
    boolean hasSpareNode() {
        return agreedNodes.getAsInt() > Math.max(2, host.replicasForWrite());
    }

    private List<Member> staying() {
        return hazelcast.getCluster().getMembers().stream()
                .filter(member -> !member.isLiteMember() && !leaving.containsKey(PartitionDrain.id(member)))
                .toList();
    }

    /** Returns a number that changes with the members and the holders of any partition. */
    long version() {
        long version =
                GridMember.of(hazelcast).memberListVersion() * 31L + staying().size();
        for (int partition = 0; partition < partitions; partition++) {
            version = version * 31 + host.holdersStamp(hazelcast, partition);
        }
        return version;
    }

    boolean isBalanced() {
        return balancedVersion == version();
    }

    /** Returns the number of nodes that are down, stopping, or do not accept partitions yet. */
    int missingNodes() {
        return Math.max(0, agreedNodes.getAsInt() - staying().size());
    }

    @Override
    public ClusterLayout layout() {
        return layout;
    }

    /** Returns whether a node is in its grace period, which a drain or the loss of a second node cuts short. */
    @Override
    public boolean awaitsRestart() {
        List<String> recent = leaving.entrySet().stream()
                .filter(each -> System.nanoTime() - each.getValue() < delayNanos)
                .map(Map.Entry::getKey)
                .toList();
        return !recent.isEmpty()
                && host.backupCount() > 0
                && recent.stream().noneMatch(draining::contains)
                && missingNodes() <= 1;
    }

    @Override
    public boolean isFailover() {
        return layout.isDegraded()
                && hazelcast.getCluster().getMembers().stream()
                        .map(PartitionDrain::id)
                        .noneMatch(draining::contains);
    }
}
