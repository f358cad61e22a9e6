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
 * <p>All instance methods except {@link #shrink} run on the cluster thread.
 */
public final class AgreedSize {
    private static final String KEY = "size";
    private static final String SHRUNK_AT = "size/shrunk-at";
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
    }

    /** Returns the newest size recorded on any disk, or the expected size if there is none. */
    public static int newest(Collection<ReplicaInventory> disks, int expected) {
        VersionedSize newest = VersionedSize.UNKNOWN;
        for (ReplicaInventory disk : disks) {
            VersionedSize size = VersionedSize.of(disk.agreed());
            boolean more = size.change == newest.change && size.nodes > newest.nodes;
            newest = more || size.isNewerThan(newest) ? size : newest;
        }
        return newest.nodes == 0 ? expected : newest.nodes;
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
                change(encoded, now.next(now.nodes + 1));
            }
        } else if (mayChange) {
            VersionedSize stored = VersionedSize.of(storage.agreed());
            int expected =
                    RecoveryOverride.of(hazelcast.getCluster().getMembers()).members() > 0
                            ? present
                            : Math.max(settings.members().expected(), stored.nodes);
            change(null, stored.next(Math.max(expected, present)));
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
            }
        } catch (StorageException transientFailure) {
            LOG.debug("cannot persist the cluster size yet; retrying", transientFailure);
        }
    }

    private void change(@Nullable Long before, VersionedSize next) {
        if (changing) {
            return;
        }
        changing = true;
        var unused = CompletableFuture.runAsync(() -> {
                    if (before == null) {
                        registry.putIfAbsent(KEY, next.encoded());
                    } else {
                        registry.replace(KEY, before, next.encoded());
                    }
                })
                .whenCompleteAsync((nothing, failure) -> changing = false, thread);
    }

    /**
     * Decrements the size for a node that is down. Blocks. Returns false if the size is no longer {@code from}, or if
     * it has shrunk within the last lease duration.
     */
    public static boolean tryShrink(HazelcastInstance hazelcast, ClusterSettings settings, int from) {
        IMap<String, Object> registry = hazelcast.getMap(ClusterMaps.CLUSTER);
        Object last = registry.get(SHRUNK_AT);
        long now = hazelcast.getCluster().getClusterTime();
        if (last instanceof Long at && now < at + leaseWithMarginMillis(settings)) {
            return false;
        }
        return registry.get(KEY) instanceof Long encoded
                && VersionedSize.of(encoded).nodes == from
                && claimShrink(registry, last, now)
                && registry.replace(
                        KEY, encoded, VersionedSize.of(encoded).next(from - 1).encoded());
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
     * Decrements the size because this node was drained. Blocks, for up to one lease duration if another node was just
     * drained.
     *
     * @throws InterruptedException when interrupted
     */
    void shrink() throws InterruptedException {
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
                    return; // there is no size to change, so a recovery would still wait for this node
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
                    return;
                }
            }
        }
    }
}
