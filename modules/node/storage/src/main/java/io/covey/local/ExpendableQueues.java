package io.covey.local;

import io.covey.bucket.share.SpaceUse;
import io.covey.bucket.tenant.FairShare;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects what a node trims from the queues that must never block a publisher, before a limit blocks or evicts anything
 * else. The largest shrink first, and lose their oldest messages. Immutable.
 *
 * @param queues those of all partitions
 * @param startPercent they are trimmed above this share of the use at which a limit blocks topics
 * @param keptPercent the share of a limit that they keep together, however large the other queues are
 */
record ExpendableQueues(List<EvictionOrder.Queue> queues, int startPercent, int keptPercent) {
    /** They are trimmed this far below the start, so that the next messages do not start it again. */
    private static final int MARGIN_PERCENT = 5;

    /** Returns the histories of groups, which go well before a limit warns. */
    static ExpendableQueues histories(List<EvictionOrder.Queue> histories) {
        return new ExpendableQueues(histories, 80, 0);
    }

    /** Returns the withheld messages among some queues. Nobody has received them yet, so they go as late as possible. */
    static ExpendableQueues withheld(List<EvictionOrder.Queue> all) {
        return new ExpendableQueues(
                all.stream()
                        .filter(queue -> queue.summary().queue().isWithheld())
                        .toList(),
                95,
                5);
    }

    /** Returns how much to trim from which queue, for one limit. */
    List<EvictionOrder.Victim> victims(SpaceUse space) {
        long stored = within(space)
                .mapToLong(queue -> queue.storedBytes() + queue.omittedBytes())
                .sum();
        long excess = Math.min(
                space.bytes() - space.blockingBytes() / 100 * (startPercent - MARGIN_PERCENT),
                stored - space.bytesMax() / 100 * keptPercent);
        if (space.bytes() <= space.blockingBytes() / 100 * startPercent || excess <= 0) {
            return List.of();
        }
        Collection<List<EvictionOrder.Queue>> owners = within(space)
                .collect(Collectors.groupingBy(EvictionOrder.Queue::owner, LinkedHashMap::new, Collectors.toList()))
                .values();
        long kept = FairShare.of(
                owners.stream().mapToLong(ExpendableQueues::storedBytes),
                Math.max(0, storedBytes(within(space).toList()) - excess));
        return owners.stream()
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

    /** Returns the use of a limit without these queues, which is what may block publishers. */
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
        return queues.stream().filter(queue -> space.partitions().get(queue.partition()));
    }

    private static long storedBytes(List<EvictionOrder.Queue> queues) {
        return queues.stream().mapToLong(EvictionOrder.Queue::storedBytes).sum();
    }
}
