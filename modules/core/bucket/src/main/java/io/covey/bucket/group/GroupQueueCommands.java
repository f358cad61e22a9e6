package io.covey.bucket.group;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Issuer;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies the commands that address single queues of groups. */
public final class GroupQueueCommands {
    private static final Result.Appended NOT_MATCHED = new Result.Appended(List.of(), 0, 0, null);
    private static final Result.Appended QUEUED = new Result.Appended(List.of(), 1, 0, null);
    private static final Result.Settled NO_OUTCOMES = new Result.Settled(List.of());

    private final Groups groups;
    private final GroupContext context;
    private final DeduplicationTable origins;

    public GroupQueueCommands(Groups groups, DeduplicationTable origins) {
        this.groups = groups;
        this.context = groups.context;
        this.origins = origins;
    }

    /** Adds the sealed groups that still need a message to the result for the bucket's other queues. */
    public Result redirect(
            Result.Appended others, List<String> filters, @Nullable DeduplicationId origin, long nowMillis) {
        List<Result.Redirected.SpreadGroup> sealed = null;
        for (int i = 0; i < filters.size(); i++) {
            Group group = groups.homes.get(filters.get(i));
            GroupSpread spread = group == null ? null : group.spread;
            if (spread != null && spread.isSealed() && !spread.wasQueuedAtHome(origin)) {
                sealed = sealed == null ? new ArrayList<>(1) : sealed;
                sealed.add(new Result.Redirected.SpreadGroup(filters.get(i), spread.layout));
            }
        }
        if (sealed == null) {
            return others;
        }
        if (origin != null && others.refused() == null && !origins.isDuplicate(origin)) {
            origins.record(origin, nowMillis); // a later group with the same filter must not get a retry [exactly once]
        }
        return new Result.Redirected(others, sealed);
    }

    public Result append(GroupCommand.Append append, long nowMillis) {
        QueueName name = append.queue();
        if (name.part() == QueueName.HOME) {
            return groups.findServed(name.name()) instanceof Group group
                    ? queue(group.queue, origins, append, nowMillis)
                    : redirect(NOT_MATCHED, List.of(name.name()), null, nowMillis);
        }
        GroupPart part = groups.parts.get(name);
        if (part == null || part.queue.abandoned != null || part.layout.generation() != append.generation()) {
            return EmptyResults.FENCED;
        }
        DeduplicationId origin = append.origin();
        if (origin != null && part.origins.isDuplicate(origin)) { // [MQTT-4.3.3-10]
            return append.message().isTracked() ? Result.Appended.TRACKED_DUPLICATE : NOT_MATCHED;
        }
        Result.Appended appended = queue(part.queue, part.origins, append, nowMillis);
        if (origin != null && appended.refused() == null) {
            part.origins.record(origin, nowMillis);
        }
        return appended;
    }

    private Result.Appended queue(
            GroupQueue queue, DeduplicationTable table, GroupCommand.Append append, long nowMillis) {
        MemoryAccount memory = context.memory();
        Message message = append.message();
        QuotaReason quotaReason = message.isTracked() && memory.isAtReceiptLimit()
                ? QuotaReason.RECEIPTS
                : memory.checkMessageQuota(QueueEntry.queueBytes(message, 1));
        if (quotaReason == null && queue.rejects(message, nowMillis)) {
            quotaReason = QuotaReason.QUEUE;
        }
        quotaReason = append.fence() == DeferralFence.NONE
                ? table.rejectInOrder(append.origin(), quotaReason, nowMillis)
                : origins.rejectForDeferral(append.fence(), append.origin(), quotaReason, nowMillis);
        if (quotaReason != null) {
            memory.countRejected();
            return new Result.Appended(List.of(), 1, 0, quotaReason);
        }
        long droppedBefore = memory.droppedByQueueLimit();
        queue.append(new RefCountedMessage(message), append.publisher(), nowMillis);
        int dropped = (int) (memory.droppedByQueueLimit() - droppedBefore);
        return dropped == 0 ? QUEUED : new Result.Appended(List.of(), 1, dropped, null);
    }

    public Result attach(GroupCommand.Attach attach) {
        GroupQueue queue = groups.queue(attach.queue());
        GroupCommand.Attachment connection = attach.connection();
        if (queue == null
                || queue.abandoned != null
                || queue.loans.holders.find(connection.shard(), connection.feed()) != null) {
            return EmptyResults.FENCED;
        }
        if (!queue.isHome()) {
            // [MQTT-4.6.0-6] An earlier connection would take later messages, and return them in front of its
            // successor's.
            if (context.memory().hasFormat(ReplayedFormat.FENCED_ATTACHMENTS)
                    && queue.loans.holders.hasSuccessorOf(connection)) {
                return EmptyResults.FENCED;
            }
            queue.loans.attach(attach, 0);
            return EmptyResults.DONE;
        }
        Group group = Objects.requireNonNull(groups.homes.get(attach.queue().name()));
        Membership member = group.member(connection.clientId());
        if (member == null || member.epoch() != connection.epoch()) {
            return EmptyResults.FENCED;
        }
        boolean atMostOnce =
                member.qos() == QoS.AT_MOST_ONCE && context.memory().hasFormat(FormatVersion.KEPT_JOBS);
        LoanHolder holder = queue.loans.attach(attach, atMostOnce ? LoanReport.AT_MOST_ONCE : 0);
        group.spreadAfter = attach.spreadAfter();
        group.withholdBacklog(holder, member);
        if (group.spread != null) {
            group.spread.announce(holder);
        }
        return EmptyResults.DONE;
    }

    public Result settle(GroupCommand.Settle settle, long nowMillis) {
        GroupQueue queue = groups.queue(settle.queue());
        List<Result.Settled.Outcome> outcomes = null;
        for (LoanReport report : settle.reports()) {
            LoanHolder holder = queue == null ? null : queue.loans.holders.find(settle.shard(), report.feed());
            Result.Settled.Outcome outcome = queue == null || holder == null || holder.has(LoanReport.CLOSED)
                    ? detached(settle.queue(), report)
                    : queue.loans.settle(holder, report, nowMillis);
            if (outcome != null) {
                outcomes = outcomes == null ? new ArrayList<>() : outcomes;
                outcomes.add(outcome);
            }
        }
        return outcomes == null ? NO_OUTCOMES : new Result.Settled(outcomes);
    }

    private Result.Settled.Outcome detached(QueueName queue, LoanReport report) {
        LoanReport.Recall recall = report.recall();
        // The loans of others were reported when the group ended. If it keeps backlogs, all have become dead letters.
        if (report.has(LoanReport.LEAVING) && !context.keepsBacklogs()) {
            groups.reportEnded(queue.name(), report.boundCount() + (recall == null ? 0 : recall.messages()));
        }
        return new Result.Settled.Outcome(report.feed(), Result.Settled.Outcome.DETACHED, 0, 0, 0);
    }

    /** Requeues a message that a session or a full dead-letter queue has declined. */
    public Result decline(SharedCommand.DeclineTransfer decline) {
        if (context.outbox().find(decline.number()) instanceof OutboxEffect.TransferToSession effect) {
            context.outbox().finish(new long[] {decline.number()});
            GroupContext.Transfer transfer = context.transfers().remove(decline.number());
            if (transfer == null) {
                groups.requeue(effect.filter(), List.of(effect.message()));
            } else {
                transfer.loans().transferDecided(transfer.holder(), transfer.loan(), effect.message());
            }
        } else if (context.outbox().find(decline.number()) instanceof OutboxEffect.StoreDeadLetter effect) {
            context.outbox().finish(new long[] {decline.number()});
            GroupContext.Transfer transfer = context.transfers().remove(decline.number());
            if (transfer == null && effect.letter().cause().isRejection()) {
                context.reportRejected(effect);
            } else if (transfer == null) {
                groups.reportEnded(effect.from().name(), List.of(effect.letter().message()));
                continueAbandoned(effect);
            } else {
                transfer.loans().failures.declined(transfer.holder(), transfer.loan(), effect);
            }
        }
        return EmptyResults.DONE;
    }

    /** Continues what waits for an outbox entry. Call it before the entry is removed. */
    public void finishing(long number) {
        GroupContext.Transfer transfer = context.transfers().remove(number);
        if (transfer != null && context.outbox().find(number) instanceof OutboxEffect.StoreDeadLetter) {
            transfer.loans().release(transfer.holder(), transfer.loan());
        } else if (transfer != null) {
            transfer.loans().transferDecided(transfer.holder(), transfer.loan(), null);
        } else if (context.outbox().find(number) instanceof OutboxEffect.StoreDeadLetter effect) {
            continueAbandoned(effect);
        } else if (context.outbox().find(number) instanceof OutboxEffect.UpdateGroup effect) {
            Group group = groups.homes.get(effect.update().part().name());
            if (group != null) {
                group.queue.touch();
            }
        }
    }

    private void continueAbandoned(OutboxEffect.StoreDeadLetter finished) {
        GroupQueue queue = groups.queue(finished.from());
        if (queue != null && queue.abandoned != null) {
            queue.touch();
        }
    }

    /** Returns {@link Result.Fenced} if the update must be repeated, because the part of an earlier group has messages. */
    public Result update(GroupCommand.Update command, long nowMillis) {
        GroupUpdate update = command.update();
        QueueName name = update.part();
        // The low watermark is above the number, so the record also rejects all earlier updates, and expires.
        Issuer issuer = update instanceof GroupUpdate.Size ? Issuer.GROUP_SIZE : Issuer.GROUP_UPDATE;
        String source = issuer.source(name.part(), name.name());
        DeduplicationId origin = new DeduplicationId(source, 0, command.number(), command.number() + 1);
        if (origins.isDuplicate(origin)) {
            return EmptyResults.DONE;
        }
        GroupPart present = groups.parts.get(name);
        if (update instanceof GroupUpdate.Configure && present != null && present.queue.abandoned != null) {
            return EmptyResults.FENCED;
        }
        origins.record(origin, nowMillis);
        if (update instanceof GroupUpdate.Configure configure) {
            groups.parts
                    .computeIfAbsent(name, key -> new GroupPart(name, configure.layout(), context))
                    .configure(configure, nowMillis);
        } else if (update instanceof GroupUpdate.Size size) {
            Group group = groups.homes.get(name.name());
            if (group != null && group.spread != null) {
                group.spread.reported(size);
            }
        } else if (update instanceof GroupUpdate.Unlock unlock) {
            GroupPart part = groups.parts.get(name);
            if (part != null) {
                unlock.sessions().forEach(ended -> part.queue.loans.sessionLeft(ended.clientId(), ended.incarnation()));
            }
        } else if (present != null && ((GroupUpdate.Delete) update).keepsMessages() && present.queue.hasMessages()) {
            present.queue.abandon();
        } else if (present != null) {
            groups.parts.remove(name);
            present.delete();
        }
        return EmptyResults.DONE;
    }
}
