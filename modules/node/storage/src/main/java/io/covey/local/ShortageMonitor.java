package io.covey.local;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.share.BlockForecast;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.share.Shortage;
import io.covey.bucket.share.SizeCensus;
import io.covey.bucket.share.SpaceUse;
import io.covey.bucket.spill.QueueInventory;
import io.covey.protocol.pacing.LogThrottle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the fair shares of this node's nearly full limits, and forecasts which queues will block their topics (ADR 0048).
 * Confined to the maintenance thread, except for {@link #forecasts}.
 */
final class ShortageMonitor {
    private static final long HORIZON_SECONDS = TimeUnit.DAYS.toSeconds(1);

    /** Below this fraction of the blocking size, a short burst would cause a forecast. */
    private static final int WATCHED_DIVISOR = 3;

    /** From this share of the blocking size, the largest queues are named even if they do not grow. */
    private static final int NEAR_PERCENT = 90;

    /** A queue with less free space than this rejects ordinary messages. */
    private static final double FULL_RATIO = 0.99;

    private static final double GROWTH_PER_SECOND_MIN = 1e-3;
    private static final int FORECASTS_MAX = 3;
    private static final int FILTERS_MAX = 5;
    private static final long OWN_LIMITS_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Logger LOG = LoggerFactory.getLogger(ShortageMonitor.class);

    private static final Comparator<BlockForecast> MOST_URGENT = Comparator.comparingLong(
                    (BlockForecast each) -> each.seconds() < 0 ? Long.MAX_VALUE : each.seconds())
            .thenComparingLong(each -> -each.bytes());

    private final QueueScanner scanner;
    private final BucketMemoryTracker load;
    private final int partitions;
    private final LogThrottle warning = new LogThrottle(TimeUnit.MINUTES.toNanos(5));
    private Map<Object, GrowthRate> spaceRates = Map.of();
    private Map<Object, GrowthRate> queueRates = Map.of();
    private List<BlockForecast> atOwnLimits = List.of();
    private BitSet withFullQueues = new BitSet();
    private long nextOwnLimitsNanos = System.nanoTime();
    private boolean loggedBlock;
    private volatile List<BlockForecast> forecasts = List.of();

    ShortageMonitor(QueueScanner scanner, BucketMemoryTracker load, int partitions) {
        this.scanner = scanner;
        this.load = load;
        this.partitions = partitions;
    }

    List<BlockForecast> forecasts() {
        return forecasts;
    }

    /** Samples the limits that reject publishes, and returns those whose queues must be listed. */
    List<SpaceUse> sample(List<SpaceUse> spaces) {
        Map<Object, GrowthRate> rates = new HashMap<>();
        spaces.forEach(space -> rates.put(keyOf(space), sampled(spaceRates, keyOf(space), space.bytes())));
        spaceRates = rates;
        return spaces.stream()
                .filter(space -> isAtRisk(space.bytes(), space.blockingBytes(), secondsUntilShort(space)))
                .toList();
    }

    /** Returns whether a limit is used enough for a forecast. */
    static boolean isWatched(SpaceUse space) {
        return space.bytes() >= space.blockingBytes() / WATCHED_DIVISOR;
    }

    /** A change of the partitions is no growth. */
    private static Object keyOf(SpaceUse space) {
        return Map.entry(space.limit(), space.partitions());
    }

    private static GrowthRate sampled(Map<Object, GrowthRate> earlier, Object key, long amount) {
        GrowthRate rate = earlier.getOrDefault(key, new GrowthRate());
        rate.sample(amount, System.nanoTime());
        return rate;
    }

    private long secondsUntilShort(SpaceUse space) {
        return secondsUntil(spaceRates.getOrDefault(keyOf(space), new GrowthRate()), space.blockingBytes());
    }

    private static long secondsUntil(GrowthRate rate, long limit) {
        long seconds = rate.secondsUntil(limit, GROWTH_PER_SECOND_MIN);
        return seconds < 0 ? BlockForecast.NOT_GROWING : Math.max(1, seconds);
    }

    private static boolean isAtRisk(long used, long limit, long seconds) {
        return used > 0
                && (used >= (double) limit * NEAR_PERCENT / 100
                        || (used >= limit / WATCHED_DIVISOR && seconds >= 0 && seconds <= HORIZON_SECONDS));
    }

    /**
     * Returns the fair shares of the limits that are nearly full, from the scanner's last census. It also has all shards
     * measure the partitions with a nearly full queue, so that the first rejection duplicates nothing either.
     */
    List<Shortage> divide(List<SpaceUse> atRisk) {
        return Stream.concat(
                        atRisk.stream()
                                .filter(SpaceUse::isShort)
                                .map(space ->
                                        scanner.censusOf(space.partitions()).divide(space)),
                        Stream.of(withFullQueues)
                                .filter(full -> !full.isEmpty())
                                .map(Shortage::ofFullQueues))
                .toList();
    }

    /** Updates the {@link #forecasts}, and logs them. */
    void forecast(List<SpaceUse> atRisk) throws InterruptedException {
        if (System.nanoTime() - nextOwnLimitsNanos >= 0) {
            atOwnLimits = findFullQueues();
            nextOwnLimitsNanos = System.nanoTime() + OWN_LIMITS_NANOS;
        }
        List<BlockForecast> all = new ArrayList<>(atOwnLimits);
        atRisk.forEach(space -> all.addAll(largestOf(space)));
        all.sort(MOST_URGENT);
        Set<QueueName> named = new HashSet<>();
        List<BlockForecast> listed = new ArrayList<>();
        for (BlockForecast each : all) {
            if (listed.size() < FORECASTS_MAX && named.add(each.queue())) {
                listed.add(withFilters(each));
            }
        }
        forecasts = List.copyOf(listed);
        log(listed);
    }

    /** Returns the queues that are above their share, or else those that would be first. One stands for a fleet. */
    private List<BlockForecast> largestOf(SpaceUse space) {
        SizeCensus census = scanner.censusOf(space.partitions());
        List<QueueSize> largest = census.largest();
        Shortage shortage = space.isShort() ? census.divide(space) : null;
        List<BlockForecast> found = new ArrayList<>();
        for (QueueSize size : largest) {
            boolean blocks = shortage != null && shortage.blocks(size, 1);
            long similar = census.countSimilar(size);
            boolean repeats = similar > 0 && found.stream().anyMatch(each -> each.similar() > 0);
            if (!repeats && (blocks || size.bytes() >= largest.get(0).bytes() / 2)) {
                long seconds = shortage != null ? BlockForecast.NOT_GROWING : secondsUntilShort(space);
                found.add(new BlockForecast(
                        size.queue(), size.bytes(), List.of(), similar, space.limit(), blocks ? 0 : seconds));
            }
        }
        return found;
    }

    /** Returns the fullest queue of each bucket, if it is about to reach a limit of its own. */
    private List<BlockForecast> findFullQueues() throws InterruptedException {
        BucketLimits limits = load.limits();
        BitSet full = new BitSet();
        Map<Object, GrowthRate> rates = new HashMap<>();
        List<BlockForecast> found = new ArrayList<>();
        for (int partition = 0; limits != null && partition < partitions; partition++) {
            Optional<QueueInventory.Fill> fullest = load.ownsMessages(partition)
                    ? scanner.ofBucket(
                            partition,
                            Optional.empty(),
                            bucket -> bucket.spilled().inventory().fullest(limits))
                    : null;
            if (fullest == null || fullest.isEmpty()) {
                continue;
            }
            QueueInventory.Fill fill = fullest.get();
            String limit = "its own limit of " + fill.limit() + (fill.inMessages() ? " messages" : " bytes");
            Object key = Map.entry(limit, fill.queue());
            GrowthRate rate = sampled(queueRates, key, fill.used());
            rates.put(key, rate);
            full.set(partition, fill.ratio() * 100 >= NEAR_PERCENT);
            long seconds = fill.ratio() >= FULL_RATIO ? 0 : secondsUntil(rate, fill.limit());
            if (isAtRisk(fill.used(), fill.limit(), seconds)) {
                found.add(new BlockForecast(fill.queue(), fill.bytes(), List.of(), 0, limit, seconds));
            }
        }
        queueRates = rates;
        withFullQueues = full;
        return found;
    }

    private BlockForecast withFilters(BlockForecast forecast) throws InterruptedException {
        QueueName queue = forecast.queue();
        List<String> filters = queue.group() || queue.isBroadcastLog()
                ? List.of(queue.name())
                : scanner.ofBucket(
                        queue.partition(partitions),
                        List.<String>of(),
                        bucket -> bucket.spilled().inventory().filtersOf(queue.name()).stream()
                                .limit(FILTERS_MAX)
                                .toList());
        return new BlockForecast(
                queue,
                forecast.bytes(),
                filters == null ? List.of() : filters,
                forecast.similar(),
                forecast.limit(),
                forecast.seconds());
    }

    private void log(List<BlockForecast> listed) {
        if (listed.isEmpty()) {
            if (loggedBlock) {
                LOG.info("no queue on this node blocks its topics any longer");
            }
            loggedBlock = false;
            return;
        }
        BlockForecast first = listed.get(0);
        if (first.seconds() >= 0 && (warning.tryAcquire(System.nanoTime()) || (first.blocks() && !loggedBlock))) {
            LOG.warn(
                    "{}; queue='{}' bytes={} limit='{}' secondsUntilBlocked={}. Let it drain, add capacity, or delete it with"
                            + " the command that `covey status` shows",
                    first.blocks()
                            ? "a large queue blocks the publishes to its topics"
                            : "a large queue will block its topics",
                    first.queue().printable(),
                    first.bytes(),
                    first.limit(),
                    first.seconds());
            loggedBlock |= first.blocks();
        }
    }
}
