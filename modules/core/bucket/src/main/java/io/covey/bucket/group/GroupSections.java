package io.covey.bucket.group;

import io.covey.bucket.model.PartitionCountChange;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.protocol.ListCodec;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/** Writes and reads the groups and parts of a bucket, for a snapshot or a change of the partition count. */
public final class GroupSections {
    private GroupSections() {}

    public static void write(Groups groups, QueueEncoder snapshot) {
        snapshot.out().varInt(groups.homes.size());
        groups.homes.values().forEach(group -> group.write(snapshot));
        snapshot.out().varInt(groups.parts.size());
        groups.parts.values().forEach(part -> part.write(snapshot));
    }

    /** Reads what {@link #write} wrote, or the sections of {@link #splitHomes} and {@link #splitParts}. */
    public static void read(Groups groups, QueueDecoder snapshot) {
        for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
            groups.add(Group.read(snapshot, groups.context));
        }
        for (int i = ListCodec.count(snapshot.in()); i > 0; i--) {
            GroupPart part = GroupPart.read(snapshot, groups.context);
            groups.parts.put(part.queue.name(), part);
        }
    }

    /**
     * Does what the first start would do. That start cannot, because it finds the earlier nodes in the retry cache of a
     * queue's former bucket. Groups that end add outbox entries, so call it before the outbox is scanned or split.
     */
    public static void disconnect(Groups groups, long nowMillis) {
        groups.queues().forEach(queue -> {
            queue.loans.closeLost(shard -> true, nowMillis);
            queue.loans.holders.all().forEach(holder -> holder.expectsNoReturn = true);
        });
        groups.disconnectMembers(shard -> true);
    }

    /** Returns the queues whose loans wait for transfers, by outbox number. */
    public static Map<Long, QueueName> transferQueues(Groups groups) {
        Map<Long, QueueName> queues = new HashMap<>();
        groups.context
                .transfers()
                .forEach((number, transfer) ->
                        queues.put(number, transfer.loans().queueName()));
        return queues;
    }

    /** Gives loans the new numbers of their transfers, so that declined messages return in order. */
    public static void renumberTransfers(Groups groups, LongUnaryOperator newNumber) {
        groups.context
                .transfers()
                .forEach((number, transfer) -> transfer.loan().transfer = newNumber.applyAsLong(number));
    }

    public static FragmentSection<?> splitHomes(Groups groups, PartitionCountChange change) {
        FragmentSection<Group> section = new FragmentSection<>(Group::write);
        for (Group group : groups.homes.values()) {
            for (Membership each : group.memberships()) {
                long incarnation = change.incarnation(each.clientId(), each.incarnation());
                group.put(new Membership(each.clientId(), incarnation, each.epoch(), null, each.durable(), each.qos()));
            }
            if (group.spread != null) {
                group.spread.resetUpdates();
            }
            section.add(group.queue.name().partition(change.after()), group);
        }
        return section;
    }

    public static FragmentSection<?> splitParts(Groups groups, PartitionCountChange change) {
        FragmentSection<GroupPart> section = new FragmentSection<>(GroupPart::write);
        groups.parts.forEach((name, part) -> {
            part.resetReport();
            section.add(name.partition(change.after()), part);
        });
        return section;
    }
}
