package io.covey.local;

import io.covey.bucket.share.SpaceUse;
import io.covey.bucket.tenant.FairShare;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the history of groups that a node trims, well before a limit warns, blocks or evicts anything else. The largest
 * histories shrink first. Immutable.
 *
 * @param histories the histories of all partitions
 */
record HistoryTrim(List<EvictionOrder.Queue> histories) {
    /** History is trimmed above this share of the use at which a limit blocks topics. */
    private static final int START_PERCENT = 80;

    /** It is trimmed down to this share, so that the next messages do not start it again. */
    private static final int TARGET_PERCENT = 75;

    /** Returns how much to trim from which queue, for one limit. */
    List<EvictionOrder.Victim> victims(SpaceUse space) {
        if (space.bytes() <= space.blockingBytes() / 100 * START_PERCENT) {
            return List.of();
        }
        Collection<List<EvictionOrder.Queue>> groups = within(space)
                .collect(Collectors.groupingBy(EvictionOrder.Queue::owner, LinkedHashMap::new, Collectors.toList()))
                .values();
        long excess = space.bytes() - space.blockingBytes() / 100 * TARGET_PERCENT;
        long kept = FairShare.of(
                groups.stream().mapToLong(HistoryTrim::storedBytes),
                storedBytes(within(space).toList()) - excess);
        return groups.stream()
                .filter(parts -> storedBytes(parts) > kept)
                .flatMap(parts -> {
                    double share = 1 - (double) kept / storedBytes(parts);
                    return parts.stream()
                            .map(part -> new EvictionOrder.Victim(
                                    part.partition(), part.summary().queue(), (long)
                                            Math.ceil(share * part.summary().queueBytes())));
                })
                .toList();
    }

    /** Returns the use of a limit without the histories, which is what may block publishers. */
    SpaceUse without(SpaceUse space) {
        long bytes =
                within(space).mapToLong(queue -> queue.summary().diskBytes()).sum();
        return new SpaceUse(
                space.limit(),
                space.partitions(),
                Math.max(0, space.bytes() - bytes),
                space.bytesMax(),
                space.reserveDivisor());
    }

    private Stream<EvictionOrder.Queue> within(SpaceUse space) {
        return histories.stream().filter(queue -> space.partitions().get(queue.partition()));
    }

    private static long storedBytes(List<EvictionOrder.Queue> queues) {
        return queues.stream().mapToLong(EvictionOrder.Queue::storedBytes).sum();
    }
}
