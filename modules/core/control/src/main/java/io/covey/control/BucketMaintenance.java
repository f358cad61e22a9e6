package io.covey.control;

import io.covey.bucket.Bucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import java.util.ArrayDeque;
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
    static final int OUTBOX_IN_FLIGHT_MAX = 128;

    /** The maximum number of departed nodes to track. Older departures have long since reached every bucket. */
    static final int DEPARTED_MAX = 256;

    /** The interval at which each bucket is polled for the nodes that it references. */
    static final int NODE_POLL_MILLIS = 5_000;

    /**
     * How long a bucket may reference a non-member node before that node is declared departed. This is longer than a
     * lease, and longer than a join takes to propagate, since a new member's first batch can arrive before the
     * membership update.
     */
    static final int UNKNOWN_NODE_TIMEOUT_MILLIS = 10_000;

    /**
     * The interval between ticks of an idle bucket, unless all are {@linkplain Bucket#QUIET_MILLIS quiet}. Between
     * ticks, its time does not advance and a lagging backup goes unnoticed.
     */
    static final int IDLE_TICK_MILLIS = 5_000;

    /**
     * For this long after a change of membership or partition ownership, idle buckets are ticked as often as busy ones.
     */
    static final int SETTLED_MILLIS = 30_000;

    /** A cluster time before which no outbox entry was created. */
    private static final long NO_TIME = 0;

    private final int tickMillis;
    private final BucketCommands buckets;
    private final PartitionState[] partitions;
    private final Set<Long> departed = new LinkedHashSet<>();
    private final Set<Long> present = new HashSet<>();

    /**
     * For each node that is neither a member nor known to have departed, the time at which a bucket first reported it.
     */
    private final Map<Long, Long> unknownSinceMillis = new HashMap<>();

    private long changedMillis;

    private static final class PartitionState {
        private boolean owned;
        private boolean ticking;
        private long dueMillis;
        private long tickedMillis;
        private boolean polling;
        private long pollDueMillis;
        /** The departed nodes reported to the bucket since this node became its owner. */
        private final Set<Long> notified = new HashSet<>();
        /** The number of Tick results that have listed each unfinished outbox entry. */
        private final Map<Long, Integer> seen = new HashMap<>();
        /** The cluster times at which the Ticks of the grace period were submitted, oldest first. */
        private final ArrayDeque<Long> recentTicksMillis = new ArrayDeque<>();
        /** The outbox entries whose delivery or removal is in progress. */
        private final Set<Long> inFlight = new HashSet<>();
    }

    BucketMaintenance(int tickMillis, BucketCommands buckets) {
        this.tickMillis = tickMillis;
        this.buckets = buckets;
        this.partitions = new PartitionState[buckets.partitionCount()];
        for (int i = 0; i < partitions.length; i++) {
            partitions[i] = new PartitionState();
        }
    }

    /** Replaces the set of partitions that this node owns. */
    void owned(int[] owned, long nowMillis) {
        boolean[] isOwned = new boolean[partitions.length];
        for (int partition : owned) {
            isOwned[partition] = true;
        }
        for (int i = 0; i < partitions.length; i++) {
            PartitionState partition = partitions[i];
            if (isOwned[i] && !partition.owned) {
                partition.notified.clear();
                partition.seen.clear();
                partition.recentTicksMillis.clear();
                changedMillis = nowMillis;
                // Stagger the buckets' deadlines over the period to avoid a burst of batches.
                partition.dueMillis = nowMillis + (long) tickMillis * i / partitions.length;
                partition.pollDueMillis = nowMillis + (long) NODE_POLL_MILLIS * i / partitions.length;
            }
            partition.owned = isOwned[i];
        }
    }

    /** Replaces the set of current members. */
    void members(Collection<Long> nodes, long nowMillis) {
        changedMillis = nowMillis;
        present.clear();
        present.addAll(nodes);
        unknownSinceMillis.keySet().removeAll(present);
    }

    /** Records that a node has permanently left the cluster. */
    void departed(long node) {
        unknownSinceMillis.remove(node);
        if (departed.add(node) && departed.size() > DEPARTED_MAX) {
            long oldest = departed.iterator().next();
            departed.remove(oldest);
            for (PartitionState partition : partitions) {
                partition.notified.remove(oldest);
            }
        }
    }

    /** Returns the departed nodes, newest last. */
    List<Long> departed() {
        return List.copyOf(departed);
    }

    /** Submits the commands that are due. While the node is serving, call it at least once per tick interval. */
    void tick(long nowMillis, long clusterMillis) {
        boolean isIdleTickDue = isIdleTickDue(nowMillis, clusterMillis);
        for (int i = 0; i < partitions.length; i++) {
            if (partitions[i].owned) {
                notifyDepartures(i);
                tick(i, nowMillis, clusterMillis, isIdleTickDue);
            }
        }
    }

    /**
     * Returns whether an idle bucket is due for its periodic tick. All buckets are then ticked together, so that one
     * message per member carries all the ticks.
     */
    private boolean isIdleTickDue(long nowMillis, long clusterMillis) {
        // Each tick is logged and synced on every replica, which wears out the flash storage of an idle node.
        boolean quiet = buckets.lastWorkMillis() <= clusterMillis - Bucket.QUIET_MILLIS;
        long intervalMillis = quiet ? Bucket.QUIET_MILLIS : IDLE_TICK_MILLIS;
        return isSettled(nowMillis)
                && Arrays.stream(partitions)
                        .anyMatch(
                                each -> each.owned && !each.ticking && nowMillis - each.tickedMillis >= intervalMillis);
    }

    private boolean isSettled(long nowMillis) {
        return nowMillis - changedMillis > SETTLED_MILLIS;
    }

    /**
     * Polls a bucket for the nodes that it references. If every node that saw a member leave fails before notifying the
     * buckets, only the buckets still know of that member.
     */
    private void pollNodes(int index, long nowMillis) {
        PartitionState partition = partitions[index];
        if (partition.polling || nowMillis < partition.pollDueMillis) {
            return;
        }
        partition.polling = true;
        partition.pollDueMillis = nowMillis + NODE_POLL_MILLIS;
        buckets.submit(index, new Command.ReadNodes(), false, result -> {
            partition.polling = false;
            if (result instanceof Result.NodeList known) {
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
        long sinceMillis = unknownSinceMillis.computeIfAbsent(node, first -> askedMillis);
        if (askedMillis - sinceMillis >= UNKNOWN_NODE_TIMEOUT_MILLIS) {
            departed(node);
        }
    }

    private void notifyDepartures(int index) {
        PartitionState partition = partitions[index];
        if (partition.notified.size() == departed.size()) {
            return;
        }
        for (long node : departed) {
            if (partition.notified.add(node)) {
                notifyDeparture(index, node);
            }
        }
    }

    private void notifyDeparture(int index, long node) {
        buckets.submit(index, new Command.NodeDeparted(node), true, result -> {
            buckets.publishWills(index, NO_TIME);
            if (result instanceof Result.NodeList) {
                notifyDeparture(index, node);
            }
        });
    }

    private void tick(int index, long nowMillis, long clusterMillis, boolean isIdleTickDue) {
        PartitionState partition = partitions[index];
        if (partition.ticking || nowMillis < partition.dueMillis && !isIdleTickDue) {
            return;
        }
        partition.dueMillis = Math.max(partition.dueMillis + tickMillis, nowMillis);
        if (!isIdleTickDue && isSettled(nowMillis) && clusterMillis < buckets.tickDueMillis(index)) {
            return;
        }
        pollNodes(index, nowMillis); // sent in the same batch as the tick
        partition.ticking = true;
        partition.tickedMillis = nowMillis;
        buckets.submit(index, new Command.Tick(), false, result -> {
            partition.ticking = false;
            if (result instanceof Result.TickResult ticked) {
                ticked(index, ticked.outbox());
                publishWills(index, ticked.outbox(), clusterMillis);
            }
        });
    }

    /** Publishes the wills behind the few that a Tick lists. Their grace period is counted from their creation. */
    private void publishWills(int index, List<OutboxEntry> listed, long submittedMillis) {
        PartitionState partition = partitions[index];
        ArrayDeque<Long> recent = partition.recentTicksMillis;
        recent.add(submittedMillis);
        long createdBeforeMillis = recent.size() > OUTBOX_GRACE_MILLIS / tickMillis ? recent.remove() : NO_TIME;
        if (!partition.inFlight.isEmpty()
                || listed.stream().anyMatch(entry -> entry.effect() instanceof OutboxEffect.PublishWill)) {
            buckets.publishWills(index, createdBeforeMillis);
        }
    }

    private void ticked(int index, List<OutboxEntry> outbox) {
        PartitionState partition = partitions[index];
        Set<Long> listed = new HashSet<>();
        for (OutboxEntry entry : outbox) {
            long number = entry.number();
            listed.add(number);
            boolean left = partition.seen.merge(number, 1, Integer::sum) > OUTBOX_GRACE_MILLIS / tickMillis;
            if (left && partition.inFlight.size() < OUTBOX_IN_FLIGHT_MAX && partition.inFlight.add(number)) {
                buckets.publish(index, entry, () -> partition.inFlight.remove(number));
            }
        }
        partition.seen.keySet().retainAll(listed);
    }
}
