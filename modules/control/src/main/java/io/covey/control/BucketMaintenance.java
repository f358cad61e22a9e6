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
 * Does for the buckets that this node owns what no client asks for: sends them the time, tells them which nodes are gone, and publishes the entries of their
 * outboxes where the shard that should do so is gone. Owned by the control's loop.
 *
 * <p>The lanes deliver a submitted command even after its bucket has moved to another owner. The new owner then does the same again, which changes nothing in
 * the bucket.
 */
final class BucketMaintenance {
    /**
     * How long an outbox entry is left to the shard whose batch created it. That shard publishes the entry at once. If the ticker did so too, transient sessions
     * could get the message after later ones; buckets would drop the second one. The time is counted in answers of the bucket: while the bucket stands still, that
     * shard cannot take the entry off the outbox.
     */
    static final int OUTBOX_GRACE_MILLIS = 2_000;

    /** How many entries of one bucket are published at a time. The others follow with later ticks. */
    static final int OUTBOX_IN_WORK_MAX = 128;

    /** How many departed nodes the ticker remembers. Every bucket has heard of older ones long ago. */
    static final int DEPARTED_MAX = 256;

    /** How often the ticker asks each bucket which nodes the bucket knows. */
    static final int NODES_MILLIS = 5_000;

    /**
     * A node that a bucket knows, but that is no member, counts as gone after this time. The time is longer than a lease. It is also longer than the news of a new
     * member takes, since the first batch of a new member may come before the news.
     */
    static final int STRANGE_MILLIS = 10_000;

    /** How often a bucket gets the time at least. Between two ticks it learns of no other's time, and a backup that is behind is not noticed. */
    static final int REST_MILLIS = 5_000;

    /** For how long after a change of members, or of the partitions that this node owns, all buckets are ticked as often as busy ones. */
    static final int SETTLED_MILLIS = 30_000;

    private final int tickMillis;
    private final BucketCommands buckets;
    private final Partition[] partitions;
    private final Set<Long> departed = new LinkedHashSet<>();
    private final Set<Long> present = new HashSet<>();

    /** Since when a bucket has known a node that is neither a member nor departed. */
    private final Map<Long, Long> strangeSinceMillis = new HashMap<>();

    private long changedMillis;

    private static final class Partition {
        private boolean owned;
        private boolean ticking;
        private long dueMillis;
        private long tickedMillis;
        private boolean asking;
        private long askDueMillis;
        /** Departed nodes of which the bucket was told since this node owns it. */
        private final Set<Long> told = new HashSet<>();
        /** In how many answers each unfinished outbox entry was. */
        private final Map<Long, Integer> seen = new HashMap<>();
        /** Entries that are being published, or taken off the outbox. */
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

    /** This node owns these partitions now, and no others. */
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
                // The buckets' turns are spread over the period, so that their batches do not all come at once.
                partition.dueMillis = nowMillis + (long) tickMillis * i / partitions.length;
                partition.askDueMillis = nowMillis + (long) NODES_MILLIS * i / partitions.length;
            }
            partition.owned = isOwned[i];
        }
    }

    /** These nodes are members now, and no others. */
    void members(Collection<Long> nodes, long nowMillis) {
        changedMillis = nowMillis;
        present.clear();
        present.addAll(nodes);
        strangeSinceMillis.keySet().removeAll(present);
    }

    /** A node is gone for good. */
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

    /** The nodes that are gone for good, newest last. */
    List<Long> departed() {
        return List.copyOf(departed);
    }

    /** Submits the commands that are due. To be called at least as often as busy buckets are ticked, while the node serves. */
    void tick(long nowMillis, long clusterMillis) {
        boolean isRestOver = isRestOver(nowMillis);
        for (int i = 0; i < partitions.length; i++) {
            if (partitions[i].owned) {
                tellDeparted(i);
                tick(i, nowMillis, clusterMillis, isRestOver);
            }
        }
    }

    /** Whether a bucket has rested for long enough. All others get the time with that bucket: one message to each member carries the ticks of all. */
    private boolean isRestOver(long nowMillis) {
        return isSettled(nowMillis)
                && Arrays.stream(partitions)
                        .anyMatch(each -> each.owned && !each.ticking && nowMillis - each.tickedMillis >= REST_MILLIS);
    }

    private boolean isSettled(long nowMillis) {
        return nowMillis - changedMillis > SETTLED_MILLIS;
    }

    /**
     * Asks a bucket which nodes it knows. All nodes that saw a member leave may have ended before they could tell the buckets. Then only the buckets themselves
     * remember that member.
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

    /** @param askedMillis when the bucket was asked */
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
        askForNodes(index, nowMillis); // in one batch with the tick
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
