package io.covey.bucket.outbox;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.deduplication.InFlightPublishes;
import io.covey.bucket.model.PartitionCountChange;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.FragmentSection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Moves outbox entries to the partitions of another partition count, where they get new numbers. */
public final class OutboxRedistribution {
    private final PartitionCountChange change;
    private final InFlightPublishes inFlight;

    /** The new numbers of the outbox entries. */
    private final Map<DeduplicationId, Long> outboxNumbers = new HashMap<>();

    /** The queues of the transfers that have a loan. Such an entry moves with its queue. */
    private final Map<DeduplicationId, QueueName> transferQueues = new HashMap<>();

    private final long[] lastOutboxNumbers;

    public OutboxRedistribution(PartitionCountChange change, InFlightPublishes inFlight) {
        this.change = change;
        this.inFlight = inFlight;
        this.lastOutboxNumbers = new long[change.after()];
    }

    /** Assigns the new numbers, and records the entries as publishes that will be retried. */
    public void scan(int partition, Outbox outbox, Map<Long, QueueName> lent) {
        lent.forEach((number, queue) -> transferQueues.put(DeduplicationId.ofOutbox(partition, number, 0), queue));
        outbox.entries().forEach((number, effect) -> scan(partition, number, effect));
    }

    private void scan(int partition, long number, OutboxEffect effect) {
        if (effect instanceof OutboxEffect.UpdateGroup each && !(each.update() instanceof GroupUpdate.Delete)) {
            return; // a group that has moved sends its state again
        }
        if (effect instanceof OutboxEffect.CheckDeadLetters) {
            return; // a later Tick repeats it
        }
        if (effect instanceof OutboxEffect.CheckPublishers) {
            return; // a restore keeps only the records of unfinished publishes
        }
        DeduplicationId before = DeduplicationId.ofOutbox(partition, number, 0);
        int target = InFlightPublishes.ANY_PARTITION;
        if (effect instanceof OutboxEffect.TransferToSession transfer) {
            target = Partitions.ofClient(transfer.clientId(), change.after());
        } else if (effect instanceof OutboxEffect.ReturnToGroup back) {
            target = Partitions.ofShared(back.filter(), change.after());
        } else if (effect instanceof OutboxEffect.StoreDeadLetter store) {
            target = Partitions.ofClient(store.queue(), change.after());
        } else if (effect instanceof OutboxEffect.MoveMessages move) {
            target = Partitions.ofClient(move.to(), change.after());
        }
        if (change.isUnchanged()) {
            inFlight.add(before, before, target);
        } else if (!(effect instanceof OutboxEffect.OfferToConnection
                || effect instanceof OutboxEffect.PublishEvents)) {
            // An offered message returns to its group, and a page of events to the event logs.
            int home = partitionOf(before, effect);
            long renumbered = ++lastOutboxNumbers[home];
            outboxNumbers.put(before, renumbered);
            inFlight.add(before, DeduplicationId.ofOutbox(home, renumbered, 0), target);
        }
    }

    /** Returns the new partition of the session or group that has created an outbox entry. */
    private int partitionOf(DeduplicationId before, OutboxEffect effect) {
        QueueName queue = transferQueues.get(before);
        if (queue != null) {
            return queue.partition(change.after());
        } else if (effect instanceof OutboxEffect.TransferToSession transfer) {
            return Partitions.ofShared(transfer.filter(), change.after());
        } else if (effect instanceof OutboxEffect.ReturnToGroup back) {
            return Partitions.ofClient(back.clientId(), change.after());
        } else if (effect instanceof OutboxEffect.StoreDeadLetter store) {
            return Partitions.ofShared(store.from().name(), change.after());
        } else if (effect instanceof OutboxEffect.UpdateGroup each) {
            return Partitions.ofShared(each.update().part().name(), change.after());
        } else if (effect instanceof OutboxEffect.PublishDelayed due) {
            return Partitions.ofClient(due.delayed().clientId(), change.after());
        } else if (effect instanceof OutboxEffect.MoveMessages move) {
            return Partitions.ofClient(move.from(), change.after());
        }
        return Partitions.ofClient(((OutboxEffect.PublishWill) effect).clientId(), change.after());
    }

    /** Returns the number that {@link #scan} has assigned to an entry. */
    public long newNumber(int partition, long number) {
        return Objects.requireNonNull(outboxNumbers.get(DeduplicationId.ofOutbox(partition, number, 0)));
    }

    /** Groups the entries by their new partitions, for {@link Outbox#readEntries}. */
    public FragmentSection<?> split(int partition, Outbox outbox) {
        FragmentSection<Map.Entry<Long, OutboxEffect>> section = new FragmentSection<>(
                (entry, to) -> entry.getValue().write(to.out().varLong(entry.getKey())));
        outbox.entries().forEach((number, effect) -> {
            DeduplicationId before = DeduplicationId.ofOutbox(partition, number, 0);
            Long renumbered = outboxNumbers.get(before);
            if (renumbered != null) {
                OutboxEffect changed = withNewIncarnation(effect, transferQueues.containsKey(before));
                section.add(partitionOf(before, effect), Map.entry(renumbered, changed));
            }
        });
        return section;
    }

    private OutboxEffect withNewIncarnation(OutboxEffect effect, boolean lent) {
        if (effect instanceof OutboxEffect.TransferToSession transfer) {
            long incarnation = change.incarnation(transfer.clientId(), transfer.incarnation());
            return new OutboxEffect.TransferToSession(
                    transfer.filter(),
                    transfer.clientId(),
                    incarnation,
                    transfer.message(),
                    lent ? transfer.orderedEpoch() : OutboxEffect.TransferToSession.UNORDERED);
        } else if (effect instanceof OutboxEffect.ReturnToGroup back) {
            long incarnation = change.incarnation(back.clientId(), back.incarnation());
            return new OutboxEffect.ReturnToGroup(
                    back.filter(), back.clientId(), incarnation, back.messages(), back.left());
        }
        return effect;
    }

    /** Makes a new partition's outbox continue after the numbers that were assigned to it. */
    public void finish(int partition, Outbox outbox) {
        outbox.restoreCounters(lastOutboxNumbers[partition], 0);
    }
}
