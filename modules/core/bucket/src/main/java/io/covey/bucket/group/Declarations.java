package io.covey.bucket.group;

import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.Result;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.loan.LoanTag;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.rewind.Rewind;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the commands for the declared groups whose home is this bucket (ADR 0032). */
public final class Declarations {

    private final Groups groups;
    private final LegacyGroups legacy;
    private final DeduplicationTable origins;

    Declarations(Groups groups, LegacyGroups legacy, DeduplicationTable origins) {
        this.groups = groups;
        this.legacy = legacy;
        this.origins = origins;
    }

    public Result declare(DeclarationCommand.Declare declare) {
        String filter = declare.filter();
        if (legacy.backlog(filter) != null) {
            return EmptyResults.FENCED;
        }
        Group group = groups.homes.get(filter);
        if (group == null) {
            QuotaReason quotaReason = groups.context.memory().checkSessionQuota(GroupQueue.baseBytes(filter));
            if (quotaReason != null) {
                return new Result.QuotaExceeded(quotaReason);
            }
            group = groups.create(filter);
            if (group.owners().isEmpty() && groups.context.memory().hasFormat(ReplayedFormat.OWNERS)) {
                group.setOwners(
                        GroupClaim.OPERATOR); // or any reader could take the backlog before the first worker starts
            }
        }
        group.spreadAfter = declare.spreadAfter();
        groups.resume(group);
        GroupDeclaration before = group.queue.declaration();
        GroupDeclaration next = declare.declaration();
        boolean keepsHistory = next.history() == null && !declare.deletesHistory();
        group.queue.setDeclaration(before != null && keepsHistory ? next.withHistory(before.history()) : next);
        groups.receiversChanged(group);
        return groups.isDeletingParts(group) ? EmptyResults.FENCED : EmptyResults.DONE;
    }

    public Result undeclare(DeclarationCommand.Undeclare undeclare) {
        Group group = groups.homes.get(undeclare.filter());
        if (group == null || !group.isDeclared()) {
            return EmptyResults.DONE;
        }
        if (!undeclare.force() && group.size().messages() + group.size().lent() > 0) {
            return EmptyResults.FENCED;
        }
        remove(group);
        return EmptyResults.DONE;
    }

    /** Removes the declarations of a tenant's groups, and returns their number. */
    public int undeclareAll(Namespace tenant) {
        List<Group> owned = groups.homes.values().stream()
                .filter(group ->
                        group.isDeclared() && group.queue.waiting().tenant().equals(tenant.tenant()))
                .toList();
        owned.forEach(this::remove);
        return owned.size();
    }

    private void remove(Group group) {
        group.queue.setDeclaration(null);
        groups.receiversChanged(group, false); // the operator has confirmed the deletion
    }

    public Result rewind(DeclarationCommand.StartRewind start, long nowMillis) {
        Group group = groups.homes.get(start.filter());
        GroupHistory history = group == null ? null : group.queue.history();
        if (group == null || history == null) {
            return EmptyResults.FENCED;
        }
        Rewind next = start.rewind();
        if (next.repeats(history.lastRewind())) { // [exactly once]
            return EmptyResults.DONE;
        }
        if (next.id() <= history.lastRewind().id() || (group.historyStatus().running() && !next.isCancellation())) {
            return EmptyResults.FENCED;
        }
        group.queue.rewind(next, nowMillis);
        if (group.spread != null) {
            group.spread.closeParts();
        }
        return EmptyResults.DONE;
    }

    public Result count(DeclarationCommand.CountHistory count, long nowMillis) {
        GroupQueue queue = groups.queue(count.queue());
        GroupHistory history = queue == null ? null : queue.history();
        return history == null
                ? new Result.HistoryCounted(0, true)
                : history.count(count.id(), count.range(), nowMillis);
    }

    /** Appends dead letters to the home queue, also in a spread group: they are out of order anyway. */
    public Result replay(DeclarationCommand.ReplayDeadLetters replay, long nowMillis) {
        Group group = groups.homes.get(replay.filter());
        if (group == null || !(groups.context.keepsBacklogs() ? group.hasReceiver() : group.isDeclared())) {
            return EmptyResults.FENCED;
        }
        long first = replay.firstSequence();
        boolean countsExpired = groups.context.memory().hasFormat(ReplayedFormat.ATTRIBUTED_FAILURES);
        int expired = 0;
        for (int i = 0; i < replay.letters().size(); i++) {
            DeduplicationId origin = new DeduplicationId(replay.source(), 0, first + i, first);
            if (origins.isDuplicate(origin)) { // [exactly once]
                continue;
            }
            QuotaReason rejection = requeue(group.queue, replay.letters().get(i), nowMillis);
            if (rejection != null) {
                return new Result.Appended(List.of(), i, expired, rejection);
            }
            origins.record(origin, nowMillis);
            expired += countsExpired && replay.letters().get(i).message().isExpired(nowMillis) ? 1 : 0;
        }
        return new Result.Appended(List.of(), replay.letters().size(), expired, null);
    }

    private @Nullable QuotaReason requeue(GroupQueue queue, GroupDeadLetter letter, long nowMillis) {
        Message old = letter.message();
        QuotaReason quotaReason = groups.context.memory().checkMessageQuota(QueueEntry.queueBytes(old, 1));
        if (quotaReason != null || !queue.admits(old, nowMillis)) {
            return quotaReason != null ? quotaReason : QuotaReason.QUEUE;
        }
        queue.waiting().append(Loan.restarted(old, LoanTag.slot(letter.tag()), nowMillis), nowMillis);
        queue.touch();
        return null;
    }

    /** Describes this bucket's declared groups, and the dead letters of any group among these sessions. */
    public List<DeclaredGroupsQuery.Item> list(Collection<SessionState> sinkQueues) {
        List<DeclaredGroupsQuery.Item> items = new ArrayList<>();
        for (Group group : groups.homes.values()) {
            if (group.isDeclared()) {
                List<Membership> members = group.memberships();
                int connected =
                        (int) members.stream().filter(Membership::isConnected).count();
                items.add(new DeclaredGroupsQuery.Item(
                        group.filter(),
                        group.queue.declaration(),
                        members.size(),
                        connected,
                        group.size(),
                        0,
                        0,
                        group.historyStatus()));
            }
        }
        for (SessionState session : sinkQueues) {
            String filter = GroupDeclaration.groupOfDeadLetters(session.clientId());
            DurableState letters = session.durable();
            if (filter != null && letters != null && !GroupDeclaration.isBacklogQueue(session.clientId())) {
                items.add(new DeclaredGroupsQuery.Item(
                        filter,
                        null,
                        0,
                        0,
                        GroupSize.EMPTY,
                        letters.queue().messages(),
                        letters.queue().bytes()));
            }
        }
        return items;
    }
}
