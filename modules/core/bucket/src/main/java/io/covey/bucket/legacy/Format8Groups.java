package io.covey.bucket.legacy;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupHome;
import io.covey.bucket.group.Groups;
import io.covey.bucket.group.LegacyGroups;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.PartitionCountChange;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.RouteCounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes commands to the groups of format version 8, and converts those groups once the bucket has version 9. */
public final class Format8Groups implements LegacyGroups {
    /** How many Ticks a conversion waits for a session's report, which may have been lost. Its messages stay with it. */
    private static final int REPORT_TICKS_MAX = 3;

    /** How many Ticks it waits for a transient member, whose messages are then redelivered. */
    private static final int OFFER_TICKS_MAX = 30;

    private final MemoryAccount memoryAccount;
    private final Outbox outbox;
    private final SharedGroups groups;
    private final Groups current;
    private int conversionTicks;

    /** @param current receives the converted groups */
    public Format8Groups(
            MemoryAccount memoryAccount,
            SpillIndex spillIndex,
            RouteCounts routes,
            Outbox outbox,
            DeduplicationTable origins,
            Groups current) {
        this.memoryAccount = memoryAccount;
        this.outbox = outbox;
        this.groups = new SharedGroups(memoryAccount, spillIndex, routes, outbox, origins);
        this.current = current;
    }

    @Override
    public @Nullable Result apply(SharedCommand command, long nowMillis) {
        if (command instanceof SharedCommand.ReportProgress progress) {
            return groups.progress(progress, nowMillis);
        } else if (command instanceof SharedCommand.SettleOffers settle) {
            return groups.settle(settle, nowMillis);
        } else if (command instanceof SharedCommand.Join join && isLegacy(join.filter())) {
            return groups.join(join, nowMillis);
        } else if (command instanceof SharedCommand.Leave leave && isLegacy(leave.filter())) {
            return groups.leave(leave, nowMillis);
        } else if (command instanceof SharedCommand.MemberOffline offline && isLegacy(offline.filter())) {
            return groups.markOffline(offline, nowMillis);
        } else if (command instanceof SharedCommand.ReturnToGroup back && isLegacy(back.filter())) {
            return groups.giveBack(back, nowMillis);
        } else if (command instanceof SharedCommand.DeclineTransfer decline
                && outbox.find(decline.number()) instanceof OutboxEffect.TransferToSession transfer
                && isLegacy(transfer.filter())) {
            return groups.decline(decline, nowMillis);
        }
        return null;
    }

    @Override
    public void convert(GroupCommand.Attach attach) {
        SharedGroup group = groups.find(attach.queue().name());
        if (group != null && memoryAccount.lendsGroupMessages()) {
            if (attach.connection().idle()
                    && conversionTicks >= REPORT_TICKS_MAX
                    && !inTransit().contains(group.filter())) {
                group.rounds().endOf(attach.connection().clientId()); // its report was lost
            }
            convertIfSettled(List.of(group));
        }
    }

    /** Converts the groups that have no message in transit, so that no loan overtakes one. Rounds have their own timeout. */
    private void convertIfSettled(List<SharedGroup> candidates) {
        Set<String> inTransit = inTransit();
        for (SharedGroup group : candidates) {
            if (!inTransit.contains(group.filter())
                    && group.rounds().isEmpty()
                    && (group.offered().isEmpty() || conversionTicks >= OFFER_TICKS_MAX)
                    && (group.size().lent() == 0 || conversionTicks >= REPORT_TICKS_MAX)) {
                groups.convert(group, current);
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

    private boolean isLegacy(String filter) {
        return !memoryAccount.lendsGroupMessages() || groups.find(filter) != null;
    }

    @Override
    public Collection<? extends GroupHome> homes() {
        return groups.groups();
    }

    @Override
    public Stream<GroupBacklog> backlogs() {
        return groups.groups().stream().map(SharedGroup::queue);
    }

    @Override
    public @Nullable GroupBacklog backlog(String filter) {
        SharedGroup group = groups.find(filter);
        return group == null ? null : group.queue();
    }

    @Override
    public @Nullable GroupHome findServed(String filter) {
        SharedGroup group = groups.find(filter);
        return group != null && group.hasReceiver() ? group : null;
    }

    @Override
    public void resume(long nowMillis) {
        groups.resume(nowMillis);
    }

    @Override
    public void removeNode(long node, long nowMillis) {
        groups.removeNode(node, nowMillis);
    }

    @Override
    public void tick(long nowMillis) {
        groups.tick(nowMillis);
        if (memoryAccount.lendsGroupMessages() && !groups.groups().isEmpty()) {
            conversionTicks++;
            convertIfSettled(List.copyOf(groups.groups()));
        }
    }

    @Override
    public void writeSnapshot(QueueEncoder snapshot, Runnable otherGroups) {
        GroupSnapshot.write(groups.groups(), snapshot);
        otherGroups.run();
        snapshot.out().varInt(conversionTicks);
    }

    @Override
    public void readSnapshot(QueueDecoder snapshot, Runnable otherGroups) {
        GroupSnapshot.read(groups, snapshot);
        if (snapshot.format() >= ReplayedFormat.GROUP_LOANS) {
            otherGroups.run();
            conversionTicks = snapshot.in().varInt();
        }
    }

    @Override
    public long lastEpoch() {
        return groups.groups().stream()
                .flatMap(group -> group.members().stream())
                .mapToLong(member -> member.epoch)
                .max()
                .orElse(0);
    }

    @Override
    public FragmentSection<?> split(PartitionCountChange change) {
        FragmentSection<SharedGroup> section = new FragmentSection<>(GroupSnapshot::writeGroup);
        for (SharedGroup group : groups.groups()) {
            disconnect(group);
            for (SharedMember member : group.members()) {
                member.incarnation = change.incarnation(member.clientId, member.incarnation);
            }
            if (!group.members().isEmpty()) {
                section.add(Partitions.ofShared(group.filter(), change.after()), group);
            }
        }
        return section;
    }

    /**
     * Does to a group what the first start would do. That start cannot, because it finds the earlier nodes in the retry
     * cache of the group's bucket.
     */
    private static void disconnect(SharedGroup group) {
        List<Long> nodes = new ArrayList<>();
        group.offered().values().forEach(offer -> nodes.add(offer.shard().node()));
        group.members().stream()
                .map(member -> member.shard)
                .filter(Objects::nonNull)
                .forEach(shard -> nodes.add(shard.node()));
        nodes.stream().distinct().forEach(group::removeNode);
        group.rounds().endAll(); // they refer to outbox numbers, which change
    }

    @Override
    public void merge(QueueDecoder fragment) {
        GroupSnapshot.read(groups, fragment);
    }
}
