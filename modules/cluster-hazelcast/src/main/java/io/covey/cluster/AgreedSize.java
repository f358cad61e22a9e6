package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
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
 * The size of the cluster that its nodes have agreed on. Majorities are counted of this size. It grows by one some time after a node has joined, and shrinks by one
 * when a node is drained. A node that only ends still counts, since it comes back. The cluster's map has the size, and so has each disk, for the time after all
 * nodes were down.
 *
 * <p>The size changes by one at a time: a majority of the old size and a majority of the new size always have a node in common. Between two steps down passes more
 * time than a lease lasts, so that no lease is left from the larger cluster.
 *
 * <p>All methods but {@link #shrink} run on the cluster's thread.
 */
final class AgreedSize {
    private static final String KEY = "size";
    private static final String SHRUNK_AT = "size/shrunk-at";
    private static final long LEASE_MARGIN_MILLIS = 1_000;
    private static final long UNKNOWN_MILLIS_MAX = 10_000;
    private static final long PAUSE_MILLIS = 50;

    /**
     * The size grows only after this many looks in a row have found more nodes than agreed. A node that died and came back can be listed twice, until the others
     * have expelled its earlier member.
     */
    private static final int LARGER_LOOKS_MIN = 40;

    private static final Logger LOG = LoggerFactory.getLogger(AgreedSize.class);

    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> registry;
    private final ClusterSettings settings;
    private final ClusterStorage storage;
    private final Executor thread;
    private final IntConsumer told;

    /** The nodes at the last look. */
    private volatile int present;

    private int largerLooks;

    private boolean mayChange;
    private boolean changing;
    private Size known = Size.UNKNOWN;

    /**
     * A size with its version.
     *
     * @param change counts the changes over the whole life of the cluster
     */
    record Size(int change, int nodes) {
        static final Size UNKNOWN = new Size(0, 0);

        private static final int NODES_BITS = 16;

        static Size of(long encoded) {
            return new Size((int) (encoded >>> NODES_BITS), (int) (encoded & (1 << NODES_BITS) - 1));
        }

        long encoded() {
            return (long) change << NODES_BITS | nodes;
        }

        Size next(int nodesThen) {
            return new Size(change + 1, nodesThen);
        }

        boolean isNewerThan(Size other) {
            return change > other.change;
        }
    }

    /**
     * @param thread the cluster's thread
     * @param told hears each new size
     */
    AgreedSize(
            HazelcastInstance hazelcast,
            ClusterSettings settings,
            ClusterStorage storage,
            Executor thread,
            IntConsumer told) {
        this.hazelcast = hazelcast;
        this.registry = hazelcast.getMap(HazelcastConfiguration.CLUSTER);
        this.settings = settings;
        this.storage = storage;
        this.thread = thread;
        this.told = told;
    }

    /** The newest size that the disks know; where they know none, the expected size. */
    static int newest(Collection<ReplicaInventory> disks, int expected) {
        Size newest = Size.UNKNOWN;
        for (ReplicaInventory disk : disks) {
            Size size = Size.of(disk.agreed());
            boolean more = size.change == newest.change && size.nodes > newest.nodes;
            newest = more || size.isNewerThan(newest) ? size : newest;
        }
        return newest.nodes == 0 ? expected : newest.nodes;
    }

    /** The size in the cluster's map; where there is none, the expected size. */
    static int of(IMap<String, Object> registry, int expected) {
        return registry.get(KEY) instanceof Long encoded ? Size.of(encoded).nodes : expected;
    }

    /** The agreed size; 0 before this node knows it. */
    int nodes() {
        return known.nodes;
    }

    /**
     * Reads the size from the cluster's map. The oldest member also lets it grow where more nodes are there.
     *
     * @param nodes how many nodes are there
     * @param leads whether this member is the oldest of a formed cluster
     */
    void look(int nodes, boolean leads) {
        present = nodes;
        mayChange = leads;
        var unused = registry.getAsync(KEY).whenCompleteAsync((value, failure) -> answered(value, failure), thread);
    }

    private void answered(@Nullable Object value, @Nullable Throwable failure) {
        if (failure != null) {
            return; // the next look asks again
        }
        if (value instanceof Long encoded) {
            Size now = Size.of(encoded);
            // A smaller size counts only once the drained node is gone.
            if (now.isNewerThan(known) && (now.nodes >= present || known.nodes == 0 || now.nodes > known.nodes)) {
                LOG.info("the cluster is made of {} nodes", now.nodes);
                known = now;
                told.accept(now.nodes);
            }
            note();
            largerLooks = present > now.nodes ? largerLooks + 1 : 0;
            if (mayChange && largerLooks >= LARGER_LOOKS_MIN) {
                change(encoded, now.next(now.nodes + 1));
            }
        } else if (mayChange) {
            Size stored = Size.of(storage.agreed());
            int expected =
                    RecoveryOverride.of(hazelcast.getCluster().getMembers()).members() > 0
                            ? present
                            : Math.max(settings.members().expected(), stored.nodes);
            change(null, stored.next(Math.max(expected, present)));
        }
    }

    /** Notes the size on the disk. Where the disk cannot be written now, a later look does so. */
    private void note() {
        try {
            if (known.nodes > 0) {
                // Nodes that came lately are not in the agreed size yet. Where they are more than the backups, they may
                // have all copies of a partition, so a recovery must wait for them too.
                int holders = Math.max(known.nodes, present - settings.buckets().backupsRequired());
                storage.recordAgreed(new Size(known.change, holders).encoded());
            }
        } catch (StorageException notNow) {
            LOG.debug("the number of nodes is not on the disk yet", notNow);
        }
    }

    private void change(@Nullable Long before, Size next) {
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
     * Makes the size smaller by one, because this node was drained. Blocks; where another node was drained just before, for as long as a lease lasts.
     *
     * @throws InterruptedException when interrupted
     */
    void shrink() throws InterruptedException {
        long unknownUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(UNKNOWN_MILLIS_MAX);
        while (true) {
            Object last = registry.get(SHRUNK_AT);
            long now = hazelcast.getCluster().getClusterTime();
            long due = last instanceof Long at ? at + settings.timing().leaseMillis() + LEASE_MARGIN_MILLIS : now;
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
            // The size may not count nodes yet that came lately.
            Size smaller = Size.of(encoded).next(Math.max(1, Math.max(Size.of(encoded).nodes, present) - 1));
            // The time comes first: another node that is drained at the same moment then waits, or finds another size.
            boolean mine = last == null
                    ? registry.putIfAbsent(SHRUNK_AT, now) == null
                    : registry.replace(SHRUNK_AT, last, now);
            if (mine) {
                // The disk must know before the size shrinks. Otherwise it could count in place of another node's disk.
                storage.recordLeft(true);
                if (registry.replace(KEY, encoded, smaller.encoded())) {
                    return;
                }
            }
        }
    }
}
