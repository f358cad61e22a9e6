package io.covey.deadletter;

import io.covey.deadletter.DeadLetterQueueId.Owner;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies one budget rule to the dead letters of sinks, sources, bridges and groups, which are never evicted: a queue has
 * its configured limit, or an equal share of an eighth of the space for queues. The owners report their sizes here, and
 * decide what happens to further failures. Thread-safe.
 */
public final class DeadLetterMonitor {
    private static final int SPACE_DIVISOR = 8;

    /** A queue that is no longer measured, such as that of a bridge that has moved to another node, is not listed. */
    private static final long LISTED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterMonitor.class);

    private final LongSupplier spaceBytes;
    private final Map<Owner, Map<String, Long>> configured = new EnumMap<>(Owner.class);
    private final Map<String, Measurement> measurements = new TreeMap<>();

    /** The size of one dead-letter queue, named like {@code sinks.archive}. */
    public record Usage(String queue, long bytes, long bytesMax) {
        boolean isFull() {
            return bytes > 0 && bytes >= bytesMax;
        }
    }

    private record Measurement(Usage usage, long nanos) {}

    /** @param spaceBytes the node's limit for queues, on disk or else in memory; must not block */
    public DeadLetterMonitor(LongSupplier spaceBytes) {
        this.spaceBytes = spaceBytes;
    }

    /** Replaces the queues of one kind of owner. Each name maps to its configured limit, or to 0 for a share. */
    public synchronized void configure(Owner owner, Map<String, Long> limits) {
        configured.put(owner, Map.copyOf(limits));
    }

    /** Returns the limit of a queue without a configured one. */
    public synchronized long share() {
        long sharing = configured.values().stream()
                .flatMap(limits -> limits.values().stream())
                .filter(limit -> limit == 0)
                .count();
        return spaceBytes.getAsLong() / SPACE_DIVISOR / Math.max(1, sharing);
    }

    /** Returns the limit of a queue that clients fill. It is separate, so that they cannot reduce the other shares. */
    long reserve() {
        return spaceBytes.getAsLong() / (2 * SPACE_DIVISOR);
    }

    /** Records the size of a queue, and returns whether it is full. */
    public synchronized boolean measure(Owner owner, String name, long bytes) {
        long limit = configured.getOrDefault(owner, Map.of()).getOrDefault(name, 0L);
        Usage now = new Usage(owner.named(name).toString(), bytes, limit > 0 ? limit : share());
        Measurement before = measurements.put(now.queue, new Measurement(now, System.nanoTime()));
        if (now.isFull() && (before == null || !before.usage.isFull())) {
            LOG.warn(
                    "dead letters are at their limit; queue={} bytes={} limit={}; replay or purge them with"
                            + " `covey dead-letters {}`, or raise {}",
                    now.queue,
                    bytes,
                    now.bytesMax,
                    owner == Owner.DENIED ? "" : now.queue,
                    owner == Owner.BRIDGES || owner == Owner.INVALID || owner == Owner.DENIED
                            ? "storage.max-size"
                            : now.queue + ".dead-letter-bytes");
        }
        return now.isFull();
    }

    /** Returns the recently measured queues, sorted by name. */
    public synchronized List<Usage> usage() {
        measurements.values().removeIf(each -> System.nanoTime() - each.nanos > LISTED_NANOS);
        return measurements.values().stream().map(Measurement::usage).toList();
    }
}
