package io.covey.cluster.membership;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.RecoveryOverride;
import io.covey.storage.StorageException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster size that the nodes have agreed on, from which quorums are computed. It grows by one some time after a
 * node joins, and shrinks by one when a node is drained or removed. A node that only stops is expected to
 * return. The size is stored in the cluster map, and on each disk for a full cluster restart.
 *
 * <p>The size changes in steps of one, so that a quorum of the old size always overlaps a quorum of the new size. Two
 * decrements are more than one lease duration apart, so that no lease of the larger cluster remains.
 *
 * <p>All instance methods except {@link #awaitTurnToLeave} and {@link #shrink} run on the cluster thread.
 */
public final class AgreedSize {
    private static final String KEY = "size";
    private static final String SHRUNK_AT = "size/shrunk-at";
    private static final String TURN_AT = "size/turn-at";
    private static final String RECOVERED = "size/recovered";
    private static final long LEASE_MARGIN_MILLIS = 1_000;
    private static final long UNKNOWN_MILLIS_MAX = 10_000;
    private static final long PAUSE_MILLIS = 50;

    /**
     * The size grows only after this many consecutive polls have found more nodes than agreed. A restarted node can be
     * listed twice until its previous member is expelled.
     */
    private static final int LARGER_LOOKS_MIN = 40;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.AgreedSize");

    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> registry;
    private final ClusterSettings settings;
    private final ClusterStorage storage;
    private final Executor thread;
    private final IntConsumer listener;

    /** The number of nodes at the last poll. */
    private volatile int present;

    private int largerPolls;

    private boolean mayChange;
    private boolean changing;
    private VersionedSize known = VersionedSize.UNKNOWN;
    private RemovedNodes removed;

    /**
     * A versioned cluster size.
     *
     * @param change the number of size changes since the cluster was created
     */
    public record VersionedSize(int change, int nodes) {
        static final VersionedSize UNKNOWN = new VersionedSize(0, 0);

        private static final int NODES_BITS = 16;

        public static VersionedSize of(long encoded) {
            return new VersionedSize((int) (encoded >>> NODES_BITS), (int) (encoded & (1 << NODES_BITS) - 1));
        }

        public long encoded() {
            return (long) change << NODES_BITS | nodes;
        }

        VersionedSize next(int nodesThen) {
            return new VersionedSize(change + 1, nodesThen);
        }

        boolean isNewerThan(VersionedSize other) {
            return change > other.change;
        }
    }

    /**
     * @param thread the cluster thread
     * @param listener receives each new size
     */
    AgreedSize(
            HazelcastInstance hazelcast,
            ClusterSettings settings,
            ClusterStorage storage,
            Executor thread,
            IntConsumer listener) {
        this.hazelcast = hazelcast;
        this.registry = hazelcast.getMap(ClusterMaps.CLUSTER);
        this.settings = settings;
        this.storage = storage;
        this.thread = thread;
        this.listener = listener;
        this.removed = RemovedNodes.parse(storage.removed());
    }

    /** Returns the newest size recorded on any disk, or the expected size if there is none. */
    public static int newest(Collection<ReplicaInventory> disks, int expected) {
        VersionedSize newest = newest(disks);
        return newest.nodes == 0 ? expected : newest.nodes;
    }

    /** Makes a recovered cluster continue with the newest size on any disk, whichever member is the oldest. Blocks. */
    public static void recover(IMap<String, Object> registry, Collection<ReplicaInventory> disks) {
        registry.set(RECOVERED, newest(disks).encoded());
    }

    private static VersionedSize newest(Collection<ReplicaInventory> disks) {
        VersionedSize newest = VersionedSize.UNKNOWN;
        for (ReplicaInventory disk : disks) {
            VersionedSize size = VersionedSize.of(disk.agreed());
            boolean more = size.change == newest.change && size.nodes > newest.nodes;
            newest = more || size.isNewerThan(newest) ? size : newest;
        }
        return newest;
    }

    /** Returns the size in the cluster map, or the expected size if there is none. */
    public static int of(IMap<String, Object> registry, int expected) {
        return registry.get(KEY) instanceof Long encoded ? VersionedSize.of(encoded).nodes : expected;
    }

    /** Returns the agreed size, or 0 if this node does not know it yet. */
    int nodes() {
        return known.nodes;
    }

    /**
     * Polls the size from the cluster map. The oldest member also increments it if more nodes are present.
     *
     * @param nodes the number of nodes present
     * @param leads whether this member is the oldest of a formed cluster
     */
    void poll(int nodes, boolean leads) {
        present = nodes;
        mayChange = leads;
        var unused = registry.getAsync(KEY).whenCompleteAsync((value, failure) -> onResponse(value, failure), thread);
        var unusedToo = registry.getAsync(RemovedNodes.KEY)
                .thenAcceptAsync(value -> removed = removed.merge(RemovedNodes.parse(value)), thread);
    }

    private void onResponse(@Nullable Object value, @Nullable Throwable failure) {
        if (failure != null) {
            return; // the next poll retries
        }
        if (value instanceof Long encoded) {
            VersionedSize now = VersionedSize.of(encoded);
            // A smaller size takes effect only after the drained node has left.
            if (now.isNewerThan(known) && (now.nodes >= present || known.nodes == 0 || now.nodes > known.nodes)) {
                LOG.info("cluster size agreed; nodes={}", now.nodes);
                known = now;
                listener.accept(now.nodes);
            }
            persist();
            largerPolls = present > now.nodes ? largerPolls + 1 : 0;
            if (mayChange && largerPolls >= LARGER_LOOKS_MIN) {
                change(() ->
                        registry.replace(KEY, encoded, now.next(now.nodes + 1).encoded()));
            }
        } else if (mayChange) {
            change(this::initialize);
        }
    }

    /** Records the size on disk. If the write fails, a later poll retries it. */
    private void persist() {
        try {
            if (known.nodes > 0) {
                // Nodes that joined recently are not in the agreed size yet. If they outnumber the backups, they may
                // hold all replicas of a partition, so a recovery must wait for them too.
                int holders = Math.max(known.nodes, present - settings.buckets().backupsRequired());
                storage.recordAgreed(new VersionedSize(known.change, holders).encoded());
                storage.recordRemoved(removed.encoded());
            }
        } catch (StorageException transientFailure) {
            LOG.debug("cannot persist the cluster size yet; retrying", transientFailure);
        }
    }

    /** Writes the first size of a cluster that has formed or recovered. Blocks. */
    private void initialize() {
        VersionedSize own = VersionedSize.of(storage.agreed());
        VersionedSize stored =
                registry.get(RECOVERED) instanceof Long encoded && !own.isNewerThan(VersionedSize.of(encoded))
                        ? VersionedSize.of(encoded)
                        : own;
        int expected = RecoveryOverride.of(hazelcast.getCluster().getMembers()).members() > 0
                ? present
                : Math.max(settings.members().expected(), stored.nodes);
        registry.putIfAbsent(KEY, stored.next(Math.max(expected, present)).encoded());
    }

    /** Runs a blocking write on another thread, unless one is running. If it fails, a later poll repeats it. */
    private void change(Runnable write) {
        if (!changing) {
            changing = true;
            var unused =
                    CompletableFuture.runAsync(write).whenCompleteAsync((nothing, failure) -> changing = false, thread);
        }
    }

    /**
     * Removes a node that is down, and adds it to the {@link RemovedNodes}. Blocks. Returns false if the size is no longer
     * {@code from}, or if it has shrunk within the last lease duration.
     *
     * @param to the size afterwards: one less, or the same if a replacement has taken the node's place
     */
    public static boolean tryRemove(
            HazelcastInstance hazelcast, ClusterSettings settings, String node, int from, int to) {
        IMap<String, Object> registry = hazelcast.getMap(ClusterMaps.CLUSTER);
        Object last = registry.get(SHRUNK_AT);
        long now = hazelcast.getCluster().getClusterTime();
        if (to < from && last instanceof Long at && now < at + leaseWithMarginMillis(settings)) {
            return false;
        }
        if (!(registry.get(KEY) instanceof Long encoded) || VersionedSize.of(encoded).nodes != from) {
            return false;
        }
        VersionedSize next = VersionedSize.of(encoded).next(to);
        boolean changed =
                (to == from || claimShrink(registry, last, now)) && registry.replace(KEY, encoded, next.encoded());
        if (changed) {
            RemovedNodes.of(node, next.change).addTo(registry);
        }
        return changed;
    }

    /** Returns the time after which a lease has certainly expired. */
    public static long leaseWithMarginMillis(ClusterSettings settings) {
        return settings.timing().leaseMillis() + LEASE_MARGIN_MILLIS;
    }

    /** Writes the timestamp before the size, so that a concurrent decrement either waits or reads the new size. */
    private static boolean claimShrink(IMap<String, Object> registry, @Nullable Object last, long now) {
        return last == null ? registry.putIfAbsent(SHRUNK_AT, now) == null : registry.replace(SHRUNK_AT, last, now);
    }

    /**
     * Waits until this drained node may stop voting and call {@link #shrink}. Nodes that stopped together would cost the
     * quorum, because the size follows only by one per lease duration. Blocks.
     *
     * @param running returns the number of nodes that vote, including this one
     * @return why the quorum needs this node, because others have failed since the drain began; or the empty string
     * @throws InterruptedException when interrupted
     */
    String awaitTurnToLeave(IntSupplier running) throws InterruptedException {
        while (true) {
            Object last = registry.get(TURN_AT);
            long latest =
                    Math.max(last instanceof Long at ? at : 0, registry.get(SHRUNK_AT) instanceof Long at ? at : 0);
            long now = hazelcast.getCluster().getClusterTime();
            long waitMillis = latest + leaseWithMarginMillis(settings) - now;
            if (waitMillis > 0) {
                Thread.sleep(Math.min(waitMillis, LEASE_MARGIN_MILLIS));
            } else if (last == null
                    ? registry.putIfAbsent(TURN_AT, now) == null
                    : registry.replace(TURN_AT, last, now)) {
                int remaining = running.getAsInt() - 1;
                int size = Math.max(of(registry, 0) - 1, remaining);
                return remaining >= settings.quorumOf(size)
                        ? ""
                        : "the quorum needs this node: only " + remaining + " of the " + size + " others are running";
            }
        }
    }

    /**
     * Decrements the size because this node was drained. Blocks, for up to one lease duration if another node was just
     * drained.
     *
     * @return false if the cluster map has no size, as when this node is isolated
     * @throws InterruptedException when interrupted
     */
    boolean shrink() throws InterruptedException {
        long unknownUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(UNKNOWN_MILLIS_MAX);
        while (true) {
            Object last = registry.get(SHRUNK_AT);
            long now = hazelcast.getCluster().getClusterTime();
            long due = last instanceof Long at ? at + leaseWithMarginMillis(settings) : now;
            if (now < due) {
                Thread.sleep(Math.min(due - now, LEASE_MARGIN_MILLIS));
                continue;
            }
            if (!(registry.get(KEY) instanceof Long encoded)) {
                if (System.nanoTime() - unknownUntil > 0) {
                    return false;
                }
                Thread.sleep(PAUSE_MILLIS); // the oldest member writes the size soon after the cluster is formed
                continue;
            }
            // The size may not include nodes that joined recently.
            VersionedSize smaller =
                    VersionedSize.of(encoded).next(Math.max(1, Math.max(VersionedSize.of(encoded).nodes, present) - 1));
            if (claimShrink(registry, last, now)) {
                // Mark the disk as drained before the size shrinks, or a recovery could count it in place of another
                // node's disk.
                storage.recordLeft(true);
                if (registry.replace(KEY, encoded, smaller.encoded())) {
                    return true;
                }
            }
        }
    }
}
