package io.covey.bucket.share;

import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.tenant.FairShare;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The sizes of any number of queues as histograms, from which it derives their fair shares. Not thread-safe. */
public final class SizeCensus {
    private static final int LARGEST_MAX = 3;

    /** Sizes are rounded down to this many bits, which is at most 6 % less. */
    private static final int SIGNIFICANT_BITS = 5;

    /** Small queues may together take this fraction of a limit, however full it is. */
    private static final int WORKING_DIVISOR = 32;

    private static final Comparator<QueueSize> LARGEST_FIRST = Comparator.comparingLong(QueueSize::bytes)
            .reversed()
            .thenComparing(size -> size.queue().name());

    private final Map<Bin, Long> sessions = new HashMap<>();
    private final Map<QueueName, QueueSize> distributed = new HashMap<>();
    private final Map<Activity, List<QueueSize>> largestSessions = new EnumMap<>(Activity.class);

    private record Bin(String tenant, Activity activity, long bytes) {
        static Bin of(QueueSize size) {
            int dropped = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(size.bytes()) - SIGNIFICANT_BITS);
            return new Bin(size.tenant(), size.activity(), size.bytes() >> dropped << dropped);
        }
    }

    /** Adds a session, or a part of a group or of a broadcast log. The parts must have the same name. */
    public void add(QueueSize size) {
        if (size.isDistributed()) {
            distributed.merge(size.queue(), size, QueueSize::plus);
            return;
        }
        sessions.merge(Bin.of(size), 1L, Long::sum);
        if (SessionKind.of(size.queue().name()).isEvictable()) { // sinks and dead letters have limits of their own
            rank(size);
        }
    }

    private void rank(QueueSize session) {
        List<QueueSize> largest = largestSessions.getOrDefault(session.activity(), List.of());
        if (largest.size() < LARGEST_MAX
                || session.bytes() > largest.get(LARGEST_MAX - 1).bytes()) {
            largestSessions.put(
                    session.activity(),
                    largestOf(Stream.concat(largest.stream(), Stream.of(session)))
                            .toList());
        }
    }

    /** Adds the queues of other partitions. */
    public void addAll(SizeCensus other) {
        other.sessions.forEach((bin, count) -> sessions.merge(bin, count, Long::sum));
        other.distributed.values().forEach(this::add);
        other.largestSessions.values().forEach(largest -> largest.forEach(this::rank));
    }

    private static Stream<QueueSize> largestOf(Stream<QueueSize> sizes) {
        return sizes.sorted(LARGEST_FIRST).limit(LARGEST_MAX);
    }

    /** Returns a few of the largest queues of each {@link Activity}, in descending order. */
    public List<QueueSize> largest() {
        return Stream.concat(
                        largestSessions.values().stream().flatMap(List::stream),
                        largestOf(distributed.values().stream()))
                .sorted(LARGEST_FIRST)
                .toList();
    }

    /** Returns how many sessions have at least half of this queue's size, or 0 if {@link #largest} names them all. */
    public long countSimilar(QueueSize size) {
        long count = sessions.entrySet().stream()
                .filter(bin -> bin.getKey().bytes >= size.bytes() / 2)
                .mapToLong(Map.Entry::getValue)
                .sum();
        return size.isDistributed() || count <= LARGEST_MAX ? 0 : count;
    }

    /** Divides a limit first among the tenants, and then among the queues of each. Those without a tenant count as one. */
    public Shortage divide(SpaceUse space) {
        Map<Bin, Long> bins = new HashMap<>(sessions);
        distributed.values().forEach(size -> bins.merge(Bin.of(size), 1L, Long::sum));
        double total = bins.entrySet().stream()
                .mapToDouble(bin -> (double) bin.getKey().bytes * bin.getValue())
                .sum();
        // A queue's size includes the messages that it shares with others, which take space only once.
        double scale = Math.max(1, total / Math.max(1, space.bytes()));
        long working = Math.max(space.fairBytes(), space.bytesMax() / WORKING_DIVISOR);
        return new Shortage(
                space.limit(),
                space.partitions(),
                Arrays.stream(Activity.values())
                        .map(activity -> shareOf(bins, activity, (long) (scale * working)))
                        .toList());
    }

    private static Shortage.Share shareOf(Map<Bin, Long> bins, Activity activity, long fairBytes) {
        Map<String, SortedMap<Long, Long>> counts = new HashMap<>();
        Map<String, Long> totals = new HashMap<>();
        bins.forEach((bin, count) -> {
            if (bin.activity.compareTo(activity) <= 0) {
                counts.computeIfAbsent(bin.tenant, first -> new TreeMap<>()).merge(bin.bytes, count, Long::sum);
                totals.merge(bin.tenant, bin.bytes * count, Long::sum);
            }
        });
        long ofTenant =
                Math.min(fairBytes, FairShare.of(totals.values().stream().mapToLong(bytes -> bytes), fairBytes));
        Map<String, Long> large = new TreeMap<>();
        counts.forEach((tenant, sizes) -> {
            long share = FairShare.of(sizes, ofTenant);
            if (share < ofTenant) {
                large.put(tenant, share);
            }
        });
        return new Shortage.Share(ofTenant, large);
    }
}
