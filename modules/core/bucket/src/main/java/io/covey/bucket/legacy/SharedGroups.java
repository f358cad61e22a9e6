package io.covey.bucket.legacy;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.group.Groups;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.session.RouteCounts;
import io.covey.protocol.Message;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * This bucket's groups of format version 8, oldest first. A group is created when its first member joins and
 * deleted when its last member leaves.
 */
final class SharedGroups {

    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final RouteCounts routes;
    private final Outbox outbox;
    private final DeduplicationTable origins;
    private final Map<String, SharedGroup> groups = new LinkedHashMap<>();

    /** Whether some group may have waiting messages because the outbox was full. */
    private boolean blockedByOutbox;

    /** Whether some member may be {@link SharedMember#stalled}. */
    private boolean stalled;

    SharedGroups(
            MemoryAccount memoryAccount,
            SpillIndex spillIndex,
            RouteCounts routes,
            Outbox outbox,
            DeduplicationTable origins) {
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
        this.routes = routes;
        this.outbox = outbox;
        this.origins = origins;
    }

    Result settle(SharedCommand.SettleOffers settle, long nowMillis) {
        SharedGroup group = groups.get(settle.filter());
        if (group != null) {
            group.settle(settle);
            assign(group, nowMillis);
        } else {
            reportEnded(settle.filter(), settle.returned().length);
        }
        return EmptyResults.DONE;
    }

    Result markOffline(SharedCommand.MemberOffline offline, long nowMillis) {
        SharedGroup group = groups.get(offline.filter());
        SharedMember member = group == null ? null : group.member(offline.clientId());
        if (group != null && member != null && member.epoch == offline.epoch()) {
            group.markOffline(member);
            if (group.isSelective()) {
                assign(group, nowMillis);
            }
        }
        return EmptyResults.DONE;
    }

    Result join(SharedCommand.Join join, long nowMillis) {
        SharedGroup group = groups.get(join.filter());
        boolean isNew = group == null || group.member(join.clientId()) == null;
        long bytes = SharedGroup.baseBytes(join.filter()) + 2L * join.clientId().length();
        QuotaReason quotaReason = isNew ? memoryAccount.checkSessionQuota(bytes) : null;
        if (quotaReason != null) {
            memoryAccount.countRejected();
            return new Result.QuotaExceeded(quotaReason);
        }
        SharedGroup joined =
                group == null ? new SharedGroup(this, join.filter(), memoryAccount, spillIndex, outbox) : group;
        groups.put(join.filter(), joined);
        boolean routed = joined.isRouted();
        joined.join(join);
        updateRouteOrEnd(joined, routed);
        assign(joined, nowMillis);
        return EmptyResults.DONE;
    }

    Result leave(SharedCommand.Leave leave, long nowMillis) {
        SharedGroup group = groups.get(leave.filter());
        SharedMember member = group == null ? null : group.member(leave.clientId());
        if (group != null
                && member != null
                && member.incarnation == leave.incarnation()
                && member.epoch <= leave.epoch()) {
            boolean selective = group.isSelective();
            remove(group, member);
            if (selective) {
                assign(group, nowMillis);
            }
        }
        return EmptyResults.DONE;
    }

    private void remove(SharedGroup group, SharedMember member) {
        boolean routed = group.isRouted();
        group.remove(member);
        updateRouteOrEnd(group, routed);
    }

    /** Adds or removes the group's route after a membership change, and deletes the group if it is empty. */
    private void updateRouteOrEnd(SharedGroup group, boolean wasRouted) {
        if (group.isRouted() && !wasRouted) {
            routes.addShared(group.filter());
        } else if (!group.isRouted() && wasRouted) {
            routes.removeShared(group.filter());
        }
        if (group.members().isEmpty()) {
            group.end();
            groups.remove(group.filter());
        }
    }

    Result progress(SharedCommand.ReportProgress progress, long nowMillis) {
        SharedGroup group = groups.get(progress.filter());
        SharedMember member = group == null ? null : group.member(progress.clientId());
        if (group == null) {
            return EmptyResults.DONE;
        }
        if (member != null && member.incarnation == progress.incarnation() && member.epoch > progress.epoch()) {
            // The newer connection has sent its own count, or has subscribed again and counts from zero.
            return EmptyResults.DONE;
        }
        group.reportProgress(progress.clientId(), progress.incarnation(), progress.completed());
        if (member != null && member.incarnation == progress.incarnation()) {
            member.stalled = false;
            member.raiseCompleted(progress.completed());
            group.updateReady(member);
            assign(group, nowMillis);
        } else if (!group.rounds().isEmpty()) {
            assign(group, nowMillis); // the round of a member that has unsubscribed may be over
        }
        return EmptyResults.DONE;
    }

    Result decline(SharedCommand.DeclineTransfer decline, long nowMillis) {
        if (!(outbox.find(decline.number()) instanceof OutboxEffect.TransferToSession over)) {
            return EmptyResults.DONE; // duplicate command
        }
        outbox.finish(new long[] {decline.number()});
        SharedGroup group = groups.get(over.filter());
        if (group != null) {
            SharedRound round = group.rounds().containing(over.clientId(), decline.number());
            if (round == null) {
                group.queue().requeue(over.message());
            } else {
                round.takeBack(decline.number(), group.queue().hold(over.message()));
            }
            SharedMember member = group.member(over.clientId());
            if (member != null && member.incarnation == over.incarnation()) {
                applyDecline(group, member, decline);
            }
        } else {
            reportEnded(over.filter(), 1);
        }
        resume(nowMillis);
        if (group != null) {
            assign(group, nowMillis);
        }
        return EmptyResults.DONE;
    }

    private void applyDecline(SharedGroup group, SharedMember member, SharedCommand.DeclineTransfer decline) {
        member.unassign(1);
        if (decline.gone()) {
            remove(group, member);
        } else if (decline.offlineEpoch() < 0) {
            member.stalled = true; // until the next Tick
            stalled = true;
            group.updateReady(member);
        } else if (member.epoch <= decline.offlineEpoch()) {
            group.markOffline(member); // the group has not seen the member's disconnect yet
        } else {
            group.updateReady(member);
        }
    }

    Result giveBack(SharedCommand.ReturnToGroup back, long nowMillis) {
        DeduplicationId origin = back.origin();
        if (origin != null) {
            if (origins.isDuplicate(origin)) {
                return EmptyResults.DONE;
            }
            origins.record(origin, nowMillis);
        }
        SharedGroup group = groups.get(back.filter());
        if (group == null) {
            reportEnded(back.filter(), back.messages().size());
            return EmptyResults.DONE;
        }
        SharedMember member = group.member(back.clientId());
        if (back.left() && member != null && member.incarnation == back.incarnation()) {
            remove(group, member);
        }
        if (group.hasReceiver()) {
            requeue(group, back);
            assign(group, nowMillis);
        } else {
            reportEnded(back.filter(), back.messages().size());
        }
        return EmptyResults.DONE;
    }

    private static void requeue(SharedGroup group, SharedCommand.ReturnToGroup back) {
        SharedRound round = group.rounds().of(back.clientId(), back.incarnation());
        List<Message> messages = back.messages();
        for (int i = messages.size() - 1; i >= 0; i--) {
            if (round == null) {
                group.queue().requeue(messages.get(i));
            } else {
                round.takeBackOlder(group.queue().hold(messages.get(i)));
            }
        }
        SharedMember member = group.member(back.clientId());
        boolean ordered = round != null || group.strategy().isOrdered();
        if (ordered && member != null && member.incarnation == back.incarnation()) {
            member.unassign(messages.size());
            group.updateReady(member);
        }
    }

    /** Reports messages that return to a group which has no member left to receive them. */
    private void reportEnded(String filter, int count) {
        memoryAccount.drops().record(new DropReport(filter, DropReport.Cause.GROUP_ENDED, 0, "", count));
    }

    /** Returns the group with this filter, or null. */
    @Nullable
    SharedGroup find(String filter) {
        return groups.get(filter);
    }

    /** Assigns the group's waiting messages to members that have window space. */
    void assign(SharedGroup group, long nowMillis) {
        blockedByOutbox |= !group.assign(nowMillis);
    }

    /** Resumes assigning messages to members once the outbox has capacity again. */
    void resume(long nowMillis) {
        if (blockedByOutbox && outbox.admitsShared()) {
            blockedByOutbox = false;
            for (SharedGroup group : groups.values()) {
                if (group.isBlockedByOutbox()) {
                    assign(group, nowMillis);
                }
            }
        }
    }

    /** Removes the connections of a departed node from all groups. */
    void removeNode(long node, long nowMillis) {
        for (SharedGroup group : List.copyOf(groups.values())) {
            boolean routed = group.isRouted();
            group.removeNode(node);
            updateRouteOrEnd(group, routed);
            assign(group, nowMillis);
        }
    }

    /** Drops expired messages, and retries members that were stalled by a full bucket. */
    void tick(long nowMillis) {
        boolean retrying = stalled;
        stalled = false;
        for (SharedGroup group : groups.values()) {
            if (group.queue().earliestExpiryMillis() <= nowMillis) {
                group.queue().expire(nowMillis);
            }
            boolean selective = group.isSelective();
            group.rounds().endStalled(nowMillis, group.policy().stallMillis());
            if (retrying) {
                group.clearStalls();
            }
            if (retrying || selective) {
                assign(group, nowMillis);
            }
        }
    }

    /** Returns all groups, oldest first. */
    Collection<SharedGroup> groups() {
        return groups.values();
    }

    /** Creates an empty group while restoring a snapshot. The caller fills it and then calls {@link #finishRestore}. */
    SharedGroup restore(String filter) {
        SharedGroup group = new SharedGroup(this, filter, memoryAccount, spillIndex, outbox);
        groups.put(filter, group);
        return group;
    }

    /** Adds the route and recomputes the flags of a group restored from a snapshot. */
    void finishRestore(SharedGroup group) {
        if (group.isRouted()) {
            routes.addShared(group.filter());
        }
        blockedByOutbox |= group.isBlockedByOutbox();
        stalled |= group.members().stream().anyMatch(member -> member.stalled);
    }

    /** Moves a group's members and queue to the groups of the newest format. */
    void convert(SharedGroup group, Groups to) {
        if (group.isRouted()) {
            routes.removeShared(group.filter());
        }
        groups.remove(group.filter());
        group.dissolve();
        to.adopt(group.queue(), group.policy(), group.memberships());
    }
}
