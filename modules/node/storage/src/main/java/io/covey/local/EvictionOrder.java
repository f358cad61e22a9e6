package io.covey.local;

import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.spill.SpillPlanner.Summary;
import io.covey.bucket.tenant.FairShare;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Selects the messages that a node evicts to get below one of its limits, on disk or in memory [eviction order]. */
final class EvictionOrder {
    /** Eviction continues down to this share of the limit, so that the next messages do not start it again. */
    private static final int EVICT_TO_PERCENT = 95;

    private static final int LARGEST_LISTED = 3;

    /** The most queues that are evicted from before the use is measured again. */
    private static final int VICTIMS_MAX = 2_000;

    private static final Comparator<Queue> LONGEST_OFFLINE = Comparator.comparingLong(
                    (Queue queue) -> queue.summary.offlineSinceMillis())
            .thenComparingLong(queue -> -queue.summary.queueBytes());

    private final long bytesMax;
    private final long targetBytes;

    /**
     * A queue with messages on this node's disk, or in its memory if it cannot spill.
     *
     * @param omittedBytes the size of other queues of its tenant and partition, which {@link #shortlist} has left out
     */
    record Queue(int partition, Summary summary, long omittedBytes) {
        Queue(int partition, Summary summary) {
            this(partition, summary, 0);
        }

        String tenant() {
            return Namespace.tenantOf(summary.queue().name());
        }

        QueueName owner() {
            return new QueueName(summary.queue().name(), summary.queue().group());
        }

        boolean isPieceOfLog() {
            return summary.queue().isBroadcastLog();
        }

        boolean isEvictable() {
            return summary.evictable();
        }

        /** Estimates the size of the queue's messages on disk, including those that it shares with other queues. */
        long storedBytes() {
            return Math.max(
                    summary.diskBytes(), summary.queueBytes() - summary.messages() * RunSize.MEMORY_OVERHEAD_BYTES);
        }

        /** Like {@link #storedBytes}, but counts the messages that the audiences of one filter share only once. */
        long distinctBytes() {
            return summary.duplicate() ? summary.diskBytes() : storedBytes();
        }
    }

    /**
     * How much to evict from a queue, measured like {@link Summary#queueBytes}.
     *
     * @param rankMax spares the newer messages of a broadcast log if another replica has evicted the selected ones first
     */
    record Victim(int partition, QueueName queue, long queueBytes, long rankMax) {
        Victim(int partition, QueueName queue, long queueBytes) {
            this(partition, queue, queueBytes, Summary.CONNECTED);
        }

        private Victim plus(Victim nextPiece) {
            return new Victim(partition, queue, queueBytes + nextPiece.queueBytes, nextPiece.rankMax);
        }
    }

    EvictionOrder(long bytesMax) {
        this(bytesMax, EVICT_TO_PERCENT);
    }

    EvictionOrder(long bytesMax, int targetPercent) {
        this.bytesMax = bytesMax;
        this.targetBytes = bytesMax / 100 * targetPercent;
    }

    /** Returns the sessions and groups with the largest queues. */
    static List<Summary> largest(List<Queue> queues) {
        return byOwner(queues).stream()
                .map(EvictionOrder::total)
                .sorted(Comparator.comparingLong(Summary::queueBytes).reversed())
                .limit(LARGEST_LISTED)
                .toList();
    }

    /** Leaves out the queues of one partition that are neither the largest nor the next victims of their tenant. */
    static List<Queue> shortlist(List<Queue> queues) {
        List<Queue> kept = new ArrayList<>();
        Map<String, List<Queue>> tenants = new TreeMap<>();
        for (Queue queue : queues) {
            if (queue.isEvictable() && !queue.summary.queue().group() && !queue.isPieceOfLog()) {
                tenants.computeIfAbsent(
                                queue.tenant() + "/" + queue.summary.queue().isWithheld(), first -> new ArrayList<>())
                        .add(queue);
            } else {
                kept.add(queue);
            }
        }
        for (List<Queue> own : tenants.values()) {
            if (own.size() > VICTIMS_MAX + LARGEST_LISTED) {
                own.sort(LONGEST_OFFLINE);
                own.subList(VICTIMS_MAX, own.size())
                        .sort(Comparator.comparingLong(queue -> -queue.summary.queueBytes()));
                List<Queue> omitted = own.subList(VICTIMS_MAX + LARGEST_LISTED, own.size());
                own.set(0, new Queue(own.get(0).partition, own.get(0).summary, storedBytes(omitted)));
                omitted.clear();
            }
            kept.addAll(own);
        }
        return kept;
    }

    long excessBytes(long bytes) {
        return bytes - targetBytes;
    }

    /** Returns whether eviction must continue. */
    boolean isAboveTarget(long bytes) {
        return bytes > targetBytes;
    }

    /**
     * Selects what to evict, only from the tenants above their fair share. Within a tenant, a queue that takes more than
     * half of the limit goes first, so that it cannot push out the others. Then follow the sessions that have been
     * offline longest, and last the largest connected queues.
     *
     * @param allowedBytes the most that may be evicted
     */
    List<Victim> victims(long bytes, long allowedBytes, List<Queue> all) {
        // Sinks and dead letters have budgets of their own, which are below the limit.
        List<Queue> queues =
                withoutShared(all.stream().filter(Queue::isEvictable).toList());
        long excess = Math.min(allowedBytes, excessBytes(bytes));
        // The queues without a tenant together count as one tenant.
        Collection<List<Queue>> tenants = queues.stream()
                .collect(Collectors.groupingBy(Queue::tenant, TreeMap::new, Collectors.toList()))
                .values();
        if (tenants.size() < 2) {
            return victimsAmong(queues, excess);
        }
        long share = FairShare.of(tenants.stream().mapToLong(EvictionOrder::storedBytes), storedBytes(queues) - excess);
        return tenants.stream()
                .filter(own -> storedBytes(own) > share)
                .flatMap(own -> victimsAmong(own, storedBytes(own) - share).stream())
                .limit(VICTIMS_MAX)
                .toList();
    }

    /** Spares the queues that tenants share, as long as admission keeps them from filling the disk. */
    private List<Queue> withoutShared(List<Queue> queues) {
        List<Queue> own =
                queues.stream().filter(queue -> !queue.summary.servesTenants()).toList();
        return own.isEmpty() || FairShare.isShort(storedBytes(queues) - storedBytes(own), bytesMax) ? queues : own;
    }

    private static long storedBytes(List<Queue> queues) {
        return queues.stream()
                .mapToLong(queue -> queue.distinctBytes() + queue.omittedBytes)
                .sum();
    }

    private List<Victim> victimsAmong(List<Queue> queues, long excess) {

        List<Victim> huge = byOwner(queues).stream() // several if they share their messages
                .flatMap(parts -> victimsAbove(bytesMax / 2, excess, parts))
                .limit(VICTIMS_MAX)
                .toList();
        return huge.isEmpty() ? longestOffline(excess, queues) : huge;
    }

    /** Collects the queues of each session or group. A spread group has many. */
    private static Collection<List<Queue>> byOwner(List<Queue> queues) {
        return queues.stream()
                .collect(Collectors.groupingBy(Queue::owner, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private static Summary total(List<Queue> parts) {
        List<Summary> all = parts.stream().map(Queue::summary).toList();
        return new Summary(
                parts.get(0).owner(),
                all.get(0).offlineSinceMillis(),
                all.stream().mapToLong(Summary::messages).sum(),
                all.stream().mapToLong(Summary::queueBytes).sum(),
                all.stream().mapToLong(Summary::diskBytes).sum());
    }

    /**
     * Evicts what the queues together have above a size: from broadcast logs by rank, and from the parts of a group in
     * proportion. Set-aside messages go first.
     */
    private static Stream<Victim> victimsAbove(long keptBytes, long excess, List<Queue> parts) {
        long stored = parts.stream().mapToLong(Queue::distinctBytes).sum(); // [eviction order]
        long evicted = Math.min(excess, stored - keptBytes);
        if (parts.stream().anyMatch(Queue::isPieceOfLog)) {
            return longestOffline(evicted, parts).stream();
        }
        List<Queue> setAside =
                parts.stream().filter(part -> part.summary.queue().setAside()).toList();
        List<Queue> from = setAside.isEmpty() ? parts : setAside;
        double share = (double) evicted
                / Math.max(1, from.stream().mapToLong(Queue::storedBytes).sum());
        return stored <= keptBytes
                ? Stream.empty()
                : from.stream().map(part -> victim(part, Math.round(part.storedBytes() * share)));
    }

    private static List<Victim> longestOffline(long excessBytes, List<Queue> queues) {
        long excess = excessBytes;
        List<Queue> ordered = new ArrayList<>(queues);
        ordered.sort(LONGEST_OFFLINE);
        Map<Map.Entry<Integer, QueueName>, Victim> victims = new LinkedHashMap<>();
        for (int i = 0; i < ordered.size() && victims.size() < VICTIMS_MAX && excess > 0; i++) { // [eviction order]
            Queue queue = ordered.get(i);
            victims.merge(Map.entry(queue.partition, queue.summary.queue()), victim(queue, excess), Victim::plus);
            // Counts shared messages as freed, although others may still need them. The next round corrects that.
            excess -= queue.storedBytes();
        }
        return List.copyOf(victims.values());
    }

    private static Victim victim(Queue queue, long diskBytes) {
        Summary summary = queue.summary;
        double ratio = Math.min(2, (double) summary.queueBytes() / Math.max(1, queue.storedBytes()));
        long bytes = Math.max(1, (long) (diskBytes * ratio));
        return queue.isPieceOfLog()
                ? new Victim(
                        queue.partition,
                        summary.queue(),
                        Math.min(bytes, summary.queueBytes()),
                        summary.offlineSinceMillis())
                : new Victim(queue.partition, summary.queue(), bytes);
    }
}
