package io.covey.control;

import io.covey.bucket.Command;
import io.covey.bucket.OutboxEntry;
import io.covey.bucket.Result;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs background maintenance on the buckets that this node owns: sends periodic Tick commands, reports departed nodes,
 * and delivers outbox entries orphaned by a failed shard. Confined to the control's event loop.
 *
 * <p>A lane delivers a submitted command even if the bucket has since moved to another owner. The new owner then
 * repeats the work, which is idempotent.
 */
final class BucketMaintenance {
    /**
     * The grace period during which an outbox entry is left to the shard whose batch created it, and which delivers it
     * immediately. A concurrent delivery from here could reach transient sessions after later messages; buckets would
     * deduplicate it. The period is counted in Tick results, because that shard cannot finish the entry while the
     * bucket is stalled.
     */
    static final int OUTBOX_GRACE_MILLIS = 2_000;

    /** The maximum number of concurrent outbox deliveries per bucket. Further entries are picked up by later ticks. */
    static final int OUTBOX_IN_WORK_MAX = 128;

    /** The maximum number of departed nodes to track. Older departures have long since reached every bucket. */
    static final int DEPARTED_MAX = 256;

    /** The interval at which each bucket is polled for the nodes that it references. */
    static final int NODES_MILLIS = 5_000;

    /**
     * How long a bucket may reference a non-member node before that node is declared departed. This is longer than a
     * lease, and longer than a join takes to propagate, since a new member's first batch can arrive before the
     * membership update.
     */
    static final int STRANGE_MILLIS = 10_000;

    /**
     * The maximum interval between ticks of an idle bucket. Between ticks, its time does not advance and a lagging
     * backup goes unnoticed.
     */
    static final int REST_MILLIS = 5_000;

    /**
     * For this long after a change of membership or partition ownership, idle buckets are ticked as often as busy ones.
     */
    static final int SETTLED_MILLIS = 30_000;

    private final int tickMillis;
    private final BucketCommands buckets;
    private final Partition[] partitions;
    private final Set<Long> departed = new LinkedHashSet<>();
    private final Set<Long> present = new HashSet<>();

    /**
     * For each node that is neither a member nor known to have departed, the time at which a bucket first reported it.
     */
    private final Map<Long, Long> strangeSinceMillis = new HashMap<>();

    private long changedMillis;

    private static final class Partition {
        private boolean owned;
        private boolean ticking;
        private long dueMillis;
        private long tickedMillis;
        private boolean asking;
        private long askDueMillis;
        /** The departed nodes reported to the bucket since this node became its owner. */
        private final Set<Long> told = new HashSet<>();
        /** The number of Tick results that have listed each unfinished outbox entry. */
        private final Map<Long, Integer> seen = new HashMap<>();
        /** The outbox entries whose delivery or removal is in progress. */
        private final Set<Long> inWork = new HashSet<>();
    }

    BucketMaintenance(int tickMillis, BucketCommands buckets) {
        this.tickMillis = tickMillis;
        this.buckets = buckets;
        this.partitions = new Partition[buckets.partitionCount()];
        for (int i = 0; i < partitions.length; i++) {
            partitions[i] = new Partition();
        }
    }

    /** Replaces the set of partitions that this node owns. */
    void owned(int[] owned, long nowMillis) {
        boolean[] isOwned = new boolean[partitions.length];
        for (int partition : owned) {
            isOwned[partition] = true;
        }
        for (int i = 0; i < partitions.length; i++) {
            Partition partition = partitions[i];
            if (isOwned[i] && !partition.owned) {
                partition.told.clear();
                partition.seen.clear();
                changedMillis = nowMillis;
                // Stagger the buckets' deadlines over the period to avoid a burst of batches.
                partition.dueMillis = nowMillis + (long) tickMillis * i / partitions.length;
                partition.askDueMillis = nowMillis + (long) NODES_MILLIS * i / partitions.length;
            }
            partition.owned = isOwned[i];
        }
    }

    /** Replaces the set of current members. */
    void members(Collection<Long> nodes, long nowMillis) {
        changedMillis = nowMillis;
        present.clear();
        present.addAll(nodes);
        strangeSinceMillis.keySet().removeAll(present);
    }

    /** Records that a node has permanently left the cluster. */
    void departed(long node) {
        strangeSinceMillis.remove(node);
        if (departed.add(node) && departed.size() > DEPARTED_MAX) {
            long oldest = departed.iterator().next();
            departed.remove(oldest);
            for (Partition partition : partitions) {
                partition.told.remove(oldest);
            }
        }
    }

    /** Returns the departed nodes, newest last. */
    List<Long> departed() {
        return List.copyOf(departed);
    }

    /** Submits the commands that are due. While the node is serving, call it at least once per tick interval. */
    void tick(long nowMillis, long clusterMillis) {
        boolean isRestOver = isRestOver(nowMillis);
        for (int i = 0; i < partitions.length; i++) {
            if (partitions[i].owned) {
                tellDeparted(i);
                tick(i, nowMillis, clusterMillis, isRestOver);
            }
        }
    }

    /**
     * Returns whether an idle bucket is due for its periodic tick. All buckets are then ticked together, so that one
     * message per member carries all the ticks.
     */
    private boolean isRestOver(long nowMillis) {
        return isSettled(nowMillis)
                && Arrays.stream(partitions)
                        .anyMatch(each -> each.owned && !each.ticking && nowMillis - each.tickedMillis >= REST_MILLIS);
    }

    private boolean isSettled(long nowMillis) {
        return nowMillis - changedMillis > SETTLED_MILLIS;
    }

    /**
     * Polls a bucket for the nodes that it references. If every node that saw a member leave fails before notifying the
     * buckets, only the buckets still know of that member.
     */
    private void askForNodes(int index, long nowMillis) {
        Partition partition = partitions[index];
        if (partition.asking || nowMillis < partition.askDueMillis) {
            return;
        }
        partition.asking = true;
        partition.askDueMillis = nowMillis + NODES_MILLIS;
        buckets.submit(index, new Command.ReadNodes(), false, result -> {
            partition.asking = false;
            if (result instanceof Result.Nodes known) {
                known.nodes().forEach(node -> known(node, nowMillis));
            }
        });
    }

    /**
     * Declares a node that a bucket references departed if it has been a non-member for too long.
     *
     * @param askedMillis the time at which the bucket was polled
     */
    private void known(long node, long askedMillis) {
        if (present.contains(node) || departed.contains(node)) {
            return;
        }
        long sinceMillis = strangeSinceMillis.computeIfAbsent(node, first -> askedMillis);
        if (askedMillis - sinceMillis >= STRANGE_MILLIS) {
            departed(node);
        }
    }

    private void tellDeparted(int index) {
        Partition partition = partitions[index];
        if (partition.told.size() == departed.size()) {
            return;
        }
        for (long node : departed) {
            if (partition.told.add(node)) {
                buckets.submit(index, new Command.NodeGone(node), true, result -> {});
            }
        }
    }

    private void tick(int index, long nowMillis, long clusterMillis, boolean isRestOver) {
        Partition partition = partitions[index];
        if (partition.ticking || nowMillis < partition.dueMillis && !isRestOver) {
            return;
        }
        partition.dueMillis = Math.max(partition.dueMillis + tickMillis, nowMillis);
        if (!isRestOver && isSettled(nowMillis) && clusterMillis < buckets.tickDueMillis(index)) {
            return;
        }
        askForNodes(index, nowMillis); // sent in the same batch as the tick
        partition.ticking = true;
        partition.tickedMillis = nowMillis;
        buckets.submit(index, new Command.Tick(), false, result -> {
            partition.ticking = false;
            if (result instanceof Result.Ticked ticked) {
                ticked(index, ticked.outbox());
            }
        });
    }

    private void ticked(int index, List<OutboxEntry> outbox) {
        Partition partition = partitions[index];
        Set<Long> listed = new HashSet<>();
        for (OutboxEntry entry : outbox) {
            long number = entry.number();
            listed.add(number);
            boolean left = partition.seen.merge(number, 1, Integer::sum) > OUTBOX_GRACE_MILLIS / tickMillis;
            if (left && partition.inWork.size() < OUTBOX_IN_WORK_MAX && partition.inWork.add(number)) {
                buckets.publish(index, entry, () -> partition.inWork.remove(number));
            }
        }
        partition.seen.keySet().retainAll(listed);
    }
}
