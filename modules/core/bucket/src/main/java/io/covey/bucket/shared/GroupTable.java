package io.covey.bucket.shared;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupHome;
import io.covey.bucket.group.GroupInspector;
import io.covey.bucket.group.GroupQueueCommands;
import io.covey.bucket.group.GroupSections;
import io.covey.bucket.group.Groups;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.session.RouteCounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes each command to the implementation that has its group, and converts the groups of format version 8. */
public final class GroupTable {
    /** How many Ticks a conversion waits for a session's report, which may have been lost. Its messages stay with it. */
    private static final int REPORT_TICKS_MAX = 3;

    /** How many Ticks it waits for a transient member, whose messages are then redelivered. */
    private static final int OFFER_TICKS_MAX = 30;

    private final MemoryAccount memoryAccount;
    private final Outbox outbox;
    private final SharedGroups legacy;
    private final Groups current;
    private final GroupQueueCommands queues;
    private int conversionTicks;

    /** For metrics only, so it is not replicated. */
    private GroupInspector.Totals totals = GroupInspector.Totals.NONE;

    public GroupTable(
            MemoryAccount memoryAccount,
            SpillIndex spillIndex,
            RouteCounts routes,
            Outbox outbox,
            DeduplicationTable origins) {
        this.memoryAccount = memoryAccount;
        this.outbox = outbox;
        this.legacy = new SharedGroups(memoryAccount, spillIndex, routes, outbox, origins);
        this.current = new Groups(memoryAccount, spillIndex, routes, outbox, origins);
        this.queues = new GroupQueueCommands(current, origins);
    }

    /** Returns the groups of format version 8. */
    public SharedGroups legacy() {
        return legacy;
    }

    public Groups current() {
        return current;
    }

    public GroupQueueCommands queues() {
        return queues;
    }

    private boolean isLegacy(String filter) {
        return !memoryAccount.leasesGroupMessages() || legacy.find(filter) != null;
    }

    public boolean isEmpty() {
        return legacy.groups().isEmpty() && current.isEmpty();
    }

    public List<GroupHome> homes() {
        return Stream.<GroupHome>concat(legacy.groups().stream(), current.homes().stream())
                .toList();
    }

    public List<GroupBacklog> backlogs() {
        return Stream.concat(legacy.groups().stream().map(SharedGroup::queue), current.backlogs())
                .toList();
    }

    public @Nullable GroupBacklog backlog(QueueName name) {
        SharedGroup group = legacy.find(name.name());
        return group != null ? group.queue() : current.backlog(name);
    }

    /** Returns the groups with the given filters that queue messages in this bucket. */
    public List<GroupHome> findServed(List<String> filters) {
        if (filters.isEmpty()) {
            return List.of();
        }
        List<GroupHome> found = new ArrayList<>(filters.size());
        for (String filter : filters) {
            SharedGroup old = legacy.find(filter);
            GroupHome group = old != null && old.hasReceiver() ? old : current.findServed(filter);
            if (group != null) {
                found.add(group);
            }
        }
        return found;
    }

    /**
     * Queues a message for one member of each group.
     *
     * @return how many messages were dropped because queues were full
     */
    public int append(List<GroupHome> to, RefCountedMessage held, String publisher, long nowMillis) {
        long droppedBefore = memoryAccount.droppedByQueueLimit();
        for (int i = 0; i < to.size(); i++) {
            to.get(i).append(held, publisher, nowMillis);
        }
        return (int) (memoryAccount.droppedByQueueLimit() - droppedBefore);
    }

    public Result join(SharedCommand.Join join, long nowMillis) {
        return isLegacy(join.filter()) ? legacy.join(join, nowMillis) : current.join(join);
    }

    public Result leave(SharedCommand.Leave leave, long nowMillis) {
        return isLegacy(leave.filter()) ? legacy.leave(leave, nowMillis) : current.leave(leave);
    }

    public Result markOffline(SharedCommand.MemberOffline offline, long nowMillis) {
        return isLegacy(offline.filter()) ? legacy.markOffline(offline, nowMillis) : current.markOffline(offline);
    }

    public Result giveBack(SharedCommand.ReturnToGroup back, long nowMillis) {
        return isLegacy(back.filter()) ? legacy.giveBack(back, nowMillis) : current.giveBack(back, nowMillis);
    }

    public Result decline(SharedCommand.DeclineTransfer decline, long nowMillis) {
        return outbox.find(decline.number()) instanceof OutboxEffect.TransferToSession transfer
                        && isLegacy(transfer.filter())
                ? legacy.decline(decline, nowMillis)
                : queues.decline(decline);
    }

    public Result attach(GroupCommand.Attach attach) {
        SharedGroup group = legacy.find(attach.queue().name());
        if (group != null && memoryAccount.leasesGroupMessages()) {
            if (attach.connection().idle()
                    && conversionTicks >= REPORT_TICKS_MAX
                    && !inTransit().contains(group.filter())) {
                group.rounds().endOf(attach.connection().clientId()); // its report was lost
            }
            convertIfSettled(List.of(group));
        }
        return queues.attach(attach);
    }

    /** Removes finished outbox entries, and continues what waits for them. */
    public void finishOutbox(long[] numbers, long nowMillis) {
        for (long number : numbers) {
            queues.finishing(number);
        }
        outbox.finish(numbers);
        legacy.resume(nowMillis);
    }

    public void removeNode(long node, long nowMillis) {
        legacy.removeNode(node, nowMillis);
        current.removeNode(node, nowMillis);
    }

    public void tick(long nowMillis) {
        legacy.tick(nowMillis);
        if (memoryAccount.leasesGroupMessages() && !legacy.groups().isEmpty()) {
            conversionTicks++;
            convertIfSettled(List.copyOf(legacy.groups()));
        }
        totals = current.isEmpty() ? GroupInspector.Totals.NONE : new GroupInspector(current).totals();
        current.tick(nowMillis);
    }

    /** Returns the metrics as of the last Tick. */
    public GroupInspector.Totals totals() {
        return current.isEmpty() ? GroupInspector.Totals.NONE : totals;
    }

    /** Converts the groups that have no message in transit, so that no lease overtakes one. Rounds have their own timeout. */
    private void convertIfSettled(List<SharedGroup> groups) {
        Set<String> inTransit = inTransit();
        for (SharedGroup group : groups) {
            if (!inTransit.contains(group.filter())
                    && group.rounds().isEmpty()
                    && (group.offered().isEmpty() || conversionTicks >= OFFER_TICKS_MAX)
                    && (group.size().leased() == 0 || conversionTicks >= REPORT_TICKS_MAX)) {
                legacy.convert(group, current);
            }
        }
    }

    /** Returns the filters of the groups that have messages in the outbox. */
    private Set<String> inTransit() {
        Set<String> filters = new HashSet<>();
        for (OutboxEffect effect : outbox.entries().values()) {
            if (effect instanceof OutboxEffect.TransferToSession transfer) {
                filters.add(transfer.filter());
            } else if (effect instanceof OutboxEffect.OfferToConnection offer) {
                filters.add(offer.filter());
            }
        }
        return filters;
    }

    public void writeSnapshot(QueueEncoder snapshot, int format) {
        GroupSnapshot.write(legacy.groups(), snapshot);
        if (format >= FormatVersion.GROUP_LEASES) {
            GroupSections.write(current, snapshot);
            snapshot.out().varInt(conversionTicks);
        }
    }

    public void readSnapshot(QueueDecoder snapshot) {
        GroupSnapshot.read(legacy, snapshot);
        if (snapshot.format() >= FormatVersion.GROUP_LEASES) {
            GroupSections.read(current, snapshot);
            conversionTicks = snapshot.in().varInt();
        }
    }
}
