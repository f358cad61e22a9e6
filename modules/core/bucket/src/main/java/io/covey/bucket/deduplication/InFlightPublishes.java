package io.covey.bucket.deduplication;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.numbering.Issuer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The publishes that may be retried after a restore, and the partitions that have already applied them [exactly once].
 * All other deduplication records are discarded. They are useless, and harmful if the backup copied them later than
 * their source: the source would assign the same numbers to new publishes, which would count as duplicates.
 */
public final class InFlightPublishes {
    /** The target of a publish that goes to every partition with a subscriber. */
    public static final int ANY_PARTITION = -1;

    private final int countBefore;
    private final int countAfter;
    private final Map<String, List<Publish>> bySource = new HashMap<>();
    private final Set<Applied> applied = new LinkedHashSet<>();

    /** A publish under its ids before and after the restore. */
    private record Publish(DeduplicationId before, DeduplicationId after, int target) {}

    /** States that a publish has reached everything that belongs to this partition of {@code count} partitions. */
    private record Applied(boolean retained, DeduplicationId id, int count, int partition) {}

    private record RecordKey(boolean retained, String source, long incarnation) {}

    public InFlightPublishes(int countBefore, int countAfter) {
        this.countBefore = countBefore;
        this.countAfter = countAfter;
    }

    /** @param target the only new partition that the publish goes to, or {@link #ANY_PARTITION} */
    public void add(DeduplicationId before, DeduplicationId after, int target) {
        bySource.computeIfAbsent(before.source(), source -> new ArrayList<>(1)).add(new Publish(before, after, target));
    }

    /** Takes the deduplication records out of a bucket of the backup. Call it after all publishes have been added. */
    public void takeFrom(int partition, DeduplicationTable appends, DeduplicationTable retains) {
        for (boolean retained : new boolean[] {false, true}) {
            DeduplicationTable table = retained ? retains : appends;
            table.unfinished().forEach((source, seen) -> take(retained, partition, table, source, seen));
            table.idle().forEach((source, seen) -> take(retained, partition, table, source, seen));
            // The ids of client events include the time, so their records stay valid as long as their partitions exist.
            table.removeIf(key -> countBefore != countAfter || !isOfEvents(key));
        }
    }

    /** Converts a table that belongs to one queue of a group, and moves with it. */
    public void convert(DeduplicationTable table, String filter, long timeMillis) {
        List<DeduplicationId> kept = bySource.values().stream()
                .flatMap(List::stream)
                .filter(publish ->
                        table.isDuplicate(publish.before) || table.former().groupHas(publish.before, filter))
                .map(publish -> withPrefix("", publish.after))
                .toList();
        table.removeIf(key -> countBefore != countAfter || !isOfEvents(key));
        kept.forEach(id -> table.record(id, timeMillis));
    }

    private static boolean isOfEvents(String key) {
        return Issuer.ignoringSink(key).isEvent();
    }

    private void take(
            boolean retained,
            int partition,
            DeduplicationTable table,
            String key,
            DeduplicationTable.SourceRecord seen) {
        int formerCount = Derivation.formerCount(key);
        String source = Derivation.withoutFormerCount(key);
        String prefix = source.substring(0, Derivation.skipQueuePrefix(source));
        for (Publish publish : bySource.getOrDefault(source.substring(prefix.length()), List.of())) {
            DeduplicationId before = withPrefix(prefix, publish.before);
            DeduplicationId after = withPrefix(prefix, publish.after);
            if (formerCount == 0 && isApplied(table, seen, before)) {
                applied.add(
                        publish.target == ANY_PARTITION
                                ? new Applied(retained, after, countBefore, partition)
                                : new Applied(retained, after, countAfter, publish.target));
            } else if (formerCount > 0 && seen.incarnation() == before.incarnation()) {
                for (long code : seen.numbers()) {
                    if (code / formerCount == before.number()) {
                        applied.add(new Applied(retained, after, formerCount, (int) (code % formerCount)));
                    }
                }
            }
        }
    }

    /** A transfer that was finished after its outbox was copied may have been declined instead of applied. */
    private static boolean isApplied(
            DeduplicationTable table, DeduplicationTable.SourceRecord seen, DeduplicationId id) {
        boolean mayBeDeclined = id.number() < seen.floor() && Issuer.ignoringSink(id.source()) != Issuer.CLIENT;
        return table.isDuplicate(id) && !(mayBeDeclined && table.isDuplicate(id.rejection()));
    }

    private static DeduplicationId withPrefix(String prefix, DeduplicationId id) {
        return new DeduplicationId(prefix + id.source(), id.incarnation(), id.number(), 0);
    }

    /** Gives a restored bucket the records of the publishes that have reached some or all of its contents. */
    public void giveTo(int partition, DeduplicationTable appends, DeduplicationTable retains, long timeMillis) {
        Map<RecordKey, SortedSet<Long>> records = new LinkedHashMap<>();
        for (Applied each : applied) {
            // Both partitions are remainders of the same hash, so they share keys only if they agree modulo the GCD.
            if ((each.partition - partition) % greatestCommonDivisor(each.count, countAfter) != 0) {
                continue;
            }
            // A retained message has one topic, so it makes no difference what else the bucket holds.
            boolean whole = each.retained || countAfter % each.count == 0;
            String source = whole ? each.id.source() : Derivation.withFormerCount(each.count, each.id.source());
            records.computeIfAbsent(new RecordKey(each.retained, source, each.id.incarnation()), key -> new TreeSet<>())
                    .add(
                            whole
                                    ? each.id.number()
                                    : FormerPartitions.code(each.id.number(), each.count, each.partition));
        }
        records.forEach((key, numbers) -> (key.retained ? retains : appends)
                .restore(
                        key.source,
                        key.incarnation,
                        0,
                        timeMillis,
                        numbers.stream().mapToLong(Long::longValue).toArray()));
    }

    private static int greatestCommonDivisor(int a, int b) {
        return b == 0 ? a : greatestCommonDivisor(b, a % b);
    }
}
